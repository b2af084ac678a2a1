// Detects that a partition is hot, and samples the keys of its requests, weighted by their cost. The samples of a hot
// window decide where it splits (heat-split.ts), which is seldom the middle of its range.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { splitForHeat, type HeatSample, type HeatSplit, type SplitScope } from "./heat-split.ts";

/**
 * An item's key below the table's prefix, as bytes or in hex; or only its token. A function stands for many requests,
 * and draws the key of one. It is called only for the samples of a hot window.
 */
export type HeatKey = Uint8Array | string | (() => string);

interface Sample {
  readonly key: Exclude<HeatKey, Uint8Array>;
  readonly isRange: boolean;
}

export interface HeatDeps {
  readonly clock: Pick<Clock, "now">;
  readonly random: Random;
  /** How long a partition is observed before it counts as hot. */
  readonly heatWindowMs: number;
}

/** The approximate number of keys sampled in a window under full load. */
const samplesPerWindow = 400;
/** The samples are thinned here under heavier load, which only a partition without an enforced limit has. */
const samplesMax = 4 * samplesPerWindow;
/** The share of full load from which a partition counts as hot. */
const busyFrom = 0.8;

export class KeyHeat {
  /** The length of the last complete window, and its average load, where 1 is the limit. */
  lastWindow = { seconds: 0, load: 0 };
  readonly #deps: HeatDeps;
  #beganAt: number;
  /** The load in the current window, in seconds of full load. */
  #load = 0;
  #samples: Sample[] = [];
  /** The factor by which the samples of this window were thinned. */
  #thinning = 1;
  /** Load until the next sample. */
  #untilSample = 0;
  /** The samples of the last window, if it was hot. */
  #hotSamples: readonly Sample[] = [];
  #split: HeatSplit | undefined;

  constructor(deps: HeatDeps) {
    this.#deps = deps;
    this.#beganAt = deps.clock.now();
  }

  get windowEndsAt(): number {
    return this.#beganAt + this.#deps.heatWindowMs;
  }

  note(key: HeatKey, load: number, isRange: boolean): void {
    this.#rotateWindow();
    this.#load += load;
    this.#untilSample -= load;
    if (this.#untilSample >= 0) return;
    const sample = { key: typeof key === "object" ? toHex(key) : key, isRange };
    while (this.#untilSample < 0) {
      if (this.#samples.push(sample) === samplesMax) {
        this.#samples = this.#samples.filter((_, place) => place % 2 === 0);
        this.#thinning *= 2;
      }
      // A random interval keeps clients that cycle through a few keys from always being sampled at the same one.
      this.#untilSample += 2 * this.#deps.random.next() * this.#sampleEvery();
    }
  }

  split(scope: SplitScope): HeatSplit | undefined {
    this.#rotateWindow();
    if (this.#hotSamples.length > 0) this.#split ??= splitForHeat(this.#hotSamples.map(drawn), scope);
    return this.#split;
  }

  #sampleEvery(): number {
    return (this.#thinning * this.#deps.heatWindowMs) / 1000 / samplesPerWindow;
  }

  #rotateWindow(): void {
    const { clock, heatWindowMs } = this.#deps;
    const now = clock.now();
    const elapsed = now - this.#beganAt;
    if (elapsed < heatWindowMs) return;
    this.#split = undefined;
    this.#hotSamples = this.#load >= busyFrom * (elapsed / 1000) ? this.#samples : [];
    this.lastWindow = { seconds: Math.round(elapsed / 1000), load: this.#load / (elapsed / 1000) };
    this.#beganAt = now;
    this.#load = 0;
    this.#untilSample = 0;
    this.#samples = [];
    this.#thinning = 1;
  }
}

function drawn({ key, isRange }: Sample): HeatSample {
  return { position: typeof key === "string" ? key : key(), isRange };
}
