// Runs the image as docs/guides/running.md describes: one container with a single-process cluster.
//   node scripts/run.cjs test/compose/check-one-container.ts      needs Docker, and the image `azimuth`
// Without a Docker engine it says so and succeeds.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { until } from "../wait.ts";

const anyKey = { accessKeyId: "local", secretAccessKey: "local" };
const item = { TableName: "Music", Key: { Artist: { S: "Nina Simone" } } };
const containers: string[] = [];

if (spawnSync("docker", ["version"], { stdio: "ignore" }).status !== 0) {
  process.stdout.write("FAILED no Docker engine responds\n");
  process.exit(1);
}
try {
  await checkOpen(start("--env", "AZIMUTH_NO_AUTH=1", "azimuth"));
  await checkProtected(start("azimuth", "--in-memory"));
  process.stdout.write("the single container works\n");
} catch (error) {
  for (const id of containers) process.stdout.write(logsOf(id));
  throw error;
} finally {
  if (containers.length > 0) docker("rm", "--force", "--volumes", ...containers);
}

/** It accepts any key, takes faults, and keeps its data when it is killed and started again. */
async function checkOpen(id: string): Promise<void> {
  await untilHealthy(id);
  assert.match(logsOf(id), /AUTHENTICATION IS OFF/);
  const db = clientOf(id, anyKey);
  await db.createTable({
    TableName: item.TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "Artist", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "Artist", AttributeType: "S" }],
  });
  const kill = { method: "POST", headers: { "content-type": "application/json" }, body: '{"target": "az-2"}' };
  assert.equal((await fetch(`${urlOf(id, 8080)}/api/kill`, kill)).status, 200);
  await db.putItem({ TableName: item.TableName, Item: item.Key });
  assert.match(docker("exec", id, "azimuth", "status"), /az-2 +node-2 +killed/);
  docker("exec", id, "test", "-w", "drill-reports");
  docker("kill", id);
  docker("start", id);
  await untilHealthy(id);
  assert.deepEqual((await clientOf(id, anyKey).getItem({ ...item, ConsistentRead: true })).Item, item.Key);
  docker("stop", id);
  assert.equal(docker("inspect", "--format", "{{.State.ExitCode}}", id), "0");
}

/** By default both ports need the secrets that are in the log. */
async function checkProtected(id: string): Promise<void> {
  await untilHealthy(id);
  const { credentials } = JSON.parse(docker("logs", id)) as { readonly credentials: typeof anyKey };
  await assert.rejects(clientOf(id, anyKey).listTables({}), { name: "UnrecognizedClientException" });
  assert.deepEqual((await clientOf(id, credentials).listTables({})).TableNames, []);
  const faults = `${urlOf(id, 8080)}/api/faults`;
  assert.equal((await fetch(faults)).status, 401);
  const authorization = `Basic ${btoa(/login (azimuth:\w+)/.exec(logsOf(id))?.[1] ?? "")}`;
  assert.equal((await fetch(faults, { headers: { authorization } })).status, 200);
}

function start(...words: readonly string[]): string {
  const id = docker("run", "--detach", "--publish", "127.0.0.1::8000", "--publish", "127.0.0.1::8080", ...words);
  containers.push(id);
  return id;
}

async function untilHealthy(id: string): Promise<void> {
  await until(
    "the container is healthy",
    () => {
      const state = docker("inspect", "--format", "{{.State.Status}} {{.State.Health.Status}}", id);
      assert.match(state, /^running/);
      // The port responds before the start has printed its result.
      return state === "running healthy" && logsOf(id).includes("For other machines");
    },
    { pollMs: 200 },
  );
}

function clientOf(id: string, credentials: typeof anyKey): DynamoDB {
  return new DynamoDB({ endpoint: urlOf(id, 8000), region: "us-east-1", credentials: { ...credentials } });
}

function urlOf(id: string, port: number): string {
  return `http://${docker("port", id, String(port))}`;
}

function logsOf(id: string): string {
  const { stdout, stderr } = spawnSync("docker", ["logs", id], { encoding: "utf8" });
  return stdout + stderr;
}

function docker(...words: readonly string[]): string {
  return execFileSync("docker", words, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim();
}
