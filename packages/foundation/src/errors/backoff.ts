// Exponential backoff for a background job after an unexpected exception.

const firstPauseMs = 1000;
const pauseMsMax = 60_000;

export class Backoff {
  #pauseMs = firstPauseMs;

  /** Returns the pause before the next attempt. It doubles with each call, from one second up to a minute. */
  next(): number {
    const pauseMs = this.#pauseMs;
    this.#pauseMs = Math.min(pauseMsMax, 2 * pauseMs);
    return pauseMs;
  }

  /** Resets the pause. Call it after a successful attempt. */
  reset(): void {
    this.#pauseMs = firstPauseMs;
  }
}
