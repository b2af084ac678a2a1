// Tests the errors for requests about secondary indexes that are not allowed.
import { test } from "node:test";
import assert from "node:assert/strict";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RangeReadPlan } from "@azimuth/operations/plan.ts";
import { routerOperations } from "@azimuth/operations/registry.ts";
import { describeTable } from "@azimuth/operations/tables/table-description.ts";
import { eventsTable, LocalTables } from "./local-table.ts";

const ready = { status: "ACTIVE", backfilling: false, throughput: { readUnits: 0, writeUnits: 0 } } as const;
const table: TableDefinition = {
  ...eventsTable,
  indexes: [
    {
      ...ready,
      indexId: 10,
      name: "byTime",
      kind: "local",
      projection: { kind: "KEYS_ONLY" },
      key: { partition: [{ name: "feed", type: "S" }], sort: [{ name: "at", type: "N" }] },
    },
    {
      ...ready,
      indexId: 11,
      name: "byAuthor",
      kind: "global",
      projection: { kind: "INCLUDE", attributes: ["title"] },
      key: { partition: [{ name: "author", type: "S" }], sort: [{ name: "at", type: "N" }] },
    },
    {
      ...ready,
      indexId: 12,
      name: "byPlace",
      kind: "global",
      projection: { kind: "ALL" },
      status: "CREATING",
      key: { partition: [{ name: "place", type: "S" }], sort: [] },
    },
    {
      ...ready,
      indexId: 13,
      name: "byTwo",
      kind: "global",
      projection: { kind: "ALL" },
      key: {
        partition: [
          { name: "author", type: "S" },
          { name: "body", type: "S" },
        ],
        sort: [],
      },
    },
    {
      ...ready,
      indexId: 14,
      name: "byPicture",
      kind: "global",
      projection: { kind: "ALL" },
      key: { partition: [{ name: "picture", type: "B" }], sort: [] },
    },
  ],
};
const tables = new LocalTables([table]);

function parse(operation: string, request: object) {
  return routerOperations.get(operation)!.parse({ TableName: "events", ...request }, tables.context);
}

const key = { feed: { S: "f" }, seq: { N: "1" } };

test("a put with a wrong value for an index's key is refused, and names the first index by name", () => {
  const put = (attributes: object) => () => parse("PutItem", { Item: { ...key, ...attributes } });
  assert.throws(put({ at: { S: "1" } }), {
    message:
      "One or more parameter values were invalid: Type mismatch for Index Key at Expected: N Actual: S " +
      "IndexName: byAuthor",
  });
  assert.throws(put({ author: { S: "" } }), {
    message:
      "One or more parameter values are not valid. A value specified for a secondary index key is not " +
      "supported. The AttributeValue for a key attribute cannot contain an empty string value. " +
      "IndexName: byAuthor, IndexKey: author",
  });
  assert.throws(
    put({ picture: { B: "" } }),
    /cannot contain an empty binary value. IndexName: byPicture, IndexKey: picture$/,
  );
  put({ author: { S: "ann" }, picture: { B: "AA==" } })();
});

const wrongType = (actual: string): string =>
  `One or more parameter values were invalid: Type mismatch for Index Key author Expected: S Actual: ${actual} IndexName: byAuthor`;
const wrongResult = "The update expression attempted to update the secondary index key to unsupported type";
const emptyResult =
  "One or more parameter values are not valid. The update expression attempted to update a secondary " +
  "index key to a value that is not supported. The AttributeValue for a key attribute cannot contain an empty string value.";

const wrongUpdates: readonly (readonly [UpdateExpression: string, value: object | undefined, message: string])[] = [
  ["SET author = :a", { N: "1" }, wrongType("N")],
  ["SET author = list_append(#list, :a)", { L: [] }, wrongType("L")],
  ["SET author = #number + :a", { N: "1" }, wrongType("N")],
  ["ADD author :a", { SS: ["ann"] }, wrongType("SS")],
  ["SET author = :a", { S: "" }, emptyResult],
  ["SET author = #number", undefined, wrongResult],
  ["SET author = if_not_exists(#number, :a)", { S: "ann" }, wrongResult],
  ["SET author = #empty", undefined, emptyResult],
];

