// Shard iterators: the positions at which GetRecords continues. They are stateless, so any router accepts one that
// another issued:
//
//   ARN of the stream | 1 | base64 of (JSON of the rest · checksum)
//
// The checksum detects truncation and corruption. It is not a security measure: a client that may read a stream may
// read all of it.
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import { crc32 } from "node:zlib";
import { iteratorLifeMs } from "./limits.ts";

/** The first log index to read in the shard's partition, or "oldest" for the oldest remaining record. */
export type ShardPosition = number | "oldest";

export interface ShardIterator {
  readonly streamArn: string;
  readonly shardId: string;
  readonly position: ShardPosition;
  /** Milliseconds since 1970. */
  readonly madeAt: number;
}

const pattern = /^([^|]+)\|1\|([A-Za-z0-9+/=]+)$/;
const checksumBytes = 4;

export function writeIterator({ streamArn, shardId, position, madeAt }: ShardIterator): string {
  const text = utf8(JSON.stringify([shardId, position, madeAt]));
  const checksum = Buffer.alloc(checksumBytes);
  checksum.writeUInt32BE(checksumOf(streamArn, text));
  return `${streamArn}|1|${Buffer.concat([text, checksum]).toString("base64")}`;
}

/** Parses an iterator; returns undefined if it is invalid. */
export function readIterator(iterator: string): ShardIterator | undefined {
  const [, streamArn, encoded] = pattern.exec(iterator) ?? [];
  if (streamArn === undefined || encoded === undefined) return undefined;
  const bytes = Buffer.from(encoded, "base64");
  if (bytes.length <= checksumBytes) return undefined;
  const text = bytes.subarray(0, -checksumBytes);
  if (bytes.readUInt32BE(text.length) !== checksumOf(streamArn, text)) return undefined;
  try {
    const [shardId, position, madeAt] = JSON.parse(fromUtf8(text)) as [string, ShardPosition, number];
    const isPosition = position === "oldest" || (Number.isSafeInteger(position) && position >= 0);
    const isValid = typeof shardId === "string" && isPosition && Number.isFinite(madeAt);
    return isValid ? { streamArn, shardId, position, madeAt } : undefined;
  } catch {
    return undefined;
  }
}

export function hasIteratorExpired({ madeAt }: ShardIterator, now: number): boolean {
  return now - madeAt > iteratorLifeMs;
}

function checksumOf(streamArn: string, text: Uint8Array): number {
  return crc32(text, crc32(utf8(streamArn)));
}
