// Tests the measures that must not depend on a run's luck: the risk of a placement, and the outage of a failover.
import assert from "node:assert/strict";
import { test } from "node:test";
import { judgeRun } from "@azimuth/experiments/run/judge-run.ts";
import { performRun } from "@azimuth/experiments/run/perform-run.ts";
import { plan, simulate } from "../../tools/experiments/test/simulate.ts";

test("the risk of three failures among 15 nodes equals a count of all triples, and predicts the run's own loss", async () => {
  const { points } = plan(`cluster: { nodesPerZone: 5, partitions: 24, routers: 1 }\nsteady: 0s\nrecovery: 0s
steps: [{ fault: pause, target: 3 random nodes, for: 100ms }]\nvary: { cluster.replicas: [3, 5] }`);
  const nodes = Array.from({ length: 15 }, (_, at) => `node-${at + 1}`);
  const triples = nodes.flatMap((a) => nodes.flatMap((b) => nodes.filter((c) => a < b && b < c).map((c) => [a, b, c])));
  // These are the means over 40 placements.
  for (const [point, usualPercent] of [
    [points[0]!, 86],
    [points[1]!, 41],
  ] as const) {
    for (const seed of [21, 22]) {
      const record = await performRun(point, seed);
      const isFatal = (failed: readonly string[]) =>
        record.partitions.randomFailures![0]!.placement.some(
          (holders) => 2 * holders.filter((node) => failed.includes(node)).length > holders.length,
        );
      const { quorumRiskPercent, quorumLossPercent } = judgeRun(point, record).measures;
      assert.equal(quorumRiskPercent?.toFixed(2), (triples.filter(isFatal).length / 4.55).toFixed(2));
      assert.ok(Math.abs(quorumRiskPercent! - usualPercent) < 10, `${quorumRiskPercent}%`);
      assert.equal(quorumLossPercent === 100, isFatal(record.steps[0]!.description.match(/node-\d+/g)!));
    }
  }
});

const failover = "cluster: { partitions: 1 }\nsteady: 1s\nrecovery: 1s";

test("an outage lasts at least until the election, however few writes there are", async () => {
  const { runs } =
    await simulate(`${failover}\nload: { kv: 1 }\nsteps: [{ fault: kill, target: leader of Items, for: 2s }]
vary: { load.kv: [0.01, 20], steps.0.fault: [kill, pause] }\nrepeat: 2`);
  for (const {
    point,
    measures: { writeOutageMs, failoverMs },
  } of runs) {
    assert.ok(failoverMs! > 0 && writeOutageMs! >= failoverMs!, `${writeOutageMs} and ${failoverMs}`);
    if (point < 2) assert.equal(writeOutageMs, failoverMs);
  }
});

test("a leader that outlasts a delay shows only a lower bound of the failover, and causes no outage", async () => {
  const {
    runs: [run],
  } = await simulate(`${failover}\nload: { kv: 20 }
steps: [{ fault: delay, ms: 1, target: leader of Items, for: 2s }]`);
  assert.deepEqual([run?.never, run?.atLeast, Math.round(run?.measures.failoverMs ?? 0)], [[], ["failoverMs"], 2_000]);
  assert.ok(run!.measures.writeOutageMs! < 200);
});
