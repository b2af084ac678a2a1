// The units that a table or index consumed in one direction, by minute. Auto scaling follows the recent minutes, and an
// on-demand table gets partitions for its previous peak (partition-count.ts).
import type { CapacityRules } from "./capacity-rules.ts";

export type HistoryRules = Pick<CapacityRules, "peakMinutes" | "scalingDelayMinutes">;

const minuteMs = 60_000;
const recentMinutes = 15;

export class TrafficHistory {
  readonly #peakMinutes: number;
  readonly #delayMinutes: number;
  readonly #usedByMinute = new Map<number, number>();
  #peak = 0;

  constructor({ peakMinutes, scalingDelayMinutes }: HistoryRules) {
    this.#delayMinutes = scalingDelayMinutes;
    this.#peakMinutes = peakMinutes;
  }

  add(units: number, now: number): void {
    const minute = Math.floor(now / minuteMs);
    if (units > 0) this.#usedByMinute.set(minute, (this.#usedByMinute.get(minute) ?? 0) + units);
    this.#age(minute);
  }

  /**
   * Returns the units per second in each whole minute on which auto scaling acts now, the newest last. A minute without
   * traffic has 0, or undefined if it began before `observedSince`.
   */
  recent(now: number, observedSince: number): readonly (number | undefined)[] {
    const first = Math.floor(now / minuteMs) - this.#delayMinutes - recentMinutes;
    return Array.from({ length: recentMinutes }, (_, position) => {
      const units = this.#usedByMinute.get(first + position);
      if (units !== undefined) return units / 60;
      return (first + position) * minuteMs >= observedSince ? 0 : undefined;
    });
  }

  /** Returns the units per second of the busiest minute that began at least `peakMinutes` ago. */
  previousPeak(now: number): number {
    this.#age(Math.floor(now / minuteMs));
    return this.#peak;
  }

  #age(current: number): void {
    for (const [minute, units] of this.#usedByMinute) {
      if (minute > current - this.#peakMinutes) return;
      this.#peak = Math.max(this.#peak, units / 60);
      if (minute < current - this.#delayMinutes - recentMinutes) this.#usedByMinute.delete(minute);
    }
  }
}
