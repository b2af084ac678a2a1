// Tests what the status says about zones, quorums, replicas and requests, on a model of three and of six nodes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Fault } from "@azimuth/faults/fault.ts";
import { assessAvailability, type AvailabilityEvidence } from "../src/availability/assess-availability.ts";
import { regionViews } from "../src/regions/region-status.ts";
import { Absences } from "../src/status/absences.ts";
import { isolated, modelStatus, zoneOf, type Damage } from "./model-cluster.ts";

const endpoint = { silence: undefined, checks: 5, failed: 0 };
const routers = ["router-1", "router-2", "router-3"];
const answer = async (damage: Damage, more: Partial<AvailabilityEvidence> = {}) =>
  assessAvailability({ status: await modelStatus(damage), faults: [], endpoint, ...more });
const active = (fault: Fault, processes = routers) => ({
  faults: [{ id: "1", fault, processes, since: 0, until: null }],
});

for (const nodeCount of [3, 6] as const) {
  test(`every set of dead nodes out of ${nodeCount} leaves the quorums that counting gives`, async () => {
    const nodes = Array.from({ length: nodeCount }, (_, index) => `node-${index + 1}`);
    const perZone = nodeCount / 3;
    for (let bits = 0; bits < 2 ** nodeCount; bits++) {
      const down = nodes.filter((_, index) => bits & (1 << index));
      const [a = 0, b = 0, c = 0] = ["az-1", "az-2", "az-3"].map(
        (zone) => perZone - down.filter((node) => zoneOf(node) === zone).length,
      );
      const withQuorum = perZone * (a * b + a * c + b * c) - 2 * a * b * c;
      const { partitions } = await modelStatus({ nodeCount, down });
      assert.deepEqual(
        [
          partitions.length,
          partitions.filter(({ quorum }) => quorum).length,
          partitions.filter(({ impaired }) => !impaired).length,
        ],
        [perZone ** 3, withQuorum, a * b * c],
        down.join(),
      );
      const expected = { 0: "unavailable", [perZone ** 3]: "available" }[withQuorum] ?? "partial";
      assert.equal((await answer({ nodeCount, down })).state, expected, down.join());
    }
  });

  for (const noticed of [{}, { lostMs: 1_000, isIdle: true }]) {
    const when = `with ${nodeCount} nodes, ${noticed.isIdle ? "as soon as the routers notice" : "after a minute"}`;
    test(`only an isolated zone is cut off, and two of them end the quorum, ${when}`, async () => {
      for (const zone of ["az-1", "az-2", "az-3"]) {
        const damage = { nodeCount, ...noticed, broken: isolated(zone) };
        const status = await modelStatus(damage);
        assert.deepEqual(
          status.zones.filter(({ state }) => state !== "up").map(({ name, state }) => [name, state]),
          [[zone, "cut off"]],
        );
        for (const process of [...status.nodes, ...status.routers])
          assert.equal(process.cutOffFrom.length, process.zone === zone ? 2 : 0);
        for (const { impaired = [] } of status.partitions)
          assert.deepEqual(
            impaired.map(({ node }) => zoneOf(node)),
            [zone],
          );
        assert.equal((await answer(damage)).state, "available");
      }
      const { sentence } = await answer({ nodeCount, ...noticed, broken: [...isolated("az-1"), ...isolated("az-2")] });
      assert.match(sentence, /^Writes and consistent reads fail: .* no quorum\.$/);
    });

    test(`one broken link cuts off no zone and no replica, ${when}`, async () => {
      const { zones, partitions } = await modelStatus({ nodeCount, ...noticed, broken: [["az-1", "az-2"]] });
      assert.deepEqual(
        zones.map(({ state, cutOffFrom }) => [state, ...cutOffFrom]),
        [["degraded", "az-2"], ["degraded", "az-1"], ["up"]],
      );
      assert.ok(partitions.every(({ quorum, impaired }) => quorum && impaired === undefined));
    });
  }
}

