// The batches of `azimuth import` in the simulator, and the capacity that both kinds of import leave unused.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@azimuth/foundation/bytes.ts";
import { importHeader } from "@azimuth/operations/transfers/import-write.ts";
import type { WorldOptions } from "@azimuth/simulation/world/world.ts";
import { creation, TransferCluster } from "./transfer-cluster.ts";

const asImport = { [importHeader]: "1" };
const small = { partitionUnits: { readUnits: 3000, writeUnits: 50 }, heatWindowMs: 1000 };

function items(from: number, count: number): readonly object[] {
  return Array.from({ length: count }, (_, at) => ({
    id: { S: `order-${from + at}` },
    shop: { S: `shop-${from + at}` },
  }));
}

async function clusterWith(seed: string, options: Partial<WorldOptions>, ...tables: readonly object[]) {
  const cluster = new TransferCluster(seed, { routers: 1, partitionsPerTable: 1, ...options });
  await cluster.within(cluster.call("ListTables", {}));
  await cluster.within(cluster.world.sleep(2000));
  for (const table of tables) await cluster.within(cluster.world.request("router-1", "CreateTable", table, asImport));
  await cluster.within(cluster.world.sleep(2000));
  return cluster;
}

async function write(
  cluster: TransferCluster,
  table: string,
  rows: readonly object[],
  headers: Record<string, string>,
) {
  const input = { RequestItems: { [table]: rows.map((Item) => ({ PutRequest: { Item } })) } };
  const { status, body } = await cluster.within(cluster.world.request("router-1", "BatchWriteItem", input, headers));
  return { status, ...(JSON.parse(body) as { UnprocessedItems?: object; ImportItemsMax?: number }) };
}

const written = { status: 200, UnprocessedItems: {}, ImportItemsMax: 100 };

test("only an import's batch may have 100 items", async () => {
  const cluster = await clusterWith("import-batch-sizes", { partitionsPerTable: 3 }, creation("orders"));
  assert.equal((await write(cluster, "orders", items(0, 26), {})).status, 400);
  assert.equal((await write(cluster, "orders", items(0, 101), asImport)).status, 400);
  assert.deepEqual(await write(cluster, "orders", items(0, 100), asImport), written);
  assert.equal((await cluster.within(cluster.items("orders"))).length, 100);
});

test("only the run that has created a table may import into it, and only on the first day", async () => {
  const cluster = await clusterWith(
    "import-batch-owner",
    { capacity: { ...small, capacity: "enforce" } },
    creation("own"),
  );
  const limited = { ...creation("existing"), OnDemandThroughput: { MaxWriteRequestUnits: 30 } };
  await cluster.within(cluster.call("CreateTable", limited));
  await cluster.within(cluster.world.sleep(2000));
  const isOrdinary = async (table: string, headers: Record<string, string>): Promise<boolean> =>
    (await write(cluster, table, items(0, 1), headers)).ImportItemsMax === undefined &&
    (await write(cluster, table, items(0, 26), headers)).status === 400;
  assert.ok(await isOrdinary("existing", asImport));
  assert.ok(await isOrdinary("own", { [importHeader]: "another run" }));
  const isServed = async (from: number): Promise<boolean> =>
    JSON.stringify((await write(cluster, "existing", items(from, 25), asImport)).UnprocessedItems) === "{}";
  let from = 0;
  while (from < 1000 && (await isServed(from))) from += 25;
  assert.ok(from < 1000, "the existing table was never throttled");

  const statusOf = async (RequestItems: object): Promise<number> =>
    (await cluster.within(cluster.world.request("router-1", "BatchWriteItem", { RequestItems }, asImport))).status;
  const puts = items(0, 25).map((Item) => ({ PutRequest: { Item } }));
  assert.equal(await statusOf({ own: puts, existing: puts }), 400);
  assert.equal(await statusOf({ own: [...puts, { DeleteRequest: { Key: { id: { S: "other" } } } }] }), 400);
  assert.deepEqual(await write(cluster, "own", items(0, 100), asImport), written);
  cluster.world.time.sleep(24 * 3_600_000);
  await cluster.within(cluster.world.sleep(2000));
  assert.ok(await isOrdinary("own", asImport));
});

