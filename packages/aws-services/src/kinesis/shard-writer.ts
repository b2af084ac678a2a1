// Appends records to one shard. Batches are numbered without a gap: this router writes the batch after the last one it
// knows, on condition that there is none of that number, and looks again if another router was first. So whoever has
// read a batch has seen everything before it, and no router needs to own the shard.
//
// Records that come while a batch is under way go into the next one together.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { placeOf, recordsPerBatchMax } from "@azimuth/streams/kinesis/places.ts";
import type { KinesisRecord } from "@azimuth/streams/kinesis/record-batch.ts";
import type { KinesisTable, NumberedBatch } from "./kinesis-table.ts";

export type BatchStore = Pick<KinesisTable, "addBatch" | "lastBatch">;

/** Where a record was put; "ended": nowhere, the shard takes no more. */
export type Appended = number | "ended";

interface Waiting {
  readonly record: KinesisRecord;
  done(appended: Appended): void;
  fail(error: unknown): void;
}

type Last = Pick<NumberedBatch, "number" | "arrivedAt" | "isEnd"> & {
  /** By the wall clock, which goes on while a machine sleeps. */
  readonly knownAt: number;
};

/** A batch is closed once it holds so many bytes of data. */
const batchBytes = 1 << 20;
/** A number that was free long ago may have been used, and its batch removed for its age. */
const lastIsKnownForMs = 60_000;

export class ShardWriter {
  readonly #clock: Clock;
  readonly #store: BatchStore;
  readonly #shard: string;
  #waiting: Waiting[] = [];
  #isWriting = false;
  #last: Last | undefined;

  /** `shard`: its key in the store. */
  constructor({ clock, store }: { readonly clock: Clock; readonly store: BatchStore }, shard: string) {
    this.#clock = clock;
    this.#store = store;
    this.#shard = shard;
  }

  get isIdle(): boolean {
    return !this.#isWriting && this.#clock.wallNow() - (this.#last?.knownAt ?? 0) >= lastIsKnownForMs;
  }

  /** Rejected when it is not known whether the record was kept. */
  append(record: KinesisRecord): Promise<Appended> {
    return new Promise((done, fail) => {
      this.#waiting.push({ record, done, fail });
      if (!this.#isWriting) void this.#writeAll();
    });
  }

  /** Ends the shard, unless it has ended; returns the place behind its last record. */
  async end(): Promise<number> {
    const { number } = await this.#add([], true);
    return placeOf(number, 0);
  }

  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    // Those that come in the same turn of the event loop belong together.
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      const batch = this.#take();
      try {
        const { number, isOurs } = await this.#add(batch.map(({ record }) => record), false);
        batch.forEach(({ done }, position) => done(isOurs ? placeOf(number, position) : "ended"));
      } catch (error) {
        this.#last = undefined;
        for (const { fail } of batch) fail(error);
      }
    }
    this.#isWriting = false;
  }

  #take(): readonly Waiting[] {
    let bytes = 0;
    let count = 0;
    for (const { record } of this.#waiting) {
      bytes += record.data.length;
      if (count === recordsPerBatchMax || (count > 0 && bytes > batchBytes)) break;
      count++;
    }
    return this.#waiting.splice(0, count);
  }

  /** `isOurs`: the batch was added; otherwise the shard has ended, with the batch of this number. */
  async #add(
    records: readonly KinesisRecord[], isEnd: boolean,
  ): Promise<{ readonly number: number; readonly isOurs: boolean }> {
    for (;;) {
      const last = await this.#findLast();
      if (last.isEnd) return { number: last.number, isOurs: false };
      const number = last.number + 1;
      assert(Number.isSafeInteger(placeOf(number, 0)), "a shard has too many batches");
      const arrivedAt = Math.max(this.#clock.wallNow(), last.arrivedAt);
      const isOurs = await this.#store.addBatch(this.#shard, { number, arrivedAt, records, isEnd });
      this.#last = isOurs ? { number, arrivedAt, isEnd, knownAt: this.#clock.wallNow() } : undefined;
      if (isOurs) return { number, isOurs };
    }
  }

  async #findLast(): Promise<Last> {
    const knownAt = this.#clock.wallNow();
    if (this.#last !== undefined && knownAt - this.#last.knownAt < lastIsKnownForMs) return this.#last;
    const { number, arrivedAt, isEnd } = await this.#store.lastBatch(this.#shard)
      ?? { number: 0, arrivedAt: 0, isEnd: false };
    this.#last = { number, arrivedAt, isEnd, knownAt };
    return this.#last;
  }
}
