// Decides whether a request depends on the processes of a fault. A fault of a node without a replica of the request's
// partitions, or of a router that the application never used, tests nothing. Whatever is unknown counts as reached.
import { ledgerTableName } from "@azimuth/operations/transactions/transaction-ledger.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { requestKindOf } from "@azimuth/runs/record/recorded-request.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import type { ReplicaPlaces } from "../evidence/replica-places.ts";

export interface ReachEvidence {
  /** The application's requests. */
  readonly requests: readonly RequestRecord[];
  /** These two are absent in the histories of release 0.8 and earlier. */
  readonly replicas?: ReplicaPlaces | undefined;
  readonly usedRouters?: readonly string[] | undefined;
}

/** Returns a test for the requests that involve one of the fault's processes. */
export function reachTestOf(
  { processes, began }: Pick<LoggedFault, "processes" | "began">,
  { requests, replicas, usedRouters }: ReachEvidence,
): (request: RequestRecord) => boolean {
  if (replicas === undefined || processes.length === 0) return () => true;
  // A router that was down from the start has recorded nothing, although clients may have tried it.
  const isUnusedRouter = (name: string): boolean =>
    replicas.routers.includes(name) &&
    usedRouters?.includes(name) === false &&
    requests.some((each) => each.ended < began);
  if (!processes.every((name) => replicas.nodes.includes(name) || isUnusedRouter(name))) return () => true;
  const held = replicas.partitions.filter(({ nodes }) => nodes?.some((name) => processes.includes(name)) ?? true);
  const reachedOf = <Id>(idOf: (place: ReplicaPlaces["partitions"][number]) => Id): ((id: Id) => boolean) => {
    const [known, own] = [new Set(replicas.partitions.map(idOf)), new Set(held.map(idOf))];
    return (id) => own.has(id) || !known.has(id);
  };
  const hasPartition = reachedOf(({ partition }) => partition);
  const hasTable = reachedOf(({ table }) => table && baseTableOf(table));
  const indexed = new Set(held.flatMap(({ table }) => (table?.includes("/") ? baseTableOf(table) : [])));
  const hasLedger = held.some(({ table }) => table === ledgerTableName);
  return ({ operation, tables, partitions, region, input = "" }) => {
    // The status has the partitions of only one region.
    if (region !== undefined) return true;
    const kind = requestKindOf(operation, () => input);
    if (kind === "other") return hasPartition(0) || tables.some(hasTable);
    if (kind === "write" && tables.some((name) => indexed.has(name))) return true;
    if (kind === "write" && hasLedger && operation.includes("Transact")) return true;
    return partitions?.some(({ partition }) => hasPartition(partition)) ?? tables.some(hasTable);
  };
}

/** The partitions of an index have the name TABLE/INDEX. */
function baseTableOf(name: string): string {
  return name.replace(/\/.*/s, "");
}
