// The steps of the tour. `text` explains a step in advance. Its result states only what the cluster has reported, and
// has the commands with which a user gets the same effect. A step that has failed can be run again.
import { limitTags } from "@azimuth/capacity/table-limits.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import type { KeyLocation } from "@azimuth/operator/locate/key-location.ts";
import { hashOfKey } from "@azimuth/operator/locate/read-key.ts";
import { tokenInRange } from "@azimuth/placement/token.ts";
import type { Trace } from "@azimuth/tracing/trace-types.ts";
import { ControlError } from "../control/control-error.ts";
import type { LoggedEvent } from "../event-log.ts";
import { tourKey, tourTable, type TourCluster } from "./tour-cluster.ts";

export interface TourStep {
  readonly title: string;
  readonly text: string;
  readonly injectsFault?: true;
  run(cluster: TourCluster): Promise<StepResult>;
}

export interface StepResult {
  readonly sentences: readonly string[];
  readonly commands: readonly string[];
  readonly events?: readonly LoggedEvent[];
  readonly trace?: Trace | undefined;
  readonly location?: KeyLocation;
}

const TableName = tourTable;
const Item = { id: { S: tourKey } };
const outageWrites = 20;
const large = { items: 24, bytes: 50_000, limitMb: 1 };
const hot = { writesPerSecond: 20, readUnits: 30, writeUnits: 10, seconds: 5 };
/** The number of keys that are hashed in search of those of one partition. */
const candidateKeysMax = 200_000;
/** How long the event of a catch-up may follow the catch-up itself. */
const eventDelayMsMax = 5_000;

export const tourSteps: readonly TourStep[] = [{
  title: "Write an item",
  text: "A router checks the request's signature, hashes the item's key, and sends the write to the leader of the " +
    "key's partition. The leader replicates it with Raft, and responds when a majority of the replicas have it on " +
    "disk. Each replica then applies it to its node's RocksDB.",
  run: writeItem,
}, {
  title: "Send a wrong signature",
  text: "A client signs each request with its secret key (AWS Signature Version 4). The router computes the " +
    "signature again, and refuses the request if they differ. This step signs the same write with a wrong secret.",
  run: sendWrongSignature,
}, {
  title: "Locate the key",
  text: "The hash of a key selects a partition. A consistent-hash ring places the partition's replicas on storage " +
    "nodes in different availability zones, so a new node takes over some replicas and the rest stay. The " +
    "header counts one more partition, the control plane, which stores this placement.",
  run: locate,
}, {
  title: "Kill the leader's zone",
  text: "The zone loses power, so the other replicas notice only its silence. They are still a majority, " +
    "so Raft lets them elect a leader among themselves. Each election begins a new term. The tour then writes " +
    "more keys, which it chooses so that they hash to the same partition.",
  injectsFault: true,
  run: killZone,
}, {
  title: "Restart the zone",
  text: "The replica in the zone has missed the writes since the failure. It returns as a follower, and the leader " +
    "sends it the missing entries of the Raft log. A leader can also change without a failure: it hands over to " +
    "another replica when the cluster balances its load.",
  run: restartZone,
}, {
  title: "Split by size",
  text: `A partition normally splits at 10 GB. A tag lowers that to ${large.limitMb} MB for this table alone, and ` +
    `the tour writes ${large.items} items of ${large.bytes / 1000} KB to one partition. The split halves the ` +
    "data, so the two hash ranges can differ in width. The second half is a new Raft group on the same nodes, with " +
    "its own leader and terms.",
  run: splitBySize,
}, {
  title: "Split by throughput",
  text: "A partition's limit is normally 3,000 read or 1,000 write units per second. Azimuth splits it after 60 s " +
    "at 80% of that or more; DynamoDB takes about ten minutes. " +
    `For this table alone, tags lower the limit to ${hot.readUnits} read or ${hot.writeUnits} ` +
    `write units, and the time to ${hot.seconds} s. A write of up to 1 KB is one unit, and the tour sends ` +
    `${hot.writesPerSecond} per second to one partition. The split halves the traffic.`,
  run: splitByThroughput,
}, {
  title: "Clean up",
  text: "The tour deletes its table, and with it the lowered limits.",
  async run(cluster) {
    await cluster.deleteTable();
    return { sentences: [`${tourTable} is deleted.`], commands: [aws(`delete-table --table-name ${tourTable}`)] };
  },
}];

