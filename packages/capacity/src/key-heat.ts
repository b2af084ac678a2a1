// Finds where to split a hot partition: at the token (partition key hash) that divides the traffic, which is seldom the
// middle of the range. It samples the tokens of requests, weighted by their cost.
//
// A partition is not split while most of its traffic is for one token: for one hot item, or for one partition key with
// rising sort keys. A split would give one half all of it.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";

export interface HeatDeps {
  readonly clock: Pick<Clock, "now">;
  readonly random: Random;
  /** How long a partition is observed before it counts as hot. */
  readonly heatWindowMs: number;
}

/** The approximate number of tokens sampled in a window under full load. */
const samplesPerWindow = 400;
/** Sampling stops here under heavier load, which only a partition without an enforced limit has. */
const samplesMax = 4 * samplesPerWindow;
/** The share of full load from which a partition counts as hot. */
const busyFrom = 0.8;
/** The minimum share of the traffic for each half. */
const shareMin = 0.1;

export class KeyHeat {
  /** The length of the last complete window, and its average load, where 1 is the limit. */
  lastWindow = { seconds: 0, load: 0 };
  readonly #deps: HeatDeps;
  #beganAt: number;
  /** The load in the current window, in seconds of full load. */
  #load = 0;
  #tokens: string[] = [];
  /** Load until the next sample. */
  #untilSample = 0;
  #splitAt: string | undefined;

  constructor(deps: HeatDeps) {
    this.#deps = deps;
    this.#beganAt = deps.clock.now();
  }

  note(token: string, load: number): void {
    this.#rotateWindow();
    this.#load += load;
    this.#untilSample -= load;
    while (this.#untilSample < 0 && this.#tokens.length < samplesMax) {
      this.#tokens.push(token);
      // A random interval keeps clients that cycle through a few keys from always being sampled at the same one.
      this.#untilSample += 2 * this.#deps.random.next() * this.#sampleEvery();
    }
  }

  splitAt(): string | undefined {
    this.#rotateWindow();
    return this.#splitAt;
  }

  #sampleEvery(): number {
    return this.#deps.heatWindowMs / 1000 / samplesPerWindow;
  }

  #rotateWindow(): void {
    const { clock, heatWindowMs } = this.#deps;
    const now = clock.now();
    const elapsed = now - this.#beganAt;
    if (elapsed < heatWindowMs) return;
    this.#splitAt = this.#load >= busyFrom * (elapsed / 1000) ? dividingToken(this.#tokens) : undefined;
    this.lastWindow = { seconds: Math.round(elapsed / 1000), load: this.#load / (elapsed / 1000) };
    this.#beganAt = now;
    this.#load = 0;
    this.#untilSample = 0;
    this.#tokens = [];
  }
}

/** Returns the token nearest the median of `tokens`; undefined if none leaves enough on both sides. */
export function dividingToken(tokens: readonly string[]): string | undefined {
  const sorted = tokens.toSorted();
  let best: string | undefined;
  let bestShare = shareMin;
  for (let before = 1; before < sorted.length; before++) {
    if (sorted[before] === sorted[before - 1]) continue;
    const share = Math.min(before, sorted.length - before) / sorted.length;
    if (share < bestShare || (share === bestShare && best !== undefined)) continue;
    bestShare = share;
    best = sorted[before];
  }
  return best;
}
