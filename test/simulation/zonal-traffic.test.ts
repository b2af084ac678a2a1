// Tests what clients behind the load balancer see when a zone is slow, loses packets or loses power, and when a router
// reports a slow zone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { simulate } from "../../tools/experiments/test/simulate.ts";
import { startFaultyCluster } from "./faulty-cluster.ts";

type Cluster = Awaited<ReturnType<typeof startFaultyCluster>>;

async function measure(steps: readonly string[], settings = "load: { kv: 30, retries: 0 }") {
  const { runs } = await simulate(
    `${settings}\nsteady: 1s\nrecovery: 0s\nsteps: [${steps.map((step) => `{ at: 0s, ${step} }`).join()}]`,
  );
  return runs[0]?.measures as Record<"p50Ms" | "p90Ms" | "availabilityPercent" | "failoverMs" | "slowestMs", number>;
}

const avoided = ({ world }: Cluster): string[] =>
  [...world.routers.values()].filter(({ life }) => life?.router.avoidance() !== undefined).map(({ name }) => name);

/** Returns the successive lists of avoided routers during a load. */
async function watchAvoided(cluster: Cluster, forMs: number): Promise<string[]> {
  const seen: string[] = [];
  for (let atMs = 0; atMs < forMs; atMs += 250)
    cluster.world.time.after(atMs, () => seen.push(avoided(cluster).join()));
  await cluster.load(forMs);
  return seen.filter((names, position) => names !== seen[position - 1]);
}

test("traffic leaves a slow zone, and no request fails", async () => {
  const { p90Ms, availabilityPercent } = await measure(["fault: delay, target: az-1, ms: 100, for: 60s"]);
  assert.ok(p90Ms < 50, `${p90Ms} ms`);
  assert.equal(availabilityPercent, 100);
});

test("without masking a slow zone keeps its traffic, until it is shifted", async () => {
  const cluster = await startFaultyCluster("unmasked", { maskGrayFailures: false });
  cluster.inject({ kind: "delay", target: "az-1", ms: 100 });
  assert.deepEqual(await watchAvoided(cluster, 10_000), [""]);
  // Only the router is slow here; zonal-shift.test.ts has the leaders.
  const settings = "load: { kv: 30, retries: 0 }\ncluster: { maskGrayFailures: false }";
  const delay = "fault: delay, target: router-1, ms: 100, for: 15s";
  assert.ok((await measure([delay], settings)).p90Ms > 200);
  const shifted = await measure([delay, "fault: shift, target: az-1, for: 15s"], settings);
  assert.deepEqual([shifted.p90Ms < 50, shifted.availabilityPercent], [true, 100]);
});

test("traffic never leaves all routers", async () => {
  const shifts = ["az-1", "az-2", "az-3"].map((zone) => `fault: shift, target: ${zone}, for: 4s`);
  assert.equal((await measure(shifts)).availabilityPercent, 100);
});

for (const fault of [
  { kind: "delay", ms: 30 },
  { kind: "delay", ms: 300 },
  { kind: "loss", percent: 10 },
]) {
  test(`with ${JSON.stringify(fault)} in a zone, traffic leaves its router once, and returns once`, async () => {
    const cluster = await startFaultyCluster("slow zone", { nodesPerZone: 2 });
    await cluster.load(3000);
    const { end } = cluster.inject({ ...fault, target: "az-2" });
    assert.deepEqual(await watchAvoided(cluster, 45_000), ["", "router-2"]);
    end();
    assert.deepEqual(await watchAvoided(cluster, 25_000), ["router-2", ""]);
  });
}

for (const kind of ["slow-disk", "delay"]) {
  test(`a ${kind} of one node moves no traffic`, async () => {
    const cluster = await startFaultyCluster(kind);
    cluster.inject({ kind, target: "node-1", ms: 100 });
    assert.deepEqual(await watchAvoided(cluster, 15_000), [""]);
    assert.equal(cluster.degraded().length, 1);
  });
}

test("processes that stall at random, as on a busy machine, move no traffic", async () => {
  const cluster = await startFaultyCluster("busy");
  const { time, nodes, routers } = cluster.world;
  const random = createSeededRandom("stalls");
  for (const target of [...nodes.keys(), ...routers.keys()]) {
    for (let atMs = 0; atMs < 40_000; atMs += random.between(50, 600)) {
      time.after(atMs, () => cluster.inject({ kind: "pause", target, forMs: random.between(5, 150) }));
    }
  }
  assert.deepEqual(await watchAvoided(cluster, 40_000), [""]);
});

test("1% packet loss between all zones hardly changes the median of a busy cluster", async () => {
  const losses = ["target: az-1", "target: az-2, from: az-3"].map(
    (sides) => `fault: loss, ${sides}, percent: 1, for: 3s`,
  );
  const { p50Ms } = await measure(losses, "load: { kv: 1000 }");
  assert.ok(p50Ms < 15, `${p50Ms} ms`);
});

test("a zone without power is noticed only by timeouts, and a crashed one at once", async () => {
  const [step, load] = ["fault: kill, target: az-1, for: 5s", "load: { kv: 50 }"];
  const [crash, powerLoss] = [await measure([step], load), await measure([`${step}, silent: true`], load)];
  assert.ok(
    crash.failoverMs < 100 && powerLoss.failoverMs > 400 && powerLoss.failoverMs < 1200,
    `${powerLoss.failoverMs} ms`,
  );
  assert.deepEqual([powerLoss.availabilityPercent, powerLoss.slowestMs < 3000], [100, true]);
});
