// The status of a cluster as operators see it: the JSON of the console's GET /api/status and of `azimuth status
// --json`. collect-status.ts builds it from the reports of the processes and their host agents (each machine's
// supervisor).
import type { WaitingOperation } from "@azimuth/model/maintenance/stop-commands.ts";
import type { BackgroundView } from "./status/background-work.ts";
import type { Healing, ReplicaStatus } from "@azimuth/replication/host-api.ts";
import type { DamagedReplica, GroupName } from "./scrub/scrub-report.ts";
import type { ReplicationBacklog } from "./replication-report.ts";

/** The process states of the host agent, and two more that an agent cannot detect. */
export type NodeState =
  | "running"
  | "paused"
  | "stopped"
  | "killed"
  | "exited"
  /** The process is running but does not respond. */
  | "silent"
  /** Neither the process nor its agent responds. */
  | "unreachable";

export interface DamageView extends DamagedReplica {
  readonly node: string;
  /** The finding as a sentence without its full stop. It does not change when the replica is removed. */
  readonly sentence: string;
}

export interface ProcessView {
  readonly name: string;
  readonly zone: string | null;
  readonly kind: string;
  readonly state: NodeState;
  /** The time at which its state began, in milliseconds since 1970; null if no agent reports it. */
  readonly since: number | null;
  readonly pid: number | null;
  /** Set for a router whose agent keeps its client ports open during a planned restart. */
  readonly keepsPorts?: boolean;
  /** Whether a reachable agent owns the process, so that it can be killed and restarted. */
  readonly controllable: boolean;
  readonly problem: string | null;
  /** The zones and processes that are running but that this process cannot reach. */
  readonly cutOffFrom: readonly string[];
  /** Set if it nevertheless exchanges messages with a node of another zone, directly or through a relay. */
  readonly isPartlyCutOff?: boolean;
  /** Whether the network partition is an injected fault, which `heal` ends. */
  readonly isCut: boolean;
  /** Its background jobs, by kind; absent if there are none. */
  readonly background?: readonly BackgroundView[];
}

export interface NodeView extends ProcessView {
  /** Whether the node was told to drain: its replicas are moving to other nodes, or have moved. */
  readonly isDraining: boolean;
  /** The id that the control plane assigned to the node. */
  readonly number: number | null;
  /** The version of the cluster map that the node has. */
  readonly revision: number | null;
  readonly replicas: number;
  /** The number of partitions that it leads. */
  readonly leading: number;
  readonly logBytes: number | null;
  /** Set if it did not respond to this poll, but responds to a router. */
  readonly isReachedByRouters?: boolean;
  /** Set if its disk has no room for new data from clients. */
  readonly isDiskFull?: boolean;
  /** The evidence that its disk or network is much slower than its peers'; absent if it is not. */
  readonly degraded?: {
    /** "stalled-disk", "slow-disk" or "slow-network". */
    readonly cause: string;
    /** The duration of its syncs or round trips, and the median of its peers'. */
    readonly ms: number;
    readonly peersMs: number;
    readonly reason: string;
  };
  /** The processes that it reaches through another node; absent if there are none. */
  readonly relayed?: readonly { readonly peer: string; readonly via: string }[];
}

export interface RouterView extends ProcessView {
  readonly endpoint: string | null;
  readonly region: string | null;
  readonly revision: number | null;
  /** Set if it did not respond to this poll, but sends messages to a node. */
  readonly isReachedByNodes?: boolean;
  /** Whether its GET /health succeeds. This and the next fields are absent if the router has not reported them. */
  readonly isReady?: boolean;
  /** The nodes that respond to it, directly or through a relay. */
  readonly reached?: readonly string[];
  /** Set if its clock is so wrong that it rejects a signature with the current time. */
  readonly rejectsSignatures?: boolean;
}

type ShownStatus = Pick<
  ReplicaStatus,
  "term" | "commit" | "applied" | "firstIndex" | "lastIndex" | "quiet" | "initialised"
>;

export interface ReplicaView extends ShownStatus {
  readonly node: string;
  /** The role that the replica reports. An isolated replica may still consider itself the leader. */
  readonly role: string;
}

export interface PartitionView {
  /** The Raft group; 0 is the control plane. */
  readonly group: number;
  readonly table: string | null;
  /** The partition's range of tokens (hashes of partition keys). A boundary within a key is longer than a token. */
  readonly firstToken: string | null;
  readonly lastToken: string | null;
  /** The partition's part of each partition key that it shares with a neighbour, as key values. */
  readonly keyRange?: string | undefined;
  /** Why it does not split although it is too large or too hot: the clause that follows "because". */
  readonly cannotSplit?: string | undefined;
  /** The name of the leader's node; null if no replica both claims leadership and reaches a quorum. */
  readonly leader: string | null;
  readonly term: number;
  readonly commit: number;
  /** The leader's item count and size. Without a leader, the largest that any replica reports. */
  readonly items: number;
  readonly bytes: number;
  /** The number of changes that wait for delivery to global indexes. */
  readonly indexBacklog?: number;
  /** A split in progress: the group of the second half, and its first token. */
  readonly splitting: { readonly child: number; readonly at: string } | null;
  /** Whether a majority of its voters respond and can reach each other. */
  readonly quorum: boolean;
  readonly voters: number;
  /** The replicas that responded. */
  readonly replicas: readonly ReplicaView[];
  /** The members of the group that are not current, whether or not they responded; absent if there are none. */
  readonly impaired?: readonly ImpairedReplica[];
}

