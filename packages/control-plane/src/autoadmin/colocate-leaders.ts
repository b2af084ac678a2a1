// Plans transfers of leadership for a busy cluster whose nodes share one machine: the leaders of all partitions in use
// go to one zone. Then a batch of requests takes one log write on each node and one message on each link, however many
// partitions it touches. With leaders in three zones it takes three of each, and the same processors do the work.
//
// The zone is the one whose leaders have the most load. Each transfer adds to that, so the result is stable.
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { Action } from "./action.ts";
import { groupsByLeader, transferCandidates, isAtRest, isSafeTransfer, transfer } from "./leaderships.ts";
import type { ClusterView } from "./observations.ts";

/** The minimum loads of a busy cluster and of a partition in use; 1 is a partition's full throughput. */
const busyLoadMin = 0.5;
const usedLoadMin = 0.001;
/** How long leaders stay co-located after the cluster was last busy, so that pauses in the load do not move them. */
const colocatedForMs = 60_000;
const transfersPerRoundMax = 32;

export function isBusy({ state, observations }: ClusterView): boolean {
  let load = 0;
  for (const partition of state.partitions.keys()) load += observations.loads.of(partition);
  return load >= busyLoadMin;
}

/** Returns false while a node is draining, so that plan-leaders.ts moves its leaders. */
export function colocatesLeaders({ options, observations, now, state }: ClusterView): boolean {
  return (
    options.colocatesLeaders &&
    now - observations.lastBusyAt < colocatedForMs &&
    ![...state.nodes.values()].some((node) => node.state === "draining" && node.retired !== true)
  );
}

export function planColocation(view: ClusterView): readonly Action[] {
  const zoneOf = (replica: number): string | undefined => view.state.nodes.get(nodeOfReplica(replica))?.zone;
  const used = [...groupsByLeader(view).values()].flat().filter(({ load }) => load >= usedLoadMin);
  const loadByZone = new Map<string | undefined, number>();
  for (const { leader, load } of used) {
    loadByZone.set(zoneOf(leader.replica), (loadByZone.get(zoneOf(leader.replica)) ?? 0) + load);
  }
  const [busiest] = [...loadByZone].toSorted(([, left], [, right]) => right - left).map(([zone]) => zone);
  return used
    .filter((led) => zoneOf(led.leader.replica) !== busiest && isAtRest(view, led))
    .flatMap((led) =>
      transferCandidates(view, led)
        .filter((to) => zoneOf(to) === busiest && isSafeTransfer(view, led, to))
        .slice(0, 1)
        .map((to) => transfer(led, to)),
    )
    .slice(0, transfersPerRoundMax);
}
