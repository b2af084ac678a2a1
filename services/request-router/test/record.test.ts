// Tests the request log: what it records about each request, and what it drops.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AdminResponse, AdminRequest } from "@azimuth/foundation/admin-server.ts";
import { routerOperations } from "@azimuth/operations/registry.ts";
import type { RecordDetail, RecordedRequests } from "@azimuth/operator/request-record.ts";
import { keysOf, keyText } from "../src/record/item-keys.ts";
import { createRequestState, type RequestState } from "../src/record/request-state.ts";
import { recordRoutes } from "../src/record/record-routes.ts";
import { withoutLongPage } from "../src/record/recorded-request.ts";
import { Recorder, type RecordLimits } from "../src/record/recorder.ts";
import { definitions } from "./scripted-nodes.ts";

const small: RecordLimits = { requestsMax: 3, bytesMax: 1 << 20, readBytesMax: 1 << 20 };

function startRecorder(detail: RecordDetail = "outline", limits = small) {
  const time = { now: 0, startedAt: 1_000_000 };
  const clock = { now: () => time.now, wallNow: () => time.startedAt + time.now };
  const recorder = new Recorder({ router: "router-1", clock, detail, limits });
  let sent = 0;
  /** Records a request whose response is its own number, 1.5 ms later. */
  const note = (
    operation: string,
    input: object,
    headers: Record<string, string> = {},
    told: Partial<RequestState> = {},
    remote = "10.0.0.1",
  ): void => {
    const { parse, tableNames } = routerOperations.get(operation)!;
    const requestState = { ...createRequestState(time.now), ...told };
    requestState.accessKeyId = "AKIA";
    requestState.mentioned = tableNames(input);
    requestState.plan = parse(input, {
      region: "us-east-1",
      accountId: "000000000000",
      findTable(name) {
        requestState.planned = definitions.filter((table) => table.name === name);
        return requestState.planned[0];
      },
    });
    time.now += 1.5;
    sent++;
    const request = {
      id: `r${sent}`,
      target: { api: "DynamoDB", operation },
      method: "POST",
      path: "/",
      query: "",
      headers,
      remote,
      body: Buffer.from(JSON.stringify(input)),
    } as const;
    recorder.record(request, requestState, { status: 200, body: `{"n":${sent}}` }, time.now);
  };
  return { recorder, note, time };
}

const put = { TableName: "users", Item: { id: { S: "a" } } };
const numbers = ({ requests }: RecordedRequests): readonly number[] => requests.map(({ number }) => number);

test("a request's outline says who sent which attempt, when, and for which items", () => {
  const { recorder, note } = startRecorder();
  note(
    "PutItem",
    { TableName: "events", Item: { seq: { N: "1.50" }, feed: { S: 'é"' } } },
    {
      "amz-sdk-invocation-id": "call-1",
      "amz-sdk-request": "ttl=1; attempt=2; max=3",
      "user-agent": "sdk/3 m/E,b md/node",
    },
  );
  assert.deepEqual(recorder.read(0, 10).requests, [
    {
      number: 1,
      requestId: "r1",
      invocation: "call-1",
      attempt: 2,
      attemptsMax: 3,
      client: "AKIA 10.0.0.1 sdk/3 md/node",
      operation: "PutItem",
      tables: ["events"],
      keys: ['{"feed":{"S":"é\\""},"seq":{"N":"1.5"}}'],
      began: 1_000_000,
      ended: 1_000_001.5,
      status: 200,
      error: null,
      replicas: "",
      hindrances: 0,
      disturbance: null,
    },
  ]);
});

test("a program is the same client by whichever address of its machine it connects", () => {
  const { recorder, note } = startRecorder();
  for (const remote of ["127.0.0.1", "::1", "::ffff:127.0.0.1"]) note("PutItem", put, {}, {}, remote);
  assert.deepEqual([...new Set(recorder.read(0, 10).requests.map(({ client }) => client))], ["AKIA 127.0.0.1"]);
});

test("a request's attempt number is read from each SDK's header format", () => {
  const { recorder, note } = startRecorder("outline", { ...small, requestsMax: 10 });
  for (const headers of [
    {},
    { "amz-sdk-request": "attempt=3" },
    { "amz-sdk-request": "attempt=0" },
    { "amz-sdk-retry": "0/0/500" },
    { "aws-sdk-retry": "1/28/495" },
    { "amz-sdk-retry": "many" },
  ] as Record<string, string>[])
    note("PutItem", put, headers);
  assert.deepEqual(
    recorder.read(0, 10).requests.map(({ attempt }) => attempt),
    [1, 3, 1, 1, 2, 1],
  );
});

