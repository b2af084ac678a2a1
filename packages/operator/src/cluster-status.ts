// The status of a cluster as operators see it: the JSON of the console's GET /api/status and of `azimuth
// status --json`. collect-status.ts makes it from the reports of the processes and of their agents.
import type { ReplicaStatus } from "@azimuth/replication/host-api.ts";

/** The process states of the host agent, and two for what an agent cannot know. */
export type NodeState =
  | "running" | "paused" | "stopped" | "killed" | "exited"
  /** Its process runs but does not answer. */
  | "silent"
  /** Neither it nor an agent that owns it answers. */
  | "unreachable";

export interface ProcessView {
  readonly name: string;
  readonly zone: string | null;
  readonly kind: string;
  readonly state: NodeState;
  /** Milliseconds since 1970, when its state began; null when no agent tells. */
  readonly since: number | null;
  readonly pid: number | null;
  /** Whether an agent that answers owns it, so that it can be killed and restarted. */
  readonly controllable: boolean;
  readonly problem: string | null;
  /** Zones and processes that it runs beside without reaching them. */
  readonly cutOffFrom: readonly string[];
  /** It was cut off by command, so that a command joins it again. */
  readonly isCut: boolean;
}

export interface NodeView extends ProcessView {
  /** By command: its copies move to other nodes, or have moved. */
  readonly isDraining: boolean;
  readonly number: number | null;
  readonly revision: number | null;
  readonly replicas: number;
  /** Partitions whose `leader` it is. */
  readonly leading: number;
  readonly logBytes: number | null;
}

export interface RouterView extends ProcessView {
  readonly endpoint: string | null;
  readonly region: string | null;
  readonly revision: number | null;
}

type ShownStatus = Pick<
  ReplicaStatus, "term" | "commit" | "applied" | "firstIndex" | "lastIndex" | "quiet" | "initialised"
>;

export interface ReplicaView extends ShownStatus {
  readonly node: string;
  /** As it says itself: one that is cut off may take itself for the leader. */
  readonly role: string;
}

export interface PartitionView {
  /** The Raft group; 0 is the control plane. */
  readonly group: number;
  readonly table: string | null;
  readonly firstToken: string | null;
  readonly lastToken: string | null;
  /** Name of the node that leads it; null when no replica says that it does and reaches a majority. */
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  /** As its leader has them; without one, at most as many as some replica has. */
  readonly items: number;
  readonly bytes: number;
  /** A split under way: the group of the second half, and its first token. */
  readonly splitting: { readonly child: number; readonly at: string } | null;
  /** Whether a majority of its voters answers and can reach each other. */
  readonly quorum: boolean;
  readonly voters: number;
  readonly replicas: readonly ReplicaView[];
}

export interface ZoneView {
  readonly name: string;
  /** "cut off": its nodes run, and none reaches the others. */
  readonly state: "up" | "degraded" | "cut off" | "down";
  readonly nodes: readonly string[];
  readonly cutOffFrom: readonly string[];
}

export interface ClusterStatus {
  /** When it was gathered: milliseconds since 1970. */
  readonly at: number;
  readonly cluster: string;
  readonly endpoint: string | null;
  readonly zones: readonly ZoneView[];
  readonly nodes: readonly NodeView[];
  readonly routers: readonly RouterView[];
  /** Whatever else the agents own. */
  readonly others: readonly ProcessView[];
  readonly tables: readonly string[];
  readonly partitions: readonly PartitionView[];
  /** Agents that do not answer, and disks that are nearly full: sentences. */
  readonly problems: readonly string[];
}
