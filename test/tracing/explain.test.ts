// Explains requests on a real cluster under each kind of fault, through the console's routes and `azimuth explain`.
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import {
  BatchWriteItemCommand, GetItemCommand, PutItemCommand, TransactWriteItemsCommand,
} from "@aws-sdk/client-dynamodb";
import { CreateAccessKeyCommand, CreateUserCommand, IAMClient } from "@aws-sdk/client-iam";
import type { Trace } from "@azimuth/tracing/trace-types.ts";
import { startTracedCluster, TableName, type TracedCluster } from "./traced-cluster.ts";

const time = String.raw`[\d.]+ m?s`;
let traced: TracedCluster;

before(async () => void (traced = await startTracedCluster({ capacity: "enforce" })));
afterEach(() => traced.cluster.heal());
after(() => traced.cluster.stop());

function assertCause(trace: Trace, kind: Trace["causeKind"], sentence: string): void {
  const shown = trace.spans.map(({ name, process, start, end, detail }) => `${name} ${process} ${end - start} ${detail}`);
  assert.match(trace.cause, new RegExp(`^The request ${sentence}\\.$`), [trace.cause, ...shown].join("\n"));
  assert.equal(trace.causeKind, kind);
}

/** Repeats a call until its trace is as wanted. On a busy machine any single request can be slow. */
async function firstTrace(call: () => Parameters<TracedCluster["traceOf"]>[0], kind: string) {
  for (let left = 30; ; left--) {
    const trace = await traced.traceOf(call());
    if (trace.causeKind === kind || left === 0) return trace;
  }
}

const get = (id: string, ConsistentRead: boolean) =>
  traced.client.send(new GetItemCommand({ TableName, Key: { Id: { S: id } }, ConsistentRead }));
const namesOf = ({ spans }: Trace): string[] => spans.map(({ depth, name }) => `${depth} ${name}`);

test("a healthy write has every step from the queue to the apply, and its bodies", async () => {
  const trace = await firstTrace(() => traced.put("healthy", "<b>"), "healthy");
  assertCause(trace, "healthy", `succeeded in ${time} at node-\\d, the leader of partition \\d+`);
  assert.deepEqual(namesOf(trace).filter((name) => name !== "6 log write"), [
    "0 PutItem", "1 queue", "1 authenticate", "1 find table", "1 authorize", "1 write", "2 attempt", "3 serve write",
    "4 decide", "4 commit", "5 log write", "5 follower ack", "5 follower ack", "4 apply",
  ]);
  assert.deepEqual(JSON.parse(trace.requestBody!).Item, { Id: { S: "healthy" }, Text: { S: "<b>" } });
  assert.deepEqual([trace.responseBody, trace.isComplete, trace.faults, trace.notes], ["{}", true, [], []]);
  assert.ok(namesOf(await traced.traceOf(get("healthy", true))).includes("4 read index"));
});

test("a long body is cut off, and requests to IAM are not recorded", async () => {
  const trace = await traced.traceOf(traced.put("long", "x".repeat(100_000)));
  assert.equal(trace.requestBody?.length, 16_384);
  assert.deepEqual(trace.notes, ["Only the first 16 KB of the request body were kept."]);
  const iam = new IAMClient(traced.cluster.clientOptions);
  await iam.send(new CreateUserCommand({ UserName: "ada" }));
  const { $metadata: { requestId } } = await iam.send(new CreateAccessKeyCommand({ UserName: "ada" }));
  assert.equal((await traced.post("trace", { requestId })).status, 404);
});

test("a failed condition names the leader that evaluated it", async () => {
  const put = new PutItemCommand({ TableName, Item: { Id: { S: "new" } }, ConditionExpression: "attribute_exists(Id)" });
  assertCause(await traced.traceOf(traced.client.send(put)), "condition",
    ".*changed nothing, because node-\\d, the leader of partition \\d+, found that its condition was false");
});

test("a lost response is found in the request log, and its write was executed", async () => {
  await traced.cluster.fault({ kind: "responses", effect: "lost", operation: "PutItem" });
  await assert.rejects(traced.put());
  const { requests: [lost], total } = await traced.search({ outcome: "failed", table: TableName });
  assert.equal(total, 1);
  assertCause(await traced.trace(lost?.requestId), "injected",
    ".*was executed, but router-1 dropped its response \\(injected fault: .*PutItem.*\\)");
});

