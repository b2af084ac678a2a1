// What is known by name of a store whose writes are visible as soon as they are called, and whose reads take time. It
// never tells something else than the store would: a write replaces or removes what is known in the same call, and a
// read that was under way when its name was written leaves no trace.
import { BusyMap } from "@azimuth/foundation/busy-map.ts";
import { RecentMisses } from "./recent-misses.ts";
import type { RecentValues } from "./recent-values.ts";

/** One name of a read under way. `isSpoilt`: it was written meanwhile. */
export interface Asked {
  readonly name: string;
  isSpoilt: boolean;
}

export class ReadCache<Value> {
  readonly #values: RecentValues<Value>;
  readonly #asked = new BusyMap<string, Asked>();
  #misses: RecentMisses | undefined;

  constructor(values: RecentValues<Value>) {
    this.#values = values;
  }

  recall(name: string): Value | undefined {
    return this.#values.get(name);
  }

  /** For `endRead`; undefined if the name is not hot, or another read of it is under way, which notes it. */
  beginRead(name: string): Asked | undefined {
    if (this.#asked.get(name) !== undefined) return undefined;
    if (this.#values.isFull && !(this.#misses ??= new RecentMisses()).isRepeated(name)) return undefined;
    const asked = { name, isSpoilt: false };
    this.#asked.set(name, asked);
    return asked;
  }

  /** Without a value nothing is noted. */
  endRead({ name, isSpoilt }: Asked, value: Value | undefined): void {
    this.#asked.delete(name);
    if (!isSpoilt && value !== undefined) this.#values.set(name, value);
  }

  /** The name is written. If it is known, `replace` makes the new value; undefined: it is forgotten. */
  written(name: string, replace?: (before: Value) => Value | undefined): void {
    const asked = this.#asked.get(name);
    if (asked !== undefined) asked.isSpoilt = true;
    const before = this.#values.get(name);
    if (before === undefined) return;
    const after = replace?.(before);
    if (after === undefined) this.#values.delete(name);
    else if (after !== before) this.#values.set(name, after);
  }

  forgetAll(): void {
    for (const [, asked] of this.#asked) asked.isSpoilt = true;
    this.#values.clear();
  }

  /** Any name from `first` on and before `beyond` may be written. */
  writtenBetween(first: string, beyond: string): void {
    for (const [, asked] of this.#asked) asked.isSpoilt = true;
    this.#values.deleteBetween(first, beyond);
  }
}
