// A drain beside faults fails no request, says what it waits for, and finishes once the faults end. No request is
// retried. node-1 and node-4 are in az-1, node-2 and node-5 in az-2, and node-3 and node-6 in az-3.
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeBlockers, type Blocker } from "@azimuth/cluster/control/blockers.ts";
import { nodeActionCommand, type ControlCommand, type ControlOutcome } from "@azimuth/cluster/control/commands.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import type { WorldOptions } from "@azimuth/simulation/world/world.ts";
import { createTable, type WorkloadContext } from "@azimuth/workloads/workload.ts";
import { startFaultyCluster } from "./faulty-cluster.ts";

async function startCluster(seed: string, options: Partial<WorldOptions> = {}) {
  const cluster = await startFaultyCluster(seed, { nodesPerZone: 2, partitionsPerTable: 8, ...options });
  const operator = cluster.world.startOperator();
  await cluster.wait(5000);
  const ask = async (command: ControlCommand): Promise<ControlOutcome> => {
    let outcome: ControlOutcome | undefined;
    cluster.world.time.after(0, () => operator.send(command, (given) => (outcome = given)));
    for (let waitedMs = 0; outcome === undefined && waitedMs < 10_000; waitedMs += 100) await cluster.wait(100);
    assert.ok(outcome !== undefined && outcome.refused === undefined, `${command.operation} was not accepted`);
    return outcome;
  };
  const pending = () => cluster.statuses().flatMap(({ pendingOperations = [] }) => pendingOperations);
  return {
    ...cluster,
    ask,
    send: (command: ControlCommand) => void cluster.world.time.after(0, () => operator.send(command)),
    heldBy: (name: string) => cluster.replicas().filter(({ node }) => node === name).length,
    failures: async (forMs: number) =>
      (await cluster.load(forMs))
        .filter(({ isOk }) => !isOk)
        .map(({ kind, atMs }) => `${kind} at ${Math.round(atMs)} ms`),
    waitsFor: (operation: string) =>
      causesOf(pending().flatMap((each) => (each.operation === operation ? each.blockers : []))),
    pending,
  };
}

function causesOf(blockers: readonly Blocker[] = []): readonly string[] {
  return [...new Set(blockers.map(({ node, cause }) => `${node} ${cause}`))].sort();
}

/** Makes node-4 an empty spare, and applies faults before it is used again. */
async function withSpare(seed: string, faults: readonly object[], options: Partial<WorldOptions> = {}) {
  const cluster = await startCluster(seed, options);
  await cluster.ask(nodeActionCommand("node-4", "drain"));
  await cluster.wait(8000);
  assert.equal(cluster.heldBy("node-4"), 0);
  for (const fault of faults) cluster.inject({ target: "node-4", ...fault });
  await cluster.wait(4000);
  await cluster.ask(nodeActionCommand("node-4", "use"));
  return cluster;
}

for (const [node, syncTimes] of [
  ["node-1", [300, 500, 600, 800, 1200]],
  ["node-3", [800]],
] as const) {
  for (const ms of syncTimes) {
    test(`with a zone down and syncs of ${ms} ms on node-1, a drain of ${node} fails no request`, async () => {
      const cluster = await startCluster(`slow ${ms}`);
      cluster.inject({ kind: "kill", target: "az-2", forMs: 52_000 });
      await cluster.wait(1000);
      cluster.inject({ kind: "slow-disk", target: "node-1", ms, forMs: 51_000 });
      await cluster.load(10_000);
      const before = cluster.events("election").length;
      cluster.send(nodeActionCommand(node, "drain"));
      assert.deepEqual(await cluster.failures(35_000), []);
      assert.ok(cluster.events("election").length - before <= 9, "no group changes its leader again and again");
      assert.ok(cluster.heldBy(node) === 0 || cluster.waitsFor("drain").some((cause) => cause.startsWith("node-1 s")));
      await cluster.wait(25_000);
      assert.equal(cluster.heldBy(node), 0);
    });
  }
}

test("a drain waits for a target whose disk is full, and goes on once that has space", async () => {
  const cluster = await withSpare("full", [{ kind: "full-disk", forMs: 40_000 }]);
  cluster.inject({ kind: "kill", target: "az-2" });
  await cluster.wait(5000);
  const { blockers = [] } = await cluster.ask({ operation: "CheckDrain", name: "node-1" });
  assert.deepEqual(describeBlockers(blockers), [
    "node-4 has a full disk, and it cannot take a replica of the control plane and 8 partitions (1, 2, 3, 4, 5, 6 and 2 more). " +
      "Free space on node-4.",
  ]);
  assert.deepEqual(cluster.waitsFor("drain"), [], "a dry run drains nothing");
  await cluster.ask(nodeActionCommand("node-1", "drain"));
  assert.deepEqual(await cluster.failures(20_000), []);
  assert.deepEqual([cluster.heldBy("node-4"), cluster.waitsFor("drain")], [0, ["node-4 full-disk"]]);
  assert.deepEqual(await cluster.failures(25_000), []);
  assert.deepEqual([cluster.heldBy("node-1"), cluster.pending()], [0, []]);
});

