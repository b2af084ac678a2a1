// Computes the digests of captured states, at a bounded rate for the whole node. A digest is the sum of the SHA-256 of
// each key with its value, in plain text. A sum does not depend on the order of the pairs, which differs between
// encrypted nodes for idempotency records. Reading for a digest also verifies RocksDB's own checksums.
//
// A long digest whose snapshot keeps the engine from removing deleted data reads faster. The node then starts no scrub
// for the time that it saved, which keeps the average rate.
//
// Nodes of different versions compare digests, so this definition must not change without a new message topic.
import { hash } from "node:crypto";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { CapturedState } from "@azimuth/replication/state-capture.ts";
import type { EngineIterator, KeyValue } from "@azimuth/storage/engine.ts";

export interface StateDigest {
  readonly digest: string;
  readonly bytes: number;
}

/** Small enough that hashing one chunk delays requests by about a millisecond. */
const chunkBytes = 64 << 10;
/** The cost of one pair in bytes, besides its own: reading small pairs takes CPU time rather than bandwidth. */
const pairOverheadBytes = 256;
/** A shorter pause is put off until it has added up to this, because timers are no more precise. */
const pauseMsMin = 5;
/** A digest that delays a compaction reads this many times as fast, once it has run for this long. */
const speedUp = { factor: 16, afterMs: 30_000 };
/** The sum has 128 bits, in words that are added separately. */
const sumWords = 4;
const scratch = Buffer.alloc(8 << 10);

export class DigestReader {
  readonly #clock: Clock;
  readonly #bytesPerMs: number;
  #nextReadAt = 0;
  #aheadUntil = -Infinity;
  bytesRead = 0;

  constructor(clock: Clock, bytesPerSecond: number) {
    this.#clock = clock;
    this.#bytesPerMs = bytesPerSecond / 1000;
  }

  /** Whether more has been read than the rate allows until now. */
  get isAhead(): boolean {
    return this.#clock.now() < this.#aheadUntil;
  }

  /** Reads the state and closes it. The returned function abandons the work, after which `done` is not called. */
  digest({ reader, ranges }: CapturedState, done: (result: StateDigest) => void): () => void {
    const sum = new Uint32Array(sumWords);
    const remaining = [...ranges];
    const startedAt = this.#clock.now();
    let iterator: EngineIterator | undefined;
    let pause: Timer | undefined;
    let bytes = 0;
    let isClosed = false;

    const close = (): void => {
      if (isClosed) return;
      isClosed = true;
      pause?.cancel();
      iterator?.close();
      reader.close();
    };
    const read = (): void => {
      const range = iterator === undefined ? remaining.shift() : undefined;
      if (range !== undefined) iterator = reader.iterate(range);
      if (iterator !== undefined) return iterator.next(chunkBytes, take);
      close();
      done({ digest: sum.join("-"), bytes });
    };
    const take = (pairs: readonly KeyValue[]): void => {
      if (isClosed) return;
      if (pairs.length === 0) {
        iterator?.close();
        iterator = undefined;
        return read();
      }
      const before = bytes;
      for (const { key, value } of pairs) {
        addPair(sum, key, value);
        bytes += key.length + value.length;
      }
      const isFaster = reader.delaysCompaction?.() === true && this.#clock.now() - startedAt >= speedUp.afterMs;
      const pauseMs = this.#charge(bytes - before, pairs.length, isFaster);
      if (pauseMs >= pauseMsMin) pause = this.#clock.after(pauseMs, read);
      else this.#clock.defer(() => void (isClosed || read()));
    };
    read();
    return close;
  }

  /** Accounts for a chunk, and returns the time until the next may be read. */
  #charge(bytes: number, pairs: number, isFaster: boolean): number {
    const now = this.#clock.now();
    this.bytesRead += bytes;
    const costMs = (bytes + pairs * pairOverheadBytes) / this.#bytesPerMs;
    if (isFaster) this.#aheadUntil = Math.max(this.#aheadUntil, now) + costMs;
    this.#nextReadAt = Math.max(this.#nextReadAt, now) + (isFaster ? costMs / speedUp.factor : costMs);
    return this.#nextReadAt - now;
  }
}

/** One call that returns a string costs a third of a Hash object or a Buffer. */
function addPair(sum: Uint32Array, key: Uint8Array, value: Uint8Array): void {
  const length = 4 + key.length + value.length;
  const input = length <= scratch.length ? scratch.subarray(0, length) : Buffer.allocUnsafe(length);
  input.writeUInt32BE(key.length);
  input.set(key, 4);
  input.set(value, 4 + key.length);
  scratch.write(hash("sha256", input, "binary"), "binary");
  for (let word = 0; word < sumWords; word++) sum[word] = sum[word]! + scratch.readUInt32BE(4 * word);
}
