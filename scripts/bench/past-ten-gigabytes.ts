// Loads one table past the size at which partitions split, and shows the split's effect on writers: prints a line every
// ten seconds, and at the end the throughput before, during and after the first split. Without --partition-mb that size
// is DynamoDB's 10 GB, which needs a quiet machine and 64 GB of free disk. The data is in the system's temporary
// directory (TMPDIR sets another) and is deleted at the end, also after Ctrl-C.
//   node scripts/run.cjs scripts/bench/past-ten-gigabytes.ts [--partition-mb 10240]
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as wait } from "node:timers/promises";
import { parseArgs } from "node:util";
import { CreateTableCommand, DynamoDBClient, PutItemCommand, waitUntilTableExists } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";

interface Sample {
  readonly at: number;
  readonly megabytesWritten: number;
  readonly partitions: number;
  readonly isSplitting: boolean;
}

const TableName = "Large";
const writers = 8;
const itemBytes = 300_000;
const megabyte = 1024 * 1024;
/** The disk space per byte of data: three replicas, each at worst doubled during a compaction, and the logs. */
const diskPerByte = 6;
const reserveMegabytes = 4096;
/** The time for which the load continues after the split. */
const afterMs = 60_000;
const lookMs = 1000;
/** The value for --heat-seconds, so that the partition is not split for being hot. */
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
    // The table starts with one partition. Traffic above this capacity is only metered.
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
  const samples: Sample[] = [];
  let told = 0;
  say("    time   MB/s   written  partitions  failed");
  for (let splitAt = Infinity; performance.now() < splitAt + afterMs;) {
    await wait(lookMs);
    const megabytesWritten = (written * itemBytes) / megabyte;
    const look = { at: performance.now(), megabytesWritten, ...await partitionsAt(cluster.console) };
    samples.push(look);
    if (look.partitions > 1) splitAt = Math.min(splitAt, look.at);
    const before = samples[told]!;
    if (look.at - before.at < tellMs) continue;
    told = samples.length - 1;
    say([
      `${((look.at - samples[0]!.at) / 1000).toFixed(0)} s`.padStart(8), rate([before, look]).padStart(6),
      gigabytes(look.megabytesWritten).padStart(9), String(look.partitions).padStart(11), String(failures).padStart(7),
    ].join(" "));
  }
  isOver = true;
  await writing;
  summarise(samples, failures);
}

async function partitionsAt(console: string): Promise<Pick<Sample, "partitions" | "isSplitting">> {
  const response = await fetch(`${console}/api/status`);
  const status = await response.json() as {
    readonly partitions: readonly { readonly table: string | null; readonly splitting: unknown }[];
  };
  const own = status.partitions.filter(({ table }) => table === TableName);
  return { partitions: own.length, isSplitting: own.some(({ splitting }) => splitting !== null) };
}

/**
 * Summarizes the samples. "During" runs from the last sample before the split began to the first one after it ended.
 */
function summarise(samples: readonly Sample[], failures: number): void {
  const begun = Math.max(1, samples.findIndex(({ partitions, isSplitting }) => partitions > 1 || isSplitting));
  const ended = Math.max(begun, samples.findIndex(({ partitions, isSplitting }) => partitions > 1 && !isSplitting));
  const minuteBefore = samples.findIndex(({ at }) => at >= samples[begun - 1]!.at - afterMs);
  say(`split of a partition of ${gigabytes(samples[begun]!.megabytesWritten)}, ${failures} failed writes`);
  say(`  the minute before  ${rate(samples.slice(minuteBefore, begun))} MB/s`);
  const seconds = (samples[ended]!.at - samples[begun - 1]!.at) / 1000;
  say(`  during             ${rate(samples.slice(begun - 1, ended + 1))} MB/s (${seconds.toFixed(1)} s)`);
  say(`  the minute after   ${rate(samples.slice(ended))} MB/s`);
}

/** Returns the throughput between the first sample and the last. */
function rate(samples: readonly Sample[]): string {
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined || first === last) return "?";
  return ((last.megabytesWritten - first.megabytesWritten) / ((last.at - first.at) / 1000)).toFixed(1);
}

function gigabytes(value: number): string {
  return `${(value / 1024).toFixed(value < 10_240 ? 2 : 1)} GB`;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
