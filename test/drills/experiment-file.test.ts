// Tests that `azimuth drill run` runs the file of an experiment on real processes, with the file's cluster.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { tableInputOf } from "@azimuth/runs/loads/load.ts";

test("a real cluster has the varied election timeout, and names the field that it ignores", (context) => {
  const cwd = mkdtempSync(join(tmpdir(), "azimuth-experiment-"));
  context.after(() => rmSync(cwd, { recursive: true, force: true }));
  writeFileSync(
    join(cwd, "real.yaml"),
    `name: real
cluster: { partitions: 1, zoneLatency: 1ms }
load: { kv: 20, keys: 50, distribution: zipfian }
steady: 2s
steps: [{ fault: pause, target: leader of Items, for: 6s }]
recovery: 2s
vary: { cluster.electionTimeout: [2500ms] }
measures: [failoverMs]
repeat: 1
`,
  );
  const command = [join(import.meta.dirname, "../../packages/cli/bin/azimuth.js"), "drill", "run", "real.yaml"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
  assert.match(stderr, /ignores cluster\.zoneLatency/);
  const report = readFileSync(join(cwd, "drill-reports/real/1-2500ms/run-1.json"), "utf8");
  assert.match(report, /\d\d keys were read back, and 0 could not be read; 0 lost/);
  assert.ok(JSON.parse(report).stats.during.longestMs > 1_800, stdout);
  assert.ok(JSON.parse(report).measures.failoverMs > 1_800, stdout);
  assert.match(stdout, /time to a new leader/);
});

test("a check measures steps on nodes and chosen targets on real processes as in the simulation", (context) => {
  const cwd = mkdtempSync(join(tmpdir(), "azimuth-experiment-"));
  context.after(() => rmSync(cwd, { recursive: true, force: true }));
  writeFileSync(
    join(cwd, "both.yaml"),
    `name: both
cluster: { partitions: 1, routers: 1, failureTimeout: 5s }
load: { counter: 10 }
steady: 1s
steps: [{ fault: pause, target: follower of drill-counters, for: 1s }, { node: add, target: az-2 }, { at: 3s, node: lose, target: node-2 }]
recovery: 1s
measures: [movedReplicas, movedBytes]
assertions: [{ fullReplicationMs: { min: 3s, max: 10min } }]
repeat: 1
`,
  );
  const command = [join(import.meta.dirname, "../../packages/cli/bin/azimuth.js"), "simulate", "both.yaml", "--check"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /replicas moved +1 +1 +0%/);
  assert.match(stdout, /movedBytes was not measured in 1 run, because it needs simulated machines/);
});

const kv = `name: kv
load: { kv: 20, reads: 0% }
steady: 0s
steps: [{ fault: responses, effect: late, ms: 1, for: 2s }]
recovery: 0s
`;
const createItems = `import { DynamoDB, waitUntilTableExists } from ${JSON.stringify(import.meta.resolve("@aws-sdk/client-dynamodb"))};
  const client = new DynamoDB({});
  await client.createTable(${JSON.stringify(tableInputOf("Items", ["id"]))});
  await waitUntilTableExists({ client, minDelay: 1, maxDelay: 1, maxWaitTime: 300 }, { TableName: "Items" });`;

test("the load kv reuses its own table on a running cluster, but stays out of an application's", (context) => {
  const cwd = mkdtempSync(join(tmpdir(), "azimuth-experiment-"));
  context.after(() => rmSync(cwd, { recursive: true, force: true }));
  const azimuth = join(import.meta.dirname, "../../packages/cli/bin/azimuth.js");
  writeFileSync(join(cwd, "kv.yaml"), kv);
  writeFileSync(join(cwd, "setup.yaml"), `${kv}setup: node create.mjs\n`);
  writeFileSync(join(cwd, "create.mjs"), createItems);
  writeFileSync(
    join(cwd, "drills.mjs"),
    `import { spawnSync } from "node:child_process";
    import { DynamoDB, waitUntilTableNotExists } from ${JSON.stringify(import.meta.resolve("@aws-sdk/client-dynamodb"))};
    const [db, TableName] = [new DynamoDB({}), "Items"];
    const drill = (file = "kv.yaml") =>
      spawnSync(process.execPath, [${JSON.stringify(azimuth)}, "drill", "run", file], { encoding: "utf8" });
    const count = async () => (await db.scan({ TableName, ConsistentRead: true })).Count;
    const own = [drill().status, drill().status];
    for (const { id } of (await db.scan({ TableName, ConsistentRead: true })).Items) await db.deleteItem({ TableName, Key: { id } });
    own.push(drill().status);
    await db.putItem({ TableName, Item: { id: { S: "tea" } } });
    const before = await count();
    const { status, stdout } = drill();
    const added = (await count()) - before;
    await db.deleteTable({ TableName });
    await waitUntilTableNotExists({ client: db, minDelay: 1, maxDelay: 1, maxWaitTime: 300 }, { TableName });
    const ofEmpty = [drill("setup.yaml"), drill()].map((each) => /your own table/.test(each.stdout) && each.status);
    console.log(JSON.stringify({ own, status, stdout, added, ofEmpty, left: await count() }));`,
  );
  const command = [azimuth, "run", "--in-memory", "--", process.execPath, "drills.mjs"];
  const result = JSON.parse(spawnSync(process.execPath, command, { cwd, encoding: "utf8" }).stdout);
  assert.deepEqual([result.own, result.status, result.added], [[0, 0, 0], 2, 0], result.stdout);
  assert.deepEqual([result.ofEmpty, result.left], [[2, 2], 0]);
  assert.match(result.stdout, /would write into your own table Items/);
});

test("the load kv uses the table of a setup only if the data is discarded afterwards", (context) => {
  const cwd = mkdtempSync(join(tmpdir(), "azimuth-experiment-"));
  context.after(() => rmSync(cwd, { recursive: true, force: true }));
  writeFileSync(join(cwd, "kv.yaml"), `${kv}setup: node create.mjs\n`);
  writeFileSync(join(cwd, "create.mjs"), createItems);
  const azimuth = join(import.meta.dirname, "../../packages/cli/bin/azimuth.js");
  const run = (...flags: string[]) =>
    spawnSync(process.execPath, [azimuth, "run", ...flags, "--drill", "kv.yaml"], { cwd, encoding: "utf8" });
  const [discarded, kept] = [run("--in-memory"), run("--single-process", "--data", "kept")];
  assert.deepEqual([discarded.status, kept.status], [0, 2], discarded.stdout + discarded.stderr);
  assert.match(kept.stdout + kept.stderr, /would write into your own table Items/);
});
