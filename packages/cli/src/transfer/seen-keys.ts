// Counts the rows of an import that repeat the key of an earlier row, and so replace it. It keeps a 53-bit hash of each
// key in a hash table of fixed size, so memory is constant. A full table finds only the keys that it has.
const slots = 2 ** 21;
const keysMax = Math.ceil(slots * 0.7);

export class SeenKeys {
  readonly #hashes = new Float64Array(slots);
  #count = 0;
  repeated = 0;
  /** Whether every key was kept. Otherwise `repeated` is a lower bound. */
  isExact = true;
  /** The position of the first row that repeated a key. */
  firstRepeated: string | undefined;

  /** Adds a key. `place` is the position of its row in the file, for messages. */
  see(key: string, place: string): void {
    const hash = hashOf(key);
    let slot = hash % slots;
    while (this.#hashes[slot] !== 0 && this.#hashes[slot] !== hash) slot = (slot + 1) % slots;
    if (this.#hashes[slot] === 0) {
      this.isExact = this.#count < keysMax;
      if (!this.isExact) return;
      this.#hashes[slot] = hash;
      this.#count++;
    } else {
      this.repeated++;
      this.firstRepeated ??= place;
    }
  }
}

/** Returns the clause that ends an import's summary, which is empty only if no key was repeated. */
export function repeatsText({ repeated, firstRepeated, isExact }: SeenKeys): string {
  if (repeated === 0) {
    return isExact ? "" : `; only the first ${keysMax.toLocaleString("en")} keys were checked for repetitions`;
  }
  return (
    `; ${isExact ? "" : "at least "}${repeated.toLocaleString("en")} of them replaced an ` +
    `earlier one with the same key, the first on ${firstRepeated}`
  );
}

/** Combines two FNV-style hashes. The result is never 0, which marks an empty slot. */
function hashOf(text: string): number {
  let [high, low] = [0x811c9dc5, 0x01000193];
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    high = Math.imul(high ^ code, 0x01000193);
    low = Math.imul(low ^ code, 0x85ebca6b) ^ (low >>> 13);
  }
  return ((high >>> 0) & 0x1fffff) * 2 ** 32 + (low >>> 0) || 1;
}
