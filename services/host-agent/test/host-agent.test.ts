// Tests the host agent's HTTP interface, with fake processes.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { DeliveredFault } from "@azimuth/faults/active-faults.ts";
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { faultsIn } from "@azimuth/faults/faults-route.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { countIdHeader, type ActedReport, type ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import { createHostAgent, type HostAgentDeps } from "../src/host-agent.ts";
import type { FetchJson, FetchResult } from "@azimuth/operator/http.ts";
import { createFakeProcesses, createManualClock, specOf } from "./fake-processes.ts";

function setUp({
  canPause = true,
  readManifest,
}: Partial<Pick<HostAgentDeps, "readManifest"> & { canPause: boolean }> = {}) {
  const processes = { ...createFakeProcesses(), canPause };
  const clock = createManualClock();
  let ended = false;
  /** The requests to the processes' admin APIs, and their responses other than 200. */
  const asked: string[] = [];
  const answers = new Map<string, () => FetchResult>();
  const fetchJson: FetchJson = async (url, { body }) => {
    const { faults } = (body ?? {}) as { readonly faults?: readonly DeliveredFault[] };
    const told = faults?.map(({ id, peers }) => ` ${id}${peers === undefined ? "" : `: ${peers.join(" ")}`}`);
    asked.push(`${url.replace("http://", "")}${told?.join(",") ?? ""}`);
    return answers.get(url.split("/")[2] as string)?.() ?? { kind: "reply", status: 200, body: {} };
  };
  const specs = [
    specOf("node-1", "az-1", { admin: "one:1" }),
    specOf("node-4", "az-1", { admin: "four:1" }),
    specOf("node-2", "az-2", { admin: "two:1" }),
    specOf("router-1", null, { kind: "request-router" }),
    specOf("console", null, { kind: "console" }),
  ];
  const agent = createHostAgent(
    {
      clock,
      log: silentLogger,
      processes,
      fetchJson,
      ...(readManifest === undefined ? {} : { readManifest }),
    },
    {
      name: "local",
      run: "run-1",
      specs,
      stopLimitMs: 100,
      restartDelayMs: 10,
      shutdownOrder: ["request-router", "storage-node"],
    },
    () => (ended = true),
  );
  const post = (path: string, body: unknown) => agent.handler({ method: "POST", path, headers: {}, body });
  return { agent, processes, clock, post, asked, answers, hasEnded: () => ended };
}

test("killing a zone kills its processes and nothing else", async () => {
  const { agent, post } = setUp();
  await agent.startAll();
  const reply = await post("/kill", { target: "az-1" });
  assert.equal(reply.status, 200);
  assert.deepEqual(
    agent.list().map(({ name, state }) => `${name} ${state}`),
    ["node-1 killed", "node-4 killed", "node-2 running", "router-1 running", "console running"],
  );
});

test("GET /processes returns the run, so that a caller knows which cluster it reached", async () => {
  const { agent } = setUp();
  const reply = await agent.handler({ method: "GET", path: "/processes", headers: {}, body: undefined });
  assert.equal((reply.body as ProcessesReply).run, "run-1");
});

test("a system that cannot pause processes rejects the command and changes no state", async () => {
  const { agent, post } = setUp({ canPause: false });
  await agent.startAll();
  const reply = await post("/pause", { target: "node-1" });
  assert.equal(reply.status, 501);
  assert.match((reply.body as { error: string }).error, /cannot pause a process/);
  assert.ok(agent.list().every(({ state }) => state === "running"));
});

test("bad commands get a status and a message", async () => {
  const { agent, post } = setUp();
  await agent.startAll();
  for (const [path, body, status] of [
    ["/kill", { target: "node-9" }, 404],
    ["/kill", {}, 400],
    ["/kill", null, 400],
    ["/kill", { target: 7 }, 400],
    ["/explode", { target: "node-1" }, 404],
  ] as const) {
    const reply = await post(path, body);
    assert.equal(reply.status, status, path);
    assert.match((reply.body as { error: string }).error, /\.$/);
  }
  assert.ok(agent.list().every(({ state }) => state === "running"));
});

