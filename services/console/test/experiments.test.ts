// Tests the inputs that are derived from an experiment's file, and the console's bookkeeping around a scripted command.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readDrillDocument } from "../src/control/drill-document.ts";
import { readForm } from "../src/experiments/experiment-form.ts";
import { ExperimentManager, type CommandResult, type ExperimentsView } from "../src/experiments/experiment-manager.ts";

const inputsOf = (text: string) =>
  readForm(text).fields.map(({ group, label, from, to }) => `${group}/${label}=${text.slice(from, to)}`);

test("each value of one line is an input, unless vary overrides it", () => {
  assert.deepEqual(
    inputsOf(`name: 😀
cluster: { nodesPerZone: 2, electionTimeout: 1s }
load:
  kv: { 5s: 60, 6s: 200 } # a ramp
  reads:
  keys: |
    10
steps: [{ fault: pause, for: 5s }]
vary:
  cluster.electionTimeout: [50ms, 150ms]
  steps[0].for: [1s]
repeat: 6`),
    [
      "Values to compare/Election timeout=50ms, 150ms",
      "Values to compare/Duration of step 1=1s",
      "Cluster/Nodes per zone=2",
      "Load/Requests per second={ 5s: 60, 6s: 200 }",
      "Step 1/Fault=pause",
      "Runs/Repeat=6",
    ],
  );
});

test("a deeply nested varied field has a label in words, in which the user's names keep their spelling", () => {
  for (const [name, label] of Object.entries({
    "load.0.put": "Puts per second of load 1",
    "load[1].scale": "Scale of load 2",
    "load[1]": "Load 2",
    "table.indexes.ByStatus.writeUnits": "Write units of index ByStatus",
    "table.indexes.ByStatus": "Index ByStatus",
    "table.writeUnits.max": "Write units of the table (max)",
    "table.writeUnits": "Write units",
    "keys.customerId": "Key customerId",
    "keys.customerId.values": "Values of key customerId",
  })) {
    assert.deepEqual(inputsOf(`vary:\n  ${name}: [1, 2]`), [`Values to compare/${label}=1, 2`]);
  }
});

test("each parameter of a script is an input, and its path is none", () => {
  assert.deepEqual(
    inputsOf("load: { script: a.mjs, params: { afterMs: 5, share: 0.1 } }\nvary: { load.params.share: [1, 2] }"),
    ["Values to compare/share=1, 2", "Parameters of the script/afterMs=5"],
  );
});

test("a submitted drill cannot have a script", async () => {
  assert.match(
    String(await readDrillDocument("name: a\nload: { script: a.mjs }")),
    /"script" works only in `azimuth drill run`/,
  );
});

test("a malformed file has no inputs", () => {
  for (const text of [
    "",
    "words",
    "- 1",
    "load: {",
    "[".repeat(9_000),
    "load: 1\nsteps: [1, null]\nvary: []",
    "load: *none",
  ]) {
    assert.deepEqual(inputsOf(text), []);
  }
});

function scripted() {
  let command = Promise.withResolvers<CommandResult>();
  const manager = new ExperimentManager(
    {
      builtIn: () => ["a", "b"].map((name) => ({ name, text: "" })),
      simulate: () => ({ result: (command = Promise.withResolvers()).promise, stop: () => {} }),
    },
    { clock: { wallNow: () => 1 } },
  );
  const run = async (name: string, result: CommandResult) => {
    assert.equal((await manager.start({ name, text: "" })).status, 200);
    assert.equal((await manager.start({ name: "b", text: "" })).status, 409);
    command.resolve(result);
    await command.promise;
    const { reports, failed } = manager.view().body as ExperimentsView;
    return [reports.map((each) => each.name + each.id).join(), failed?.error];
  };
  return { manager, run };
}

const report = (bytes: number): CommandResult => ({
  kind: "report",
  fileByExtension: new Map([["csv", new Uint8Array(bytes)]]),
});

test("one experiment runs at a time, and every report stays within a size limit", async () => {
  const { manager, run } = scripted();
  assert.deepEqual(await run("a", report(1)), ["a1", undefined]);
  assert.deepEqual(await run("a", { kind: "error", error: "No." }), ["a1", "No."]);
  assert.deepEqual(await run("b", report(1)), ["a1,b2", undefined]);
  assert.deepEqual(await run("a", report(1)), ["a1,b2,a3", undefined]);
  assert.deepEqual(
    ["3.csv", "1.csv", "3.yaml", "3", ""].map((file) => manager.report(file).status),
    [200, 200, 404, 404, 404],
  );
  assert.deepEqual(await run("b", report(33 << 20)), ["b4", undefined]);
  for (let count = 0; count < 101; count++) await run("a", report(1));
  assert.deepEqual(
    ["5.csv", "6.csv", "105.csv"].map((file) => manager.report(file).status),
    [404, 200, 200],
  );
});

test("a request needs a name", async () => {
  const { manager } = scripted();
  assert.equal((await manager.start({ name: "", text: "" })).status, 400);
});

test("the percent of a clock's drift is not labelled as a fault rate", () => {
  const steps = "steps: [{ fault: clock-drift, percent: 5 }, { fault: loss, percent: 6 }]";
  const labels = (text: string) => inputsOf(text).filter((input) => /=[5-7]/.test(input));
  assert.deepEqual(labels(steps), ["Step 1/Clock drift (%)=5", "Step 2/Fault rate (%)=6"]);
  assert.equal(labels(`${steps}\nvary: { steps.0.percent: [7] }`)[0], "Values to compare/Clock drift (%) of step 1=7");
});
