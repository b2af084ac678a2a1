// Values by name, bounded in bytes; those used lately stay. There are two generations: what is used moves to the young
// one; when that has half of what is allowed, it becomes the old one and the old one goes. So nothing is done for each
// value that leaves.

/** What an entry takes besides name and value, roughly. */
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

  /** More values will drive others out. */
  get isFull(): boolean {
    return this.#old.size > 0;
  }

  /** Undefined: nothing is known of this name. */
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

  /** Names from `first` on and before `beyond`. */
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
