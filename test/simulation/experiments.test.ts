// Tests that the measures of `azimuth simulate` have the values that can be calculated from an experiment's settings.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "../../tools/experiments/test/simulate.ts";

async function measure(fields: object, outcome = "passed") {
  const lines = Object.entries({ steady: "1s", recovery: "1s", ...fields }).map(
    ([name, value]) => `${name}: ${JSON.stringify(value)}`,
  );
  const results = await simulate(lines.join("\n"));
  assert.equal(results.outcome, outcome, results.problems.join(" "));
  return results.runs.map((run) => ({ ...run.measures, notes: run.notes.join(" ") }));
}

function within(value: number | null | undefined, least: number, most: number) {
  assert.ok(
    typeof value === "number" && value >= least && value <= most,
    `${value} is not between ${least} and ${most}`,
  );
}

test("a hang costs one to two election timeouts, and a crash or a shutdown much less", async () => {
  const runs = await measure({
    load: { kv: 40 },
    steps: [{ target: "leader of Items", for: "3s" }],
    vary: { "cluster.electionTimeout": ["200ms", "1s"], "steps.0.fault": ["pause", "kill", "stop"] },
  });
  within(runs[0]?.failoverMs, 160, 420);
  within(runs[3]?.failoverMs, 800, 2_020);
  within(runs[3]?.writeOutageMs, 700, 3_100);
  within(runs[4]?.failoverMs, 2, 250);
  within(runs[5]?.failoverMs, 1, 20);
  for (const run of runs) within(run.fullReplicationMs, 3_000, 4_500);
});

test("a few injected errors pass a limit on outages, although each partition gets few calls", async () => {
  const steps = [{ fault: "responses", effect: "InternalServerError", percent: 10, for: "10s" }];
  const [run] = await measure({ load: { kv: 10, retries: 0 }, steps, assertions: [{ outage: "1500ms" }] });
  within(run?.failedPercent, 2, 20);
});

test("a node that returns at 40% or 70% of the capacity catches up in about the time of the work that it missed", async () => {
  const [light, heavy] = await measure({
    cluster: { serviceTime: "10ms", partitions: 6 },
    load: { reads: "0%", itemSize: "100B", keys: 100 },
    recovery: "30s",
    steps: [{ fault: "kill", target: "node-1", for: "20s" }],
    vary: { "load.kv": [60, 105] },
  });
  // A follower needs 5 ms for a write, so the writes take 30% and 52% of its time.
  within(light?.fullReplicationMs, 26_000, 32_000);
  within(heavy?.fullReplicationMs, 30_000, 48_000);
});

test("a write takes two round trips and a sync, and only an eventually consistent read is local and stale", async () => {
  const [strong, eventual] = await measure({
    cluster: { zoneLatency: "20ms", syncTime: "5ms", partitions: 1 },
    load: { kv: 80, keys: 1, reads: "85%" },
    steady: "8s",
    vary: { "load.consistency": ["strong", "eventual"] },
  });
  within(strong?.writeP50Ms, 85, 88);
  assert.deepEqual([strong?.stalePercent, strong?.elections], [0, 0]);
  within(eventual?.readP50Ms, 0.217, 1);
  within(eventual?.stalePercent, 0.1, 30);
  within(eventual?.stalenessMs, 1, 130);
});

test("a single node is an M/D/1 queue, and serves no more than its service time allows", async () => {
  const [half, overloaded] = await measure(
    {
      cluster: { zones: 1, replicas: 1, serviceTime: "10ms" },
      load: { reads: "100%" },
      steady: "9s",
      vary: { "load.kv": [50, 150] },
    },
    "none",
  );
  within(half?.busiestNodePercent, 44, 56);
  within(half?.p90Ms, 20, 32);
  within(overloaded?.servedPerSecond, 95, 100);
});

test("healing takes the failure timeout, plus the declared size over the narrowest rate", async () => {
  const [narrow, wide] = await measure({
    cluster: { nodesPerZone: 2, partitions: 1, partitionSize: "320MB", failureTimeout: "5s" },
    load: { kv: 10 },
    steps: [{ node: "lose", target: "follower of Items" }],
    vary: { "cluster.bandwidth": ["16MB/s", "10Gbit/s"] },
  });
  within(narrow?.fullReplicationMs, 24_500, 28_000);
  within(wide?.fullReplicationMs, 14_500, 18_000);
  within(wide!.movedBytes! / 2 ** 20, 320, 321);
  assert.match(wide!.notes, /load ended before replicas were copied/);
});

