// Encrypts the keys of the engine so that they keep their order. Each byte becomes two: its value plus a pseudorandom
// offset that depends on all bytes before it. Two keys therefore agree up to their first difference, compare there as
// before, and are unrelated after it. This is the order-preserving form of Chenette, Lewi, Weis and Wu, "Practical
// Order-Revealing Encryption with Limited Leakage" (2016), with bytes as digits; docs/encryption.md says what it leaks.
//
// The offset is the CBC-MAC of the bytes before, in blocks of up to 15 bytes and their count. Only a last block has
// fewer than 15, so no message begins another, as CBC-MAC requires.
import { blockBytes, Blocks, free, pieceBytes, viewOf } from "./blocks.ts";
import type { KeyList } from "./key-list.ts";

const stepBytes = blockBytes - 1;
/** So many offsets leave room for every byte below 2¹⁶. */
const offsets = 0x10000 - 0xff;
/** The blocks of one step of so many keys fill a piece. */
const keysAtOnce = pieceBytes / (stepBytes + 1) / blockBytes;

const firstStates: DataView = new DataView(new ArrayBuffer(blockBytes));

/** So many keys, from the `first`, advance together by 15 bytes, from the byte `from` of each. */
interface Step {
  readonly keys: KeyList;
  readonly first: number;
  readonly count: number;
  readonly from: number;
}

export class OrderedCipher {
  readonly #blocks: Blocks;
  /** For each key of a step: so many of its first 15 bytes are those of the key before it, and get the same codes. */
  readonly #shared = new Int32Array(keysAtOnce);
  /** For each key of a step: where the last step left the state of its MAC. */
  readonly #stateAt = new Int32Array(keysAtOnce);

  constructor(key: Uint8Array) {
    this.#blocks = new Blocks(key);
  }

  /** Fills the codes of all keys, but for their tails. */
  encrypt(keys: KeyList, codes: DataView): void {
    const room = this.#blocks.room(pieceBytes);
    for (let first = 0; first < keys.count; first += keysAtOnce) {
      const count = Math.min(keysAtOnce, keys.count - first);
      let states = firstStates;
      for (let from = 0, longest = this.#begin(keys, first, count); from < longest; from += stepBytes) {
        const step = { keys, first, count, from };
        const bytes = this.#writePrefixes(step, states, room);
        if (states !== firstStates) free(states);
        states = viewOf(this.#blocks.encrypt(room, bytes));
        this.#addOffsets(step, states, codes);
      }
      if (states !== firstStates) free(states);
    }
  }

  /** Returns the length of the longest key. */
  #begin(keys: KeyList, first: number, count: number): number {
    const { memory } = keys;
    let [longest, beforeAt, beforeLength] = [0, 0, 0];
    for (let each = 0; each < count; each++) {
      const keyAt = keys.keyAt(first + each);
      const length = keys.orderedBytes(first + each);
      const most = Math.min(beforeLength, length, stepBytes);
      let shared = 0;
      while (shared < most && memory[beforeAt + shared] === memory[keyAt + shared]) shared++;
      this.#shared[each] = shared;
      this.#stateAt[each] = 0;
      longest = Math.max(longest, length);
      beforeAt = keyAt;
      beforeLength = length;
    }
    return longest;
  }

  /**
   * Writes a block for each prefix of a key's step, from the shared bytes on. That of all 15 bytes is the next step's
   * state, and needed only if one follows. Returns where the blocks end.
   */
  #writePrefixes({ keys, first, count, from }: Step, states: DataView, room: DataView): number {
    const { memory } = keys;
    let at = 0;
    for (let each = 0; each < count; each++) {
      const last = Math.min(stepBytes, keys.orderedBytes(first + each) - from - 1);
      if (last < 0) continue;
      const keyAt = keys.keyAt(first + each) + from;
      const shared = from === 0 ? this.#shared[each]! : 0;
      const stateAt = this.#stateAt[each]!;
      let one = states.getInt32(stateAt, true);
      let two = states.getInt32(stateAt + 4, true);
      let three = states.getInt32(stateAt + 8, true);
      let four = states.getInt32(stateAt + 12, true);
      for (let bytes = 0; bytes <= last; bytes++) {
        if (bytes >= shared) {
          room.setInt32(at, one, true);
          room.setInt32(at + 4, two, true);
          room.setInt32(at + 8, three, true);
          room.setInt32(at + 12, four ^ (bytes << 24), true);
          at += blockBytes;
        }
        const byte = memory[keyAt + bytes]! << (8 * (bytes & 3));
        if (bytes < 4) one ^= byte;
        else if (bytes < 8) two ^= byte;
        else if (bytes < 12) three ^= byte;
        else four ^= byte;
      }
    }
    return at;
  }

  #addOffsets({ keys, first, count, from }: Step, macs: DataView, codes: DataView): void {
    const { memory } = keys;
    let at = 0;
    for (let each = 0; each < count; each++) {
      const length = keys.orderedBytes(first + each);
      if (length <= from) continue;
      const keyAt = keys.keyAt(first + each);
      const codesAt = keys.codesAt(first + each);
      let place = from;
      if (from === 0 && each > 0) {
        const beforeAt = keys.codesAt(first + each - 1);
        for (const shared = this.#shared[each]!; place < shared; place++) {
          codes.setUint16(codesAt + 2 * place, codes.getUint16(beforeAt + 2 * place, true), true);
        }
      }
      for (const end = Math.min(length, from + stepBytes); place < end; place++, at += blockBytes) {
        codes.setUint16(codesAt + 2 * place, offsetAt(macs, at) + memory[keyAt + place]!);
      }
      this.#stateAt[each] = at;
      if (length > place) at += blockBytes;
    }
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

function offsetAt(macs: DataView, at: number): number {
  return (macs.getInt32(at, true) >>> 2) % offsets;
}