test("nodes that only the console cannot reach keep their replicas and their leaderships", async () => {
  const { zones, partitions } = await modelStatus({ nodeCount: 3, hidden: ["node-1", "node-2"] });
  assert.deepEqual(
    zones.map(({ state }) => state),
    ["degraded", "degraded", "up"],
  );
  assert.deepEqual(
    partitions.map(({ leader, quorum, impaired }) => [leader, quorum, impaired]),
    [["node-1", true, undefined]],
  );
});

test("a dead router fails requests only if it is an endpoint, and a dead balancer fails all", async () => {
  assert.equal((await answer({ down: ["router-1"] })).state, "available");
  assert.match((await answer({ down: ["router-1"] }, { endpoint: undefined })).sentence, /^Requests to router-1 fail/);
  const silent = { endpoint: { silence: "ECONNREFUSED", checks: 5, failed: 5 } };
  assert.equal((await answer({}, silent)).sentence, "Requests fail: the endpoint does not respond (ECONNREFUSED).");
  assert.equal((await answer({ down: routers }, silent)).sentence, "Requests fail: no router responds.");
});

test("an injected fault counts without any traffic, as far as it selects requests", async () => {
  const errors = { kind: "responses", effect: "InternalServerError" } as const;
  const succeeding = { succeeded: 5, failed: 0, error: "", hasJustSucceeded: true };
  for (const [evidence, state] of [
    [active(errors), "unavailable"],
    [active(errors, ["router-2"]), "partial"],
    [active({ ...errors, percent: 10 }), "partial"],
    [active({ ...errors, table: "Things" }), "partial"],
    [active({ ...errors, nth: 1 }), "unknown"],
    [active({ ...errors, times: 3 }), "unknown"],
    [{ ...active({ ...errors, times: 3 }), traffic: succeeding }, "available"],
    [active({ ...errors, effect: "late", ms: 50 }), "delayed"],
    [active({ kind: "endpoint", effect: "silent" }), "unavailable"],
    [active({ kind: "slow-disk", target: "az-1", ms: 9_000 }, ["node-1", "node-4"]), "available"],
    [active({ kind: "slow-disk", target: "two", ms: 9_000 }, ["node-1", "node-2"]), "partial"],
  ] as const)
    assert.equal((await answer({}, evidence)).state, state, JSON.stringify(evidence));
});

test("requests wait for an election, and fail if it stalls", async () => {
  const whole = await modelStatus({ nodeCount: 3 });
  const status = { ...whole, partitions: whole.partitions.map((partition) => ({ ...partition, leader: null })) };
  assert.equal((await answer({}, { status })).state, "delayed");
  assert.equal((await answer({}, { status, stalled: new Set([1]) })).state, "unavailable");
});

test("failures of real requests count although nothing explains them", async () => {
  const traffic = { succeeded: 7, failed: 3, error: "ThrottlingException", hasJustSucceeded: true };
  const { sentence } = await answer({}, { traffic });
  assert.equal(sentence, "Some requests fail: 3 of 10 in the last 10 s got ThrottlingException.");
});

test("requests that succeed slowly are not only said to succeed", async () => {
  const traffic = { succeeded: 100, failed: 0, error: "", hasJustSucceeded: true, slowItems: { all: 90, slow: 14 } };
  assert.deepEqual(await answer({}, { traffic }), {
    state: "available",
    isSlow: true,
    sentence: "Requests succeed, but 14 of 90 for a single item in the last 10 s took over 500 ms.",
  });
});

test("a delay of some responses, or a partial batch, is no delay of all responses", async () => {
  const late = { kind: "responses", effect: "late", ms: 50 } as const;
  assert.match((await answer({}, active(late))).sentence, /^Responses are delayed/);
  assert.match((await answer({}, active({ ...late, percent: 5 }))).sentence, /^Some responses are delayed/);
  assert.match((await answer({}, active({ kind: "responses", effect: "partial" }))).sentence, /^Some batches/);
});

