// Decides an operator's action on a node: drain it, use it again, or remove it permanently. An action that cannot work
// is rejected with a message. This is decided here, on the newest state, and not by the caller: two concurrent drains
// must not empty both nodes of a zone.
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import {
  nodeActionCommand,
  type CheckDrainCommand,
  type NodeActionCommand,
} from "@azimuth/cluster/control/commands.ts";
import { blockersToDrain } from "../autoadmin/pending-operations.ts";
import { describeBlockers } from "@azimuth/cluster/control/blockers.ts";
import type { ClusterView } from "../autoadmin/observations.ts";
import { checkStep } from "../safety/check-step.ts";
import { putNode } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { refused, type ControlDecision, type DecisionContext } from "./decision.ts";

export function decideNodeAction(
  state: ControlState,
  { name, wish: action, force }: NodeActionCommand,
  { options, viewOf }: DecisionContext,
): ControlDecision {
  const node = state.nodeByName(name);
  if (node === undefined) return refused("NodeNotFound", `There is no node ${name}.`);
  if (action === "remove") return remove(state, node, force === true ? undefined : viewOf?.(state));
  if (action === "use") return node.state === "draining" ? become(node, "up") : unchanged(node);
  const isForced = force === true;
  if (node.state === "draining") {
    return isForced && node.isDrainForced !== true ? become(node, "draining", { isForced }) : unchanged(node);
  }
  const blocker = findBlocker(state, node, options.replicas);
  return blocker === undefined ? become(node, "draining", { isForced }) : refused("NodeNeeded", blocker);
}

export function decideCheckDrain(
  state: ControlState,
  { name }: CheckDrainCommand,
  context: DecisionContext,
): ControlDecision {
  const { outcome } = decideNodeAction(state, nodeActionCommand(name, "drain"), context);
  const node = state.nodeByName(name);
  if (node === undefined || outcome.refused !== undefined) return { effects: [], outcome };
  if (context.viewOf === undefined) return refused("NodeNeeded", "The state of the nodes is not known yet.");
  return { effects: [], outcome: { node, blockers: blockersToDrain(context.viewOf(state), node) } };
}

function become(node: NodeRecord, state: "up" | "draining", { isForced = false } = {}): ControlDecision {
  const { isDrainForced: _, ...kept } = node;
  const changed = { ...kept, state, ...(isForced && { isDrainForced: true }) };
  return { effects: [putNode(changed)], outcome: { node: changed } };
}

function unchanged(node: NodeRecord): ControlDecision {
  return { effects: [], outcome: { node, ignored: true } };
}

/** Returns why the node's replicas have nowhere to move; undefined if they can move. */
function findBlocker(state: ControlState, node: NodeRecord, replicas: number): string | undefined {
  if (replicasOn(state, node.number) === 0) return undefined;
  const members = [...state.nodes.values()].filter(({ retired }) => retired !== true);
  const others = members.filter((other) => other.number !== node.number && other.state === "up");
  if (others.some(({ zone }) => zone === node.zone)) return undefined;
  const zonesOf = (nodes: readonly NodeRecord[]): number => new Set(nodes.map(({ zone }) => zone)).size;
  // Two replicas may share a zone only where there are fewer zones than replicas (placer.ts).
  if (zonesOf(members) >= replicas) {
    if (zonesOf(others) >= replicas) return undefined;
    return (
      `${node.name} is the only node of zone ${node.zone} that can hold copies: the zone needs 2 such nodes ` +
      "before one can be drained."
    );
  }
  if (others.length >= replicas) return undefined;
  return (
    `The copies on ${node.name} have nowhere to go: the cluster needs ${replicas} other nodes, and has ` +
    `${others.length} that can take some.`
  );
}

/** Deletes the node's record immediately: a node that was only marked would rejoin when its process restarts. */
function remove(state: ControlState, node: NodeRecord, view: ClusterView | undefined): ControlDecision {
  const copies = replicasOn(state, node.number);
  if (copies > 0) {
    const what = copies === 1 ? "a copy of one partition" : `copies of ${copies} partitions`;
    return refused("NodeNeeded", `${node.name} still holds ${what}: drain it first.`);
  }
  // A node that is up could be given replicas at any time.
  if (node.state === "up") return refused("NodeNeeded", `${node.name} is in use: drain it first.`);
  // A node without replicas may still relay the messages of others.
  const blockers = view === undefined ? [] : checkStep(view, { kind: "stop", nodes: [node.number] });
  if (blockers.length > 0) return refused("NodeNeeded", describeBlockers(blockers).join(" "));
  return { effects: [{ kind: "delete", record: "node", id: String(node.number) }], outcome: { node } };
}

/** Counts the replicas that a node holds or is assigned, including the control plane's. */
function replicasOn(state: ControlState, node: number): number {
  return state
    .groups()
    .filter(({ voters, learners }) => [...voters, ...learners].some((replica) => nodeOfReplica(replica) === node))
    .length;
}
