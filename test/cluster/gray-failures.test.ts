// On real processes, one slow disk, one stalled disk or one cut link stops no writes, and the status and the events
// say why.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { CreateTableCommand, DynamoDBClient, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { startCluster, type Cluster, type StartClusterOptions } from "@azimuth/cli/start-cluster.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { until } from "../wait.ts";
import { modeOptions } from "./cluster-mode.ts";

const TableName = "Items";
let cluster: Cluster;
let client: DynamoDBClient;

const put = () => client.send(new PutItemCommand({ TableName, Item: { id: { S: "a" } } }));
const read = async (route: string, request?: RequestInit) =>
  (await fetch(`${cluster.console}/api/${route}`, request)).text();
const allEvents = { method: "POST", headers: { "content-type": "application/json" }, body: '{"after":0}' };
const leaderIn = ({ partitions }: ClusterStatus) => partitions.find(({ table }) => table === TableName)?.leader;

before(async () => {
  cluster = await startCluster(modeOptions() as StartClusterOptions);
  client = new DynamoDBClient({ ...cluster.clientOptions, maxAttempts: 1 });
  await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    }),
  );
});
after(() => cluster.stop());

/** Keeps writing until the status has a leader and meets the condition. */
async function writeUntil(isMet: (status: ClusterStatus) => boolean | Promise<boolean>): Promise<ClusterStatus> {
  let status: ClusterStatus;
  return until(
    () => `the status is as expected: ${JSON.stringify([status.nodes, status.problems])}`,
    async () => {
      await put().catch(() => {});
      status = JSON.parse(await read("status")) as ClusterStatus;
      return Boolean(leaderIn(status)) && (await isMet(status)) && status;
    },
    { pollMs: 100 },
  );
}

async function healthyLeader(): Promise<string> {
  await cluster.heal();
  return leaderIn(
    await writeUntil(
      ({ problems, partitions }) =>
        problems.length === 0 &&
        partitions.every(({ impaired, replicas }) => impaired === undefined && replicas.length === 3),
    ),
  )!;
}

const untilEvent = (pattern: string) =>
  writeUntil(async () => new RegExp(pattern).test(await read("events", allEvents)));

test("a leader hands over before a stop or a restart", async () => {
  for (const kind of ["stop", "restart"] as const) {
    const target = await healthyLeader();
    const { term } = (await writeUntil(() => true)).partitions.find(({ table }) => table === TableName)!;
    await Promise.all([cluster.fault({ kind, target }), put()]);
    await untilEvent(`of Items in term ${term + 1} because the previous leader, ${target}, handed over`);
  }
});

test("a leader without power breaks no connection, and its followers wait for their timeout", async () => {
  const target = await healthyLeader();
  const nodeIn = ({ nodes }: ClusterStatus) => nodes.find(({ name }) => name === target)!;
  await cluster.fault({ kind: "kill", target, silent: true });
  const { state, problem } = nodeIn(await writeUntil((status) => leaderIn(status) !== target));
  assert.deepEqual([state, problem], ["killed", "has no power"]);
  await untilEvent(`${target} loses power`);
  await untilEvent(`of Items in term \\d+ because no heartbeat of the previous leader, ${target},`);
  await healthyLeader();
});

test("a shifted router closes each connection after its response, and keeps serving", async () => {
  const connection = async () => (await fetch(`${cluster.endpoint}/health`)).headers.get("connection");
  await cluster.fault({ kind: "shift", target: "router-1" });
  assert.equal(await connection(), "close");
  await put();
  await cluster.heal();
  assert.equal(await connection(), "keep-alive");
});

test("a router that is cut from a leader writes through another node", async () => {
  const target = await healthyLeader();
  await cluster.fault({ kind: "cut", target, from: "router-1" });
  await writeUntil(({ problems }) => problems.join().includes(`between ${target} and router-1 through node-`));
  // The direct connection breaks meanwhile.
  for (let count = 0; count < 20; count++) await Promise.all([put(), sleep(200)]);
});

for (const [ms, evidence] of [
  [200, "the syncs of its disk took"],
  [60_000, "a sync of its disk stalled"],
] as const) {
  test(`a node whose syncs take ${ms} ms leads nothing until it has recovered`, async () => {
    const target = await healthyLeader();
    await cluster.fault({ kind: "slow-disk", target, ms });
    const { problems } = await writeUntil(({ nodes }) =>
      nodes.some(({ name, degraded, leading }) => name === target && degraded !== undefined && leading === 0),
    );
    assert.match(problems.join(), new RegExp(`${target} is degraded: ${evidence}`));
    for (let count = 0; count < 20; count++) await put();
    await untilEvent(`${target} is degraded because ${evidence}`);
    await healthyLeader();
    await untilEvent(`${target} is no longer degraded`);
  });
}
