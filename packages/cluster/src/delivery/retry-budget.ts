// Limits the attempts that follow a timeout. The earlier attempt may still be running, so such a retry can multiply the
// load of a cluster that is merely slow. Each takes tokens from the bucket of the node to which it goes. A retry that
// was needed returns them, so a failover can move any number of requests.
import type { Clock } from "@azimuth/foundation/clock.ts";

const tokensMax = 100;
const tokensPerSecond = 5;
const bytesPerToken = 16 << 10;

/** Returns the cost of retrying a read of this size. A full bucket allows two of the largest. */
export function tokensFor(bytes: number): number {
  return Math.min(tokensMax / 2, 1 + Math.floor(bytes / bytesPerToken));
}

interface Bucket {
  tokens: number;
  filledAt: number;
}

export class RetryBudget {
  readonly #clock: Clock;
  readonly #bucketByNode = new Map<number, Bucket>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes tokens, or returns false if there are too few. */
  take(node: number, tokens: number): boolean {
    const bucket = this.#bucketOf(node);
    if (bucket.tokens < tokens) return false;
    bucket.tokens -= tokens;
    return true;
  }

  refund(node: number, tokens: number): void {
    this.#bucketOf(node).tokens += tokens;
  }

  #bucketOf(node: number): Bucket {
    const now = this.#clock.now();
    const bucket = this.#bucketByNode.get(node) ?? { tokens: tokensMax, filledAt: now };
    bucket.tokens = Math.min(tokensMax, bucket.tokens + (tokensPerSecond * (now - bucket.filledAt)) / 1000);
    bucket.filledAt = now;
    this.#bucketByNode.set(node, bucket);
    return bucket;
  }
}
