// The detection of degraded nodes and the relays: when they act, when they end, and when they must do nothing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runSimulation } from "@azimuth/simulation/run-simulation.ts";
import { percentile, startFaultyCluster, type Sample } from "./faulty-cluster.ts";

type Cluster = Awaited<ReturnType<typeof startFaultyCluster>>;

const failuresIn = (samples: readonly Sample[]): number => samples.filter(({ isOk }) => !isOk).length;
const relaysOf = (cluster: Cluster): string[] =>
  cluster.statuses().flatMap(({ name, relayed = [] }) => relayed.map(({ peer, via }) => `${name} ${via} ${peer}`));

async function startSettled(...parameters: Parameters<typeof startFaultyCluster>): Promise<Cluster> {
  const cluster = await startFaultyCluster(...parameters);
  // The first leaders are balanced by then.
  await cluster.wait(25_000);
  return cluster;
}

const degradations = [
  [
    { kind: "slow-disk", ms: 60_000 },
    "stalled-disk",
    /a sync of its disk stalled for 1(\.\d)? s, against \d ms on its peers$/,
  ],
  [{ kind: "slow-disk", ms: 200 }, "slow-disk", /the syncs of its disk took 20\d ms, against \d ms on its peers$/],
  [{ kind: "delay", ms: 200 }, "slow-network", /its round trips to other nodes took [2-4]\d\d ms, against \d ms/],
  [{ kind: "delay", ms: 300 }, "slow-network", /its round trips/],
  [{ kind: "loss", percent: 10 }, "slow-network", /its round trips/],
] as const;

for (const [fault, cause, evidence] of degradations) {
  test(`under ${JSON.stringify(fault)} a node leads nothing and serves no read, until it is well`, async () => {
    const cluster = await startSettled("return");
    const target = cluster.leader();
    const { end } = cluster.inject({ ...fault, target });
    await cluster.load(8000);
    assert.deepEqual([cluster.degraded(), cluster.ledBy(target)], [[`${target} ${cause}`], 0]);
    assert.ok((await cluster.load(2000)).every(({ node, isOk }) => isOk && node !== target));
    // An idle cluster has no writes by which to measure a disk.
    await cluster.wait(45_000);
    assert.equal(cluster.ledBy(target), 0);
    end();
    await cluster.wait(35_000);
    assert.ok(cluster.ledBy(target) > 0);
    assert.deepEqual(
      cluster.events("health").map((event) => event.cause),
      [cause, "recovered"],
    );
    assert.match(cluster.events("health")[0]!.sentence, evidence);
    cluster.inject({ kind: "restart", target });
    await cluster.wait(2000);
    assert.deepEqual(
      cluster.statuses().flatMap(({ replication }) => replication!.closed),
      [],
      "the log's empty frames are read",
    );
  });
}

for (const fault of [
  { kind: "slow-disk", ms: 200 },
  { kind: "slow-disk", ms: 2000 },
  { kind: "delay", ms: 50 },
]) {
  for (const [zones, nodesPerZone] of [
    [2, 1],
    [3, 1],
    [2, 2],
    [3, 3],
  ] as const) {
    test(`no leader moves under ${JSON.stringify(fault)} in ${zones} zones of ${nodesPerZone} nodes`, async () => {
      const cluster = await startSettled("all slow", { nodesPerZone });
      const elections = cluster.events("election").length;
      const injected = ["az-1", "az-2", "az-3"].slice(0, zones).map((target) => cluster.inject({ ...fault, target }));
      await cluster.load(15_000);
      for (const { end } of injected) end();
      await cluster.load(8000);
      assert.deepEqual([cluster.events("health"), cluster.events("election").length], [[], elections]);
    });
  }
}

test("a node whose process is often stalled, as by its own load, keeps its leaders", async () => {
  const cluster = await startSettled("busy");
  const target = cluster.leader();
  for (let atMs = 0; atMs < 20_000; atMs += 130) {
    cluster.world.time.after(atMs, () => cluster.inject({ kind: "pause", target, forMs: 110 }));
  }
  assert.equal(failuresIn(await cluster.load(20_000)), 0);
  assert.deepEqual(cluster.events("health"), []);
});

