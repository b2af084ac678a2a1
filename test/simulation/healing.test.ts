// A node catches up under load: by one copy after the loss of its disk, and from the log after an absence.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runSimulation } from "@azimuth/simulation/run-simulation.ts";

// With seed 4 a leader is elected again, and gets the responses to the appends of its earlier term.
// With 1301168 the leader changes between the first two chunks of a copy.
for (const seed of ["1", "2", "3", "4", "5", "6", "1301168"]) {
  test(`npm run sim -- --seed ${seed} --scenario healing`, async () => {
    const { result } = await runSimulation({ seed, scenario: "healing", loadMs: 0 });
    assert.deepEqual([...result.violations, ...result.undecided], []);
  });
}
