// Tests that searches and service drills do not repeat a program's calls to an outside host, and what a refusal means.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import { folderWith, outside, startMock, testInNamespace } from "./namespace.ts";

const root = join(import.meta.dirname, "../..");
const azimuth = [process.execPath, join(root, "packages/cli/src/main.ts")];
const tables = {
  TableName: "Orders",
  KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
  AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  BillingMode: "PAY_PER_REQUEST",
};

/** In `body`, `mail()` calls the outside host, `driver()` connects to it past the hooks, and `put()` stores an item. */
async function project(context: TestContext, body: string) {
  const far = await startMock(context, outside.address);
  const folder = folderWith(context, {
    "tables.json": JSON.stringify([tables]),
    "drill.yaml": `name: Errors
service: { run: node app.mjs }
traffic: { rate: 20, requests: ["PUT /orders/{id}"] }
steady: 2s
recovery: 2s
steps: [{ fault: responses, effect: InternalServerError, for: 2s }]
assertions: [crashes: 0]`,
    "app.mjs": `import { spawn } from "node:child_process";
      import { createServer } from "node:http";
      import { DynamoDB } from ${JSON.stringify(import.meta.resolve("@aws-sdk/client-dynamodb"))};
      const db = new DynamoDB({ maxAttempts: 1 });
      const put = (id = "a") => db.putItem({ TableName: "Orders", Item: { id: { S: id } } });
      const mail = (path = "") => fetch("http://${outside.host}:${far.port}/" + path);
      const driver = () => spawn("bash", ["-c", "exec 3<>/dev/tcp/${outside.address}/${far.port}; sleep 60"]);
      const serve = (work) => createServer(async ({ method, url }, response) => {
        if (method === "PUT") await work(url.split("/").pop());
        response.end();
      }).listen(process.env.PORT);
      ${body}`,
  });
  const environment = { ...process.env, HOME: folder, NODE_COMPILE_CACHE: join(root, "node_modules/.cache/azimuth") };
  const start = (...words: string[]) => startRealProgram({ command: [...azimuth, ...words], folder, environment }).exit;
  return {
    far,
    explore: (...flags: string[]) =>
      start("explore", "--tables", "tables.json", "--faults", "persistent-errors", ...flags, "--", "node", "app.mjs"),
    drill: () => start("drill", "run", "drill.yaml", "--tables", "tables.json"),
    calls: () => start("drill", "all", "--service-from", "drill.yaml", "--tables", "tables.json", "--only", "calls"),
  };
}

function assertNamesHost(output: string): void {
  assert.equal(output.match(/connections\s+to\s+mail\.example\.test\./g)?.length, 1, output);
}

testInNamespace("repetitions do not reach outside hosts", import.meta.filename, () => {
  for (const [name, body, code, calls] of [
    ["passes a program that tolerates the refusal", "await mail().catch(() => {}); await put();", 0, 1],
    ["finds the bug of such a program", "await mail().catch(() => {}); await put().catch(() => {});", 3, 1],
    ["has no verdict for a program that needs the host", "await put(); await mail();", 2, 1],
    ["has no finding that a refusal has caused", "await put().catch(() => mail().then(() => put(), () => {}));", 2, 0],
  ] as const) {
    test(`a search ${name}`, async (context) => {
      const { far, explore } = await project(context, body);
      const result = await explore();
      assert.equal(result.code, code, result.output);
      assertNamesHost(result.output);
      assert.equal(far.seen.length, calls);
    });
  }

  test("a search that starts anew with its setup reports no violation that a refusal has caused", async (context) => {
    const body = `if (process.argv[2]) process.exit((await db.scan({ TableName: "Orders" })).Count % 2);
      await put(); await mail().then(() => put("b"), () => {});`;
    const result = await (await project(context, body)).explore("--setup", "true", "--check", "node app.mjs check");
    assert.equal(result.code, 2, result.output);
    assertNamesHost(result.output);
  });

  const direct = /has\s+connected\s+to\s+the\s+outside\s+host\s+203\.0\.113\.7,/;

  test("a search stops without a verdict if a connection cannot be refused", async (context) => {
    const body = "const child = driver(); await put(); setTimeout(() => (child.kill(), process.exit()), 2_500);";
    const result = await (await project(context, body)).explore();
    assert.equal(result.code, 2, result.output);
    assert.match(result.output, direct);
  });

  test("a drill stops without a verdict if a connection cannot be refused", async (context) => {
    const { calls, drill } = await project(context, "driver(); serve(put);");
    for (const run of [calls, drill]) {
      const result = await run();
      assert.equal(result.code, 2, result.output);
      assert.match(result.output, direct);
    }
  });

  // The drill's outcome depends on the machine's load, so tools/drills/test checks it on virtual time.
  test("a drill's service reaches the host only while it starts", async (context) => {
    const body = 'await mail("start"); serve((id) => mail().catch(() => {}).then(() => put(id)));';
    const { far, calls } = await project(context, body);
    assertNamesHost((await calls()).output);
    assert.deepEqual(new Set(far.seen), new Set(["GET /start"]));
  });
});
