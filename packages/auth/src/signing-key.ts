// One Signature Version 4 signing key, prepared for signing. The router verifies a signature for each request, so it
// computes HMAC-SHA-256 (RFC 2104) as two one-shot hashes over buffers that begin with the padded key. That takes half
// the time of creating an Hmac object for each signature.
import { hash } from "node:crypto";
import { assert } from "@azimuth/foundation/assert.ts";

/** The block size and digest size of SHA-256. */
const blockBytes = 64;
const digestBytes = 32;

export class SigningKey {
  /** The padded key, followed by the text to sign. */
  #inner: Buffer;
  /** The padded key, followed by the digest of `#inner`. */
  readonly #outer: Buffer;

  constructor(key: Uint8Array) {
    assert(key.length <= blockBytes, "a longer key would have to be hashed first");
    this.#inner = Buffer.alloc(blockBytes, 0x36);
    this.#outer = Buffer.alloc(blockBytes + digestBytes, 0x5c);
    key.forEach((byte, position) => {
      this.#inner[position] = byte ^ 0x36;
      this.#outer[position] = byte ^ 0x5c;
    });
  }

  /** The signature in hexadecimal digits. */
  sign(text: string): string {
    const length = blockBytes + Buffer.byteLength(text, "utf8");
    // The texts of one key nearly always have the same length.
    if (this.#inner.length !== length) {
      const longer = Buffer.alloc(length);
      this.#inner.copy(longer, 0, 0, blockBytes);
      this.#inner = longer;
    }
    this.#inner.write(text, blockBytes, "utf8");
    this.#outer.write(hash("sha256", this.#inner, "binary"), blockBytes, "latin1");
    return hash("sha256", this.#outer, "hex");
  }
}
