// Tests when a node sends its status reports.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { createReporter } from "../src/reporter.ts";

/** Returns the number of reports in a second with a hundred elections, on a node with 1,000 replicas. */
function reportsWith(activeCount: number, quiet = false, ask: "soon" | "reportAll" = "soon"): number {
  const clock = new ManualClock();
  const status = (group: number) => ({
    group,
    quiet,
    role: "follower",
    config: { voters: [], learners: [], votersOutgoing: [] },
    progress: [],
  });
  let count = 0;
  const reporter = createReporter({
    clock,
    random: createSeededRandom("reports"),
    identity: () => ({ number: 1, incarnation: 1 }),
    followTables() {},
    host: {
      status,
      health: () => undefined,
      slowParts: () => undefined,
      heardNodes: () => [],
      closedReplicas: () => [],
      groups: () => Array.from({ length: 1000 }, (_, group) => group),
      agreedClock: { dispute: () => undefined, wallNow: () => 0 },
    },
    idleReports: { review() {}, reportOf: (group: number) => (group < activeCount ? undefined : { group }) },
    replicas: () => new Map(),
    send: () => count++,
  } as never);
  reporter.start();
  clock.advance(500);
  count = 0;
  for (let election = 0; election < 100; election++) {
    reporter[ask]();
    clock.advance(10);
  }
  return count;
}

test("a change is reported at once, unless hundreds of replicas are active", () => {
  assert.deepEqual([reportsWith(10), reportsWith(800)], [102, 2]);
  assert.deepEqual([reportsWith(800, true), reportsWith(800, false, "reportAll")], [102, 102]);
});
