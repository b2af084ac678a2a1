// Counts the events in a period in logarithmic time.
import type { Period } from "../record/run-record.ts";

/** A sorted list of times. */
export class Times {
  readonly #times: Float64Array;

  constructor(times: readonly number[]) {
    this.#times = Float64Array.from(times).sort();
  }

  countUntil(time: number): number {
    let [low, high] = [0, this.#times.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#times[middle] as number) <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  countIn({ began, ended }: Period): number {
    return this.countUntil(ended) - this.countUntil(began);
  }
}
