// A Map for entries that are added and deleted with every request. After some deletions V8 gives a Map a new hash
// table, and the old table points to it. Once one table is in the old generation, each minor garbage collection treats
// it as alive, along with all later tables and everything that was ever in them, which fills the heap until a major
// collection. This class periodically copies its entries to a new Map, which breaks that chain. Entries keep their
// insertion order.

const deletionsMin = 64;

export class BusyMap<Key, Value> {
  /** The entries, or undefined while there are none. */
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

  /** Iterates over a snapshot of the entries, skipping those that are deleted or replaced before they are reached. */
  *[Symbol.iterator](): Generator<readonly [Key, Value]> {
    for (const entry of Array.from(this.#map ?? [])) if (this.get(entry[0]) === entry[1]) yield entry;
  }
}
