// A list of keys in one buffer, with the offsets of their encrypted forms in another. The ciphers take keys this way
// because an object for each key would cost as much as encrypting it.

/**
 * A key is three numbers: where it begins, how many of its bytes keep their order, and where its encrypted form (its
 * "codes") ends.
 */
const stride = 3;

export class KeyList {
  readonly memory: Uint8Array;
  readonly #fields: Int32Array;
  #count = 0;

  constructor(memory: Uint8Array, countMax: number) {
    this.memory = memory;
    this.#fields = new Int32Array(stride * countMax);
  }

  get count(): number {
    return this.#count;
  }

  /** The total size of the encrypted keys, which are contiguous. */
  get codesBytes(): number {
    return this.codesAt(this.#count);
  }

  /** Adds a key. Its last `tailBytes` keep no order and take one byte each; every earlier byte takes two. */
  add(start: number, end: number, tailBytes: number): void {
    const at = stride * this.#count;
    this.#fields[at] = start;
    this.#fields[at + 1] = end - start - tailBytes;
    this.#fields[at + 2] = this.codesAt(this.#count) + 2 * (end - start) - tailBytes;
    this.#count++;
  }

  keyAt(key: number): number {
    return this.#fields[stride * key]!;
  }

  orderedBytes(key: number): number {
    return this.#fields[stride * key + 1]!;
  }

  codesAt(key: number): number {
    return key === 0 ? 0 : this.#fields[stride * key - 1]!;
  }

  hasTail(key: number): boolean {
    return this.codesAt(key + 1) > this.codesAt(key) + 2 * this.orderedBytes(key);
  }
}
