// Gives the zone that a drill is about to take away the leadership of a partition in use, so that the fault causes a
// failover in every run. The cluster would not: it balances leaders by node and not by table, and for a while gives
// none to a node that has failed repeatedly, as in the drill before.
import { isAbruptOutage } from "@azimuth/faults/fault-properties.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { LeaderMove } from "@azimuth/operator/operations/move-leader.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { isOfApplication } from "../../evidence/traffic/calls.ts";
import type { StepFault } from "../../spec/drill.ts";
import type { DrillDeps } from "../drill-deps.ts";

const attemptsMax = 8;
/** The time for a transfer, and for the routers to learn of it. */
const transferMs = 400;

/** Returns a note for the verdict if the fault is the loss of a zone, and that zone still leads no partition in use. */
export async function placeLeader(
  { clock, readStatus, moveLeader }: Pick<DrillDeps, "clock" | "readStatus" | "moveLeader">,
  fault: StepFault,
  { requests, ending }: { readonly requests: readonly RequestRecord[]; readonly ending: Ending },
): Promise<string | undefined> {
  const zone = isAbruptOutage(fault) && !("from" in fault && fault.from !== undefined) ? fault.target : undefined;
  if (zone === undefined || readStatus === undefined || moveLeader === undefined) return undefined;
  const uses = Map.groupBy(
    requests.filter(isOfApplication).flatMap(({ partitions = [] }) => partitions),
    ({ partition }) => partition,
  );
  const used = [...uses].toSorted(([, one], [, other]) => other.length - one.length).map(([partition]) => partition);
  for (let attempt = 0; used.length > 0 && !ending.isOver; attempt++) {
    const moves = findMoves(await readStatus(), zone, used);
    if (moves === undefined) break;
    if (moves[0] === undefined || attempt === attemptsMax || !(await moveLeader(moves[0]))) {
      return `${zone} led none of the partitions in use, so the fault may have caused no failover.`;
    }
    await sleep(clock, transferMs, ending);
  }
  return undefined;
}

/** Returns the possible transfers, busiest partition first, or undefined if none is needed or this is no zone. */
function findMoves(
  { nodes = [], partitions = [] }: Partial<ClusterStatus>,
  zone: string,
  used: readonly number[],
): readonly LeaderMove[] | undefined {
  const own = nodes.filter((node) => node.zone === zone);
  const inUse = used.flatMap((group) => partitions.find((partition) => partition.group === group) ?? []);
  const leads = inUse.some(({ leader }) => own.some(({ name }) => name === leader));
  if (own.length === 0 || inUse.length === 0 || leads) return undefined;
  return inUse.flatMap(({ group: partition, leader: from, replicas, impaired }) => {
    const { number: to = null } =
      own.find(
        ({ name, isDraining, degraded }) => !isDraining && !degraded && replicas.some(({ node }) => node === name),
      ) ?? {};
    return from === null || to === null || impaired?.some(({ state }) => state !== "lagging")
      ? []
      : { partition, from, to };
  });
}
