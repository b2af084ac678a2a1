// A test suite that creates a table with a random name for its test, and deletes it afterwards.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { DeleteTableCommand } from "@aws-sdk/client-dynamodb";
import { client, createTable, db, get, isConditionFailure, putNew } from "./shop.mjs";

async function register(table, id) {
  const request = randomUUID();
  try {
    await db.put(putNew(table, { id, request }));
    return true;
  } catch (error) {
    if (!isConditionFailure(error)) throw error;
    return process.argv[2] === "right" && (await get(table, id)).request === request;
  }
}

test("a name can be registered once", async (context) => {
  const TableName = `names-${randomUUID()}`;
  await createTable(TableName);
  context.after(() => client.send(new DeleteTableCommand({ TableName })));
  assert.equal(await register(TableName, "ann"), true, "the first registration was refused");
  assert.equal(await register(TableName, "ann"), false);
});
