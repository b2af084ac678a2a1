// Keys of a partition's archiving state (for backups): its progress, and the log entries whose changes are not archived
// yet, by log index (packages/partition, archiving/).
import { indexOfRecord, recordKey, recordsHeadKey, recordsRange } from "./partition-record-key.ts";
import { archiveSpace } from "./spaces.ts";

export function archiveStateKey(partition: number): Uint8Array {
  return recordsHeadKey(archiveSpace, partition);
}

export function archiveRecordKey(partition: number, index: number): Uint8Array {
  return recordKey(archiveSpace, partition, index);
}

export function indexOfArchiveRecord(key: Uint8Array): number {
  return indexOfRecord(archiveSpace, key);
}

/** Returns the range of all archive keys of a partition. */
export function archiveRange(partition: number): { readonly start: Uint8Array; readonly end: Uint8Array } {
  return recordsRange(archiveSpace, partition);
}
