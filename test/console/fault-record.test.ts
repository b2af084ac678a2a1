// Tests the record of faults and the claim on a cluster, from a drill to two host agents with fake processes, on a
// manual clock. The second agent's clock is an hour ahead.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { depsOfCluster, withClaim } from "@azimuth/drills/run/cluster-deps.ts";
import type { DrillDeps } from "@azimuth/drills/run/drill-deps.ts";
import { startDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { createHostAgent } from "@azimuth/host-agent/host-agent.ts";
import { askAgents } from "@azimuth/operator/ask-agents.ts";
import { Claim, claimLeaseMs } from "@azimuth/operator/agents/claim.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { createFakeProcesses, specOf } from "../../services/host-agent/test/fake-processes.ts";

async function setUp() {
  const clock = new ManualClock();
  const changedClock = (changes: Partial<DrillDeps["clock"]>): DrillDeps["clock"] =>
    new Proxy(clock, {
      get: (_, name) => Reflect.get(changes, name) ?? Reflect.get(clock, name).bind(clock),
    });
  const nodeApi = { status: 200, requests: [] as string[] };
  const fetchJson: FetchJson = async (url, { method = "GET", body }) => {
    const { port, pathname: path, host, search } = new URL(url);
    if (path === "/nodes") {
      nodeApi.requests.push(`${host}${search}`);
      return { kind: "reply", status: nodeApi.status, body: {} };
    }
    return {
      kind: "reply",
      status: 200,
      body: {},
      ...(await agents[Number(port) - 1]?.handler({ method, path, headers: {}, body })),
    };
  };
  const agents = [clock, changedClock({ wallNow: () => clock.wallNow() + 3_600_000 })].map((own, at) =>
    createHostAgent(
      { clock: own, log: silentLogger, processes: createFakeProcesses(), fetchJson },
      {
        name: "a",
        run: "1",
        specs: [specOf(`node-${at + 1}`, "az-1", { admin: `node-${at + 1}:9` })],
        stopLimitMs: 100,
        restartDelayMs: 10,
        shutdownOrder: [],
      },
      () => {},
    ),
  );
  for (const agent of agents) await agent.startAll();
  const cluster = { cluster: "test", nodes: [], routers: [], agents: ["agent:1", "agent:2"], timeoutMs: 100 };
  const service = {
    endpoint: "http://cluster",
    region: "us-east-1",
    credentials: { accessKeyId: "a", secretAccessKey: "b" },
  };
  const deps = depsOfCluster(
    { clock, fetchJson, random: createSeededRandom("1"), runCommand: undefined },
    cluster,
    service,
  );
  const post = (path: string, body: object) => askAgents(fetchJson, cluster, { method: "POST", path, body });
  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 50) await turn().then(() => clock.advance(50));
  };
  /** The steps begin at 1,050 ms, and each action is sent at its time. */
  const run = async (
    steps: Drill["steps"],
    ...actions: readonly (readonly [atMs: number, path: string, body: object])[]
  ) => {
    for (const [atMs, path, body] of actions) clock.after(atMs, () => void post(path, body));
    const running = startDrill(deps, {
      name: "a",
      description: "",
      load: undefined,
      steadyMs: 1_000,
      recoveryMs: 9_000,
      steps,
      assertions: [],
    });
    await pass(90_000);
    return { ...(await running.verdict), logged: running.history?.()?.faults ?? [] };
  };
  const ids = async () => (await deps.listFaults()).map(({ id }) => id);
  return { deps, post, pass, run, changedClock, ids, nodeApi };
}

const kill = { atMs: 0, fault: { kind: "kill", target: "az-1", forMs: 10_000 } } as const;
/** The reason of a drill with which nothing has interfered, because this cluster has no router. */
const undisturbed = /^No router returned/;

test("a fault that someone heals has its true duration, and its drill has no verdict", async () => {
  const { faults, outcome, why } = await (await setUp()).run([kill], [3_050, "/heal", {}]);
  assert.deepEqual(
    [outcome, faults.map(({ fault, began, ended }) => [fault, ended - began])],
    ["none", [["az-1 is killed for 2 s", 2_000]]],
  );
  assert.equal(why, 'The fault "az-1 is killed" ended early: someone healed it after 2 s.');
});

