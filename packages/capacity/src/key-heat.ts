// Finds where to split a partition that is too busy: at the token that divides the traffic, which is seldom the middle
// of the range. It looks at a sample of the tokens that requests were for, each as likely to be in it as it was costly.
//
// A partition is left as it is while most of its traffic is for one token: for one hot item, or for one partition key
// whose sort keys rise. A split would give one half all of it.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";

export interface HeatDeps {
  readonly clock: Pick<Clock, "now">;
  readonly random: Random;
  /** How long a partition is watched before it is found too busy. */
  readonly heatWindowMs: number;
}

/** About as many tokens are kept of a window under full load. */
const samplesPerWindow = 400;
/** Under heavier load, which only a partition without an enforced limit has, the later traffic is left out. */
const samplesMax = 4 * samplesPerWindow;
/** Part of the full load from which on a partition is too busy. */
const busyFrom = 0.8;
/** Part of the traffic that each half must have. */
const shareMin = 0.1;

export class KeyHeat {
  readonly #deps: HeatDeps;
  #beganAt: number;
  /** Of the present window, in seconds of full load. */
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
    this.#turnWindow();
    this.#load += load;
    this.#untilSample -= load;
    while (this.#untilSample < 0 && this.#tokens.length < samplesMax) {
      this.#tokens.push(token);
      // Chance keeps clients that take turns on a few keys from being sampled at one of them.
      this.#untilSample += 2 * this.#deps.random.next() * this.#sampleEvery();
    }
  }

  splitAt(): string | undefined {
    this.#turnWindow();
    return this.#splitAt;
  }

  #sampleEvery(): number {
    return this.#deps.heatWindowMs / 1000 / samplesPerWindow;
  }

  #turnWindow(): void {
    const { clock, heatWindowMs } = this.#deps;
    const now = clock.now();
    const elapsed = now - this.#beganAt;
    if (elapsed < heatWindowMs) return;
    this.#splitAt = this.#load >= busyFrom * (elapsed / 1000) ? dividingToken(this.#tokens) : undefined;
    this.#beganAt = now;
    this.#load = 0;
    this.#untilSample = 0;
    this.#tokens = [];
  }
}

/** The token before which about half of `tokens` are; undefined when no token leaves enough on both sides. */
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
