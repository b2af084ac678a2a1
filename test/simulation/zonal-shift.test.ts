// Tests that a shift takes the leaders and the reads out of a zone, and that it costs no request beside other faults.
import assert from "node:assert/strict";
import { test } from "node:test";
import { slowRequestMs } from "@azimuth/operator/availability/slow-requests.ts";
import { startFaultyCluster, type Sample } from "./faulty-cluster.ts";

type Cluster = Awaited<ReturnType<typeof startFaultyCluster>>;

async function startSettled(seed: string, options: Parameters<typeof startFaultyCluster>[1]): Promise<Cluster> {
  const cluster = await startFaultyCluster(seed, { partitionsPerTable: 12, ...options });
  await cluster.load(8000);
  return cluster;
}

const nodesIn = (cluster: Cluster, wanted: string): string[] =>
  cluster.statuses().flatMap(({ name, zone }) => (zone === wanted ? [name] : []));

const leadersIn = (cluster: Cluster, zone: string): number =>
  nodesIn(cluster, zone).reduce((sum, name) => sum + cluster.ledBy(name), 0);

function zoneOfControlLeader(cluster: Cluster): string {
  return cluster.statuses().find(({ groups }) => groups.some(({ group, role }) => group === 0 && role === "leader"))!
    .zone;
}

const failures = (samples: readonly Sample[]): Sample[] => samples.filter(({ isOk }) => !isOk);
const slowShare = (samples: readonly Sample[]): number =>
  samples.filter(({ ms }) => ms > slowRequestMs / 2).length / samples.length;

for (const maskGrayFailures of [true, false]) {
  test(`with masking ${maskGrayFailures ? "on" : "off"}, all leaders and reads leave a shifted zone until the shift ends`, async () => {
    const cluster = await startSettled("healthy", { nodesPerZone: 2, routers: 1, maskGrayFailures });
    const zone = zoneOfControlLeader(cluster);
    const nodes = nodesIn(cluster, zone);
    const shifts = nodes.map((target) => cluster.inject({ kind: "shift", target }));
    assert.deepEqual(failures(await cluster.load(3000)), []);
    const elections = cluster.events("election").length;
    const served = await cluster.load(30_000);
    assert.deepEqual([leadersIn(cluster, zone), cluster.events("election").length], [0, elections]);
    assert.deepEqual(
      served.filter(({ isOk, node }) => !isOk || nodes.includes(node!)),
      [],
    );
    for (const { end } of shifts) end();
    await cluster.load(10_000);
    assert.ok(leadersIn(cluster, zone) >= 3);
  });
}

for (const ms of [200, 400, 1000]) {
  test(`without masking, no call is slow after the shift of a zone with ${ms} ms of delay`, async () => {
    const cluster = await startSettled("gray", { nodesPerZone: 2, routers: 1, maskGrayFailures: false });
    // The one router is in az-1. A delay that rises slowly lets the zone keep its leaders.
    cluster.inject({ kind: "delay", target: "az-2", ms, rampUpMs: 10_000, forMs: 600_000 });
    await cluster.load(12_000);
    const before = await cluster.load(5000);
    assert.ok(leadersIn(cluster, "az-2") > 0 && slowShare(before) > 0.1, `${slowShare(before)}`);
    cluster.inject({ kind: "shift", target: "az-2" });
    const during = await cluster.load(8000);
    if (failures(before).length === 0) assert.deepEqual(failures(during), []);
    const after = await cluster.load(20_000);
    assert.deepEqual([leadersIn(cluster, "az-2"), slowShare(after), failures(after)], [0, 0, []]);
  });
}

test("a leader that a shifted zone wins in an election leaves it again", async () => {
  const cluster = await startSettled("election", {});
  cluster.inject({ kind: "shift", target: "az-2" });
  await cluster.load(3000);
  cluster.inject({ kind: "kill", target: "node-3" });
  await cluster.wait(8000);
  const won = cluster.events("election").filter((event) => "node" in event && event.node === "node-2");
  assert.deepEqual([won.length > 0, leadersIn(cluster, "az-2"), cluster.ledBy("node-1") > 12], [true, 0, true]);
});

const secondFaults = {
  "its own disk is slow and another zone is down": [
    { kind: "slow-disk", target: "node-1", ms: 800 },
    { kind: "kill", target: "node-2" },
  ],
  "the only other zone that runs has a slow disk": [
    { kind: "slow-disk", target: "node-3", ms: 800 },
    { kind: "kill", target: "node-2" },
  ],
  "the only other zone that runs has a slow network": [
    { kind: "delay", target: "node-3", ms: 300 },
    { kind: "kill", target: "node-2" },
  ],
  "the other zones are shifted too": [
    { kind: "shift", target: "node-2" },
    { kind: "shift", target: "node-3" },
  ],
};

for (const [situation, faults] of Object.entries(secondFaults)) {
  test(`a shift moves no leader and fails no request if ${situation}`, async () => {
    const cluster = await startSettled("second fault", { routers: 1, maskGrayFailures: false });
    const [first, second] = faults;
    cluster.inject(second!);
    await cluster.load(5000);
    if (first!.kind !== "shift") {
      cluster.inject(first!);
      await cluster.load(15_000);
    } else cluster.inject(first!);
    const led = cluster.ledBy("node-1");
    cluster.inject({ kind: "shift", target: "node-1" });
    assert.deepEqual(failures(await cluster.load(20_000)), []);
    assert.deepEqual([led > 0, cluster.ledBy("node-1")], [true, led]);
  });
}