test("a fault also ends early if someone starts one of its processes, or replaces it", async () => {
  assert.match(
    (await (await setUp()).run([kill], [3_050, "/start", { target: "node-2" }])).why ?? "",
    /someone started .* after 2 s/,
  );
  assert.match(
    (await (await setUp()).run([kill], [3_050, "/faults", { ...kill.fault, forMs: 1 }])).why ?? "",
    /injected it again/,
  );
});

test("the line of a fault says that a part of it ended early", async () => {
  const started = [3_050, "/start", { target: "node-2" }] as const;
  const verdicts = [
    await (await setUp()).run([kill], started),
    await (await setUp()).run([kill], started, [6_050, "/heal", {}]),
  ];
  assert.deepEqual(
    verdicts.map(({ faults }) => faults[0]?.fault),
    ["az-1 is killed for 10 s, but partly for only 2 s", "az-1 is killed for 5 s, but partly for only 2 s"],
  );
});

test("neither the drill's own steps nor a heal without a fault interfere with it", async () => {
  const restart = { atMs: 2_000, fault: { kind: "restart", target: "node-2" } } as const;
  for (const second of [restart, { ...kill, atMs: 2_000 }, { ...kill, atMs: undefined }]) {
    const { why, faults } = await (await setUp()).run([kill, second], [500, "/heal", {}]);
    assert.match(why ?? "", undisturbed);
    assert.equal(faults.length, 2);
  }
});

test("a drill with steps that does not pass names a fault by hand, even if it repeats a step", async () => {
  const { why } = await (await setUp()).run([kill], [15_000, "/faults", { ...kill.fault, forMs: 100 }]);
  assert.match(why ?? "", /not part of the drill: az-1 is killed/);
});

test("faults by hand have their true times, also if no poll saw them", async () => {
  const { logged, times, why } = await (
    await setUp()
  ).run(
    [],
    [2_200, "/faults", { kind: "pause", target: "node-2", forMs: 300 }],
    [3_300, "/kill", { target: "az-1" }],
    [7_600, "/heal", {}],
  );
  assert.match(why ?? "", undisturbed);
  assert.deepEqual(
    logged.map(({ began, injectedAt = 0, ended }) => [began, injectedAt, ended].map((at) => at - times.began)),
    [
      [2_200, 2_200, 2_500],
      [3_300, 3_300, 7_600],
    ],
  );
});

test("exactly one of two simultaneous claims succeeds, and it lasts with its faults until it is released", async () => {
  const { deps, pass, ids } = await setUp();
  const [first, second] = await Promise.all([Claim.take(deps, "the first"), Claim.take(deps, "the second")]);
  assert.ok(typeof first !== "string");
  assert.match(String(second), /in use by the first/);
  await withClaim(deps, first).inject({ kind: "kill", target: "az-1" });
  await pass(3 * claimLeaseMs);
  assert.deepEqual([await Claim.take(deps, "the third"), await ids()], [second, ["kill az-1"]]);
  await first.release();
  assert.deepEqual([typeof (await Claim.take(deps, "the third")), await ids()], ["object", []]);
});

test("a suspended holder loses its claim and its faults, and does not affect the next one when it continues", async () => {
  const { deps, post, pass, ids, changedClock } = await setUp();
  const claim = (await Claim.take(
    { ...deps, clock: changedClock({ every: () => ({ cancel() {} }) }) },
    "the first",
  )) as Claim;
  const suspended = withClaim(deps, claim);
  await suspended.inject({ kind: "kill", target: "node-1" });
  await post("/pause", { target: "node-2" });
  await pass(claimLeaseMs);
  assert.equal(typeof (await Claim.take(deps, "the second")), "object");
  await suspended.heal();
  assert.match((await suspended.inject(kill.fault)).problems.join(), /has expired.*in use by the second/);
  assert.equal((await suspended.fetchJson(deps.service.endpoint, { timeoutMs: 1 })).kind, "unreachable");
  assert.deepEqual(await ids(), ["pause node-2"]);
});

