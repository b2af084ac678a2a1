// Reads a shard: the records from a place on, and where iterators begin. A place may lie before the oldest record that
// is left, or behind the last.
import {
  batchAt, placeOf, recordsPerBatchMax,
} from "@azimuth/streams/kinesis/places.ts";
import type { KinesisRecord } from "@azimuth/streams/kinesis/record-batch.ts";
import type { KinesisTable, NumberedBatch } from "./kinesis-table.ts";

export type ReadableBatches = Pick<KinesisTable, "batches" | "lastBatch">;

export interface PlacedRecord extends KinesisRecord {
  readonly place: number;
  /** Milliseconds since 1970. */
  readonly arrivedAt: number;
}

export interface ShardPage {
  readonly records: readonly PlacedRecord[];
  /** "end": the shard has ended, and all of it was read. */
  readonly next: number | "end";
}

/** Of one answer; the batch that goes beyond it is still in it. */
const pageBytes = 2 << 20;

/** `since`: records that arrived earlier are too old. */
export async function readShard(
  store: ReadableBatches, shard: string,
  { from, recordsMax, since }: { readonly from: number; readonly recordsMax: number; readonly since: number },
): Promise<ShardPage> {
  const range = { from: batchAt(from), batchesMax: recordsMax + 1, bytesMax: pageBytes };
  const records: PlacedRecord[] = [];
  let next = from;
  for (const { number, arrivedAt, records: batch, isEnd } of await store.batches(shard, range)) {
    if (isEnd) return { records, next: "end" };
    const first = Math.max(0, from - placeOf(number, 0));
    for (const [position, record] of batch.entries()) {
      if (position < first || arrivedAt <= since) continue;
      if (records.length === recordsMax) return { records, next: placeOf(number, position) };
      records.push({ ...record, place: placeOf(number, position), arrivedAt });
    }
    next = Math.max(next, placeOf(number + 1, 0));
  }
  return { records, next };
}

/** The place behind the last record. */
export async function endOfShard(store: ReadableBatches, shard: string): Promise<number> {
  const last = await store.lastBatch(shard);
  return last === undefined ? recordsPerBatchMax : placeOf(last.isEnd ? last.number : last.number + 1, 0);
}

/** The place of the first record that arrived at this time or later; if there is none, the one behind the last. */
export async function placeAtTime(store: ReadableBatches, shard: string, time: number): Promise<number> {
  const one = async (from: number): Promise<NumberedBatch | undefined> =>
    (await store.batches(shard, { from, batchesMax: 1, bytesMax: 1 }))[0];
  let low = (await one(0))?.number ?? 1;
  let high = batchAt(await endOfShard(store, shard));
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2);
    const batch = await one(middle);
    if (batch === undefined || batch.arrivedAt >= time) high = middle;
    else low = batch.number + 1;
  }
  return placeOf(low, 0);
}
