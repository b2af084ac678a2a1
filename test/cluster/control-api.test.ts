// The control API of a real cluster, used as a test suite would use it. Every exchange is validated against
// docs/reference/control-api.yaml (openapi-client.ts). The tests share one cluster, and each begins with a reset.
import assert from "node:assert/strict";
import { after, before, beforeEach, test } from "node:test";
import { DynamoDB, type CreateTableInput } from "@aws-sdk/client-dynamodb";
import { DynamoDBStreams } from "@aws-sdk/client-dynamodb-streams";
import { Kinesis } from "@aws-sdk/client-kinesis";
import { KMS } from "@aws-sdk/client-kms";
import { startCluster, type Cluster } from "@azimuth/cli/start-cluster.ts";
import { createConsole } from "@azimuth/console/console.ts";
import { findingTypes } from "@azimuth/drills/spec/ignore-rules.ts";
import { catalogEntries } from "@azimuth/faults/catalog.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { tableInputOf } from "@azimuth/runs/loads/load.ts";
import { eventually } from "../wait.ts";
import { description, documentedRoutes, OpenApiClient, type Validated } from "./openapi-client.ts";

let cluster: Cluster;
let api: OpenApiClient;
let db: DynamoDB;

const TableName = "Orders";
const orders: CreateTableInput = {
  TableName,
  BillingMode: "PAY_PER_REQUEST",
  AttributeDefinitions: ["id", "line", "owner"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
  KeySchema: [
    { AttributeName: "id", KeyType: "HASH" },
    { AttributeName: "line", KeyType: "RANGE" },
  ],
  GlobalSecondaryIndexes: [
    {
      IndexName: "ByOwner",
      KeySchema: [{ AttributeName: "owner", KeyType: "HASH" }],
      Projection: { ProjectionType: "ALL" },
    },
  ],
};
const keyOf = (id: string, line = "1") => ({ id: { S: id }, line: { S: line } });
const put = (id: string, owner = "ann") => db.putItem({ TableName, Item: { ...keyOf(id), owner: { S: owner } } });
const increment = (id: string, line = "1", client = db) =>
  client.updateItem({
    TableName,
    Key: keyOf(id, line),
    UpdateExpression: "ADD n :one",
    ExpressionAttributeValues: { ":one": { N: "1" } },
  });
const owners = async (IndexName?: string) =>
  (await db.scan({ TableName, IndexName })).Items?.map((item) => `${item["id"]?.S} ${item["owner"]?.S}`).sort();
const observe = async (): Promise<string> => (await api.post("/api/observations")).id;
const verdictOf = (id: string, more = {}) => api.post("/api/observations/verdict", { id, ...more });

before(async () => {
  cluster = await startCluster();
  api = new OpenApiClient(cluster.console);
  db = new DynamoDB(cluster.clientOptions);
});
after(async () => {
  db.destroy();
  await cluster.stop();
});
beforeEach(async () => {
  await api.post("/api/reset", { tables: "drop" });
  await db.createTable(orders);
});

test("a reset ends all faults, restarts processes, and empties every replica and index", async () => {
  await Promise.all(Array.from({ length: 60 }, (_, at) => put(`order-${at}`)));
  await api.post("/api/faults", { kind: "index-lag", ms: 100 });
  await api.post("/api/faults", { kind: "responses", effect: "InternalServerError" });
  await api.post("/api/kill", { target: "az-2" });
  assert.deepEqual(await api.post("/api/reset"), {
    tables: [TableName],
    items: 60,
    faults: ["index-lag all", "answers all InternalServerError", "kill az-2"],
  });
  assert.deepEqual([await owners(), await owners("ByOwner")], [[], []]);
  assert.deepEqual((await api.get("/api/faults")).faults, []);
  assert.deepEqual(
    (await api.get("/api/status")).zones.map((zone: Validated) => zone.state),
    ["up", "up", "up"],
  );

  await put("kept");
  assert.deepEqual(await api.post("/api/reset", { tables: "keep" }), { tables: [], items: 0, faults: [] });
  assert.deepEqual(await owners("ByOwner"), ["kept ann"]);
  await db.updateTable({ TableName, DeletionProtectionEnabled: true });
  await api.post("/api/reset", { tables: "drop" });
  assert.deepEqual((await db.listTables({})).TableNames, []);
});

test("a deleted table's stream has no rows in the status or the metrics, and a reset removes it", async () => {
  const streams = new DynamoDBStreams(cluster.clientOptions);
  for (const tables of ["empty", "drop"]) {
    await db.createTable({
      ...orders,
      TableName: "Gone",
      StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" },
    });
    await db.deleteTable({ TableName: "Gone" });
    await api.post("/api/reset", { tables: "keep" });
    const status = await api.get("/api/status");
    assert.equal(status.deletedTables, 1);
    assert.doesNotMatch(
      JSON.stringify(status) + (await (await fetch(`${cluster.console}/metrics/all`)).text()),
      /\$deleted/,
    );
    assert.equal((await streams.listStreams({})).Streams?.length, 1);
    await api.post("/api/reset", { tables });
    assert.deepEqual((await streams.listStreams({})).Streams, []);
  }
  streams.destroy();
});

test("a restore returns items and definitions to the snapshot, and passes response faults by", async () => {
  const events: CreateTableInput = {
    TableName: "Events",
    AttributeDefinitions: [{ AttributeName: "k", AttributeType: "B" }],
    KeySchema: [{ AttributeName: "k", KeyType: "HASH" }],
    ProvisionedThroughput: { ReadCapacityUnits: 7, WriteCapacityUnits: 9 },
    StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" },
  };
  const event = { k: { B: Uint8Array.of(0, 255) }, tags: { SS: ["a"] } };
  await Promise.all([db.createTable(events), put("a"), put("b")]);
  await db.putItem({ TableName: "Events", Item: event });
  await db.updateTimeToLive({ TableName: "Events", TimeToLiveSpecification: { Enabled: true, AttributeName: "ends" } });
  const { TableId } = (await db.describeTable({ TableName })).Table ?? {};
  const saved = await api.post("/api/snapshots");
  assert.deepEqual([saved.name, saved.tables, saved.items], ["snapshot-1", ["Events", TableName], 3]);

  await Promise.all([put("a", "bob"), put("c"), db.deleteItem({ TableName, Key: keyOf("b") })]);
  await Promise.all([db.deleteTable({ TableName: "Events" }), db.createTable({ ...orders, TableName: "Later" })]);
  await api.post("/api/faults", { kind: "responses", effect: "InternalServerError" });
  await api.post("/api/snapshots/restore", { name: saved.name });
  assert.equal((await api.post("/api/heal")).faults.length, 1);
  assert.deepEqual(
    [await owners(), await owners("ByOwner")],
    [
      ["a ann", "b ann"],
      ["a ann", "b ann"],
    ],
  );
  assert.deepEqual((await db.listTables({})).TableNames, ["Events", TableName]);
  assert.equal((await db.describeTable({ TableName })).Table?.TableId, TableId, "an unchanged table is kept");
  const { ProvisionedThroughput, StreamSpecification } = (await db.describeTable({ TableName: "Events" })).Table ?? {};
  assert.deepEqual([ProvisionedThroughput?.WriteCapacityUnits, StreamSpecification], [9, events.StreamSpecification]);
  assert.equal((await db.describeTimeToLive({ TableName: "Events" })).TimeToLiveDescription?.AttributeName, "ends");
  assert.deepEqual((await db.scan({ TableName: "Events" })).Items, [event]);

  await api.post("/api/reset", { tables: "drop" });
  await api.post("/api/snapshots/restore", { name: saved.name });
  assert.deepEqual(await owners("ByOwner"), ["a ann", "b ann"]);
  assert.deepEqual((await api.get("/api/snapshots")).snapshots, [saved]);
  await api.post("/api/snapshots/delete", { name: saved.name });
  await api.post("/api/snapshots/restore", { name: saved.name }, 404);
});

test("a restore returns a table's tags, policy, key, recovery and destination to the snapshot", async (context) => {
  const [kinesis, kms] = [new Kinesis(cluster.clientOptions), new KMS(cluster.clientOptions)];
  context.after(() => [kinesis, kms].forEach((client) => client.destroy()));
  const ResourceArn = (await db.describeTable({ TableName })).Table?.TableArn;
  const read = async () => ({
    tags: (await db.listTagsOfResource({ ResourceArn })).Tags,
    policy: await db.getResourcePolicy({ ResourceArn }).then(
      ({ Policy }) => Policy,
      ({ name }: Error) => name,
    ),
    key: (await db.describeTable({ TableName })).Table?.SSEDescription?.KMSMasterKeyArn,
    days: (await db.describeContinuousBackups({ TableName })).ContinuousBackupsDescription
      ?.PointInTimeRecoveryDescription?.RecoveryPeriodInDays,
    destinations: (await db.describeKinesisStreamingDestination({ TableName })).KinesisDataStreamDestinations?.filter(
      ({ DestinationStatus }) => DestinationStatus !== "DISABLED",
    ),
    items: await owners(),
  });
  const plain = await read();
  await api.post("/api/snapshots", { name: "plain" });

  await put("a");
  await kinesis.createStream({ StreamName: "orders", ShardCount: 1 });
  const StreamArn = (await kinesis.describeStream({ StreamName: "orders" })).StreamDescription?.StreamARN;
  await db.enableKinesisStreamingDestination({ TableName, StreamArn });
  await eventually(async () => assert.equal((await read()).destinations?.[0]?.DestinationStatus, "ACTIVE"));
  await db.tagResource({ ResourceArn, Tags: [{ Key: "team", Value: "shop" }] });
  const KMSMasterKeyId = (await kms.createKey({})).KeyMetadata?.Arn;
  await db.updateTable({ TableName, SSESpecification: { Enabled: true, SSEType: "KMS", KMSMasterKeyId } });
  const PointInTimeRecoverySpecification = { PointInTimeRecoveryEnabled: true, RecoveryPeriodInDays: 7 };
  await db.updateContinuousBackups({ TableName, PointInTimeRecoverySpecification });
  const readOnly = { Effect: "Deny", Principal: "*", Action: "dynamodb:BatchWriteItem", Resource: ResourceArn };
  await db.putResourcePolicy({ ResourceArn, Policy: JSON.stringify({ Version: "2012-10-17", Statement: [readOnly] }) });
  const equipped = await read();
  await api.post("/api/snapshots", { name: "equipped" });

  await api.post("/api/snapshots/restore", { name: "plain" });
  assert.deepEqual(await read(), plain);
  await api.post("/api/reset", { tables: "drop" });
  await api.post("/api/snapshots/restore", { name: "equipped" });
  assert.deepEqual(await read(), equipped);
  for (const name of ["plain", "equipped"]) await api.post("/api/snapshots/delete", { name });
});

test("a restore recreates local and vector indexes, and a table whose definition has changed", async () => {
  const Projection = { ProjectionType: "KEYS_ONLY" } as const;
  await db.createTable({
    ...orders,
    TableName: "Indexed",
    GlobalSecondaryIndexes: undefined,
    LocalSecondaryIndexes: [
      {
        IndexName: "Local",
        Projection,
        KeySchema: [
          { AttributeName: "id", KeyType: "HASH" },
          { AttributeName: "owner", KeyType: "RANGE" },
        ],
      },
    ],
    VectorIndexes: [
      {
        IndexName: "Near",
        Projection,
        VectorAttribute: { AttributeName: "v" },
        Dimensions: 2,
        DistanceFunction: "COSINE",
      },
    ],
  });
  await db.putItem({
    TableName: "Indexed",
    Item: { ...keyOf("a"), owner: { S: "ann" }, v: { L: [{ N: "1" }, { N: "0" }] } },
  });
  await api.post("/api/snapshots", { name: "indexed" });
  await db.updateTable({ TableName: "Indexed", DeletionProtectionEnabled: true });
  await api.post("/api/snapshots/restore", { name: "indexed" });
  const { Table } = await db.describeTable({ TableName: "Indexed" });
  assert.deepEqual([Table?.DeletionProtectionEnabled, Table?.VectorIndexes?.[0]?.Dimensions], [false, 2]);
  assert.equal((await db.scan({ TableName: "Indexed", IndexName: "Local" })).Count, 1);
  await api.post("/api/snapshots/delete", { name: "indexed" });
});

test("one chosen response is lost, the request log shows the retry, and the verdict has the finding", async () => {
  await increment("before");
  const id = await observe();
  const lose = { kind: "responses", effect: "lost", operation: "UpdateItem", table: TableName };
  await api.post("/api/faults", { ...lose, key: "order-1", sortKey: "2", nth: 2 });
  for (const [order, line] of [
    ["order-10", "2"],
    ["order-1", "2"],
    ["order-1", "1"],
    ["order-1", "2"],
    ["order-1", "2"],
  ] as const) {
    await increment(order, line);
  }
  const { requests } = await api.post("/api/request-log", { observation: id, operation: "UpdateItem" });
  assert.deepEqual(
    requests.map(({ attempt, status, fault }: Validated) => `${attempt} ${status} ${fault}`),
    ["1 200 null", "1 200 null", "1 200 null", "1 0 lost", "2 200 null", "1 200 null"],
  );
  assert.deepEqual([requests[3].keys, requests[3].input.Key], [[keyOf("order-1", "2")], keyOf("order-1", "2")]);
  const { result, text, verdict } = await verdictOf(id);
  assert.equal(result, "failed");
  assert.match(text, /applied twice/i);
  assert.deepEqual([verdict.stats.calls, verdict.findings.length, verdict.faults[0].touched], [5, 1, 1]);
  assert.deepEqual((await api.get("/api/faults")).faults, []);
  await api.post("/api/observations/verdict", { id }, 404);
  const failed = await api.post("/api/request-log", { outcome: "failed", operation: "UpdateItem" });
  assert.equal((await api.post("/api/trace", { requestId: failed.requests[0].requestId })).causeKind, "injected");
  const all = await api.post("/api/request-log", { table: TableName, limit: 1 });
  assert.deepEqual(all.requests, requests.slice(-1), "the requests of the checks are left out");
});

test("a verdict passes only with evidence, and knows faults that were healed at once", async () => {
  assert.equal((await verdictOf(await observe())).result, "inconclusive");

  let id = await observe();
  await put("a");
  const { verdict: faultless } = await verdictOf(id);
  assert.deepEqual([faultless.outcome, faultless.why], ["none", "No fault occurred while requests arrived."]);

  id = await observe();
  await api.post("/api/cut", { target: "node-1", from: "node-2" });
  await api.post("/api/heal");
  await put("a");
  const untested = await verdictOf(id);
  assert.equal(untested.result, "inconclusive");
  assert.match(untested.text, /node-1 is cut off from node-2" affected no request/);

  id = await observe();
  const {
    faults: [fault],
  } = await api.post("/api/faults", { kind: "responses", effect: "ThrottlingException", times: 1 });
  await put("b");
  await api.post("/api/heal", { id: fault.id });
  const query = { query: `SELECT id FROM ${TableName} WHERE id = 'b'`, rows: [{ id: "b" }] };
  const passed = await verdictOf(id, { expect: { errors: "0%", ...query } });
  assert.deepEqual([passed.result, passed.verdict.stats.retried, passed.verdict.assertions.length], ["passed", 1, 3]);
});

test("a verdict says so if the load exceeded a capacity that was not enforced, and the next one does not", async () => {
  const ProvisionedThroughput = { ReadCapacityUnits: 100, WriteCapacityUnits: 1 };
  await db.createTable({
    ...tableInputOf("Small", ["id", "line"]),
    BillingMode: "PROVISIONED",
    ProvisionedThroughput,
  });
  const Item = { ...keyOf("a"), text: { S: "x".repeat(200_000) } };
  let id = await observe();
  await api.post("/api/faults", { kind: "responses", effect: "late", ms: 1 });
  const isOver = async () =>
    JSON.stringify(await (await fetch(`${cluster.console}/api/capacity/processes`)).json()).includes(
      "TableWriteProvisioned",
    );
  do await db.putItem({ TableName: "Small", Item });
  while (!(await isOver()));
  const { result, text } = await verdictOf(id);
  assert.equal(result, "passed", text);
  assert.match(text, /Writes of Small would have been throttled at least .*: the provisioned throughput was exceeded/);
  id = await observe();
  await put("a");
  assert.equal((await verdictOf(id)).verdict.overCapacity, undefined);
});

test("a verdict waits for a request whose client has given up", async () => {
  const impatient = new DynamoDB({ ...cluster.clientOptions, requestHandler: { socketTimeout: 300 }, maxAttempts: 5 });
  const id = await observe();
  await api.post("/api/faults", { kind: "responses", effect: "late", ms: 1_200, nth: 1 });
  await increment("a", "1", impatient);
  impatient.destroy();
  const { verdict } = await verdictOf(id);
  assert.equal(verdict.findings[0]?.type, "applied twice");
  assert.equal(verdict.guarantees[0].result, "held");
});

test("resets and replaced or deleted tables within an observation cause no false accusation", async () => {
  const id = await observe();
  const read = () => db.getItem({ TableName, Key: keyOf("a"), ConsistentRead: true });
  await api.post("/api/faults", { kind: "responses", effect: "late", ms: 1 });
  await put("a");
  await api.post("/api/reset");
  await read();
  await put("a");
  await db.deleteTable({ TableName });
  await db.createTable(orders);
  await read();
  await db.deleteTable({ TableName });
  const { result, text, verdict } = await verdictOf(id);
  assert.deepEqual([result, verdict.stats.calls], ["passed", 7], text);
});

test("a verdict does not pass if the writes to a deleted table could not be analysed", async () => {
  await db.createTable({ ...orders, TableName: "Other" });
  const id = await observe();
  await api.post("/api/faults", { kind: "responses", effect: "lost", nth: 1 });
  await increment("a");
  await db.putItem({ TableName: "Other", Item: keyOf("a") });
  await db.deleteTable({ TableName });
  const { result, text } = await verdictOf(id);
  assert.equal(result, "inconclusive");
  assert.match(text, /the writes to Orders could not be analysed/);
});

test("a drill runs from a document, and a reset stops a running one", async () => {
  await api.post("/api/drills/verdict", {}, 404);
  const steps = [{ fault: "responses", effect: "lost", operation: "UpdateItem", nth: 1, for: "2s" }];
  const document = {
    name: "Mine",
    load: { counter: 50 },
    steady: "100ms",
    recovery: "100ms",
    steps,
    assertions: [{ findings: 0 }],
  };
  await api.post("/api/drills", { document });
  await api.post("/api/drills", { document }, 409);
  const { result, text } = await api.post("/api/drills/verdict");
  assert.deepEqual([result, /1 request was exposed[^]*Mine: passed/.test(text)], ["passed", true], text);
  assert.match(await api.get("/api/drills/report"), /Mine/);

  await api.post("/api/drills", { document: "name: Long\nsteady: 10min" });
  await api.post("/api/reset");
  assert.equal((await api.post("/api/drills/verdict")).result, "inconclusive");
  await api.post("/api/drills");
  await api.post("/api/drills/check");
  await api.post("/api/drills/stop");
  assert.ok((await api.get("/api/drills")).drills.length > 0);
});

test("the short routes act on processes, and a verdict lists a restart", async () => {
  const id = await observe();
  const stateByAction = { pause: "paused", resume: "running", stop: "stopped", start: "running", restart: "running" };
  for (const [action, state] of Object.entries(stateByAction)) {
    assert.equal((await api.post(`/api/${action}`, { target: "node-3" })).processes[0].state, state);
  }
  assert.deepEqual(
    (await verdictOf(id)).verdict.faults.map(({ fault }: Validated) => fault),
    ["node-3 is paused", "node-3 is stopped", "node-3 is restarted"],
  );
});

test("an invalid request gets a message that names the cause", async () => {
  const id = await observe();
  const cases: readonly (readonly [path: string, body: unknown, status: number, message: RegExp])[] = [
    ["/api/reset", { tables: "all" }, 400, /one of empty, drop, keep/],
    ["/api/reset", { table: "keep" }, 400, /Unknown member "table"/],
    ["/api/heal", { fault: "kill az-2" }, 400, /Unknown member "fault"/],
    ["/api/heal", { from: "az-1" }, 400, /"from" needs "target"/],
    ["/api/snapshots", [], 400, /JSON object/],
    ["/api/snapshots/delete", {}, 400, /"name" must be a string/],
    ["/api/observations", { seed: -1 }, 400, /"seed"/],
    ["/api/observations/verdict", { id, expect: { erors: 0 } }, 400, /Unknown assertion "erors"/],
    ["/api/observations/verdict", { id, expect: [{ command: "true" }] }, 400, /runs no commands/],
    ["/api/observations/verdict", { id, ignore: [{ type: "typo" }] }, 400, /Unknown finding type/],
    ["/api/request-log", { limit: 0 }, 400, /"limit"/],
    ["/api/drills", { document: "name: x\nsteady: soon" }, 400, /^Line 2: steady must be/],
    ["/api/drills", { document: { name: "x", run: "true" } }, 400, /runs no commands/],
    ["/api/faults", { kind: "kill", target: "az-9" }, 404, /az-9/],
  ];
  for (const [path, body, status, message] of cases) assert.match((await api.post(path, body, status)).error, message);
  await api.post("/api/observations/delete", { id });
  await api.post("/api/request-log", { observation: id }, 404);
});

test("every route is documented or internal, and every documented one has been called", async () => {
  await Promise.all([api.get("/health"), api.get("/api/fault-kinds"), api.get("/api/outside-faults")]);
  const { routes } = createConsole(
    {
      clock: createRealClock(),
      random: createSeededRandom("1"),
      fetchJson: () => assert.fail("nothing is sent"),
      builtInDrills: () => [],
      metrics: async () => "",
    },
    { cluster: "c", nodes: [], routers: [], agents: [], timeoutMs: 1, actionTimeoutMs: 1 },
  );
  assert.deepEqual(routes.toSorted(), [...documentedRoutes, ...description["x-internal-routes"]].toSorted());
  assert.deepEqual([...api.succeeded].toSorted(), documentedRoutes.toSorted());

  const { Fault, FindingType } = description.components.schemas;
  const parameters = new Set(catalogEntries.flatMap((entry) => Object.keys(entry.parameters)));
  assert.deepEqual(
    Fault.properties.kind.enum,
    catalogEntries.map(({ name }) => name),
  );
  assert.deepEqual(Object.keys(Fault.properties).toSorted(), ["kind", "forMs", ...parameters].toSorted());
  assert.deepEqual(FindingType.enum, findingTypes);
});
