// Computes the digests of captured states, as background jobs with a rate limit. A digest is the sum of the SHA-256 of
// each key with its value, in plain text. A sum does not depend on the order of the pairs, which differs between
// encrypted nodes for idempotency records. Reading for a digest also verifies RocksDB's own checksums.
//
// A long digest whose snapshot keeps the engine from removing deleted data reads faster. The node then starts no scrub
// for the time that it saved, which keeps the average rate.
//
// Nodes of different versions compare digests, so this definition must not change without a new message topic.
import { hash } from "node:crypto";
import type { JobKind } from "@azimuth/foundation/background/job-kinds.ts";
import type { BackgroundScheduler } from "@azimuth/foundation/background/scheduler.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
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
/** A digest that delays a compaction reads this many times as fast, once it has run for this long. */
const speedUp = { factor: 16, afterMs: 30_000 };
/** The sum has 128 bits, in words that are added separately. */
const sumWords = 4;
const scratch = Buffer.alloc(8 << 10);

export class DigestReader {
  readonly #clock: Clock;
  readonly #background: BackgroundScheduler;
  readonly #kind: JobKind;
  readonly #bytesPerMs: number;
  #aheadUntil = -Infinity;
  bytesRead = 0;

  constructor(
    { clock, background }: { readonly clock: Clock; readonly background: BackgroundScheduler },
    kind: JobKind,
    bytesPerSecond: number,
  ) {
    background.setLimits(kind, { bytesPerSecond });
    this.#clock = clock;
    this.#background = background;
    this.#kind = kind;
    this.#bytesPerMs = bytesPerSecond / 1000;
  }

  /** Whether more has been read than the rate allows until now. */
  get isAhead(): boolean {
    return this.#clock.now() < this.#aheadUntil;
  }

  /** Reads the state and closes it. The returned function abandons the work, after which `done` is not called. */
  digest(group: number, { reader, ranges }: CapturedState, done: (result: StateDigest) => void): () => void {
    const sum = new Uint32Array(sumWords);
    const remaining = [...ranges];
    const startedAt = this.#clock.now();
    const job = this.#background.start({ kind: this.#kind, group });
    let iterator: EngineIterator | undefined;
    let bytes = 0;
    let isClosed = false;

    const close = (): void => {
      if (isClosed) return;
      isClosed = true;
      job.end();
      iterator?.close();
      reader.close();
    };
    const read = (finish: () => void): void => {
      const range = iterator === undefined ? remaining.shift() : undefined;
      if (range !== undefined) iterator = reader.iterate(range);
      if (iterator !== undefined) return iterator.next(chunkBytes, (pairs) => take(pairs, finish));
      close();
      done({ digest: sum.join("-"), bytes });
    };
    const take = (pairs: readonly KeyValue[], finish: () => void): void => {
      if (isClosed) return;
      if (pairs.length === 0) {
        iterator?.close();
        iterator = undefined;
        return read(finish);
      }
      const before = bytes;
      for (const { key, value } of pairs) {
        addPair(sum, key, value);
        bytes += key.length + value.length;
      }
      const isFaster = reader.delaysCompaction?.() === true && this.#clock.now() - startedAt >= speedUp.afterMs;
      job.charge(this.#account(bytes - before, pairs.length, isFaster));
      finish();
      this.#clock.defer(() => void (isClosed || job.step(read)));
    };
    job.reserve(chunkBytes, () => job.step(read));
    return close;
  }

  /** Accounts for a chunk, and returns the bytes that it costs against the rate. */
  #account(bytes: number, pairs: number, isFaster: boolean): number {
    this.bytesRead += bytes;
    const cost = bytes + pairs * pairOverheadBytes;
    if (!isFaster) return cost;
    this.#aheadUntil = Math.max(this.#aheadUntil, this.#clock.now()) + cost / this.#bytesPerMs;
    return cost / speedUp.factor;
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
