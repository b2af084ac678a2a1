// Encrypts the keys of the engine so that they keep their order. Each byte becomes two: its value plus a pseudorandom
// offset that depends on all bytes before it. Two keys therefore agree up to their first difference, compare there as
// before, and are unrelated after it. This is the order-preserving form of Chenette, Lewi, Weis and Wu, "Practical
// Order-Revealing Encryption with Limited Leakage" (2016), with bytes as digits; docs/encryption.md says what it leaks.
//
// The offset is the CBC-MAC of the bytes before, in blocks of up to 15 bytes and their count. Only a last block has
// fewer than 15, so no message begins another, as CBC-MAC requires.
import { blockBytes, Blocks, free, pieceBytes, viewOf } from "./blocks.ts";
import type { PackedKeys } from "./packed-keys.ts";

const stepBytes = blockBytes - 1;
/** So many offsets leave room for every byte below 2¹⁶. */
const offsets = 0x10000 - 0xff;
/** The blocks of one step of so many keys fill a piece. */
const keysAtOnce = pieceBytes / (stepBytes + 1) / blockBytes;

interface Work {
  /** Where the key begins in the memory of all. */
  readonly keyAt: number;
  /** How many bytes of the key are encrypted here. */
  readonly length: number;
  /** So many bytes of its first step are those of the key before it, and get that key's codes. */
  readonly shared: number;
  /** Where the encrypted key begins in the memory of all, and where that of the key before it does. */
  readonly codesAt: number;
  readonly sharedAt: number;
  /** Where the last step left the state of its MAC. */
  stateAt: number;
}

interface Step {
  readonly memory: Uint8Array;
  /** The place in each key at which the step begins. */
  readonly from: number;
  readonly room: DataView;
  readonly codes: DataView;
}

const firstStates: DataView = new DataView(new ArrayBuffer(blockBytes));

export class OrderedCipher {
  readonly #blocks: Blocks;

  constructor(key: Uint8Array) {
    this.#blocks = new Blocks(key);
  }

  /** The last `tails[n]` bytes of key n are left out; as many at the end of its result are for the caller to fill. */
  encrypt({ memory, starts, ends }: PackedKeys, tails: readonly number[] = []): readonly Uint8Array[] {
    let bytes = 0;
    for (let each = 0; each < starts.length; each++) bytes += 2 * (ends[each]! - starts[each]!) - (tails[each] ?? 0);
    const { buffer, byteOffset } = Buffer.allocUnsafe(bytes);
    const codes = new DataView(buffer);
    const encrypted: Uint8Array[] = [];
    let codesAt = byteOffset;
    for (let first = 0; first < starts.length; first += keysAtOnce) {
      const some: Work[] = [];
      let before: Work | undefined;
      for (let each = first; each < Math.min(starts.length, first + keysAtOnce); each++) {
        const [keyAt, tail] = [starts[each]!, tails[each] ?? 0];
        const length = ends[each]! - keyAt - tail;
        const shared = before === undefined ? 0 : sharedBytes(memory, before, keyAt, length);
        before = { keyAt, length, shared, codesAt, sharedAt: before?.codesAt ?? 0, stateAt: 0 };
        some.push(before);
        encrypted.push(new Uint8Array(buffer, codesAt, 2 * length + tail));
        codesAt += 2 * length + tail;
      }
      this.#fill(memory, codes, some);
    }
    return encrypted;
  }

  /** All keys advance together, by 15 bytes for each native call. */
  #fill(memory: Uint8Array, codes: DataView, all: readonly Work[]): void {
    const room = this.#blocks.room(pieceBytes);
    let states = firstStates;
    for (let from = 0, open = all; open.length > 0; from += stepBytes) {
      let at = 0;
      const step = { memory, from, room, codes };
      for (const work of open) at = writePrefixes(work, step, states, at);
      if (from > 0) free(states);
      states = viewOf(this.#blocks.encrypt(room, at));
      at = 0;
      for (const work of open) at = addOffsets(work, step, states, at);
      open = open.filter(({ length }) => length > from + stepBytes);
    }
    free(states);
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

function sharedBytes(memory: Uint8Array, before: Work, keyAt: number, length: number): number {
  const most = Math.min(before.length, length, stepBytes);
  let shared = 0;
  while (shared < most && memory[before.keyAt + shared] === memory[keyAt + shared]) shared++;
  return shared;
}

/** Writes a block for each prefix of the step's bytes, from the shared ones to all of them. Returns where they end. */
function writePrefixes(work: Work, { memory, from, room }: Step, states: DataView, start: number): number {
  const { stateAt } = work;
  const keyAt = work.keyAt + from;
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
    const byte = memory[keyAt + count]! << (8 * (count & 3));
    if (count < 4) first ^= byte;
    else if (count < 8) second ^= byte;
    else if (count < 12) third ^= byte;
    else fourth ^= byte;
  }
}

function addOffsets(work: Work, { memory, from, codes }: Step, macs: DataView, start: number): number {
  const { keyAt, codesAt, sharedAt } = work;
  const end = Math.min(work.length, from + stepBytes);
  let place = from;
  for (; place < work.shared; place++) codes.setUint16(codesAt + 2 * place, codes.getUint16(sharedAt + 2 * place));
  let at = start;
  for (; place < end; place++, at += blockBytes) {
    codes.setUint16(codesAt + 2 * place, offsetAt(macs, at) + memory[keyAt + place]!);
  }
  work.stateAt = at;
  return at + blockBytes;
}

function offsetAt(macs: DataView, at: number): number {
  return (macs.getInt32(at, true) >>> 2) % offsets;
}
