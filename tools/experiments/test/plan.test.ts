// Tests of the planning of experiments: sweeps, refusals, the same file on a real cluster, and the editors' schema.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { drillOfVariant, isBound, variantsOf } from "@azimuth/drills/spec/drill.ts";
import { Ajv } from "ajv";
import { parse } from "yaml";
import { planCheck } from "../src/plan/plan-check.ts";
import { checkForRealCluster, startOptionsOf } from "../src/plan/real-cluster.ts";
import { drillOf, plan, simulationOf } from "./simulate.ts";

const root = new URL("../../../", import.meta.url);
const read = (path: string) => readFileSync(new URL(path, root), "utf8");
const drillsOf = (text: string) => variantsOf(drillOf(text)).map((variant) => drillOfVariant(drillOf(text), variant));

test("two varied fields give every combination, also if the file has neither", () => {
  const { variables, points } = plan("vary: { cluster.zoneLatency: [0.25ms, 2ms], load.kv: [10, 20] }");
  assert.deepEqual(variables, ["cluster.zoneLatency", "load.kv"]);
  assert.deepEqual(
    points.map(({ cluster, load }) => [cluster.zoneLatency, load?.perSecond]),
    [
      [0.25, 10],
      [0.25, 20],
      [2, 10],
      [2, 20],
    ],
  );
});

test("a variant changes single fields, and combines with a varied step", () => {
  const { points } = plan(`
cluster: { nodesPerZone: 2 }
load: { kv: 10, reads: 90% }
steps: [{ fault: kill, target: node-1 }, { node: lose, target: node-2 }]
variants: [{ name: a }, { name: b, cluster: { replicas: 5 }, load: { retries: 0 } }]
vary: { steps.0.for: [1s, 3s] }`);
  const { values, cluster, load, nodeSteps, durationMs } = points[3]!;
  assert.deepEqual([values, cluster.nodesPerZone, cluster.replicas], [["3s", "b"], 2, 5]);
  assert.deepEqual([load?.kv?.readPercent, load?.kv?.retries, nodeSteps[0]?.atMs, durationMs], [90, 0, 3_000, 18_000]);
});

test("sizes count in powers of 1,024, and bits in powers of 1,000", () => {
  const { cluster } = plan("cluster: { partitions: 2, partitionSize: 1.5 GB, bandwidth: 1Gbit/s }").points[0]!;
  assert.deepEqual([cluster.tableSize, cluster.bandwidth], [3 * 2 ** 30, 125_000_000]);
});

