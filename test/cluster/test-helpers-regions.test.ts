// Tests the helpers for test runners with a fault that blocks a restore, which needs a cluster of several regions.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { useAzimuth } from "@azimuth/cli/testing/node-test.ts";
import { until } from "../wait.ts";

const azimuth = useAzimuth({ regions: ["us-east-1", "eu-west-1"] });
const db = new DynamoDB(azimuth.clientOptions);
const [TableName, Key] = ["Pages", { id: { S: "home" } }];

test("a subtest's write is undone although its parent has paused replication", async (context) => {
  await db.createTable({
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  });
  await db.updateTable({ TableName, ReplicaUpdates: [{ Create: { RegionName: "eu-west-1" } }] });
  await until("the replica is active", async () => {
    const { Table } = await db.describeTable({ TableName });
    return Table?.TableStatus === "ACTIVE" && Table.Replicas?.[0]?.ReplicaStatus === "ACTIVE";
  });
  await azimuth.fault({ kind: "pause-replication", target: "eu-west-1" });
  await context.test("the subtest", async () => void (await db.putItem({ TableName, Item: Key })));
  assert.equal((await db.getItem({ TableName, Key, ConsistentRead: true })).Item, undefined);
  assert.equal((await azimuth.faults())[0]?.fault.kind, "pause-replication");
});
