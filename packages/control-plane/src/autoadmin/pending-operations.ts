// Says what drains wait for, for the status and for dry runs.
import { mergeBlockers, type Blocker, type PendingOperation } from "@azimuth/cluster/control/blockers.ts";
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { replicaOn } from "@azimuth/cluster/map/replica-fate.ts";
import { createRing } from "@azimuth/placement/ring.ts";
import { isMentioned } from "../decide/node.ts";
import { replacementCandidates } from "../decide/placer.ts";
import { checkStep, ofPartition } from "../safety/check-step.ts";
import type { ClusterView } from "./observations.ts";

export function pendingOperations(view: ClusterView): readonly PendingOperation[] {
  return [...view.state.nodes.values()]
    .filter(({ number, state }) => state === "draining" && isMentioned(view.state, number))
    .map((node) => ({ operation: "drain", node: node.name, blockers: blockersToDrain(view, node) }));
}

export function blockersToDrain(view: ClusterView, node: NodeRecord): readonly Blocker[] {
  const ring = createRing(view.liveNodes, view.options.ring);
  const blockers = view.state.groups().flatMap((record) => {
    const remove = replicaOn(record, node.number);
    if (remove === undefined || record.replacing !== undefined) return [];
    const [target] = replacementCandidates(view.state, ring, record, { ...view.options, remove, rankOf: view.rankOf });
    if (target === undefined) return [ofPartition(view, record.partition, "no-target", remove)];
    return checkStep(view, { kind: "place", record, node: target.number, remove, isRepair: false });
  });
  return mergeBlockers(blockers);
}
