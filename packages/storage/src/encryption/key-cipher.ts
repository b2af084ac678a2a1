// Encrypts the keys of the engine, in the form of the node's directory. In form 1 every key goes through the ordered
// cipher, and its value carries a copy for iterators.
//
// Form 2 makes the records of answered requests (keys/idempotency-key.ts) short, because every write leaves one and
// every compaction copies it. A record's value carries no key: iterators, which seldom meet one, decrypt the key
// itself. Its request token is one block of AES, which hides more than the ordered cipher in half the room. So records
// that differ only in the request token lie in no particular order, and no range may begin or end among them.
import { assert } from "@azimuth/foundation/assert.ts";
import { requestTokenAt, requestTokenBytes } from "../keys/idempotency-key.ts";
import { idempotencySpace } from "../keys/spaces.ts";
import { blockBytes, Blocks, free } from "./blocks.ts";
import { subkey } from "./envelope.ts";
import { OrderedCipher } from "./ordered-cipher.ts";

export type Form = 1 | 2;

export class KeyCipher {
  readonly #form: Form;
  readonly #ordered: OrderedCipher;
  readonly #ofTokens: Blocks;

  constructor(dataKey: Uint8Array, form: Form) {
    this.#form = form;
    this.#ordered = new OrderedCipher(subkey(dataKey, "keys"));
    this.#ofTokens = new Blocks(subkey(dataKey, "request tokens"));
  }

  /** True: `decrypt` gives the key back, so its value needs no copy. */
  isShort(key: Uint8Array): boolean {
    return this.#form === 2 && key[0] === idempotencySpace && key.length === requestTokenAt + requestTokenBytes;
  }

  encrypt(keys: readonly Uint8Array[]): readonly Uint8Array[] {
    const encrypted = this.#ordered.encrypt(keys, this.#tailBytesOf);
    const room = this.#ofTokens.room(keys.length * blockBytes);
    const short: Uint8Array[] = [];
    for (let place = 0; place < keys.length; place++) {
      const key = keys[place]!;
      if (!this.isShort(key)) continue;
      const start = short.length * blockBytes;
      for (let at = 0; at < blockBytes; at++) room.setUint8(start + at, key[requestTokenAt + at]!);
      short.push(encrypted[place]!);
    }
    if (short.length === 0) return encrypted;
    const tokens = this.#ofTokens.encrypt(room, short.length * blockBytes);
    short.forEach((key, place) => {
      for (let at = 0; at < blockBytes; at++) key[2 * requestTokenAt + at] = tokens[place * blockBytes + at]!;
    });
    free(tokens);
    return encrypted;
  }

  readonly #tailBytesOf = (key: Uint8Array): number => (this.isShort(key) ? requestTokenBytes : 0);

  /** Only for keys that were short. */
  decrypt(encrypted: readonly Uint8Array[]): readonly Uint8Array[] {
    const tokens = this.#ofTokens.decrypt(Buffer.concat(encrypted.map((key) => key.subarray(2 * requestTokenAt))));
    return this.#ordered.decrypt(encrypted, requestTokenAt).map((ordered, place) =>
      Buffer.concat([ordered, tokens.subarray(place * blockBytes, (place + 1) * blockBytes)]));
  }
}

/** A range that began or ended among the records of one token would hold a random part of them. */
export function assertBounds(start: Uint8Array, end: Uint8Array): void {
  const isAmongRecords = (key: Uint8Array): boolean => key[0] === idempotencySpace && key.length > requestTokenAt;
  assert(!isAmongRecords(start) && !isAmongRecords(end), "a range of records begins or ends in a request token");
}
