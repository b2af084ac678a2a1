// A sliding window of one kind of delay, with one value for each period of the health monitor. It is read by rank, so
// that a single long delay, such as a garbage collection, has no effect.

export const windowPeriods = 12;
/** The number of periods in which a delay must occur to count as lasting, and as repeated. */
const lastingPeriods = 4;
const repeatedPeriods = 2;

export class RecentDelays {
  readonly #values = new Float64Array(windowPeriods);
  #next = 0;
  /** The longest delay of the current period so far. */
  currentMs = 0;
  /** The delay that was reached in a third of the periods. */
  lastingMs = 0;
  /** The delay that was reached in two periods, or in the latest. It rises before `lastingMs`, and falls after it. */
  recentMs = 0;
  /** The delay that was reached in two periods. */
  repeatedMs = 0;

  note(delayMs: number): void {
    if (delayMs > this.currentMs) this.currentMs = delayMs;
  }

  endPeriod(): void {
    this.#values[this.#next] = this.currentMs;
    this.#next = (this.#next + 1) % windowPeriods;
    sorted.set(this.#values);
    sorted.sort();
    this.lastingMs = sorted[windowPeriods - lastingPeriods] as number;
    this.repeatedMs = sorted[windowPeriods - repeatedPeriods] as number;
    this.recentMs = Math.max(this.repeatedMs, this.currentMs);
    this.currentMs = 0;
  }
}

/** A buffer that all windows share, because a large cluster has thousands of them. */
const sorted = new Float64Array(windowPeriods);

/** Returns the lower median, or 0 if there are no values. Of two links, that is the faster one. */
export function lowerMedian(values: readonly number[]): number {
  return values.toSorted((left, right) => left - right)[(values.length - 1) >> 1] ?? 0;
}

/** A delay is much longer than another if it exceeds this multiple of it by this margin. */
const slowFactor = 3;
const marginMs = 20;

export function isMuchLonger(ms: number, otherMs: number): boolean {
  return ms > slowFactor * otherMs + marginMs;
}