test("a short disturbance degrades no node, and one that recurs does so ever more rarely", async () => {
  const cluster = await startSettled("flapping");
  cluster.inject({ kind: "delay", target: "node-1", ms: 100, forMs: 500 });
  cluster.inject({ kind: "slow-disk", target: "node-2", ms: 200, forMs: 500 });
  await cluster.load(8000);
  assert.deepEqual(cluster.events("health"), []);
  for (let round = 0; round < 10; round++) {
    cluster.inject({ kind: "delay", target: "node-1", ms: 100, forMs: 4000 });
    await cluster.wait(20_000);
  }
  assert.equal(cluster.events("health").filter(({ cause }) => cause === "slow-network").length, 3);
});

test("a degraded node still serves when it is needed for the quorum", async () => {
  const cluster = await startSettled("needed");
  cluster.inject({ kind: "slow-disk", target: "node-1", ms: 100 });
  await cluster.load(5000);
  cluster.inject({ kind: "kill", target: "node-2" });
  assert.equal(failuresIn(await cluster.load(20_000)), 0);
  assert.deepEqual(cluster.degraded(), ["node-1 slow-disk"]);
});

test("co-location gathers the leaders in a healthy zone, and leaves them there", async () => {
  const partitionUnits = { readUnits: 30, writeUnits: 10 };
  const cluster = await startSettled("colocated", {
    capacity: { capacity: "count", partitionUnits, heatWindowMs: 3_600_000, colocatesLeaders: true },
  });
  await cluster.load(25_000);
  const target = cluster.leader();
  assert.ok(cluster.ledBy(target) >= 6);
  cluster.inject({ kind: "slow-disk", target, ms: 200 });
  await cluster.load(25_000);
  const elections = cluster.events("election").length;
  await cluster.load(20_000);
  assert.ok(cluster.ledBy(cluster.leader()) >= 6);
  assert.deepEqual([cluster.ledBy(target), cluster.events("election").length], [0, elections]);
});

const shapes = [
  { zones: 1, nodesPerZone: 3, replicas: 3, tickMs: 1.2, zoneMs: 0 },
  { zones: 2, nodesPerZone: 2, replicas: 3, tickMs: 50, zoneMs: 50 },
  { zones: 3, nodesPerZone: 2, replicas: 5, tickMs: 200, zoneMs: 100 },
  { zones: 5, nodesPerZone: 1, replicas: 5, tickMs: 15, zoneMs: 10 },
];

for (const shape of shapes) {
  test(`only the faulty node is degraded in a cluster of ${JSON.stringify(shape)}`, async () => {
    const { zones, nodesPerZone, replicas, tickMs, zoneMs } = shape;
    const placement = { replicas, replacementsMax: 8 };
    const cluster = await startFaultyCluster("shapes", { zones, nodesPerZone, placement, replication: { tickMs } });
    const members = [...cluster.world.nodes.values()].map(({ member }) => member);
    for (const from of members) {
      for (const to of members) if (from.zone !== to.zone) cluster.world.network.slow(from.name, to.name, () => zoneMs);
    }
    await cluster.load(15_000);
    assert.equal(cluster.replicas().find(({ table }) => table === "things")!.voters.length, replicas);
    assert.deepEqual([cluster.events("health"), relaysOf(cluster)], [[], []]);
    const target = cluster.leader();
    cluster.inject({ kind: "slow-disk", target, ms: 60_000 });
    await cluster.load(8000);
    assert.deepEqual([cluster.degraded(), cluster.ledBy(target)], [[`${target} stalled-disk`], 0]);
    assert.equal(failuresIn(await cluster.load(2000)), 0);
  });
}

