// The cases of the verdict matrix that a simulation must perform: real faults, faults that meet nothing, runs without
// a fault, and scripts. Each gives the outcome of the experiment, and a sentence of its report.
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "../../tools/experiments/test/simulate.ts";
import { clientWith, runScript } from "../drills/script-folder.ts";

const brief = { cluster: { partitions: 1 }, load: { kv: 20, keys: 4 }, steady: "1s", recovery: "1s" };
const errors = { fault: "responses", effect: "InternalServerError", for: "1s" };
const lateKey = { ...errors, effect: "late", ms: 3_500, key: "drill-kv-3", for: "4s" };
const silentKey = { fault: "endpoint", effect: "silent", key: "drill-kv-3", for: "1s" };
const impatient = { kv: 20, keys: 4, retries: 0 };
/** The load has no request from the end of the steady state until the recovery. */
const pausing = { kv: { "0s": 20, "0.5s": 20, "0.6s": 0, "2.1s": 0, "2.2s": 20 } };
const destroying = {
  cluster: { replicas: 1, partitions: 3, failureTimeout: "3s", routerTimeout: "1s" },
  load: { ...impatient, keys: 40 },
  steps: [{ node: "lose", target: "leader of Items" }],
};
const noRequest = /affected no request/;

const cases: readonly (readonly [name: string, fields: object, outcome: string, sentence?: RegExp])[] = [
  [
    "a full disk that meets only reads",
    { load: { kv: 20, reads: "95%" }, steady: "3s", steps: [{ fault: "full-disk", target: "az-1", for: "200ms" }] },
    "none",
    noRequest,
  ],
  [
    "a full disk without a load",
    { load: undefined, steps: [{ fault: "full-disk", target: "az-1", for: "1s" }] },
    "none",
    noRequest,
  ],
  [
    "a crash without a load",
    { load: undefined, steps: [{ fault: "kill", target: "az-1", for: "1s" }], assertions: [{ noQuorumMs: "0s" }] },
    "passed",
  ],
  [
    "an operation after the last request",
    { load: { kv: { "0s": 20, "0.5s": 20, "0.6s": 0 } }, steps: [{ node: "add", target: "az-1" }] },
    "none",
    noRequest,
  ],
  [
    "only an optional fault that meets nothing",
    { steps: [{ ...errors, key: "a", optional: true }] },
    "none",
    /No step/,
  ],
  ["such a fault beside another", { steps: [{ ...errors, key: "a", optional: true }, errors] }, "passed"],
  ...["outage", "writeOutageMs"].flatMap((name): typeof cases => {
    const fields = (...steps: readonly object[]) => ({
      load: { kv: 20, keys: 4, reads: "0%" },
      steps,
      assertions: [{ [name]: "2s" }],
    });
    const slowDisk = { at: "0s", fault: "slow-disk", target: "node-1", ms: 5, for: "1s" };
    return [
      [`${name} with one key whose responses are late`, fields(lateKey), "failed"],
      [`${name} with such a key beside a fault of the cluster`, fields({ ...lateKey, at: "0s" }, slowDisk), "failed"],
      [`${name} with a silent key`, fields({ ...silentKey, for: "4s" }), "failed"],
      [`${name} with a key that is silent for less than the limit`, fields(silentKey), "passed"],
      [
        `${name} with failing keys that get one call each`,
        {
          ...fields({ ...errors, percent: 20, shareOf: "keys", for: "4s" }),
          load: { kv: 20, reads: "0%", retries: 0 },
        },
        "none",
        /untested/,
      ],
      [`${name} with a key that is late for less than the limit`, fields({ ...lateKey, ms: 500 }), "passed"],
      [
        `${name} with a late key that gets too few calls`,
        { ...fields({ ...lateKey, for: "8s" }), load: { kv: 1, keys: 4, reads: "0%" }, steady: "10s" },
        "none",
        /untested/,
      ],
    ];
  }),
  [
    "stale reads while all reads fail",
    {
      load: { kv: 20, keys: 4, consistency: "eventual" },
      steps: [
        { ...errors, operation: "GetItem", for: "2s" },
        { at: "0.5s", fault: "stale-reads", for: "1s" },
      ],
    },
    "none",
    noRequest,
  ],
  ["a delay of 0 ms", { steps: [{ fault: "delay", target: "az-1", ms: 0, for: "1s" }] }, "none", noRequest],
  ["a response that is 0 ms late", { steps: [{ ...errors, effect: "late", ms: 0 }] }, "none", noRequest],
  [
    "a sweep that begins at 0",
    {
      steps: [
        { fault: "delay", target: "az-1", ms: 0, for: "1s" },
        { ...errors, percent: 0 },
      ],
      vary: { "steps.0.ms": [0, 5] },
      repeat: 1,
    },
    "passed",
  ],
  ["a load curve without a fault", { assertions: [{ p99Ms: "1s" }, { errors: "0%" }, { outage: "1s" }] }, "passed"],
  [
    "stalePercent if no read follows a write of its key",
    { load: { kv: 20, keys: 1_000_000, consistency: "eventual" }, assertions: [{ stalePercent: "0%" }] },
    "none",
    /untested/,
  ],
  [
    "a latency that only failures keep low",
    { load: impatient, steps: [errors], assertions: [{ faultP99Ms: "100ms" }] },
    "none",
    /untested/,
  ],
  [
    "the same with a limit on the failures",
    { load: impatient, steps: [errors], assertions: [{ faultP99Ms: "100ms" }, { errors: "50%" }] },
    "passed",
  ],
  [
    "no elections, because the quorum is lost",
    {
      cluster: { partitions: 1, failureTimeout: "3s" },
      load: undefined,
      steps: ["leader of Items", "follower of Items"].map((target) => ({ at: "0s", node: "lose", target })),
      assertions: [{ elections: 0 }],
    },
    "none",
    /untested/,
  ],
  ["destroyed items", destroying, "failed", /destroyed/],
  ["destroyed items within their limit", { ...destroying, assertions: [{ destroyedItems: 40 }] }, "passed"],
  [
    "a load above a limit that is not enforced",
    { cluster: { partitions: 1, capacity: "count", partitionWrites: 1 }, load: { kv: 20, itemSize: "100KB" } },
    "passed",
    /would have been throttled/,
  ],
];

