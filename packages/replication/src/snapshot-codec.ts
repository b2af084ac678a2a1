// Encodes two parts of the stream by which a leader sends its state to another replica (snapshot-sender.ts): the
// metadata in its header, and the checksum over every chunk's key-value pairs.
import { crc32 } from "node:zlib";
import type { SnapshotMeta } from "@azimuth/raft/types.ts";
import { decodeShaped, encodeBody, expectShape, MalformedBody } from "@azimuth/rpc/body-codec.ts";
import type { KeyValue } from "@azimuth/storage/engine.ts";

export interface SnapshotHeader extends SnapshotMeta {
  /** The range that the state covers, in a form that the state machine defines; empty if that never changes. */
  readonly extent: string;
  /** The approximate bytes of its values. A node of 0.7 sends neither this nor the next member. */
  readonly bytes?: number;
  /** The sender's first log index, if the receiver has acknowledged nothing from there on. */
  readonly firstIndex?: number;
}

export function encodeSnapshotHeader(header: SnapshotHeader): Uint8Array {
  return encodeBody(header);
}

/** Returns undefined if the bytes are not a valid header. */
export function decodeSnapshotHeader(bytes: Uint8Array): SnapshotHeader | undefined {
  try {
    const shape = { index: "number", term: "number", config: "object", extent: "string" } as const;
    const meta = decodeShaped<SnapshotHeader>(bytes, shape);
    const lists = { voters: "list", votersOutgoing: "list", learners: "list", learnersNext: "list" } as const;
    expectShape(meta.config, { ...lists, autoLeave: "boolean" });
    const { bytes: size = 0, firstIndex = 0 } = meta;
    return Number.isFinite(size) && Number.isFinite(firstIndex) ? meta : undefined;
  } catch (error) {
    if (error instanceof MalformedBody) return undefined;
    throw error;
  }
}

/** CRC-32 over lengths and bytes of all pairs, so that bytes cannot move from a key to its value unseen. */
export function checksumOf(pairs: readonly KeyValue[]): number {
  const lengths = Buffer.allocUnsafe(8);
  let checksum = 0;
  for (const { key, value } of pairs) {
    lengths.writeUInt32BE(key.length, 0);
    lengths.writeUInt32BE(value.length, 4);
    checksum = crc32(value, crc32(key, crc32(lengths, checksum)));
  }
  return checksum;
}