for (const fault of [{ kind: "cut" }, { kind: "cut", oneWay: true }, { kind: "delay", ms: 200 }]) {
  test(`a router's link under ${JSON.stringify(fault)} is bypassed without an election, until it is well`, async () => {
    const cluster = await startSettled("link");
    const elections = cluster.events("election").length;
    const { end } = cluster.inject({ ...fault, target: "node-1", from: "router-1" });
    assert.ok(percentile(await cluster.load(4000), 1) < 2000);
    assert.ok(percentile(await cluster.load(10_000), 1) < 20);
    assert.match(relaysOf(cluster).join(), /^node-1 node-[23] router-1$/);
    end();
    assert.equal(failuresIn(await cluster.load(8000)), 0);
    assert.deepEqual([relaysOf(cluster), cluster.events("election").length], [[], elections]);
    assert.deepEqual(
      cluster.events("link").map(({ cause }) => cause),
      ["relayed", "direct"],
    );
    assert.match(cluster.events("link")[0]!.sentence, /^node-1 reaches router-1 through node-[23] /);
  });
}

for (const kind of ["kill", "pause"]) {
  test(`a router finds another relay after a ${kind} of the first`, async () => {
    const cluster = await startSettled("relay");
    cluster.inject({ kind: "cut", target: "node-1", from: "router-1" });
    await cluster.load(5000);
    cluster.inject({ kind, target: relaysOf(cluster)[0]!.split(" ")[1] });
    assert.equal(failuresIn(await cluster.load(10_000)), 0);
  });
}

test("a follower that is cut from its leader stays current, and notices its crash at once", async () => {
  const cluster = await startSettled("follower");
  cluster.inject({ kind: "cut", target: "node-1", from: "node-2" });
  await cluster.load(6000);
  await cluster.wait(500);
  const ofTable = cluster.replicas().filter(({ table }) => table === "things");
  assert.equal(new Set(ofTable.map(({ group, applied }) => `${group} ${applied}`)).size, 6);
  cluster.inject({ kind: "kill", target: "node-1" });
  assert.ok(percentile(await cluster.load(2000), 1) < 300);
});

for (const [fault, cause] of [
  [{ kind: "slow-disk", ms: 100 }, "slow-disk"],
  [{ kind: "delay", ms: 100 }, "slow-network"],
] as const) {
  test(`without masking, a node with a ${fault.kind} is found degraded, and keeps its leaders and its reads`, async () => {
    const cluster = await startSettled("unmasked", { maskGrayFailures: false });
    const led = cluster.ledBy("node-1");
    cluster.inject({ ...fault, target: "node-1" });
    await cluster.load(6000);
    assert.deepEqual(cluster.degraded(), [`node-1 ${cause}`]);
    const reads = (await cluster.load(3000)).filter(({ kind }) => kind === "eventual read");
    assert.deepEqual(
      [led > 0, cluster.ledBy("node-1") >= led, reads.some(({ node }) => node === "node-1")],
      [true, true, true],
    );
  });
}

test("an idle cluster sends no more messages and syncs no more often for the masking", async () => {
  const costs: number[][] = [];
  for (const maskGrayFailures of [true, false]) {
    const cluster = await startSettled("cost", { nodesPerZone: 2, maskGrayFailures });
    const totals = () => [
      cluster.world.network.delivered,
      cluster.statuses().reduce((sum, { log }) => sum + log.syncs, 0),
    ];
    const before = totals();
    await cluster.wait(20_000);
    costs.push(totals().map((total, position) => total - before[position]!));
  }
  assert.ok(
    costs[0]!.every((cost, position) => cost <= 1.01 * costs[1]![position]!),
    JSON.stringify(costs),
  );
});

for (const seed of ["7", "12", "22"]) {
  test(`seed ${seed} of the scenario lasting fails only if gray failures are not masked`, async () => {
    const run = async (maskGrayFailures: boolean) =>
      (await runSimulation({ seed, scenario: "lasting", loadMs: 60_000, maskGrayFailures })).result.violations;
    assert.deepEqual(await run(true), []);
    assert.match((await run(false)).join(), /during a lasting fault/);
  });
}