test("a shutdown stops routers before nodes and then ends the agent", async () => {
  const { agent, post, processes, clock, hasEnded } = setUp();
  await agent.startAll();
  await post("/shutdown", undefined);
  assert.deepEqual(
    processes.signals.map(({ name }) => name),
    ["router-1", "node-1", "node-4", "node-2", "console"],
  );
  assert.ok(processes.signals.every(({ signal }) => signal === "SIGTERM"));
  clock.fire();
  assert.ok(hasEnded());
});

const cutFromOf = (reply: { readonly body: unknown }) =>
  Object.fromEntries((reply.body as ProcessesReply).processes.map(({ name, cutFrom }) => [name, cutFrom]));

test("a cut is delivered to running processes, passed to those that are started later, and ends with a heal", async () => {
  const { agent, post, processes, asked } = setUp();
  await agent.startAll();
  const cut = await post("/cut", { target: "az-1", from: ["node-2", "router-1"] });
  assert.deepEqual(cutFromOf(cut), { "node-1": ["node-2", "router-1"], "node-4": ["node-2", "router-1"] });
  assert.deepEqual(cutFromOf(await post("/cut", { target: "az-1", from: ["node-2", "router-1"] })), cutFromOf(cut));
  const told = ["one:1/faults cut az-1: node-2 router-1", "four:1/faults cut az-1: node-2 router-1"];
  assert.deepEqual(asked, [...told, ...told]);
  await post("/kill", { target: "node-1" });
  await post("/restart", { target: "node-1" });
  const told1 = faultsIn(processes.environments.get("node-1")?.["AZIMUTH_FAULTS"] ?? "");
  assert.deepEqual(
    told1.map(({ peers }) => peers),
    [["node-2", "router-1"]],
  );
  assert.equal(processes.environments.get("node-2")?.["AZIMUTH_FAULTS"], "");
  const less = await post("/heal", { target: "node-1", from: ["node-2"] });
  assert.deepEqual(cutFromOf(less), { "node-1": ["router-1"] });
  assert.deepEqual(cutFromOf(await post("/heal", { target: "az-1" })), { "node-1": [], "node-4": [] });
  assert.deepEqual(asked.slice(-2), ["one:1/faults", "four:1/faults"]);
  assert.equal((await post("/cut", { target: "console", from: ["node-1"] })).status, 404);
});

test("a command reports which processes it left as they were", async () => {
  const { agent, post } = setUp();
  await agent.startAll();
  const changedBy = async (action: string, target: string, from?: readonly string[]) => {
    const { processes } = (await post(`/${action}`, { target, from })).body as {
      readonly processes: readonly ActedReport[];
    };
    return processes.filter(({ changed }) => changed).map(({ name }) => name);
  };
  assert.deepEqual(await changedBy("heal", "az-1"), []);
  assert.deepEqual(await changedBy("cut", "node-1", ["node-2"]), ["node-1"]);
  assert.deepEqual(await changedBy("cut", "az-1", ["node-2"]), ["node-4"]);
  assert.deepEqual(await changedBy("heal", "az-1", ["router-1"]), []);
  assert.deepEqual(await changedBy("heal", "az-1"), ["node-1", "node-4"]);
  assert.deepEqual(await changedBy("resume", "node-1"), []);
  assert.deepEqual(await changedBy("pause", "node-1"), ["node-1"]);
  assert.deepEqual(await changedBy("kill", "az-1"), ["node-1", "node-4"]);
  assert.deepEqual(await changedBy("kill", "az-1"), []);
  assert.deepEqual(await changedBy("restart", "node-2"), ["node-2"]);
});

test("a hung process receives only the latest cut when it responds again", async () => {
  const { agent, post, clock, asked, answers } = setUp();
  await agent.startAll();
  answers.set("one:1", () => ({ kind: "unreachable", reason: "no answer" }));
  await post("/cut", { target: "node-1", from: ["node-2"] });
  await post("/heal", { target: "node-1" });
  answers.clear();
  asked.length = 0;
  clock.fire();
  await Promise.resolve();
  assert.deepEqual(asked, ["one:1/faults"]);
  assert.equal(clock.waiting, 0);
});

