// Reads a range of RocksDB in chunks.
//
// An iterator pins a snapshot at its creation, because the native iterator is opened later, on another thread, and
// would see writes made since. The binding reads a given number of pairs, not of bytes, so each chunk asks for as many
// as should fit judging by the average of those before; surplus pairs are kept for the next call.
//
// A native iterator keeps every file and memtable that the database had when it was opened, whereas a snapshot keeps
// only the values that it can see. So a native iterator is destroyed after `nativeLifetimeMs`, whether or not it is
// being read, and the next chunk opens another on the same snapshot.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { default as RocksDB, NativeIterator } from "rocksdb-native";
import type { EngineIterator, IterateOptions, KeyValue } from "../engine.ts";
import { asError, type NativeCalls } from "./calls.ts";
import type { HeldSnapshot, Snapshots } from "./snapshots.ts";

const nativeLifetimeMs = 2000;
const firstChunkPairs = 32;
const chunkPairsMax = 512;
/** The binding takes an empty key as no bound. */
export const unbounded = Buffer.alloc(0);

export interface ReaderDeps {
  readonly database: RocksDB;
  readonly clock: Clock;
  readonly calls: NativeCalls;
  readonly snapshots: Snapshots;
  readonly sampler: ReadSampler;
}

export interface ReadSampler {
  /** Returns whether a read of this duration should be passed to `noteRead`. */
  samplesRead(tookMs: number): boolean;
  noteRead(range: Pick<IterateOptions, "start" | "end">): void;
}

type ChunkCallback = Parameters<EngineIterator["next"]>[1];

export class RocksDbIterator implements EngineIterator {
  readonly #deps: ReaderDeps;
  readonly #options: IterateOptions;
  readonly #snapshot: HeldSnapshot | undefined;
  /** The bounds of the part of the range that RocksDB has not returned yet. */
  #start: Uint8Array;
  #end: Uint8Array;
  #native: NativeIterator | undefined;
  #expiry: Timer | undefined;
  #pairs: KeyValue[] = [];
  #pairsSeen = 0;
  #bytesSeen = 0;
  #isOpen = false;
  #isExpired = false;
  #isExhausted = false;
  #isBusy = false;
  #isClosed = false;

  constructor(deps: ReaderDeps, options: IterateOptions, snapshot: HeldSnapshot | undefined) {
    this.#deps = deps;
    this.#options = options;
    this.#start = options.start;
    this.#end = options.end;
    if (snapshot !== undefined) this.#snapshot = deps.snapshots.share(snapshot);
    else if (options.mayBeLater !== true) this.#snapshot = deps.snapshots.take();
    deps.calls.openIterators.add(this);
  }

