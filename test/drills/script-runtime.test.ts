// Compares the runtime of a simulated script with Node.js, and tests what a run says of its tests, tables and zones.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { clientWith, runScript } from "./script-folder.ts";

const programFiles = {
  "package.json": '{ "type": "module" }',
  "programs.mjs": readFileSync(join(import.meta.dirname, "scripts/programs.mjs"), "utf8"),
  "counts.ts": "export let count: number = 0; export const add = () => ++count;",
  "state.js": "export const state = {};",
  "common.cjs": "exports.state = {};",
  "inner.js":
    'export { add } from "./counts.ts"; export { state } from "./state.js"; export { default as common } from "./common.cjs";',
  "outer.mjs": 'export * from "./inner.js";',
  "lazy.js": 'export const load = () => import("./counts.ts");',
  "all.ts": `import common from "./common.cjs";
import { add, count } from "./counts.ts";
import { load } from "./lazy.js";
import * as outer from "./outer.mjs";
import { runPrograms } from "./programs.mjs";
import { state } from "./state.js";
export const print = async () => console.log("results " + JSON.stringify(await runPrograms({
  "TypeScript has one instance": async () => [add(), outer.add(), (await load()).add(), count],
  "JavaScript has one instance": () => [outer.state === state, outer.common.state === common.state],
})));`,
};
const resultsIn = (output: string) => JSON.parse(/^results (.*)/m.exec(output)?.[1] ?? assert.fail(output)) as object;

test("small programs have the same results in Node.js and in a simulation", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-programs-"));
  context.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(programFiles)) writeFileSync(join(folder, name), text);
  // A timer without a reference, as that of a signal, would let the process exit.
  const main =
    'setInterval(() => {}, 1000); import("./all.ts").then(({ print }) => print()).then(() => process.exit())';
  const inNode = resultsIn(
    execFileSync(process.execPath, ["--no-warnings", "-e", main], { cwd: folder, encoding: "utf8" }),
  );
  const { code, output } = await runScript({
    ...programFiles,
    "sdk.cjs": 'module.exports = require("@aws-sdk/client-dynamodb");',
    "load.mjs": `import { print } from "./all.ts";
import sdk from "./sdk.cjs";
export const setup = () => sdk.DynamoDB.name && print();
export default async function client({ config }) {
  const db = new (await import("@aws-sdk/client-dynamodb")).DynamoDB(config);
  return () => db.listTables({});
}`,
  });
  assert.deepEqual(resultsIn(output), inNode);
  assert.equal(code, 0, output);
});

test("a failed or unfinished test of node:test and an exit code keep a run from passing", async () => {
  const script = `import assert from "node:assert";
import { afterEach, describe, test } from "node:test";
${clientWith("await put('a');")}
const kinds = {
  passes: () => describe("suite", () => { afterEach(() => {}); test("a", () => {}); test.skip("b"); test.todo("c", assert.fail); }),
  fails: () => describe("suite", () => void test("sum", () => assert.fail("wrong sum"))),
  hangs: () => void test("wait", () => new Promise(() => {})),
  exits: () => (process.exitCode = 3),
  reportsAtExit: () => process.on("exit", (code) => process.exit(code + 1)),
  assertsAtExit: () => process.once("exit", () => assert.fail("never called")),
  cleansUp: () => process.on("exit", () => JSON.parse("")).on("exit", (code) => process.exit(code)),
};
export const setup = ({ params }) => void kinds[params.kind]();`;
  const { code, output, results } = await runScript(
    { "load.mjs": script },
    {
      cluster: { zones: 1, replicas: 1 },
      vary: { "load.params.kind": ["passes", "fails", "hangs", "exits", "reportsAtExit", "assertsAtExit", "cleansUp"] },
    },
    ["--jobs", "1"],
  );
  assert.deepEqual(
    [code, results.runs.map(({ outcome }) => outcome)],
    [1, ["passed", "failed", "none", "failed", "failed", "failed", "passed"]],
    output,
  );
  assert.match(output, /The script's test "sum" failed: AssertionError.*wrong sum \(load\.mjs, line 13\)/);
  assert.match(output, /The script's test "wait" did not end/);
});

test("a provisioned table throttles, or the report says that limits are off", async () => {
  const body = "await db.putItem({ TableName: 'Small', Item: { id: { S: 'a' }, pad: { S: 'x'.repeat(1e5) } } });";
  const script = `${clientWith(body, "maxAttempts: 1")}
export const setup = ({ config }) => new DynamoDB(config).createTable({
  TableName: "Small", ProvisionedThroughput: { ReadCapacityUnits: 1, WriteCapacityUnits: 1 },
  AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }], KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
});`;
  const { output, results } = await runScript(
    { "load.mjs": script },
    { vary: { "cluster.capacity": ["count", "enforce"] } },
  );
  const found = results.runs.map(({ measures, notes }) => [
    measures.throttledPercent! > 50,
    /limits are off/.test(notes.join()),
  ]);
  assert.deepEqual(
    found,
    [
      [false, true],
      [true, false],
    ],
    output,
  );
  assert.match(output, /the provisioned capacity of Small throttled no request/);
});

test("an SDK object keeps the zone of its client when another client uses it", async () => {
  const script = `import { DynamoDB } from "@aws-sdk/client-dynamodb";
const all = [];
export default function client({ config, index }) {
  all.push(new DynamoDB(config));
  return () => all[(index + 1) % 3].getItem({ TableName: "Items", Key: { id: { S: "a" } } });
}`;
  const { results } = await runScript(
    { "load.mjs": script },
    {
      load: { script: "load.mjs", pause: "200ms", by: "zone" },
      measures: ["slowestMs"],
      steps: [{ at: "0s", fault: "responses", effect: "late", for: "1s", target: "router-2", ms: 100 }],
    },
  );
  const groups = results.runs[0]!.groups!.map(({ name, measured }) => [
    name,
    Math.round(measured.measures.slowestMs! / 100),
  ]);
  assert.deepEqual(Object.fromEntries(groups), { "az-1": 1, "az-2": 0, "az-3": 0 });
});