test("a record says whether the router deduplicates the request's retries", () => {
  const { recorder, note } = startRecorder();
  note("PutItem", put);
  note("PutItem", put, {}, { isRecognised: true });
  assert.deepEqual(
    recorder.read(0, 10).requests.map(({ isRecognised }) => isRecognised),
    [undefined, true],
  );
});

test("requests name the items they are for, and a query its partition", () => {
  const { recorder, note } = startRecorder("outline", { ...small, requestsMax: 10 });
  const keysOf = (operation: string, input: object): readonly string[] => {
    note(operation, input);
    return recorder.read(0, 10).requests.at(-1)!.keys;
  };
  const [a, b] = ["a", "b"].map((id) => ({ id: { S: id } }));
  const texts = ['{"id":{"S":"a"}}', '{"id":{"S":"b"}}'];
  assert.deepEqual(keysOf("GetItem", { TableName: "users", Key: a }), texts.slice(0, 1));
  assert.deepEqual(keysOf("BatchGetItem", { RequestItems: { users: { Keys: [a, b] } } }), texts);
  const deletes = [a, b].map((Key) => ({ Delete: { TableName: "users", Key } }));
  assert.deepEqual(keysOf("TransactWriteItems", { TransactItems: deletes }), texts);
  assert.deepEqual(keysOf("ExecuteStatement", { Statement: "DELETE FROM users WHERE id = 'a'" }), texts.slice(0, 1));
  assert.deepEqual(keysOf("Scan", { TableName: "users" }), []);
  assert.deepEqual(keysOf("DescribeTable", { TableName: "users" }), []);
  const query = {
    KeyConditionExpression: "feed = :f AND seq > :s",
    ExpressionAttributeValues: { ":f": { S: "x" }, ":s": { N: "3" } },
  };
  assert.deepEqual(keysOf("Query", { TableName: "events", ...query }), ['{"feed":{"S":"x"}}']);
});

test("binary keys are shown in base64, and keys of deleted tables not at all", () => {
  const paths = {
    ...definitions[1]!,
    key: { partition: { name: "disk", type: "B" }, sort: { name: "file", type: "S" } },
  } as const;
  const plan = routerOperations
    .get("GetItem")!
    .parse(
      { TableName: "paths", Key: { disk: { B: "AAE=" }, file: { S: "é" } } },
      { region: "us-east-1", accountId: "000000000000", findTable: () => paths },
    );
  const [key] = keysOf(plan);
  assert.equal(keyText(key!, [paths]), '{"disk":{"B":"AAE="},"file":{"S":"é"}}');
  assert.equal(keyText(key!, []), undefined);
});

test("the uses of a table's keys are those of the logged requests after a number", () => {
  const { recorder, note } = startRecorder();
  const users = definitions.find(({ name }) => name === "users")!;
  for (const S of ["dropped", "a"]) note("PutItem", { TableName: "users", Item: { id: { S } } });
  note("PutItem", { TableName: "events", Item: { seq: { N: "1" }, feed: { S: "other" } } });
  note("PutItem", { TableName: "users", Item: { id: { S: "b" } } });
  const keysAfter = (after: number) => [...recorder.keyUses(users, "item", after)].flatMap(({ key }) => key);
  assert.deepEqual([0, 2, 4].map(keysAfter), [["a", "b"], ["b"], []]);
});

test("readers continue after the last number they saw, and learn how many requests they missed", () => {
  const { recorder, note } = startRecorder();
  for (let i = 0; i < 5; i++) note("PutItem", put);
  const all = recorder.read(0, 10);
  assert.deepEqual([numbers(all), all.missed], [[3, 4, 5], 2]);
  assert.deepEqual(numbers(recorder.read(3, 1)), [4]);
  const none = recorder.read(5, 10);
  assert.deepEqual([numbers(none), none.missed], [[], 0]);
  assert.deepEqual(numbers(recorder.read(900, 10)), [3, 4, 5], "the number is of an earlier run");
});

test("bodies are recorded for the requested duration, within the log's limits", () => {
  const { recorder, note, time } = startRecorder("outline", { requestsMax: 10, bytesMax: 5000, readBytesMax: 3000 });
  recorder.ask("full", 10);
  note("PutItem", put);
  assert.deepEqual(
    recorder.read(0, 1).requests.map(({ input, output }) => [input, output]),
    [[JSON.stringify(put), '{"n":1}']],
  );
  for (let i = 0; i < 3; i++) note("PutItem", { ...put, Item: { id: { S: "a" }, text: { S: "x".repeat(1000) } } });
  const kept = recorder.read(0, 10);
  assert.deepEqual([numbers(kept), kept.missed], [[3], 2], "one answer is bounded, too");
  time.now += 10;
  note("PutItem", put);
  const [last] = recorder.read(4, 1).requests;
  assert.deepEqual([last?.number, last?.input, recorder.detail], [5, undefined, "outline"]);
});

