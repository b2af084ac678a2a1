// A map of values by name (a key as a string), bounded in bytes, that approximates LRU with two generations. A value
// that is used moves to the young generation; when that reaches half the limit, it becomes the old one and the old one
// is dropped. So eviction needs no work per value.

/** The approximate overhead of an entry besides its name and value. */
const entryBytes = 200;

export class RecentValues<Value> {
  readonly #bytesMax: number;
  readonly #sizeOf: (value: Value) => number;
  #young = new Map<string, Value>();
  #old = new Map<string, Value>();
  #youngBytes = 0;

  constructor(bytesMax: number, sizeOf: (value: Value) => number) {
    this.#bytesMax = bytesMax;
    this.#sizeOf = sizeOf;
  }

  /** Whether adding values will evict others. */
  get isFull(): boolean {
    return this.#old.size > 0;
  }

  /** Returns undefined if the name is not cached. */
  get(name: string): Value | undefined {
    const value = this.#young.get(name);
    if (value !== undefined) return value;
    const old = this.#old.get(name);
    if (old !== undefined) this.#add(name, old);
    return old;
  }

  set(name: string, value: Value): void {
    this.delete(name);
    this.#add(name, value);
  }

  delete(name: string): void {
    const value = this.#young.get(name);
    if (value !== undefined) {
      this.#young.delete(name);
      this.#youngBytes -= this.#bytesOf(name, value);
    }
    this.#old.delete(name);
  }

  clear(): void {
    this.#young = new Map();
    this.#old = new Map();
    this.#youngBytes = 0;
  }

  /** Deletes the names in [first, beyond). */
  deleteBetween(first: string, beyond: string): void {
    for (const map of [this.#young, this.#old]) {
      for (const name of map.keys()) if (name >= first && name < beyond) this.delete(name);
    }
  }

  #add(name: string, value: Value): void {
    this.#young.set(name, value);
    this.#youngBytes += this.#bytesOf(name, value);
    if (this.#youngBytes <= this.#bytesMax / 2) return;
    this.#old = this.#young;
    this.#young = new Map();
    this.#youngBytes = 0;
  }

  #bytesOf(name: string, value: Value): number {
    return entryBytes + name.length + this.#sizeOf(value);
  }
}
