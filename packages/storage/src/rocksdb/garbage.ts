// Measures the deleted data in a range of RocksDB, and removes it. RocksDB's size estimates include deleted values and
// tombstones, so whatever a range holds beyond its live pairs is garbage. compactor.ts decides when to look.
import type RocksDB from "rocksdb-native";
import { keyAfter, unbounded } from "./iterator.ts";

export interface Span {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}

/** What a file stores for a pair besides its key and value. */
const pairOverheadBytes = 16;
/** A live pair may have an older version in each level, which is no reason to compact. */
const versionsMax = 8;
/** A span with more live data is in use, and is left to RocksDB. */
const liveBytesMax = 2 << 20;
/** The size of a typical tombstone and of the small value that it deletes, in a memtable. */
const deletionBytes = 128;
/** A few thousand tombstones, which cost a read about as much as all the rest of its request. */
const garbageBytesMin = 128 << 10;
/** A key beyond all stored ones, for size estimates, which need a bound. */
const lastKey = Buffer.alloc(64, 0xff);
/** Values of the binding's `bottommostLevelCompaction`. */
const lastLevel = { skip: 1, force: 2 } as const;

/** Extends a span to include the live pair on each side, which is as far as a read of it walks. */
export async function widen(database: RocksDB, { start, end }: Span): Promise<Span> {
  const before = start.length === 0 ? null : await database.peek({ gte: unbounded, lt: start, reverse: true });
  const after = await database.peek({ gte: end, lt: unbounded, reverse: false });
  return { start: before?.key ?? unbounded, end: after === null ? lastKey : keyAfter(after.key) };
}

/** Estimates the garbage among the live pairs of a span; 0 if there is too little to compact. */
export async function garbageAmong(database: RocksDB, span: Span): Promise<number> {
  const { start, end } = span;
  const inFiles = await database.approximateSize(start, end, { includeFiles: true, includeMemtables: false });
  const inMemory = await database.approximateSize(start, end, { includeFiles: false, includeMemtables: true });
  // A memtable also has every version of an overwritten key, but reads skip those with one seek.
  const deletions = Number(await database.getProperty("rocksdb.num-deletes-active-mem-table"));
  return withoutLive(database, span, inFiles + Math.min(inMemory, deletions * deletionBytes));
}

/** Estimates the garbage in a deleted range; 0 if there is too little, or if the range has been filled again. */
export async function garbageOfDeleted(database: RocksDB, span: Span): Promise<number> {
  const bytes = await database.approximateSize(span.start, span.end, { includeFiles: true, includeMemtables: true });
  return withoutLive(database, span, bytes);
}

async function withoutLive(database: RocksDB, { start, end }: Span, storedBytes: number): Promise<number> {
  if (storedBytes < garbageBytesMin) return 0;
  const limit = Math.min(liveBytesMax, (storedBytes - garbageBytesMin) / versionsMax);
  let liveBytes = 0;
  for await (const { key, value } of database.iterator({ gte: start, lt: end, reverse: false, capacity: 16 })) {
    liveBytes += key.length + value.length + pairOverheadBytes;
    if (liveBytes > limit) return 0;
  }
  return storedBytes - liveBytes;
}

/** Compacts the files that overlap a span into the last level. With "force" it also rewrites those that are there. */
export function compactRange(database: RocksDB, { start, end }: Span, mode: keyof typeof lastLevel): Promise<void> {
  // The binding's public method takes a binary `end` for its options, and compacts to the end of the database.
  return database._state.compactRange(database, start, end, { bottommostLevelCompaction: lastLevel[mode] });
}
