// Reads and writes HTTP/2 header blocks (HPACK, RFC 7541). The reader understands everything that a peer may send: the
// static table, the dynamic table and Huffman-coded strings. The writer sends every field as a plain literal, because a
// connection between processes has only two or three header blocks in its life.
import { assert } from "@azimuth/foundation/assert.ts";
import { codeBits, numberedFields } from "./header-tables.ts";

/** Header values by lower-case name. If a name is repeated, its first value counts. */
export type Headers = ReadonlyMap<string, string>;
type Field = readonly [name: string, value: string];

/** The default size of the dynamic table, which this reader never changes. */
const tableBytesMax = 4096;
const fieldOverheadBytes = 32;

const staticFields = numberedFields.map((text): Field => {
  const equals = text.indexOf("=");
  return equals < 0 ? [text, ""] : [text.slice(0, equals), text.slice(equals + 1)];
});

export function encodeHeaders(headers: Iterable<Field>): Buffer {
  const parts: Buffer[] = [];
  const text = (value: string): void => {
    assert(/^[ -~]*$/.test(value), "a header is printable ASCII");
    const bytes = Buffer.from(value, "latin1");
    parts.push(encodeLength(bytes.length), bytes);
  };
  for (const [name, value] of headers) {
    parts.push(Buffer.of(0));
    text(name);
    text(value);
  }
  return Buffer.concat(parts);
}

function encodeLength(length: number): Buffer {
  const bytes = [Math.min(length, 127)];
  for (let rest = length - 127; rest >= 0; rest = rest < 128 ? -1 : rest >>> 7) {
    bytes.push(rest < 128 ? rest : (rest & 127) | 128);
  }
  return Buffer.from(bytes);
}

/** Reads the header blocks of one connection, in order. */
export class HeaderReader {
  /** The dynamic table, newest field first. */
  readonly #added: Field[] = [];
  #addedBytes = 0;
  #addedBytesMax = tableBytesMax;
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Returns the headers, or undefined if the block is malformed, after which the connection is unusable. */
  read(block: Buffer): Headers | undefined {
    this.#block = block;
    this.#at = 0;
    const headers = new Map<string, string>();
    while (this.#at < block.length) {
      const first = block[this.#at] as number;
      if (first >= 32 && first < 64) {
        const size = this.#integer(5);
        if (size === undefined || size > tableBytesMax) return undefined;
        this.#addedBytesMax = size;
        this.#evict();
        continue;
      }
      const field = first >= 128 ? this.#field(this.#integer(7)) : this.#literal(first >= 64);
      if (field === undefined) return undefined;
      if (!headers.has(field[0])) headers.set(...(field as [string, string]));
    }
    return this.#at === block.length ? headers : undefined;
  }

  #field(number: number | undefined): Field | undefined {
    if (number === undefined || number === 0) return undefined;
    return number <= staticFields.length ? staticFields[number - 1] : this.#added[number - staticFields.length - 1];
  }

  #literal(isAdded: boolean): Field | undefined {
    const number = this.#integer(isAdded ? 6 : 4);
    const name = number === 0 ? this.#text() : this.#field(number)?.[0];
    const value = name === undefined ? undefined : this.#text();
    if (name === undefined || value === undefined) return undefined;
    const field: Field = [name, value];
    if (isAdded) {
      this.#added.unshift(field);
      this.#addedBytes += bytesOf(field);
      this.#evict();
    }
    return field;
  }

  #evict(): void {
    while (this.#addedBytes > this.#addedBytesMax) this.#addedBytes -= bytesOf(this.#added.pop() as Field);
  }

  /** Reads an integer whose prefix is the low `bits` bits of the next byte. */
  #integer(bits: number): number | undefined {
    const mask = 2 ** bits - 1;
    let value = (this.#block[this.#at++] ?? 0) & mask;
    if (value < mask) return value;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.#block[this.#at++];
      if (byte === undefined) return undefined;
      value += (byte & 127) << shift;
      if (byte < 128) return value;
    }
    return undefined;
  }

  #text(): string | undefined {
    const isCoded = ((this.#block[this.#at] ?? 0) & 128) !== 0;
    const length = this.#integer(7);
    if (length === undefined || this.#at + length > this.#block.length) return undefined;
    const bytes = this.#block.subarray(this.#at, this.#at + length);
    this.#at += length;
    return isCoded ? decodeText(bytes) : bytes.toString("latin1");
  }
}

function bytesOf([name, value]: Field): number {
  return name.length + value.length + fieldOverheadBytes;
}

const codeBitsMax = 30;
const endOfText = 256;
/** The symbols in the order of their Huffman codes: shorter codes first, then by value. */
const bytesByCode = codeBits.map((_, byte) => byte).toSorted((left, right) =>
  (codeBits[left] as number) - (codeBits[right] as number) || left - right);
const countByBits = Array.from({ length: codeBitsMax + 1 }, (_, bits) =>
  codeBits.filter((each) => each === bits).length);

/**
 * Decodes a Huffman-coded string. Returns undefined for an invalid code, or unless the padding is under 8 bits, all
 * set.
 */
function decodeText(coded: Buffer): string | undefined {
  const text: number[] = [];
  let start = 0;
  // The code being read: its bits, its length, and the first code of that length with its position.
  let code = 0;
  let bits = 0;
  let firstCode = 0;
  let position = 0;
  for (let bit = 0; bit < coded.length * 8; bit++) {
    code = code * 2 + (((coded[bit >>> 3] as number) >>> (7 - (bit & 7))) & 1);
    bits++;
    firstCode *= 2;
    const count = countByBits[bits] as number;
    if (code - firstCode >= count) {
      firstCode += count;
      position += count;
      continue;
    }
    const byte = bytesByCode[position + code - firstCode] as number;
    if (byte === endOfText) return undefined;
    text.push(byte);
    start = bit + 1;
    code = bits = firstCode = position = 0;
  }
  const left = coded.length * 8 - start;
  return left < 8 && code === 2 ** left - 1 ? String.fromCharCode(...text) : undefined;
}
