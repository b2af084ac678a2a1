// The idempotency token of a write. A leader that receives a token again returns the first outcome.
import type { Random } from "@azimuth/foundation/random.ts";

export interface RequestIdentity {
  /** 16 bytes. */
  readonly token: Uint8Array;
  /** 0 for the client's first attempt. */
  readonly attempt: number;
}

export const tokenBytes = 16;

/** Of a request that is a write of its own. */
export function newIdentity(random: Random): RequestIdentity {
  return { token: random.bytes(tokenBytes), attempt: 0 };
}