function simulateBrief(fields: object) {
  const lines = Object.entries({ ...brief, ...fields }).filter(([, value]) => value !== undefined);
  return simulate(lines.map(([field, value]) => `${field}: ${JSON.stringify(value)}`).join("\n"));
}

for (const [name, fields, outcome, sentence] of cases) {
  test(`simulation: ${name} gives the outcome ${outcome}`, async () => {
    const results = await simulateBrief(fields);
    const sentences = [...results.problems, ...results.notes].join(" ");
    assert.equal(results.outcome, outcome, sentences);
    if (sentence !== undefined) assert.match(sentences, sentence);
  });
}

test("simulation: each fault of the cluster is untested while no request arrives", async () => {
  const faults = [{ fault: "kill" }, { fault: "pause" }, { fault: "cut" }, { fault: "delay", ms: 50 }];
  const steps = faults.map((step, position) => ({
    ...step,
    at: `${250 * position}ms`,
    target: "node-1",
    for: "200ms",
  }));
  const { outcome, problems } = await simulateBrief({ load: pausing, steps, recovery: "1.5s" });
  assert.deepEqual([outcome, problems.filter((problem) => noRequest.test(problem)).length], ["none", steps.length]);
});

test("simulation: the assertions about faults and recovery are untested without a fault", async () => {
  const times = [
    "recovery",
    "backlog",
    "recoveryMs",
    "callRecoveryMs",
    "failoverMs",
    "noQuorumMs",
    "fullReplicationMs",
  ];
  const assertions = [
    ...times.map((name) => ({ [name]: "1s" })),
    ...["faultAvailabilityPercent", "noQuorumPercent", "quorumLossPercent"].map((name) => ({ [name]: "50%" })),
    { amplification: 2 },
    { destroyedItems: 0 },
  ];
  const { outcome, runs } = await simulateBrief({ assertions });
  const results = runs[0]!.assertions;
  assert.deepEqual([outcome, results.length], ["none", assertions.length]);
  assert.deepEqual(
    results.filter(({ result }) => result !== "untested"),
    [],
  );
});

test("simulation: a single failed run fails an experiment whose median passes", async () => {
  const text = "cluster: { partitions: 1 }\nsteady: 0s\nrecovery: 0s\nrepeat: 3\n";
  const withLimit = (ms: number) =>
    simulate(`${text}steps: [{ fault: pause, target: leader of Items, for: 2s }]\nassertions: [failoverMs: ${ms}ms]`);
  const { median, max } = (await withLimit(2_000)).points[0]!.spreads.failoverMs!;
  assert.equal((await withLimit(Math.round((median! + max!) / 2))).outcome, "failed");
});

const get = 'db.getItem({ TableName: "Items", Key: { id: { S: "a" } }, ConsistentRead: true })';
const pause = "new Promise((resolve) => setTimeout(resolve, 100))";
const scripts: readonly (readonly [name: string, body: string, fields: object, code: number, output: RegExp])[] = [
  [
    "calls that never end fail their limits",
    `await Promise.race([put("a"), ${pause}]);`,
    {
      steps: [{ fault: "responses", effect: "late", ms: 600_000, for: "1s" }],
      recovery: "2s",
      assertions: [{ latency: "p90 500ms" }, { timeout: "500ms" }],
    },
    1,
    /p90 latency is at most 0.5 s: passed in 0 of 1[^]*time out within 0.5 s: passed in 0 of 1/,
  ],
  [
    "a script that stops calling has not recovered",
    'if (number < 50) await put("a");',
    { steps: [{ ...errors, percent: 10 }], recovery: "8s", assertions: [{ recovery: "5s" }] },
    1,
    /traffic stopped/,
  ],
  [
    "strongly consistent reads do not test stale reads",
    `await ${get};`,
    { steps: [{ fault: "stale-reads", for: "1s" }] },
    2,
    noRequest,
  ],
];

for (const [name, body, fields, code, output] of scripts) {
  test(`simulation: ${name}`, async () => {
    const run = await runScript({ "load.mjs": clientWith(body) }, fields);
    assert.equal(run.code, code, run.output);
    assert.match(run.output, output);
  });
}
