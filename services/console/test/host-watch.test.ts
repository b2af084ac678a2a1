// Tests the detection of outside faults on a manual clock, with mock hosts that each have an agent and one process.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { FetchJson, FetchResult } from "@azimuth/operator/http.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { HostWatch } from "../src/host-watch.ts";

interface Host {
  mode: "up" | "refusing" | "silent";
  run: string;
  /** The mode of the process, if it differs from that of the agent. */
  processMode?: Host["mode"];
  /** Members that override those of the agent's response. */
  reply?: object;
}

const nodes = parseMembers("node-1=az-1=node-1:2,node-2=az-2=node-2:2,node-4=az-1=node-4:2");

function setUp(mode: Host["mode"] = "up") {
  const clock = new ManualClock();
  const hosts = new Map(nodes.map(({ name }): [string, Host] => [name, { mode, run: "1" }]));
  const fetchJson: FetchJson = async (url, { timeoutMs }) => {
    const { hostname: name, port } = new URL(url);
    const host = hosts.get(name) as Host;
    const current = (port === "2" ? host.processMode : undefined) ?? host.mode;
    if (current === "refusing") return { kind: "unreachable", reason: "ECONNREFUSED" };
    if (current === "silent") {
      return new Promise(
        (resolve) => void clock.after(timeoutMs, () => resolve({ kind: "unreachable", reason: "timeout" })),
      );
    }
    return {
      kind: "reply",
      status: 200,
      body: { agent: name, run: host.run, processes: [{ name, state: "running" }], ...host.reply },
    };
  };
  const watch = new HostWatch(
    { clock, fetchJson },
    { nodes, routers: [], agents: nodes.map(({ name }) => `${name}:1`), timeoutMs: 2_000 },
  );
  watch.start({ unexpected: (_, error) => assert.fail(String(error)) }, new AbortController().signal);
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 100) {
      clock.advance(100);
      await turn();
    }
  };
  const set = (name: string, changes: Partial<Host>) => Object.assign(hosts.get(name) as Host, changes);
  const seen = () => watch.faults.map(({ sentence, ended, hasRestarted }) => [sentence, ended !== null, hasRestarted]);
  return { clock, watch, pass, set, seen };
}

test("a cluster that starts after its console has no outside fault", async () => {
  const { pass, set, seen } = setUp("silent");
  await pass(10_000);
  for (const { name } of nodes) set(name, { mode: "up", processMode: "refusing" });
  await pass(10_000);
  assert.deepEqual(seen(), []);
});

test("an orderly shutdown lasts from the agent's report until the new process responds", async () => {
  const { clock, watch, pass, set, seen } = setUp();
  await pass(1_000);
  const began = clock.wallNow();
  set("node-2", { reply: { shuttingDownForMs: 100 } });
  await pass(2_000);
  set("node-2", { mode: "refusing", reply: {} });
  await pass(3_000);
  set("node-2", { mode: "up", run: "2", processMode: "refusing" });
  await pass(2_000);
  assert.deepEqual(seen(), [["node-2 was shut down (not injected)", false, true]]);
  set("node-2", { processMode: "up" });
  await pass(500);
  const [{ since, ended } = assert.fail()] = watch.faults;
  assert.ok(Math.abs(since - began) <= 500 && (ended ?? 0) > began + 7_000, `${since - began} ${ended}`);
});

test("a silent zone is one fault, and no other request waits for it", async () => {
  const { watch, pass, set, seen } = setUp();
  await pass(1_000);
  for (const name of ["node-1", "node-4"]) set(name, { mode: "silent" });
  let early: FetchResult | undefined;
  void watch.fetchJson("http://node-1:1/heal", { timeoutMs: 30_000 }).then((result) => (early = result));
  await pass(8_000);
  assert.deepEqual(seen(), [["az-1 stopped responding (not injected)", false, false]]);
  assert.equal(early?.kind, "unreachable");
  assert.equal((await watch.fetchJson("http://node-4:2/status", { timeoutMs: 30_000 })).kind, "unreachable");
  set("node-1", { mode: "up" });
  await pass(8_000);
  const ofZone = ["az-1 stopped responding (not injected)", true, false];
  assert.deepEqual(seen(), [ofZone, ["node-4 stopped responding (not injected)", false, false]]);
  set("node-4", { mode: "up" });
  await pass(3_000);
  assert.deepEqual(seen(), [ofZone, ["node-4 stopped responding (not injected)", true, false]]);
  assert.equal((await watch.fetchJson("http://node-4:2/status", { timeoutMs: 30_000 })).kind, "reply");
});

