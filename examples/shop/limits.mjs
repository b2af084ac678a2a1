// The shop's capacity and its circuit breaker.
import { setTimeout as sleep } from "node:timers/promises";

/**
 * Returns a function that stands for the work of one request. The requests wait in one queue, so an instance serves
 * exactly `perSecond` of them, on any machine and without using its CPU.
 */
export function createWorker(perSecond) {
  let freeAt = 0;
  return () => {
    const now = performance.now();
    freeAt = Math.max(freeAt, now) + 1000 / perSecond;
    return sleep(freeAt - now);
  };
}

/** Returns a function that makes a call, unless the last `failuresMax` failed less than `retryAfterMs` ago. */
export function createBreaker({ failuresMax, retryAfterMs }) {
  let failures = 0;
  let openUntil = 0;
  return async (call) => {
    if (performance.now() < openUntil) throw new Error("The circuit breaker is open.");
    try {
      const result = await call();
      failures = 0;
      return result;
    } catch (error) {
      if (++failures >= failuresMax) openUntil = performance.now() + retryAfterMs;
      throw error;
    }
  };
}
