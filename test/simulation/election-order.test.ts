// A client's request moves its partition ahead of the idle ones that wait to elect a leader.
import assert from "node:assert/strict";
import { test } from "node:test";
import { within } from "@azimuth/simulation/checks/within.ts";
import { startFaultyCluster } from "./faulty-cluster.ts";

test("after a crash, writes succeed while most idle partitions still have no leader", async () => {
  const cluster = await startFaultyCluster("election order", {
    routers: 1,
    partitionsPerTable: 240,
    replication: { campaignsPerQueueMax: 1 },
    syncLatencyMs: () => 20,
  });
  const { world } = cluster;
  await cluster.wait(5000);
  const crashed = cluster.replicas().find(({ group, role }) => group === 0 && role === "leader")!.node;
  const lost = cluster
    .replicas()
    .flatMap(({ node, role, group }) => (node === crashed && role === "leader" ? group : []));
  assert.ok(lost.length > 70, `${crashed} led ${lost.length} groups`);
  world.crashNode(crashed);
  const writes = Array.from({ length: 24 }, async (_, number) => {
    await world.sleep(1);
    return world.request("router-1", "PutItem", { TableName: "things", Item: { id: { S: `${number}` } } }, {});
  });
  const responses = await within(world, 5000, Promise.all(writes), "a write got no response");
  assert.deepEqual(new Set(responses.map(({ status }) => status)), new Set([200]));

  const leaderless = () => {
    const led = new Set(cluster.replicas().flatMap(({ role, group }) => (role === "leader" ? group : [])));
    return lost.filter((group) => !led.has(group));
  };
  assert.ok(!leaderless().includes(0), "the control plane has no leader");
  assert.ok(leaderless().length > lost.length / 2, `only ${leaderless().length} groups had no leader`);
  await cluster.wait(3000);
  assert.deepEqual(leaderless(), []);
});
