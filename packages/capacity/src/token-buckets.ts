// Keeps the capacity of tables that all routers share, at the leader of the control plane (the "global admission
// control" of the DynamoDB paper of 2022). Each table and index has a bucket that fills at its limit. Routers draw from
// it: all they want while there is enough, else each in proportion to what it wants.
//
// Nothing of it is stored. A new leader begins with empty buckets, so a table loses what it had saved up, but never
// gets more than its limit. What a router had in hand when it died is lost, which is half a second's part at most.
import { drawPeriodMs, type Draw, type Grants } from "./draw.ts";
import type { Direction } from "./partition-meter.ts";
import type { TableLimit } from "./table-limit.ts";

interface Bucket {
  level: number;
  filledAt: number;
  readonly madeAt: number;
  /** Units by the number of the minute. */
  readonly usedByMinute: Map<number, number>;
  readonly wantedByRouter: Map<string, { readonly wanted: number; readonly at: number }>;
}

/** Traffic may grow by as much from one draw to the next without a refusal, while there is enough. */
const headroom = 4;
/** A router that has not drawn for so long has no part in the capacity. */
const silentAfterMs = 3 * drawPeriodMs;
const minuteMs = 60_000;
const minutesKept = 15;
/** A bucket that nobody has drawn from for so long may be of a table that is gone. */
const forgottenAfterMs = 86_400_000;

export class TokenBuckets {
  readonly #buckets = new Map<string, Bucket>();

  /** `limitOf`: undefined for a table that is gone. */
  draw(
    router: string, draws: readonly Draw[], limitOf: (draw: Draw) => TableLimit | undefined, now: number,
  ): Grants {
    this.#forget(now);
    return draws.map((draw) => {
      const limit = limitOf(draw);
      return limit === undefined ? 0 : this.#grant(router, draw, limit, now);
    });
  }

  /** Units per second in each of the last 15 whole minutes, the newest last; undefined for one without traffic. */
  traffic(owner: number, direction: Direction, now: number): readonly (number | undefined)[] {
    const used = this.#buckets.get(`${owner}/${direction}`)?.usedByMinute;
    const minute = Math.floor(now / minuteMs);
    return Array.from({ length: minutesKept }, (_, position) => {
      const units = used?.get(minute - minutesKept + position);
      return units === undefined ? undefined : units / 60;
    });
  }

  /** The buckets at the beginning of a leadership. */
  clear(): void {
    this.#buckets.clear();
  }

  #grant(
    router: string, { owner, direction, left, used, wanted }: Draw, { unitsPerSecond, savedSeconds }: TableLimit,
    now: number,
  ): number {
    const name = `${owner}/${direction}`;
    const known = this.#buckets.get(name);
    const bucket: Bucket = known
      ?? { level: 0, filledAt: now - drawPeriodMs, madeAt: now, wantedByRouter: new Map(), usedByMinute: new Map() };
    this.#buckets.set(name, bucket);
    const filled = bucket.level + (unitsPerSecond * (now - bucket.filledAt)) / 1000;
    // What routers owe from before this keeper's time is not asked back.
    bucket.level = Math.min(unitsPerSecond * savedSeconds, filled) + (known === undefined ? 0 : left);
    bucket.filledAt = now;
    const minute = Math.floor(now / minuteMs);
    if (used > 0) bucket.usedByMinute.set(minute, (bucket.usedByMinute.get(minute) ?? 0) + used);
    for (const old of bucket.usedByMinute.keys()) if (old < minute - minutesKept) bucket.usedByMinute.delete(old);
    bucket.wantedByRouter.set(router, { wanted, at: now });
    let wantedByAll = 0;
    for (const [other, request] of bucket.wantedByRouter) {
      if (now - request.at > silentAfterMs) bucket.wantedByRouter.delete(other);
      else wantedByAll += request.wanted;
    }
    const part = wantedByAll === 0 ? 1 / bucket.wantedByRouter.size : wanted / wantedByAll;
    // An equal part of what comes in until the next draw is there for requests that nobody expects.
    const equal = (unitsPerSecond * drawPeriodMs) / 1000 / bucket.wantedByRouter.size;
    const share = Math.max(bucket.level * part, equal / 10);
    // The first router to draw from a new bucket seems to be alone and gets all of it. The others get an advance.
    const advance = now - bucket.madeAt < drawPeriodMs ? Math.min(equal, Math.max(headroom * wanted, equal / 10)) : 0;
    const granted = Math.max(advance, Math.min(bucket.level, Math.max(headroom * wanted, equal), share));
    bucket.level -= granted;
    return granted;
  }

  #forget(now: number): void {
    for (const [name, { filledAt }] of this.#buckets) {
      if (now - filledAt > forgottenAfterMs) this.#buckets.delete(name);
    }
  }
}
