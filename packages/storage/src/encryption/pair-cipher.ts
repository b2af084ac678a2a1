// Encrypts the values of the storage engine, each together with its key, by AES-256 in counter mode:
//
//   nonce:12 · number of the first block:4 · encrypted (key length:4 · key · value)
//
// A batch is one stream under a fresh random nonce, and each pair begins at a block of it. So a whole batch takes one
// cipher, and any pair can be read alone. RocksDB's checksums find damage; nothing here authenticates. Format version 2
// left the key empty where it can be decrypted itself (key-cipher.ts).
import { createCipheriv, createSecretKey, type KeyObject } from "node:crypto";
import { assert } from "@azimuth/foundation/assert.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { KeyValue } from "../engine.ts";
import type { BufferedWrites, Spacing } from "../write-buffer/buffered-writes.ts";
import { blockBytes, Blocks, copyBlock, free, pieceBytes, viewOf } from "./blocks.ts";

const nonceBytes = 12;
const lengthBytes = 4;
const headBytes = blockBytes + lengthBytes;

/** Lays out each buffered pair as it will be stored, so that a batch's memory can be encrypted without moving it. */
export const pairSpacing: Spacing = (used) => inWholeBlocks(used) + headBytes;

export class PairCipher {
  readonly #key: KeyObject;
  readonly #random: Random;
  readonly #blocks: Blocks;

  constructor(key: Uint8Array, random: Random) {
    this.#key = createSecretKey(key);
    this.#random = random.forSecrets();
    this.#blocks = new Blocks(key);
  }

  /**
   * Encrypts the memory of writes laid out with `pairSpacing` to the same offsets of `into`. Returns a function that
   * completes the value of one of the `places` (ids of operations in `writes`) there and returns its offset.
   */
  encrypt(writes: BufferedWrites, places: readonly number[], into: Uint8Array): (place: number) => number {
    const { memory } = writes;
    const [plain, stored] = [viewOf(memory), viewOf(into)];
    for (let each = 0; each < places.length; each++) {
      const keyAt = writes.keyAt(places[each]!);
      plain.setUint32(keyAt - lengthBytes, writes.valueAt(places[each]!) - keyAt);
    }
    const counter = Buffer.concat([this.#random.bytes(nonceBytes)], blockBytes);
    const stream = createCipheriv("aes-256-ctr", this.#key, counter);
    for (let at = 0; at < memory.length; at += pieceBytes) {
      const piece = stream.update(memory.subarray(at, at + pieceBytes));
      into.set(piece, at);
      free(piece);
    }
    const head = viewOf(counter);
    return (place) => {
      const at = writes.keyAt(place) - headBytes;
      copyBlock(head, 0, stored, at);
      stored.setUint32(at + nonceBytes, at / blockBytes + 1);
      return at;
    };
  }

  /** Decrypts in place, so that a pair which is kept holds no memory of its neighbours. */
  decrypt(values: readonly Uint8Array[]): readonly KeyValue[] {
    if (values.length === 0) return [];
    const views = values.map(viewOf);
    const bytes = values.reduce((sum, { length }) => sum + inWholeBlocks(length - blockBytes), 0);
    const scratch = this.#blocks.scratch(bytes);
    let at = 0;
    for (const stored of views) at = writeCounters(stored, scratch, at);
    const stream = viewOf(this.#blocks.encrypt(scratch, bytes));
    at = 0;
    for (const stored of views) at = applyStream(stored, stream, at);
    free(stream);
    return values.map((stored, place) => {
      const valueAt = headBytes + views[place]!.getUint32(blockBytes);
      assert(valueAt <= stored.length, "a value in RocksDB was not encrypted with this node's data key");
      return { key: stored.subarray(headBytes, valueAt), value: stored.subarray(valueAt) };
    });
  }
}

function inWholeBlocks(bytes: number): number {
  return (bytes + blockBytes - 1) & -blockBytes;
}

/** Writes a value's counter blocks, and returns the offset of their end. */
function writeCounters(stored: DataView, scratch: DataView, start: number): number {
  const [first, second, third] = [stored.getInt32(0, true), stored.getInt32(4, true), stored.getInt32(8, true)];
  const end = start + inWholeBlocks(stored.byteLength - blockBytes);
  for (let at = start, number = stored.getUint32(nonceBytes); at < end; at += blockBytes, number++) {
    scratch.setInt32(at, first, true);
    scratch.setInt32(at + 4, second, true);
    scratch.setInt32(at + 8, third, true);
    scratch.setUint32(at + nonceBytes, number);
  }
  return end;
}

/** XORs a value with the keystream, and returns the offset of the next value's keystream. */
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
