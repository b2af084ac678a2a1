// The request by which a node reads the state of another: the progress of its replicas, and whether it is about to
// stop. It is sent only while someone asks for a node's readiness (readiness.ts) or for its turn to stop
// (turns-during-upgrade.ts). One response covers all Raft groups of a node.
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { controlGroup, type PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { replicaOn } from "@azimuth/cluster/map/replica-fate.ts";
import { nodeOfReplica, type GroupStatus, type ReplicationHost } from "@azimuth/replication/host-api.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { Requester } from "@azimuth/rpc/requests.ts";

export const peerStateMethod = "peer-state";

export interface PeerStateRequest {
  /** Whether the node checks its readiness before it responds, which brings `settled` up to date. */
  readonly check: boolean;
}

/** "asking" means that the node is reading its peers' flags, and may be granted its stop at any moment. */
export type StopFlag = "none" | "asking" | "granted";

/** An open replica. `voters` is empty unless it leads. It is a tuple because a node may have thousands. */
type ReplicaRow = readonly [group: number, replica: number, commit: number, voters: readonly number[]];

export interface PeerStateResponse {
  readonly node: number;
  readonly clusterId: string;
  readonly revision: number;
  readonly stop: StopFlag;
  readonly replicas: readonly ReplicaRow[];
  /** The groups in which the node's voter has been caught up for some seconds. */
  readonly settled: readonly number[];
  /** The routers that reach the node, and whether others may still be looking for it (router-contacts.ts). */
  readonly routers: readonly string[];
  readonly isNew: boolean;
}

export interface PeerState extends Pick<PeerStateResponse, "revision" | "stop" | "routers" | "isNew"> {
  readonly replicaByGroup: ReadonlyMap<number, ReplicaRow>;
  readonly settled: ReadonlySet<number>;
}

/** What readiness and the permission to stop read of their node. */
export interface NodeView {
  readonly requester: Requester;
  readonly follower: MapFollower;
  /** Returns the node's number, or 0 before it has one. */
  number(): number;
  /** Returns undefined until the replicas are opened. */
  host(): ReplicationHost | undefined;
  nameOf(node: number): string | undefined;
}

const noToken = new Uint8Array(0);

/** Reads a peer's state. `done` gets undefined if that very node, with its data, does not respond in time. */
export function requestPeerState(
  view: NodeView,
  { node, check, timeoutMs }: PeerStateRequest & { readonly node: number; readonly timeoutMs: number },
  done: (state: PeerState | undefined) => void,
): void {
  const name = view.nameOf(node);
  if (name === undefined || view.follower.node(node)?.retired === true) return done(undefined);
  const body = encodeBody({ check });
  const request = { method: peerStateMethod, group: 0, epoch: 0, trace: "", requestToken: noToken, attempt: 0, body };
  view.requester.request(name, request, timeoutMs, (result) => {
    if (result.kind !== "response" || result.status !== "ok") return done(undefined);
    const response = decodeBody<PeerStateResponse>(result.body);
    if (response.node !== node || response.clusterId !== view.follower.clusterId) return done(undefined);
    const { replicas, settled } = response;
    done({ ...response, replicaByGroup: new Map(replicas.map((row) => [row[0], row])), settled: new Set(settled) });
  });
}

/** Returns the node's own state, for a peer. */
export function ownState(
  view: NodeView,
  parts: Pick<PeerStateResponse, "stop" | "settled" | "routers" | "isNew">,
): PeerStateResponse {
  const replicas = (view.host()?.groups() ?? []).flatMap((group): ReplicaRow[] => {
    const status = openReplica(view, group);
    if (status === undefined) return [];
    const voters = status.role === "leader" ? [...status.config.voters, ...status.config.votersOutgoing] : [];
    return [[group, status.replica, status.commit, voters]];
  });
  const { clusterId, revision } = view.follower;
  return { node: view.number(), clusterId, revision, replicas, ...parts };
}

/** Returns the status of the node's replica, unless it is missing, closed, or waits for a snapshot. */
export function openReplica(view: NodeView, group: number): GroupStatus | undefined {
  const status = view.host()?.status(group);
  return status?.initialised === true ? status : undefined;
}

/** Returns the groups with an open replica here. A learner counts, because it may become a voter at any moment. */
export function heldGroups(view: NodeView): readonly PartitionRecord[] {
  return [...view.follower.groups()].filter(
    (record) => replicaOn(record, view.number()) !== undefined && openReplica(view, record.partition) !== undefined,
  );
}

/** Returns the other nodes that hold replicas of these groups. A learner may be a voter before the map says so. */
export function peersIn(view: NodeView, records: readonly PartitionRecord[]): ReadonlySet<number> {
  const peers = new Set(records.flatMap(({ voters, learners }) => [...voters, ...learners]).map(nodeOfReplica));
  peers.delete(view.number());
  return peers;
}

/** Returns whether a majority of a group's voters is open, here or on the peers that have responded. */
export function hasQuorum(
  view: NodeView,
  { partition, voters }: PartitionRecord,
  stateByNode: ReadonlyMap<number, PeerState>,
): boolean {
  const own = openReplica(view, partition)?.replica;
  const open = voters.filter(
    (voter) => voter === own || stateByNode.get(nodeOfReplica(voter))?.replicaByGroup.get(partition)?.[1] === voter,
  );
  return open.length * 2 > voters.length;
}

export function describeGroup(group: number): string {
  return group === controlGroup ? "the control plane" : `partition ${group}`;
}

export function describeNode(view: NodeView, node: number): string {
  return view.nameOf(node) ?? `node number ${node}`;
}
