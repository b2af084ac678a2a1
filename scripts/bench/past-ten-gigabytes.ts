// Loads one table past the size at which partitions split, and shows what the split does to those who write: prints a
// line every ten seconds, and at the end the throughput before, during and after the first split. Without
// --partition-mb that is DynamoDB's 10 GB, which needs a quiet machine and 64 GB of free disk. The data is in the
// system's temporary directory (TMPDIR sets another) and is deleted at the end, also after Ctrl-C.
//   node scripts/run.cjs scripts/bench/past-ten-gigabytes.ts [--partition-mb 10240]
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as wait } from "node:timers/promises";
import { parseArgs } from "node:util";
import { CreateTableCommand, DynamoDBClient, PutItemCommand, waitUntilTableExists } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";

interface Look {
  readonly at: number;
  readonly megabytesWritten: number;
  readonly partitions: number;
  readonly isSplitting: boolean;
}

const TableName = "Large";
const writers = 8;
const itemBytes = 300_000;
const megabyte = 1024 * 1024;
/** Three copies, each at worst twice while RocksDB compacts, and the logs. */
const diskPerByte = 6;
const reserveMegabytes = 4096;
/** After the split the load goes on for so long. */
const afterMs = 60_000;
const lookMs = 1000;
/** So that the partition is not split because it is busy. */
const secondsOfDay = 86_400;
const tellMs = 10_000;

const { values } = parseArgs({ options: { "partition-mb": { type: "string", default: "10240" } } });
const partitionMb = Number(values["partition-mb"]);
assert.ok(Number.isInteger(partitionMb) && partitionMb >= 10 && partitionMb <= 10_240,
  "--partition-mb is a number from 10 to 10240");
const { bavail, bsize } = statfsSync(tmpdir());
const [free, needed] = [(bavail * bsize) / megabyte, partitionMb * diskPerByte + reserveMegabytes];
if (free < needed) {
  say(`This needs ${gigabytes(needed)} free in ${tmpdir()}, which has ${gigabytes(free)}.`);
  process.exit(1);
}
await load();

async function load(): Promise<void> {
  await using cluster = await startCluster({ partitionMb, heatSeconds: secondsOfDay });
  const client = new DynamoDBClient({ ...cluster.clientOptions, maxAttempts: 10 });
  await client.send(new CreateTableCommand({
    TableName, AttributeDefinitions: [{ AttributeName: "Id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "Id", KeyType: "HASH" }],
    // One partition at first; what is more than that is only counted.
    ProvisionedThroughput: { ReadCapacityUnits: 5, WriteCapacityUnits: 5 },
  }));
  await waitUntilTableExists({ client, minDelay: 1, maxWaitTime: 60 }, { TableName });
  let [written, failures, isOver] = [0, 0, false];
  const write = async (): Promise<void> => {
    while (!isOver) {
      const Item = { Id: { S: randomBytes(8).toString("hex") }, Data: { B: randomBytes(itemBytes) } };
      await client.send(new PutItemCommand({ TableName, Item })).then(() => written++, () => failures++);
    }
  };
  const writing = Promise.all(Array.from({ length: writers }, write));
  const looks: Look[] = [];
  let told = 0;
  say("    time   MB/s   written  partitions  failed");
  for (let splitAt = Infinity; performance.now() < splitAt + afterMs;) {
    await wait(lookMs);
    const megabytesWritten = (written * itemBytes) / megabyte;
    const look = { at: performance.now(), megabytesWritten, ...await partitionsAt(cluster.console) };
    looks.push(look);
    if (look.partitions > 1) splitAt = Math.min(splitAt, look.at);
    const before = looks[told]!;
    if (look.at - before.at < tellMs) continue;
    told = looks.length - 1;
    say([
      `${((look.at - looks[0]!.at) / 1000).toFixed(0)} s`.padStart(8), rate([before, look]).padStart(6),
      gigabytes(look.megabytesWritten).padStart(9), String(look.partitions).padStart(11), String(failures).padStart(7),
    ].join(" "));
  }
  isOver = true;
  await writing;
  summarise(looks, failures);
}

async function partitionsAt(console: string): Promise<Pick<Look, "partitions" | "isSplitting">> {
  const response = await fetch(`${console}/api/status`);
  const status = await response.json() as {
    readonly partitions: readonly { readonly table: string | null; readonly splitting: unknown }[];
  };
  const own = status.partitions.filter(({ table }) => table === TableName);
  return { partitions: own.length, isSplitting: own.some(({ splitting }) => splitting !== null) };
}

/** "During" is from the last look before the split began to the first one after it. */
function summarise(looks: readonly Look[], failures: number): void {
  const begun = Math.max(1, looks.findIndex(({ partitions, isSplitting }) => partitions > 1 || isSplitting));
  const ended = Math.max(begun, looks.findIndex(({ partitions, isSplitting }) => partitions > 1 && !isSplitting));
  const minuteBefore = looks.findIndex(({ at }) => at >= looks[begun - 1]!.at - afterMs);
  say(`split of a partition of ${gigabytes(looks[begun]!.megabytesWritten)}, ${failures} failed writes`);
  say(`  the minute before  ${rate(looks.slice(minuteBefore, begun))} MB/s`);
  const seconds = (looks[ended]!.at - looks[begun - 1]!.at) / 1000;
  say(`  during             ${rate(looks.slice(begun - 1, ended + 1))} MB/s (${seconds.toFixed(1)} s)`);
  say(`  the minute after   ${rate(looks.slice(ended))} MB/s`);
}

/** From the first look to the last. */
function rate(looks: readonly Look[]): string {
  const [first, last] = [looks[0], looks.at(-1)];
  if (first === undefined || last === undefined || first === last) return "?";
  return ((last.megabytesWritten - first.megabytesWritten) / ((last.at - first.at) / 1000)).toFixed(1);
}

function gigabytes(value: number): string {
  return `${(value / 1024).toFixed(value < 10_240 ? 2 : 1)} GB`;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
