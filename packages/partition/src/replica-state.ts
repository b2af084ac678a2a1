// The mutable state of one replica of a partition, shared by its parts: applying entries, writes, reads, indexes,
// splits, expiry. It decides nothing; partition.ts says which part does what.
//
// `descriptor`, `statistics`, `streams` and `archive` are replicated: they follow from the entries applied so far,
// which may be a little more than reads of the engine show (`whenVisible`). Locks, watches and the ages of record
// generations are this replica's own memory of the same entries. Role, leader and `readyTerm` are what Raft last
// said.
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Role } from "@azimuth/raft/types.ts";
import { ChangeClock, noArchive, type ArchiveState } from "./archiving/archive-state.ts";
import { rangeVersionOf, type PartitionDescriptor, type RangeVersion } from "./descriptor.ts";
import type { PendingChild } from "./splits/split.ts";
import { emptyStatistics, type PartitionStatistics } from "./statistics.ts";
import { noStreams, type StreamState } from "./streams/stream-state.ts";
import { ReadWatches } from "./transactions/read-watches.ts";
import { LockTable } from "./transactions/transaction-locks.ts";
import type { VectorRows } from "./vectors/vector-rows.ts";
import { RecordGenerations } from "./writes/record-generations.ts";
import { RetriedRequests } from "./writes/retried-requests.ts";

/** What a state in the engine says of itself. */
export interface StoredFigures {
  readonly statistics: PartitionStatistics;
  readonly streams: StreamState;
  readonly archive: ArchiveState;
  /** ChangeClock.now. */
  readonly changedAt: number;
}

export class ReplicaState {
  /** Which range of which table, and its epoch: after every split that is applied. */
  descriptor: PartitionDescriptor;
  /** The range in a state that says nothing of it. */
  readonly origin: RangeVersion;
  statistics: PartitionStatistics = emptyStatistics;
  streams: StreamState = noStreams;
  archive: ArchiveState = noArchive;
  readonly changeClock = new ChangeClock();
  /** Of changes that wait to be archived, about: this replica's own count. */
  recordedBytes = 0;
  /** These are those of the state in the engine. */
  isLoaded = false;
  /** How often the state was loaded: more often than before means that it is another one. */
  loads = 0;
  /** When it was loaded for the last time, by the clock's `now`: the engine held another state before. */
  loadedAt = 0;
  /** The replica leaves this node. */
  isClosed = false;

  readonly recordGenerations: RecordGenerations;
  retried = new RetriedRequests();
  /** Of a child: what its parent knew of the state that is loaded first. */
  inherited: RetriedRequests | undefined = undefined;
  readonly locks: LockTable;
  readonly watches: ReadWatches;

  role: Role = "follower";
  /** Replica id; 0 when unknown. */
  leader = 0;
  /** Term in which this replica leads and may decide; 0 while it may not. */
  readyTerm = 0;

  /** Only of a vector index that is searched: its vectors in memory. */
  vectors: VectorRows | undefined = undefined;

  /** Children made by splits that are applied and perhaps not visible yet. */
  unborn: PendingChild[] = [];
  /** Index of the last entry applied, and of the last one that is visible in the engine. */
  appliedIndex = 0;
  visibleIndex = 0;
  #whenVisible: (() => void)[] = [];

  /** `range`: what the range was last known to be, for as long as this replica has no state. */
  constructor(clock: Clock, descriptor: PartitionDescriptor, range?: RangeVersion) {
    this.descriptor = { ...descriptor, ...range };
    this.origin = rangeVersionOf(descriptor);
    this.recordGenerations = new RecordGenerations(clock);
    this.locks = new LockTable(clock);
    this.watches = new ReadWatches(clock);
  }

  get leaderNode(): number {
    return nodeOfReplica(this.leader);
  }

  /** The last token that its state may reach to: before that is loaded, it may be from before a split that is known. */
  get reachesTo(): string {
    return this.isLoaded ? this.descriptor.lastToken : this.origin.lastToken;
  }

  /** The engine holds another state than before. */
  loaded({ statistics, streams, archive, changedAt }: StoredFigures): void {
    this.statistics = statistics;
    this.streams = streams;
    this.archive = archive;
    this.changeClock.load(changedAt);
    // How much waits is not known.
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

  /** Runs `callback` once every entry applied so far is visible in the engine; perhaps at once. */
  whenVisible(callback: () => void): void {
    if (this.visibleIndex >= this.appliedIndex) callback();
    else this.#whenVisible.push(callback);
  }

  /** Runs what waits for entries that are visible by now; to be called when `visibleIndex` has grown. */
  tellVisible(): void {
    for (const callback of this.#whenVisible.splice(0)) this.whenVisible(callback);
  }
}
