// Encodes the log entries of a partition. They carry effects (puts and deletes), not commands, so a replica applies an
// entry by writing its effects (docs/internals/decisions/0008-the-log-carries-effects.md). Layout, in order:
//
//   version u8 | epoch varint | flags u8 | [extensions varint, when flags & hasExtensions]
//   generation varint | item-count delta + 2^31 u32 | byte delta + 2^40 u64
//   [request token 16 bytes | hash token 8 bytes | outcome bytes]   when flags & hasRecord
//   [index version varint | queue records removed varint | built indexes: count varint, ids varint
//    | index changes: count varint, each index id varint | token 8 bytes | kind u8 | key bytes | value bytes (puts)]
//                                                                    when flags & hasIndexWork
//   [count varint, then each local index: id varint | entry-count delta + 2^31 u32 | byte delta + 2^40 u64]
//                                                                    when flags & hasLocalDeltas
//   [child varint | first token 8 bytes | voters: count varint, ids varint | prepared at varint
//    | items varint | bytes varint | local indexes: count varint, each id, items and bytes varint]
//                                                                    when flags & hasSplit
//   effects: count varint, then each: kind u8 | key bytes | value bytes (puts only)
//
// Keys are whole engine keys. `epoch` is the version of the partition's range. `generation` is the age group of the
// entry's idempotency record (the stored outcome for retries) and, with flag `expires`, says which generations are
// dropped.
//
// `extensions` are further flags. An entry with an unknown one was written by a later version. A replica that ignored
// it would diverge from the others, so the entry is rejected. An extension's data comes before the effects, in the
// order of the flags:
//
//   [change stream work (streams/stream-work.ts)]            when extensions & hasStreamWork
//   [archive work (archiving/archive-work.ts)]    when extensions & hasArchiveWork
//   [global table work (global/global-work.ts)]   when extensions & hasGlobalWork
//   [the split point's bytes after its token]     when extensions & splitsKey
//
// The extension `packsChanges` has no data.
import { assert } from "@azimuth/foundation/assert.ts";
import { ByteReader, ByteWriter, toHex } from "@azimuth/foundation/bytes.ts";
import { isWithinKey, tokenOfBoundary } from "@azimuth/placement/boundary.ts";
import { readArchiveWork, writeArchiveWork, type ArchiveWork } from "./archiving/archive-work.ts";
import { readGlobalWork, writeGlobalWork, type GlobalWork } from "./global/global-work.ts";
import type { Split } from "./splits/split.ts";
import { readStreamWork, writeStreamWork, type StreamWork } from "./streams/stream-work.ts";
import { bytesAfterToken, readSizes, writeSizes } from "./statistics.ts";
import type { IndexSizeDelta } from "@azimuth/operations/index-entries.ts";

const version = 1;
const hasRecord = 1;
const isRetry = 2;
const expires = 4;
const hasIndexWork = 8;
const hasLocalDeltas = 16;
const hasSplit = 32;
const hasExtensions = 128;
const knownFlags = hasRecord | isRetry | expires | hasIndexWork | hasLocalDeltas | hasSplit | hasExtensions;
/** The extension flags. */
const hasStreamWork = 1;
const hasArchiveWork = 2;
const hasGlobalWork = 4;
const splitsKey = 8;
const packsChanges = 16;
const knownExtensions = hasStreamWork | hasArchiveWork | hasGlobalWork | splitsKey | packsChanges;
/** A packed record of the index queue ends with the change that reaches this size. It is part of the format. */
const packedRecordBytes = 32 << 10;
const countBias = 2 ** 31;
const bytesBias = 2 ** 40;

export interface IdempotencyRecord {
  /** Identity of the write over all its attempts, 16 bytes. */
  readonly requestToken: Uint8Array;
  /** The token (hash) of the item's partition key, 16 hex digits: the record is in the item's partition. */
  readonly token: string;
  /** The outcome in MessagePack, which is returned to a retry. */
  readonly outcome: Uint8Array;
  readonly isRetry: boolean;
}

export type EntryEffect =
  | { readonly kind: "put"; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly kind: "delete"; readonly key: Uint8Array };

/** A change for a global secondary index; it goes into the queue (index-queue.ts). */
export interface QueuedChange {
  readonly indexId: number;
  /** The token of the index's own partition key. */
  readonly token: string;
  /** The key, without the index's prefix. */
  readonly key: Uint8Array;
  /** The new index entry; undefined deletes it. */
  readonly value: Uint8Array | undefined;
}

/** The extra data in an entry of a table with global secondary indexes. */
export interface IndexWork {
  /** TableDefinition.indexVersion under which this was decided. */
  readonly indexVersion: number;
  /** The number of changes that the effects remove from the queue. */
  readonly removed: number;
  /** If not empty, the new list of global indexes that this partition has backfilled. */
  readonly built: readonly number[];
  readonly changes: readonly QueuedChange[];
  /** Whether many of the changes share each record of the queue. */
  readonly isPacked?: boolean;
}