test("an expired claim continues on a new connection, unless someone else has held the cluster meanwhile", async () => {
  const { deps, pass, changedClock } = await setUp();
  const sendClaim: typeof deps.sendClaim = async (request) =>
    request.isRenewal ? { status: 502, body: {} } : deps.sendClaim(request);
  const claim = (await Claim.take(
    { ...deps, sendClaim, clock: changedClock({ every: () => ({ cancel() {} }) }) },
    "the first",
  )) as Claim;
  await pass(claimLeaseMs);
  assert.equal(await claim.isHeld(), true);
  await pass(claimLeaseMs);
  await ((await Claim.take(deps, "the second")) as Claim).release();
  assert.equal(await claim.isHeld(), false);
});

test("a pause that another step ends has its true duration", async () => {
  const { faults, why } = await (
    await setUp()
  ).run([
    { atMs: 0, fault: { ...kill.fault, kind: "pause" } },
    { ...kill, atMs: 2_000 },
  ]);
  assert.match(why ?? "", undisturbed);
  assert.match(faults[0]?.fault ?? "", /paused for (1\.9|2) s$/);
});

test("a malformed claim is rejected", async () => {
  assert.match((await (await setUp()).post("/claim", { id: "a", holder: 7 })).problems.join(), /A claim needs an "id"/);
});

/** A claim that has drained node-2, and whose process the test can kill. */
async function setUpDrain() {
  const cluster = await setUp();
  let isKilled = false;
  const sendClaim: typeof cluster.deps.sendClaim = async (request) =>
    isKilled ? { status: 502, body: {} } : cluster.deps.sendClaim(request);
  const claim = (await Claim.take({ ...cluster.deps, sendClaim }, "a drill")) as Claim;
  claim.setDrained(["node-2"]);
  await cluster.pass(50);
  return { ...cluster, claim, killHolder: () => void (isKilled = true) };
}

const undoRequest = "node-2:9?name=node-2&action=use";

test("the drain of a killed holder ends with its claim, also if one of its faults kept the node down", async () => {
  const { deps, claim, killHolder, pass, ids, nodeApi } = await setUpDrain();
  await withClaim(deps, claim).inject({ kind: "kill", target: "node-2" });
  await pass(2 * claimLeaseMs);
  assert.deepEqual([nodeApi.requests, await ids()], [[], ["kill node-2"]]);
  killHolder();
  await pass(2 * claimLeaseMs);
  assert.deepEqual([nodeApi.requests, await ids()], [[undoRequest], []]);
});

test("the agents leave a drain that the holder has ended, and those of a holder that releases its claim", async () => {
  const undone = await setUpDrain();
  undone.claim.setDrained([]);
  await undone.pass(50);
  undone.killHolder();
  const released = await setUpDrain();
  released.claim.setDrained(["node-1"]);
  await released.claim.release();
  for (const { pass, nodeApi, deps } of [undone, released]) {
    await pass(claimLeaseMs + 50);
    assert.deepEqual([nodeApi.requests, typeof (await Claim.take(deps, "the next"))], [[], "object"]);
  }
});

test("an agent repeats an undo until it succeeds, a minute has passed, or the next holder drains the node", async () => {
  for (const end of ["success", "time", "next holder"]) {
    const { deps, killHolder, pass, nodeApi } = await setUpDrain();
    nodeApi.status = 503;
    killHolder();
    await pass(claimLeaseMs + 5_000);
    assert.ok(nodeApi.requests.length > 1, end);
    if (end === "success") nodeApi.status = 200;
    if (end === "next holder") ((await Claim.take(deps, "the next")) as Claim).setDrained(["node-2"]);
    await pass(end === "time" ? 60_000 : 2_000);
    nodeApi.requests.length = 0;
    await pass(5_000);
    assert.deepEqual(nodeApi.requests, [], end);
  }
});