for (const [UpdateExpression, value, message] of wrongUpdates) {
  test(`${UpdateExpression} of ${JSON.stringify(value)} is refused for the key of an index`, () => {
    tables.call("PutItem", {
      TableName: "events",
      Item: { ...key, number: { N: "5" }, list: { L: [] }, empty: { S: "" } },
    });
    const used = ["number", "list", "empty"].filter((name) => UpdateExpression.includes(`#${name}`));
    assert.throws(
      () =>
        tables.call("UpdateItem", {
          TableName: "events",
          Key: key,
          UpdateExpression,
          ...(used.length === 0
            ? {}
            : { ExpressionAttributeNames: Object.fromEntries(used.map((name) => [`#${name}`, name])) }),
          ...(value === undefined ? {} : { ExpressionAttributeValues: { ":a": value } }),
        }),
      { type: "ValidationException", message },
    );
  });
}

test("a wrong type that the request itself gives to an index's key is told before the condition is tried", () => {
  assert.throws(
    () =>
      tables.call("UpdateItem", {
        TableName: "events",
        Key: key,
        UpdateExpression: "SET author = :a",
        ConditionExpression: "attribute_exists(nothing)",
        ExpressionAttributeValues: { ":a": { BOOL: true } },
      }),
    { message: wrongType("BOOL") },
  );
});

test("an update may give an index's key a fitting value, and leave a wrong one that it does not touch", () => {
  tables.call("PutItem", { TableName: "events", Item: key });
  const update = (UpdateExpression: string): unknown =>
    tables.call("UpdateItem", {
      TableName: "events",
      Key: key,
      UpdateExpression,
      ExpressionAttributeValues: { ":a": { S: "ann" } },
    });
  assert.deepEqual(update("SET author = :a"), {});
  assert.deepEqual(update("SET title = :a"), {});
});

const query = { KeyConditionExpression: "author = :a", ExpressionAttributeValues: { ":a": { S: "ann" } } };

const equal = (S: string) => ({ ComparisonOperator: "EQ", AttributeValueList: [{ S }] });
const byTwo = { ...query, IndexName: "byTwo", KeyConditionExpression: "author = :a AND body = :a" };
const startAt = (author: string, body: string) => ({
  ExclusiveStartKey: { ...key, author: { S: author }, body: { S: body } },
});

test("a Query limits the attributes of a multi-attribute key together", () => {
  const attributes = (...names: readonly string[]) => names.map((name) => ({ name, type: "S" as const }));
  const index = { ...table.indexes![3]!, key: { partition: attributes("a", "b"), sort: attributes("c", "d") } };
  const { context } = new LocalTables([{ ...table, indexes: [index] }]);
  const queryWith =
    (...lengths: readonly number[]) =>
    () =>
      routerOperations.get("Query")!.parse(
        {
          TableName: "events",
          IndexName: "byTwo",
          KeyConditionExpression: "a = :0 AND b = :1 AND c = :2 AND d BETWEEN :3 AND :4",
          ExpressionAttributeValues: Object.fromEntries(
            lengths.map((length, at) => [`:${at}`, { S: "x".repeat(length) }]),
          ),
        },
        context,
      );
  assert.doesNotThrow(queryWith(1024, 1024, 600, 424, 424));
  assert.throws(queryWith(2049, 1, 1, 1, 1), /Size of hashkey has exceeded/);
  assert.throws(
    queryWith(1025, 1024, 1025, 1, 1),
    /Aggregated size of all hash keys has exceeded the size limit of 2048 bytes$/,
  );
  assert.throws(
    queryWith(1, 1, 600, 1, 425),
    /Aggregated size of all range keys has exceeded the size limit of 1024 bytes$/,
  );
});

