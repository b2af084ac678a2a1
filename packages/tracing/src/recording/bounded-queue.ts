// A queue that keeps its newest entries up to a total weight, such as their size in bytes.

export class BoundedQueue<Entry> {
  readonly #weightMax: number;
  #entries: (Entry | undefined)[] = [];
  #weights: number[] = [];
  /** The position of the oldest entry. */
  #first = 0;
  #weight = 0;

  constructor(weightMax: number) {
    this.#weightMax = weightMax;
  }

  add(entry: Entry, weight: number): void {
    this.#entries.push(entry);
    this.#weights.push(weight);
    this.#weight += weight;
    while (this.#weight > this.#weightMax) {
      this.#weight -= this.#weights[this.#first] as number;
      this.#entries[this.#first++] = undefined;
    }
    if (this.#first * 2 <= this.#entries.length) return;
    this.#entries = this.#entries.slice(this.#first);
    this.#weights = this.#weights.slice(this.#first);
    this.#first = 0;
  }

  /** Yields the entries, the newest first. */
  *[Symbol.iterator](): Iterator<Entry> {
    for (let at = this.#entries.length - 1; at >= this.#first; at--) yield this.#entries[at] as Entry;
  }
}