async function writeItem(cluster: TourCluster): Promise<StepResult> {
  await cluster.createTable();
  await cluster.call("PutItem", { TableName, Item });
  return {
    sentences: [`The new table ${tourTable} has an item with the key “${tourKey}”.`],
    trace: await cluster.lastTrace(),
    commands: [
      aws(`create-table --table-name ${tourTable} --billing-mode PAY_PER_REQUEST --key-schema ` +
        "AttributeName=id,KeyType=HASH --attribute-definitions AttributeName=id,AttributeType=S"),
      putCommand(), "azimuth explain --last --operation PutItem",
    ],
  };
}

async function sendWrongSignature(cluster: TourCluster): Promise<StepResult> {
  const result = await cluster.send("PutItem", { TableName, Item }, "wrong");
  if (result.kind === "unreachable") throw new ControlError(502, `The endpoint did not respond: ${result.reason}`);
  const sentence = result.kind === "ok" ? "The router accepted the request: this cluster does not check signatures."
    : `The router refused the request with HTTP ${result.status}, ${result.type}: ${result.message.split("\n")[0]}`;
  const commands = [`AWS_SECRET_ACCESS_KEY=wrong ${putCommand()}`];
  return { sentences: [sentence], trace: await cluster.lastTrace(), commands };
}

async function locate(cluster: TourCluster): Promise<StepResult> {
  const location = await cluster.locate();
  const { partition, leader } = location.partition;
  const nodes = new Intl.ListFormat("en").format(replicasOf(location).map(({ node }) => node));
  return {
    sentences: [`“${tourKey}” is in partition ${partition}, which is stored on ${nodes}. Its leader is ${leader}.`],
    location, commands: [`azimuth locate ${tourTable} ${tourKey}`],
  };
}

async function killZone(cluster: TourCluster): Promise<StepResult> {
  // An earlier attempt may have left a zone down.
  await cluster.heal();
  await cluster.skipEvents();
  const before = await cluster.locate("all replicas to be up", isReplicated);
  const { partition, leader, term } = before.partition;
  const replicas = replicasOf(before);
  const { zone } = replicas.find(({ node }) => node === leader)!;
  if (replicas.filter((replica) => replica.zone !== zone).length <= replicas.length / 2) {
    const sentence = `The tour killed nothing, because the replicas outside ${zone} are no majority.`;
    return { sentences: [sentence], location: before, commands: [] };
  }
  const { clock } = cluster.deps;
  const [first, ...others] = keysIn(before, "user", outageWrites);
  // A visitor may have deleted the item, which would look like a lost write.
  await cluster.call("PutItem", { TableName, Item });
  const killedAt = clock.now();
  await cluster.kill(zone);
  await cluster.call("PutItem", { TableName, Item: { id: first } });
  const firstWriteMs = Math.round(clock.now() - killedAt);
  for (const id of others) await cluster.call("PutItem", { TableName, Item: { id } });
  const read = await cluster.call("GetItem", { TableName, Key: Item, ConsistentRead: true }) as { Item?: object };
  const events = await cluster.until("an election", async () => {
    const earlyEnd = await cluster.describeEarlyEnd();
    if (earlyEnd !== undefined) throw new ControlError(409, `${earlyEnd} Run the step again.`);
    const found = (await cluster.eventsOf(partition)).filter((one) => one.kind === "election" && one.term > term!);
    return found.length > 0 ? found : undefined;
  });
  await cluster.skipEvents();
  const [electionMs] = events.flatMap((event) => (event.kind === "election" ? event.durationMs : []));
  return {
    sentences: [
      `${zone} was killed, and with it the leader ${leader}. ${outageWrites} more writes succeeded, ` +
        `and a read ${read.Item === undefined ? "did not find" : "found"} “${tourKey}”.`,
      `The failover took ${firstWriteMs} ms from the kill command to the first of these writes, ` +
        `of which the election took ${electionMs} ms.`,
    ],
    events, location: await cluster.locate(),
    commands: [`azimuth kill ${zone} --silent`, importCommand(outageWrites), "azimuth events"],
  };
}

async function restartZone(cluster: TourCluster): Promise<StepResult> {
  const { killedZone: zone, deps: { clock } } = cluster;
  if (zone === undefined) return { sentences: ["No zone was killed."], commands: [] };
  const earlyEnd = await cluster.describeEarlyEnd();
  await cluster.heal();
  const { partition } = (await cluster.locate(`${zone} to catch up`, isReplicated)).partition;
  const end = clock.now() + eventDelayMsMax;
  const events = await cluster.until("the catch-up", async () => {
    const found = await cluster.eventsOf(partition);
    return found.some(({ kind }) => kind === "catch-up") || clock.now() > end ? found : undefined;
  });
  return {
    sentences: [earlyEnd ?? [], `${zone} is running again, and no replica of partition ${partition} lags.`].flat(),
    events, location: await cluster.locate(`${zone} to catch up`, isReplicated),
    commands: [`azimuth restart ${zone}`, "azimuth events"],
  };
}