const refusals: readonly (readonly [string, object, string])[] = [
  [
    "Query",
    { IndexName: "byTwo", KeyConditions: { author: equal("ann") } },
    "HASH key attributes body must have equality conditions specified in the query",
  ],
  ["Query", { ...byTwo, ...startAt("bob", "ann") }, "The query can return at most one row and cannot be restarted"],
  [
    "Query",
    { ...byTwo, ...startAt("ann", "bob") },
    "The provided starting key is outside query boundaries based on provided conditions",
  ],
  [
    "Scan",
    { FilterExpression: "author.x = :a", ExpressionAttributeValues: query.ExpressionAttributeValues },
    "Key attributes must be scalars; list random access '[]' and map lookup '.' are not allowed: IndexKey: author",
  ],
  ["Query", { ...query, IndexName: "none" }, "The table does not have the specified index: none"],
  [
    "Query",
    { ...query, IndexName: "byAuthor", ConsistentRead: true },
    "Consistent reads are not supported on global secondary indexes",
  ],
  [
    "Scan",
    { IndexName: "byAuthor", ConsistentRead: true },
    "Consistent reads are not supported on global secondary indexes",
  ],
  [
    "Scan",
    { ExclusiveStartKey: { ...key, at: { S: "1" } } },
    "One or more parameter values were invalid: Type mismatch for Index Key at Expected: N Actual: S IndexName: byAuthor",
  ],
  ["Scan", { IndexName: "byPlace" }, "Cannot read from backfilling global secondary index: byPlace"],
  [
    "Query",
    { ...query, IndexName: "byAuthor", Select: "ALL_ATTRIBUTES" },
    "One or more parameter values were invalid: Select type ALL_ATTRIBUTES is not supported for global secondary " +
      "index byAuthor because its projection type is not ALL",
  ],
  [
    "Query",
    { ...query, IndexName: "byAuthor", ProjectionExpression: "title, body" },
    "One or more parameter values were invalid: Global secondary index byAuthor does not project [body]",
  ],
  ["Query", { ...query, IndexName: "byAuthor", ExclusiveStartKey: key }, "The provided starting key is invalid"],
  [
    "Query",
    { ...query, IndexName: "byAuthor", FilterExpression: "author = :a" },
    "Filter Expression can only contain non-primary key attributes: Primary key attribute: author",
  ],
  ["Query", { ...query, IndexName: "byTime" }, "Query condition missed key schema element: feed"],
  [
    "Query",
    {
      ...query,
      IndexName: "byAuthor",
      ExclusiveStartKey: { ...key, author: { S: "bob" }, at: { N: "1" } },
    },
    "The provided starting key is outside query boundaries based on provided conditions",
  ],
];

for (const [operation, request, message] of refusals) {
  test(`${operation}: ${message}`, () => {
    assert.throws(() => parse(operation, request), { type: "ValidationException", message });
  });
}

test("the older KeyConditions read the same part of an index as an expression", () => {
  const rangeOf = (request: object): unknown => {
    const { token, start, end } = (parse("Query", { IndexName: "byAuthor", ...request }) as RangeReadPlan).command;
    return { token, start, end };
  };
  const at = { ComparisonOperator: "LE", AttributeValueList: [{ N: "5" }] };
  const upTo = {
    KeyConditionExpression: "author = :a AND #at <= :n",
    ExpressionAttributeNames: { "#at": "at" },
    ExpressionAttributeValues: { ":a": { S: "ann" }, ":n": { N: "5" } },
  };
  assert.deepEqual(rangeOf({ KeyConditions: { author: equal("ann") } }), rangeOf(query));
  assert.deepEqual(rangeOf({ KeyConditions: { at, author: equal("ann") } }), rangeOf(upTo));
});

test("attributes that a local index does not project are fetched, and the command says so", () => {
  const select = (members: object): unknown => {
    const plan = parse("Query", {
      IndexName: "byTime",
      KeyConditionExpression: "feed = :f",
      ExpressionAttributeValues: { ":f": { S: "f" } },
      ...members,
    });
    return (plan as { command: { fetch: unknown } }).command.fetch;
  };
  assert.equal(select({}), false);
  assert.equal(select({ ProjectionExpression: "seq" }), false);
  assert.equal(select({ ProjectionExpression: "body" }), true);
  assert.equal(select({ Select: "ALL_ATTRIBUTES" }), true);
});