export interface PartitionEntry {
  /** The partition's range epoch under which this was decided. */
  readonly epoch: number;
  /** The idempotency record's generation (record-generations.ts); with `expires`, the last generation to drop. */
  readonly generation: number;
  readonly expires: boolean;
  readonly itemCountDelta: number;
  readonly itemBytesDelta: number;
  readonly record: IdempotencyRecord | undefined;
  readonly indexWork?: IndexWork | undefined;
  /** Size changes of local indexes; absent and empty are equivalent. */
  readonly localDeltas?: readonly IndexSizeDelta[] | undefined;
  /** Splits the partition; the effects then write the child's records. */
  readonly split?: Split | undefined;
  readonly streamWork?: StreamWork | undefined;
  readonly archiveWork?: ArchiveWork | undefined;
  readonly globalWork?: GlobalWork | undefined;
  readonly effects: readonly EntryEffect[];
}

export function encodeEntry(entry: PartitionEntry): Uint8Array {
  let estimate = 64;
  for (const effect of entry.effects) {
    estimate += effect.key.length + 8 + (effect.kind === "put" ? effect.value.length : 0);
  }
  if (entry.record !== undefined) estimate += 32 + entry.record.outcome.length;
  const { record, indexWork, localDeltas = [], split, streamWork, archiveWork, globalWork } = entry;
  const extensions =
    (streamWork === undefined ? 0 : hasStreamWork) |
    (archiveWork === undefined ? 0 : hasArchiveWork) |
    (globalWork === undefined ? 0 : hasGlobalWork) |
    (split && isWithinKey(split.at) ? splitsKey : 0) |
    (indexWork?.isPacked === true ? packsChanges : 0);
  for (const { key, value } of indexWork?.changes ?? []) estimate += 24 + key.length + (value?.length ?? 0);
  if (streamWork?.kind === "change") estimate += 16 + (streamWork.before?.length ?? 0);
  if (archiveWork?.kind === "change") estimate += archiveWork.before?.length ?? 0;
  const writer = new ByteWriter(estimate);
  const flags =
    (record === undefined ? 0 : hasRecord) |
    (record?.isRetry === true ? isRetry : 0) |
    (entry.expires ? expires : 0) |
    (indexWork === undefined ? 0 : hasIndexWork) |
    (localDeltas.length === 0 ? 0 : hasLocalDeltas) |
    (split === undefined ? 0 : hasSplit) |
    (extensions === 0 ? 0 : hasExtensions);
  writer.uint8(version).varint(entry.epoch).uint8(flags);
  if (extensions !== 0) writer.varint(extensions);
  writer.varint(entry.generation);
  writer.uint32(entry.itemCountDelta + countBias).uint64(entry.itemBytesDelta + bytesBias);
  if (record !== undefined) {
    assert(record.requestToken.length === 16, "a request token has 16 bytes");
    writer.raw(record.requestToken).hex(record.token).bytes(record.outcome);
  }
  if (indexWork !== undefined) writeIndexWork(writer, indexWork);
  if (localDeltas.length > 0) writeLocalDeltas(writer, localDeltas);
  if (split !== undefined) writeSplit(writer, split);
  if (streamWork !== undefined) writeStreamWork(writer, streamWork);
  if (archiveWork !== undefined) writeArchiveWork(writer, archiveWork);
  if (globalWork !== undefined) writeGlobalWork(writer, globalWork);
  if (split && isWithinKey(split.at)) writer.bytes(bytesAfterToken(split.at));
  writer.varint(entry.effects.length);
  for (const effect of entry.effects) {
    if (effect.kind === "put") writer.uint8(1).bytes(effect.key).bytes(effect.value);
    else writer.uint8(2).bytes(effect.key);
  }
  return writer.finish();
}

/** Decodes an entry. Its byte fields are views of `bytes`. */
export function decodeEntry(bytes: Uint8Array): PartitionEntry {
  const reader = new ByteReader(bytes);
  assert(reader.uint8() === version, "unknown version of a partition entry");
  const epoch = reader.varint();
  const flags = reader.uint8();
  const extensions = (flags & hasExtensions) === 0 ? 0 : reader.varint();
  assert(
    (flags & ~knownFlags) === 0 && (extensions & ~knownExtensions) === 0,
    "a log entry was written by a newer version of Azimuth: this one cannot read it, start the newer one",
  );
  const generation = reader.varint();
  const itemCountDelta = reader.uint32() - countBias;
  const itemBytesDelta = reader.uint64() - bytesBias;
  let record: IdempotencyRecord | undefined;
  if ((flags & hasRecord) !== 0) {
    const requestToken = reader.raw(16);
    const token = reader.hex(8);
    record = { requestToken, token, outcome: reader.bytes(), isRetry: (flags & isRetry) !== 0 };
  }
  const indexWork = (flags & hasIndexWork) === 0 ? undefined : readIndexWork(reader, (extensions & packsChanges) !== 0);
  const localDeltas = (flags & hasLocalDeltas) === 0 ? undefined : readLocalDeltas(reader);
  let split = (flags & hasSplit) === 0 ? undefined : readSplit(reader);
  const streamWork = (extensions & hasStreamWork) === 0 ? undefined : readStreamWork(reader);
  const archiveWork = (extensions & hasArchiveWork) === 0 ? undefined : readArchiveWork(reader);
  const globalWork = (extensions & hasGlobalWork) === 0 ? undefined : readGlobalWork(reader);
  if (split && (extensions & splitsKey) !== 0) split = { ...split, at: split.at + toHex(reader.bytes()) };
  const count = reader.varint();
  const effects: EntryEffect[] = [];
  for (let i = 0; i < count; i++) {
    const kind = reader.uint8();
    assert(kind === 1 || kind === 2, "unknown kind of effect");
    const key = reader.bytes();
    effects.push(kind === 1 ? { kind: "put", key, value: reader.bytes() } : { kind: "delete", key });
  }
  assert(reader.remaining === 0, "bytes left over after a partition entry");
  return {
    epoch,
    generation,
    expires: (flags & expires) !== 0,
    itemCountDelta,
    itemBytesDelta,
    record,
    indexWork,
    localDeltas,
    split,
    streamWork,
    archiveWork,
    globalWork,
    effects,
  };
}