test("a cut without a list of peer names is rejected", async () => {
  const { agent, post } = setUp();
  await agent.startAll();
  for (const body of [{ target: "node-1" }, { target: "node-1", from: "node-2" }, { target: "node-1", from: [7] }]) {
    assert.equal((await post("/cut", body)).status, 400);
  }
  assert.equal((await post("/heal", { target: "node-9" })).status, 404);
});

test("a restart returns when the process responds, or has exited, with its last error line", async () => {
  const { agent, post, processes, clock, asked, answers } = setUp();
  await agent.startAll();
  answers.set("one:1", () => ({ kind: "reply", status: 404, body: "another program has the port" }));
  const reply = post("/restart", { target: "node-1" });
  while (!asked.includes("one:1/health") || clock.waiting === 0) await Promise.resolve();
  processes.end("node-1", { code: 64, signal: null, lastErrorLine: "storage-node: --zone is missing" });
  clock.fire();
  const [report] = ((await reply).body as ProcessesReply).processes;
  assert.deepEqual([report?.state, report?.lastExit], ["exited", "code 64"]);
  assert.equal(report?.lastWords, "storage-node: --zone is missing");
});

const faultsOf = ({ body }: { readonly body: unknown }) =>
  (body as { readonly faults: readonly CurrentFault[] }).faults.map(
    ({ id, processes }) => `${id}: ${processes.join(" ")}`,
  );

test("a fault is listed while it lasts and ends at its time: the killed process runs again", async () => {
  const { agent, post, clock, asked } = setUp();
  await agent.startAll();
  const get = () => agent.handler({ method: "GET", path: "/faults", headers: {}, body: undefined });
  const killed = await post("/faults", { kind: "kill", target: "az-1", forMs: 5_000 });
  const [fault] = (killed.body as { readonly faults: readonly CurrentFault[] }).faults;
  assert.deepEqual(
    [fault?.processes, (fault?.until ?? 0) >= (fault?.since ?? 0) + 5_000],
    [["node-1", "node-4"], true],
  );
  await post("/faults", { kind: "slow-disk", target: "node-2", ms: 50, forMs: 5_000 });
  assert.deepEqual(faultsOf(await get()), ["kill az-1: node-1 node-4", "slow-disk node-2: node-2"]);
  clock.fire();
  while (agent.list().some(({ state }) => state !== "running")) await Promise.resolve();
  assert.deepEqual(faultsOf(await get()), []);
  assert.ok(asked.includes("two:1/faults slow-disk node-2"));
  assert.equal(asked.filter((line) => line.startsWith("two:1")).at(-1), "two:1/faults");
});

test("a command that starts a process again ends the fault that had killed it, and its time-out does nothing more", async () => {
  const { agent, post, clock } = setUp();
  await agent.startAll();
  await post("/faults", { kind: "kill", target: "node-1", forMs: 5_000 });
  await post("/restart", { target: "node-1" });
  assert.deepEqual(faultsOf(await agent.handler({ method: "GET", path: "/faults", headers: {}, body: undefined })), []);
  await post("/kill", { target: "node-1" });
  clock.fire();
  assert.equal(agent.list().find(({ name }) => name === "node-1")?.state, "killed");
});

test("a heal without a target ends every fault and starts all processes; with an id it ends one", async () => {
  const { agent, post, asked } = setUp();
  await agent.startAll();
  await post("/kill", { target: "node-1" });
  await post("/faults", { kind: "pause", target: "node-4" });
  await post("/faults", { kind: "delay", target: "node-2", ms: 10, peers: ["router-1"] });
  assert.deepEqual(faultsOf(await post("/heal", { id: "pause node-4" })), ["pause node-4: node-4"]);
  assert.equal(agent.list().find(({ name }) => name === "node-4")?.state, "running");
  const healed = await post("/heal", {});
  assert.deepEqual(faultsOf(healed), ["kill node-1: node-1", "delay node-2: node-2"]);
  assert.ok(agent.list().every(({ state }) => state === "running"));
  assert.equal(asked.filter((line) => line.startsWith("two:1")).at(-1), "two:1/faults");
});

