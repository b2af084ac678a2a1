// The interfaces (doors) through which a replica of a partition reaches the outside: clock, engine, replication, the
// node's copy of the cluster map, and the ways to other partitions.
import type { ObjectStore, StoreProblem } from "@azimuth/archive/object-store.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { TableDefinition, Throughput } from "@azimuth/model/table.ts";
import type { ReplicationHost } from "@azimuth/replication/host-api.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import type { IndexWriteCommand } from "./indexes/index-writes.ts";
import type { PastStates } from "./past-states.ts";
import type { PendingChild } from "./splits/split.ts";
import type { Lock } from "./transactions/transaction-locks.ts";
import type { VectorMemory } from "./vectors/vector-memory.ts";
import type { Growth } from "./writes/write-task.ts";

export interface PartitionDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly engine: Engine;
  readonly host: ReplicationHost;
  /** States of the engine from before, for reads that ask for them. Absent: there are none. */
  readonly past?: Pick<PastStates, "open">;
  /** For the vectors of the node's partitions. Absent: each search reads them from the engine. */
  readonly vectors?: VectorDeps;
  /** The table of this id, or that has the index of this id, as this node's copy of the map knows it. */
  findTable(tableOrIndexId: number): TableDefinition | undefined;
  readonly indexes: IndexDeps;
  readonly transactions: TransactionDeps;
  /** Absent: this node keeps no archive, and restores nothing. */
  readonly archive?: ArchiveDeps | undefined;
  /** Absent: nothing is metered. */
  readonly capacity?: CapacityDeps;
  /** Why the disks of a partition's replicas have no room for more; undefined: they have. Absent: they always have. */
  fullDisks?(partition: number, growth: Growth): string | undefined;
  /** The deletion of an expired item of this table was committed. Absent: such deletions are not counted. */
  expired?(table: TableDefinition): void;
  /** Something about this replica is worth a report at once. */
  changed(): void;
  /** A split of this replica is in the engine: the child's replica is to be created. `leads`: it should lead. */
  childCreated(pendingChild: PendingChild, leads: boolean): void;
  /** The range is another one than before, by a snapshot: what overlapped with it may not any more. */
  rangeReplaced(): void;
}

/** How a partition reaches the partitions of indexes. */
export interface IndexDeps {
  /** The partition of an index that holds a token; undefined when this node's map knows none. */
  locate(indexId: number, token: string): number | undefined;
  /** Asks the leader of an index partition to take a batch; `done` runs once, with true when it has. */
  deliver(partition: number, command: IndexWriteCommand, done: (taken: boolean) => void): void;
}

/** What the partitions of vector indexes on one node share. */
export interface VectorDeps {
  readonly memory: VectorMemory;
  /** The partitions of an index with more vectors than this get graphs. */
  readonly exactVectorsMax: number;
  /** A search compared all vectors in memory, walked their graph, or read them from the engine. */
  searched(way: "exact" | "graph" | "disk"): void;
}

/** How a partition asks the ledger of transactions. */
export interface TransactionDeps {
  /** What the ledger says of a lock's run; "unknown" when it cannot be asked. */
  stateOf(lock: Lock, done: (state: "pending" | "committed" | "over" | "unknown") => void): void;
}

/** Where tables are archived, for backups and restores to a moment. */
export interface ArchiveDeps {
  readonly store: ObjectStore;
  /** Something could not be read or written; it is tried again. */
  failed(problem: StoreProblem): void;
  /** So much was written. */
  archived(bytes: number): void;
}

/** What a partition may serve, and whether more than that is refused. */
export interface CapacityDeps {
  readonly random: Random;
  /** Units per second of one partition. */
  readonly ceiling: Throughput;
  /** How long a partition is too busy before it is split. */
  readonly heatWindowMs: number;
  isEnforced(table: TableDefinition): boolean;
}
