// Exponential back-off for a background job that has met an unexpected exception.

const firstPauseMs = 1000;
const pauseMsMax = 60_000;

export class Backoff {
  #pauseMs = firstPauseMs;

  /** The pause before the next attempt. It doubles with each call, from one second up to a minute. */
  next(): number {
    const pauseMs = this.#pauseMs;
    this.#pauseMs = Math.min(pauseMsMax, 2 * pauseMs);
    return pauseMs;
  }

  /** To be called after an attempt that succeeded. */
  reset(): void {
    this.#pauseMs = firstPauseMs;
  }
}
