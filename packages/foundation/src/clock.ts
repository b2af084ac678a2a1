// The injected interface for time and timers. All code that waits, times out or takes timestamps receives a Clock.
// real-clock.ts has the real one and the simulator has its own; other code must not use timers or Date.

export interface Timer {
  /** Cancels the timer. It does nothing if the timer has fired or was already cancelled. */
  cancel(): void;
}

export interface Clock {
  /** Returns monotonic milliseconds from an arbitrary origin, possibly with a fraction. */
  now(): number;
  /** Returns whole epoch milliseconds by this machine's wall clock, which may be wrong and may jump. */
  wallNow(): number;
  /** Calls `callback` once, `delayMs` from now or later. */
  after(delayMs: number, callback: () => void): Timer;
  /** Calls `callback` every `periodMs` until cancelled. */
  every(periodMs: number, callback: () => void): Timer;
  /** Calls `callback` at the end of the current turn of the event loop, after pending I/O has been handled. */
  defer(callback: () => void): void;
}
