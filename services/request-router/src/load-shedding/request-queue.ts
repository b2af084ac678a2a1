// One queue of the load shedder, with an adaptive limit on the requests in flight.
//
// The limit adapts like TCP's congestion window: a slow response lowers it, and fast responses raise it while requests
// are queued. A request that has to be retried, for example because its partition has no leader, releases its share of
// the limit: it puts no load on any node, and must not block requests to healthy partitions.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { BoundGauge } from "@azimuth/foundation/metrics.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

export interface Permit {
  /** Releases the permit early, because the request is waiting to be retried and puts no load on the cluster. */
  readonly onRetry: () => void;
  /** Releases the permit early, because the request is waiting for another region. The limit stays as it is. */
  readonly onRemoteWait: () => void;
  end(): void;
}

export interface RequestQueueLimits {
  readonly name: string;
  /** Returns a request's share of the concurrency limit. */
  weigh(bytes: number): number;
  readonly initialConcurrency: number;
  readonly concurrencyMin: number;
  readonly concurrencyMax: number;
  /** The additive increase of the limit per round trip, that is, per full limit's worth of fast responses. */
  readonly growBy: number;
  /** Returns the latency above which a response signals overload. */
  slowMs(bytes: number): number;
  /** The maximum total size of the queued requests, in bytes. */
  readonly queuedBytesMax: number;
}

export interface RequestQueueDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly waiting: BoundGauge;
}

const shrinkBy = 0.75;
const warningIntervalMs = 5000;

interface Waiting {
  readonly bytes: number;
  /** The total weight of the queue when this request joined it, including its own. */
  readonly weight: number;
  readonly since: number;
  readonly admit: (permit: Permit) => void;
  readonly reject: (rejection: DynamoDbException) => void;
}

export class RequestQueue {
  readonly #deps: RequestQueueDeps;
  readonly #limits: RequestQueueLimits;
  readonly #waitMsMax: number;
  readonly #queue: Waiting[] = [];
  #queuedBytes = 0;
  #queuedWeight = 0;
  #limit: number;
  #inFlight = 0;
  /** When the concurrency limit was last lowered. The latency of earlier requests is ignored. */
  #shrunkAt = -Infinity;
  /** The wait per unit of weight of the request that last left the queue; it predicts the wait of new ones. */
  #msPerWeight = 0;
  #timeout: Timer | undefined;
  #rejected = 0;
  #warnedAt = -Infinity;

  constructor(deps: RequestQueueDeps, limits: RequestQueueLimits, waitMsMax: number) {
    this.#deps = deps;
    this.#limits = limits;
    this.#waitMsMax = waitMsMax;
    this.#limit = limits.initialConcurrency;
  }

  async enter(bytes: number): Promise<Permit> {
    const isNext = this.#queue.length === 0;
    if (isNext && this.#fits(bytes)) return this.#begin(bytes);
    const { weigh, queuedBytesMax } = this.#limits;
    const weight = this.#queuedWeight + weigh(bytes);
    const isTooLong = weight * this.#msPerWeight > this.#waitMsMax || this.#queuedBytes + bytes > queuedBytesMax;
    if (!isNext && isTooLong) throw this.#rejection();
    return new Promise((admit, reject) => {
      this.#queue.push({ bytes, weight, since: this.#deps.clock.now(), admit, reject });
      this.#queuedBytes += bytes;
      this.#queuedWeight = weight;
      this.#queueChanged();
    });
  }

  /** Returns whether the request fits. With nothing in flight, a request of any weight does. */
  #fits(bytes: number): boolean {
    return this.#inFlight === 0 || this.#inFlight + this.#limits.weigh(bytes) <= this.#limit;
  }

  #begin(bytes: number): Permit {
    const { clock } = this.#deps;
    const weight = this.#limits.weigh(bytes);
    const began = clock.now();
    let isInFlight = true;
    this.#inFlight += weight;
    const release = (adapts: boolean): void => {
      if (!isInFlight) return;
      isInFlight = false;
      this.#inFlight -= weight;
      assert(this.#inFlight >= 0, "more requests have ended than begun");
      if (adapts) this.#adapt(began, weight, clock.now() - began > this.#limits.slowMs(bytes));
      this.#admitNext();
    };
    const leave = (): void => release(true);
    return { onRetry: leave, onRemoteWait: () => release(false), end: leave };
  }

  #adapt(began: number, weight: number, isSlow: boolean): void {
    const { concurrencyMin, concurrencyMax, growBy } = this.#limits;
    if (!isSlow) {
      if (this.#queue.length > 0) this.#limit = Math.min(concurrencyMax, this.#limit + (growBy * weight) / this.#limit);
    } else if (began >= this.#shrunkAt) {
      this.#shrunkAt = this.#deps.clock.now();
      this.#limit = Math.max(concurrencyMin, this.#limit * shrinkBy);
    }
  }

  #admitNext(): void {
    for (let next = this.#queue[0]; next !== undefined && this.#fits(next.bytes); next = this.#queue[0]) {
      const waitedMs = this.#dequeue(next);
      if (waitedMs >= this.#limits.slowMs(0)) this.#warn(waitedMs);
      next.admit(this.#begin(next.bytes));
    }
  }

  /** Removes the first request from the queue, and returns how long it waited. */
  #dequeue(first: Waiting): number {
    const waitedMs = this.#deps.clock.now() - first.since;
    this.#queue.shift();
    this.#queuedBytes -= first.bytes;
    this.#queuedWeight -= this.#limits.weigh(first.bytes);
    this.#msPerWeight = waitedMs / first.weight;
    this.#queueChanged();
    return waitedMs;
  }

  #queueChanged(): void {
    const { clock, waiting } = this.#deps;
    waiting.set(this.#queue.length);
    const [first] = this.#queue;
    if (first === undefined) {
      this.#timeout?.cancel();
      this.#timeout = undefined;
      return;
    }
    const leftMs = Math.max(1, first.since + this.#waitMsMax - clock.now());
    this.#timeout ??= clock.after(leftMs, () => this.#rejectExpired());
  }

  /** Rejects the requests that have waited too long, because the queue moved more slowly than predicted. */
  #rejectExpired(): void {
    this.#timeout = undefined;
    const before = this.#deps.clock.now() - this.#waitMsMax;
    for (let first = this.#queue[0]; first !== undefined && first.since <= before; first = this.#queue[0]) {
      this.#dequeue(first);
      first.reject(this.#rejection());
    }
    this.#queueChanged();
  }

  #rejection(): DynamoDbException {
    probe("the load shedder rejected a request");
    this.#rejected++;
    this.#warn(Math.round(this.#queuedWeight * this.#msPerWeight));
    return new DynamoDbException(
      "ThrottlingException",
      `More ${this.#limits.name} are arriving than the cluster can serve: ${this.#queue.length} are queued. ` +
        "Please try again shortly.",
    );
  }

  /** Logs a warning about the overload, at most once per period. */
  #warn(waitMs: number): void {
    const now = this.#deps.clock.now();
    if (now - this.#warnedAt < warningIntervalMs) return;
    this.#warnedAt = now;
    this.#deps.log.warn(`overloaded: ${this.#limits.name} are queued`, {
      waiting: this.#queue.length, waitMs: Math.round(waitMs), inFlight: this.#inFlight,
      limit: Math.floor(this.#limit), rejected: this.#rejected,
    });
    this.#rejected = 0;
  }
}
