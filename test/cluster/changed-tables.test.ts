// A changed file of `--tables` updates the tables of a real cluster, leaves alone what the API has changed, and is
// refused as a whole if it needs a new table.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import { openForDeclaredTables } from "@azimuth/console/control/open-database.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { applyTables, type AppliedTable } from "@azimuth/harness/tables/apply-tables.ts";
import type { SendRequest } from "@azimuth/harness/tables/create-tables.ts";
import { plainTable } from "@azimuth/harness/tables/plain-tables.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";

const cluster = await startCluster({ inMemory: true });
const db = new DynamoDB(cluster.clientOptions);
after(async () => {
  db.destroy();
  await cluster.stop();
});

const keyed = (AttributeName: string) => [{ AttributeName, KeyType: "HASH" as const }];
const typed = (...names: readonly string[]) =>
  names.map((AttributeName) => ({ AttributeName, AttributeType: "S" as const }));
const index = (name: string, more: object = {}) => ({
  IndexName: `by-${name}`,
  KeySchema: keyed(name),
  Projection: { ProjectionType: "ALL" as const },
  ...more,
});
const indexed = (...names: readonly string[]) => ({
  AttributeDefinitions: typed("id", ...names),
  GlobalSecondaryIndexes: names.map((name) => index(name)),
});
const units = (count: number) => ({ ProvisionedThroughput: { ReadCapacityUnits: count, WriteCapacityUnits: count } });
const table = (TableName: string, more: object = {}) => ({
  TableName,
  KeySchema: keyed("id"),
  AttributeDefinitions: typed("id"),
  ...more,
});

/** Returns a function that applies definitions, with a record of its own. The operation `failing` is not sent. */
function newProject() {
  let saved: ReadonlyMap<string, AppliedTable> = new Map();
  const record = {
    read: () => saved,
    write: (next: typeof saved) => void (saved = new Map(JSON.parse(JSON.stringify([...next])))),
  };
  return async (definitions: readonly object[], failing?: string) => {
    const deps = { clock: createRealClock(), random: createRealRandom(), fetchJson: createFetchJson() };
    const client = openForDeclaredTables(deps, cluster.clientOptions);
    const [said, operations]: [string[], string[]] = [[], []];
    const send: SendRequest = (operation, input) => {
      operations.push(operation);
      return operation === failing ? Promise.reject(new Error("interrupted")) : client.send(operation, input);
    };
    const tables = definitions.map((definition) => plainTable({ file: "tables.json", line: 1 }, definition));
    await applyTables(tables, send, { ...client, record, notify: (message) => said.push(message) });
    return { said, operations };
  };
}

/** Returns what the API says about a table, without its identity. */
async function stateOf(TableName: string) {
  const { Table = {} } = await db.describeTable({ TableName });
  const capacityOf = ({ ProvisionedThroughput: given, OnDemandThroughput: limits }: typeof Table) => [
    given?.ReadCapacityUnits,
    given?.WriteCapacityUnits,
    limits?.MaxReadRequestUnits ?? -1,
    limits?.MaxWriteRequestUnits ?? -1,
  ];
  const recovery = (await db.describeContinuousBackups({ TableName })).ContinuousBackupsDescription;
  return {
    mode: Table.BillingModeSummary?.BillingMode ?? "PROVISIONED",
    capacity: capacityOf(Table),
    indexes: Object.fromEntries(
      (Table.GlobalSecondaryIndexes ?? []).map((each) => [each.IndexName, [each.IndexStatus, ...capacityOf(each)]]),
    ),
    vectors: (Table as { VectorIndexes?: readonly { IndexName: string }[] }).VectorIndexes?.map(
      ({ IndexName }) => IndexName,
    ),
    stream: Table.StreamSpecification?.StreamViewType,
    expiry: (await db.describeTimeToLive({ TableName })).TimeToLiveDescription?.AttributeName,
    tableClass: Table.TableClassSummary?.TableClass ?? "STANDARD",
    isProtected: Table.DeletionProtectionEnabled,
    recoveryDays: recovery?.PointInTimeRecoveryDescription?.RecoveryPeriodInDays,
    tags: Object.fromEntries(
      ((await db.listTagsOfResource({ ResourceArn: Table.TableArn })).Tags ?? []).map(({ Key, Value }) => [Key, Value]),
    ),
  };
}