const newTable = {
  AttributeDefinitions: [
    { AttributeName: "feed", AttributeType: "S" },
    { AttributeName: "seq", AttributeType: "N" },
    { AttributeName: "at", AttributeType: "N" },
  ],
  KeySchema: [
    { AttributeName: "feed", KeyType: "HASH" },
    { AttributeName: "seq", KeyType: "RANGE" },
  ],
  BillingMode: "PAY_PER_REQUEST",
};
const all = { ProjectionType: "ALL" };
const feedAndTime = [
  { AttributeName: "feed", KeyType: "HASH" },
  { AttributeName: "at", KeyType: "RANGE" },
];
const local = { IndexName: "byTime", KeySchema: feedAndTime, Projection: all };
const global = { IndexName: "byAt", KeySchema: [{ AttributeName: "at", KeyType: "HASH" }], Projection: all };
const invalid = "One or more parameter values were invalid: ";

const keys = (...names: string[]) =>
  names.map((AttributeName, place) => ({ AttributeName, KeyType: place === 0 ? "HASH" : "RANGE" }));

const refusedTables: readonly (readonly [object, string | RegExp])[] = [
  [{ LocalSecondaryIndexes: [] }, `${invalid}List of LocalSecondaryIndexes is empty`],
  [
    { LocalSecondaryIndexes: [{ ...local, KeySchema: [feedAndTime[0]] }] },
    `${invalid}Index KeySchema does not have a range key for index: byTime`,
  ],
  [
    {
      LocalSecondaryIndexes: [
        {
          ...local,
          KeySchema: [
            { AttributeName: "at", KeyType: "HASH" },
            { AttributeName: "seq", KeyType: "RANGE" },
          ],
        },
      ],
    },
    `${invalid}Index KeySchema does not have the same leading hash key as table KeySchema for index: byTime. ` +
      "index hash key: at, table hash key: feed",
  ],
  [
    { LocalSecondaryIndexes: [{ ...local, KeySchema: keys("feed", "seq", "at") }] },
    /at 'localSecondaryIndexes.1.member.keySchema' failed .* length less than or equal to 2$/,
  ],
  [
    { GlobalSecondaryIndexes: [{ ...global, KeySchema: keys(...Array<string>(9).fill("at")) }] },
    /at 'globalSecondaryIndexes.1.member.keySchema' failed .* length less than or equal to 8$/,
  ],
  [
    { GlobalSecondaryIndexes: [{ ...global, KeySchema: keys("at", "at") }] },
    "Invalid KeySchema: Both the Hash Key and the Range Key element in the KeySchema have the same name",
  ],
  [
    { GlobalSecondaryIndexes: [{ ...global, KeySchema: keys("at", "seq", "at") }] },
    "Invalid KeySchema: The KeySchema contains multiple key attributes with the same name",
  ],
  [{ GlobalSecondaryIndexes: [{ ...global, Projection: {} }] }, `${invalid}Unknown ProjectionType: null`],
  [
    { GlobalSecondaryIndexes: [{ ...global, Projection: { ProjectionType: "INCLUDE" } }] },
    `${invalid}ProjectionType is INCLUDE, but NonKeyAttributes is not specified`,
  ],
  [{ GlobalSecondaryIndexes: [global, global] }, `${invalid}Duplicate index name: byAt`],
  [
    { GlobalSecondaryIndexes: [{ ...global, Projection: { ProjectionType: "ALL", NonKeyAttributes: ["a"] } }] },
    `${invalid}ProjectionType is ALL, but NonKeyAttributes is specified`,
  ],
  [
    { GlobalSecondaryIndexes: [{ ...global, KeySchema: [{ AttributeName: "other", KeyType: "HASH" }] }] },
    `${invalid}Some index key attributes are not defined in AttributeDefinitions. ` +
      "Keys: [other], AttributeDefinitions: [feed, at, seq]",
  ],
  [
    { LocalSecondaryIndexes: [{ ...local, KeySchema: [feedAndTime[0], { AttributeName: "seq", KeyType: "RANGE" }] }] },
    `${invalid}Some AttributeDefinitions are not used. AttributeDefinitions: [feed, seq, at], keys used: [feed, seq]`,
  ],
  [
    { LocalSecondaryIndexes: Array.from({ length: 6 }, (_, number) => ({ ...local, IndexName: `by-${number}` })) },
    `${invalid}Number of LocalSecondaryIndexes exceeds per-table limit of 5`,
  ],
  [
    { GlobalSecondaryIndexes: Array.from({ length: 21 }, (_, number) => ({ ...global, IndexName: `by-${number}` })) },
    `${invalid}GlobalSecondaryIndex count exceeds the per-table limit of 20`,
  ],
];

