// Lets a node take turns with its peers while a node of version 0.8 is in the cluster. Such a node gives itself
// permission to stop after reading its peers' flags, and as the control plane's leader it cannot give one to others.
// So nothing is weighed here: every replica beside this node's must be in perfect order.
//
// A node sets its own flag, and only then reads those of its peers. Of two nodes that share a group, at least one
// therefore sees the other's flag. The one with the higher number is refused, and the other reads again.
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { checkMsMax } from "./catch-up-check.ts";
import {
  describeGroup,
  describeNode,
  heldGroups,
  peersIn,
  requestPeerState,
  type NodeView,
  type PeerState,
} from "./peer-state.ts";

const checkTimeoutMs = checkMsMax + 300;
/** The time for reading the peers' flags, with all repetitions. */
const flagsMsMax = 800;
const readAgainMs = 50;

type StateByNode = ReadonlyMap<number, PeerState>;

export interface TurnDeps {
  readonly clock: Clock;
  readonly view: NodeView;
  /** Returns the routers that reach this node. */
  routers(): readonly string[];
  /** Sets the node's flag to "asking". */
  setAsking(): void;
}

/** Makes one attempt. Within three seconds, `done` gets the reason for which the node must wait, or undefined. */
export function takeTurn(deps: TurnDeps, done: (blocker: string | undefined) => void): void {
  const { clock, view } = deps;
  const readFlags = (deadline: number): void =>
    readPeers(view, { check: false, timeoutMs: deadline - clock.now() }, (stateByNode) => {
      const blocker = findBlocker(deps, stateByNode);
      const rivals = [...stateByNode].filter(([, { stop }]) => stop === "asking").map(([node]) => node);
      if (blocker !== undefined || rivals.length === 0) return done(blocker);
      const first = Math.min(...rivals);
      if (first < view.number() || clock.now() + 2 * readAgainMs >= deadline) {
        return done(`${describeNode(view, first)} is asking to stop at the same time.`);
      }
      clock.after(readAgainMs, () => readFlags(deadline));
    });
  readPeers(view, { check: true, timeoutMs: checkTimeoutMs }, (stateByNode) => {
    const blocker = findBlocker(deps, stateByNode);
    if (blocker !== undefined) return done(blocker);
    deps.setAsking();
    readFlags(clock.now() + flagsMsMax);
  });
}

function readPeers(
  view: NodeView,
  options: { readonly check: boolean; readonly timeoutMs: number },
  done: (stateByNode: StateByNode) => void,
): void {
  const peers = peersIn(view, heldGroups(view));
  const stateByNode = new Map<number, PeerState>();
  let awaited = peers.size;
  if (awaited === 0) return done(stateByNode);
  for (const node of peers) {
    requestPeerState(view, { node, ...options }, (state) => {
      if (state !== undefined) stateByNode.set(node, state);
      if (--awaited === 0) done(stateByNode);
    });
  }
}

function findBlocker({ view, routers }: TurnDeps, stateByNode: StateByNode): string | undefined {
  for (const record of heldGroups(view)) {
    const blocker = blockerIn(view, record, stateByNode);
    if (blocker !== undefined) return blocker;
  }
  for (const [node, state] of stateByNode) {
    const router = state.isNew ? routers().find((name) => !state.routers.includes(name)) : undefined;
    if (router !== undefined) return `${router} has not connected to ${describeNode(view, node)} yet.`;
  }
  return undefined;
}

function blockerIn(view: NodeView, record: PartitionRecord, stateByNode: StateByNode): string | undefined {
  const { partition, voters, learners } = record;
  const group = describeGroup(partition);
  for (const replica of [...voters, ...learners]) {
    const node = nodeOfReplica(replica);
    if (node === view.number()) continue;
    const state = stateByNode.get(node);
    const name = describeNode(view, node);
    if (state === undefined) return `${name}, which also holds ${group}, does not respond.`;
    if (state.stop === "granted") return `${name}, which also holds ${group}, is stopping.`;
    if (voters.includes(replica) && !state.settled.has(partition)) {
      return `The replica of ${group} on ${name} has not been caught up for long enough.`;
    }
  }
  return voters.length === 2 ? `The third replica of ${group} is not restored yet.` : undefined;
}
