// Retries an assertion about eventually consistent state, such as a table that is being created or an index that lags
// behind its table.
import { setTimeout as wait } from "node:timers/promises";

/** Calls `attempt` until it succeeds, and throws its last error after `limitMs`. */
export async function tryFor(limitMs: number, attempt: () => Promise<unknown>): Promise<void> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    try {
      return void await attempt();
    } catch (error) {
      if (performance.now() > deadline) throw error;
      await wait(50);
    }
  }
}
