// Limits the attempts that follow a timeout. The earlier attempt may still be running, so such a retry can multiply the
// load of a cluster that is merely slow. Each takes tokens from the bucket of its node and table, so that a failed
// table uses up no other's. A retry that was needed returns them, so a failover can move any number of requests.
import type { Clock } from "@azimuth/foundation/clock.ts";

const tokensMax = 100;
const tokensPerSecond = 5;
/** Deleted tables leave their buckets behind. */
const bucketsMax = 10_000;
const bytesPerToken = 16 << 10;

/** Returns the cost of retrying a read of this size. A full bucket allows two of the largest. */
export function tokensFor(bytes: number): number {
  return Math.min(tokensMax / 2, 1 + Math.floor(bytes / bytesPerToken));
}

interface Target {
  readonly node: number;
  readonly tableId: number;
}

interface Bucket {
  tokens: number;
  filledAt: number;
}

export class RetryBudget {
  readonly #clock: Clock;
  readonly #bucketByTarget = new Map<string, Bucket>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes tokens, or returns false if there are too few. */
  take(target: Target, tokens: number): boolean {
    const bucket = this.#bucketOf(target);
    if (bucket.tokens < tokens) return false;
    bucket.tokens -= tokens;
    return true;
  }

  refund(target: Target, tokens: number): void {
    this.#bucketOf(target).tokens += tokens;
  }

  #bucketOf({ node, tableId }: Target): Bucket {
    const key = `${node} ${tableId}`;
    if (this.#bucketByTarget.size > bucketsMax) this.#bucketByTarget.clear();
    const now = this.#clock.now();
    const bucket = this.#bucketByTarget.get(key) ?? { tokens: tokensMax, filledAt: now };
    bucket.tokens = Math.min(tokensMax, bucket.tokens + (tokensPerSecond * (now - bucket.filledAt)) / 1000);
    bucket.filledAt = now;
    this.#bucketByTarget.set(key, bucket);
    return bucket;
  }
}