test("transactions need the ledger's quorum, and the reads of a global index need only a replica", async () => {
  const whole = await modelStatus({ nodeCount: 3 });
  const withLost = async (table: string, more: object = {}) => {
    const lost = { ...whole.partitions[0]!, group: 9, table, quorum: false, leader: null, ...more };
    return (await answer({}, { status: { ...whole, partitions: [...whole.partitions, lost] } })).sentence;
  };
  assert.match(await withLost("$transactions"), /^Some transactions fail/);
  assert.equal(await withLost("Things/ByName"), "Requests succeed.");
  assert.match(await withLost("Things/ByName", { replicas: [] }), /^Some reads of global indexes fail/);
});

test("a strongly consistent global table fails in a region that replicates with no other voter", async () => {
  const [whole, dead] = [await modelStatus({}), await modelStatus({ down: routers })];
  const global = { name: "Things", replicas: [{ region: "a" }, { region: "b" }], witnesses: [{ region: "c" }] };
  const sentenceOf = async ({ consistency = "STRONG", cutFromA = "", down = "" }, pause?: object) => {
    const views = regionViews(
      ["a", "b", "c"].map((name) => {
        const tables = [
          { name: name === "c" ? "$witness-1" : "Things", global: { ...global, consistency, region: name } },
        ];
        const links = ["b", "c"].map((region) => ({
          region,
          isCut: name === "a" && cutFromA.includes(region),
          faults: [],
        }));
        return {
          ...(down.includes(name) ? dead : whole),
          name,
          endpoint: "",
          backlogs: [],
          routerBodies: [{ tables, links }],
        };
      }),
    );
    const faults = pause && active({ kind: "pause-replication", ...pause });
    return (await answer({}, { status: { ...whole, ...views }, endpoint: undefined, ...faults })).sentence;
  };
  const failure =
    "writes and consistent reads fail in a: the strongly consistent table Things has no quorum of regions.";
  assert.equal(await sentenceOf({ cutFromA: "bc" }), `Some ${failure}`);
  assert.equal(await sentenceOf({}, { target: "a" }), `Some ${failure}`);
  assert.equal(await sentenceOf({ down: "bc" }), `Requests fail in b and c: no router responds; some ${failure}`);
  for (const sentence of await Promise.all([
    sentenceOf({ cutFromA: "b" }),
    sentenceOf({ cutFromA: "bc", consistency: "EVENTUAL" }),
    sentenceOf({}, { target: "c" }),
    sentenceOf({}, { target: "a", table: "Others" }),
  ]))
    assert.equal(sentence, "Requests succeed.");
});

test("a dead node beside an isolated zone makes no process of another zone cut off", async () => {
  for (const node of ["node-1", "node-3", "node-4", "node-6"]) {
    const status = await modelStatus({ broken: isolated("az-2"), down: [node] });
    const cut = [...status.nodes, ...status.routers].filter(({ cutOffFrom }) => cutOffFrom.length > 0);
    assert.deepEqual(
      cut.map(({ name }) => name),
      ["node-2", "node-5", "router-2"],
      node,
    );
  }
});

test("a node that has returned is cut off only if its absence does not explain its lost connections", async () => {
  // node-5 is down from second 20 to second 30.
  const isCutOff = async ({ lostAt, at }: { lostAt: number; at: number }) => {
    const absences = new Absences();
    for (let time = 0; time < at; time += 2_000) {
      await modelStatus({ at: time, down: time >= 20_000 && time < 30_000 ? ["node-5"] : [] }, absences);
    }
    const { nodes } = await modelStatus({ at, broken: isolated("node-5"), lostMs: at - lostAt }, absences);
    return nodes.some(({ cutOffFrom }) => cutOffFrom.length > 0);
  };
  for (const [lostAt, at, expected] of [
    [20_000, 30_000, false],
    [33_000, 40_000, false],
    [20_000, 46_000, true],
    [10_000, 32_000, true],
    [38_000, 40_000, true],
  ] as const)
    assert.equal(await isCutOff({ lostAt, at }), expected, `lost at ${lostAt}, seen at ${at}`);
});

