// Runs suites that use moto under `azimuth run` and `azimuth explore`, and follows the recipes of
// docs/guides/existing-project.md with free ports in place of the fixed ones.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { temporaryProject } from "../../packages/cli/test/temporary-project.ts";
import { root } from "../../scripts/source-files.ts";

const probe = spawnSync("python3", ["-c", "import moto, flask_cors, freezegun, xdist"]);
const skip = probe.status !== 0 && "it needs python3 with moto, flask-cors, freezegun and pytest-xdist";
const guide = readFileSync(join(root, "docs/guides/existing-project.md"), "utf8");
const suite = Object.fromEntries(["test_bridge.py", "count_visit.py"].map((name) => [name, readFileSync(join(import.meta.dirname, name))]));

function azimuth(t: TestContext, files: Record<string, string | Buffer>, words: readonly string[], expectedStatus = 0): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(root, "packages/cli/bin/azimuth.js"), ...words], {
    cwd: temporaryProject(t, files).folder, encoding: "utf8",
  });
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
  const output = azimuth(t, {
    "azimuth.yaml": recipe("DynamoDB Local").replace("8000", port),
    "package.json": '{ "scripts": { "test": "node list.mjs" } }',
    "template.yaml": "Resources: { Orders: { Type: 'AWS::Serverless::SimpleTable', Properties: { TableName: orders } } }",
    "list.mjs": `import { DynamoDB } from "${import.meta.resolve("@aws-sdk/client-dynamodb")}";
      for (const endpoint of ["http://localhost:${port}", process.env.DYNAMODB_URL.trim()]) {
        const client = new DynamoDB({ endpoint, region: "local", credentials: { accessKeyId: "a", secretAccessKey: "b" } });
        console.log((await client.listTables()).TableNames.join());
      }`,
  }, ["run"]);
  assert.match(output, /^orders\norders$/m);
});

test("the recipe for moto runs a suite unchanged", { skip }, (t) => {
  assert.match(azimuth(t, { ...suite, "azimuth.yaml": recipe("moto") }, ["run"]), /\d+ passed/);
});

test("two workers run the same tests at once without sharing tables", { skip }, (t) => {
  assert.match(azimuth(t, suite, ["run", "--", "python3", "-m", "pytest", "-n", "2", "--dist", "each"]), /18 passed/);
});

test("AZIMUTH_MOTO=0 leaves DynamoDB in moto", { skip }, (t) => {
  const output = azimuth(t, suite, ["run", "--env", "AZIMUTH_MOTO=0", "--", "python3", "count_visit.py", "ADD visits :one"]);
  assert.match(output, /^1$[^]*no DynamoDB request/m);
});

test("fault search finds a double count under moto", { skip }, (t) => {
  const words = ["explore", "--faults", "lost-response", "--budget", "10min", "--", "python3", "count_visit.py", "ADD visits :one"];
  assert.match(azimuth(t, suite, words, 3), /UpdateItem/);
});

test("the recipe for LocalStack forwards S3 and keeps DynamoDB", { skip }, async (t) => {
  const other = await freePort();
  const script = `from moto.server import ThreadedMotoServer as S; S("127.0.0.1", ${other}, False).start(); print(flush=True); input()`;
  const server = spawn("python3", ["-c", script], { stdio: ["pipe", "pipe", "ignore"] });
  t.after(() => server.kill());
  await once(server.stdout, "readable");
  const port = await freePort();
  azimuth(t, {
    "azimuth.yaml": recipe("LocalStack").replace(/\b4566\b/, port).replace(/\b4567\b/, other),
    "test_services.py": `import boto3
session = boto3.Session("test", "test")
def client(service, port): return session.client(service, endpoint_url=f"http://localhost:{port}")
def test_services():
    client("s3", ${port}).create_bucket(Bucket="letters")
    client("dynamodb", ${port}).create_table(TableName="orders", BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}], AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])
    assert client("s3", ${other}).list_buckets()["Buckets"][0]["Name"] == "letters"
    assert client("dynamodb", ${other}).list_tables()["TableNames"] == []`,
  }, ["run"]);
});
