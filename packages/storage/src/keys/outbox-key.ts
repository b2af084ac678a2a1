// Keys of a partition of a global table: its replication state, and the local changes that some other region has not
// acknowledged, by sequence number (packages/partition, global/).
import { indexOfRecord, recordKey, recordsHeadKey, recordsRange } from "./partition-record-key.ts";
import { outboxSpace } from "./spaces.ts";

export function globalStateKey(partition: number): Uint8Array {
  return recordsHeadKey(outboxSpace, partition);
}

export function outboxKey(partition: number, sequence: number): Uint8Array {
  return recordKey(outboxSpace, partition, sequence);
}

export function sequenceOfOutboxKey(key: Uint8Array): number {
  return indexOfRecord(outboxSpace, key);
}

/** Returns the range of the state and all changes. */
export function outboxRange(partition: number): { readonly start: Uint8Array; readonly end: Uint8Array } {
  return recordsRange(outboxSpace, partition);
}