test("after each change of its file, a table keeps its items and equals one that is created from that file", async () => {
  const apply = newProject();
  const vector = {
    IndexName: "near",
    VectorAttribute: { AttributeName: "place" },
    Dimensions: 2,
    DistanceFunction: "COSINE",
    Projection: { ProjectionType: "ALL" },
  };
  const versions = [
    {
      ...indexed("a", "b"),
      ...units(5),
      StreamSpecification: { StreamViewType: "KEYS_ONLY" },
      TimeToLiveSpecification: { Enabled: true, AttributeName: "expires" },
      TableClass: "STANDARD_INFREQUENT_ACCESS",
      DeletionProtectionEnabled: true,
      PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true, RecoveryPeriodInDays: 7 },
      Tags: [
        { Key: "team", Value: "a" },
        { Key: "old", Value: "b" },
      ],
    },
    {
      AttributeDefinitions: typed("id", "b", "c"),
      GlobalSecondaryIndexes: [index("c"), index("b", units(9))],
      ...units(6),
      StreamSpecification: { StreamViewType: "NEW_IMAGE" },
      TimeToLiveSpecification: { Enabled: true, AttributeName: "until" },
      Tags: [{ Key: "team", Value: "b" }],
    },
    {
      AttributeDefinitions: typed("id", "b"),
      GlobalSecondaryIndexes: [index("b", { OnDemandThroughput: { MaxWriteRequestUnits: 20 } })],
      OnDemandThroughput: { MaxReadRequestUnits: 10 },
      VectorIndexes: [vector],
    },
    { ...indexed("b"), VectorIndexes: [vector] },
    { ...indexed("b"), ...units(3) },
    {},
  ];
  await apply([table("changing")]);
  const Item = { id: { S: "1" }, b: { S: "x" } };
  await db.putItem({ TableName: "changing", Item });
  for (const [number, version] of versions.entries()) {
    const definitions = [table("changing", version), table(`fresh-${number}`, version)];
    assert.match((await apply(definitions)).said.at(-1) ?? "", /^Updated the table changing: /);
    const state = await stateOf("changing");
    assert.deepEqual(state, await stateOf(`fresh-${number}`));
    if (number === 0)
      assert.deepEqual([state.recoveryDays, state.isProtected, state.tags], [7, true, { team: "a", old: "b" }]);
    const IndexName = "GlobalSecondaryIndexes" in version ? "by-b" : undefined;
    assert.deepEqual((await db.scan({ TableName: "changing", IndexName })).Items, [Item]);
    assert.deepEqual(await apply(definitions), { said: [], operations: ["ListTables"] });
  }
});

test("what the API has changed stays, until the file changes that setting", async () => {
  const [apply, TableName] = [newProject(), "drifting"];
  await apply([table(TableName, units(5))]);
  await db.updateTable({ TableName, ...units(50) });
  await db.updateTable({
    TableName,
    AttributeDefinitions: typed("own"),
    GlobalSecondaryIndexUpdates: [{ Create: { ...index("own"), ...units(2) } }],
  });
  await apply([table(TableName, { ...units(5), ...indexed("a") })]);
  const { capacity, indexes } = await stateOf(TableName);
  assert.deepEqual([capacity[0], Object.keys(indexes).toSorted()], [50, ["by-a", "by-own"]]);
  await db.updateTable({ TableName, BillingMode: "PAY_PER_REQUEST" });
  await apply([table(TableName, { ...units(5), ...indexed("a", "b") })]);
  assert.equal((await stateOf(TableName)).mode, "PAY_PER_REQUEST");
  await apply([table(TableName, { ...units(7), ...indexed("a", "b") })]);
  assert.equal((await stateOf(TableName)).capacity[0], 7);
});

test("a change that needs a new table or index, or is invalid, is refused before any table changes", async () => {
  const apply = newProject();
  const sorted = { KeySchema: [...keyed("id"), { AttributeName: "at", KeyType: "RANGE" }], ...indexed("a") };
  const base = { ...sorted, AttributeDefinitions: typed("id", "at", "a") };
  await apply([table("first", indexed("a")), table("second", base)]);
  const local = index("local", { KeySchema: [...keyed("id"), { AttributeName: "a", KeyType: "RANGE" }] });
  const numeric = (name: string) =>
    base.AttributeDefinitions.map((each) => (each.AttributeName === name ? { ...each, AttributeType: "N" } : each));
  for (const [change, message] of [
    [{ KeySchema: keyed("id"), ...indexed("a") }, /tables.json:1: the table second exists with other key attributes/],
    [{ AttributeDefinitions: numeric("id") }, /the table second exists with other key attributes/],
    [{ LocalSecondaryIndexes: [local] }, /the table second exists with other local indexes/],
    [{ AttributeDefinitions: numeric("a") }, /the index by-a of the table second/],
    [
      { GlobalSecondaryIndexes: [index("a", { Projection: { ProjectionType: "KEYS_ONLY" } })] },
      /the index by-a of the table second/,
    ],
    [{ GlobalSecondaryIndexes: [] }, /CreateTable of second failed with ValidationException/],
  ] as const) {
    await assert.rejects(apply([table("new"), table("first"), table("second", { ...base, ...change })]), message);
  }
  assert.ok(!(await db.listTables()).TableNames?.includes("new"));
  for (const name of ["first", "second"]) assert.deepEqual(Object.keys((await stateOf(name)).indexes), ["by-a"]);
});

