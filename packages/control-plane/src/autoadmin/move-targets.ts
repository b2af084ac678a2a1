// Chooses the node to which a replica moves: the best one by the rules of placement (decide/placer.ts) for which the
// move is safe.
import type { Blocker } from "@azimuth/cluster/control/blockers.ts";
import type { NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { Ring } from "@azimuth/placement/ring.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { replacementCandidates } from "../decide/placer.ts";
import { checkStep, hasSpaceFor, ofPartition } from "../safety/check-step.ts";
import { isBroken, type ClusterView } from "./observations.ts";

export interface Move {
  readonly record: PartitionRecord;
  /** The replica that is replaced; 0 if one is only added. */
  readonly remove: number;
}

/** It has either a target, or the reasons why there is none. */
export interface TargetChoice {
  readonly target?: NodeRecord;
  readonly blockers: readonly Blocker[];
}

export function chooseTarget(
  view: ClusterView,
  ring: Ring<NodeRecord>,
  move: Move,
  accepts: (node: NodeRecord) => boolean = () => true,
): TargetChoice {
  const { record, remove } = move;
  const rules = { remove, replicas: view.options.replicas, rankOf: view.rankOf };
  const candidates = replacementCandidates(view.state, ring, record, rules).filter(accepts);
  const blockers: Blocker[] = [];
  // A repair may use a node that it could fill, but only if it has no other.
  let tight: NodeRecord | undefined;
  for (const target of candidates) {
    const found = checkPlacement(view, move, target.number);
    if (found.length === 0 && hasSpaceFor(view, target.number, [record])) return { target, blockers: [] };
    if (found.length === 0) tight ??= target;
    blockers.push(...found);
  }
  if (tight !== undefined) return { target: tight, blockers: [] };
  const forced = isForced(view, move) ? candidates.find(({ number }) => view.isLive(number)) : undefined;
  if (forced !== undefined) return { target: forced, blockers: [] };
  return { blockers: candidates.length > 0 ? blockers : [ofPartition(view, record.partition, "no-target", remove)] };
}

export function checkPlacement(view: ClusterView, move: Move, node: number): readonly Blocker[] {
  const { record, remove } = move;
  return checkStep(view, { kind: "place", record, remove, node, isRepair: isRepair(view, move) });
}

/** Returns whether the move gives the group a working replica that it lacks. */
export function isRepair(view: ClusterView, { record, remove }: Move): boolean {
  return remove === 0 || view.isDead(nodeOfReplica(remove)) || isBroken(view, record, remove);
}

export function isForced(view: ClusterView, { remove }: Move): boolean {
  const node = view.state.nodes.get(nodeOfReplica(remove));
  return node?.state === "draining" && node.isDrainForced === true;
}

export function isDrained(view: ClusterView, replica: number): boolean {
  return view.state.nodes.get(nodeOfReplica(replica))?.state === "draining";
}
