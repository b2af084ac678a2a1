// After a reset or a restore, a request with an earlier test's idempotency token does its work again.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { eventually } from "../wait.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-tokens-"));
after(() => rmSync(folder, { recursive: true }));

const TableName = "orders";
const definition = {
  TableName,
  BillingMode: "PAY_PER_REQUEST" as const,
  KeySchema: [{ AttributeName: "id", KeyType: "HASH" as const }],
  AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" as const }],
};
const add = (id: string) => ({
  Update: {
    TableName,
    Key: { id: { S: id } },
    UpdateExpression: "ADD n :one",
    ExpressionAttributeValues: { ":one": { N: "1" } },
  },
});
const contents = async (db: DynamoDB) =>
  (await db.scan({ TableName, ConsistentRead: true })).Items?.map(({ id, n }) => `${id?.S} ${n?.N}`).toSorted();

test("every region forgets the tokens of transactions at a reset and a restore, and remembers them in between", async () => {
  await using cluster = await startCluster({ inMemory: true, regions: ["us-east-1", "us-west-2"], regionRtt: 2 });
  const clients = Object.values(cluster.regions).map((options) => new DynamoDB({ ...options }));
  const create = () => Promise.all(clients.map((db) => db.createTable(definition)));
  const run = async (): Promise<void> => {
    for (const db of clients) {
      await db.transactWriteItems({ ClientRequestToken: "fixed", TransactItems: [add("a")] });
      const Statement = `INSERT INTO ${TableName} VALUE {'id': 'b', 'n': 1}`;
      await db.executeTransaction({ ClientRequestToken: "statement", TransactStatements: [{ Statement }] });
      assert.deepEqual(await contents(db), ["a 1", "b 1"]);
    }
  };
  await create();
  const snapshot = await cluster.snapshot();
  for (const cleanUp of [
    () => cluster.restore(snapshot),
    () => cluster.reset("empty"),
    () => cluster.reset("drop").then(create),
  ]) {
    await run();
    await cluster.reset("keep");
    await run();
    await cleanUp();
  }
  await run();
});

test("each router forgets the tokens, and transactions that overlap with restores succeed and leave no lock", async () => {
  await using cluster = await startCluster({ inMemory: true, routers: 3 });
  const more = readLocalCluster(cluster.directory)?.ports.moreRouters ?? [];
  const endpoints = [cluster.endpoint, ...more.map(({ endpoint }) => `http://127.0.0.1:${endpoint}`)];
  const clients = endpoints.map((endpoint) => new DynamoDB({ ...cluster.clientOptions, endpoint }));
  const [first] = clients as [DynamoDB];
  assert.equal(clients.length, 3);
  await first.createTable(definition);
  for (const db of clients) {
    for (const each of [db, ...clients])
      await each.transactWriteItems({ ClientRequestToken: "fixed", TransactItems: [add("a")] });
    assert.deepEqual(await contents(db), ["a 1"]);
    await cluster.reset();
  }
  // These transactions change no item, so they cannot conflict with the restores.
  const check = (id: string) => ({
    ConditionCheck: { TableName, Key: { id: { S: id } }, ConditionExpression: "attribute_not_exists(id)" },
  });
  const snapshot = await cluster.snapshot();
  let isRestoring = true;
  const loads = endpoints.map(async (endpoint, number) => {
    const db = new DynamoDB({ ...cluster.clientOptions, endpoint, maxAttempts: 1 });
    do await db.transactWriteItems({ TransactItems: [check(`a${number}`), check(`b${number}`)] });
    while (isRestoring);
  });
  const restores = (async () => {
    for (let round = 0; round < 10; round++) await cluster.restore(snapshot);
  })().finally(() => (isRestoring = false));
  await Promise.all([restores, ...loads]);
  await first.transactWriteItems({ TransactItems: [0, 1, 2].map((number) => add(`a${number}`)) });
  assert.deepEqual(await contents(first), ["a0 1", "a1 1", "a2 1"]);
});

test("an import with the token of an earlier test creates its table again", async () => {
  mkdirSync(join(folder, "files"));
  writeFileSync(join(folder, "files", "items.csv"), "id\na\n");
  await using cluster = await startCluster({ inMemory: true, buckets: { files: join(folder, "files") } });
  const db = new DynamoDB(cluster.clientOptions);
  for (let round = 0; round < 2; round++) {
    const request = {
      ClientToken: "fixed",
      InputFormat: "CSV" as const,
      S3BucketSource: { S3Bucket: "files" },
      TableCreationParameters: definition,
    };
    const { ImportArn } = (await db.importTable(request)).ImportTableDescription ?? {};
    assert.equal((await db.importTable(request)).ImportTableDescription?.ImportArn, ImportArn);
    await eventually(async () =>
      assert.equal((await db.describeImport({ ImportArn })).ImportTableDescription?.ImportStatus, "COMPLETED"),
    );
    assert.deepEqual((await db.scan({ TableName })).Items, [{ id: { S: "a" } }]);
    await cluster.reset("drop");
  }
});
