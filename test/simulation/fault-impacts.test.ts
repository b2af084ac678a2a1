// Each fault has the impact and the properties that the catalog states. Most statements are tested here in virtual
// time; for those that need real processes or several regions, this file names the test.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { causeOf } from "@azimuth/console/incident/causes.ts";
import { catalogEntries, faultCatalog } from "@azimuth/faults/catalog.ts";
import type { Fault } from "@azimuth/faults/fault.ts";
import { isReplicationFault } from "@azimuth/faults/fault-names.ts";
import { randomClusterKinds, type RandomKind } from "@azimuth/runs/script/client-steps.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import { scenarios, type FaultKind } from "@azimuth/simulation/faults/fault-plan.ts";
import { regionFaultKinds } from "@azimuth/simulation/regions/region-nemesis.ts";
import { percentile, requestKinds, startFaultyCluster, type Sample } from "./faulty-cluster.ts";

type Cluster = Awaited<ReturnType<typeof startFaultyCluster>>;
type Check = (cluster: Cluster) => Promise<void>;

const zones = ["az-1", "az-2", "az-3"];
const Key = { id: { S: "a" } };
const writesIn = (samples: readonly Sample[]) => samples.filter(({ kind }) => kind === "write");

async function call({ world, client }: Cluster, operation: string, input: object) {
  const result = await within(world, 20_000, client.call(operation, { TableName: "things", ...input }), "no response");
  assert.ok(result.kind === "ok");
  return result.body;
}

/** Asserts that all requests succeed, and that the slowest takes a time in this range. */
function assertSlowest(samples: readonly Sample[], fromMs: number, toMs: number): void {
  const ms = percentile(samples, 1);
  assert.ok(samples.every(({ isOk }) => isOk) && ms >= fromMs && ms <= toMs, `the slowest took ${ms} ms`);
}

const failsOver =
  (kind: string, fromMs: number, toMs: number): Check =>
  async (cluster) => {
    const target = cluster.leader();
    cluster.inject({ kind, target });
    assertSlowest(await cluster.load(1500), fromMs, toMs);
    assert.notEqual(cluster.leader(), target);
  };

const isMaskedUnlessTwo =
  (fault: object, slowMs = 200): Check =>
  async (cluster) => {
    cluster.inject({ ...fault, target: cluster.leader() });
    assertSlowest(await cluster.load(6000), slowMs, 5000);
    assertSlowest(await cluster.load(5000), 0, 20);
    cluster.inject({ ...fault, target: cluster.leader() });
    await cluster.load(10_000);
    assert.ok(percentile(writesIn(await cluster.load(5000)), 0.9) >= slowMs);
  };

const expiresEarly =
  (fault: object): Check =>
  async (cluster) => {
    await call(cluster, "UpdateTimeToLive", { TimeToLiveSpecification: { AttributeName: "expires", Enabled: true } });
    await call(cluster, "PutItem", {
      Item: { ...Key, expires: { N: String(Math.floor(cluster.world.wallNow() / 1000) + 30) } },
    });
    await cluster.wait(3000);
    assert.ok((await call(cluster, "GetItem", { Key }))["Item"]);
    for (const target of zones) cluster.inject({ ...fault, target });
    await cluster.wait(20_000);
    assert.equal((await call(cluster, "GetItem", { Key }))["Item"], undefined);
  };

