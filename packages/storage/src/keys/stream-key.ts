// The change streams of a partition: its shards and how far it was trimmed, and the record of each change, by the index
// of the entry in the partition's log that changed the item (packages/partition, streams/).
import { indexOfRecord, recordKey, recordsHeadKey, recordsRange } from "./partition-record-key.ts";
import { streamSpace } from "./spaces.ts";

export function streamShardsKey(partition: number): Uint8Array {
  return recordsHeadKey(streamSpace, partition);
}

export function streamRecordKey(partition: number, index: number): Uint8Array {
  return recordKey(streamSpace, partition, index);
}

export function indexOfStreamRecord(key: Uint8Array): number {
  return indexOfRecord(streamSpace, key);
}

/** Returns the range of all stream keys of a partition. */
export function streamRange(partition: number): { readonly start: Uint8Array; readonly end: Uint8Array } {
  return recordsRange(streamSpace, partition);
}
