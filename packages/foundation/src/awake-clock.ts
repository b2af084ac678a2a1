// A Clock whose `now` counts only the time in which this process was able to run. The request router measures its
// deadlines and its nodes' silence by it. On a busy machine a process may stall for seconds. Afterwards its timers fire
// before it reads the messages that arrived meanwhile, so every response seems late. By this clock almost no time has
// passed, and the responses are read in time.
//
// A tick every `tickMs` shows that the process is running; between two ticks this clock advances by at most two tick
// lengths. Timers are those of the underlying clock, so code that sets a deadline by `now` must check `now` again when
// its timer fires.
import type { Clock, Timer } from "./clock.ts";

export interface AwakeClock extends Clock {
  /** Returns how late the recent ticks were, which shows that the process is short of CPU time. */
  lagMs(): number;
  /** Stops the ticks, after which the clock no longer advances. */
  stop(): void;
}

const tickMs = 100;
const tickMsMax = 2 * tickMs;

export function createAwakeClock(clock: Clock): AwakeClock {
  let tickedAt = clock.now();
  let awakeAtTick = tickedAt;
  let lagMs = 0;
  const now = (): number => awakeAtTick + Math.min(clock.now() - tickedAt, tickMsMax);
  const ticks: Timer = clock.every(tickMs, () => {
    lagMs = Math.max(0.75 * lagMs, now() - awakeAtTick - tickMs);
    awakeAtTick = now();
    tickedAt = clock.now();
  });
  return {
    now,
    lagMs: () => lagMs,
    wallNow: () => clock.wallNow(),
    after: (delayMs, callback) => clock.after(delayMs, callback),
    every: (periodMs, callback) => clock.every(periodMs, callback),
    defer: (callback) => clock.defer(callback),
    stop: () => ticks.cancel(),
  };
}
