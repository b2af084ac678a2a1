// Change streams on real processes, while clients write, zones lose power one after another, a router is killed and
// partitions split. Four consumers follow the table, each in another way: by the SDK's calls, by workers with leases
// (lease-loop.ts), by a function of an event source mapping, and as a replica. After every round, what each has
// built is the table, exactly. Then the stream is disabled, enabled anew and outlives its table.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, before, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import {
  CreateTableCommand,
  DeleteItemCommand,
  DeleteTableCommand,
  DescribeTableCommand,
  type DynamoDBClient,
  PutItemCommand,
  ScanCommand,
  type ScanCommandInput,
  TransactWriteItemsCommand,
  UpdateTableCommand,
  waitUntilTableExists,
  waitUntilTableNotExists,
} from "@aws-sdk/client-dynamodb";
import {
  DescribeStreamCommand,
  DynamoDBStreamsClient,
  GetRecordsCommand,
  GetShardIteratorCommand,
  ListStreamsCommand,
} from "@aws-sdk/client-dynamodb-streams";
import { CreateEventSourceMappingCommand, GetEventSourceMappingCommand, LambdaClient } from "@aws-sdk/client-lambda";
import { TableClient } from "@azimuth/cli/transfer/table-client.ts";
import { TableReplica, type Call } from "@azimuth/consumers/replication/table-replica.ts";
import type { CallResult } from "@azimuth/workloads/client.ts";
import { StreamConsumer } from "@azimuth/workloads/streams/stream-consumer.ts";
import { attributesText, type CopiedRecord, TableCopy } from "@azimuth/workloads/streams/table-copy.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { hangMs, until } from "../wait.ts";
import { LeaseLoop } from "./lease-loop.ts";
import { createClient } from "./load.ts";
import { startTestCluster, type TestCluster } from "./test-cluster.ts";

const TableName = "followed";
const items = 60;
const writers = 6;
const rounds = Number(process.env["AZIMUTH_ROUNDS"] ?? 2);
const darkMs = 2000;
const waiting = { maxWaitTime: hangMs / 1000, minDelay: 1, maxDelay: 1 };

let cluster: TestCluster;
let client: DynamoDBClient;
let streams: DynamoDBStreamsClient;
let streamArn = "";
/** What the copies are told that cannot be. */
const wrong: string[] = [];
const violatedBy =
  (consumer: string) =>
  (what: string): void =>
    void wrong.push(`${consumer}: ${what}`);
const functionCopy = new TableCopy(true, violatedBy("the function"));
const server = createServer((request, response) => {
  let body = "";
  request
    .setEncoding("utf8")
    .on("data", (text) => (body += text))
    .on("end", () => {
      for (const record of (JSON.parse(body) as { readonly Records: readonly CopiedRecord[] }).Records)
        functionCopy.take(record);
      response.end();
    });
});

before(async () => {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const functions = { copy: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
  cluster = await startTestCluster({ functions, routers: 2 });
  client = createClient(cluster.endpoint);
  const { url: endpoint, accessKeyId, secretAccessKey } = cluster.endpoint;
  streams = new DynamoDBStreamsClient({
    endpoint,
    region: "us-east-1",
    credentials: { accessKeyId, secretAccessKey },
    maxAttempts: 10,
  });
  const { TableDescription } = await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: "PAY_PER_REQUEST",
      AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      StreamSpecification: { StreamEnabled: true, StreamViewType: "NEW_AND_OLD_IMAGES" },
    }),
  );
  streamArn = TableDescription?.LatestStreamArn ?? "";
  await waitUntilTableExists({ client, ...waiting }, { TableName });
});

after(async () => {
  client?.destroy();
  streams?.destroy();
  server.close();
  await cluster?.stop();
});

/** The SDK as the consumer wants it; a call that fails after retries is one more reason to go on from the checkpoint. */
async function call(target: string, input: object): Promise<CallResult> {
  const commands = {
    DescribeStream: DescribeStreamCommand,
    GetShardIterator: GetShardIteratorCommand,
    GetRecords: GetRecordsCommand,
  };
  try {
    const command = new commands[target as "GetRecords"](input as { ShardIterator: string });
    return {
      kind: "ok",
      body: (await streams.send(command)) as unknown as Record<string, unknown>,
      replica: undefined,
    };
  } catch (error) {
    const { name, message, $metadata } = error as {
      name: string;
      message: string;
      $metadata?: { httpStatusCode?: number };
    };
    if ($metadata?.httpStatusCode === 400) return { kind: "refused", type: name, message, item: undefined };
    return { kind: "unknown", reason: message };
  }
}

