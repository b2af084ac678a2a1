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

export interface Turn {
  /** Releases the permit early, because the request is waiting to be retried and puts no load on the cluster. */
  readonly onRetry: () => void;
  end(): void;
}

export interface RequestQueueLimits {
  readonly name: string;
  /** Returns a request's share of the concurrency limit. */
  weigh(bytes: number): number;
  readonly concurrencyAtFirst: number;
  readonly concurrencyMin: number;
  readonly concurrencyMax: number;
  /** The additive increase of the limit per round trip, that is, per full limit's worth of fast responses. */
  readonly growBy: number;
  /** Returns the latency above which a response signals overload. */
  slowMs(bytes: number): number;
  /** The maximum total size of the queued requests, in bytes. */
  readonly lineBytesMax: number;
}

export interface RequestQueueDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly waiting: BoundGauge;
}

const shrinkBy = 0.75;
const tellPeriodMs = 5000;

interface Waiting {
  readonly bytes: number;
  /** The total weight of the queue when this request joined it, including its own. */
  readonly weight: number;
  readonly since: number;
  readonly admit: (turn: Turn) => void;
  readonly refuse: (refusal: DynamoDbException) => void;
}

export class RequestQueue {
  readonly #deps: RequestQueueDeps;
  readonly #limits: RequestQueueLimits;
  readonly #waitMsMax: number;
  readonly #line: Waiting[] = [];
  #lineBytes = 0;
  #lineWeight = 0;
  #room: number;
  #underWay = 0;
  /** When the concurrency limit was last lowered. The latency of earlier requests is ignored. */
  #shrunkAt = -Infinity;
  /** The wait per unit of weight of the request that last left the queue; it predicts the wait of new ones. */
  #msPerWeight = 0;
  #impatience: Timer | undefined;
  #refused = 0;
  #toldAt = -Infinity;

  constructor(deps: RequestQueueDeps, limits: RequestQueueLimits, waitMsMax: number) {
    this.#deps = deps;
    this.#limits = limits;
    this.#waitMsMax = waitMsMax;
    this.#room = limits.concurrencyAtFirst;
  }

  async enter(bytes: number): Promise<Turn> {
    const isNext = this.#line.length === 0;
    if (isNext && this.#hasRoomFor(bytes)) return this.#begin(bytes);
    const { weigh, lineBytesMax } = this.#limits;
    const weight = this.#lineWeight + weigh(bytes);
    const isTooLong = weight * this.#msPerWeight > this.#waitMsMax || this.#lineBytes + bytes > lineBytesMax;
    if (!isNext && isTooLong) throw this.#refusal();
    return new Promise((admit, refuse) => {
      this.#line.push({ bytes, weight, since: this.#deps.clock.now(), admit, refuse });
      this.#lineBytes += bytes;
      this.#lineWeight = weight;
      this.#lineChanged();
    });
  }

  /** Returns whether the request fits. With nothing in flight, a request of any weight does. */
  #hasRoomFor(bytes: number): boolean {
    return this.#underWay === 0 || this.#underWay + this.#limits.weigh(bytes) <= this.#room;
  }

  #begin(bytes: number): Turn {
    const { clock } = this.#deps;
    const weight = this.#limits.weigh(bytes);
    const began = clock.now();
    let isUnderWay = true;
    this.#underWay += weight;
    const leave = (): void => {
      if (!isUnderWay) return;
      isUnderWay = false;
      this.#underWay -= weight;
      assert(this.#underWay >= 0, "more requests have ended than begun");
      this.#adapt(began, weight, clock.now() - began > this.#limits.slowMs(bytes));
      this.#admitNext();
    };
    return { onRetry: leave, end: leave };
  }

  #adapt(began: number, weight: number, isSlow: boolean): void {
    const { concurrencyMin, concurrencyMax, growBy } = this.#limits;
    if (!isSlow) {
      if (this.#line.length > 0) this.#room = Math.min(concurrencyMax, this.#room + (growBy * weight) / this.#room);
    } else if (began >= this.#shrunkAt) {
      this.#shrunkAt = this.#deps.clock.now();
      this.#room = Math.max(concurrencyMin, this.#room * shrinkBy);
    }
  }

  #admitNext(): void {
    for (let next = this.#line[0]; next !== undefined && this.#hasRoomFor(next.bytes); next = this.#line[0]) {
      const waitedMs = this.#leaveLine(next);
      if (waitedMs >= this.#limits.slowMs(0)) this.#tell(waitedMs);
      next.admit(this.#begin(next.bytes));
    }
  }

  /** Removes the first request from the queue, and returns how long it waited. */
  #leaveLine(first: Waiting): number {
    const waitedMs = this.#deps.clock.now() - first.since;
    this.#line.shift();
    this.#lineBytes -= first.bytes;
    this.#lineWeight -= this.#limits.weigh(first.bytes);
    this.#msPerWeight = waitedMs / first.weight;
    this.#lineChanged();
    return waitedMs;
  }

  #lineChanged(): void {
    const { clock, waiting } = this.#deps;
    waiting.set(this.#line.length);
    const [first] = this.#line;
    if (first === undefined) {
      this.#impatience?.cancel();
      this.#impatience = undefined;
      return;
    }
    const leftMs = Math.max(1, first.since + this.#waitMsMax - clock.now());
    this.#impatience ??= clock.after(leftMs, () => this.#refuseLate());
  }

  /** Rejects the requests that have waited too long, because the queue moved more slowly than predicted. */
  #refuseLate(): void {
    this.#impatience = undefined;
    const before = this.#deps.clock.now() - this.#waitMsMax;
    for (let first = this.#line[0]; first !== undefined && first.since <= before; first = this.#line[0]) {
      this.#leaveLine(first);
      first.refuse(this.#refusal());
    }
    this.#lineChanged();
  }

  #refusal(): DynamoDbException {
    probe("a request was refused for want of room");
    this.#refused++;
    this.#tell(Math.round(this.#lineWeight * this.#msPerWeight));
    return new DynamoDbException(
      "ThrottlingException",
      `More ${this.#limits.name} come than the cluster can answer: ${this.#line.length} wait for their turn. ` +
        "Please try again shortly.",
    );
  }

  /** Logs a warning about the overload, at most once per period. */
  #tell(waitMs: number): void {
    const now = this.#deps.clock.now();
    if (now - this.#toldAt < tellPeriodMs) return;
    this.#toldAt = now;
    this.#deps.log.warn(`overloaded: ${this.#limits.name} wait for their turn`, {
      waiting: this.#line.length, waitMs: Math.round(waitMs), underWay: this.#underWay,
      room: Math.floor(this.#room), refused: this.#refused,
    });
    this.#refused = 0;
  }
}
