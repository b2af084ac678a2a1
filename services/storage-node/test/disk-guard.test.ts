// Tests nodes whose disks fill up and get space again: whole clusters on virtual time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { World } from "@azimuth/simulation/world/world.ts";
import { createDiskGuard, reserveOf } from "../src/disk-guard.ts";

const megabyte = 2 ** 20;
const totalBytes = 10_000 * megabyte;
const reserve = 256 * megabyte;
const nodes = ["node-1", "node-2", "node-3"];
const full =
  "This attempt changed nothing and may be repeated: the disks of node-1, node-2 and node-3 have no space for new " +
  "data; reads and deletions still work.";

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown>;
}

class Cluster {
  readonly lines: string[] = [];
  readonly #freeByNode = new Map<string, number>();
  readonly world = new World({
    random: createSeededRandom("disks"),
    zones: 3,
    nodesPerZone: 1,
    routers: 1,
    recognisesRetries: true,
    spaceOf: (node) => ({ totalBytes, freeBytes: this.#freeByNode.get(node) ?? totalBytes }),
    trace: (line) => void this.lines.push(line),
  });

  /** Leaves this share of the disks free, and waits until every node has measured and been notified. */
  async leave(share: number, on: readonly string[] = nodes): Promise<void> {
    for (const node of on) this.#freeByNode.set(node, share * reserve);
    await this.pass(2500);
  }

  pass(ms: number): Promise<void> {
    return this.world.advance(this.world.time.now() + ms);
  }

  async ask(operation: string, input: object): Promise<Answer & { readonly tookMs: number }> {
    const startedAt = this.world.time.now();
    let answer: (Answer & { readonly tookMs: number }) | undefined;
    void this.world.request("router-1", operation, input, {}).then(({ status, body }) => {
      answer = { status, body: JSON.parse(String(body)) as Answer["body"], tookMs: this.world.time.now() - startedAt };
    });
    await this.pass(8000);
    assert.ok(answer !== undefined, `${operation} was not answered`);
    return answer;
  }

  put(id: string, more: object = {}) {
    return this.ask("PutItem", { TableName: "items", Item: { id: { S: id }, kind: { S: "k" } }, ...more });
  }

  told(words: string): number {
    return this.lines.filter((line) => line.includes(words)).length;
  }
}

async function startCluster(): Promise<Cluster> {
  const cluster = new Cluster();
  cluster.world.startAll();
  await cluster.pass(5000);
  const key = (name: string) => [{ AttributeName: name, KeyType: "HASH" }];
  const created = await cluster.ask("CreateTable", {
    TableName: "items",
    KeySchema: key("id"),
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: [
      { AttributeName: "id", AttributeType: "S" },
      { AttributeName: "kind", AttributeType: "S" },
    ],
    GlobalSecondaryIndexes: [{ IndexName: "kinds", KeySchema: key("kind"), Projection: { ProjectionType: "ALL" } }],
  });
  assert.equal(created.status, 200);
  assert.equal((await cluster.put("a")).status, 200);
  return cluster;
}

const item = (id: string) => ({ TableName: "items", Key: { id: { S: id } } });

test("while all disks are nearly full, writes that add data are rejected immediately and the rest continues", async () => {
  const cluster = await startCluster();
  await cluster.leave(0.9);
  const update = { UpdateExpression: "SET more = :more", ExpressionAttributeValues: { ":more": { S: "more" } } };
  const growing: readonly (readonly [string, object])[] = [
    ["PutItem", { TableName: "items", Item: { id: { S: "b" } } }],
    ["UpdateItem", { ...item("a"), ...update }],
    ["BatchWriteItem", { RequestItems: { items: [{ PutRequest: { Item: { id: { S: "c" } } } }] } }],
    ["TransactWriteItems", { TransactItems: [{ Put: { TableName: "items", Item: { id: { S: "d" } } } }] }],
  ];
  for (const [operation, input] of growing) {
    const { status, body, tookMs } = await cluster.ask(operation, input);
    assert.deepEqual([operation, status, body["message"]], [operation, 500, full]);
    assert.ok(tookMs < 1000, `${operation} was refused after ${tookMs} ms`);
  }
  const found = await cluster.ask("GetItem", { ...item("a"), ConsistentRead: true });
  assert.deepEqual([found.status, found.body["Item"]], [200, { id: { S: "a" }, kind: { S: "k" } }]);
  assert.equal((await cluster.ask("DeleteItem", item("a"))).status, 200);
  assert.deepEqual((await cluster.ask("Scan", { TableName: "items", IndexName: "kinds" })).body["Count"], 0);
  assert.equal((await cluster.ask("DeleteTable", { TableName: "items" })).status, 200);
});

test("each node logs once that its disk is nearly full, and once that it has space again; then writes resume", async () => {
  const cluster = await startCluster();
  await cluster.leave(0.9);
  await cluster.leave(0.6);
  await cluster.leave(1.4);
  assert.equal((await cluster.put("b")).status, 500, "a little more than the reserve is not enough yet");
  await cluster.leave(1.6);
  assert.equal((await cluster.put("b")).status, 200);
  assert.deepEqual([cluster.told("the disk is nearly full"), cluster.told("the disk has space again")], [3, 3]);
});

test("one full disk stops no writes, until another node is down", async () => {
  const cluster = await startCluster();
  await cluster.leave(0.1, ["node-1"]);
  assert.equal((await cluster.put("b")).status, 200);
  cluster.world.crashNode("node-2");
  await cluster.pass(5000);
  const { status, body } = await cluster.put("c");
  const reason = "the disk of node-1 has no space for new data; reads and deletions still work";
  assert.deepEqual([status, body["message"]], [500, `This attempt changed nothing and may be repeated: ${reason}.`]);
  cluster.world.startNode("node-2");
  await cluster.pass(5000);
  assert.equal((await cluster.put("c")).status, 200);
});

test("a retry of a write that was executed before the disks were full gets the first attempt's response", async () => {
  const cluster = await startCluster();
  const more = { ConditionExpression: "attribute_not_exists(id)" };
  const send = (attempt: number) =>
    cluster.world.request(
      "router-1",
      "PutItem",
      { TableName: "items", Item: { id: { S: "b" } }, ...more },
      { "amz-sdk-invocation-id": "one call", "amz-sdk-request": `attempt=${attempt}; max=3` },
    );
  const answers: number[] = [];
  void send(1).then(({ status }) => answers.push(status));
  await cluster.pass(1000);
  await cluster.leave(0.9);
  void send(2).then(({ status }) => answers.push(status));
  await cluster.pass(1000);
  assert.deepEqual(answers, [200, 200]);
});

test("the reserve leaves most of a small disk", () => {
  const reserveMb = (diskMb: number): number =>
    reserveOf({ totalBytes: diskMb * megabyte, freeBytes: 0 }, 0) / megabyte;
  assert.deepEqual([120, 600, 1024, 100_000].map(reserveMb), [15, 150, 256, 256]);
});

test("the reserve allows for a compaction on each node that may share the disk, up to half of the disk", () => {
  const reserveMb = (mb: Record<"disk" | "used" | "data", number>): number =>
    reserveOf({ totalBytes: mb.disk * megabyte, freeBytes: (mb.disk - mb.used) * megabyte }, mb.data * megabyte) /
    megabyte;
  assert.equal(reserveMb({ disk: 2048, used: 1100, data: 231 }), 256 + 3 * 231);
  assert.equal(reserveMb({ disk: 20_000, used: 10_000, data: 10_000 }), 256 + 768);
  assert.equal(reserveMb({ disk: 100_000, used: 90_000, data: 10_000 }), 256 + 3 * 768);
  assert.equal(reserveMb({ disk: 1000, used: 600, data: 200 }), 500);
});

test("the reserve grows with a node's data", async () => {
  const cluster = await startCluster();
  await cluster.leave(1 + 500_000 / reserve);
  assert.equal((await cluster.put("b", { Item: { id: { S: "b" }, text: { S: "x".repeat(300_000) } } })).status, 200);
  assert.equal((await cluster.put("c")).body["message"], full);
});

test("one full disk rejects no write while a new leader waits for the other follower's first response", () => {
  const rejection = (isAwaited: boolean) => {
    const progress = [
      { replica: 2, match: 5, active: true },
      { replica: 3, match: 0, active: false, isAwaited },
    ];
    const guard = createDiskGuard({
      clock: { now: () => 0 },
      disk: { measure: () => {} },
      node: 1,
      nameOf: (node: number) => nodes[node - 1],
      status: () => ({ config: { voters: [1, 2, 3] }, progress }),
      heardNodes: () => [2],
    } as never);
    guard.received({ node: 2, room: "spent" });
    return guard.rejection(1, "new");
  };
  assert.equal(rejection(true), undefined);
  assert.match(rejection(false)!, /^the disk of node-2 has no space/);
});