for (const [change, message] of refusedTables) {
  test(`CreateTable: ${message}`, () => {
    assert.throws(() => parse("CreateTable", { ...newTable, ...change }), { type: "ValidationException", message });
  });
}

test("UpdateTable makes or deletes one index at a time", () => {
  const create = { Create: { ...global } };
  const update = (GlobalSecondaryIndexUpdates: object[]) => () =>
    parse("UpdateTable", { AttributeDefinitions: newTable.AttributeDefinitions, GlobalSecondaryIndexUpdates });
  assert.throws(update([create, { Delete: { IndexName: "byAuthor" } }]), {
    type: "LimitExceededException",
    message: "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table",
  });
  assert.throws(update([{}]), /One of GlobalSecondaryIndexUpdate.Update, GlobalSecondaryIndexUpdate.Create/);
  const [named, far] = [{ Delete: { IndexName: "byAt" } }, { Delete: { IndexName: "byAuthor" } }];
  assert.throws(update([{ ...create, ...far }]), /Only one global secondary index action is allowed per/);
  assert.throws(update([create, named]), /Only one global secondary index update per index .* Index: byAt$/);
  const undefinedKeys = { GlobalSecondaryIndexUpdates: [create] };
  assert.throws(() => parse("UpdateTable", undefinedKeys), /AttributeDefinitions is not specified for index: byAt$/);
  const plan = update([create])() as unknown as { command: { indexUpdate: { kind: string; attributes: object } } };
  assert.deepEqual(plan.command.indexUpdate.attributes, [{ name: "at", type: "N" }]);
});

test("a name that no index can have is told with the letters it may have", () => {
  assert.throws(() => parse("UpdateTable", { GlobalSecondaryIndexUpdates: [{ Delete: { IndexName: "by at" } }] }), {
    message:
      "1 validation error detected: Value 'by at' at 'globalSecondaryIndexUpdates.1.member.delete.indexName' failed to " +
      "satisfy constraint: Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+",
  });
});

test("every fault in the changes of indexes is told with its place", () => {
  const KeySchema = keys(...Array<string>(9).fill("at"));
  const ProvisionedThroughput = { ReadCapacityUnits: 0, WriteCapacityUnits: 1 };
  const GlobalSecondaryIndexUpdates = [
    { Create: { ...global, KeySchema } },
    { Update: { IndexName: "a", ProvisionedThroughput } },
    { Delete: { IndexName: "b" } },
  ];
  const faults = [
    "1.member.create.keySchema",
    "2.member.update.indexName",
    "2.member.update.provisionedThroughput.readCapacityUnits",
    "3.member.delete.indexName",
  ];
  assert.throws(
    () => parse("UpdateTable", { AttributeDefinitions: newTable.AttributeDefinitions, GlobalSecondaryIndexUpdates }),
    ({ message }: Error) => {
      assert.deepEqual(
        [...message.matchAll(/at 'globalSecondaryIndexUpdates\.(\S+)'/g)].map(([, path]) => path),
        faults,
      );
      return true;
    },
  );
});

test("DescribeTable shows indexes with their states, and Backfilling only while one is made on a live table", () => {
  const place = { region: "us-east-1", accountId: "1" };
  const sizes = { itemCount: 3, bytes: 30, indexes: { byAuthor: { itemCount: 2, bytes: 20 } } };
  const described = describeTable(table, sizes, place) as {
    GlobalSecondaryIndexes: readonly Record<string, unknown>[];
    LocalSecondaryIndexes: readonly Record<string, unknown>[];
  };
  const [author, placed] = described.GlobalSecondaryIndexes;
  assert.deepEqual([author!["IndexStatus"], author!["ItemCount"], author!["Backfilling"]], ["ACTIVE", 2, undefined]);
  assert.deepEqual([placed!["IndexStatus"], placed!["Backfilling"]], ["CREATING", false]);
  assert.equal(
    described.LocalSecondaryIndexes[0]!["IndexArn"],
    "arn:aws:dynamodb:us-east-1:1:table/events/index/byTime",
  );
});