async function write(number: number, isStopped: () => boolean): Promise<void> {
  for (let version = 0; !isStopped(); version++) {
    const keyOf = (item: number) => ({ id: { S: `item-${item % items}` } });
    const item = number * 7 + version * 13;
    const Item = { ...keyOf(item), writer: { N: String(number) }, version: { N: String(version >> 1) } };
    const command =
      version % 7 === 0
        ? new DeleteItemCommand({ TableName, Key: keyOf(item) })
        : version % 11 === 0
          ? new TransactWriteItemsCommand({
              TransactItems: [{ Put: { TableName, Item } }, { Delete: { TableName, Key: keyOf(item + 1) } }],
            })
          : new PutItemCommand({ TableName, Item });
    await client.send(command as PutItemCommand).catch((error: Error) => {
      assert.match(error.name, /^Transaction/, `a write failed with ${error.name}: ${error.message}`);
    });
  }
}

async function scan(TableName: string): Promise<readonly string[]> {
  const found: string[] = [];
  let ExclusiveStartKey: ScanCommandInput["ExclusiveStartKey"];
  do {
    const page = await client.send(new ScanCommand({ TableName, ConsistentRead: true, ExclusiveStartKey }));
    found.push(...(page.Items ?? []).map(attributesText));
    ExclusiveStartKey = page.LastEvaluatedKey;
  } while (ExclusiveStartKey !== undefined);
  return found.sort();
}

/** Asks for a split of the table's first partition. */
async function split(): Promise<void> {
  const { partitions } = await cluster.overview();
  const partition = partitions.find(({ table }) => table === TableName)?.group;
  const response = await fetch(`${cluster.cluster.console}/api/split`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ partition }),
  });
  assert.ok(response.ok, await response.text());
}

/** Two workers, of which one after the other dies. */
async function followWithLeases(copy: TableCopy, isStopped: () => boolean): Promise<void> {
  const leaseTable = "leases";
  await client.send(
    new CreateTableCommand({
      TableName: leaseTable,
      BillingMode: "PAY_PER_REQUEST",
      AttributeDefinitions: [{ AttributeName: "shard", AttributeType: "S" }],
      KeySchema: [{ AttributeName: "shard", KeyType: "HASH" }],
    }),
  );
  await waitUntilTableExists({ client, ...waiting }, { TableName: leaseTable });
  const options = { client, streams, leaseTable, streamArn, take: (record: CopiedRecord) => copy.take(record) };
  await Promise.all(
    [0, 1].map(async (place) => {
      for (let life = 0; !isStopped(); life++) {
        const worker = new LeaseLoop(options, `worker-${place}/${life}`);
        const running = worker.run();
        for (let second = 0; second < 6 + 5 * place && !isStopped(); second++) await wait(1000);
        worker.stop();
        await running;
      }
    }),
  );
}

/** Another table of this cluster stands for the one at the other end. */
function openReplica(): TableReplica {
  const { url: endpoint, ...credentials } = cluster.endpoint;
  const service = new TableClient({ endpoint, region: "us-east-1", credentials });
  const source: Call = (operation, input) => service.call(operation, input);
  const target: Call = (operation, input) => {
    const text = JSON.stringify(input).replaceAll(`"TableName":"${TableName}"`, `"TableName":"${TableName}-copy"`);
    return service.call(operation, JSON.parse(text) as object);
  };
  return new TableReplica({ table: TableName, source, target, pause: () => wait(100) });
}

async function mapFunction(): Promise<void> {
  const { url: endpoint, ...credentials } = cluster.endpoint;
  const lambda = new LambdaClient({ endpoint, region: "us-east-1", credentials });
  const { UUID } = await lambda.send(
    new CreateEventSourceMappingCommand({
      FunctionName: "copy",
      EventSourceArn: streamArn,
      StartingPosition: "TRIM_HORIZON",
      ParallelizationFactor: 2,
    }),
  );
  const mapping = await lambda.send(new GetEventSourceMappingCommand({ UUID }));
  assert.equal(mapping.State, "Enabled");
  lambda.destroy();
}

