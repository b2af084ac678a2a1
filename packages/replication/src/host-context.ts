// The state that the parts of the multi-raft host share: its dependencies (clock, log, engine, transport), its groups,
// and the function that asks for another round of work (turn.ts).
import type { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import type { BackgroundScheduler } from "@azimuth/foundation/background/scheduler.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { WireMessage } from "@azimuth/rpc/messages.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import type { CampaignQueue } from "./elections/campaign-queue.ts";
import type { CatchUpWindow } from "./healing/catch-up-window.ts";
import type { Group } from "./group.ts";
import type { HealthMonitor } from "./health/health-monitor.ts";
import type { ReplicationLimits } from "./limits.ts";
import type { ReplicaObserver } from "./replica-observer.ts";
import type { ReplicationTracer } from "./replication-tracer.ts";

export interface HostCounters {
  turns: number;
  proposals: number;
  reads: number;
  messagesDropped: number;
  logWrites: number;
  engineBatches: number;
  entriesApplied: number;
  snapshotsSent: number;
  snapshotsReceived: number;
  snapshotsFailed: number;
  snapshotBytesReceived: number;
  flushes: number;
  compactions: number;
}

/** The events of a replica that concern its integrity. */
export interface ReplicaListener {
  /** Called when a replica is closed as damaged. `wasRunning` is false if it could not be opened. */
  closed(group: number, reason: string, wasRunning: boolean): void;
  /** Called before a snapshot from another node begins to replace a replica's state. */
  receiving(group: number, fromNode: number): void;
}

export interface HostContext {
  readonly node: number;
  readonly clock: Clock;
  /** The time without the pauses of this process, by which a snapshot stalls. */
  readonly awake: AwakeTime;
  readonly random: Random;
  readonly log: Logger;
  readonly engine: Engine;
  readonly logStore: LogStore;
  readonly limits: ReplicationLimits;
  readonly background: BackgroundScheduler;
  /**
   * In a simulation, returns the bytes that a group is declared to hold besides its real state. A snapshot represents
   * them by chunks without pairs, each of which counts as `snapshotChunkBytes`.
   */
  readonly declaredBytesOf?: ((group: number) => number) | undefined;
  /** Returns the approximate size of a group's snapshot, with its declared bytes. */
  snapshotBytesOf(group: number): number;
  /** Returns the free disk space above the node's reserve; undefined if it is unknown. */
  readonly spareBytes?: (() => number | undefined) | undefined;
  readonly catchUpWindow: CatchUpWindow;
  readonly campaigns: CampaignQueue;
  readonly groups: Map<number, Group>;
  readonly counters: HostCounters;
  /** Absent if nothing is traced. */
  readonly tracer?: ReplicationTracer | undefined;
  /** Absent if no events are recorded. */
  readonly observer?: ReplicaObserver | undefined;
  readonly listener?: ReplicaListener | undefined;
  /** Absent if gray failures are not detected. */
  readonly health?: HealthMonitor | undefined;
  readonly isMasking?: (() => boolean) | undefined;
  send(node: number, message: WireMessage): void;
  /** Queues the group for the next turn, after something happened to it. */
  touch(group: Group): void;
  /** Wakes a quiet (idle) group, so that it is ticked again. */
  wake(group: Group): void;
  /** Called when a group is added or removed, or its applied configuration changes. */
  membersChanged(): void;
}

export function newCounters(): HostCounters {
  return {
    turns: 0,
    proposals: 0,
    reads: 0,
    messagesDropped: 0,
    logWrites: 0,
    engineBatches: 0,
    entriesApplied: 0,
    snapshotsSent: 0,
    snapshotsReceived: 0,
    snapshotsFailed: 0,
    snapshotBytesReceived: 0,
    flushes: 0,
    compactions: 0,
  };
}
