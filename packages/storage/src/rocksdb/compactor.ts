// Compacts the ranges of RocksDB that hold mostly deleted data (docs/internals/compaction.md). RocksDB compacts only as
// more is written, so an idle node would keep such data for ever. It also slows the reads of other keys: the binding
// sets no bounds on iterators, which therefore walk over every tombstone up to the next live key.
//
// A range is measured after it was deleted, after a burst of deletions in it, and when it is read slowly. Slow reads
// also find the garbage from before a restart. Their time only selects what to measure; the measured size decides.
//
// Invariants: nothing here changes what a read returns; one compaction runs at a time; a failure is only logged,
// unless it shows that a file is damaged.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type RocksDB from "rocksdb-native";
import { classifyFailure } from "../classify-failure.ts";
import type { WriteOperation } from "../engine.ts";
import { asError, type NativeCalls } from "./calls.ts";
import { compactRange, garbageAmong, garbageOfDeleted, widen, type Span } from "./garbage.ts";
import type { ReadSampler } from "./iterator.ts";
import type { Snapshots } from "./snapshots.ts";

const periodMs = 500;
/** The pause after a round, as a multiple of the time that its compactions took. */
const pauseFactor = 10;
const pauseMsMax = 60_000;
/** The least duration of a slow read, and the total of such durations after which a read is sampled. */
const slowReadMs = 0.5;
const samplePeriodMs = 50;
const readSamplesMax = 1;
/** One deletion in so many is sampled. The number is prime, so that samples do not fall in step with batches. */
const deletionsPerSample = 9973;
const deletionSamplesMax = 4;
/** Deleted ranges are compacted if together they hold this share of the database, within these limits. */
const deletedShareMin = 0.05;
const deletedBytesLimits = { least: 1 << 20, most: 64 << 20 };
/** Further ranges are left to RocksDB. */
const rangesMax = 16_384;
const notCompacted = "deleted data could not be compacted";

export interface CompactorDeps {
  readonly database: RocksDB;
  readonly clock: Clock;
  readonly log: Logger;
  readonly calls: NativeCalls;
  readonly snapshots: Snapshots;
  /** Returns false if the disk is too full to ask for a compaction (compaction-space.ts). */
  hasSpace(): Promise<boolean>;
}

interface Garbage {
  readonly span: Span;
  readonly measure: typeof garbageAmong;
  readonly foundAt: number;
}

export class Compactor implements ReadSampler {
  /** Whether found garbage must wait. Even a little of it can cause rewrites that would fill a nearly full disk. */
  isPaused = false;
  readonly #deps: CompactorDeps;
  readonly #deletedRanges: Span[] = [];
  readonly #deletionSamples: Span[] = [];
  readonly #readSamples: Span[] = [];
  /** The deleted ranges that are together still too small to compact. That threshold bounds their number. */
  #accumulated: (Garbage & { readonly bytes: number })[] = [];
  /** The garbage that awaits its compaction, the oldest first. */
  readonly #found: Garbage[] = [];
  /** Whether a wait or a compaction has followed the measurement of that garbage. */
  #areMeasuresStale = false;
  #deletions = 0;
  #deletionsAtLastRound = 0;
  #slowMs = 0;
  #lastCompaction: Promise<unknown> = Promise.resolve();
  /** The timer of the next or the current round; undefined while there is nothing to do. */
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(deps: CompactorDeps) {
    this.#deps = deps;
  }

  noteWritten(operations: readonly WriteOperation[]): void {
    for (const operation of operations) {
      if (operation.kind === "delete") this.#noteDeletion(operation.key);
      else if (operation.kind === "delete-range") this.#noteDeletedRange(operation);
    }
  }