export interface ImpairedReplica {
  readonly node: string;
  /** "no data" means that the node runs, but the replica is damaged, is loading, or waits for a snapshot. */
  readonly state: "down" | "cut off" | "no data" | "lagging";
  /** The number of committed entries that it lacks; null if that is unknown. */
  readonly behind: number | null;
  readonly healing?: HealingView;
  /** Set for a new replica whose group has all its voters, as during a move. */
  readonly isExtra?: boolean;
}

/** The progress of a replica that is catching up, with the same in words. */
export type HealingView = Healing & { readonly text: string };

export interface ZoneView {
  readonly name: string;
  /**
   * "cut off" means that its nodes are running but none of them reaches another zone. A zone that has lost only some of
   * its links is "degraded", and `cutOffFrom` names them.
   */
  readonly state: "up" | "degraded" | "cut off" | "down";
  readonly nodes: readonly string[];
  readonly cutOffFrom: readonly string[];
}

/** A connection that has failed between two running processes. */
export interface BrokenLink {
  readonly ends: readonly [string, string];
  /** The time since the first of them noticed it. */
  readonly lostMs: number;
}

/** Whether the requests of clients succeed (availability/assess-availability.ts). */
export interface Availability {
  /**
   * "delayed" means that requests wait, and "partial" that some fail. "unavailable" means that no write of new data
   * succeeds; reads may.
   */
  readonly state: "available" | "unknown" | "delayed" | "partial" | "unavailable";
  /** Set if requests succeed, but many are slow (slow-requests.ts). */
  readonly isSlow?: true;
  /** The answer and its reason, with a full stop. */
  readonly sentence: string;
}

export interface ClusterStatus {
  /** The time at which it was collected, in milliseconds since 1970. */
  readonly at: number;
  readonly cluster: string;
  readonly endpoint: string | null;
  readonly zones: readonly ZoneView[];
  readonly nodes: readonly NodeView[];
  /** The routers of all regions. The zones, nodes, tables and partitions are those of the first region. */
  readonly routers: readonly RouterView[];
  /** The agents' other processes, such as the console. */
  readonly others: readonly ProcessView[];
  readonly tables: readonly string[];
  readonly partitions: readonly PartitionView[];
  /**
   * The number of deleted tables, in all regions, that keep partitions for their streams; absent if there are none.
   * `partitions` and the counts in `nodes` omit those partitions, but `problems` covers them.
   */
  readonly deletedTables?: number;
  /** The numbers of the first region's omitted partitions. */
  readonly deletedGroups?: readonly number[];
  /** The replicas that the running nodes have found damaged; absent if there are none. */
  readonly damage?: readonly DamageView[];
  /** The groups that have lost a majority of their replicas permanently; absent if there are none. */
  readonly lost?: readonly GroupName[];
  /** Messages about unreachable agents, nearly full disks, gray failures, and missing, damaged or lost replicas. */
  readonly problems: readonly string[];
  /** The planned operations that wait until they are safe; absent if there are none. `problems` has them too. */
  readonly waiting?: readonly WaitingOperation[];
  /** All regions, the first region first, and the links between them. Absent in a cluster of one region. */
  readonly regions?: readonly RegionView[];
  readonly links?: readonly LinkView[];
  /** The user's service in the zones, which only the console knows; absent if none runs. */
  readonly service?: ServiceView;
  /** The first region's failed connections, apart from injected partitions; absent if there are none. */
  readonly brokenLinks?: readonly BrokenLink[];
  /** Present in the status of the console and of `azimuth status`. */
  readonly availability?: Availability;
}

export interface ServiceView {
  /** The instances, and the service's dependencies that are in a zone. */
  readonly members: readonly {
    readonly name: string;
    readonly zone: string;
    readonly state: string;
    /** Whether the load balancer has taken it out of rotation. */
    readonly isRemoved: boolean;
  }[];
}

/** The status of one region's processes and data. */
export type RegionDetails = Pick<
  ClusterStatus,
  "zones" | "nodes" | "routers" | "tables" | "partitions" | "deletedGroups"
>;

export interface RegionView extends RegionDetails {
  readonly name: string;
  /** The URL of the region's own port. */
  readonly endpoint: string;
  /** The changes of its eventually consistent global tables that other regions have not acknowledged. */
  readonly backlogs: readonly ReplicationBacklog[];
  /** Its strongly consistent global tables, each with the regions of its other voters; absent if it has none. */
  readonly strongTables?: readonly { readonly table: string; readonly peers: readonly string[] }[];
  /** "down" means that it cannot serve requests. "cut off" means that it can, but reaches no other region. */
  readonly state: "up" | "degraded" | "cut off" | "down";
}

export interface LinkView {
  readonly regions: readonly [string, string];
  /** "impaired" means that a fault slows it down or affects its replication. "down" means that a region is down. */
  readonly state: "up" | "impaired" | "cut" | "down";
  /** The round-trip time without faults; null if no router of either region responds. */
  readonly roundTripMs: number | null;
  /** The descriptions of the faults that affect it. */
  readonly faults: readonly string[];
}
