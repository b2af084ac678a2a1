// Tests that the status does not build the ring of an unchanged cluster again, and that it follows a changed one.
import assert from "node:assert/strict";
import { test } from "node:test";
import ConsistentHash from "consistent-hash";
import { nodeActionCommand } from "@azimuth/cluster/control/commands.ts";
import { FakeCluster } from "./fake-cluster.ts";

test("the status of drains that wait builds a ring only after the nodes have changed", ({ mock }) => {
  const cluster = new FakeCluster({ seed: 1, zones: { a: 3, b: 1, c: 1 }, partitionsPerTable: 6 });
  cluster.createTable("one");
  cluster.node("node-a3").usableBytes = 0;
  cluster.run(1000);
  for (const name of ["node-a1", "node-a2"]) cluster.outcome(nodeActionCommand(name, "drain"));
  cluster.run(1000);
  const waitsFor = () =>
    new Set(cluster.plane.pendingOperations()?.flatMap(({ blockers }) => blockers.map(({ node }) => node)));
  assert.ok(waitsFor().has("node-a3"));
  const add = mock.method(ConsistentHash.prototype, "add");
  assert.ok(waitsFor().has("node-a3"));
  assert.equal(add.mock.callCount(), 0);
  cluster.addNode("node-a4", "a").usableBytes = -1;
  cluster.run(1000);
  assert.ok(waitsFor().has("node-a4"));
});
