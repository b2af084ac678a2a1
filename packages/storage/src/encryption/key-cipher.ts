// Encrypts the keys of the engine, in the form of the node's directory. In form 1 every key goes through the ordered
// cipher, and its value carries a copy for iterators.
//
// Later forms make the records of answered requests (keys/idempotency-key.ts) short, because every write leaves one and
// every compaction copies it. A record's value need not carry its key: iterators, which seldom meet one, decrypt the
// key itself. Its request token is one block of AES, which hides more than the ordered cipher in half the room. So
// records that differ only in the request token lie in no particular order, and no range may begin or end among them.
import { assert } from "@azimuth/foundation/assert.ts";
import { requestTokenAt, requestTokenBytes } from "../keys/idempotency-key.ts";
import { idempotencySpace } from "../keys/spaces.ts";
import { blockBytes, Blocks, free, viewOf } from "./blocks.ts";
import { subkey } from "./envelope.ts";
import { OrderedCipher } from "./ordered-cipher.ts";
import type { PackedKeys } from "./packed-keys.ts";

export type Form = 1 | 2 | 3;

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
  isShort(memory: Uint8Array, start: number, end: number): boolean {
    return this.#form > 1 && end - start === requestTokenAt + requestTokenBytes && memory[start] === idempotencySpace;
  }

  encrypt(keys: PackedKeys): readonly Uint8Array[] {
    const { memory, starts, ends } = keys;
    const tails = starts.map((start, each) => (this.isShort(memory, start, ends[each]!) ? requestTokenBytes : 0));
    const encrypted = this.#ordered.encrypt(keys, tails);
    const [plain, room] = [viewOf(memory), this.#ofTokens.room(starts.length * blockBytes)];
    let at = 0;
    for (let each = 0; each < tails.length; each++) {
      if (tails[each] === 0) continue;
      for (let from = ends[each]! - blockBytes; from < ends[each]!; from += 4, at += 4) {
        room.setInt32(at, plain.getInt32(from, true), true);
      }
    }
    if (at === 0) return encrypted;
    const tokens = this.#ofTokens.encrypt(room, at);
    at = 0;
    for (let each = 0; each < tails.length; each++) {
      if (tails[each] === 0) continue;
      const key = encrypted[each]!;
      for (let byte = 0; byte < blockBytes; byte++) key[2 * requestTokenAt + byte] = tokens[at++]!;
    }
    free(tokens);
    return encrypted;
  }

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
