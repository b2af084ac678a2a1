// Says what drains, shifts and rebalancing wait for, for the status and for dry runs. It asks the planners' own
// functions, so the answer is the reason for which they plan no step.
import { mergeBlockers, type Blocker, type PendingOperation } from "@azimuth/cluster/control/blockers.ts";
import type { NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { replicaOn } from "@azimuth/cluster/map/replica-fate.ts";
import type { Ring } from "@azimuth/placement/ring.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { isMentioned } from "../decide/node.ts";
import { chooseTarget } from "./move-targets.ts";
import type { ClusterView } from "./observations.ts";
import { pendingRebalancing } from "./plan-rebalance.ts";
import { pendingShifts } from "./plan-shift.ts";
import { planReplacement } from "./replacement-steps.ts";
import { liveRingOf, memberRingOf } from "../kept-rings.ts";

export function pendingOperations(view: ClusterView): readonly PendingOperation[] {
  const drains = [...view.state.nodes.values()]
    .filter(({ number, state }) => state === "draining" && isMentioned(view.state, number))
    .map((node) => ({ operation: "drain" as const, node: node.name, blockers: blockersToDrain(view, node) }));
  const ring = liveRingOf(view);
  const heldUp = view.state
    .groups()
    .filter(({ replacing }) => replacing?.why === "balance")
    .flatMap((record) => {
      const node = view.state.nodes.get(nodeOfReplica(record.replacing?.add ?? 0))?.name;
      const blockers = blockersOfReplacement(view, ring, record);
      return node === undefined || blockers.length === 0 ? [] : [{ operation: "rebalance" as const, node, blockers }];
    });
  // Replicas are rebalanced one at a time, so a move that waits holds up all others.
  return [...drains, ...pendingShifts(view), ...(heldUp.length > 0 ? heldUp : pendingRebalancing(view, ring))];
}

/** Returns what keeps replicas from leaving a node, whether or not it is draining yet. */
export function blockersToDrain(view: ClusterView, node: NodeRecord): readonly Blocker[] {
  const liveRing = liveRingOf(view);
  // A node that would be the target if it were up is named as the reason.
  const ring = memberRingOf(view);
  const blockers = view.state.groups().flatMap((record) => {
    const remove = replicaOn(record, node.number);
    if (remove === undefined) return [];
    if (record.replacing !== undefined) return blockersOfReplacement(view, liveRing, record);
    return chooseTarget(view, ring, { record, remove }).blockers;
  });
  return mergeBlockers(blockers);
}

function blockersOfReplacement(view: ClusterView, ring: Ring<NodeRecord>, record: PartitionRecord): readonly Blocker[] {
  return (record.replacing && planReplacement(view, ring, record, record.replacing).blockers) ?? [];
}
