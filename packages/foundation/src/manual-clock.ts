// A clock for tests that moves only in `advance`. Deferred work and due timers run there, ordered by time and then by
// the order in which they were scheduled.
import type { Clock, Timer } from "./clock.ts";

interface Due {
  readonly at: number;
  readonly order: number;
  readonly callback: () => void;
  readonly periodMs: number | undefined;
}

export class ManualClock implements Clock {
  #now = 0;
  #order = 0;
  #due: Due[] = [];

  now(): number {
    return this.#now;
  }

  wallNow(): number {
    return 1_700_000_000_000 + Math.floor(this.#now);
  }

  after(delayMs: number, callback: () => void): Timer {
    return this.#add({ at: this.#now + delayMs, order: this.#order++, callback, periodMs: undefined });
  }

  every(periodMs: number, callback: () => void): Timer {
    let current = this.#add({ at: this.#now + periodMs, order: this.#order++, callback: () => again(), periodMs });
    const again = (): void => {
      current = this.#add({ at: this.#now + periodMs, order: this.#order++, callback: () => again(), periodMs });
      callback();
    };
    return { cancel: () => current.cancel() };
  }

  defer(callback: () => void): void {
    this.after(0, callback);
  }

  advance(milliseconds: number): void {
    const end = this.#now + milliseconds;
    for (;;) {
      const next = this.#due.filter((due) => due.at <= end).sort((a, b) => a.at - b.at || a.order - b.order)[0];
      if (next === undefined) break;
      this.#due = this.#due.filter((due) => due !== next);
      this.#now = Math.max(this.#now, next.at);
      next.callback();
    }
    this.#now = end;
  }

  /** Lets time pass as in a paused process. The timers that have become due run late, at the next `advance`. */
  pause(milliseconds: number): void {
    this.#now += milliseconds;
  }

  /** Runs all timers until none is left. It never returns if there is a periodic timer. */
  runAll(): void {
    while (this.#due.length > 0) this.advance(Math.max(0, Math.min(...this.#due.map(({ at }) => at)) - this.#now));
  }

  #add(due: Due): Timer {
    this.#due.push(due);
    return { cancel: () => void (this.#due = this.#due.filter((other) => other !== due)) };
  }
}
