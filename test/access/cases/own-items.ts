// Policies on single items and attributes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { DynamoDB } from "@aws-sdk/client-dynamodb";
import { importHeader } from "@azimuth/operations/transfers/import-write.ts";
import { clients, denied, newTable, newUser, pass, policy, root, tableArn } from "../access-cluster.ts";

/** As guides to DynamoDB print it, placeholders included. */
const guide = {
  Effect: "Allow",
  Action: ["dynamodb:GetItem", "dynamodb:Query"],
  Resource: "arn:aws:dynamodb:region:account:table/Users",
  Condition: { "ForAllValues:StringEquals": { "dynamodb:LeadingKeys": ["${aws:userid}"] } },
};
const strictly = { ...guide.Condition, Null: { "dynamodb:LeadingKeys": "false" } };

/** Each asks for the item `S`; those that take several keys also for `own`. */
function reads(db: DynamoDB, own: string, S: string): Readonly<Record<string, () => Promise<object>>> {
  const TableName = "Users";
  const ids = [...new Set([own, S])];
  const Keys = ids.map((id) => ({ Id: { S: id } }));
  const values = { TableName, ExpressionAttributeValues: { ":v": { S } } };
  const selects = ids.map((id) => ({ Statement: "SELECT * FROM Users WHERE Id = ?", Parameters: [{ S: id }] }));
  const select = (rest: string) => () => db.executeStatement({ Statement: `SELECT * FROM ${rest}` });
  return {
    get: () => db.getItem({ TableName, Key: { Id: { S } } }),
    getByArn: () => db.getItem({ TableName: tableArn(TableName), Key: { Id: { S } } }),
    query: () => db.query({ ...values, KeyConditionExpression: ":v = #k", ExpressionAttributeNames: { "#k": "Id" } }),
    olderQuery: () =>
      db.query({ TableName, KeyConditions: { Id: { ComparisonOperator: "EQ", AttributeValueList: [{ S }] } } }),
    transaction: () => db.transactGetItems({ TransactItems: Keys.map((Key) => ({ Get: { TableName, Key } })) }),
    batch: () => db.batchGetItem({ RequestItems: { Users: { Keys } } }),
    index: () => db.query({ ...values, IndexName: "ByBoss", KeyConditionExpression: "Boss = :v" }),
    select: select(`Users WHERE Id IN ['${ids.join("', '")}']`),
    selectOfIndex: select(`Users.ByBoss WHERE Boss = '${S}'`),
    selectBatch: () => db.batchExecuteStatement({ Statements: selects }),
    selectTransaction: () => db.executeTransaction({ TransactStatements: selects }),
    scan: () => db.scan({ ...values, FilterExpression: "Id = :v" }),
    scanOfIndex: () => db.scan({ TableName, IndexName: "ByBoss" }),
    selectScan: select(`Users WHERE Id = '${own}' OR Boss = '${S}'`),
  };
}

