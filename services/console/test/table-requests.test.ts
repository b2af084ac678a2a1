// The requests of a table that is opened on the page.
import assert from "node:assert/strict";
import { test } from "node:test";
import { restoreRequest } from "../page/recovery.js";
import { readRequest, saveRequest, type Table } from "../page/table-requests.js";

const table: Table = {
  TableName: "Orders",
  TableStatus: "ACTIVE",
  KeySchema: [
    { AttributeName: "customer", KeyType: "HASH" },
    { AttributeName: "number", KeyType: "RANGE" },
  ],
  AttributeDefinitions: [
    { AttributeName: "customer", AttributeType: "S" },
    { AttributeName: "number", AttributeType: "N" },
    { AttributeName: "state", AttributeType: "S" },
  ],
  GlobalSecondaryIndexes: [
    {
      IndexName: "ByState",
      KeySchema: [{ AttributeName: "state", KeyType: "HASH" }],
      Projection: { ProjectionType: "ALL" },
    },
  ],
};
const all = { index: "", partition: "", operator: "=", sort: "", sortTo: "" };

test("without a key a table is scanned, and with one it is queried, with values of the key's types", () => {
  assert.deepEqual(readRequest(table, all, null), {
    operation: "Scan",
    input: { TableName: "Orders", Limit: 25, ConsistentRead: true },
  });
  const { operation, input } = readRequest(
    table,
    { ...all, partition: "ann", operator: "BETWEEN", sort: "1", sortTo: "9" },
    null,
  );
  assert.equal(operation, "Query");
  assert.equal(input["KeyConditionExpression"], "#p = :p AND #s BETWEEN :s AND :t");
  assert.deepEqual(input["ExpressionAttributeValues"], { ":p": { S: "ann" }, ":s": { N: "1" }, ":t": { N: "9" } });
});

test("a condition on the sort key alone is rejected, not ignored", () => {
  assert.throws(() => readRequest(table, { ...all, sort: "1" }, null), /A condition on \w+ needs a value for \w+\./);
});

test("a global index is read by its own key, without consistency, and from where the last page ended", () => {
  const after = { state: { S: "paid" } };
  const { input } = readRequest(table, { ...all, index: "ByState", partition: "paid", sort: "left over" }, after);
  assert.deepEqual(input, {
    TableName: "Orders",
    Limit: 25,
    IndexName: "ByState",
    ExclusiveStartKey: after,
    KeyConditionExpression: "#p = :p",
    ExpressionAttributeNames: { "#p": "state" },
    ExpressionAttributeValues: { ":p": { S: "paid" } },
  });
});

test("an item is saved only over what was read, and one with a new key only where there is none", () => {
  const before = { customer: { S: "ann" }, number: { N: "1" }, state: { S: "new" } };
  const changed = saveRequest(table, { ...before, state: { S: "paid" } }, before);
  assert.equal(changed.input.ConditionExpression, "#a0 = :a0 AND #a1 = :a1 AND #a2 = :a2");
  assert.equal(saveRequest(table, before, null).input.ConditionExpression, "attribute_not_exists(#k)");
  assert.equal(saveRequest(table, {}, null).input.ConditionExpression, "attribute_not_exists(#k)");
  assert.equal(
    saveRequest(table, { ...before, number: { N: "1.0" } }, before).input.ConditionExpression,
    "attribute_not_exists(#k) OR #a0 = :a0 AND #a1 = :a1 AND #a2 = :a2",
  );
});

test("the condition for a wide item includes its key, so that it cannot replace a similar item", () => {
  const columns = Object.fromEntries(Array.from({ length: 150 }, (_, position) => [position, { S: "same" }]));
  const before = { ...columns, customer: { S: "ann" }, number: { N: "1" } };
  const { input } = saveRequest(table, { ...before, number: { N: "2" } }, before);
  assert.deepEqual(Object.values(input.ExpressionAttributeNames).slice(0, 4), ["customer", "customer", "number", "0"]);
});

test("a table is restored to a second of the reader's time, or to the latest", () => {
  assert.deepEqual(restoreRequest("Orders", "OrdersThen", ""), {
    SourceTableName: "Orders",
    TargetTableName: "OrdersThen",
    UseLatestRestorableTime: true,
  });
  const time = new Date(1_767_225_600_000);
  const shown = new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
  assert.deepEqual(restoreRequest("Orders", "OrdersThen", shown), {
    SourceTableName: "Orders",
    TargetTableName: "OrdersThen",
    RestoreDateTime: 1_767_225_600,
  });
});
