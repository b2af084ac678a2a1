// What a log entry does for its table's archive (the items and changes kept in an object store, for backups), besides
// its puts and deletes, and its encoding in the entry (entry-codec.ts).
//
//   kind u8, then
//   1 change    time varint | clock varint: by how much the partition's clock is ahead of that
//   2 open      number varint | time varint
//   3 close     number varint
//   4 advance   time varint                         no later change is earlier
//   5 archived  log index varint | settled varint | bytes varint
//   6 items     time varint | bytes varint
//   7 restored  0 u8, key bytes | 1 u8: all
//
// Times are milliseconds since 1970.
import { assert } from "@azimuth/foundation/assert.ts";
import type { ByteReader, ByteWriter } from "@azimuth/foundation/bytes.ts";

export type ArchiveWork =
  /** The entry changes an item, at `time`; no change that is decided after it is earlier than `clock`. */
  | { readonly kind: "change"; readonly time: number; readonly clock: number }
  /** Starts recording changes, for the archiving period `number`; "close" stops it. */
  | { readonly kind: "open"; readonly number: number; readonly time: number }
  | { readonly kind: "close"; readonly number: number }
  | { readonly kind: "advance"; readonly time: number }
  /** The new ArchiveState.through and settled, and the size of the archived changes. */
  | { readonly kind: "archived"; readonly through: number; readonly settled: number; readonly bytes: number }
  /** A copy of all items as of `time` was archived. */
  | { readonly kind: "items"; readonly time: number; readonly bytes: number }
  /** A restore has loaded the items up to this key. */
  | { readonly kind: "restored"; readonly upTo: Uint8Array | "all" };

const kinds = ["change", "open", "close", "advance", "archived", "items", "restored"] as const;

export function writeArchiveWork(writer: ByteWriter, work: ArchiveWork): void {
  writer.uint8(kinds.indexOf(work.kind) + 1);
  switch (work.kind) {
    case "change":
      writer.varint(work.time).varint(work.clock - work.time);
      return;
    case "open":
      writer.varint(work.number).varint(work.time);
      return;
    case "close":
      writer.varint(work.number);
      return;
    case "advance":
      writer.varint(work.time);
      return;
    case "archived":
      writer.varint(work.through).varint(work.settled).varint(work.bytes);
      return;
    case "items":
      writer.varint(work.time).varint(work.bytes);
      return;
    case "restored":
      if (work.upTo === "all") writer.uint8(1);
      else writer.uint8(0).bytes(work.upTo);
  }
}

export function readArchiveWork(reader: ByteReader): ArchiveWork {
  const kind = kinds[reader.uint8() - 1];
  assert(kind !== undefined,
    "a log entry was written by a newer version of Azimuth: this one cannot read it, start the newer one");
  switch (kind) {
    case "change": {
      const time = reader.varint();
      return { kind, time, clock: time + reader.varint() };
    }
    case "open":
      return { kind, number: reader.varint(), time: reader.varint() };
    case "close":
      return { kind, number: reader.varint() };
    case "advance":
      return { kind, time: reader.varint() };
    case "archived":
      return { kind, through: reader.varint(), settled: reader.varint(), bytes: reader.varint() };
    case "items":
      return { kind, time: reader.varint(), bytes: reader.varint() };
    case "restored":
      return { kind, upTo: reader.uint8() === 1 ? "all" : reader.bytes() };
  }
}
