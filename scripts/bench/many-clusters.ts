// Starts several clusters concurrently, each from its own test process, as test runners do. All must serve their
// clients. Then one test process is killed and the others exit gracefully, and nothing may be left: no process, no port
// and no data. Prints how long the starts took; they share this machine, so a single start is faster.
//   node scripts/run.cjs scripts/bench/many-clusters.ts [--clusters 10]
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as wait } from "node:timers/promises";
import { parseArgs } from "node:util";
import { readLocalCluster, recordedPids } from "@azimuth/local-cluster/local-files.ts";
import { isFree } from "@azimuth/local-cluster/local-ports.ts";

interface Ready {
  readonly directory: string;
  readonly endpoint: string;
  readonly startedMs: number;
}

const leftLimitMs = 120_000;
const library = join(import.meta.dirname, "..", "..", "packages", "cli", "src", "start-cluster.ts");
/** The test program. It prints its cluster's details after a put and a get, and stops the cluster when stdin closes. */
const program = `
  import {
    CreateTableCommand, DynamoDBClient, GetItemCommand, PutItemCommand, waitUntilTableExists,
  } from "@aws-sdk/client-dynamodb";
  import { startCluster } from ${JSON.stringify(library)};
  const began = performance.now();
  const cluster = await startCluster();
  const startedMs = performance.now() - began;
  const client = new DynamoDBClient({ ...cluster.clientOptions, maxAttempts: 10 });
  const Item = { Id: { S: cluster.endpoint } };
  await client.send(new CreateTableCommand({
    TableName: "Orders", BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: [{ AttributeName: "Id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "Id", KeyType: "HASH" }],
  }));
  await waitUntilTableExists({ client, minDelay: 1, maxWaitTime: 60 }, { TableName: "Orders" });
  await client.send(new PutItemCommand({ TableName: "Orders", Item }));
  const got = await client.send(new GetItemCommand({ TableName: "Orders", Key: Item, ConsistentRead: true }));
  if (got.Item?.Id.S !== cluster.endpoint) throw new Error("another cluster responded");
  const { directory, endpoint } = cluster;
  process.stdout.write(JSON.stringify({ directory, endpoint, startedMs }) + "\\n");
  process.stdin.resume().once("end", async () => {
    await cluster.stop();
    process.exit(0);
  });
`;

const { values } = parseArgs({ options: { clusters: { type: "string", default: "10" } } });
const count = Number(values.clusters);
assert.ok(Number.isInteger(count) && count > 0 && count <= 50, "--clusters is a number up to 50");

const tests = Array.from({ length: count }, () => {
  const words = ["--disable-warning=ExperimentalWarning", "--input-type=module", "--eval", program];
  return spawn(process.execPath, words, { stdio: ["pipe", "pipe", "inherit"] });
});
const ready = await Promise.all(tests.map(async (child): Promise<Ready> => {
  for await (const line of createInterface({ input: child.stdout })) return JSON.parse(line) as Ready;
  throw new Error("a test ended before its cluster was usable");
}));
const seconds = ready.map(({ startedMs }) => startedMs / 1000).toSorted((left, right) => left - right);
say(`${count} clusters are usable; the first start took ${seconds[0]?.toFixed(1)} s, the last ` +
  `${seconds.at(-1)?.toFixed(1)} s`);
assert.equal(new Set(ready.map(({ endpoint }) => endpoint)).size, count);

const pids = ready.flatMap(({ directory }) => recordedPids(directory).map(({ pid }) => pid));
const ports = ready.flatMap(({ directory }) => portsOf(directory));
const ends = tests.map((child) => once(child, "exit"));
tests[0]?.kill("SIGKILL");
for (const child of tests.slice(1)) child.stdin.end();
await Promise.all(ends);
const deadline = performance.now() + leftLimitMs;
const left = () =>
  [...ready.map(({ directory }) => directory).filter((path) => existsSync(path)), ...pids.filter(isAlive)];
while (left().length > 0 && performance.now() < deadline) await wait(100);
assert.deepEqual(left(), [], "this is left behind");
for (const port of ports) assert.ok(await isFree(port), `port ${port} is still taken`);
say(`one test was killed, the others ended: of ${pids.length} processes, ${ports.length} ports and ${count} ` +
  `directories nothing is left`);

function portsOf(directory: string): readonly number[] {
  const { endpoint, console, agent, routerHttp, nodes } = readLocalCluster(directory)?.ports ?? assert.fail(directory);
  return [endpoint, console, agent, routerHttp, ...nodes.flatMap(({ grpc, http }) => [grpc, http])];
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

function say(sentence: string): void {
  process.stdout.write(`${sentence}\n`);
}
