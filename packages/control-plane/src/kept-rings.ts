// Keeps the rings on which moves are planned from one plan or status to the next. The first walk of a ring sorts the
// points of all its nodes, which takes longer than the rest of a plan.
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { createRing, type Ring, type RingShape } from "@azimuth/placement/ring.ts";
import type { ControlState } from "./state/control-state.ts";
import type { ClusterView } from "./autoadmin/observations.ts";

interface KeptRing {
  readonly nodes: readonly NodeRecord[];
  readonly shape: RingShape | undefined;
  readonly ring: Ring<NodeRecord>;
}

const liveRingByState = new WeakMap<ControlState, KeptRing>();
const memberRingByState = new WeakMap<ControlState, KeptRing>();

export function liveRingOf(view: ClusterView): Ring<NodeRecord> {
  return ringOf(view, view.liveNodes, liveRingByState);
}

/** Returns the ring of all nodes that are not retired, whatever their state. */
export function memberRingOf(view: ClusterView): Ring<NodeRecord> {
  const members = [...view.state.nodes.values()].filter(({ retired }) => retired !== true);
  return ringOf(view, members, memberRingByState);
}

/** A change of a node replaces its record, so records are compared by identity. */
function ringOf(
  { state, options: { ring: shape } }: ClusterView,
  nodes: readonly NodeRecord[],
  keptByState: WeakMap<ControlState, KeptRing>,
): Ring<NodeRecord> {
  const kept = keptByState.get(state);
  const hasNodes = kept?.nodes.length === nodes.length && nodes.every((node, place) => kept.nodes[place] === node);
  if (hasNodes && kept.shape === shape) return kept.ring;
  const ring = createRing(nodes, shape);
  keptByState.set(state, { nodes, shape, ring });
  return ring;
}
