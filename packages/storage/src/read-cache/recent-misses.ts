// Remembers recent cache misses. Once the cache is full, only keys that missed recently are admitted: copying a value
// that is never read again costs time and evicts a hot one. A wrong result costs only a read or a copy, so each key
// leaves just a hash, in a slot that a later key overwrites.

const slotBits = 14;

export class RecentMisses {
  readonly #hashes = new Int32Array(1 << slotBits);

  /** Returns whether the name missed recently, and records this miss. */
  isRepeated(name: string): boolean {
    let hash = 1;
    for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x9e3779b1);
    const slot = hash >>> (32 - slotBits);
    const before = this.#hashes[slot];
    this.#hashes[slot] = hash;
    return before === hash;
  }
}
