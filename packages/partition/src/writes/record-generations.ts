// Decides to which generation (age group) an idempotency record (the stored outcome of a write) belongs, and when a
// generation is so old that no retry needs its records any more. Generations are numbers that grow along the log for as
// long as any is kept; a new one begins when the newest has lasted long enough, and one is dropped when its last record
// is old enough. The child of a split begins with those of its parent; from then on each has its own, since no key is
// in both.
//
// Each replica measures the age of a generation by its own monotonic clock, from when it proposed or applied the record
// or loaded the state that holds it. That is never before the record was made. So no record is deleted too early,
// whatever wall clocks do and whichever replica leads; after a restart or a change of leader some stay a little longer.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { recordsKeptMs } from "@azimuth/rpc/request-timeouts.ts";
import { generationLastsMs } from "../limits.ts";

interface Times {
  /** When this replica first saw the generation. */
  readonly began: number;
  /** When this replica last saw a record of the generation. */
  last: number;
}

export class RecordGenerations {
  readonly #clock: Pick<Clock, "now">;
  readonly #times = new Map<number, Times>();

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  /** All generations that may hold records for retries, including those that are only proposed. */
  get known(): Iterable<number> {
    return this.#times.keys();
  }

  /** Starts over with the generations of a newly loaded state. */
  reset(generations: readonly number[]): void {
    this.#times.clear();
    for (const generation of generations) this.note(generation);
  }

  /** Notes that a record of this generation was proposed or applied. */
  note(generation: number): void {
    const now = this.#clock.now();
    const times = this.#times.get(generation);
    if (times === undefined) this.#times.set(generation, { began: now, last: now });
    else times.last = now;
  }

  /** Returns the generation for a new record. */
  current(): number {
    let newest = 0;
    for (const generation of this.#times.keys()) newest = Math.max(newest, generation);
    const began = this.#times.get(newest)?.began;
    return began !== undefined && this.#clock.now() - began < generationLastsMs ? newest : newest + 1;
  }

  /** Returns the last of the ascending `generations` that may be dropped with all before it, or undefined. */
  expired(generations: readonly number[]): number | undefined {
    const latest = this.#clock.now() - recordsKeptMs;
    let through: number | undefined;
    for (const generation of generations) {
      const last = this.#times.get(generation)?.last;
      if (last === undefined || last > latest) break;
      through = generation;
    }
    return through;
  }

  forgetThrough(generation: number): void {
    for (const each of this.#times.keys()) if (each <= generation) this.#times.delete(each);
  }
}