function writeLocalDeltas(writer: ByteWriter, deltas: readonly IndexSizeDelta[]): void {
  writer.varint(deltas.length);
  for (const { indexId, items, bytes } of deltas) {
    writer
      .varint(indexId)
      .uint32(items + countBias)
      .uint64(bytes + bytesBias);
  }
}

function readLocalDeltas(reader: ByteReader): readonly IndexSizeDelta[] {
  const deltas: IndexSizeDelta[] = [];
  for (let count = reader.varint(); count > 0; count--) {
    deltas.push({
      indexId: reader.varint(),
      items: reader.uint32() - countBias,
      bytes: reader.uint64() - bytesBias,
    });
  }
  return deltas;
}

function writeIndexWork(writer: ByteWriter, { indexVersion, removed, built, changes }: IndexWork): void {
  writer.varint(indexVersion).varint(removed).varint(built.length);
  for (const id of built) writer.varint(id);
  writer.varint(changes.length);
  for (const change of changes) writeChange(writer, change);
}

function readIndexWork(reader: ByteReader, isPacked: boolean): IndexWork {
  const indexVersion = reader.varint();
  const removed = reader.varint();
  const built: number[] = [];
  for (let count = reader.varint(); count > 0; count--) built.push(reader.varint());
  const changes: QueuedChange[] = [];
  for (let count = reader.varint(); count > 0; count--) changes.push(readChange(reader));
  return { indexVersion, removed, built, changes, ...(isPacked && { isPacked }) };
}

function writeSplit(writer: ByteWriter, { child, at, voters, preparedAt, items, bytes, localIndexes }: Split): void {
  writer.varint(child).hex(tokenOfBoundary(at)).varint(voters.length);
  for (const voter of voters) writer.varint(voter);
  writer.varint(preparedAt).varint(items).varint(bytes);
  writeSizes(writer, localIndexes);
}

function readSplit(reader: ByteReader): Split {
  const child = reader.varint();
  const at = reader.hex(8);
  const voters: number[] = [];
  for (let count = reader.varint(); count > 0; count--) voters.push(reader.varint());
  const [preparedAt, items, bytes] = [reader.varint(), reader.varint(), reader.varint()];
  return { child, at, voters, preparedAt, items, bytes, localIndexes: readSizes(reader) };
}

function writeChange(writer: ByteWriter, { indexId, token, key, value }: QueuedChange): void {
  writer
    .varint(indexId)
    .hex(token)
    .uint8(value === undefined ? 2 : 1)
    .bytes(key);
  if (value !== undefined) writer.bytes(value);
}

function readChange(reader: ByteReader): QueuedChange {
  const indexId = reader.varint();
  const token = reader.hex(8);
  const kind = reader.uint8();
  const key = reader.bytes();
  return { indexId, token, key, value: kind === 1 ? reader.bytes() : undefined };
}

/** Encodes an entry's changes as records of the queue. `ordinal` is the position of a record's first change. */
export function queueRecordsOf({ changes, isPacked }: IndexWork): readonly { ordinal: number; value: Uint8Array }[] {
  const records = [];
  for (let ordinal = 0, end = 0; ordinal < changes.length; ordinal = end) {
    let bytes = 0;
    do {
      const { key, value } = changes[end++] as QueuedChange;
      bytes += 32 + key.length + (value?.length ?? 0);
    } while (isPacked === true && end < changes.length && bytes < packedRecordBytes);
    const writer = new ByteWriter(bytes);
    for (let at = ordinal; at < end; at++) writeChange(writer, changes[at] as QueuedChange);
    records.push({ ordinal, value: writer.finish() });
  }
  return records;
}

/** Returns the changes of a record of the queue. Their byte fields are views of `bytes`. */
export function decodeQueueRecord(bytes: Uint8Array): readonly QueuedChange[] {
  const reader = new ByteReader(bytes);
  const changes: QueuedChange[] = [];
  while (reader.remaining > 0) changes.push(readChange(reader));
  return changes;
}
