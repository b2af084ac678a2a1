// Plans transfers of leadership, so that all nodes have about as much to do, because the leader of a partition does
// most of its work. A partition that nobody uses counts as one; a busy one counts for more, up to five when it serves
// all that it may. Now and then the live node that has most hands some partitions to the nodes that have least.
//
// A transfer is asked for only if it makes both nodes more alike, so the end is stable; a group is left alone for a
// while after a transfer, settled or not; and a node that is draining hands over everything it leads.
// A busy cluster on one machine does the opposite (colocate-leaders.ts).
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { Action } from "./action.ts";
import { colocatesLeaders, planColocation } from "./colocate-leaders.ts";
import { groupsByLeader, transferCandidates, isAtRest, transfer, type Led } from "./leaderships.ts";
import type { ClusterView } from "./observations.ts";

/** What a partition counts for beyond one when it serves all that it may. */
const weightOfFullLoad = 4;
/** More than any node has, for a node that is to lead nothing. */
const drainingWeight = 1e9;

export function planLeaders(view: ClusterView): readonly Action[] {
  const { observations, options, now } = view;
  if (now - observations.lastBalanceAt < options.balancePeriodMs) return [];
  if (colocatesLeaders(view)) return planColocation(view);
  const ledByNode = groupsByLeader(view);
  const weightByNode = new Map<number, number>(view.liveNodes.map((node) => [node.number, 0]));
  for (const [node, led] of ledByNode) weightByNode.set(node, led.reduce((sum, each) => sum + weightOfLed(each), 0));
  const actions: Action[] = [];
  const moved = new Set<number>();
  while (actions.length < options.transfersPerRoundMax) {
    const move = bestMove(view, ledByNode, weightByNode, moved);
    if (move === undefined) break;
    const { led, from, to } = move;
    const weight = weightOfLed(led);
    moved.add(led.record.partition);
    weightByNode.set(from, (weightByNode.get(from) as number) - weight);
    weightByNode.set(nodeOfReplica(to), (weightByNode.get(nodeOfReplica(to)) as number) + weight);
    actions.push(transfer(led, to));
  }
  return actions;
}

/** The transfer that evens things out most: from the fullest node that has one to give. */
function bestMove(
  view: ClusterView,
  ledByNode: ReadonlyMap<number, readonly Led[]>,
  weightByNode: ReadonlyMap<number, number>,
  moved: ReadonlySet<number>,
): { readonly led: Led; readonly from: number; readonly to: number } | undefined {
  const isDraining = (node: number): boolean => view.state.nodes.get(node)?.state === "draining";
  const weightOf = (node: number): number => (isDraining(node) ? drainingWeight : (weightByNode.get(node) as number));
  const givers = [...ledByNode.keys()].toSorted((left, right) => weightOf(right) - weightOf(left) || left - right);
  for (const from of givers) {
    let best: { led: Led; from: number; to: number; gain: number } | undefined;
    for (const led of ledByNode.get(from) as readonly Led[]) {
      if (moved.has(led.record.partition) || !isAtRest(view, led)) continue;
      const weight = weightOfLed(led);
      for (const to of transferCandidates(view, led)) {
        const successor = weightByNode.get(nodeOfReplica(to)) as number;
        // By how much the squares of what both have sink together (half of it). As it always sinks, there is an end.
        const gain = weight * (weightOf(from) - successor - weight);
        if (gain > (best?.gain ?? 0)) best = { led, from, to, gain };
      }
    }
    if (best !== undefined) return best;
  }
  return undefined;
}

/** A whole number, so that small changes of the load change nothing. */
function weightOfLed({ load }: Led): number {
  return 1 + Math.round(weightOfFullLoad * Math.min(1, load));
}