test("a table without a record gets what its file states, and loses no index, setting or item", async () => {
  const TableName = "unrecorded";
  await newProject()([table(TableName, { ...indexed("own"), StreamSpecification: { StreamViewType: "KEYS_ONLY" } })]);
  const Item = { id: { S: "1" }, changed: { BOOL: true } };
  await db.putItem({ TableName, Item });
  assert.deepEqual((await newProject()([table(TableName, { ...indexed("a"), data: [{ id: "1" }] })])).said, [
    "Updated the table unrecorded: added the index by-a.",
    "tables.json does not define the index by-own of unrecorded, which stays until you delete it.",
  ]);
  assert.equal((await stateOf(TableName)).stream, "KEYS_ONLY");
  assert.deepEqual((await db.scan({ TableName })).Items, [Item]);
});

test("only new and changed initial items are written, and nothing that the file has lost is deleted", async () => {
  const [apply, TableName] = [newProject(), "seeded"];
  await apply([table("lost"), table(TableName, { data: ["kept", "changed", "lost"].map((id) => ({ id, v: 1 })) })]);
  await db.putItem({ TableName, Item: { id: { S: "kept" }, v: { N: "9" } } });
  const { said } = await apply([
    table(TableName, {
      data: [
        { v: 1, id: "kept" },
        { id: "changed", v: 2 },
        { id: "new", v: 3 },
      ],
    }),
  ]);
  assert.match(said[0] ?? "", /no longer defines the table lost/);
  const items = (await db.scan({ TableName })).Items?.map(({ id, v }) => `${id?.S} ${v?.N}`);
  assert.deepEqual(items?.toSorted(), ["changed 2", "kept 9", "lost 1", "new 3"]);
  assert.ok((await db.listTables()).TableNames?.includes("lost"));
});

test("an interrupted update is undone by the earlier file, and completed by its own", async () => {
  const [apply, TableName] = [newProject(), "interrupted"];
  const [before, next] = [
    table(TableName, indexed("a")),
    table(TableName, { ...indexed("b"), Tags: [{ Key: "k", Value: "v" }] }),
  ];
  await apply([before]);
  for (const [definition, names, tags] of [
    [before, ["by-a"], {}],
    [next, ["by-b"], { k: "v" }],
  ] as const) {
    await assert.rejects(apply([next], "TagResource"), /interrupted/);
    await apply([definition]);
    const state = await stateOf(TableName);
    assert.deepEqual([Object.keys(state.indexes), state.tags], [names, tags]);
  }
});

test("a changed initial item replaces only the earlier initial item, also after an interruption", async () => {
  const [apply, TableName] = [newProject(), "edited"];
  const ids = ["edited", "untouched", "deleted"];
  const file = (v: number, more: readonly string[] = []) => [
    table(TableName, { data: [...ids, ...more].map((id) => ({ id, v, tiny: 1e-7 })) }),
  ];
  const items = async () =>
    (await db.scan({ TableName, ConsistentRead: true })).Items?.map(({ id, v }) => `${id?.S} ${v?.N}`).toSorted();
  await apply(file(1));
  for (const S of ["edited", "own"]) await db.putItem({ TableName, Item: { id: { S }, v: { N: "9" } } });
  await db.deleteItem({ TableName, Key: { id: { S: "deleted" } } });
  await assert.rejects(apply(file(2), "PutItem"), /interrupted/);
  const { said } = await apply(file(3, ["own"]));
  assert.deepEqual(await items(), ["deleted 3", "edited 9", "own 9", "untouched 3"]);
  assert.match(said[0] ?? "", /wrote 2 new or changed items\.$/);
  assert.match(said[1] ?? "", /^The table edited keeps its own version of 2 items of tables.json, such as \{id: "/);
});