  /** Samples reads in proportion to their duration. */
  samplesRead(tookMs: number): boolean {
    if (tookMs < slowReadMs || this.#readSamples.length >= readSamplesMax) return false;
    this.#slowMs += tookMs;
    return this.#slowMs >= samplePeriodMs;
  }

  noteRead(span: Span): void {
    this.#slowMs = 0;
    this.#readSamples.push(copyOf(span));
    this.#wake(0);
  }

  /** Compacts a range after the earlier ones, because each occupies one of the few threads that reads and syncs use. */
  compact(range: Span, mode: "skip" | "force" = "skip"): Promise<unknown> {
    this.#lastCompaction = this.#lastCompaction
      .then(() => this.#maybeCompact(range, mode))
      .catch((error: unknown) => this.#handleFailure(asError(error)));
    return this.#lastCompaction;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #maybeCompact(range: Span, mode: "skip" | "force"): Promise<void> {
    if (this.#isStopped) return;
    if (await this.#deps.hasSpace()) await compactRange(this.#deps.database, range, mode);
    else this.#deps.log.warn(notCompacted, { reason: "the disk has too little free space" });
  }

  #noteDeletion(key: Uint8Array): void {
    if (++this.#deletions % deletionsPerSample !== 0) return;
    this.#deletionSamples.push(copyOf({ start: key, end: key }));
    if (this.#deletionSamples.length > deletionSamplesMax) this.#deletionSamples.shift();
    this.#wake(periodMs);
  }

  #noteDeletedRange(span: Span): void {
    if (Buffer.compare(span.start, span.end) >= 0 || this.#deletedRanges.length >= rangesMax) return;
    this.#deletedRanges.push(copyOf(span));
    this.#wake(periodMs);
  }

  #wake(afterMs: number): void {
    if (!this.#isStopped) this.#timer ??= this.#deps.clock.after(afterMs, () => this.#runRound());
  }

  #runRound(): void {
    const { calls } = this.#deps;
    const queues = [this.#deletedRanges, this.#deletionSamples, this.#readSamples, this.#found];
    if (queues.every(({ length }) => length === 0)) {
      this.#timer = undefined;
      return;
    }
    const round = this.#measureDeletedRanges()
      .then(() => this.#measureSamples())
      .then(() => this.#compactFound());
    calls.run(
      round.catch((error: unknown) => this.#handleFailure(asError(error))),
      (compactedMs) => {
        this.#timer = undefined;
        this.#wake(Math.min(pauseMsMax, Math.max(periodMs, pauseFactor * (compactedMs ?? 0))));
      },
    );
  }

  async #measureDeletedRanges(): Promise<void> {
    const { database, clock } = this.#deps;
    const foundAt = clock.now();
    const found: (Garbage & { readonly bytes: number })[] = [];
    for (const span of this.#deletedRanges.splice(0)) {
      if (this.#isStopped) return;
      const bytes = await garbageOfDeleted(database, span);
      if (bytes === 0) continue;
      found.push({ span, measure: garbageOfDeleted, foundAt, bytes });
      this.#accumulated = this.#accumulated.filter((earlier) => !contains(span, earlier.span));
    }
    this.#accumulated.push(...found);
    const total = this.#accumulated.reduce((sum, { bytes }) => sum + bytes, 0);
    const share = deletedShareMin * Number(await database.getProperty("rocksdb.live-sst-files-size"));
    if (total < Math.min(deletedBytesLimits.most, Math.max(deletedBytesLimits.least, share))) return;
    this.#areMeasuresStale ||= this.#accumulated.length > found.length;
    this.#found.push(...this.#accumulated.splice(0).slice(0, rangesMax - this.#found.length));
  }

  async #measureSamples(): Promise<void> {
    const { database, clock } = this.#deps;
    const foundAt = clock.now();
    // While deletions continue, a compaction is worthwhile only if reads suffer.
    const hasBurstEnded = this.#deletions === this.#deletionsAtLastRound;
    this.#deletionsAtLastRound = this.#deletions;
    for (const sample of [...this.#readSamples.splice(0), ...(hasBurstEnded ? this.#deletionSamples.splice(0) : [])]) {
      if (this.#isStopped || this.#found.length >= rangesMax) return;
      if (this.#found.some(({ span }) => contains(span, sample))) continue;
      const span = await widen(database, sample);
      const bytes = await garbageAmong(database, span);
      if (bytes > 0) this.#found.push({ span, measure: garbageAmong, foundAt });
    }
  }

  /** Compacts the garbage that no snapshot holds, and returns the time that it took. */
  async #compactFound(): Promise<number> {
    const { database, clock, log, snapshots } = this.#deps;
    const startedAt = clock.now();
    while (this.#found.length > 0 && !this.#isStopped) {
      const { span, measure, foundAt } = this.#found[0] as Garbage;
      // A compaction would only copy the data that an older snapshot can see.
      const older = snapshots.takenBefore(foundAt);
      for (const snapshot of older) snapshot.delaysCompaction = true;
      const isStale = this.#areMeasuresStale;
      this.#areMeasuresStale = true;
      if (older.length > 0 || this.isPaused) break;
      this.#found.shift();
      if (isStale && (await measure(database, span)) === 0) continue;
      log.debug("compacting deleted data");
      await this.compact(span);
      // A file that overlaps no other is moved to the last level as it is, with its tombstones.
      if ((await measure(database, span)) > 0 && !this.isPaused) await this.compact(span, "force");
    }
    this.#areMeasuresStale = this.#found.length > 0;
    return clock.now() - startedAt;
  }

  #handleFailure(error: Error): void {
    const { kind, reason } = classifyFailure(error);
    if (kind !== "damaged") return this.#deps.log.warn(notCompacted, { reason });
    this.stop();
    this.#deps.calls.fail(error);
  }
}

function copyOf({ start, end }: Span): Span {
  return { start: Uint8Array.from(start), end: Uint8Array.from(end) };
}

function contains(outer: Span, inner: Span): boolean {
  return Buffer.compare(outer.start, inner.start) <= 0 && Buffer.compare(inner.end, outer.end) <= 0;
}
