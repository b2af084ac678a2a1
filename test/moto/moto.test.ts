// Runs suites that use moto under `azimuth run` and `azimuth explore`, and follows the recipes of
// docs/guides/testing.md with free ports in place of the fixed ones.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { temporaryProject } from "../../packages/cli/test/temporary-project.ts";
import { root } from "../../scripts/source-files.ts";

const probe = spawnSync("python3", ["-c", "import moto, flask_cors, freezegun, xdist"]);
const skip = probe.status !== 0 && "it needs python3 with moto, flask-cors, freezegun and pytest-xdist";
const skipImport =
  skip || (spawnSync("python3", ["-c", "import py_partiql_parser"]).status !== 0 && "it needs py-partiql-parser");
const guide = readFileSync(join(root, "docs/guides/testing.md"), "utf8");
const suite = Object.fromEntries(
  ["test_bridge.py", "count_visit.py"].map((name) => [name, readFileSync(join(import.meta.dirname, name))]),
);

function azimuth(
  t: TestContext,
  files: Record<string, string | Buffer>,
  words: readonly string[],
  expectedStatus = 0,
): string {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, "packages/cli/bin/azimuth.js"), ...words],
    {
      cwd: temporaryProject(t, files).folder,
      encoding: "utf8",
    },
  );
  assert.equal(status, expectedStatus, stdout + stderr);
  return stdout + stderr;
}

function recipe(emulator: string): string {
  return /```yaml\n([^`]*)/.exec(guide.split(`## From ${emulator}`)[1] ?? "")?.[1] ?? assert.fail(emulator);
}

async function freePort(): Promise<string> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return String(port);
}

test("the recipe for DynamoDB Local serves a fixed port, a variable and a template", async (t) => {
  const port = await freePort();
  const output = azimuth(
    t,
    {
      "azimuth.yaml": recipe("DynamoDB Local").replace("8000", port),
      "package.json": '{ "scripts": { "test": "node list.mjs" } }',
      "template.yaml":
        "Resources: { Orders: { Type: 'AWS::Serverless::SimpleTable', Properties: { TableName: orders } } }",
      "list.mjs": `import { DynamoDB } from "${import.meta.resolve("@aws-sdk/client-dynamodb")}";
      for (const endpoint of ["http://localhost:${port}", process.env.DYNAMODB_URL.trim()]) {
        const client = new DynamoDB({ endpoint, region: "local", credentials: { accessKeyId: "a", secretAccessKey: "b" } });
        console.log((await client.listTables()).TableNames.join());
      }`,
    },
    ["run"],
  );
  assert.match(output, /^orders\norders$/m);
});

test("the first healthy response comes after the tables exist", async (t) => {
  const Resources = Object.fromEntries(
    Array.from({ length: 20 }, (_, at) => [`Table${at}`, { Type: "AWS::Serverless::SimpleTable" }]),
  );
  const { folder } = temporaryProject(t, { "template.json": JSON.stringify({ Resources }) });
  const port = await freePort();
  const words = ["serve", "--in-memory", "--no-auth", "--port", port, "--tables", "template.json"];
  const server = spawn(process.execPath, [join(root, "packages/cli/bin/azimuth.js"), ...words], { cwd: folder });
  const exited = once(server, "exit");
  try {
    const endpoint = `http://127.0.0.1:${port}`;
    while (
      server.exitCode === null &&
      !(await fetch(`${endpoint}/health`).then(
        ({ ok }) => ok,
        () => false,
      ))
    )
      await wait(5);
    const headers = { "content-type": "application/x-amz-json-1.0", "x-amz-target": "DynamoDB_20120810.ListTables" };
    const listed = (await (await fetch(endpoint, { method: "POST", headers, body: "{}" })).json()) as {
      TableNames: string[];
    };
    assert.equal(listed.TableNames.length, 20);
  } finally {
    server.stdin.end();
    await exited;
  }
});

test("the recipe for moto runs a suite unchanged", { skip }, (t) => {
  assert.match(azimuth(t, { ...suite, "azimuth.yaml": recipe("moto") }, ["run"]), /\d+ passed/);
});

test("under moto nothing expires, and exports and imports use the mock's buckets", { skip: skipImport }, (t) => {
  const files = { ...suite, "test_transfers.py": readFileSync(join(import.meta.dirname, "test_transfers.py")) };
  const words = ["run", "--in-memory", "--ttl-sweep-ms", "100", "--", "python3", "-m", "pytest", "test_transfers.py"];
  assert.match(azimuth(t, files, words), /2 passed/);
});