test("an invalid fault is rejected with one sentence", async () => {
  const { post } = setUp();
  for (const [body, status] of [
    [{ kind: "earthquake", target: "az-1" }, 400],
    [undefined, 400],
    [{ kind: "kill", target: "node-9" }, 404],
    [{ kind: "delay", target: "node-1", ms: 5 }, 400],
    [{ kind: "kill", target: "node-1", processes: "node-1" }, 400],
    [{ kind: "full-disk", target: "console" }, 404],
  ] as const) {
    const reply = await post("/faults", body);
    assert.equal(reply.status, status, JSON.stringify(body));
    assert.match((reply.body as { error: string }).error, /^[^\n]+\.$/);
  }
});

test("a changed manifest starts added processes and stops removed ones, even faulty ones; the others keep running", async () => {
  let run = "run-2";
  const specs = [
    specOf("node-1", "az-1", { admin: "one:1" }),
    specOf("node-7", "az-2", { admin: "seven:1" }),
    specOf("router-1", null, { kind: "request-router" }),
    specOf("console", null, { kind: "console" }),
  ];
  const { agent, post, processes } = setUp({ readManifest: () => ({ run, processes: specs }) });
  await agent.startAll();
  await post("/faults", { kind: "delay", target: "az-2", ms: 5 });
  await post("/kill", { target: "node-4" });
  assert.equal((await post("/reload", {})).status, 409, "another start's manifest");
  run = "run-1";
  assert.equal((await post("/reload", {})).status, 200);
  assert.deepEqual(
    agent.list().map(({ name, state, starts }) => `${name} ${state} ${starts}`),
    ["node-1 running 1", "router-1 running 1", "console running 1", "node-7 running 1"],
  );
  assert.deepEqual(
    processes.signals.filter(({ signal }) => signal === "SIGTERM").map(({ name }) => name),
    ["node-2"],
  );
  const { body } = await agent.handler({ method: "GET", path: "/faults", headers: {}, body: undefined });
  assert.deepEqual(body, { faults: [], endedCount: 1 });
  assert.equal((await post("/kill", { target: "az-2" })).status, 200);
});

test("an agent without a manifest has nothing to read again", async () => {
  const { post } = setUp();
  assert.equal((await post("/reload", {})).status, 409);
});

test("ended faults are remembered, whether they timed out, were ended by a command, or were restarts", async () => {
  const { agent, post, clock } = setUp();
  await agent.startAll();
  await post("/faults", { kind: "slow-disk", target: "node-2", ms: 50, forMs: 5_000 });
  clock.fire();
  await post("/kill", { target: "az-1" });
  await post("/start", { target: "az-1" });
  await post("/restart", { target: "node-2" });
  assert.deepEqual(
    faultsOf(await agent.handler({ method: "GET", path: "/faults/ended", headers: {}, body: undefined })),
    ["slow-disk node-2: node-2", "kill az-1: node-1 node-4", "restart node-2: node-2"],
  );
});

test("a wipe deletes data only while a node is down, and starts the node unless something keeps it down", async () => {
  const { agent, post, clock } = setUp();
  const states = () =>
    agent
      .list()
      .slice(0, 3)
      .map(({ state, starts }) => `${state} ${starts}`);
  await agent.startAll();
  await post("/kill", { target: "node-4" });
  const { damage } = (await post("/faults", { kind: "wipe", target: "az-1" })).body as {
    damage: { sentence: string }[];
  };
  assert.deepEqual(
    damage.map(({ sentence }) => sentence),
    ["node-1: everything is damaged while down.", "node-4: everything is damaged while down."],
  );
  assert.deepEqual(states(), ["running 2", "killed 1", "running 1"]);
  await post("/faults", { kind: "wipe", target: "node-2", forMs: 1000 });
  assert.deepEqual(states(), ["running 2", "killed 1", "killed 1"]);
  clock.fire();
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(states(), ["running 2", "killed 1", "running 2"]);
});