test("a slow disk is named only when the commit waited for it", async () => {
  const { followers: [first, second] } = await traced.leader();
  await traced.cluster.fault({ kind: "slow-disk", target: first!, ms: 400 });
  const spared = await firstTrace(traced.put, "healthy");
  assert.deepEqual([spared.causeKind, spared.faults.map(({ kind }) => kind)], ["healthy", ["slow-disk"]]);
  await traced.cluster.fault({ kind: "slow-disk", target: second!, ms: 200 });
  assertCause(await traced.traceOf(traced.put()), "disk",
    `waited ${time} for (node-\\d) to write its log to disk \\(injected fault: each write to the disk of \\1 takes \\d+ ms longer\\)`);
});

test("a network delay is found between the two processes that it affects, also under a clock fault", async () => {
  const { node } = await traced.leader();
  await traced.cluster.fault({ kind: "clock-jump", target: node, ms: 60_000 });
  await traced.cluster.delay("router-1", 150, { from: node });
  const trace = await traced.traceOf(traced.put());
  assertCause(trace, "network", `spent ${time} in transit between router-1 and ${node} ` +
    `\\(injected fault: messages between router-1 and ${node} take 150 ms longer\\)`);
  assert.deepEqual(trace.notes, []);
});

test("a stale read names the replica and the write that it lacked, and a current read is not accused", async () => {
  await traced.cluster.fault({ kind: "stale-reads" });
  for (let count = 0; ; count++) {
    const { $metadata: { requestId } } = await traced.put(`stale-${count}`);
    const read = await get(`stale-${count}`, false);
    const trace = await traced.trace(read.$metadata.requestId);
    assert.equal(trace.staleRead === null, read.Item !== undefined);
    if (read.Item !== undefined && count < 50) continue;
    assertCause(trace, "stale-read", `.*read stale data: node-\\d served partition \\d+ as of log entry \\d+, without the PutItem ` +
      `${requestId} \\(entry \\d+\\), which had completed ${time} earlier \\(injected fault: eventually consistent .*\\)`);
    break;
  }
  assert.equal((await traced.traceOf(get("never written", false))).staleRead, null);
});

test("requests beyond the router's concurrency limit wait in its queue", async () => {
  await traced.cluster.delay("router-1", 150);
  const from = Date.now();
  // Each of these counts as 3 MB of the 8 MB that large requests may have in flight. The reads are consistent, because
  // the delay would use up the timeout of an eventually consistent attempt.
  const body = JSON.stringify({ TableName, Key: { Id: { S: "a" } }, ConsistentRead: true }).padEnd(3 << 20);
  const padded = () => {
    const command = new GetItemCommand({ TableName, Key: { Id: { S: "a" } } });
    command.middlewareStack.add((next) => (args) => next({ ...args, request: Object.assign(args.request as object, { body }) }),
      { step: "build", priority: "high" });
    return traced.client.send(command);
  };
  await Promise.all(Array.from({ length: 8 }, padded));
  const { requests: [slowest] } = await traced.search({ from, operation: "GetItem", order: "slowest" });
  assertCause(await traced.trace(slowest?.requestId), "queue", `waited ${time} in the queue of router-1 behind other requests`);
});

for (const [fault, past] of [["pause", "was paused"], ["cut", "was cut off from the others"]] as const) {
  test(`a write waits for an election after the leader ${past}`, async () => {
    const { node, partition } = await traced.leader();
    await traced.cluster[fault](node);
    const { $metadata: { requestId } } = await traced.put();
    await traced.cluster.heal();
    assertCause(await traced.trace(requestId), "election",
      `waited ${time} for an election in partition ${partition} after ${node} ${past}`);
  });
}