for (const [what, cut] of [
  ["in both directions", { target: "router-2", from: "node-4" }],
  ["for its responses", { target: "node-4", from: "router-2", oneWay: true }],
] as const) {
  test(`a drain waits for a target whose link to a router is cut ${what}`, async () => {
    const cluster = await withSpare("unreached", [{ kind: "cut", ...cut, forMs: 25_000 }], { maskGrayFailures: false });
    await cluster.ask(nodeActionCommand("node-1", "drain"));
    assert.deepEqual(await cluster.failures(15_000), []);
    assert.deepEqual([cluster.heldBy("node-4"), cluster.waitsFor("drain")], [0, ["node-4 unreached"]]);
    assert.deepEqual(await cluster.failures(20_000), []);
    assert.equal(cluster.heldBy("node-1"), 0);
  });
}

for (const [what, fault] of [
  ["reaches its target through a relay", { kind: "cut", from: "node-4" }],
  ["is cut off from everything", { kind: "cut" }],
  ["is down", { kind: "kill" }],
] as const) {
  test(`a drain does not wait for a router that ${what}`, async () => {
    const cluster = await withSpare("reached", [{ ...fault, target: "router-2" }]);
    await cluster.ask(nodeActionCommand("node-1", "drain"));
    await cluster.wait(10_000);
    assert.equal(cluster.heldBy("node-1"), 0);
  });
}

test("a drain begins no copy that would fill its target", async () => {
  const totalBytes = 2 ** 32;
  let freeBytes = totalBytes;
  const spaceOf = (node: string) => ({ totalBytes, freeBytes: node === "node-4" ? freeBytes : totalBytes });
  const cluster = await startCluster("little space", { spaceOf });
  await cluster.ask(nodeActionCommand("node-4", "drain"));
  await cluster.load(8000);
  freeBytes = cluster.statuses().find(({ name }) => name === "node-4")!.disk!.reserveBytes + 1;
  await cluster.wait(3000);
  await cluster.ask(nodeActionCommand("node-4", "use"));
  await cluster.ask(nodeActionCommand("node-1", "drain"));
  await cluster.wait(3000);
  assert.deepEqual([cluster.heldBy("node-1"), cluster.waitsFor("drain")], [8, ["node-4 little-space"]]);
  freeBytes = totalBytes;
  await cluster.wait(10_000);
  assert.equal(cluster.heldBy("node-1"), 0);
});

test("a table that is created during such a drain avoids the full disk", async () => {
  const cluster = await withSpare("new table", [{ kind: "full-disk" }]);
  await cluster.ask(nodeActionCommand("node-1", "drain"));
  const context = { time: cluster.world, clients: [cluster.client] } as unknown as WorkloadContext;
  await within(cluster.world, 60_000, createTable(context, "later", false), "there is no table");
  assert.deepEqual([cluster.heldBy("node-1"), cluster.heldBy("node-4")], [17, 0]);
});

test("a forced drain does not wait", async () => {
  const cluster = await withSpare("forced", [{ kind: "full-disk" }]);
  await cluster.ask(nodeActionCommand("node-1", "drain"));
  await cluster.wait(5000);
  assert.equal(cluster.heldBy("node-4"), 0);
  await cluster.ask(nodeActionCommand("node-1", "drain", { force: true }));
  await cluster.wait(10_000);
  assert.deepEqual([cluster.heldBy("node-1"), cluster.heldBy("node-4")], [0, 9]);
});

test("an undo cancels the moves that wait for a slow target, also while a zone is down", async () => {
  const cluster = await withSpare("undo", [
    { kind: "slow-disk", ms: 800 },
    { kind: "kill", target: "az-2" },
  ]);
  await cluster.ask(nodeActionCommand("node-1", "drain"));
  assert.deepEqual(await cluster.failures(10_000), []);
  assert.deepEqual([cluster.heldBy("node-1"), cluster.waitsFor("drain")], [9, ["node-4 slow-disk"]]);
  assert.ok(cluster.heldBy("node-4") > 0);
  await cluster.ask(nodeActionCommand("node-1", "use"));
  assert.deepEqual(await cluster.failures(10_000), []);
  assert.deepEqual([cluster.heldBy("node-1"), cluster.heldBy("node-4")], [9, 0]);
});

test("rebalancing names the zone that it waits for, and goes on when that is back", async () => {
  const cluster = await startCluster("rebalance");
  await cluster.ask(nodeActionCommand("node-4", "drain"));
  await cluster.wait(8000);
  cluster.inject({ kind: "kill", target: "az-2", forMs: 45_000 });
  await cluster.wait(5000);
  await cluster.ask(nodeActionCommand("node-4", "use"));
  for (const ms of [5000, 30_000]) {
    await cluster.wait(ms);
    assert.deepEqual([cluster.heldBy("node-4"), cluster.waitsFor("rebalance")], [0, ["node-2 down", "node-5 down"]]);
  }
  await cluster.wait(30_000);
  assert.deepEqual([cluster.heldBy("node-4"), cluster.pending()], [4, []]);
});

for (const fault of [
  { kind: "slow-disk", ms: 200 },
  { kind: "delay", ms: 100 },
]) {
  test(`a drained node stays degraded for as long as its ${fault.kind} lasts`, async () => {
    const cluster = await startCluster("degraded");
    cluster.inject({ ...fault, target: "node-1", forMs: 50_000 });
    await cluster.load(8000);
    await cluster.ask(nodeActionCommand("node-1", "drain"));
    await cluster.wait(40_000);
    assert.deepEqual([cluster.heldBy("node-1"), cluster.degraded().length], [0, 1]);
    await cluster.wait(20_000);
    assert.deepEqual(cluster.degraded(), []);
  });
}