/** For each kind, a check or the beginnings of the names of its tests, by file. */
const checks: Record<keyof typeof faultCatalog, Check | Record<string, string>> = {
  async kill(cluster) {
    const crash = cluster.inject({ kind: "kill", target: cluster.leader() });
    assertSlowest(await cluster.load(1500), 0, 150);
    crash.end();
    await cluster.load(5000);
    cluster.inject({ kind: "kill", target: cluster.leader(), silent: true });
    assertSlowest(await cluster.load(1500), 400, 1200);
  },
  pause: failsOver("pause", 400, 1200),
  cut: failsOver("cut", 400, 1200),
  "failed-sync": failsOver("failed-sync", 0, 150),
  delay: isMaskedUnlessTwo({ kind: "delay", ms: 100 }),
  loss: isMaskedUnlessTwo({ kind: "loss", percent: 10 }, 50),
  "slow-disk": isMaskedUnlessTwo({ kind: "slow-disk", ms: 200 }),
  "clock-jump": expiresEarly({ kind: "clock-jump", ms: 60_000 }),
  "clock-drift": expiresEarly({ kind: "clock-drift", percent: 100 }),
  async "full-disk"(cluster) {
    const first = cluster.leader();
    cluster.inject({ kind: "full-disk", target: first });
    assertSlowest(await cluster.load(3000), 0, 20);
    cluster.inject({ kind: "full-disk", target: first === "node-1" ? "node-2" : "node-1" });
    await cluster.wait(2000);
    assert.ok((await cluster.load(1000)).every(({ kind, isOk }) => isOk === (kind !== "write")));
  },
  async wipe(cluster) {
    await failsOver("wipe", 0, 150)(cluster);
    await cluster.wait(20_000);
    for (const target of ["node-1", "node-2"]) cluster.inject({ kind: "wipe", target });
    await cluster.wait(60_000);
    assert.ok(writesIn(await cluster.load(500)).every(({ isOk }) => !isOk));
  },
  async "stale-reads"(cluster) {
    cluster.inject({ kind: "stale-reads" });
    await cluster.wait(2000);
    await call(cluster, "PutItem", { Item: Key });
    await cluster.wait(200);
    assert.equal((await call(cluster, "GetItem", { Key }))["Item"], undefined);
    assert.deepEqual((await call(cluster, "GetItem", { Key, ConsistentRead: true }))["Item"], Key);
  },
  shift: { "test/simulation/zonal-traffic.test.ts": "without masking a slow zone keeps its traffic" },
  async "pause-masking"(cluster) {
    const leader = cluster.leader()!;
    const { end } = cluster.inject({ kind: "pause-masking" });
    cluster.inject({ kind: "delay", target: leader, ms: 100 });
    await cluster.load(8000);
    assert.deepEqual([cluster.degraded(), cluster.leader()], [[`${leader} slow-network`], leader]);
    end();
    await cluster.load(3000);
    assert.equal(cluster.ledBy(leader), 0);
  },
  stop: { "test/cluster/gray-failures.test.ts": "a leader hands over before a stop or a restart" },
  restart: { "test/cluster/gray-failures.test.ts": "a leader hands over before a stop or a restart" },
  corrupt: {
    "test/cluster/lost-disks.test.ts": "a damaged RocksDB file ends its node once",
    "tools/simulation/test/scrub.test.ts": "a damaged leader stops leading and serving at once",
  },
  responses: { "test/cluster/faults.test.ts": "answers are lost, refused or partial" },
  endpoint: { "services/request-router/test/endpoint-faults.test.ts": "a silent endpoint holds a request" },
  "index-lag": { "test/cluster/faults.test.ts": "an index lags" },
  "pause-replication": {
    "test/simulation/eventual-replication.test.ts": "a backlog survives splits",
    "test/simulation/strong-tables.test.ts": "counts the errors that pause-replication induces",
  },
  "replication-lag": { "test/simulation/eventual-replication.test.ts": "replication-lag holds changes back" },
};

/**
 * The other places that can have a fault, and that need a decision about each: its name in the simulator's own faults
 * and in a random step, and whether an incident can have it. They draw from fixed lists, so that seeds keep their runs.
 */
const uses: Record<keyof typeof faultCatalog, readonly [NemesisKind | null, RandomKind | null, "incident" | null]> = {
  kill: ["kill-node", "kill-node", "incident"],
  pause: ["pause", "pause-node", "incident"],
  stop: [null, null, null],
  restart: ["rolling-restart", null, null],
  cut: ["cut-node", "cut-zone", "incident"],
  delay: ["delay", null, "incident"],
  loss: ["loss", null, "incident"],
  shift: [null, null, null],
  "pause-masking": [null, null, null],
  "slow-disk": ["slow-disk", "slow-disk", "incident"],
  "full-disk": ["full-disk", null, "incident"],
  "failed-sync": ["failed-sync", null, null],
  wipe: ["lose-disk", null, null],
  corrupt: ["corrupt-value", null, null],
  "clock-jump": ["clock-jump", null, null],
  "clock-drift": ["clock-drift", null, null],
  responses: ["lost-responses", "errors", "incident"],
  endpoint: [null, null, "incident"],
  "stale-reads": [null, "stale-reads", null],
  "index-lag": [null, null, null],
  "pause-replication": ["pause-replication", null, null],
  "replication-lag": ["replication-lag", null, null],
};

