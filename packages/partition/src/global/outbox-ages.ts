// The ages of the changes in a partition's outbox. A leader measures those that it queued itself with the monotonic
// clock, so that a jump of the wall clock neither hides a backlog nor invents one. For the others it uses the
// wall-clock time in their records. An age may be too high by the interval between two samples.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { outboxSampleMs, outboxSamplesMax } from "../limits.ts";

export class OutboxAges {
  readonly #clock: Clock;
  /** Sequence numbers in ascending order, each with the time at which it was queued. */
  #samples: { readonly sequence: number; readonly at: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes that this replica, as the leader, has queued a change. */
  note(sequence: number): void {
    const at = this.#clock.now();
    if (at - (this.#samples.at(-1)?.at ?? -Infinity) < outboxSampleMs) return;
    if (this.#samples.length >= outboxSamplesMax) this.#samples = this.#samples.filter((_, place) => place % 2 === 0);
    this.#samples.push({ sequence, at });
  }

  ageOf(sequence: number, writtenAt: number): number {
    const sample = this.#samples[this.#placeOf(sequence)];
    return sample === undefined ? Math.max(0, this.#clock.wallNow() - writtenAt) : this.#clock.now() - sample.at;
  }

  forgetThrough(sequence: number): void {
    this.#samples.splice(0, Math.max(0, this.#placeOf(sequence + 1)));
  }

  clear(): void {
    this.#samples = [];
  }

  /** Returns the place of the last sample that is not after a change; -1 if there is none. */
  #placeOf(sequence: number): number {
    let [low, high] = [0, this.#samples.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#samples[middle]!.sequence <= sequence) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}
