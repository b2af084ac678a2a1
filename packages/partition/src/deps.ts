// The dependencies of a partition replica: clock, engine, replication, the node's copy of the cluster map, and clients
// for other partitions.
import type { ObjectStore, StoreProblem } from "@azimuth/archive/object-store.ts";
import type { BackgroundScheduler } from "@azimuth/foundation/background/scheduler.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { TableDefinition, Throughput } from "@azimuth/model/table.ts";
import type { AgreedClock } from "@azimuth/replication/agreed-clock.ts";
import type { ReplicationHost } from "@azimuth/replication/host-api.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import type { IndexWriteCommand } from "./indexes/index-writes.ts";
import type { PastStates } from "./past-states.ts";
import type { ReadScheduler } from "./read-scheduler.ts";
import type { PendingChild } from "./splits/split.ts";
import type { Lock } from "./transactions/transaction-locks.ts";
import type { VectorMemory } from "./vectors/vector-memory.ts";
import type { SendCommand } from "./writes/ancestor-records.ts";
import type { Growth } from "./writes/write-task.ts";

export interface PartitionDeps {
  readonly clock: Clock;
  /** The time of day for archives. If absent, it is that of `clock`. */
  readonly agreedClock?: AgreedClock;
  readonly log: Logger;
  readonly engine: Engine;
  readonly host: ReplicationHost;
  /** Earlier states of the engine, for stale reads. Absent if none are kept. */
  readonly past?: Pick<PastStates, "open">;
  /** The node's scheduler of range reads. If absent, the partition has its own. */
  readonly readScheduler?: ReadScheduler;
  /** The node's scheduler of background work. */
  readonly background: BackgroundScheduler;
  /** The node's memory and settings for vector indexes. If absent, each search reads vectors from the engine. */
  readonly vectors?: VectorDeps;
  /** Returns the table with this id, or the table of the index with this id, from this node's cluster map. */
  findTable(tableOrIndexId: number): TableDefinition | undefined;
  /** Returns the revision of that map. */
  mapRevision(): number;
  /** Returns whether every node and router understands boundaries within a partition key. */
  isUpgraded(): boolean;
  readonly send: SendCommand;
  readonly indexes: IndexDeps;
  readonly transactions: TransactionDeps;
  /** The archive; absent if this node neither archives nor restores. */
  readonly archive?: ArchiveDeps | undefined;
  /** The capacity settings; absent if nothing is metered. */
  readonly capacity?: CapacityDeps;
  /** Returns why the replicas' disks have no space for this growth, or undefined. If absent, there is always space. */
  fullDisks?(partition: number, growth: Growth): string | undefined;
  /** Counts a committed deletion of an expired item. */
  expired?(table: TableDefinition): void;
  /** Signals a change that the node should report to the control plane immediately. */
  changed(): void;
  /** Asks the node to create the child's replica, once a split is in the engine. `leads`: the child should lead. */
  childCreated(pendingChild: PendingChild, leads: boolean): void;
  /** Signals that a snapshot changed the range, so it may no longer overlap another replica's. */
  rangeReplaced(): void;
}

/** How a partition reaches the partitions of indexes. */
export interface IndexDeps {
  /** Returns the index partition that holds a key; undefined if this node's cluster map has none. */
  locate(indexId: number, token: string, key: Uint8Array): number | undefined;
  /** Returns whether only nodes that read packed records of the queue can be members. If absent, none is packed. */
  mayPack?(): boolean;
  /**
   * Sends a batch to the leader of an index partition. `done` runs once, with true if the batch was applied, and with
   * the time for which that partition's buffer stays full.
   */
  deliver(partition: number, command: IndexWriteCommand, done: (taken: boolean, pauseMs?: number) => void): void;
}

/** The resources that a node's vector index partitions share. */
export interface VectorDeps {
  readonly memory: VectorMemory;
  /** The partitions of an index with more vectors than this get graphs. */
  readonly exactVectorsMax: number;
  /** Counts a search by its method: comparing all vectors in memory, walking the graph, or reading the engine. */
  searched(way: "exact" | "graph" | "disk"): void;
}

/** How a partition queries the ledger, the system table that records whether each transaction committed. */
export interface TransactionDeps {
  /** Looks up the state of the transaction attempt that holds a lock; "unknown" when the ledger is unreachable. */
  stateOf(lock: Lock, done: (state: "pending" | "committed" | "over" | "unknown") => void): void;
}

/** Where tables are archived, for backups and point-in-time recovery. */
export interface ArchiveDeps {
  readonly store: ObjectStore;
  /** Reports a failed read or write, which will be retried. */
  failed(problem: StoreProblem): void;
  /** Counts bytes written to the archive. */
  archived(bytes: number): void;
}

/** A partition's throughput limit, and whether requests above it are throttled. */
export interface CapacityDeps {
  readonly random: Random;
  /** Units per second of one partition. */
  readonly ceiling: Throughput;
  /** How long a partition must be hot before it is split. */
  readonly heatWindowMs: number;
  isEnforced(table: TableDefinition): boolean;
  /** Called whenever the counts of a replica's traffic may change. */
  metered?(partition: number): void;
}
