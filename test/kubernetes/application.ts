// The load of check.ts: an application in a pod, which uses the AWS SDK with its default retries and finds the cluster
// through its environment. It writes new items at a fixed rate, and reads each acknowledged one strongly consistently.
//   GET /interval   what its calls have seen since the previous such request, once those in progress have ended
//   GET /verify     scans the table, and counts the acknowledged items that are missing
//   GET /import/start, /import/describe, /import/count, /import/delete   the methods of bulk-import.ts
import { createServer } from "node:http";
import { connect } from "node:net";
import {
  CreateTableCommand,
  DynamoDBClient,
  GetItemCommand,
  paginateScan,
  PutItemCommand,
  waitUntilTableExists,
} from "@aws-sdk/client-dynamodb";
import { BulkImport } from "./bulk-import.ts";

export interface Interval {
  calls: number;
  retried: number;
  failed: number;
  failuresByName: Record<string, number>;
  staleReads: number;
  longestCallMs: number;
  /** The longest time in which no write was acknowledged. */
  longestGapMs: number;
  /** The time from the start of the first call that needed a retry to the end of the last. */
  retriesSpanMs: number;
  /** The new connections to the Service that failed. The SDK reuses its connections, and rarely sees that. */
  connectFailures: { readonly began: number; readonly cause: string }[];
}

export interface Verification {
  readonly acknowledged: number;
  readonly lost: number;
}

const TableName = "orders";
const writesPerSecond = 20;
// Without timeouts, a call to a machine that has lost power would wait for minutes.
const timeouts = { connectionTimeout: 1000, requestTimeout: 6000, throwOnRequestTimeout: true };
const newClient = () => new DynamoDBClient({ requestHandler: { ...timeouts, httpAgent: { maxSockets: 1000 } } });
const client = newClient();
// At this rate a client keeps one connection, and so never returns to a router that was restarted. Many clients take
// turns and are replaced for each interval, so that each router serves some of the load.
const newWriters = () => Array.from({ length: 24 }, newClient);
let writers = newWriters();
const acknowledged = new Set<string>();
const inProgress = new Set<Promise<void>>();
let interval = newInterval();
let acknowledgedAt = 0;
let firstRetryAt: number | undefined;
let nextId = 0;

await client.send(
  new CreateTableCommand({
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  }),
);
await waitUntilTableExists({ client, maxWaitTime: 60, minDelay: 1 }, { TableName });
acknowledgedAt = performance.now();
setInterval(() => {
  const work = writeAndRead(writers[nextId % writers.length] ?? client, `order-${nextId++}`).finally(() =>
    inProgress.delete(work),
  );
  inProgress.add(work);
}, 1000 / writesPerSecond);
setInterval(tryConnection, 250);
const bulkImport = new BulkImport(new DynamoDBClient({ maxAttempts: 10 }));
const routes: Record<string, () => Promise<unknown>> = {
  "/verify": verify,
  "/import/start": () => bulkImport.start(),
  "/import/describe": () => bulkImport.describe(),
  "/import/count": () => bulkImport.count(),
  "/import/delete": () => bulkImport.delete(),
};
createServer(
  (request, response) =>
    void (routes[request.url ?? ""] ?? endInterval)().then(
      (result) => response.end(JSON.stringify(result)),
      (error) => response.writeHead(500).end(String(error)),
    ),
).listen(8090);

async function writeAndRead(writer: DynamoDBClient, id: string): Promise<void> {
  const Key = { id: { S: id } };
  if (
    (await call(() => writer.send(new PutItemCommand({ TableName, Item: { ...Key, text: { S: id.repeat(20) } } })))) ===
    undefined
  )
    return;
  acknowledged.add(id);
  interval.longestGapMs = Math.max(interval.longestGapMs, performance.now() - acknowledgedAt);
  acknowledgedAt = performance.now();
  const read = await call(() => writer.send(new GetItemCommand({ TableName, Key, ConsistentRead: true })));
  if (read !== undefined && read.Item?.["text"]?.S !== id.repeat(20)) interval.staleReads++;
}

async function call<Output extends { $metadata: { attempts?: number } }>(
  send: () => Promise<Output>,
): Promise<Output | undefined> {
  const began = performance.now();
  const output = await send().catch(({ name, code = name }) => {
    interval.failed++;
    interval.failuresByName[code] = (interval.failuresByName[code] ?? 0) + 1;
    return undefined;
  });
  interval.calls++;
  interval.longestCallMs = Math.max(interval.longestCallMs, performance.now() - began);
  if (output?.$metadata.attempts !== 1) {
    interval.retried++;
    firstRetryAt = Math.min(firstRetryAt ?? began, began);
    interval.retriesSpanMs = performance.now() - firstRetryAt;
  }
  return output;
}

function tryConnection(): void {
  const { hostname: host, port } = new URL(process.env["AWS_ENDPOINT_URL_DYNAMODB"] ?? "");
  const began = performance.now();
  const socket = connect({ host, port: Number(port), timeout: 3000 }, () => socket.destroy());
  let stage = "DNS";
  socket.on("connectionAttempt", () => (stage = "TCP")).on("timeout", () => socket.destroy(new Error("timeout")));
  socket.on("error", ({ code = "timeout" }: NodeJS.ErrnoException) =>
    interval.connectFailures.push({ began, cause: `${stage} ${code}` }),
  );
}

async function endInterval(): Promise<Interval> {
  const replaced = writers;
  writers = newWriters();
  await Promise.all(inProgress);
  for (const writer of replaced) writer.destroy();
  const ended = { ...interval, longestGapMs: Math.max(interval.longestGapMs, performance.now() - acknowledgedAt) };
  [interval, firstRetryAt] = [newInterval(), undefined];
  return ended;
}

async function verify(): Promise<Verification> {
  const missing = new Set(acknowledged);
  const count = missing.size;
  for await (const { Items = [] } of paginateScan({ client }, { TableName, ConsistentRead: true })) {
    for (const { id, text } of Items) if (text?.S === id?.S?.repeat(20)) missing.delete(id?.S ?? "");
  }
  return { acknowledged: count, lost: missing.size };
}

function newInterval(): Interval {
  return {
    calls: 0,
    retried: 0,
    failed: 0,
    failuresByName: {},
    staleReads: 0,
    longestCallMs: 0,
    longestGapMs: 0,
    retriesSpanMs: 0,
    connectFailures: [],
  };
}