// The remaining tests create tables. They come last, because leader balancing then moves the leader that the tests above
// aim their faults at.
test("after a zone is killed, the terminal explains the slowest request and says which spans are lost", async () => {
  await traced.createTable("Busy");
  const put = () => traced.client.send(new PutItemCommand({ TableName: "Busy", Item: { Id: { S: "a" } } }));
  const earlier = await traced.traceOf(put());
  const { node, partition } = earlier.spans.find(({ name }) => name === "write")!.attributes;
  const zone = `az-${String(node).at(-1)}`;
  const from = Date.now();
  let isKilled = false;
  const load = (async () => {
    while (!isKilled) await put();
    await put();
  })();
  await traced.cluster.kill(zone);
  isKilled = true;
  await load;
  const { requests: [retried] } = await traced.search({ from, table: "Busy", outcome: "retried", order: "slowest" });
  const { out, code } = await traced.explain(retried!.requestId.slice(0, 8));
  assert.equal(code, 0);
  assert.match(out, new RegExp(`\nThe request waited ${time} for an election in partition ${partition} after ${zone} was killed\\.\n`));
  assert.match(out, new RegExp(`\n  attempt +router-1 .* there was no connection to ${node}\n`));
  assert.match(out, new RegExp(`\n\nFault: ${zone} is killed\\. .* is still active\\.`));

  const { requests } = await traced.search({ table: "Busy", operation: "PutItem", limit: 1000 });
  const filter = ["--table", "Busy", "--operation", "PutItem"];
  const slowest = await traced.explain("--slowest", ...filter, "--json", "--console", traced.cluster.console);
  assert.equal((JSON.parse(slowest.out) as Trace).request.durationMs, Math.max(...requests.map(({ durationMs }) => durationMs)));
  assert.ok((await traced.explain("--last")).out.includes(requests[0]!.requestId));

  const notesOfEarlier = async () => {
    const { isComplete, notes } = await traced.trace(earlier.request.requestId);
    return [isComplete, ...notes];
  };
  assert.deepEqual(await notesOfEarlier(), [false, `${node} does not respond, so any spans that it recorded are missing.`]);
  await traced.cluster.heal();
  assert.deepEqual(await notesOfEarlier(), [false, `${node} has restarted since, so any spans that it recorded are lost.`]);
});

test("a batch and a transaction have a span for each of their commands", async () => {
  const items = ["x", "y"].map((id) => ({ Item: { Id: { S: id } } }));
  const batch = await traced.traceOf(traced.client.send(new BatchWriteItemCommand({
    RequestItems: { [TableName]: items.map((PutRequest) => ({ PutRequest })) },
  })));
  assert.equal(batch.spans.filter(({ name }) => name === "apply").length, 2);
  const { spans } = await traced.traceOf(traced.client.send(new TransactWriteItemsCommand({
    TransactItems: items.map((item) => ({ Put: { TableName, ...item } })),
  })));
  assert.deepEqual(spans.filter(({ name }) => name === "write").map(({ detail }) => detail.split(",")[0]), [
    "ledger: begin", "prepare an item", "prepare an item", "ledger: commit", "commit an item", "commit an item", "ledger: finish",
  ]);
  assert.ok(spans.some(({ name }) => name === "control plane"), "the first transaction creates the ledger");
});

test("a throttled request names the capacity that was used up", async () => {
  await traced.createTable("Small", 1);
  const put = new PutItemCommand({ TableName: "Small", Item: { Id: { S: "a" }, Text: { S: "x".repeat(300_000) } } });
  assertCause(await firstTrace(() => traced.client.send(put), "throttled"), "throttled",
    ".*was throttled by router-1, because table Small had used up its write capacity \\(TableWriteProvisionedThroughputExceeded\\)");
});

test("an unknown request and an invalid query get one sentence", async () => {
  const { code, error } = await traced.explain("AAAAAAAAAA");
  assert.equal(code, 1);
  assert.match(error, /The request AAAAAAAAAA was not found: routers keep only recent DynamoDB requests/);
  for (const [route, body, message] of [
    ["trace", { requestId: 7 }, /x-amzn-RequestId/], ["request-log", { order: "oldest" }, /"order" must be one of newest, slowest/],
    ["request-log", { from: "today" }, /"from" must be a time/], ["request-log", { order: "newest", limit: -1 }, /"limit" must be/],
  ] as const) {
    const response = await traced.post(route, body);
    assert.equal(response.status, 400);
    assert.match((await response.json() as { error: string }).error, message);
  }
});
