// The token buckets for table capacity that all routers share, at the leader of the control plane (the "global
// admission control" of the DynamoDB paper of 2022). Each table and index has a bucket that fills at its limit. Routers
// lease from it: all they want while there is enough, and otherwise in proportion to their demand.
//
// Nothing is stored. A new leader begins with empty buckets, so a table loses its burst capacity but never exceeds its
// limit. A router's lease is lost when it dies, which is at most half a second's share.
import { leasePeriodMs, type LeaseRequest, type Grants } from "./lease.ts";
import type { Direction } from "./partition-meter.ts";
import type { TableLimit } from "./table-limit.ts";

interface Bucket {
  level: number;
  filledAt: number;
  readonly madeAt: number;
  /** The units used, by minute number. */
  readonly usedByMinute: Map<number, number>;
  readonly wantedByRouter: Map<string, { readonly wanted: number; readonly at: number }>;
}

/** The factor by which traffic may grow from one lease to the next without throttling, while there is capacity. */
const headroom = 4;
/** A router that has not leased for this long has no share of the capacity. */
const silentAfterMs = 3 * leasePeriodMs;
const minuteMs = 60_000;
const minutesKept = 15;
/** A bucket without a lease for this long is dropped; its table may be deleted. */
const forgottenAfterMs = 86_400_000;

export class TokenBuckets {
  readonly #buckets = new Map<string, Bucket>();

  /** Grants a router's lease requests. `limitOf` returns undefined for a deleted table. */
  lease(
    router: string, leaseRequests: readonly LeaseRequest[],
    limitOf: (lease: LeaseRequest) => TableLimit | undefined, now: number,
  ): Grants {
    this.#forget(now);
    return leaseRequests.map((lease) => {
      const limit = limitOf(lease);
      return limit === undefined ? 0 : this.#grant(router, lease, limit, now);
    });
  }

  /**
   * Returns the units per second in each of the last 15 whole minutes, the newest last; undefined for one without
   * traffic.
   */
  traffic(owner: number, direction: Direction, now: number): readonly (number | undefined)[] {
    const used = this.#buckets.get(`${owner}/${direction}`)?.usedByMinute;
    const minute = Math.floor(now / minuteMs);
    return Array.from({ length: minutesKept }, (_, position) => {
      const units = used?.get(minute - minutesKept + position);
      return units === undefined ? undefined : units / 60;
    });
  }

  /** Drops all buckets, when a leadership begins. */
  clear(): void {
    this.#buckets.clear();
  }

  #grant(
    router: string, { owner, direction, left, used, wanted }: LeaseRequest,
    { unitsPerSecond, savedSeconds }: TableLimit,
    now: number,
  ): number {
    const name = `${owner}/${direction}`;
    const known = this.#buckets.get(name);
    const bucket: Bucket = known
      ?? { level: 0, filledAt: now - leasePeriodMs, madeAt: now, wantedByRouter: new Map(), usedByMinute: new Map() };
    this.#buckets.set(name, bucket);
    const filled = bucket.level + (unitsPerSecond * (now - bucket.filledAt)) / 1000;
    // A router's deficit from before this bucket existed is forgiven.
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
    // An equal share of the next period's refill is available for unexpected requests.
    const equal = (unitsPerSecond * leasePeriodMs) / 1000 / bucket.wantedByRouter.size;
    const share = Math.max(bucket.level * part, equal / 10);
    // The first router to lease from a new bucket seems to be alone and gets all of it. The others get an advance.
    const advance = now - bucket.madeAt < leasePeriodMs ? Math.min(equal, Math.max(headroom * wanted, equal / 10)) : 0;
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
