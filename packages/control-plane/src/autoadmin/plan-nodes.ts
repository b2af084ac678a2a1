// Plans changes to the records of nodes. A node that has been silent for too long (observations.ts) is recorded as
// down, so that new replicas go to other nodes, and as up again when it reports.
//
// A node that lost its disk comes back under a new number. Its old number is removed once no partition has a replica
// on it.
import type { NodeState } from "@azimuth/cluster/map/cluster-map.ts";
import { isMentioned } from "../decide/node.ts";
import type { ClusterView } from "./observations.ts";
import { command, type Action } from "./action.ts";

export function planNodes(view: ClusterView): readonly Action[] {
  const actions: Action[] = [];
  for (const { number: node, state, retired } of view.state.nodes.values()) {
    if (retired) {
      if (!isMentioned(view.state, node)) actions.push(command({ operation: "ForgetNode", node }));
      continue;
    }
    const isDead = view.isDead(node);
    const received = view.observations.reports.get(node);
    const change = (to: NodeState): void =>
      void actions.push(command({ operation: "SetNodeState", node, state: to, from: state }));
    if (state === "up" && isDead) change("down");
    if (state === "down" && !isDead && received !== undefined) change("up");
  }
  return actions;
}
