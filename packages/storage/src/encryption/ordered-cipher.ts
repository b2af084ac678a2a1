// Encrypts the keys of the engine so that they keep their order. Each byte becomes two: its value plus a pseudorandom
// offset that depends on all bytes before it. Two keys therefore agree up to their first difference, compare there as
// before, and are unrelated after it. This is the order-preserving form of Chenette, Lewi, Weis and Wu, "Practical
// Order-Revealing Encryption with Limited Leakage" (2016), with bytes as digits; docs/encryption.md says what it leaks.
//
// The offset is the CBC-MAC of the bytes before, in blocks of up to 15 bytes and their count. Only a last block has
// fewer than 15, so no message begins another, as CBC-MAC requires. Nothing here decrypts: a value carries its key.
import { blockBytes, Blocks, free, pieceBytes, viewOf } from "./blocks.ts";

const stepBytes = blockBytes - 1;
/** So many offsets leave room for every byte below 2¹⁶. */
const offsets = 0x10000 - 0xff;
/** The blocks of one step of so many keys fill a piece. */
const keysAtOnce = pieceBytes / (stepBytes + 1) / blockBytes;

interface Work {
  readonly key: Uint8Array;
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

  encrypt(keys: readonly Uint8Array[]): readonly Uint8Array[] {
    const { buffer, byteOffset } = Buffer.allocUnsafe(keys.reduce((sum, { length }) => sum + 2 * length, 0));
    const codes = new DataView(buffer);
    const encrypted: Uint8Array[] = [];
    let codesAt = byteOffset;
    while (encrypted.length < keys.length) {
      const some: Work[] = [];
      for (const key of keys.slice(encrypted.length, encrypted.length + keysAtOnce)) {
        some.push({ key, codesAt, stateAt: 0 });
        encrypted.push(new Uint8Array(buffer, codesAt, 2 * key.length));
        codesAt += 2 * key.length;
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
      open = open.filter(({ key }) => key.length > from + stepBytes);
    }
    free(states);
  }
}

/** Writes a block for each prefix of the step's bytes, from none to all of them. Returns where they end. */
function writePrefixes({ key, stateAt }: Work, from: number, states: DataView, room: DataView, start: number): number {
  const length = Math.min(stepBytes, key.length - from);
  let first = states.getInt32(stateAt, true);
  let second = states.getInt32(stateAt + 4, true);
  let third = states.getInt32(stateAt + 8, true);
  let fourth = states.getInt32(stateAt + 12, true);
  for (let count = 0, at = start; ; count++, at += blockBytes) {
    room.setInt32(at, first, true);
    room.setInt32(at + 4, second, true);
    room.setInt32(at + 8, third, true);
    room.setInt32(at + 12, fourth ^ (count << 24), true);
    if (count === length) return at + blockBytes;
    const byte = key[from + count]! << (8 * (count & 3));
    if (count < 4) first ^= byte;
    else if (count < 8) second ^= byte;
    else if (count < 12) third ^= byte;
    else fourth ^= byte;
  }
}

function addOffsets(work: Work, from: number, macs: DataView, codes: DataView, start: number): number {
  const { key, codesAt } = work;
  const end = Math.min(key.length, from + stepBytes);
  let at = start;
  for (let place = from; place < end; place++, at += blockBytes) {
    codes.setUint16(codesAt + 2 * place, (macs.getInt32(at, true) >>> 2) % offsets + key[place]!);
  }
  work.stateAt = at;
  return at + blockBytes;
}
