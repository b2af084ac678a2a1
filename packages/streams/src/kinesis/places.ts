// Positions ("places") of records in a Kinesis shard, and the sequence numbers that the API shows for them.
//
// Records are kept in batches, which are numbered from 1 on without a gap (record-batch.ts). A place is one number:
//
//   number of the batch · 1024 + position in it
//
// A sequence number has 56 digits, like those of Kinesis, and grows along the life of a partition key, since a shard's
// children are opened after it:
//
//   49 · when the shard was opened, in ms, 14 digits · place, 20 digits · number of the shard, 12 digits · 00000002
import { assert } from "@azimuth/foundation/assert.ts";

export const recordsPerBatchMax = 1024;

export interface ShardOpening {
  readonly number: number;
  /** Milliseconds since 1970. */
  readonly openedAt: number;
}

const [timeDigits, placeDigits, shardDigits] = [14, 20, 12];
const end = "00000002";
const pattern = new RegExp(`^49([0-9]{${timeDigits}})([0-9]{${placeDigits}})([0-9]{${shardDigits}})${end}$`);

export function placeOf(batch: number, position: number): number {
  assert(position >= 0 && position < recordsPerBatchMax, "not a position in a batch");
  return batch * recordsPerBatchMax + position;
}

export function batchAt(place: number): number {
  return Math.floor(place / recordsPerBatchMax);
}

export function sequenceNumberAt({ number, openedAt }: ShardOpening, place: number): string {
  assert(Number.isSafeInteger(place) && place >= 0, "not a place in a shard");
  const padded = (value: number, length: number): string => String(value).padStart(length, "0");
  return `49${padded(openedAt, timeDigits)}${padded(place, placeDigits)}${padded(number, shardDigits)}${end}`;
}

/** Parses a sequence number; returns undefined if it does not have the format that Azimuth issues. */
export function readSequence(text: string): (ShardOpening & { readonly place: number }) | undefined {
  const [, openedAt, place, number] = pattern.exec(text) ?? [];
  if (openedAt === undefined || !Number.isSafeInteger(Number(place))) return undefined;
  return { number: Number(number), openedAt: Number(openedAt), place: Number(place) };
}