for (const [text, message] of [
  ["cluster: { replicas: 4 }", /replicas must be 1, 3 or 5, not 4/],
  ["cluster: { replicas: 5, nodesPerZone: 1 }", /5 replicas need 5 nodes, but the cluster has 3/],
  ["cluster: { zoneLatency: 5 }", /zoneLatency must be a time from 0ms/],
  ["cluster: { heartbeatInterval: 1s }", /at most 90%/],
  ["cluster: { nodesPerZone: 100 }", /300 nodes, and the limit is 150/],
  ["vary:\n  cluster.zones:\n    - 3\n    - 6", /line 4: zones must be a whole number from 1 to 5/],
  ["vary: { cluster.zone: [1, 2] }", /unknown field "zone" in cluster/],
  ["vary: { cluster.zones: [1, 1] }", /different values/],
  ["vary: { cluster.4000000000: [1] }", /unknown field "4000000000" in cluster/],
  [
    "load: { kv: { 0s: 1, 5s: 2 } }\nvary: { load.kv: [1], load.kv.5s: [2] }",
    /line 2: load.kv and load.kv.5s vary the same value/,
  ],
  ["steps: [{ node: add }]\nvary: { steps.0.count: [1], 'steps[0].count': [2] }", /vary the same value/],
  ["vary: { zones: [1] }", /name a field such as/],
  ["cluster: 3\nvary: { cluster.zones: [1] }", /cluster must have fields/],
  ["vary: { cluster.zones: [1], cluster.routers: [1], load.kv: [1] }", /one or two fields/],
  ["steps: [{ node: add }]\nvary: { steps.1.count: [1] }", /positions count from 0/],
  [
    "variants: [{ name: a }, { name: b, cluster: { zones: 2 } }]\nvary: { cluster.zones: [1] }",
    /a variant sets it too/,
  ],
  ["load: { kv: 10, reads: 0.9 }", /a percentage like 90%/],
  ["load: { kv: { 0s: 1, 1min: 5 } }", /the ramp lasts 60 s, but the run only 15 s/],
  ["load: { kv: { 0s: 2000, 1s: 0.0000001 } }", /at least 0.01 per second/],
  ["load: { kv: 50000 }", /750000 requests, and the limit is 500000/],
  ["load: { kv: 1000, itemSize: 400KB }", /the limit is 1 GB/],
  ["load: { kv: 100 }\nsteady: 50min\nrepeat: 50\nvary: { cluster.zones: [1, 2] }", /of CPU time/],
  ["cluster: { tableSize: 10TB }\nsteps: [{ fault: wipe, target: node-1 }]", /copying the replicas takes more/],
  ["load: { orders: 5 }", /the load orders needs a real cluster/],
  ["run: ./app", /"run" needs a real cluster/],
  ["steps: [{ command: ls }]", /the step "command" needs a real cluster/],
  ["steps: [{ fault: kill, target: az-4, for: 1s }]", /no target "az-4"; use az-1 to az-3, node-1 to node-3/],
  ["steps: [{ fault: kill, target: leader of Orders, for: 1s }]", /no target "leader of Orders"/],
  ["steps: [{ fault: slow-disk, ms: 5, target: router-1, for: 1s }]", /does not apply to router-1/],
  ["steps: [{ node: lose, target: 4 random nodes }]", /the cluster has 3/],
  ["assertions: [{ discarded: 0 }]", /the assertion discarded needs a real cluster/],
  ["assertions: [{ speed: 1 }]", /unknown assertion "speed"/],
  ["assertions: [{ costDollars: 1 }]", /unknown assertion "costDollars"/],
  ["assertions: [{ failoverMs: 500 }]", /failoverMs must be a time/],
  ["assertions: [{ p99Ms: {} }]", /p99Ms needs a limit/],
  ["assertions: [{ elections: { min: 2, max: 1 } }]", /above its "max"/],
  [
    "vary: { cluster.zones: [3] }\nassertions: [{ elections: 0, where: { cluster.zones: 2 } }]",
    /line 2: .* matches no run/,
  ],
  ["steps: [{ fault: responses, effect: lost, table: Orders, for: 1s }]", /only the table Items, and not Orders/],
  [
    "load: { kv: 5 }\nsteps: [{ fault: endpoint, effect: silent, operation: Query, for: 1s }]",
    /only GetItem and PutItem, and not Query/,
  ],
  ["steps: [{ fault: responses, effect: lost, caller: alice, for: 1s }]", /anonymous; remove "caller"/],
  ["measures: [speed]", /no measure "speed"; there are /],
  ["measures: [writep99]", /no measure "writep99"; the closest is "writeP99Ms"/],
  ["assertions: [{ failovrMs: 1s }]", /unknown assertion "failovrMs"; the closest is "failoverMs"/],
] as const) {
  test(`an experiment is refused: ${JSON.stringify(text)}`, () => assert.throws(() => plan(text), message));
}

test("a real cluster takes the database's settings, and names a setting of the model that it ignores", () => {
  const drills = drillsOf(read("drills/experiments/failover.yaml"));
  assert.match(checkForRealCluster(drills)!, /ignores cluster\.zoneLatency,/);
  const { electionTimeoutMs, nodesPerZone, singleProcess } = startOptionsOf(drills.at(-1)!);
  assert.deepEqual([electionTimeoutMs, nodesPerZone, singleProcess], [1_500, 1, false]);
});