for (const ending of ["/heal", "/start", "/restart", "/shutdown"]) {
  test(`a process without power stays frozen until ${ending} kills it, and never runs again`, async () => {
    const { agent, processes, post } = setUp();
    await agent.startAll();
    const signals = () => processes.signals.filter(({ name }) => name === "node-1").map(({ signal }) => signal);
    for (let round = 0; round < 2; round++) await post("/faults", { kind: "kill", target: "node-1", silent: true });
    await post("/resume", { target: "node-1" });
    assert.deepEqual([agent.list()[0]?.state, agent.list()[0]?.pid, signals()], ["killed", null, ["SIGSTOP"]]);
    await post(ending, ending === "/heal" ? {} : { target: "node-1" });
    assert.deepEqual(signals(), ["SIGSTOP", "SIGKILL"]);
    assert.deepEqual(
      [agent.list()[0]?.state, agent.list()[0]?.starts],
      ending === "/shutdown" ? ["killed", 1] : ["running", 2],
    );
  });
}

test("on a system that cannot pause, a power loss is a crash and is listed as one", async () => {
  const { agent, processes, post } = setUp({ canPause: false });
  await agent.startAll();
  const { body } = await post("/faults", { kind: "kill", target: "node-1", silent: true });
  assert.deepEqual((body as { faults: CurrentFault[] }).faults[0]?.fault, { kind: "kill", target: "node-1" });
  assert.deepEqual(processes.signals, [{ name: "node-1", signal: "SIGKILL" }]);
});

test("a process gets the id of a fault's count, also after a restart", async () => {
  const { agent, processes, post } = setUp();
  await agent.startAll();
  const body = { kind: "responses", effect: "lost", nth: 2, processes: ["node-1"] };
  await agent.handler({ method: "POST", path: "/faults", headers: { [countIdHeader]: "abc" }, body });
  await post("/restart", { target: "node-1" });
  const given = processes.environments.get("node-1")?.["AZIMUTH_FAULTS"];
  assert.equal(faultsIn(given ?? "")[0]?.countId, "abc");
});

test("a renewal replaces the timer of a lease, and a fault whose lease expires ends alone", async () => {
  const { agent, clock, post } = setUp();
  await agent.startAll();
  await post("/faults", { kind: "pause", target: "node-1", leaseMs: 777 });
  await post("/faults", { kind: "pause", target: "node-2" });
  await post("/faults/renew", {});
  assert.deepEqual([clock.delays, clock.waiting], [[777, 777], 1]);
  clock.fire();
  await new Promise(setImmediate);
  assert.deepEqual(
    agent
      .list()
      .filter(({ state }) => state === "paused")
      .map(({ name }) => name),
    ["node-2"],
  );
  assert.equal((await post("/faults", { kind: "pause", target: "node-1", leaseMs: "1s" })).status, 400);
});

test("held ports are freed for a router that another command starts during a planned restart", async () => {
  const clock = createManualClock();
  const released: unknown[] = [];
  const agent = createHostAgent(
    {
      clock,
      log: silentLogger,
      processes: createFakeProcesses(),
      fetchJson: async () => ({ kind: "reply", status: 503, body: {} }),
      holdPorts: async () => ({ arguments: [], release: async (successor) => void released.push(successor) }),
    },
    {
      name: "local",
      run: "run-1",
      specs: [specOf("router-1", null, { kind: "request-router", admin: "router:1", clientPorts: ["router:2"] })],
      stopLimitMs: 100,
      restartDelayMs: 10,
      shutdownOrder: [],
    },
    () => undefined,
  );
  const restart = (keepsPorts: boolean) =>
    agent.handler({ method: "POST", path: "/restart", headers: {}, body: { target: "router-1", keepsPorts } });
  await agent.startAll();
  void restart(true);
  await new Promise((resolve) => setImmediate(resolve));
  await restart(false);
  clock.fire();
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(released, [undefined]);
});