test("what consumers build while zones are killed and partitions split is the table", async (context) => {
  const consumer = new StreamConsumer({ client: { call }, streamArn, limit: () => 100, violated: violatedBy("calls") });
  const leased = new TableCopy(true, violatedBy("workers with leases"));
  const replica = openReplica();
  await mapFunction();
  let [isStopped, isDone] = [false, false];
  let load: readonly Promise<void>[] = [];
  const read = async (): Promise<void> => {
    while (!isStopped) await consumer.poll();
  };
  const following = [
    (async () => {
      await replica.prepare();
      await replica.copy(() => {});
      while (!isDone) if ((await replica.follow()) === 0) await wait(100);
    })(),
    followWithLeases(leased, () => isDone),
  ];
  try {
    for (let round = 0; round < rounds; round++) {
      isStopped = false;
      load = [
        read(),
        ...Array.from({ length: writers }, (_, number) => write(round * writers + number, () => isStopped)),
      ];
      await split();
      const victims = [`az-${(round % 3) + 1}`, ...(round % 2 === 0 ? ["router-2"] : [])];
      for (const victim of victims) await cluster.act("kill", victim);
      await wait(darkMs);
      for (const victim of victims) await cluster.act("restart", victim);
      await cluster.caughtUp();
      await until("the stream has more records than the table has keys", () => consumer.records > items);
      isStopped = true;
      await Promise.all(load);
      while (!(await consumer.poll()));
      const table = await scan(TableName);
      assert.deepEqual(consumer.items(), table);
      const isTable = (items: readonly string[]): boolean => items.join() === table.join();
      await until("what the function built equals the table", () => isTable(functionCopy.items()));
      await until("what workers with leases built equals the table", () => isTable(leased.items()));
      await until("the replica equals the table", async () => isTable(await scan(`${TableName}-copy`)), {
        pollMs: 200,
      });
    }
  } finally {
    [isStopped, isDone] = [true, true];
    await Promise.allSettled([...load, ...following]);
  }
  await Promise.all(following);
  assert.deepEqual(wrong, []);
  assert.ok(consumer.shards > rounds, `${consumer.shards} shards`);
  context.diagnostic(`${rounds} rounds, ${consumer.records} records in ${consumer.shards} shards`);
});

test(
  "the console shows shards, records and the function, and restores a backup",
  { skip: needsBrowser.skip },
  async (context) => {
    const browser = await openBrowser();
    context.after(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(hangMs);
    const textOf = async (caption: string): Promise<string> => page.innerText(`[aria-label="${caption}"] tbody`);
    await page.goto(`${cluster.cluster.console}/#tables/${TableName}`);
    await page.click("text=Stream and readers");
    assert.match(await textOf("Readers"), /function copy\s+enabled\s+\d+ (s|min)/);
    assert.match(await textOf("Shards"), /closed/);
    // A shard that was never split begins with the first change of an item.
    await page.click('[aria-label="Shards"] tr:has(:text-is("–")):has(:text-is("open")) button');
    assert.match(await page.innerText('[aria-label^="Records of"] tbody'), /insert\s+\{"id":"item-\d+"\}/);
    await page.click("text=Backups and exports");
    await page.click("text=Back up now");
    assert.match(await textOf("Backups"), /followed-backup/);
    await page.waitForSelector('[aria-label="Backups"] :text-is("available")');
    await page.click("text=Restore the backup");
    await waitUntilTableExists({ client, ...waiting }, { TableName: `${TableName}-restored` });
    assert.deepEqual(await scan(`${TableName}-restored`), await scan(TableName));
  },
);

test("a stream that is disabled stays readable, and so it does when its table is deleted", async () => {
  const update = async (StreamSpecification: object): Promise<void> => {
    await client.send(
      new UpdateTableCommand({ TableName, StreamSpecification: StreamSpecification as { StreamEnabled: boolean } }),
    );
    await waitUntilTableExists({ client, ...waiting }, { TableName });
  };
  await update({ StreamEnabled: false });
  const { Table } = await client.send(new DescribeTableCommand({ TableName }));
  assert.deepEqual([Table?.StreamSpecification, Table?.LatestStreamArn], [undefined, streamArn]);
  await update({ StreamEnabled: true, StreamViewType: "KEYS_ONLY" });
  await client.send(new PutItemCommand({ TableName, Item: { id: { S: "one-more" } } }));
  await client.send(new DeleteTableCommand({ TableName }));
  await waitUntilTableNotExists({ client, ...waiting }, { TableName });
  const { Streams = [] } = await streams.send(new ListStreamsCommand({ TableName }));
  assert.equal(Streams.length, 2);
  assert.equal(Streams[1]?.StreamArn, streamArn);
  const records: unknown[] = [];
  const { StreamDescription } = await streams.send(new DescribeStreamCommand({ StreamArn: Streams[0]?.StreamArn }));
  assert.equal(StreamDescription?.StreamStatus, "DISABLED");
  for (const { ShardId } of StreamDescription?.Shards ?? []) {
    const begun = { StreamArn: Streams[0]?.StreamArn, ShardId, ShardIteratorType: "TRIM_HORIZON" as const };
    const { ShardIterator } = await streams.send(new GetShardIteratorCommand(begun));
    const page = await streams.send(new GetRecordsCommand({ ShardIterator }));
    assert.equal(page.NextShardIterator, undefined);
    records.push(...(page.Records ?? []).map(({ dynamodb }) => dynamodb?.Keys));
  }
  assert.deepEqual(records, [{ id: { S: "one-more" } }]);
});
