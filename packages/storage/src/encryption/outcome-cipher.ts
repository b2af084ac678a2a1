// Encrypts the value of an idempotency record (the stored outcome of a write), if it has fewer than 16 bytes, as one
// block of AES-256:
//
//   encrypted ((value · zeros · length:1) XOR the record's encrypted request token)
//
// This is CBC with the token as its initialization vector, so equal outcomes look different, and no nonce takes space.
// Every write leaves a record, and each compaction copies all records of the last minutes.
import type { KeyValue } from "../engine.ts";
import { blockBytes, Blocks, free, viewOf } from "./blocks.ts";

export const outcomeBytesMax = blockBytes - 1;

/** Turns the block at `at`, which holds the encrypted token, into the plaintext block for the value in [start, end). */
export function mixOutcome(blocks: Uint8Array, at: number, memory: Uint8Array, start: number, end: number): void {
  for (let byte = 0; byte < end - start; byte++) blocks[at + byte]! ^= memory[start + byte]!;
  blocks[at + outcomeBytesMax]! ^= end - start;
}

export class OutcomeCipher {
  readonly #blocks: Blocks;

  constructor(key: Uint8Array) {
    this.#blocks = new Blocks(key);
  }

  /** Encrypts blocks prepared by `mixOutcome`, in place. */
  encrypt(blocks: Uint8Array): void {
    const encrypted = this.#blocks.encrypt(viewOf(blocks), blocks.length);
    blocks.set(encrypted);
    free(encrypted);
  }

  /** Decrypts a value in place. */
  decrypt({ key, value }: KeyValue): Uint8Array {
    const block = this.#blocks.decrypt(value);
    for (let byte = 0; byte < blockBytes; byte++) value[byte] = block[byte]! ^ key[key.length - blockBytes + byte]!;
    free(block);
    return value.subarray(0, value[outcomeBytesMax]);
  }
}
