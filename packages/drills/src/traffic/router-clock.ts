// Estimates from one response how far a router's clock is ahead of this process's.

/** A smaller clock offset is treated as zero. */
const clockErrorMs = 250;

/** When a poll of a router was sent and when its response arrived, in milliseconds since 1970. */
export interface Reading {
  readonly asked: number;
  readonly heard: number;
}

/** `now` is the router's time in the response. A slow response does not count as a clock offset. */
export function aheadOf(now: number, { asked, heard }: Reading): number {
  const isRight = now >= asked - clockErrorMs && now <= heard + clockErrorMs;
  return isRight ? 0 : now - (asked + heard) / 2;
}