async function splitBySize(cluster: TourCluster): Promise<StepResult> {
  const { before, command } = await lowerLimits(cluster, { [limitTags.megabytes]: String(large.limitMb) });
  const text = { S: "0".repeat(large.bytes) };
  for (const id of keysIn(before, "large", large.items)) {
    await cluster.call("PutItem", { TableName, Item: { id, text } });
  }
  // The command's keys spread over all partitions.
  const items = large.items * before.partitions.length;
  const write = `printf '{"id":"large-%s","text":"%0${large.bytes}d"}\\n' $(seq -f '%g 0' ${items}) | ` +
    `azimuth import - ${tourTable}`;
  return { ...await awaitSplit(cluster, before), commands: [command, write, "azimuth events"] };
}

async function splitByThroughput(cluster: TourCluster): Promise<StepResult> {
  const { before, command } = await lowerLimits(cluster, {
    [limitTags.units]: `${hot.readUnits}/${hot.writeUnits}`, [limitTags.heatSeconds]: String(hot.seconds),
  });
  const { clock } = cluster.deps;
  const puts = keysIn(before, "user", hot.writesPerSecond).map((id) => ({ PutRequest: { Item: { id } } }));
  let due = clock.now();
  const result = await awaitSplit(cluster, before, async () => {
    await sleep(clock, due - clock.now(), cluster.ending);
    // On a busy machine several batches are due, which keeps the rate. Throttled writes are not retried.
    const batches = 1 + Math.max(0, Math.floor((clock.now() - due) / 1000));
    due += batches * 1000;
    await Promise.all(Array.from({ length: batches }, () =>
      cluster.send("BatchWriteItem", { RequestItems: { [tourTable]: puts } })));
  });
  const write = `for i in $(seq 8); do ${importCommand(50 * before.partitions.length)}; sleep 1; done`;
  return { ...result, commands: [command, write, "azimuth events"] };
}

async function lowerLimits(cluster: TourCluster, tags: Readonly<Record<string, string>>) {
  await cluster.skipEvents();
  const before = await cluster.locate();
  const ResourceArn = await cluster.tableArn();
  const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
  await cluster.call("TagResource", { ResourceArn, Tags });
  const words = Tags.map(({ Key, Value }) => `Key=${Key},Value=${Value}`).join(" ");
  return { before, command: aws(`tag-resource --resource-arn ${ResourceArn} --tags ${words}`) };
}

/** Waits until the partition that the key had `before` has split, and calls `load` meanwhile. */
async function awaitSplit(cluster: TourCluster, before: KeyLocation, load?: () => Promise<void>) {
  const old = before.partition.partition;
  const events = await cluster.until(`a split of partition ${old}`, async () => {
    await load?.();
    const found = (await cluster.eventsOf(old)).filter(({ kind }) => kind === "split");
    return found.length > 0 ? found : undefined;
  });
  const location = await cluster.locate("both halves", (now) =>
    now.partitions.length > before.partitions.length && isReplicated(now));
  const { partition } = location.partition;
  const where = `“${tourKey}” is ${partition === old ? "still" : "now"} in partition ${partition}`;
  return { sentences: [`The table has ${location.partitions.length} partitions, and ${where}.`], events, location };
}

function replicasOf({ walk }: KeyLocation): KeyLocation["walk"] {
  return walk.filter(({ role }) => role !== null);
}

function isReplicated(location: KeyLocation): boolean {
  return replicasOf(location).every(({ lag, role }) => lag === 0 && (role === "leader" || role === "follower"));
}

/** Returns keys of the located partition, so that a step affects that partition however many the table has. */
function keysIn({ keyAttribute, partition }: KeyLocation, prefix: string, count: number): readonly { S: string }[] {
  const keys = [];
  for (let number = 1; keys.length < count; number++) {
    if (number > candidateKeysMax) {
      throw new ControlError(409, `Partition ${partition.partition} has too narrow a range for this step.`);
    }
    const S = `${prefix}-${number}`;
    if (tokenInRange(hashOfKey(keyAttribute, S), partition.firstToken, partition.lastToken)) keys.push({ S });
  }
  return keys;
}

function aws(words: string): string {
  return `aws dynamodb ${words} --endpoint-url $AWS_ENDPOINT_URL_DYNAMODB`;
}

function putCommand(): string {
  return aws(`put-item --table-name ${tourTable} --item '${JSON.stringify(Item)}'`);
}

function importCommand(items: number): string {
  return `seq -f '{"id":"user-%g"}' ${items} | azimuth import - ${tourTable}`;
}
