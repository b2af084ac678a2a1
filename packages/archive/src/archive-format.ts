// The format of the objects in a table's archive (archive-names.ts). All kinds have the same header and trailer:
//
//   "AZAR" | version u8 | kind u8 | body | CRC-32 of all before it u32
//
//   kind 1, changes: log index varint | time varint | 1 put, 2 delete | key bytes | [item bytes], for each
//   kind 2, items:   key bytes | item bytes, for each, in the order of the keys
//   kind 3, description: an ArchiveDescription as JSON, in bytes
//   kind 4, changes of a range that shares a partition key: first boundary text | last boundary text | as kind 1
//
// Keys are item keys without their table's prefix. Items are binary (packages/model, item-codec.ts), as on a node's
// disk; times are milliseconds since 1970.
import { crc32 } from "node:zlib";
import { ByteReader, ByteWriter, equalBytes, fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import type { ArchiveDescription } from "@azimuth/model/backup.ts";
import { sharesKey, type BoundedRange } from "@azimuth/placement/boundary.ts";
import { ArchiveDamage } from "./object-store.ts";

export interface ArchivedChange {
  readonly index: number;
  readonly time: number;
  readonly key: Uint8Array;
  /** The new item; undefined if it was deleted. */
  readonly value: Uint8Array | undefined;
}

export interface ArchivedItem {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

const magic = utf8("AZAR");
const version = 1;
const [changesKind, itemsKind, descriptionKind, boundedChangesKind] = [1, 2, 3, 4];
const headBytes = 6;
const crcBytes = 4;
/** The spare capacity of a writer, beyond the expected size. */
const spareBytes = 64 << 10;

/** Encodes changes one by one and copies them, so that their source buffers need not be kept. */
export class ChangesWriter {
  readonly #writer: ByteWriter;
  count = 0;

  /** `range` is stored if the object's name cannot hold it. */
  constructor(expectedBytes = 0, range?: BoundedRange) {
    this.#writer =
      range !== undefined && sharesKey(range)
        ? begin(boundedChangesKind, expectedBytes + spareBytes)
            .text(range.firstToken)
            .text(range.lastToken)
        : begin(changesKind, expectedBytes + spareBytes);
  }

  get bytes(): number {
    return this.#writer.length;
  }

  add({ index, time, key, value }: ArchivedChange): void {
    this.count++;
    this.#writer
      .varint(index)
      .varint(time)
      .uint8(value === undefined ? 2 : 1)
      .bytes(key);
    if (value !== undefined) this.#writer.bytes(value);
  }

  finish(): Uint8Array {
    return end(this.#writer);
  }
}

export function encodeChanges(changes: readonly ArchivedChange[], range?: BoundedRange): Uint8Array {
  const writer = new ChangesWriter(0, range);
  for (const change of changes) writer.add(change);
  return writer.finish();
}

/** Decodes the changes as they are iterated. They are views of `object`. */
export function* decodeChanges(name: string, object: Uint8Array): Generator<ArchivedChange> {
  const reader = open(name, kindOfChanges(object), object);
  if (kindOfChanges(object) === boundedChangesKind) readRange(reader);
  while (reader.remaining > 0) {
    const [index, time, kind, key] = [reader.varint(), reader.varint(), reader.uint8(), reader.bytes()];
    yield { index, time, key, value: kind === 1 ? reader.bytes() : undefined };
  }
}

/** Returns the content of a snapshot's completion marker, which is empty if its name holds the range. */
export function encodeMarker(range: BoundedRange): Uint8Array {
  return sharesKey(range) ? encodeChanges([], range) : new Uint8Array(0);
}

/** Returns the range in an object of changes or a completion marker whose name does not hold it. */
export function decodeRange(name: string, object: Uint8Array): BoundedRange {
  return readRange(open(name, boundedChangesKind, object));
}

function readRange(reader: ByteReader): BoundedRange {
  return { firstToken: reader.text(), lastToken: reader.text() };
}

function kindOfChanges(object: Uint8Array): number {
  return object[5] === boundedChangesKind ? boundedChangesKind : changesKind;
}

/** Encodes items one by one and copies them, as ChangesWriter does. */
export class ItemsWriter {
  readonly #writer: ByteWriter;

  constructor(expectedBytes = 0) {
    this.#writer = begin(itemsKind, expectedBytes + spareBytes);
  }

  add({ key, value }: ArchivedItem): void {
    this.#writer.bytes(key).bytes(value);
  }

  finish(): Uint8Array {
    return end(this.#writer);
  }
}

export function encodeItems(items: readonly ArchivedItem[]): Uint8Array {
  const writer = new ItemsWriter();
  for (const item of items) writer.add(item);
  return writer.finish();
}

/** Decodes the items as they are iterated. They are views of `object`. */
export function* decodeItems(name: string, object: Uint8Array): Generator<ArchivedItem> {
  const reader = open(name, itemsKind, object);
  while (reader.remaining > 0) yield { key: reader.bytes(), value: reader.bytes() };
}

export function encodeDescription(description: ArchiveDescription): Uint8Array {
  const json = utf8(JSON.stringify(description));
  return end(begin(descriptionKind, json.length + 16).bytes(json));
}

export function decodeDescription(name: string, object: Uint8Array): ArchiveDescription {
  return JSON.parse(fromUtf8(open(name, descriptionKind, object).bytes())) as ArchiveDescription;
}

/** Throws ArchiveDamage unless an object of changes or items, or a completion marker, is intact. */
export function verifyObject(name: string, object: Uint8Array): void {
  if (!name.includes("/whole-")) open(name, name.includes("/changes/") ? kindOfChanges(object) : itemsKind, object);
  else if (object.length > 0) decodeRange(name, object);
}

function begin(kind: number, capacity: number): ByteWriter {
  return new ByteWriter(capacity).raw(magic).uint8(version).uint8(kind);
}

function end(writer: ByteWriter): Uint8Array {
  return writer.uint32(crc32(writer.finish())).finish();
}

function open(name: string, kind: number, object: Uint8Array): ByteReader {
  const body = object.subarray(0, -crcBytes);
  const isIntact =
    object.length >= headBytes + crcBytes &&
    equalBytes(object.subarray(0, magic.length), magic) &&
    new ByteReader(object, body.length).uint32() === crc32(body);
  if (!isIntact) throw new ArchiveDamage("Unavailable", `${name} in the archive is damaged`);
  if (object[4] !== version || object[5] !== kind) {
    throw new ArchiveDamage("Unavailable", `${name} in the archive was written by a newer version of Azimuth`);
  }
  return new ByteReader(body, headBytes);
}
