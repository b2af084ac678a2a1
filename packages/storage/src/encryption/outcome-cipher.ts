// Encrypts the value of a record of an answered request, if it has fewer than 16 bytes, as one block of AES-256:
//
//   encrypted ((value · zeros · length:1) XOR the record's encrypted request token)
//
// This is CBC with the token as its initial vector, so equal outcomes look different, and no nonce takes room. Every
// write leaves a record, and each compaction copies all records of the last minutes.
import type { KeyValue } from "../engine.ts";
import { blockBytes, Blocks, free } from "./blocks.ts";

export const outcomeBytesMax = blockBytes - 1;

/** Where a value lies, and its record's encrypted key. */
export interface Outcome {
  readonly key: Uint8Array;
  readonly start: number;
  readonly end: number;
}

export class OutcomeCipher {
  readonly #blocks: Blocks;

  constructor(key: Uint8Array) {
    this.#blocks = new Blocks(key);
  }

  /** A block for each, in their order. */
  encrypt(memory: Uint8Array, outcomes: readonly Outcome[]): Uint8Array {
    const room = this.#blocks.room(outcomes.length * blockBytes);
    let at = 0;
    for (const { key, start, end } of outcomes) {
      const tokenAt = key.length - blockBytes;
      let byte = 0;
      for (; byte < end - start; byte++) room.setUint8(at + byte, key[tokenAt + byte]! ^ memory[start + byte]!);
      for (; byte < outcomeBytesMax; byte++) room.setUint8(at + byte, key[tokenAt + byte]!);
      room.setUint8(at + byte, key[tokenAt + byte]! ^ (end - start));
      at += blockBytes;
    }
    return this.#blocks.encrypt(room, at);
  }

  /** In place. */
  decrypt({ key, value }: KeyValue): Uint8Array {
    const block = this.#blocks.decrypt(value);
    for (let byte = 0; byte < blockBytes; byte++) value[byte] = block[byte]! ^ key[key.length - blockBytes + byte]!;
    free(block);
    return value.subarray(0, value[outcomeBytesMax]);
  }
}
