// A change in a partition's outbox. It holds the whole item, because the item itself may change again, or move to
// another partition in a split:
//
//   written at varint | version bytes (version-key.ts) | key bytes | item bytes (absent for a deletion)
import { ByteReader, ByteWriter } from "@azimuth/foundation/bytes.ts";
import type { VersionedItem } from "@azimuth/operations/replication/partition-commands.ts";
import { decodeVersion } from "@azimuth/storage/keys/version-key.ts";

export interface OutboxRecord {
  /** Milliseconds since 1970 at the leader. */
  readonly writtenAt: number;
  /** The version as it is stored. */
  readonly version: Uint8Array;
  /** The key without the table's prefix. */
  readonly key: Uint8Array;
  readonly item: Uint8Array | undefined;
}

export function encodeOutboxRecord({ writtenAt, version, key, item }: OutboxRecord): Uint8Array {
  const writer = new ByteWriter(24 + version.length + key.length + (item?.length ?? 0));
  writer.varint(writtenAt).bytes(version).bytes(key);
  if (item !== undefined) writer.bytes(item);
  return writer.finish();
}

/** Decodes a record. Its byte fields are views of `value`. */
export function decodeOutboxRecord(value: Uint8Array): VersionedItem & Pick<OutboxRecord, "writtenAt"> {
  const reader = new ByteReader(value);
  const [writtenAt, { version }, key] = [reader.varint(), decodeVersion(reader.bytes()), reader.bytes()];
  return { writtenAt, version, key, item: reader.remaining === 0 ? null : reader.bytes() };
}
