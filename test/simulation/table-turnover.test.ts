// Creating and deleting tables and indexes in a loop leaves nothing behind, and a node that was away brings none back.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findOrphans } from "@azimuth/simulation/checks/orphans.ts";
import { newTombstonesMax } from "@azimuth/storage-node/replicas/reconciler.ts";
import { SmallCluster, type Body } from "./small-cluster.ts";

const AttributeDefinitions = ["id", "other"].map((AttributeName) => ({ AttributeName, AttributeType: "S" }));
/** Two tables and their indexes have eight each. */
const partitionCount = 32;
const Item = { id: { S: "a" }, other: { S: "b" } };
const indexNamed = (IndexName: string) => ({
  IndexName,
  KeySchema: [{ AttributeName: "other", KeyType: "HASH" }],
  Projection: { ProjectionType: "ALL" },
});

async function until({ world }: SmallCluster, TableName: string, holds: (description: string) => boolean) {
  while (!holds((await world.request("router-1", "DescribeTable", { TableName }, {})).body)) await world.sleep(50);
}

async function create(cluster: SmallCluster, TableName: string): Promise<void> {
  await cluster.call("CreateTable", {
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions,
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    GlobalSecondaryIndexes: [indexNamed("first")],
  });
  await until(cluster, TableName, (description) => !description.includes("CREATING"));
  await cluster.call("PutItem", { TableName, Item });
}

/** Deletes the table "brief" and creates it again, and does the same with an index of "lasting". */
async function turnOver(cluster: SmallCluster): Promise<void> {
  const update = (change: Body) =>
    cluster.call("UpdateTable", { TableName: "lasting", AttributeDefinitions, GlobalSecondaryIndexUpdates: [change] });
  await cluster.call("DeleteTable", { TableName: "brief" });
  await update({ Create: indexNamed("second") });
  await until(cluster, "lasting", (description) => !/CREATING|UPDATING/.test(description));
  await update({ Delete: { IndexName: "second" } });
  await until(cluster, "lasting", (description) => !/second|UPDATING/.test(description));
  await until(cluster, "brief", (description) => description.includes("ResourceNotFoundException"));
  await create(cluster, "brief");
}

test("tombstones do not grow with deleted tables and indexes, and a node that was away brings none back", async () => {
  const size = { routers: 1, nodesPerZone: 2, partitionsPerTable: 8, segmentBytes: 4096, nodeDeadAfterMs: 1e7 };
  const cluster = new SmallCluster("table turnover", size);
  const { world } = cluster;
  const logOf = (name: string) => world.nodes.get(name)!.life!.logStore;
  const [away, restarted] = [...world.nodes.keys()].slice(-2) as [string, string];
  for (const name of ["lasting", "brief"]) await cluster.within(create(cluster, name));
  const everHeld = new Map([...world.nodes.keys()].map((name) => [name, new Map<number, number>()]));
  for (let round = 0; round < 24; round++) {
    for (const [name, { life }] of world.nodes) {
      for (const { group, replica } of life?.logStore.groups() ?? []) everHeld.get(name)!.set(group, replica);
    }
    if (round === 16) world.crashNode(away);
    await cluster.within(turnOver(cluster));
  }
  world.crashNode(restarted);
  for (const name of [away, restarted]) world.startNode(name);
  const operator = world.startOperator();
  await world.advance(world.now() + 15_000);

  // A partition that exists keeps the tombstones of replicas that have moved.
  const tombstonesMax = newTombstonesMax + partitionCount;
  for (const [name, held] of everHeld) {
    const log = logOf(name);
    const gone = [...held].filter(([group]) => log.group(group) === undefined);
    assert.ok(gone.length > tombstonesMax, `${name} has removed only ${gone.length}`);
    assert.ok(log.tombstoneCount < tombstonesMax, `${name} has ${log.tombstoneCount} tombstones`);
    for (const [group, replica] of gone) assert.ok(log.wasRemoved(group, replica), `${name} forgot group ${group}`);
  }
  const map = operator.map();
  assert.deepEqual([map.tables.length, map.partitions.length], [2, partitionCount]);
  assert.deepEqual(await cluster.within(findOrphans(world, map, false)), []);
  for (const TableName of ["lasting", "brief"]) {
    assert.deepEqual((await cluster.within(cluster.call("Scan", { TableName, ConsistentRead: true })))["Items"], [
      Item,
    ]);
  }
});
