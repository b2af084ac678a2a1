// Encrypts the values of the engine, each together with its key, by AES-256 in counter mode:
//
//   nonce:12 · number of the first block:4 · encrypted (key length:4 · key · value)
//
// A batch is one stream under a fresh random nonce, and each pair begins at a block of it. So a whole batch takes one
// cipher, and any pair can be read alone. RocksDB's checksums find damage; nothing here authenticates.
// The key is empty where it can be decrypted itself (key-cipher.ts).
import { createCipheriv, createSecretKey, type KeyObject } from "node:crypto";
import { assert } from "@azimuth/foundation/assert.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { KeyValue } from "../engine.ts";
import { blockBytes, Blocks, free, pieceBytes, viewOf } from "./blocks.ts";

const nonceBytes = 12;
const lengthBytes = 4;

export class PairCipher {
  readonly #key: KeyObject;
  readonly #random: Random;
  readonly #blocks: Blocks;

  constructor(key: Uint8Array, random: Random) {
    this.#key = createSecretKey(key);
    this.#random = random.forSecrets();
    this.#blocks = new Blocks(key);
  }

  /** The values lie in the pieces, which the caller frees when it has stored them. */
  encrypt(pairs: readonly KeyValue[]): Record<"values" | "pieces", readonly Uint8Array[]> {
    const nonce = this.#random.bytes(nonceBytes);
    const stream = createCipheriv("aes-256-ctr", this.#key, Buffer.concat([nonce], blockBytes));
    const [values, pieces]: [Uint8Array[], Uint8Array[]] = [[], []];
    let block = 0;
    while (values.length < pairs.length) {
      let [to, bytes] = [values.length, 0];
      while (to < pairs.length && bytes < pieceBytes) bytes += inWholeBlocks(storedBytes(pairs[to++]!));
      const some = pairs.slice(values.length, to);
      const piece = stream.update(layOut(some, this.#blocks.room(bytes), bytes));
      const { buffer, byteOffset } = piece;
      const heads = viewOf(piece);
      let at = 0;
      for (const pair of some) {
        for (let byte = 0; byte < nonceBytes; byte++) piece[at + byte] = nonce[byte]!;
        heads.setUint32(at + nonceBytes, block + at / blockBytes + 1);
        values.push(new Uint8Array(buffer, byteOffset + at, storedBytes(pair)));
        at += inWholeBlocks(storedBytes(pair));
      }
      block += bytes / blockBytes;
      pieces.push(piece);
    }
    return { values, pieces };
  }

  /** Decrypts in place, so that a pair which is kept holds no memory of its neighbours. */
  decrypt(values: readonly Uint8Array[]): readonly KeyValue[] {
    if (values.length === 0) return [];
    const views = values.map(viewOf);
    const bytes = values.reduce((sum, { length }) => sum + inWholeBlocks(length - blockBytes), 0);
    const room = this.#blocks.room(bytes);
    let at = 0;
    for (const stored of views) at = writeCounters(stored, room, at);
    const stream = viewOf(this.#blocks.encrypt(room, bytes));
    at = 0;
    for (const stored of views) at = applyStream(stored, stream, at);
    free(stream);
    return values.map((stored, place) => {
      const valueAt = blockBytes + lengthBytes + views[place]!.getUint32(blockBytes);
      assert(valueAt <= stored.length, "a value in RocksDB was not encrypted with this node's data key");
      return { key: stored.subarray(blockBytes + lengthBytes, valueAt), value: stored.subarray(valueAt) };
    });
  }
}

/** Leaves a block in front of each pair, for its nonce and number. */
function layOut(pairs: readonly KeyValue[], room: DataView, bytes: number): Uint8Array {
  const plain = new Uint8Array(room.buffer, 0, bytes);
  let at = 0;
  for (const pair of pairs) {
    room.setUint32(at + blockBytes, pair.key.length);
    plain.set(pair.key, at + blockBytes + lengthBytes);
    plain.set(pair.value, at + blockBytes + lengthBytes + pair.key.length);
    at += inWholeBlocks(storedBytes(pair));
  }
  return plain;
}

function storedBytes({ key, value }: KeyValue): number {
  return blockBytes + lengthBytes + key.length + value.length;
}

function inWholeBlocks(bytes: number): number {
  return (bytes + blockBytes - 1) & -blockBytes;
}

/** Returns where they end. */
function writeCounters(stored: DataView, room: DataView, start: number): number {
  const [first, second, third] = [stored.getInt32(0, true), stored.getInt32(4, true), stored.getInt32(8, true)];
  const end = start + inWholeBlocks(stored.byteLength - blockBytes);
  for (let at = start, number = stored.getUint32(nonceBytes); at < end; at += blockBytes, number++) {
    room.setInt32(at, first, true);
    room.setInt32(at + 4, second, true);
    room.setInt32(at + 8, third, true);
    room.setUint32(at + nonceBytes, number);
  }
  return end;
}

/** Returns where the stream of the next value begins. */
function applyStream(stored: DataView, stream: DataView, start: number): number {
  const { byteLength: end } = stored;
  const shift = start - blockBytes;
  let at = blockBytes;
  for (; at + 4 <= end; at += 4) {
    stored.setInt32(at, stored.getInt32(at, true) ^ stream.getInt32(shift + at, true), true);
  }
  for (; at < end; at++) stored.setUint8(at, stored.getUint8(at) ^ stream.getUint8(shift + at));
  return shift + inWholeBlocks(end);
}