test("a new node takes over its share, and a drained one gives up all, without a loss of redundancy", async () => {
  const [added, drained] = await measure({
    cluster: { nodesPerZone: 2, partitions: 12 },
    steps: [{ node: "add", target: "az-1" }],
    variants: [{ name: "add" }, { name: "drain", steps: [{ node: "drain", target: "node-4" }] }],
  });
  assert.deepEqual(
    [added?.movedReplicas, drained?.movedReplicas, added?.fullReplicationMs, drained?.fullReplicationMs],
    [4, 6, 0, 0],
  );
});

test("single replicas are placed evenly over the zones, and move to a new node under load", async () => {
  const [run] = await measure({
    cluster: { replicas: 1, partitions: 12 },
    load: { kv: 30 },
    steps: [{ node: "add", count: 3 }],
    recovery: "10s",
  });
  assert.deepEqual([run?.movedPercent, run?.replicaBalance, run?.availabilityPercent], [50, 1, 100]);
});

test("each seed has another ring", async () => {
  const runs = await measure({
    cluster: { nodesPerZone: 3, partitions: 30, placement: "ring", ringPoints: 1 },
    repeat: 3,
  });
  assert.ok(new Set(runs.map(({ replicaBalance }) => replicaBalance)).size > 1);
});

test("three zones survive the loss of one with three or five replicas, and two zones do not", async () => {
  const runs = await measure({
    cluster: { nodesPerZone: 3, partitions: 12 },
    steps: [{ fault: "pause", target: "az-1", for: "2s" }],
    vary: { "cluster.zones": [3, 2] },
  });
  assert.deepEqual(
    runs.map(({ noQuorumMs }) => noQuorumMs),
    [0, 2_000],
  );
  const five = await measure({
    cluster: { nodesPerZone: 3, partitions: 24, replicas: 5 },
    steps: [{ fault: "kill", for: "1s" }],
    vary: { "steps.0.target": ["az-1", "az-2", "az-3"] },
  });
  assert.deepEqual(
    five.map(({ noQuorumMs }) => noQuorumMs),
    [0, 0, 0],
  );
});

test("five replicas return to a zone after its long outage, so that another zone can fail", async () => {
  const [run] = await measure({
    cluster: { nodesPerZone: 3, partitions: 6, replicas: 5, failureTimeout: "3s" },
    steps: [
      { fault: "kill", target: "az-1", for: "12s" },
      { at: "30s", fault: "kill", target: "az-2", for: "1s" },
    ],
  });
  assert.ok(run!.movedReplicas! >= 12);
  assert.equal(run?.noQuorumMs, 0);
});

test("items whose only replica is lost are reported as destroyed, and all others are checked", async () => {
  const results = await simulate(`
cluster: { replicas: 1, partitions: 9, failureTimeout: 3s }
load: { kv: 50, timeout: "200ms", retries: 0 }
steps: [{ node: lose, target: leader of Items }]
assertions: [{ destroyedItems: 100 }]
recovery: 1s`);
  assert.match(results.summary, /^The steps destroyed \d\d+ items .* No other write was lost: 1 run read back \d\d+ /);
  assert.deepEqual([results.runs[0]?.measures.failoverMs, results.runs[0]?.measures.fullReplicationMs], [null, null]);
});

test("a step that the cluster refuses leaves the run without a verdict", async () => {
  const { outcome, problems } = await simulate("steps: [{ node: drain, target: node-1 }]");
  assert.equal(outcome, "none");
  assert.match(problems[0]!, /Drain of node-1 was refused: node-1 is the only node/);
});

test("a random node or a follower is never the other end of its own link", async () => {
  const { runs, problems } = await simulate(`
steps:
  - { fault: cut, target: random node, from: node-1, for: 100ms }
  - { fault: cut, target: leader of Items, from: follower of Items, for: 100ms }
recovery: 0s
repeat: 8`);
  assert.deepEqual(problems, []);
  for (const { steps } of runs) assert.match(steps[0]!.description, /\(node-[23]\)$/);
});

test("a network fault with the same processes on both sides leaves the run without a verdict", async () => {
  const { outcome, problems } = await simulate("cluster: { zones: 1 }\nsteps: [{ fault: cut, target: az-1, for: 1s }]");
  assert.equal(outcome, "none");
  assert.match(problems[0]!, /found no link to affect/);
});

