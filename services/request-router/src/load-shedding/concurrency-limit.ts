// The limit on the total weight of one queue's requests in flight (decision 37). Latency alone hardly lowers it,
// because a distant node or a slow disk needs more requests in flight, not fewer. It falls when a node reports that
// requests wait there, and when responses are slow while this router is short of CPU time.

/** What a completed request shows. */
export interface LoadSample {
  readonly began: number;
  readonly ended: number;
  /** The longest time for which one of its commands waited at a node. */
  readonly queuedMs: number;
  /** The lateness of this router's timers. */
  readonly lagMs: number;
  readonly weight: number;
  readonly commands: number;
  /** The weight in flight, including this request's. */
  readonly inFlight: number;
}

const limitMin = 1;
const limitMax = 2048;
/** The share of the initial limit from which it grows again after an outage. */
const slowStartShare = 1 / 8;
const shrinkBy = 0.75;
/** The wait at a node above which the limit falls. It rises below half of this. */
const queuedMsMax = 100;
/** The lateness of its timers above which a router is short of CPU time. */
export const busyLagMs = 8;
/** The latency at which a busy router lowers the limit. */
const busyLatencyMs = 250;
/** The limit rises by this share of the weight of bytes, because heartbeats and small requests wait behind them. */
const byteGrowth = 0.25;

export interface LimitSettings {
  readonly initial: number;
  /** The latency at which even an idle router returns to the initial limit. */
  readonly slowMs: number;
}

export class ConcurrencyLimit {
  readonly #initial: number;
  readonly #slowMs: number;
  #value: number;
  /** When the limit was last lowered. Requests that began earlier do not show the effect of that. */
  #shrunkAt = -Infinity;

  constructor({ initial, slowMs }: LimitSettings) {
    this.#slowMs = slowMs;
    this.#initial = initial;
    this.#value = initial;
  }

  get value(): number {
    return this.#value;
  }

  reset(): void {
    this.#value = this.#initial;
  }

  lowerTo(weight: number): void {
    this.#value = Math.min(this.#value, Math.max(slowStartShare * this.#initial, weight));
  }

  /** Adapts to one response, because a request of several steps may take long to complete. */
  noteWait(sample: Pick<LoadSample, "began" | "ended" | "queuedMs" | "inFlight">): void {
    if (sample.queuedMs <= queuedMsMax) return;
    // The wait is proportional to the weight in flight, which may be far below the limit.
    const factor = Math.min(shrinkBy, queuedMsMax / sample.queuedMs);
    this.#shrink(sample, Math.max(limitMin, factor * Math.min(sample.inFlight, this.#value)));
  }

  /** Adapts to a completed request. */
  adapt(sample: LoadSample): void {
    const { queuedMs, inFlight, weight, commands } = sample;
    const latencyMs = sample.ended - sample.began;
    const isBusy = sample.lagMs > busyLagMs;
    const floor = isBusy ? this.#initial / 2 : this.#initial;
    const isSlow = latencyMs > (isBusy ? busyLatencyMs : this.#slowMs);
    if (isSlow && this.#value >= floor) return this.#shrink(sample, Math.max(floor, shrinkBy * this.#value));
    const isNeeded = 2 * inFlight > this.#value;
    if (!isNeeded || queuedMs > queuedMsMax / 2) return;
    const step = isBusy ? 1 : commands + byteGrowth * (weight - commands);
    this.#value = Math.min(limitMax, this.#value + step);
  }

  #shrink({ began, ended }: Pick<LoadSample, "began" | "ended">, value: number): void {
    if (began < this.#shrunkAt) return;
    this.#shrunkAt = ended;
    this.#value = value;
  }
}