test("the guide's LeadingKeys policy lets a user read their own items and no others, in 14 ways to read", async () => {
  await newTable("Users", {
    AttributeDefinitions: ["Id", "Boss"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    GlobalSecondaryIndexes: [
      {
        IndexName: "ByBoss",
        KeySchema: [{ AttributeName: "Boss", KeyType: "HASH" }],
        Projection: { ProjectionType: "ALL" },
      },
    ],
  });
  const ann = await newUser("ann", policy(guide));
  for (const S of [ann.id, "bo"])
    await root.db.putItem({ TableName: "Users", Item: { Id: { S }, Boss: { S }, Note: { S: `of ${S}` } } });
  await pass(1000);
  const waysTo = async (id: string, db = ann.db) => {
    const ways: string[] = [];
    for (const [way, read] of Object.entries(reads(db, ann.id, id))) {
      const answer = await read().then(JSON.stringify, String);
      if (answer.includes(`of ${id}`)) ways.push(way);
      else assert.match(answer, /AccessDenied/, way);
    }
    return ways;
  };
  const all = await waysTo("bo", root.db);
  assert.equal(all.length, 14);
  assert.deepEqual(
    [await waysTo(ann.id), await waysTo("bo")],
    [["get", "getByArn", "query", "olderQuery", "transaction"], []],
  );
  await denied(
    reads(ann.db, "", "bo")["get"]!(),
    `User: ${ann.arn} is not authorized to perform: dynamodb:GetItem on resource: ` +
      `${tableArn("Users")} because no identity-based policy allows the dynamodb:GetItem action`,
  );

  const wider = { ...guide, Action: "dynamodb:*", Resource: [guide.Resource, `${guide.Resource}/index/*`] };
  await ann.may(policy({ ...wider, Condition: strictly }));
  assert.deepEqual([await waysTo(ann.id), await waysTo("bo")], [all.slice(0, 11), []]);
  // AWS warns of this: ForAllValues holds for a request without keys.
  await ann.may(policy(wider));
  assert.deepEqual(await waysTo("bo"), ["scan", "scanOfIndex", "selectScan"]);
});

test("a write that reaches another user's item is denied whole, but in a batch of statements", async () => {
  const { TableName } = await newTable("Notes");
  const { db, id } = await newUser("writer", policy({ Action: "dynamodb:*", Condition: strictly }));
  const [own, other] = [{ Id: { S: id } }, { Id: { S: "bo" } }];
  const insert = (key: string) => ({ Statement: `INSERT INTO Notes VALUE {'Id': '${key}'}` });
  await denied(
    db.batchWriteItem({ RequestItems: { Notes: [{ PutRequest: { Item: own } }, { DeleteRequest: { Key: other } }] } }),
  );
  await denied(
    db.transactWriteItems({
      TransactItems: [{ Put: { TableName, Item: own } }, { Delete: { TableName, Key: other } }],
    }),
  );
  await denied(db.executeTransaction({ TransactStatements: [insert(id), insert("bo")] }), /PartiQLInsert/);
  assert.equal((await root.db.scan({ TableName, ConsistentRead: true })).Count, 0);
  const { Responses } = await db.batchExecuteStatement({ Statements: [insert("bo"), insert(id)] });
  assert.deepEqual(
    Responses!.map(({ Error }) => Error?.Code),
    ["AccessDenied", undefined],
  );
  assert.deepEqual((await root.db.scan({ TableName, ConsistentRead: true })).Items, [own]);
  await assert.rejects(db.getItem({ TableName, Key: { Wrong: { S: id } } }), /does not match the schema/);
});

test("attributes, Select and ReturnValues keep a column from being read", async () => {
  const { TableName, Key } = await newTable("Staff");
  const { db } = await newUser(
    "clerk",
    policy({
      Action: "dynamodb:*",
      Condition: {
        "ForAllValues:StringEquals": { "dynamodb:Attributes": ["Id", "Office"] },
        StringEqualsIfExists: {
          "dynamodb:Select": "SPECIFIC_ATTRIBUTES",
          "dynamodb:ReturnValues": ["NONE", "UPDATED_NEW"],
        },
      },
    }),
  );
  const update = { TableName, Key, UpdateExpression: "SET Office = Id" };
  await root.db.putItem({ TableName, Item: { ...Key, Pay: { N: "9" } } });
  await db.updateItem(update);
  assert.deepEqual((await db.getItem({ TableName, Key, ProjectionExpression: "Id", ConsistentRead: true })).Item, Key);
  await denied(db.getItem({ TableName, Key }));
  await denied(db.scan({ TableName, ProjectionExpression: "Id", FilterExpression: "attribute_exists(Pay)" }));
  await denied(db.updateItem({ ...update, UpdateExpression: "SET Office = Pay" }));
  await denied(db.updateItem({ ...update, ReturnValues: "ALL_NEW" }));
  await denied(db.updateItem({ ...update, ReturnValuesOnConditionCheckFailure: "ALL_OLD" }));
});

test("a batch of azimuth import needs BatchWriteItem, and is an ordinary one without ImportTable", async () => {
  const user = await newUser("loader");
  const { db } = clients(user.key, { change: ({ headers }) => ({ headers: { ...headers, [importHeader]: "1" } }) });
  await user.may(policy({ Action: ["dynamodb:CreateTable", "dynamodb:DescribeTable"] }));
  await db.createTable({
    TableName: "Loaded",
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: [{ AttributeName: "Id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "Id", KeyType: "HASH" }],
  });
  await db.describeTable({ TableName: "Loaded" });
  const write = async (length: number, ...actions: string[]) => {
    await user.may(policy({ Action: actions.map((name) => `dynamodb:${name}`) }));
    const Loaded = Array.from({ length }, (_, at) => ({ PutRequest: { Item: { Id: { S: `${at}` } } } }));
    const reply = await db.batchWriteItem({ RequestItems: { Loaded }, ReturnConsumedCapacity: "TOTAL" });
    return reply.ConsumedCapacity![0]!.CapacityUnits;
  };
  await denied(write(25, "ImportTable"));
  assert.equal(await write(25, "BatchWriteItem"), 25);
  await assert.rejects(write(100, "BatchWriteItem"), { name: "ValidationException" });
  assert.equal(await write(100, "BatchWriteItem", "ImportTable"), 0);
});
