// Finds the partitions that cannot serve requests: those without a quorum, without a leader that the routers reach, or
// without a majority of working disks. Eventually consistent reads need only one replica, so they are named apart.
import { delayMsOf, delaysDisk } from "@azimuth/faults/fault-properties.ts";
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { ledgerTableName } from "@azimuth/operations/transactions/transaction-ledger.ts";
import type { PartitionView, RegionDetails } from "../cluster-status.ts";
import { strengthOf } from "./fault-impairments.ts";
import { failing, requestDeadlineMs, type Impairment } from "./impairment.ts";

export interface PartitionEvidence extends Pick<RegionDetails, "nodes" | "routers" | "partitions"> {
  readonly at: number;
  readonly faults: readonly CurrentFault[];
  /** The groups that have had no reachable leader for longer than a request waits. */
  readonly stalled: ReadonlySet<number>;
}

const needingLeader = "writes and consistent reads";

export function partitionImpairments(evidence: PartitionEvidence): readonly Impairment[] {
  const { nodes, partitions, faults, stalled, at } = evidence;
  const used = partitionsOfClients(partitions);
  const whose = ({ length }: readonly PartitionView[]): string => {
    if (used[0]?.group === 0) return "the control plane has";
    if (used.length === 1) return "the tables' only partition has";
    return `${length} of the tables' ${used.length} partitions ${length === 1 ? "has" : "have"}`;
  };
  const fail = (requests: string, some: readonly PartitionView[], what: string): readonly Impairment[] =>
    some.length === 0 ? [] : [failing({ isTotal: some.length === used.length, requests }, `${whose(some)} ${what}`)];
  const wait = (effect: string, some: readonly PartitionView[], what: string): readonly Impairment[] =>
    some.length === 0 ? [] : [{ state: "delayed", effect, cause: `${whose(some)} ${what}` }];
  const dependingOn = (bad: readonly string[]) => used.filter((partition) => needsOneOf(partition, bad));
  const slowerThan = (ms: number, requests: "reads" | "writes" = "writes"): readonly string[] =>
    faults
      .filter(({ fault }) => delaysDisk(fault, requests))
      .flatMap((active) =>
        (delayMsOf(active.fault) ?? Infinity) * strengthOf(active, at) >= ms ? active.processes : [],
      );
  const readsSlowly = ({ leader }: PartitionView): boolean => slowerThan(1, "reads").includes(leader ?? "");
  const full = nodes.filter(({ isDiskFull }) => isDiskFull).map(({ name }) => name);
  const waiting = withoutReachableLeader({ ...evidence, partitions: used });
  const isControlDown = partitions.some(({ group, quorum }) => group === 0 && !quorum);
  const ledger = partitions.filter(({ table, voters }) => table === ledgerTableName && voters > 0);
  const isLedgerDown = ledger.some(
    (partition) =>
      !partition.quorum || stalled.has(partition.group) || needsOneOf(partition, slowerThan(requestDeadlineMs)),
  );
  const isIndexDown = partitions.some((partition) => isOfIndex(partition) && partition.replicas.length === 0);
  // While elections stall, a partition that has had a leader for a moment is no better off than the others.
  const isStalling = waiting.some(({ group, quorum }) => quorum && stalled.has(group));
  const leaderless = waiting.filter(({ quorum }) => !quorum || isStalling);
  // A sentence about writes alone would imply that reads succeed.
  const andReads =
    leaderless.length === 0 ? "" : `; consistent reads fail in the ${leaderless.length} without a reachable leader`;
  return [
    ...fail(
      "requests",
      used.filter(({ replicas }) => replicas.length === 0),
      "no running replica",
    ),
    ...fail(
      needingLeader,
      used.filter(({ quorum }) => !quorum),
      "no quorum",
    ),
    ...fail(needingLeader, leaderless, "no reachable leader"),
    ...fail("writes of new data", dependingOn(full), `too few replicas with disk space${andReads}`),
    ...fail("writes", dependingOn(slowerThan(requestDeadlineMs)), `too few disks that sync in time${andReads}`),
    ...(isLedgerDown ? [transactionsFail] : []),
    ...(isIndexDown ? [indexReadsFail] : []),
    ...(isControlDown ? [tablesCannotChange] : []),
    ...wait("requests wait", waiting, "no reachable leader"),
    ...wait("writes are slow", dependingOn(slowerThan(1)), "no quorum without a slow disk"),
    ...wait("reads are slow", used.filter(readsSlowly), "a leader with a slow disk"),
  ];
}

const transactionsFail = failing(
  { isTotal: false, requests: "transactions" },
  "a partition of the transaction ledger cannot commit",
);
const indexReadsFail = failing(
  { isTotal: false, requests: "reads of global indexes" },
  "a partition of an index has no running replica",
);
const tablesCannotChange: Impairment = {
  state: "partial",
  effect: "requests that create or change tables fail",
  cause: "the control plane has no quorum",
};

/** Returns the partitions whose leader is missing, or is out of the reach of every ready router. */
export function withoutReachableLeader({
  routers,
  partitions,
}: Pick<RegionDetails, "routers" | "partitions">): readonly PartitionView[] {
  const ready = routers.filter(({ isReady }) => isReady === true);
  const isReached = (node: string) => ready.length === 0 || ready.some(({ reached }) => reached?.includes(node));
  return partitions.filter(({ leader }) => leader === null || !isReached(leader));
}

/** Without a table, clients can use only the control plane. A partition without voters is still being created. */
function partitionsOfClients(partitions: readonly PartitionView[]): readonly PartitionView[] {
  const ofTables = partitions
    .filter((partition) => !isOfIndex(partition))
    .filter(({ table, voters }) => table !== null && !table.startsWith("$") && voters > 0);
  return ofTables.length > 0 ? ofTables : partitions.filter(({ group }) => group === 0);
}

/** No request needs the quorum of a global index: its changes wait in a queue, and it has no consistent reads. */
function isOfIndex({ table }: PartitionView): boolean {
  return table?.includes("/") === true;
}

/** Returns whether every quorum of the partition includes one of these nodes. */
function needsOneOf({ replicas, impaired = [], voters }: PartitionView, nodes: readonly string[]): boolean {
  const affected = replicas.map(({ node }) => node).filter((node) => nodes.includes(node));
  const missing = impaired.filter(({ node, state }) => state !== "lagging" && !affected.includes(node));
  return affected.length > 0 && voters - affected.length - missing.length <= voters / 2;
}