test("a table that only emulators accept is rejected with the flag that accepts it", (t) => {
  const files = {
    "create.mjs": `async function call(operation, input) {
      const headers = { "content-type": "application/x-amz-json-1.0", "x-amz-target": "DynamoDB_20120810." + operation };
      const body = JSON.stringify({ TableName: "Pets", ...input });
      const response = await fetch(process.env.AWS_ENDPOINT_URL, { method: "POST", headers, body });
      if (!response.ok) throw new Error(await response.text());
    }
    await call("CreateTable", {
      BillingMode: "PAY_PER_REQUEST", KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: ["id", "age"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    });
    await call("GetItem", { Key: { id: { S: "a" } } });`,
  };
  const run = ["run", "--in-memory", "--no-auth"];
  const program = ["--", "node", "create.mjs"];
  assert.match(
    azimuth(t, files, [...run, ...program], 1),
    /defined in AttributeDefinitions"[^]*^azimuth: CreateTable for Pets was rejected.*of age\..* --lenient-tables\.$/m,
  );
  const warning = /CreateTable for Pets was accepted by --lenient-tables, but DynamoDB\s+rejects\s+it/;
  assert.match(azimuth(t, files, [...run, "--lenient-tables", ...program]), warning);
  assert.match(azimuth(t, files, ["explore", "--lenient-tables", "--faults", "errors", ...program]), warning);
});

test("a table file that only emulators accept is rejected with the flag, and accepted with a warning", (t) => {
  const KeySchema = [{ AttributeName: "id", KeyType: "HASH" }];
  const table = {
    TableName: "Pets",
    BillingMode: "PAY_PER_REQUEST",
    KeySchema,
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    GlobalSecondaryIndexes: [{ IndexName: "ById", KeySchema, Projection: { ProjectionType: "INCLUDE" } }],
  };
  const [files, words] = [
    { "pets.json": JSON.stringify(table) },
    ["serve", "--in-memory", "--port", "0", "--tables", "pets.json"],
  ];
  assert.match(
    azimuth(t, files, words, 1),
    /^--lenient-tables accepts that in Pets the index ById has the ProjectionType INCLUDE/m,
  );
  assert.match(azimuth(t, files, [...words, "--lenient-tables"]), /Pets was accepted by --lenient-tables/);
  const get = `await fetch(process.env.AWS_ENDPOINT_URL, { method: "POST", body: '{"TableName":"Pets","Key":{"id":{"S":"a"}}}',
    headers: { "content-type": "application/x-amz-json-1.0", "x-amz-target": "DynamoDB_20120810.GetItem" } });`;
  const search = [
    "explore",
    "--lenient-tables",
    "--tables",
    "pets.json",
    "--jobs",
    "1",
    "--faults",
    "errors",
    "--",
    "node",
    "get.mjs",
  ];
  assert.match(azimuth(t, { ...files, "get.mjs": get }, search), /Pets was accepted by --lenient-tables/);
  assert.match(azimuth(t, files, search.toSpliced(1, 1), 2), /Pets was rejected .*`lenient-tables: true`/);
});

test("a reset deletes all files of a start whose tables could not be created", (t) => {
  const KeySchema = [{ AttributeName: "id", KeyType: "HASH" }];
  const table = {
    TableName: "Pets",
    KeySchema,
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "BOOL" }],
  };
  const data = join(temporaryProject(t, {}).folder, "data");
  azimuth(
    t,
    { "pets.json": JSON.stringify(table) },
    ["serve", "--in-memory", "--port", "0", "--data", data, "--tables", "pets.json"],
    1,
  );
  assert.ok(existsSync(join(data, "creating-tables")));
  azimuth(t, {}, ["reset", "--yes", "--data", data]);
  assert.ok(!existsSync(data));
});

test("two workers run the same tests at once without sharing tables", { skip }, (t) => {
  assert.match(azimuth(t, suite, ["run", "--", "python3", "-m", "pytest", "-n", "2", "--dist", "each"]), /18 passed/);
});

test("AZIMUTH_MOTO=0 leaves DynamoDB in moto", { skip }, (t) => {
  const output = azimuth(t, suite, [
    "run",
    "--env",
    "AZIMUTH_MOTO=0",
    "--",
    "python3",
    "count_visit.py",
    "ADD visits :one",
  ]);
  assert.match(output, /^1$[^]*no DynamoDB request/m);
});

test("fault search finds a double count under moto", { skip }, (t) => {
  const words = [
    "explore",
    "--faults",
    "lost-response",
    "--budget",
    "10min",
    "--",
    "python3",
    "count_visit.py",
    "ADD visits :one",
  ];
  assert.match(azimuth(t, suite, words, 3), /UpdateItem/);
});

test("the recipe for LocalStack forwards S3 and keeps DynamoDB", { skip }, async (t) => {
  const other = await freePort();
  const script = `from moto.server import ThreadedMotoServer as S; S("127.0.0.1", ${other}, False).start(); print(flush=True); input()`;
  const server = spawn("python3", ["-c", script], { stdio: ["pipe", "pipe", "ignore"] });
  t.after(() => server.kill());
  await once(server.stdout, "readable");
  const port = await freePort();
  azimuth(
    t,
    {
      "azimuth.yaml": recipe("LocalStack")
        .replace(/\b4566\b/, port)
        .replace(/\b4567\b/, other),
      "test_services.py": `import boto3
session = boto3.Session("test", "test")
def client(service, port): return session.client(service, endpoint_url=f"http://localhost:{port}")
def test_services():
    client("s3", ${port}).create_bucket(Bucket="letters")
    client("dynamodb", ${port}).create_table(TableName="orders", BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}], AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])
    assert client("s3", ${other}).list_buckets()["Buckets"][0]["Name"] == "letters"
    assert client("dynamodb", ${other}).list_tables()["TableNames"] == []`,
    },
    ["run"],
  );
});
