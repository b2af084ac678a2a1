// The contract of the multi-raft host, which runs many Raft groups on one event loop, one log and one storage engine
// (replication-host.ts). Partitions and the control plane propose and read through it, and status reports use its
// description of a replica. It also defines how a replica's id holds the number of its node.
import type { Span } from "@azimuth/foundation/tracing/tracer.ts";
import type { ProgressState } from "@azimuth/raft/replication/progress.ts";
import type { ConfigChange, ConfigState, ReplicaId, Role } from "@azimuth/raft/types.ts";
import type { StateMachine } from "./state-machine.ts";

export const controlPlaneGroup = 0;

export type ProposalResult =
  /** Committed and applied; `value` is what StateMachine.apply returned. */
  | { readonly kind: "applied"; readonly index: number; readonly value: unknown }
  /** Certainly not applied, now or later. */
  | { readonly kind: "not-leader"; readonly leader: ReplicaId }
  | { readonly kind: "dropped"; readonly reason: string }
  /** Leadership was lost or the replica destroyed while the entry was in flight: it may or may not be applied. */
  | { readonly kind: "unknown" };

export type ReadResult =
  | { readonly kind: "confirmed"; readonly index: number }
  | { readonly kind: "not-leader"; readonly leader: ReplicaId };

export interface CreateGroupOptions {
  readonly group: number;
  readonly replica: ReplicaId;
  readonly bootstrap: ConfigState | undefined;
  readonly machine: StateMachine;
  /** Whether it campaigns immediately. If absent, the group's number picks one member of `bootstrap` to do so. */
  readonly stands?: boolean;
}

/** A replica's status, from which the reports to the control plane and the status pages are derived. */
export interface ReplicaStatus {
  readonly group: number;
  readonly replica: ReplicaId;
  readonly role: Role;
  /** The leader's replica id; 0 when unknown. */
  readonly leader: ReplicaId;
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** Whether the group is idle and sends no heartbeats of its own (quiescence.ts). */
  readonly quiet: boolean;
  /** False while the replica has no state yet (waits for a snapshot). */
  readonly initialised: boolean;
  /** At the leader: how far each other replica's log matches, and whether it responded recently. Empty elsewhere. */
  readonly progress: readonly ReplicaProgress[];
}

export interface GroupStatus extends ReplicaStatus {
  /** True from a restart until the replica has applied what it knew to be committed before. */
  readonly replaying: boolean;
  /** The membership as of `applied`. */
  readonly config: ConfigState;
  /** Raft's election timer, which the lab draws. A closed replica has none. */
  readonly ticksToElection?: number;
  /** Set at a leader that hears no quorum, and would have stepped down with `checkQuorum`. */
  readonly lacksQuorum?: true;
  /** Absent unless the replica is catching up. */
  readonly healing?: Healing;
}

/** The progress of a catch-up. `remainingMs` is an estimate for this source alone; null means unknown. */
export type Healing =
  | {
      readonly source: "snapshot";
      readonly copiedBytes: number;
      readonly totalBytes: number | null;
      readonly remainingMs: number | null;
      /** Set if the total and the time are lower bounds, because the state has records of an unknown size. */
      readonly isLowerBound?: true;
    }
  | { readonly source: "log"; readonly remainingEntries: number; readonly remainingMs: number | null };

export interface ReplicaProgress {
  readonly replica: ReplicaId;
  readonly match: number;
  readonly active: boolean;
  /** True if it is inactive only because it has had no time to respond to a new leader. */
  readonly isAwaited?: boolean;
  readonly state?: ProgressState;
  /** If it is known to lack committed entries: whether all of them are from the last second or two. */
  readonly keepsUp?: boolean;
}

export interface Election {
  readonly cause: "new-group" | "start" | "transfer" | "unreachable" | "timeout" | "stepped-down";
  readonly term: number;
  /** The last leader that the winner knew; 0 if it knew none. */
  readonly previous: ReplicaId;
  /** The time since the winner noticed that there was no leader. */
  readonly durationMs: number;
}

export interface CatchUp {
  readonly cause: "restart" | "disconnected" | "pause" | "new-replica" | "lag";
  /** The number of committed entries that the replica lacked. */
  readonly entries: number;
  readonly bySnapshot: boolean;
  readonly durationMs: number;
}

/** The evidence that a node is much slower than its peers (health/health-monitor.ts). */
export interface Degradation {
  readonly cause: "stalled-disk" | "slow-disk" | "slow-network";
  /** The duration of the node's syncs or round trips, and the median of its peers'. */
  readonly ms: number;
  readonly peersMs: number;
}

/** The receiver of the elections and catch-ups of a node's replicas (replica-observer.ts). */
export interface ReplicaEvents {
  /** `voters` are the replicas whose votes the winner had counted when it won, normally including its own. */
  elected(group: number, election: Election, voters: readonly ReplicaId[]): void;
  caughtUp(group: number, catchUp: CatchUp): void;
}

export interface ReplicationHost {
  /**
   * Creates a replica of a group on this node. With `bootstrap` it starts as a member of that configuration
   * with the state that the engine has for it, empty or from a split (the same for all members, which must be given
   * the same configuration); without, it waits for a snapshot. Durable before `done`.
   */
  createGroup(options: CreateGroupOptions, done: () => void): void;
  /** Restarts a replica that the log store recovered. Call for each before `start`. */
  openGroup(options: { group: number; machine: StateMachine }): void;
  /** Removes the replica, its log and its state, and remembers that it must not come back. */
  destroyGroup(group: number, done: () => void): void;
  /**
   * `waiter` runs exactly once, never before this call returns. Returns the log index at which the entry was
   * accepted, so that the caller can track its unapplied proposals; 0 when it was not accepted. The steps
   * of the replication are traced within `span`.
   */
  propose(group: number, data: Uint8Array, waiter: (result: ProposalResult) => void, span?: Span): number;
  proposeConfigChange(group: number, change: ConfigChange, waiter: (result: ProposalResult) => void): void;
  /** Confirms leadership as of now; runs `done` once everything committed before is applied here. */
  readIndex(group: number, done: (result: ReadResult) => void, span?: Span): void;
  /**
   * Transfers leadership once `to` has responded to a heartbeat. A target that stays silent blocks no write. Nothing
   * happens if another voter is healthier, unless `mayBeUnstable` is set and the target is merely unstable.
   */
  transferLeadership(group: number, to: ReplicaId, mayBeUnstable?: boolean): void;
  /** Called when a request finds no leader here. If the group waits to campaign, it moves ahead of idle ones. */
  noteRequest(group: number): void;
  /** Returns whether Raft already has other members than the status, which shows a change only once it is durable. */
  hasUnreportedChange?(group: number): boolean;
  status(group: number): GroupStatus | undefined;
  groups(): readonly number[];
}

/**
 * Replica ids are `generation × 4096 + node number`, so that a message finds its node by the id. The generation is the
 * membership version at which the replica was added.
 */
export const replicaIdsPerGeneration = 4096;

/** Returns a replica's node number; 0 for replica 0, which means none. */
export function nodeOfReplica(replica: ReplicaId): number {
  return replica % replicaIdsPerGeneration;
}

export function replicaIdOf(generation: number, node: number): ReplicaId {
  return generation * replicaIdsPerGeneration + node;
}
