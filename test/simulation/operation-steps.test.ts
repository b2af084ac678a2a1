// Tests the operations of a drill file in a simulation: each asks the control plane, and the next step waits for it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drillOf, simulate } from "../../tools/experiments/test/simulate.ts";

async function run(steps: string, cluster = "{ partitions: 3, routers: 2 }") {
  const { outcome, problems, runs } = await simulate(`
cluster: ${cluster}
load: { kv: 10 }
steady: 1s
steps: ${steps}
recovery: 1s
assertions: [errors: 0%]`);
  return { outcome, problems, steps: runs[0]?.steps ?? [], events: runs[0]?.events ?? [] };
}

test("a node is replaced, and the rolling restart covers the new one and the routers", async () => {
  const { outcome, problems, steps, events } = await run(`
  - { node: add, target: az-1 }
  - { node: drain, target: node-1 }
  - { node: remove, target: node-1 }
  - { node: rolling-restart }`);
  assert.equal(outcome, "passed", problems.join(" "));
  assert.deepEqual(
    steps.map(({ description }) => description),
    [
      "Addition of node-4",
      "Drain of node-1",
      "Removal of node-1",
      "Rolling restart of the cluster",
      ...["node-2", "node-3", "node-4", "router-1", "router-2"].map((name) => `${name} is restarted`),
    ],
  );
  assert.match(
    JSON.stringify(events),
    /node-1 is being drained.*node-1 is drained, and holds no replica.*node-1 was removed/,
  );
});

test("a stop waits until a lost zone is back, and a fault after it waits for the stop", async () => {
  const { outcome, problems, steps } = await run(`
  - { fault: kill, target: node-2, for: 8s }
  - { at: 2s, node: stop, target: node-1, for: 2s }
  - { fault: kill, target: node-3, for: 1s }`);
  assert.equal(outcome, "passed", problems.join(" "));
  const [kill, operation, stop, next] = steps;
  assert.ok(stop!.beganMs >= kill!.endedMs && next!.beganMs >= operation!.endedMs, JSON.stringify(steps));
});

test("a forced stop costs the quorum, and one that is never safe leaves no verdict", async () => {
  const beside = (fields: string) =>
    run(`[{ fault: kill, target: node-2, for: 30s }, { at: 2s, node: stop, target: node-1, for: 25s, ${fields} }]`);
  assert.equal((await beside("force: true")).outcome, "failed");
  const { outcome, problems } = await beside("within: 5s");
  assert.equal(outcome, "none");
  assert.match(problems[0]!, /Stop of node-1 did not finish: It was given up after 5 s\. .*quorum/);
});

test("the stop of a node that is already down leaves no verdict", async () => {
  const { outcome, problems } = await run(
    "[{ fault: kill, target: node-2, for: 8s }, { at: 2s, node: stop, target: node-2, for: 1s }]",
  );
  assert.equal(outcome, "none");
  assert.match(problems[0]!, /node-2 was already down/);
});

test("an operation that is written as a fault gets its right form", () => {
  assert.throws(
    () => drillOf("steps: [{ fault: drain, target: node-4 }]"),
    /write the step as \{ node: drain, target: /,
  );
  assert.throws(() => drillOf("steps: [{ node: stop, target: node-4 }]"), /say how long the target stays stopped/);
});

test("a new node is subject to the active faults of its zone and of its links", async () => {
  const add = "{ at: 2s, node: add, target: az-2 }";
  for (const [fault, waits] of [
    ["fault: cut, target: az-2", true],
    ["fault: pause, target: az-2", true],
    ["fault: cut, target: node-2", false],
  ] as const) {
    const { steps, problems } = await run(`[{ ${fault}, for: 8s }, ${add}]`);
    assert.deepEqual([steps[1]!.endedMs >= steps[0]!.endedMs, problems], [waits, []], fault);
  }
  const { steps } = await run(
    `[{ fault: cut, target: az-1, from: az-2, for: 8s }, { at: 1s, fault: cut, target: az-3, from: az-2, for: 8s }, ${add}]`,
  );
  assert.ok(steps[2]!.endedMs >= steps[0]!.endedMs, JSON.stringify(steps));
  const { problems } = await run(`[{ fault: delay, target: az-2, ms: 20, rampUp: 4s, for: 5s }, ${add}]`);
  assert.match(problems.join(" "), /cannot affect node-4; add the node before or after its ramp-up/);
});