test("a real cluster refuses by name what it cannot imitate", () => {
  for (const [text, message] of [
    ["vary: { cluster.syncTime: [1ms, 2ms] }", /cluster\.syncTime/],
    ["vary: { cluster.replicas: [3, 5] }", /cluster\.replicas/],
    ["cluster: { nodesPerZone: 9 }", /cluster\.nodesPerZone above 8/],
  ] as const)
    assert.throws(() => checkForRealCluster(drillsOf(text)), message);
});

test("each built-in experiment is valid, and the guide has its question", async () => {
  const guides = read("docs/guides/experiments.md") + read("docs/guides/scripts.md");
  for (const file of readdirSync(new URL("drills/experiments", root)).filter((name) => name.endsWith(".yaml"))) {
    const { name, description, points } = (await simulationOf(read(`drills/experiments/${file}`))).experiment;
    assert.equal(`${name}.yaml`, file);
    assert.ok(points.length > 1 && description.endsWith("?"), file);
    assert.ok(guides.includes(description), file);
  }
});

test("a bound has its measure's unit and direction, and applies only where it says", () => {
  const { points } = plan(`vary: { cluster.zones: [2, 3] }
assertions: [{ availabilityPercent: 99.5%, where: { cluster.zones: 3 } }, { movedBytes: 1KB }, { amplification: { min: 2 } }]`);
  assert.deepEqual(
    points.map(({ assertions }) => assertions.length),
    [2, 3],
  );
  assert.deepEqual(
    points[1]?.assertions.filter(isBound).map(({ min, max }) => [min, max]),
    [
      [99.5, undefined],
      [undefined, 1_024],
      [2, undefined],
    ],
  );
});

test("a step takes the units of the cluster's settings", () => {
  assert.equal(
    plan("steps: [{ fault: pause, target: node-1, for: 0.5h }]").points[0]?.faults[0]?.fault.forMs,
    1_800_000,
  );
});

test("a check takes a few points that real processes can have, and names the settings that they cannot", () => {
  const check = (name: string) =>
    planCheck({ kind: "cluster", file: drillOf(read(`drills/experiments/${name}.yaml`)) });
  assert.deepEqual(
    ["failover", "zones"].map((name) => check(name).points.map(({ point }) => point)),
    [[0, 2, 5, 7], [4]],
  );
  assert.match(check("failover").limitations.join(), /cannot have cluster\.zoneLatency/);
  assert.match(check("zones").limitations.join(), /cluster\.zones or .* cluster\.replicas, which leaves 1 of 9/);
  assert.throws(() => check("distance"), /no point, .* cluster\.zoneLatency/);
});

test("the editors' schema accepts every built-in file, and rejects what the reader rejects", () => {
  const isValid = new Ajv({ allowUnionTypes: true, strictTypes: false }).compile(JSON.parse(read("drill.schema.json")));
  const files = readdirSync(new URL("drills", root), { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".yaml"),
  );
  for (const file of files)
    assert.ok(isValid(parse(read(`drills/${file}`))), `${file}: ${JSON.stringify(isValid.errors)}`);
  for (const text of [
    "stedy: 1s",
    "cluster: { replicas: 4 }",
    "cluster: { zoneLatency: 5 }",
    "measures: [speed]",
    "assertions: [speed: 1]",
    "load: { kv: 5, key: 1 }",
    "steps: [{ fault: kil }]",
  ]) {
    assert.ok(!isValid(parse(`name: a\n${text}`)), text);
    assert.throws(() => drillOf(text), /line/);
  }
  const fields = Object.keys(JSON.parse(read("drill.schema.json")).else.properties);
  assert.throws(
    () => drillOf("unknown: 1"),
    ({ message }: Error) =>
      message
        .split("one of ")[1]!
        .split(", ")
        .every((name) => fields.includes(name)),
  );
});
