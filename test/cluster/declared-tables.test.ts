// A temporary cluster creates the tables of `tables`, restores them at a reset, and completes a deletion before it responds.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-declared-"));
after(() => rmSync(folder, { recursive: true }));

const TableName = "orders";
const key = {
  KeySchema: [{ AttributeName: "id", KeyType: "HASH" as const }],
  AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" as const }],
};
const orders = {
  TableName,
  ...key,
  TimeToLiveSpecification: { AttributeName: "expires", Enabled: true },
  data: [{ id: "first" }],
};

function fileOf(name: string, definition: object): string {
  writeFileSync(join(folder, name), JSON.stringify(definition));
  return join(folder, name);
}

test("declared tables and their items come back after every reset, and a deleted table is not listed", async () => {
  await using cluster = await startCluster({ inMemory: true, tables: fileOf("reset.json", orders) });
  const db = new DynamoDB(cluster.clientOptions);
  for (const action of ["empty", "drop"] as const) {
    await db.putItem({ TableName, Item: { id: { S: "second" } } });
    await cluster.reset(action);
    assert.deepEqual((await db.scan({ TableName })).Items, [{ id: { S: "first" } }]);
    assert.equal((await db.describeTimeToLive({ TableName })).TimeToLiveDescription?.AttributeName, "expires");
  }
  for (let round = 0; round < 5; round++) {
    assert.equal((await db.deleteTable({ TableName })).TableDescription?.TableStatus, "DELETING");
    assert.deepEqual((await db.listTables({})).TableNames, []);
    await cluster.reset();
  }
});

test("a reset drops a protected table, and brings it back with its point-in-time recovery", async () => {
  const settings = {
    DeletionProtectionEnabled: true,
    PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true },
  };
  await using cluster = await startCluster({
    inMemory: true,
    tables: fileOf("protected.json", { ...orders, ...settings }),
  });
  const db = new DynamoDB(cluster.clientOptions);
  await cluster.reset("drop");
  await assert.rejects(db.deleteTable({ TableName }), /protected/);
  const { ContinuousBackupsDescription: backups } = await db.describeContinuousBackups({ TableName });
  assert.equal(backups?.PointInTimeRecoveryDescription?.RecoveryPeriodInDays, 35);
});

test("startCluster prints the warnings about its table files", async (context) => {
  const write = context.mock.method(process.stderr, "write", () => true);
  await (
    await startCluster({ inMemory: true, tables: fileOf("warned.json", orders), parameters: { stage: "test" } })
  ).stop();
  assert.ok(write.mock.calls.some(({ arguments: [text] }) => text === "azimuth: --parameter stage affects no table\n"));
});

test("a start leaves no incomplete table behind, and applies a changed file to an existing table", async () => {
  const options = { singleProcess: true, directory: join(folder, "data") };
  const invalid = fileOf("invalid.json", { ...orders, data: [{ name: "no key" }] });
  await assert.rejects(
    startCluster({ ...options, tables: invalid }),
    /invalid.json:1: PutItem of orders failed with ValidationException/,
  );
  await (await startCluster({ ...options, tables: fileOf("valid.json", orders) })).stop();
  // A start without the file does not lose the record of what it had.
  await (await startCluster(options)).stop();
  const numeric = { ...orders, AttributeDefinitions: [{ AttributeName: "id", AttributeType: "N" }] };
  await assert.rejects(
    startCluster({ ...options, tables: fileOf("numeric.json", numeric) }),
    /the table orders exists with other key/,
  );
  await using cluster = await startCluster({ ...options, tables: [fileOf("changed.json", { TableName, ...key })] });
  const db = new DynamoDB(cluster.clientOptions);
  assert.deepEqual((await db.scan({ TableName })).Items, [{ id: { S: "first" } }]);
  assert.equal((await db.describeTimeToLive({ TableName })).TimeToLiveDescription?.TimeToLiveStatus, "DISABLED");
});