test("a client that disconnected before its response is distinguished from one that received it", () => {
  const { recorder, note } = startRecorder();
  note("PutItem", put);
  note("PutItem", put);
  recorder.unanswered("r1");
  assert.deepEqual(
    recorder.read(0, 10).requests.map(({ status }) => status),
    [0, 200],
  );
});

test("a router whose request log is off records on request", () => {
  const { recorder, note } = startRecorder("off");
  note("PutItem", put);
  assert.deepEqual(recorder.read(0, 10).requests, []);
  recorder.ask("outline", 100);
  note("PutItem", put);
  assert.deepEqual(numbers(recorder.read(0, 10)), [1]);
});

test("the order of requests is unchanged when the wall clock is set", () => {
  const { recorder, note, time } = startRecorder();
  note("PutItem", put);
  time.startedAt -= 60_000;
  note("PutItem", put);
  const {
    requests: [first, second],
    now,
  } = recorder.read(0, 10);
  assert.ok(first!.ended <= second!.began && second!.ended <= now);
  assert.equal(now, time.startedAt + time.now);
});

test("operators read and configure the request log over HTTP, and get errors for invalid parameters", () => {
  const { recorder, note } = startRecorder();
  const routes = recordRoutes(recorder);
  const ask = (method: "GET" | "POST", query: string): AdminResponse =>
    routes[`${method} /requests`]!({ query: new URLSearchParams(query) } as AdminRequest) as AdminResponse;
  assert.equal(ask("POST", "detail=full&forMs=60000").status, 200);
  note("PutItem", put);
  const response = ask("GET", "after=0&limit=1") as { readonly json: RecordedRequests };
  assert.deepEqual([response.json.detail, response.json.requests[0]?.input], ["full", JSON.stringify(put)]);
  assert.equal(ask("GET", `after=${Number.MAX_SAFE_INTEGER}&limit=10000`).status, 200);
  assert.equal(ask("POST", "detail=outline&forMs=3600000").status, 200);
  for (const wrong of ["after=x", "limit=10001", "after=-1"]) assert.equal(ask("GET", wrong).status, 400, wrong);
  for (const wrong of ["", "detail=all", "detail=full&forMs=3600001"])
    assert.equal(ask("POST", wrong).status, 400, wrong);
});

test("the brief form reduces first attempts that succeeded to their times, and lists the others without bodies", () => {
  const { recorder, note } = startRecorder("full");
  for (const attempt of [1, 1, 2, 1]) {
    note("PutItem", put, {
      "amz-sdk-invocation-id": "c",
      "amz-sdk-request": `attempt=${attempt}`,
      "user-agent": "sdk",
    });
  }
  const { missed, last, successes, requests } = recorder.readBrief(0, 10);
  assert.deepEqual(
    [missed, last, successes],
    [1, 4, [{ userAgent: "sdk", isSingleItem: true, agesMs: [3, 0], durationsUs: [1_500, 1_500] }]],
  );
  assert.deepEqual(
    requests.map(({ number, input }) => [number, input]),
    [[3, undefined]],
  );
  assert.deepEqual([recorder.readBrief(1, 2).last, recorder.readBrief(4, 10).last], [3, 4]);
});

test("a request of more than 400 KB is recorded, and one of more than 2 MB is marked", () => {
  const { recorder, note } = startRecorder("full", { requestsMax: 10, bytesMax: 8 << 20, readBytesMax: 8 << 20 });
  const large = (id: string) => ({ PutRequest: { Item: { id: { S: id }, text: { S: "x".repeat(390_000) } } } });
  for (const ids of ["ab", "abcdef"]) note("BatchWriteItem", { RequestItems: { users: [...ids].map(large) } });
  assert.deepEqual(
    recorder.read(0, 2).requests.map(({ input, isOversized }) => [typeof input, isOversized]),
    [
      ["string", undefined],
      ["undefined", true],
    ],
  );
});

test("a reader can do without the long pages of tables, and still learns whether another follows", () => {
  const { recorder, note } = startRecorder("full");
  note("Scan", { TableName: "users" });
  const scan = recorder.read(0, 1).requests[0]!;
  const end = { LastEvaluatedKey: put.Item, Count: 1_000 };
  const long = { ...scan, output: JSON.stringify({ Items: Array(1_000).fill(put.Item), ...end }) };
  const { output, pageEnd } = withoutLongPage(long);
  assert.deepEqual([output, pageEnd], [undefined, JSON.stringify(end)]);
  for (const kept of [scan, { ...long, input: '{"IndexName":"byName"}' }, { ...long, operation: "BatchGetItem" }]) {
    assert.equal(withoutLongPage(kept), kept);
  }
});
