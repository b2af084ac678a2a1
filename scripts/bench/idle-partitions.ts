// Measures the cost of idle partitions: CPU time and memory of each process of a local cluster with one table, and with
// many. Then it uses some of the tables, kills a node, and reports when all partitions have leaders again. CPU time is
// the kernel's count for each process, so other programs on the machine affect it little. Linux only.
//   node scripts/run.cjs scripts/bench/idle-partitions.ts [--partitions 1000] [--seconds 60]
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout as wait } from "node:timers/promises";
import { parseArgs } from "node:util";
import { CreateTableCommand, DynamoDBClient, GetItemCommand, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { recordedPids } from "@azimuth/local-cluster/local-files.ts";
import { startCluster } from "@azimuth/cli/start-cluster.ts";

interface Cost {
  /** The CPU usage as a fraction of one core. */
  readonly cores: number;
  readonly megabytes: number;
}

interface StatusPartition {
  readonly table: string | null;
  readonly leader: string | null;
}

/** The partitions per table. In DynamoDB, an on-demand table begins with four. */
const perTable = 4;
const createdAtOnce = 5;
const usedTables = 50;
/** Linux counts CPU time in hundredths of a second. */
const ticksPerSecond = 100;
const leadersLimitMs = 120_000;

const { values } = parseArgs({
  options: { partitions: { type: "string", default: "1000" }, seconds: { type: "string", default: "60" } },
});
const partitions = Number(values.partitions);
const seconds = Number(values.seconds);
assert.ok(Number.isInteger(partitions) && partitions >= 8 &&
  partitions <= 9_000, "--partitions is a number from 8 to 9000");
assert.ok(Number.isInteger(seconds) && seconds >= 5 && seconds <= 600, "--seconds is a number from 5 to 600");

await using cluster = await startCluster({ partitionsPerTable: perTable });
const client = new DynamoDBClient({ ...cluster.clientOptions, maxAttempts: 10 });
let timeouts = 0;
const tables = Array.from({ length: Math.ceil(partitions / perTable) }, (_, index) => `Idle-${index}`);

await create(tables.slice(0, 1));
const few = await measure();
const began = performance.now();
await create(tables.slice(1));
say(`${tables.length} tables with ${await countPartitions()} partitions were created in ${since(began)}; `
  + `${timeouts} requests timed out`);
const many = await measure();
say("process     CPU, one table  CPU, all   more      memory, one table     all    more");
for (const [name, after] of many) {
  const before = few.get(name) ?? assert.fail(name);
  say([
    name.padEnd(11), percent(before.cores, 15), percent(after.cores, 9), percent(after.cores - before.cores, 6),
    megabytes(before.megabytes, 19), megabytes(after.megabytes, 7), megabytes(after.megabytes - before.megabytes, 7),
  ].join(" "));
}

say(`${usedTables} tables were written and read in ${await use("before")}`);
await cluster.kill("node-2");
const killed = performance.now();
await leadersEverywhere("node-2");
say(`node-2 was killed: all partitions had leaders elsewhere after ${since(killed)}`);
say(`${usedTables} tables were written and read in ${await use("without node-2")}`);
const restarted = performance.now();
await cluster.restart("node-2");
await nodeRuns("node-2");
say(`node-2 was restarted and responded after ${since(restarted)}`);
say(`${usedTables} tables were written and read in ${await use("after")}`);

async function create(names: readonly string[]): Promise<void> {
  const left = [...names];
  await Promise.all(Array.from({ length: createdAtOnce }, async () => {
    for (let name = left.pop(); name !== undefined; name = left.pop()) {
      const TableName = name;
      await client.send(new CreateTableCommand({
        TableName, BillingMode: "PAY_PER_REQUEST", AttributeDefinitions: [{ AttributeName: "Id", AttributeType: "S" }],
        KeySchema: [{ AttributeName: "Id", KeyType: "HASH" }],
      })).catch((error: Error) => {
        // On a busy machine the request may time out; the next attempt shows whether the table was created.
        if (error.name === "ResourceInUseException") return;
        if (error.name !== "InternalServerError") throw error;
        timeouts++;
        left.push(TableName);
      });
    }
  }));
}

/** Measures after a pause in which the Raft groups quiesce and the work of creating them ends. */
async function measure(): Promise<ReadonlyMap<string, Cost>> {
  await wait(30_000);
  const before = cpuSeconds();
  const at = performance.now();
  await wait(seconds * 1000);
  const elapsed = (performance.now() - at) / 1000;
  const after = cpuSeconds();
  return new Map(recordedPids(cluster.directory).map(({ name, pid }) => {
    const used = (after.get(name) ?? 0) - (before.get(name) ?? 0);
    return [name, { cores: used / elapsed, megabytes: ownMegabytes(pid) }];
  }));
}

function cpuSeconds(): ReadonlyMap<string, number> {
  return new Map(recordedPids(cluster.directory).map(({ name, pid }) => {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    return [name, (Number(fields[11]) + Number(fields[12])) / ticksPerSecond];
  }));
}

/** Returns a process's memory without the pages that it shares with others. */
function ownMegabytes(pid: number): number {
  const kilobytes = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8").matchAll(/^Private_\w+: +(\d+) kB/gm);
  return [...kilobytes].reduce((sum, [, each]) => sum + Number(each), 0) / 1024;
}

/** Puts an item into some of the tables, one after the other, and reads it. */
async function use(value: string): Promise<string> {
  const at = performance.now();
  for (let index = 0; index < usedTables; index++) {
    const TableName = tables[Math.floor((index * tables.length) / usedTables)];
    const Key = { Id: { S: `item-${index}` } };
    await client.send(new PutItemCommand({ TableName, Item: { ...Key, Value: { S: value } } }));
    const { Item } = await client.send(new GetItemCommand({ TableName, Key, ConsistentRead: true }));
    assert.equal(Item?.["Value"]?.S, value);
  }
  return since(at);
}

async function status(): Promise<{
  readonly partitions: readonly StatusPartition[];
  readonly nodes: readonly { readonly name: string; readonly state: string }[];
}> {
  const response = await fetch(`${cluster.console}/api/status`);
  return await response.json() as Awaited<ReturnType<typeof status>>;
}

async function countPartitions(): Promise<number> {
  return (await status()).partitions.filter(({ table }) => table?.startsWith("Idle-")).length;
}

async function leadersEverywhere(without: string): Promise<void> {
  await until(async () => (await status()).partitions.every(({ leader }) => leader !== null && leader !== without));
}

async function nodeRuns(name: string): Promise<void> {
  await until(async () => (await status()).nodes.some((node) => node.name === name && node.state === "running"));
}

async function until(isSo: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + leadersLimitMs;
  while (!(await isSo())) {
    assert.ok(performance.now() < deadline, `not after ${leadersLimitMs / 1000} s`);
    await wait(100);
  }
}

function since(at: number): string {
  return `${((performance.now() - at) / 1000).toFixed(1)} s`;
}

function percent(share: number, width: number): string {
  return `${(share * 100).toFixed(1)}%`.padStart(width);
}

function megabytes(value: number, width: number): string {
  return `${value.toFixed(0)} MB`.padStart(width);
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
