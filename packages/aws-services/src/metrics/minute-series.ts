// This router's CloudWatch metrics, per minute for the last three hours, in memory. A series' tally (its accumulator)
// is created with its first value and closed with its minute, so unused series cost nothing.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { Tally, type Sample } from "./samples.ts";
import { nameOfSeries, type Dimensions } from "./series.ts";

export const minuteMs = 60_000;
const minutesKept = 180;
/** Enough for a thousand busy tables for three hours, in about 40 MB. Beyond it, the oldest minutes are dropped. */
const samplesMax = 400_000;

/** The samples of one minute, by series name (series.ts). */
export type Minute = ReadonlyMap<string, Sample>;

export class MinuteSeries {
  readonly #clock: Clock;
  /** The completed minutes, by minute number since 1970. */
  readonly #closed = new Map<number, Minute>();
  #samples = 0;
  #open = new Map<string, Tally>();
  #minute: number;
  #timer: Timer | undefined;
  readonly #listeners: ((closed: number) => void)[] = [];
  readonly #openListeners: ((series: string) => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#minute = minuteAt(clock.wallNow());
  }

  start(): void {
    this.#minute = minuteAt(this.#clock.wallNow());
    this.#waitForEnd();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** The number of the current minute. */
  get present(): number {
    return this.#minute;
  }

  /** Calls `listener` at the end of each minute. Tallies obtained before that call are no longer read. */
  onClose(listener: (closed: number) => void): void {
    this.#listeners.push(listener);
  }

  /** Calls `listener` when a series gets its tally for the current minute. */
  onOpen(listener: (series: string) => void): void {
    this.#openListeners.push(listener);
  }

  /** Returns a series' tally, which is valid until the current minute ends. `isSpread` adds a histogram. */
  tally(series: string, isSpread = false): Tally {
    let tally = this.#open.get(series);
    if (tally === undefined) {
      this.#open.set(series, (tally = new Tally(isSpread)));
      for (const listener of this.#openListeners) listener(series);
    }
    return tally;
  }

  /** Adds one value to each of the named metrics. */
  add(dimensions: Dimensions, values: Readonly<Record<string, number>>): void {
    for (const [metric, value] of Object.entries(values)) this.tally(nameOfSeries({ metric, dimensions })).add(value);
  }

  /** Returns the minutes from `first` to `last` that have data, including the current one so far. */
  minutes(first: number, last: number): ReadonlyMap<number, Minute> {
    const found = new Map([...this.#closed].filter(([minute]) => minute >= first && minute <= last));
    if (this.#open.size > 0 && this.#minute >= first && this.#minute <= last) found.set(this.#minute, this.#sampled());
    return found;
  }

  #sampled(): Minute {
    return new Map(Array.from(this.#open, ([series, tally]) => [series, tally.sample()]));
  }

  #waitForEnd(): void {
    const left = (this.#minute + 1) * minuteMs - this.#clock.wallNow();
    // A clock that was set back must not keep a minute open.
    this.#timer = this.#clock.after(Math.min(minuteMs, Math.max(1, left)), () => this.#close());
  }

  #close(): void {
    const closed = this.#minute;
    this.#minute = minuteAt(this.#clock.wallNow());
    if (this.#minute !== closed) {
      this.#keep(closed, this.#sampled());
      this.#open = new Map();
      for (const listener of this.#listeners) listener(closed);
    }
    this.#waitForEnd();
  }

  #keep(minute: number, samples: Minute): void {
    this.#samples += samples.size - (this.#closed.get(minute)?.size ?? 0);
    if (samples.size > 0) this.#closed.set(minute, samples);
    for (const [kept, { size }] of this.#closed) {
      if (kept > this.#minute - minutesKept && this.#samples <= samplesMax) continue;
      this.#closed.delete(kept);
      this.#samples -= size;
    }
  }
}

export function minuteAt(milliseconds: number): number {
  return Math.floor(milliseconds / minuteMs);
}
