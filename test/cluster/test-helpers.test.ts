// Tests the helpers for test runners from their sources, with node:test. scripts/package/try.ts also runs the built
// package with Vitest and Jest, and its fault search.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { before, describe, test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { useAzimuth } from "@azimuth/cli/testing/node-test.ts";
import { isFree } from "@azimuth/local-cluster/local-ports.ts";
import { until } from "../wait.ts";

const azimuth = useAzimuth();
const db = new DynamoDB({ maxAttempts: 2 });
const item = { TableName: "Pages", Key: { id: { S: "home" } } };
const add = { ...item, UpdateExpression: "ADD visits :one", ExpressionAttributeValues: { ":one": { N: "1" } } };
const visits = async () => (await db.getItem(item)).Item?.["visits"]?.N;
const faultIds = async () => (await azimuth.faults()).map(({ id }) => id);

before(async () => {
  await db.createTable({
    TableName: "Pages",
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  });
  await db.updateItem(add);
});

test("a fault ends with its block, and leaves the others alone", async () => {
  await azimuth.delay("az-1", 1);
  {
    await using _throttled = await azimuth.throttle("UpdateItem");
    await assert.rejects(db.updateItem(add), { name: "ProvisionedThroughputExceededException" });
    assert.equal(await visits(), "1");
  }
  await db.updateItem(add);
  assert.deepEqual(await faultIds(), ["delay az-1"]);
  await assert.rejects(azimuth.kill("az-9"), /az-9/);
});

test("a subtest's writes and faults are undone, and a snapshot can be restored after a reset", async (context) => {
  await context.test("the subtest", async () => {
    await db.updateItem(add);
    await azimuth.kill("az-3");
  });
  assert.deepEqual([await visits(), await faultIds()], ["1", []]);
  const snapshot = await azimuth.snapshot();
  await azimuth.reset();
  assert.equal(await visits(), undefined);
  await azimuth.restore(snapshot);
  assert.equal(await visits(), "1");
});

test("a parent's faults outlast its subtests, even one that replaces them", async (context) => {
  await azimuth.failRequests("UpdateItem");
  await azimuth.delay("az-1", 1);
  const faults = async () => new Map((await azimuth.faults()).map(({ id, fault }) => [id, fault]));
  const ofParent = await faults();
  for (const name of ["the first", "the second"]) {
    await context.test(name, async () => {
      assert.deepEqual(await faults(), ofParent);
      await assert.rejects(db.updateItem(add), { name: "InternalServerError" });
      assert.equal(await visits(), "1");
      await db.deleteItem(item);
      await azimuth.throttle("UpdateItem");
      await azimuth.delay("az-1", 2);
      await azimuth.kill("az-3");
    });
  }
  assert.deepEqual(await faults(), ofParent);
});

test("a parent's faults keep their end and their count, and a subtest's kill of the same target ends", async (context) => {
  await azimuth.failRequests({ operation: "Scan", nth: 1 });
  await db.scan({ TableName: "Pages" });
  await azimuth.delay("az-1", 1, { forMs: 100_000 });
  const end = Date.now() + 100_000;
  await azimuth.kill("leader of Pages");
  await visits();
  await context.test("the subtest", async () => {
    await db.updateItem(add);
    await azimuth.delay("az-1", 2);
    await azimuth.kill("leader of Pages");
  });
  const faults = await azimuth.faults();
  assert.equal(faults.find(({ fault }) => fault.kind === "kill")?.processes.length, 1);
  assert.ok(Math.abs((faults.find(({ fault }) => fault.kind === "delay")?.until ?? 0) - end) < 10_000);
  assert.equal((await db.scan({ TableName: "Pages" })).$metadata.attempts, 1);
  assert.equal(await visits(), "1");
});

describe("a suite", () => {
  let refusal: unknown;
  before(async () => void (refusal = await azimuth.throttle().catch((error: unknown) => error)));
  test("is refused a fault outside its tests", async () => {
    assert.match(String(refusal), /inject it in `beforeEach` or in the test/);
    assert.deepEqual(await faultIds(), []);
  });
});

test("a test's own cleanup runs after its faults have ended, and before its writes are undone", async (context) => {
  let seen;
  await context.test("the subtest", async (subtest) => {
    subtest.after(async () => void (seen = await visits()));
    await db.updateItem(add);
    await azimuth.failRequests();
  });
  assert.deepEqual([seen, await visits()], ["2", "1"]);
});

test(
  "a concurrent test keeps its writes when another one ends, and is refused faults",
  { concurrency: 2 },
  async (context) => {
    const written = Promise.withResolvers<void>();
    const short = context.test("the short one", () => written.promise);
    await context.test("the long one", async () => {
      await db.updateItem(add).finally(written.resolve);
      await short;
      assert.equal(await visits(), "2");
      await assert.rejects(azimuth.kill("az-1"), /must not run concurrently/);
    });
  },
);

test("a verdict passes only with evidence, and explains an error of its function", async () => {
  const passed = await azimuth.verdict(async () => {
    await azimuth.loseResponse("TransactWriteItems");
    await db.transactWriteItems({ TransactItems: [{ Update: add }] });
  });
  assert.equal(passed.result, "passed");
  await assert.rejects(
    azimuth.verdict(() => undefined),
    /The verdict is inconclusive/,
  );

  const countTwice = async () => {
    await azimuth.loseResponse();
    await db.updateItem(add);
  };
  const { result, findings } = await azimuth.verdict(countTwice, { check: false });
  assert.deepEqual([result, findings.map(({ type }) => type)], ["failed", ["applied twice"]]);
  assert.equal((await azimuth.verdict(countTwice, { ignore: [{ table: "Pages" }] })).result, "passed");
  const cause = new Error("by the test");
  await assert.rejects(
    azimuth.verdict(() => countTwice().then(() => Promise.reject(cause))),
    { message: /applied twice/i, cause },
  );
  await assert.rejects(
    azimuth.verdict(() => Promise.reject(cause)),
    cause,
  );
});

test("an invalid option is reported by useAzimuth itself", () => {
  assert.throws(() => useAzimuth({ routers: 0 }), /--routers must be a whole number/);
});

test("no process, directory or socket is left after kill -9 of the test process", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "killed-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  const program = `import { readdirSync } from "node:fs";
    import { useAzimuth } from ${JSON.stringify(import.meta.resolve("@azimuth/cli/testing/node-test.ts"))};
    const { endpoint, controlUrl } = useAzimuth({ inMemory: false });
    const { nodes } = await (await fetch(controlUrl + "/api/status")).json();
    const seen = { urls: [endpoint, controlUrl], pid: nodes[0].pid, files: readdirSync(process.env.TMPDIR) };
    process.stderr.write(JSON.stringify(seen), () => process.kill(process.pid, "SIGKILL"));`;
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, TMPDIR: folder };
  const child = spawn(process.execPath, ["--no-warnings", "--input-type=module", "--eval", program], { env });
  const [output, [, signal]] = await Promise.all([text(child.stderr), once(child, "exit")]);
  assert.equal(signal, "SIGKILL", output);
  const { urls, pid, files } = JSON.parse(output) as { urls: string[]; pid: number; files: string[] };
  assert.notDeepEqual(files, []);
  await until("the process has ended", () => !isRunning(pid));
  assert.deepEqual(readdirSync(folder), []);
  for (const url of urls) assert.ok(await isFree(Number(new URL(url).port)), url);
});

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