test("a partition at its limit throttles, and splits", async () => {
  const [run] = await measure({
    cluster: { partitions: 1, partitionWrites: 20, splitAfter: "3s" },
    load: { kv: 60, reads: "0%", retries: 0 },
    steady: "15s",
  });
  within(run?.throttledPercent, 5, 65);
  within(run?.partitions, 2, 16);
});

test("more points balance the ring, and the placer does so with any number", async () => {
  const [few, placed, many] = await measure({
    cluster: { nodesPerZone: 3, partitions: 60, routers: 1 },
    recovery: "0s",
    vary: { "cluster.ringPoints": [1, 200], "cluster.placement": ["ring", "balanced"] },
  });
  assert.ok(few!.replicaBalance! > many!.replicaBalance! && many!.replicaBalance! > 1);
  assert.equal(placed?.replicaBalance, 1);
});

test("a cluster whose timeout is far shorter than its round trip is measured as unavailable, without a verdict", async () => {
  const cluster = { electionTimeout: "20ms", zoneLatency: "200ms" };
  const [run] = await measure({ cluster, load: { kv: 10, timeout: "1s", retries: 0 } }, "none");
  within(run?.availabilityPercent, 0, 50);
});

test("the time to a new leader does not count from an earlier fault that the leader has survived", async () => {
  const target = "leader of Items";
  const [run] = await measure({
    cluster: { partitions: 1 },
    steps: [
      { fault: "delay", ms: 1, target, for: "5s" },
      { at: "3s", fault: "kill", target, for: "1s" },
    ],
  });
  within(run?.failoverMs, 2, 250);
});

test("a step that another step has made impossible leaves the run without a verdict", async () => {
  await measure(
    {
      steps: [
        { node: "lose", target: "az-1" },
        { node: "lose", target: "az-1" },
      ],
    },
    "none",
  );
  const steps = ["stop", "kill"].map((fault) => ({ at: "0s", fault, target: "node-1", for: "1s" }));
  await measure({ load: { kv: 20 }, steps }, "none");
});

const briefLoad =
  "load: { kv: 40, keys: 2, timeout: 200ms, retries: 0 }\nsteady: 1s\nrecovery: 0s\ncluster: { partitions: 1 }";
const lost = "fault: responses, effect: lost, for: 1s";
for (const [steps, untested] of [
  [`{ ${lost}, key: drill-kv-3 }`, 1],
  [`{ ${lost}, keyPrefix: order }`, 1],
  [`{ ${lost}, sortKey: a }`, 1],
  [`{ ${lost}, nth: 5000 }`, 1],
  ["{ fault: endpoint, effect: silent, key: a, for: 1s }", 1],
  ["{ fault: responses, effect: partial, for: 1s }", 1],
  ["{ fault: stale-reads, for: 1s }", 1],
  [`{ ${lost}, at: 0s }, { ${lost}, at: 0s, key: a }, { ${lost}, at: 0s, keyPrefix: b }`, 2],
  [
    `{ fault: responses, effect: late, ms: 500, for: 1s }, { fault: responses, effect: late, ms: 500, nth: 5000, for: 1s }`,
    1,
  ],
  [`{ ${lost}, key: drill-kv-1, nth: 2 }`, 0],
  [`{ ${lost}, key: a, optional: true }, { ${lost} }`, 0],
  ["{ fault: endpoint, effect: silent, for: 1s }", 0],
  ["{ fault: responses, effect: late, ms: 600000, for: 1s }", 0],
  [`{ ${lost}, target: router-1 }, { fault: kill, target: router-1, for: 100ms }`, 0],
  [`{ at: 0s, fault: clock-jump, target: router-1, ms: 60000, for: 1s }, { ${lost}, at: 0s, target: router-1 }`, 0],
] as const) {
  test(`a run has a verdict only if each fault of requests affected one: ${steps}`, async () => {
    const { outcome, runs } = await simulate(`${briefLoad}\nsteps: [${steps}]`);
    assert.equal(runs[0]!.problems.filter((problem) => problem.endsWith("affected no request.")).length, untested);
    assert.equal(outcome, untested === 0 ? "passed" : "none");
  });
}

test("stale reads are tested by eventually consistent reads, and no fault of requests is without a load", async () => {
  await measure({ load: { kv: 40, consistency: "eventual" }, steps: [{ fault: "stale-reads", for: "1s" }] });
  await measure({ steps: [{ fault: "endpoint", effect: "unavailable", for: "1s" }] }, "none");
});
