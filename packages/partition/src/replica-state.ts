// The mutable state of one replica of a partition, shared by its parts: applying entries, writes, reads, indexes,
// splits, expiry. It holds no logic; partition.ts says which part does what.
//
// `descriptor`, `statistics`, `streams`, `archive` and `global` are replicated: they follow from the entries applied so
// far, which may be slightly ahead of what engine reads show (`whenVisible`). `locks`, `watches` and
// `recordGenerations` are this replica's in-memory view of the same entries. Role, leader and `readyTerm` are as Raft
// last reported them.
import type { SplitBlocker } from "@azimuth/placement/boundary.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { IndexPressure } from "@azimuth/capacity/index-pressure.ts";
import type { Role } from "@azimuth/raft/types.ts";
import { ChangeClock, noArchive, type ArchiveState } from "./archiving/archive-state.ts";
import { rangeVersionOf, type PartitionDescriptor, type RangeVersion } from "./descriptor.ts";
import { neverGlobal, type GlobalState } from "./global/global-state.ts";
import { OutboxAges } from "./global/outbox-ages.ts";
import type { PendingChild } from "./splits/split.ts";
import { emptyStatistics, type PartitionStatistics } from "./statistics.ts";
import { noStreams, type StreamState } from "./streams/stream-state.ts";
import type { EntryEffect } from "./entry-codec.ts";
import { ReadWatches } from "./transactions/read-watches.ts";
import { LockTable } from "./transactions/transaction-locks.ts";
import type { VectorRows } from "./vectors/vector-rows.ts";
import { RecordGenerations } from "./writes/record-generations.ts";
import { RetriedRequests } from "./writes/retried-requests.ts";

/** The metadata of a state stored in the engine. */
export interface StoredMetadata {
  readonly statistics: PartitionStatistics;
  readonly streams: StreamState;
  readonly archive: ArchiveState;
  readonly global: GlobalState;
  /** The timestamp of the latest change, from which the ChangeClock resumes. */
  readonly changedAt: number;
}

export class ReplicaState {
  /** Why this partition may not split within a partition key, as of the node's last report; undefined if it may. */
  keySplitBlocker: SplitBlocker | undefined = "upgrade";
  /** The table, token range and epoch (the range's version), as of the last applied split. */
  descriptor: PartitionDescriptor;
  readonly indexPressure = new IndexPressure();
  /** The range to assume when the stored state records none. */
  readonly origin: RangeVersion;
  statistics: PartitionStatistics = emptyStatistics;
  streams: StreamState = noStreams;
  archive: ArchiveState = noArchive;
  global: GlobalState = neverGlobal;
  readonly outboxAges: OutboxAges;
  /** Issues monotonic timestamps for changes, which order them in the archive. */
  readonly changeClock = new ChangeClock();
  /** This replica's estimate of the bytes of changes waiting to be archived. */
  recordedBytes = 0;
  /** Whether the fields above were loaded from the engine. */
  isLoaded = false;
  /** How often the state was loaded. An increase means that the state was replaced. */
  loads = 0;
  /** When the state was last loaded, in Clock.now time. The engine held another state before. */
  loadedAt = 0;
  /** Whether the replica is being removed from this node. */
  isClosed = false;

  /** Idempotency records are grouped by age into generations, which expire as a whole. */
  readonly recordGenerations: RecordGenerations;
  retried = new RetriedRequests();
  /** In a partition created by a split, the parent's retried requests, which apply to the first state loaded. */
  inherited: RetriedRequests | undefined = undefined;
  readonly locks: LockTable;
  /** Detects changes to the items that a TransactGetItems has read and must still validate. */
  readonly watches: ReadWatches;

  role: Role = "follower";
  /** Replica id; 0 when unknown. */
  leader = 0;
  /** Term in which this replica leads and may evaluate writes; 0 while it may not. */
  readyTerm = 0;

  /** On a leader that tracks expiry times, it receives the effects of each proposal once they are visible or lost. */
  onWritten: ((effects: readonly EntryEffect[]) => void) | undefined = undefined;

  /** The in-memory vectors, only in a vector index that has been searched. */
  vectors: VectorRows | undefined = undefined;

  /** Children made by splits that are applied and perhaps not visible yet. */
  pendingChildren: PendingChild[] = [];
  /** Index of the last entry applied, and of the last one that is visible in the engine. */
  appliedIndex = 0;
  visibleIndex = 0;
  #whenVisible: (() => void)[] = [];

  /** `range` is the last known range, which is used until this replica has a state. */
  constructor(clock: Clock, descriptor: PartitionDescriptor, range?: RangeVersion) {
    this.descriptor = { ...descriptor, ...range };
    this.origin = rangeVersionOf(descriptor);
    this.recordGenerations = new RecordGenerations(clock);
    this.locks = new LockTable(clock);
    this.watches = new ReadWatches(clock);
    this.outboxAges = new OutboxAges(clock);
  }

  get leaderNode(): number {
    return nodeOfReplica(this.leader);
  }

  /** The last token that the stored state may cover. Until it is loaded, the state may predate a known split. */
  get reachesTo(): string {
    return this.isLoaded ? this.descriptor.lastToken : this.origin.lastToken;
  }

  /** Adopts the state that the engine now holds. */
  loaded({ statistics, streams, archive, global, changedAt }: StoredMetadata): void {
    this.statistics = statistics;
    this.streams = streams;
    this.archive = archive;
    this.global = global;
    this.changeClock.load(changedAt);
    // The amount waiting to be archived is unknown.
    this.recordedBytes = archive.isOpen ? 1 : 0;
    this.isLoaded = true;
    this.vectors = undefined;
    this.descriptor = { ...this.descriptor, ...(statistics.range ?? this.origin) };
    this.appliedIndex = 0;
    this.visibleIndex = 0;
    this.recordGenerations.reset(statistics.generations);
    if (this.inherited !== undefined && this.loads === 1) this.retried = this.inherited;
    else this.retried.loaded(statistics.generations);
    this.inherited = undefined;
  }

  /** Runs `callback` once every entry applied so far is visible in the engine; perhaps immediately. */
  whenVisible(callback: () => void): void {
    if (this.visibleIndex >= this.appliedIndex) callback();
    else this.#whenVisible.push(callback);
  }

  /** Runs the callbacks whose entries are now visible. Call it when `visibleIndex` has grown. */
  notifyVisible(): void {
    for (const callback of this.#whenVisible.splice(0)) this.whenVisible(callback);
  }
}
