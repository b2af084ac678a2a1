// Planned operations beside faults fail no request, and do not achieve that by never proceeding.
import assert from "node:assert/strict";
import { test } from "node:test";
import { expectedOfOperations } from "@azimuth/simulation/operations/maintenance.ts";
import { unsurvivedProbe } from "@azimuth/simulation/operations/operations-run.ts";
import { runSimulation } from "@azimuth/simulation/run-simulation.ts";

const run = { scenario: "operations", loadMs: 0 };
const seeds = [
  ...[1, 2, 3, 4, 7, 8, 10, 12, 14, 15, 19, 23],
  // Without the safety check, 11 stops a zone beside a full disk, 16 drains a node beside a lost zone and a slow disk,
  // 18 stops a second zone, and 22 moves replicas to a full disk.
  ...[11, 16, 18, 22],
  // These stop, restart or shift a node that the faults have already impaired, which must be permitted.
  ...[69, 84, 89, 130, 255, 492],
  // A stop is asked for while a link that is cut one way is briefly not relayed.
  300150,
].map(String);
const completedMin = 18;

test("no operation fails a request, and each kind is completed during a fault", async (context) => {
  const countByProbe = new Map<string, number>();
  for (const seed of seeds) {
    await context.test(`npm run sim -- --seed ${seed} --scenario operations`, async () => {
      const { result } = await runSimulation({ ...run, seed });
      for (const [name, count] of Object.entries(result.probes))
        countByProbe.set(name, (countByProbe.get(name) ?? 0) + count);
      assert.deepEqual(result.violations, []);
    });
  }
  const missing = expectedOfOperations.filter((name) => !countByProbe.has(name));
  assert.deepEqual(missing, []);
  const completed = expectedOfOperations.reduce((sum, name) => sum + (countByProbe.get(name) ?? 0), 0);
  assert.ok(completed >= completedMin, `only ${completed} operations were completed during faults`);
  assert.ok((countByProbe.get(unsurvivedProbe) ?? 0) <= 2, "too many control runs failed requests");
});

test("the scenario reports a forced stop that costs a quorum", async () => {
  const { result } = await runSimulation({ ...run, seed: "11", forcesStops: true });
  assert.match(result.violations.join("\n"), /requests failed only with the operations, and 0 failed without them/);
});
