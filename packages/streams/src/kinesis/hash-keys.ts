// Hash keys of Kinesis: the MD5 of a record's partition key, a number of 128 bits, says to which shard the record goes.
// They are kept as 32 hex digits, whose order as texts is their order as numbers; the API has them in decimal.
import { createHash } from "node:crypto";
import { assert } from "@azimuth/foundation/assert.ts";

/** 32 lower-case hex digits. */
export type HashKey = string;

export interface HashKeyRange {
  readonly first: HashKey;
  /** The last key, inclusive. */
  readonly last: HashKey;
}

const digits = 32;
const count = 1n << 128n;

export function hashKeyOf(partitionKey: string): HashKey {
  return createHash("md5").update(partitionKey, "utf8").digest("hex");
}

export function decimalOf(key: HashKey): string {
  return numberOf(key).toString();
}

/** Parses a string of decimal digits; returns undefined above 2^128 - 1. */
export function readHashKey(decimal: string): HashKey | undefined {
  const number = BigInt(decimal);
  return number < count ? keyOf(number) : undefined;
}

/** Divides all keys into `parts` equal ranges; the last one gets the remainder. */
export function evenRanges(parts: number): readonly HashKeyRange[] {
  assert(parts >= 1, "hash keys are divided into at least one range");
  const width = count / BigInt(parts);
  return Array.from({ length: parts }, (_part, position) => ({
    first: keyOf(width * BigInt(position)),
    last: keyOf((position === parts - 1 ? count : width * BigInt(position + 1)) - 1n),
  }));
}

export function keyBefore(key: HashKey): HashKey {
  return keyOf(numberOf(key) - 1n);
}

/** Where the second half of a range begins. */
export function middleOf(range: HashKeyRange): HashKey {
  return keyOf(numberOf(range.first) + (widthOf(range) + 1n) / 2n);
}

export function widthOf({ first, last }: HashKeyRange): bigint {
  return numberOf(last) - numberOf(first) + 1n;
}

function numberOf(key: HashKey): bigint {
  return BigInt(`0x${key}`);
}

function keyOf(number: bigint): HashKey {
  assert(number >= 0n && number < count, "not a hash key");
  return number.toString(16).padStart(digits, "0");
}
