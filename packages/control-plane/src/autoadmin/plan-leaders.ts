// Plans leadership transfers that balance the nodes' load, because a partition's leader does most of its work. An idle
// partition has weight one; a busy one has more, up to five at full throughput. Periodically the live node with the
// most weight hands some partitions to the nodes with the least.
//
// A transfer is requested only if it is safe and narrows the gap between the two nodes, so the result is stable; a
// group is left alone for a while after a transfer, whether or not that succeeded; and a draining node hands over all
// it leads. A busy cluster on one machine does the opposite (colocate-leaders.ts).
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { Action } from "./action.ts";
import { colocatesLeaders, planColocation } from "./colocate-leaders.ts";
import { groupsByLeader, transferCandidates, isAtRest, isSafeTransfer, transfer, type Led } from "./leaderships.ts";
import type { ClusterView } from "./observations.ts";

/** The extra weight of a partition at full throughput. */
const weightOfFullLoad = 4;
/** A weight above any node's, for a node that must lead nothing. */
const drainingWeight = 1e9;

export function planLeaders(view: ClusterView): readonly Action[] {
  const { observations, options, now } = view;
  if (now - observations.lastBalanceAt < options.balancePeriodMs) return [];
  if (colocatesLeaders(view)) return planColocation(view);
  const ledByNode = groupsByLeader(view);
  const weightByNode = new Map<number, number>(view.liveNodes.map((node) => [node.number, 0]));
  for (const [node, led] of ledByNode)
    weightByNode.set(
      node,
      led.reduce((sum, each) => sum + weightOfLed(each), 0),
    );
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

/** Returns the transfer that improves the balance most, from the heaviest node that has one to offer. */
function bestMove(
  view: ClusterView,
  ledByNode: ReadonlyMap<number, readonly Led[]>,
  weightByNode: ReadonlyMap<number, number>,
  moved: ReadonlySet<number>,
): { readonly led: Led; readonly from: number; readonly to: number } | undefined {
  const isDraining = (node: number): boolean => view.state.nodes.get(node)?.state === "draining";
  const weightOf = (node: number): number => (isDraining(node) ? drainingWeight : (weightByNode.get(node) as number));
  const sources = [...ledByNode.keys()].toSorted((left, right) => weightOf(right) - weightOf(left) || left - right);
  const lightest = Math.min(...weightByNode.values());
  for (const from of sources) {
    // No partition weighs less than one, so a smaller gap cannot be narrowed.
    if (weightOf(from) - lightest <= 1) break;
    let best: { led: Led; from: number; to: number; gain: number } | undefined;
    for (const led of ledByNode.get(from) as readonly Led[]) {
      if (moved.has(led.record.partition) || !isAtRest(view, led)) continue;
      const weight = weightOfLed(led);
      for (const to of transferCandidates(view, led)) {
        const successor = weightByNode.get(nodeOfReplica(to)) as number;
        // Half the decrease in the sum of both nodes' squared weights. That sum always decreases, so balancing
        // terminates.
        const gain = weight * (weightOf(from) - successor - weight);
        if (gain > (best?.gain ?? 0) && isSafeTransfer(view, led, to)) best = { led, from, to, gain };
      }
    }
    if (best !== undefined) return best;
  }
  return undefined;
}

/** Returns a whole number, so that small load changes have no effect. */
function weightOfLed({ load }: Led): number {
  return 1 + Math.round(weightOfFullLoad * Math.min(1, load));
}