type NemesisKind = FaultKind | (typeof regionFaultKinds)[number];

test("the simulator, random steps and incidents have the faults that are listed for them", () => {
  const drawn: readonly string[] = [...Object.values(scenarios).flat(), ...regionFaultKinds];
  for (const { name: kind, example, parameters } of catalogEntries) {
    const [ofNemesis, ofRandomStep, ofIncident] = uses[kind as keyof typeof uses];
    assert.ok(ofNemesis === null ? !drawn.includes(kind) : drawn.includes(ofNemesis), `${kind} in the simulator`);
    assert.ok(ofRandomStep !== null || !randomClusterKinds.some((each) => each === kind), `${kind} in a random step`);
    const { effect } = parameters;
    const variants = effect?.type === "choice" ? effect.choices.map(({ name }) => ({ effect: name })) : [{}];
    const hasCause = variants.some((variant) => causeOf({ kind, ...example, ...variant } as Fault) !== undefined);
    assert.equal(hasCause, ofIncident !== null, `${kind} in an incident`);
  }
});

// The replication faults need several regions, and the faults that select requests have a test for each effect.
for (const entry of catalogEntries.filter(({ name, affects }) => !isReplicationFault(name) && affects !== "selected")) {
  const { name: kind, example, affects, delays, outage, eligible } = entry;
  test(`${kind} has the properties that it declares`, async () => {
    const cluster = await startFaultyCluster(kind, { partitionsPerTable: 1 });
    await cluster.load(1000);
    const leader = cluster.leader()!;
    const isOfNodes = eligible === "any" || eligible.includes("storage-node");
    cluster.inject({ kind, ...example, target: isOfNodes ? leader : undefined, from: undefined });
    const samples = await cluster.load(2000);
    const isImpaired = (...kinds: readonly Sample["kind"][]): boolean =>
      samples.some((sample) => kinds.includes(sample.kind) && (!sample.isOk || sample.ms > 30));
    const hasLostLeadership = samples.some(
      (sample) => sample.kind === "write" && sample.isOk && sample.node !== leader,
    );
    if (outage !== null && outage !== "shutdown") assert.ok(hasLostLeadership, "the leader stayed");
    if (delays === "network" || delays === "disk") {
      assert.ok(affects === "reads" ? isImpaired("strong read") : isImpaired("write"), "nothing was slow");
    }
    if (delays === null && outage === null) assert.ok(!isImpaired(...requestKinds));
    if (affects !== "all" && outage === null) {
      const spared = affects === "writes" ? "eventual read" : "write";
      assert.ok(!isImpaired(spared), `a ${spared} was affected`);
    }
  });
}

for (const [kind, check] of Object.entries(checks)) {
  if (typeof check !== "function") continue;
  test(`${kind}: ${faultCatalog[kind as keyof typeof faultCatalog].impact}`, async () => {
    const cluster = await startFaultyCluster(kind, { partitionsPerTable: 1, ttlSweepMs: 1000 });
    await cluster.load(3000);
    await check(cluster);
  });
}

test("the impact of every other kind has a test elsewhere", () => {
  assert.deepEqual(Object.keys(checks).sort(), Object.keys(faultCatalog).sort());
  for (const [file, name] of Object.values(checks).flatMap((check) => Object.entries(check))) {
    assert.ok(
      readFileSync(new URL(`../../${file}`, import.meta.url), "utf8").includes(`test("${name}`),
      `${file}: ${name}`,
    );
  }
});