test("a silent process with a working agent, or the reverse, is no outside fault; a new agent is one", async () => {
  const { pass, set, seen } = setUp();
  await pass(1_000);
  set("node-1", { processMode: "silent" });
  set("node-2", { mode: "silent", processMode: "up" });
  set("node-4", { run: "2" });
  await pass(10_000);
  assert.deepEqual(seen(), [["node-4 was restarted (not injected)", true, true]]);
});

test("a host whose address another host has taken is down", async () => {
  const { pass, set, seen } = setUp();
  await pass(1_000);
  set("node-2", { run: "other", reply: { agent: "node-1", processes: [{ name: "node-1" }] } });
  await pass(3_000);
  assert.deepEqual(seen(), [["node-2 stopped responding (not injected)", false, false]]);
});

test("two hosts that have swapped addresses before their first response are reached once the lookups are current", async () => {
  const { watch, pass, set, seen } = setUp();
  for (const [name, other] of [
    ["node-2", "node-4"],
    ["node-4", "node-2"],
  ] as const) {
    set(name, { run: "other", reply: { agent: other, processes: [{ name: other }] } });
  }
  await pass(500);
  for (const name of ["node-2", "node-4"]) set(name, { run: "1", reply: {} });
  await pass(3_000);
  assert.equal((await watch.fetchJson("http://node-2:1/heal", { timeoutMs: 2_000 })).kind, "reply");
  assert.deepEqual(seen(), []);
});

test("the watch ends at an agent that supervises the console", async () => {
  const { pass, set, seen } = setUp();
  set("node-1", { reply: { processes: [{ name: "console", kind: "console" }] } });
  await pass(1_000);
  set("node-2", { mode: "refusing" });
  await pass(5_000);
  assert.deepEqual(seen(), []);
});

test("a crash is one fault, even if the process is back before the next poll", async () => {
  const { pass, set, seen } = setUp();
  await pass(1_000);
  set("node-2", {
    reply: { processes: [{ name: "node-2", state: "running", lastCrash: { at: 5, signal: "SIGKILL" } }] },
  });
  await pass(5_000);
  assert.deepEqual(seen(), [["node-2 crashed (not injected)", true, false]]);
});

test("a starved container is one fault however often it falls silent, and a busy one is none", async () => {
  const { pass, set, seen } = setUp();
  await pass(1_000);
  for (let round = 1; round <= 4; round++) {
    set("node-2", { mode: "silent" });
    await pass(6_000);
    set("node-2", { mode: "up", reply: { cpu: { cores: 0.015, throttledMs: round * 9_000 } } });
    set("node-1", { reply: { cpu: { cores: 1, throttledMs: round * 9_000 } } });
    await pass(3_000);
  }
  assert.deepEqual(seen(), [["node-2 was starved by its CPU limit (not injected)", false, false]]);
  set("node-2", { reply: {} });
  await pass(1_000);
  assert.deepEqual(
    seen().map(([, hasEnded]) => hasEnded),
    [true],
  );
});

test("the fault that an earlier console has saved ends with a restart if the process is younger", async () => {
  const { watch, pass, set, seen } = setUp("refusing");
  const fault = { cause: "no-response", since: 100, ended: null, hasRestarted: false } as const;
  watch.log.restore(
    ["node-1", "node-2"].map((name) => ({ ...fault, id: name, sentence: name, processes: [name] })),
    150,
  );
  set("node-1", { processMode: "up" });
  await pass(1_000);
  for (const [name, since] of [
    ["node-1", 200],
    ["node-2", 50],
  ] as const) {
    set(name, { mode: "up", reply: { processes: [{ name, state: "running", since }] } });
  }
  await pass(2_000);
  assert.deepEqual(seen(), [
    ["node-1", true, true],
    ["node-2", true, false],
  ]);
});
