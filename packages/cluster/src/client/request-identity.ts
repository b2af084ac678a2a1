// The idempotency token of a write. A leader that receives a token again returns the first outcome.
import type { Random } from "@azimuth/foundation/random.ts";

export interface RequestIdentity {
  /** The token: 16 bytes. */
  readonly token: Uint8Array;
  /** The attempt number, starting at 0. */
  readonly attempt: number;
}

export const tokenBytes = 16;

/** Returns a random identity, for a request that is not a retry of an earlier one. */
export function newIdentity(random: Random): RequestIdentity {
  return { token: random.bytes(tokenBytes), attempt: 0 };
}
