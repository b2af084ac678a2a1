// Sequence numbers of stream records. One is made of two numbers that grow along the history of an item and that every
// replica of its partition agrees on: the epoch (version) of the partition's range, which a split raises in both
// halves, and the index of the log entry that changed the item. So they are ordered within a shard and from a shard to
// its children, whichever replica leads.
//
//   1 · epoch, 8 digits · log index, 16 digits
//
// All have 25 digits: their order as texts is their order as numbers.
import { assert } from "@azimuth/foundation/assert.ts";

export interface SequencePosition {
  readonly epoch: number;
  /** The index in the partition's log. */
  readonly index: number;
}

const epochDigits = 8;
const indexDigits = 16;
const pattern = new RegExp(`^1([0-9]{${epochDigits}})([0-9]{${indexDigits}})$`);

export function sequenceNumber({ epoch, index }: SequencePosition): string {
  assert(epoch >= 0 && epoch < 10 ** epochDigits && index >= 0, "not a position in the history of a partition");
  return `1${String(epoch).padStart(epochDigits, "0")}${String(index).padStart(indexDigits, "0")}`;
}

/** Parses a sequence number; returns undefined if it does not have the format that Azimuth issues. */
export function readSequenceNumber(text: string): SequencePosition | undefined {
  const [, epoch, index] = pattern.exec(text) ?? [];
  if (epoch === undefined || !Number.isSafeInteger(Number(index))) return undefined;
  return { epoch: Number(epoch), index: Number(index) };
}
