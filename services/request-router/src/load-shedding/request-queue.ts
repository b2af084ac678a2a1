// One queue of requests that wait for their turn, with a limit (the room) on those under way (load-shedder.ts).
//
// The room adapts like TCP's window: a slow answer makes it smaller, and quick ones make it larger while requests
// wait. A request that meets an obstacle, such as a partition without a leader, gives up its room, because it costs
// no node any work and must not keep others from partitions that work.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { BoundGauge } from "@azimuth/foundation/metrics.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

export interface Turn {
  /** The request has met an obstacle and does not burden the cluster any more. */
  readonly onRetry: () => void;
  end(): void;
}

export interface RequestQueueLimits {
  readonly name: string;
  /** What a request takes of the room. */
  weigh(bytes: number): number;
  readonly concurrencyAtFirst: number;
  readonly concurrencyMin: number;
  readonly concurrencyMax: number;
  /** Divided by the room, for each quick answer: as much in the time in which all that is under way is answered. */
  readonly growBy: number;
  /** An answer that takes longer is a sign that too much is under way. */
  slowMs(bytes: number): number;
  /** Bytes of the requests in the line. */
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
  /** Of itself and of those before it when it joined the line. */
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
  /** What has begun before then says nothing of the room there is now. */
  #shrunkAt = -Infinity;
  /** How fast the queue has moved for the request that has just left it. */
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

  /** One is always let through, whatever it weighs. */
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

  /** Returns how long it has waited. */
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

  /** The line did not move as fast as it seemed when they joined it. */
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

  /** Once in a while, for there are many. */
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
