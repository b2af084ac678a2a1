// Runs AES-256 on many single blocks in one native call, for the ciphers of the storage engine. Creating a cipher costs
// as much as encrypting 10 KB, so one is kept, and the modes of operation are built on it.
import { createCipheriv, createDecipheriv } from "node:crypto";

export const blockBytes = 16;

/** The bytes passed to a cipher per call: Node copies them twice, and this size stays within the processor's cache. */
export const pieceBytes = 64 << 10;

/** The size of the buffer that calls reuse; larger calls allocate their own. */
const scratchBytes = 1 << 20;

export class Blocks {
  readonly #cipher;
  readonly #decipher;
  readonly #scratch = new DataView(new ArrayBuffer(scratchBytes));

  constructor(key: Uint8Array) {
    this.#cipher = createCipheriv("aes-256-ecb", key, null);
    this.#decipher = createDecipheriv("aes-256-ecb", key, null).setAutoPadding(false);
  }

  /** Returns a buffer for the caller to fill. It holds old content, and is valid until the next call. */
  scratch(bytes: number): DataView {
    return bytes <= scratchBytes ? this.#scratch : new DataView(new ArrayBuffer(bytes));
  }

  encrypt(input: DataView, bytes: number): Buffer {
    return this.#cipher.update(new Uint8Array(input.buffer, input.byteOffset, bytes));
  }

  decrypt(blocks: Uint8Array): Buffer {
    return this.#decipher.update(blocks);
  }
}

/**
 * Frees what a cipher returned, and empties every view of it. A cipher allocates a new buffer for each call. Left to
 * the garbage collector, these buffers would cause a full collection on a busy node three times a second.
 */
export function free({ buffer, byteLength }: ArrayBufferView): void {
  // A buffer that is shared with anything else must not be freed.
  if (byteLength === 0 || byteLength !== buffer.byteLength) return;
  (buffer as ArrayBuffer).transfer(0);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function copyBlock(from: DataView, fromAt: number, to: DataView, toAt: number): void {
  to.setInt32(toAt, from.getInt32(fromAt, true), true);
  to.setInt32(toAt + 4, from.getInt32(fromAt + 4, true), true);
  to.setInt32(toAt + 8, from.getInt32(fromAt + 8, true), true);
  to.setInt32(toAt + 12, from.getInt32(fromAt + 12, true), true);
}