test("a batch succeeds only when the index has its items", async () => {
  const cluster = await clusterWith("import-batch-lag", { acceptsFaults: true }, creation("orders"));
  const { world } = cluster;
  const fault = { kind: "index-lag", ms: 1500 } as const;
  for (const node of world.nodes.keys()) world.setFaults(node, [{ id: "lag", fault, restMs: null }]);
  assert.equal((await write(cluster, "orders", items(0, 100), asImport)).status, 500);
  for (let attempt = 1; (await write(cluster, "orders", items(0, 100), asImport)).status !== 200; attempt++) {
    assert.ok(attempt < 10, "the batch keeps failing");
  }
  const scan = { TableName: "orders", IndexName: "byShop", Select: "COUNT" };
  assert.equal((await cluster.within(cluster.call<{ Count: number }>("Scan", scan))).Count, 100);
});

test("a stream gets a record of each imported item", async () => {
  const StreamSpecification = { StreamEnabled: true, StreamViewType: "KEYS_ONLY" };
  const cluster = await clusterWith("import-batch-stream", {}, { ...creation("orders"), StreamSpecification });
  const call = <Answer>(operation: string, input: object) => cluster.within(cluster.call<Answer>(operation, input));
  assert.deepEqual(await write(cluster, "orders", items(0, 100), asImport), written);
  const { Table } = await call<{ Table: { LatestStreamArn: string } }>("DescribeTable", { TableName: "orders" });
  const StreamArn = Table.LatestStreamArn;
  const { StreamDescription } = await call<{ StreamDescription: { Shards: { ShardId: string }[] } }>("DescribeStream", {
    StreamArn,
  });
  const start = { StreamArn, ShardId: StreamDescription.Shards[0]!.ShardId, ShardIteratorType: "TRIM_HORIZON" };
  const { Records } = await call<{ Records: { dynamodb: object }[] }>(
    "GetRecords",
    await call("GetShardIterator", start),
  );
  assert.equal(Records.length, 100);
});

test("an import's batches are not throttled, and leave the capacity to clients", async () => {
  const table = { ...creation("orders"), OnDemandThroughput: { MaxWriteRequestUnits: 30 } };
  const cluster = await clusterWith("import-batch-limits", { capacity: { ...small, capacity: "enforce" } }, table);
  for (let from = 0; from < 1000; from += 100) {
    assert.deepEqual(await write(cluster, "orders", items(from, 100), asImport), written);
  }
  const isServed = async (from: number): Promise<boolean> =>
    JSON.stringify((await write(cluster, "orders", items(from, 25), {})).UnprocessedItems) === "{}";
  let from = 1000;
  while (from < 2000 && (await isServed(from))) from += 25;
  assert.ok(from > 1000 && from < 2000, `clients were throttled from item ${from}`);
});

test("neither kind of import splits a table or its index for heat, although a client's writes do", async () => {
  const options = { capacity: { ...small, capacity: "count" }, acceptsFaults: true } as const;
  const cluster = await clusterWith("import-heat", options, creation("byCommand"), creation("byClient"));
  const { world, files } = cluster;
  const operator = world.startOperator();
  // The lag stretches ImportTable over several windows.
  const fault = { kind: "index-lag", ms: 300 } as const;
  for (const node of world.nodes.keys()) world.setFaults(node, [{ id: "lag", fault, restMs: null }]);
  await files.put(
    "orders.json",
    utf8(
      items(0, 2000)
        .map((Item) => JSON.stringify({ Item }))
        .join("\n"),
    ),
  );
  const begun = await cluster.within(cluster.import("orders", "byImportTable"));
  for (let from = 0; from < 1200; from += 100) {
    assert.deepEqual(await write(cluster, "byCommand", items(from, 100), asImport), written);
    for (let at = 0; at < 100; at += 25) await write(cluster, "byClient", items(from + at, 25), {});
  }
  assert.equal((await cluster.within(cluster.imported(begun))).ImportedItemCount, 2000);
  await cluster.within(world.sleep(3000));
  const { tables, partitions } = operator.map();
  const areSplit = ["byImportTable", "byCommand", "byClient"].map((table) => {
    const { tableId, indexes } = tables.find(({ name }) => name === table)!;
    return [tableId, indexes![0]!.indexId].map((id) => partitions.filter((each) => each.tableId === id).length > 1);
  });
  assert.deepEqual(areSplit, [
    [false, false],
    [false, false],
    [true, true],
  ]);
});
