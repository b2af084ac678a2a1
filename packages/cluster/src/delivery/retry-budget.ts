// Limits the attempts that follow a timeout. The earlier attempt may still be running, so such a retry can multiply the
// load of a cluster that is merely slow. Each takes a token from the bucket of the node to which it goes. A retry that
// was needed returns its token, so a failover can move any number of requests.
import type { Clock } from "@azimuth/foundation/clock.ts";

const tokensMax = 100;
const tokensPerSecond = 5;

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

  /** Takes a token, or returns false if there is none. */
  take(node: number): boolean {
    const bucket = this.#bucketOf(node);
    if (bucket.tokens < 1) return false;
    bucket.tokens--;
    return true;
  }

  refund(node: number): void {
    this.#bucketOf(node).tokens++;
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
