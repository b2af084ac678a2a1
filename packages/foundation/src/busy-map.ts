// A Map for entries that come and go with every request. V8 gives a Map a new table after some deletions, and lets the
// earlier table point to it. Once one table has grown old, each small collection takes it for alive, with all tables
// after it and all that was ever in them: they fill the heap until it is collected whole. This Map begins anew now and
// then, which ends that chain. Entries keep the order in which they were added.

const deletionsMin = 64;

export class BusyMap<Key, Value> {
  /** Undefined while there is no entry. */
  #map: Map<Key, Value> | undefined;
  #deletions = 0;

  get size(): number {
    return this.#map?.size ?? 0;
  }

  get(key: Key): Value | undefined {
    return this.#map?.get(key);
  }

  set(key: Key, value: Value): void {
    (this.#map ??= new Map()).set(key, value);
  }

  delete(key: Key): void {
    const map = this.#map;
    if (map?.delete(key) !== true) return;
    if (map.size === 0) this.clear();
    else if (++this.#deletions >= deletionsMin + 2 * map.size) {
      this.#map = new Map(map);
      this.#deletions = 0;
    }
  }

  clear(): void {
    this.#map = undefined;
    this.#deletions = 0;
  }

  /** The entries as they are at the first step, without those that are deleted or replaced before their turn. */
  *[Symbol.iterator](): Generator<readonly [Key, Value]> {
    for (const entry of Array.from(this.#map ?? [])) if (this.get(entry[0]) === entry[1]) yield entry;
  }
}