async function shownCuts(damage: Damage) {
  const { nodes, routers, brokenLinks = [] } = await modelStatus({ nodeCount: 3, ...damage });
  const cut = [...nodes, ...routers].filter(({ cutOffFrom }) => cutOffFrom.length > 0);
  return [cut.map(({ name }) => name), brokenLinks.length];
}

test("connections that were lost while an end could not run are no cut, until they outlast that time", async () => {
  const broken = isolated("node-2");
  assert.deepEqual(await shownCuts({ broken, lostMs: 4_000, pausedMs: { "node-2": 7_000 } }), [[], 0]);
  assert.deepEqual(await shownCuts({ broken, lostMs: 22_000, pausedMs: { "node-2": 25_000 } }), [[], 0]);
  assert.deepEqual(await shownCuts({ broken, lostMs: 7_000, pausedMs: { "node-2": 7_000 } }), [["node-2"], 4]);
  assert.deepEqual(await shownCuts({ broken, lostMs: 0 }), [["node-2"], 4]);
  // A slow process elsewhere hides only its own connection.
  assert.deepEqual(await shownCuts({ broken, lostMs: 0, pausedMs: { "router-1": 7_000 } }), [["node-2"], 3]);
});

test("after a heal, connections that are still reopening cut nothing off, not even partly", async () => {
  const broken = [["node-2", "node-1"]] as const;
  const cut = [["node-1", "node-2"], 1];
  assert.deepEqual(await shownCuts({ broken, healedMs: 500 }), [[], 0]);
  assert.deepEqual(await shownCuts({ broken, healedMs: 5_000, pausedMs: { "node-1": 4_000 } }), [[], 0]);
  assert.deepEqual(await shownCuts({ broken, healedMs: 5_000 }), cut);
  assert.deepEqual(await shownCuts({ broken: [["node-2", "router-1"]], healedMs: 500 }), [[], 0]);
});

test("some failed health checks show neither that requests fail nor that they succeed", async () => {
  const traffic = { succeeded: 20, failed: 0, error: "", hasJustSucceeded: true };
  assert.equal((await answer({}, { endpoint: { ...endpoint, failed: 1 } })).state, "unknown");
  assert.equal((await answer({}, { endpoint: { ...endpoint, failed: 2 }, traffic })).state, "unknown");
  assert.equal(
    (await answer({}, { endpoint: { ...endpoint, failed: 2 }, traffic: { ...traffic, failed: 1 } })).state,
    "partial",
  );
});

test("earlier successes in the window do not hide that the endpoint is dead", async () => {
  const traffic = { succeeded: 20, failed: 0, error: "", hasJustSucceeded: false };
  assert.equal(
    (await answer({}, { endpoint: { ...endpoint, silence: "ECONNREFUSED" }, traffic })).state,
    "unavailable",
  );
});

test("a failure of all writes does not hide that consistent reads fail too", async () => {
  const slow = active({ kind: "slow-disk", target: "two", ms: 9_000 }, ["node-1", "node-2", "node-4", "node-5"]);
  assert.match((await answer({}, slow)).sentence, /^Writes fail: .* in time\.$/);
  const { sentence } = await answer({ down: ["node-1", "node-3"] }, slow);
  assert.match(sentence, /^Writes fail: .*; consistent reads fail in the 2 without a reachable leader\.$/);
});

test("while elections stall, every partition without a leader counts", async () => {
  const whole = await modelStatus({});
  const status = { ...whole, partitions: whole.partitions.map((partition) => ({ ...partition, leader: null })) };
  assert.match(
    (await answer({}, { status, stalled: new Set([1, 2]) })).sentence,
    /^Writes and consistent reads fail: 8 of/,
  );
});