  next(bytesMax: number, done: ChunkCallback): void {
    assert(!this.#isClosed && !this.#isBusy, "next was called on a closed iterator or before the last chunk had come");
    this.#isBusy = true;
    this.#deps.calls.begin();
    if (this.#isExhausted || this.#pairs.length > 0) this.#deps.clock.defer(() => this.#deliver(bytesMax, done));
    else this.#read(bytesMax, () => this.#deliver(bytesMax, done));
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#deps.calls.openIterators.delete(this);
    if (this.#snapshot !== undefined) this.#deps.snapshots.release(this.#snapshot);
    if (!this.#isBusy) this.#destroyNative();
  }

  #session(): RocksDB {
    return this.#snapshot?.session ?? this.#deps.database;
  }

  #createNative(): NativeIterator {
    const { reverse = false } = this.#options;
    const native = this.#session().iterator({ gte: this.#start, lt: this.#end, reverse, capacity: firstChunkPairs });
    native.push = (pair) => {
      if (pair === null) this.#isExhausted = true;
      else {
        this.#pairs.push(pair);
        this.#pairsSeen++;
        this.#bytesSeen += pair.key.length + pair.value.length;
      }
      return true;
    };
    return native;
  }

  #read(bytesMax: number, done: () => void): void {
    const native = (this.#native ??= this.#createNative());
    const startedAt = this.#deps.clock.now();
    const seeksBackwards = !this.#isOpen && this.#options.reverse === true;
    const readChunk = (): void => {
      this.#isOpen = true;
      if (this.#isClosed) return done();
      this.#setCapacity(native, bytesMax);
      native._read(
        this.#guarded(() => {
          this.#maybeSample(startedAt);
          if (!this.#isExhausted) this.#advance();
          if (seeksBackwards && this.#pairs.length === 0 && !this.#isClosed) this.#repeatSeek(done);
          else done();
        }),
      );
    };
    if (this.#isOpen) readChunk();
    else native._open(this.#guarded(readChunk));
  }

  /**
   * Verifies that a reverse range is really empty. The binding begins with a seek to the range's end, and discards the
   * error of that seek, so a damaged block there looks like an empty range. A forward iterator reports the error.
   */
  #repeatSeek(done: () => void): void {
    const finish = this.#guarded(done);
    this.#session()
      .peek({ gte: this.#end, lt: unbounded, reverse: false })
      .then(
        () => finish(null),
        (error: unknown) => finish(asError(error)),
      );
  }

  #setCapacity(native: NativeIterator, bytesMax: number): void {
    const { pairBytes = 0, expectedPairs = firstChunkPairs } = this.#options;
    const average =
      this.#pairsSeen > 0
        ? this.#bytesSeen / this.#pairsSeen
        : Math.max(pairBytes, bytesMax / (pairBytes > 0 ? expectedPairs : firstChunkPairs));
    const wanted = Math.min(chunkPairsMax, Math.max(1, Math.ceil(bytesMax / Math.max(average, 1))));
    if (wanted === native._capacity) return;
    native._capacity = wanted;
    native._resize();
  }

  /** Offers the range of the last chunk as a sample, unless it belongs to a long walk, which passes it only once. */
  #maybeSample(startedAt: number): void {
    const { clock, sampler } = this.#deps;
    const isLongWalk = startedAt - (this.#snapshot?.takenAt ?? startedAt) > nativeLifetimeMs;
    if (isLongWalk || !sampler.samplesRead(clock.now() - startedAt)) return;
    const [start, end] = [this.#start, this.#end];
    const last = this.#isExhausted ? undefined : this.#pairs.at(-1)?.key;
    if (last === undefined) sampler.noteRead({ start, end });
    else sampler.noteRead(this.#options.reverse === true ? { start: last, end } : { start, end: keyAfter(last) });
  }

  /** Moves a bound past the last pair. Its key is copied, because the caller may overwrite it. */
  #advance(): void {
    const { key } = this.#pairs.at(-1) as KeyValue;
    if (this.#options.reverse === true) this.#end = Buffer.from(key);
    else this.#start = keyAfter(key);
  }

  #deliver(bytesMax: number, done: ChunkCallback): void {
    this.#isBusy = false;
    if (this.#isClosed || this.#isExpired) this.#destroyNative();
    if (!this.#isClosed) {
      const taken = this.#takeUpTo(bytesMax);
      done(taken, this.#isExhausted && this.#pairs.length === 0);
    }
    // Most iterators are closed by now, and need no timer. One without a snapshot could not be reopened.
    if (this.#isOpen && this.#snapshot !== undefined) {
      this.#expiry ??= this.#deps.clock.after(nativeLifetimeMs, () => {
        this.#isExpired = true;
        if (!this.#isBusy) this.#destroyNative();
      });
    }
    this.#deps.calls.end();
  }

  #takeUpTo(bytesMax: number): readonly KeyValue[] {
    const pairs = this.#pairs;
    let count = 0;
    for (let bytes = 0; count < pairs.length && (count === 0 || bytes < bytesMax); count++) {
      const pair = pairs[count] as KeyValue;
      bytes += pair.key.length + pair.value.length;
    }
    this.#pairs = pairs.slice(count);
    return count === pairs.length ? pairs : pairs.slice(0, count);
  }

  #destroyNative(): void {
    const { calls } = this.#deps;
    const native = this.#native;
    if (native === undefined) return;
    this.#expiry?.cancel();
    this.#native = this.#expiry = undefined;
    this.#isOpen = this.#isExpired = false;
    calls.begin();
    native._destroy((error) => (error ? calls.fail(error) : calls.end()));
  }

  #guarded(next: () => void): (error: Error | null) => void {
    const { calls } = this.#deps;
    return (error) => {
      if (error) calls.fail(error);
      if (!calls.hasFailed()) return next();
      // The database cannot be released while the iterator exists.
      this.#isBusy = false;
      if (this.#isClosed) this.#destroyNative();
    };
  }
}

/** Returns the least key that is greater than `key`. */
export function keyAfter(key: Uint8Array): Uint8Array {
  return Buffer.concat([key], key.length + 1);
}
