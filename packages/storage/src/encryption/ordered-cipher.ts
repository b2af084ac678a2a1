// Encrypts the keys of the engine so that they keep their order. Each byte becomes two: its value plus a pseudorandom
// offset that depends on all bytes before it. Two keys therefore agree up to their first difference, compare there as
// before, and are unrelated after it. This is the order-preserving form of Chenette, Lewi, Weis and Wu, "Practical
// Order-Revealing Encryption with Limited Leakage" (2016), with bytes as digits; docs/encryption.md says what it leaks.
//
// The offset is the CBC-MAC of the bytes before, in blocks of up to 15 bytes and their count. Only a last block has
// fewer than 15, so no message begins another, as CBC-MAC requires.
import { blockBytes, Blocks, free, pieceBytes, viewOf } from "./blocks.ts";

const stepBytes = blockBytes - 1;
/** So many offsets leave room for every byte below 2¹⁶. */
const offsets = 0x10000 - 0xff;
/** The blocks of one step of so many keys fill a piece. */
const keysAtOnce = pieceBytes / (stepBytes + 1) / blockBytes;

interface Work {
  readonly key: Uint8Array;
  /** How many bytes of the key are encrypted here. */
  readonly length: number;
  /** So many bytes of its first step are those of the key before it, and get that key's codes. */
  readonly shared: number;
  /** Where the encrypted key begins in the memory of all. */
  readonly codesAt: number;
  /** Where the last step left the state of its MAC. */
  stateAt: number;
}

const firstStates: DataView = new DataView(new ArrayBuffer(blockBytes));

export class OrderedCipher {
  readonly #blocks: Blocks;

  constructor(key: Uint8Array) {
    this.#blocks = new Blocks(key);
  }

  /** The last `tailBytesOf(key)` bytes are left out; as many at the end of the result are for the caller to fill. */
  encrypt(keys: readonly Uint8Array[], tailBytesOf = (_key: Uint8Array): number => 0): readonly Uint8Array[] {
    const { buffer, byteOffset } = Buffer.allocUnsafe(keys.reduce((sum, { length }) => sum + 2 * length, 0));
    const codes = new DataView(buffer);
    const encrypted: Uint8Array[] = [];
    let codesAt = byteOffset;
    while (encrypted.length < keys.length) {
      const some: Work[] = [];
      for (const key of keys.slice(encrypted.length, encrypted.length + keysAtOnce)) {
        const length = key.length - tailBytesOf(key);
        some.push({ key, length, shared: sharedBytes(some.at(-1), key, length), codesAt, stateAt: 0 });
        encrypted.push(new Uint8Array(buffer, codesAt, key.length + length));
        codesAt += key.length + length;
      }
      this.#fill(codes, some);
    }
    return encrypted;
  }

  /** All keys advance together, by 15 bytes for each native call. */
  #fill(codes: DataView, all: readonly Work[]): void {
    const room = this.#blocks.room(pieceBytes);
    let states = firstStates;
    for (let from = 0, open = all; open.length > 0; from += stepBytes) {
      let at = 0;
      for (const work of open) at = writePrefixes(work, from, states, room, at);
      if (from > 0) free(states);
      states = viewOf(this.#blocks.encrypt(room, at));
      at = 0;
      for (const work of open) at = addOffsets(work, from, states, codes, at);
      open = open.filter(({ length }) => length > from + stepBytes);
    }
    free(states);
    for (let at = 1; at < all.length; at++) copyShared(all[at - 1]!, all[at]!, codes);
  }

  /** The first `length` bytes of each key. An offset needs the byte before it, so each byte takes a native call. */
  decrypt(encrypted: readonly Uint8Array[], length: number): readonly Uint8Array[] {
    const keys = encrypted.map(() => Buffer.allocUnsafe(length));
    const blocks = Buffer.alloc(encrypted.length * blockBytes);
    const room = viewOf(blocks);
    for (let place = 0; place < length; place++) {
      const count = place % stepBytes;
      if (count === 0 && place > 0) blocks.set(this.#blocks.encrypt(room, blocks.length));
      const macs = viewOf(this.#blocks.encrypt(room, blocks.length));
      for (let each = 0, at = 0; each < keys.length; each++, at += blockBytes) {
        const byte = (encrypted[each]![2 * place]! << 8 | encrypted[each]![2 * place + 1]!) - offsetAt(macs, at);
        keys[each]![place] = byte;
        blocks[at + count]! ^= byte;
        blocks[at + stepBytes]! ^= count ^ (count + 1);
      }
      free(macs);
    }
    return keys;
  }
}

function sharedBytes(before: Work | undefined, key: Uint8Array, length: number): number {
  if (before === undefined) return 0;
  const most = Math.min(before.length, length, stepBytes);
  let shared = 0;
  while (shared < most && before.key[shared] === key[shared]) shared++;
  return shared;
}

/** Writes a block for each prefix of the step's bytes, from the shared ones to all of them. Returns where they end. */
function writePrefixes(work: Work, from: number, states: DataView, room: DataView, start: number): number {
  const { key, stateAt } = work;
  const length = Math.min(stepBytes, work.length - from);
  const shared = from === 0 ? work.shared : 0;
  let first = states.getInt32(stateAt, true);
  let second = states.getInt32(stateAt + 4, true);
  let third = states.getInt32(stateAt + 8, true);
  let fourth = states.getInt32(stateAt + 12, true);
  for (let count = 0, at = start; ; count++) {
    if (count >= shared) {
      room.setInt32(at, first, true);
      room.setInt32(at + 4, second, true);
      room.setInt32(at + 8, third, true);
      room.setInt32(at + 12, fourth ^ (count << 24), true);
      at += blockBytes;
    }
    if (count === length) return at;
    const byte = key[from + count]! << (8 * (count & 3));
    if (count < 4) first ^= byte;
    else if (count < 8) second ^= byte;
    else if (count < 12) third ^= byte;
    else fourth ^= byte;
  }
}

function addOffsets(work: Work, from: number, macs: DataView, codes: DataView, start: number): number {
  const { key, codesAt } = work;
  const end = Math.min(work.length, from + stepBytes);
  let at = start;
  for (let place = from === 0 ? work.shared : from; place < end; place++, at += blockBytes) {
    codes.setUint16(codesAt + 2 * place, offsetAt(macs, at) + key[place]!);
  }
  work.stateAt = at;
  return at + blockBytes;
}

function offsetAt(macs: DataView, at: number): number {
  return (macs.getInt32(at, true) >>> 2) % offsets;
}

function copyShared(before: Work, { codesAt, shared }: Work, codes: DataView): void {
  for (let at = 0; at < 2 * shared; at += 2) codes.setUint16(codesAt + at, codes.getUint16(before.codesAt + at));
}
