// Tells whether a key was looked for in vain a short while ago. Once a node's memory of values is full, only such keys
// enter it: copying a value that nobody asks for again costs time, and drives out one that is hot. A wrong answer costs
// a read or a copy and nothing else, so each key leaves just a hash, in a place that a later key takes over.

const placeBits = 14;

export class RecentMisses {
  readonly #hashes = new Int32Array(1 << placeBits);

  /** Notes this miss, too. */
  isRepeated(name: string): boolean {
    let hash = 1;
    for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x9e3779b1);
    const place = hash >>> (32 - placeBits);
    const before = this.#hashes[place];
    this.#hashes[place] = hash;
    return before === hash;
  }
}
