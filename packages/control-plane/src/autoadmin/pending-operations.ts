// Says what drains wait for, for the status and for dry runs.
import { mergeObstacles, type Obstacle, type PendingOperation } from "@azimuth/cluster/control/obstacles.ts";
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
    .map((node) => ({ operation: "drain", node: node.name, obstacles: obstaclesToDrain(view, node) }));
}

export function obstaclesToDrain(view: ClusterView, node: NodeRecord): readonly Obstacle[] {
  const ring = createRing(view.liveNodes, view.options.ring);
  const obstacles = view.state.groups().flatMap((record) => {
    const remove = replicaOn(record, node.number);
    if (remove === undefined || record.replacing !== undefined) return [];
    const [target] = replacementCandidates(view.state, ring, record, { ...view.options, remove, rankOf: view.rankOf });
    if (target === undefined) return [ofPartition(view, record.partition, "no-target", remove)];
    return checkStep(view, { kind: "place", record, node: target.number, remove, isRepair: false });
  });
  return mergeObstacles(obstacles);
}
