// A cache, keyed by name (a key as a string), for a store whose writes are visible as soon as they are called and whose
// reads take time. It never differs from the store: a write replaces or removes the cached value in the same call, and
// a read that was in flight when its name was written is not cached.
import { BusyMap } from "@azimuth/foundation/busy-map.ts";
import { RecentMisses } from "./recent-misses.ts";
import type { RecentValues } from "./recent-values.ts";

/** One name of a read in flight. `isStale` means that it was written meanwhile. */
export interface PendingRead {
  readonly name: string;
  isStale: boolean;
}

export class ReadCache<Value> {
  readonly #values: RecentValues<Value>;
  readonly #asked = new BusyMap<string, PendingRead>();
  #misses: RecentMisses | undefined;

  constructor(values: RecentValues<Value>) {
    this.#values = values;
  }

  get(name: string): Value | undefined {
    return this.#values.get(name);
  }

  /** Returns a handle for `endRead`; undefined if the name is not hot, or another read in flight will cache it. */
  beginRead(name: string): PendingRead | undefined {
    if (this.#asked.get(name) !== undefined) return undefined;
    if (this.#values.isFull && !(this.#misses ??= new RecentMisses()).isRepeated(name)) return undefined;
    const asked = { name, isStale: false };
    this.#asked.set(name, asked);
    return asked;
  }

  /** Ends a read, and caches its value if there is one and it is not stale. */
  endRead({ name, isStale }: PendingRead, value: Value | undefined): void {
    this.#asked.delete(name);
    if (!isStale && value !== undefined) this.#values.set(name, value);
  }

  /** Notes a write. If the name is cached, `replace` returns the new value, or undefined to evict it. */
  written(name: string, replace?: (before: Value) => Value | undefined): void {
    const asked = this.#asked.get(name);
    if (asked !== undefined) asked.isStale = true;
    const before = this.#values.get(name);
    if (before === undefined) return;
    const after = replace?.(before);
    if (after === undefined) this.#values.delete(name);
    else if (after !== before) this.#values.set(name, after);
  }

  forgetAll(): void {
    for (const [, asked] of this.#asked) asked.isStale = true;
    this.#values.clear();
  }

  /** Invalidates all names in [first, beyond). */
  writtenBetween(first: string, beyond: string): void {
    for (const [, asked] of this.#asked) asked.isStale = true;
    this.#values.deleteBetween(first, beyond);
  }
}
