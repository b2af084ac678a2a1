// Tests the phases of a drill on a manual clock: when it injects faults, that it always heals, and when there is no
// verdict. The cluster is a mock whose router records one request every 100 ms.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import type { ProgramExit } from "@azimuth/harness/programs/program.ts";
import { depsOfConsole } from "../src/run/cluster-deps.ts";
import type { NodeChange } from "@azimuth/runs/cluster/node-steps.ts";
import type { Drill } from "../src/spec/drill.ts";
import { verdictText } from "../src/report/report-text.ts";
import { type DrillOptions } from "../src/run/timed/run-drill.ts";
import { withSeed } from "../src/run/timed/run-steps.ts";
import { readingOf, tableReport } from "./capacity-readings.ts";
import { cluster, drillOf, kill, metric, service, type MockOptions } from "./mock-cluster.ts";
import { mockOperations, seenOperation, timelineOf } from "./mock-operations.ts";
import { isNodeName } from "../src/judge/examine-traffic.ts";

test("a drill injects faults on schedule, heals when the last fault has ended, and watches on", async () => {
  const { actions, run } = cluster();
  const verdict = await run(
    drillOf({ atMs: 500, fault: kill("az-1", 2_000) }, { atMs: 0, fault: kill("az-2", 1_000) }),
  );
  assert.deepEqual(
    actions.map((action) => action.replace(/^\d+ /, "")),
    ["kill az-2", "kill az-1", "heal", "heal"],
  );
  const { began, faultsBegan, faultsEnded, ended } = verdict.times;
  assert.ok(faultsBegan - began >= 1_000 && faultsEnded - faultsBegan >= 2_500 && ended - faultsEnded >= 2_000);
  assert.equal(verdict.outcome, "passed");
  assert.deepEqual(
    verdict.faults.map(({ fault }) => fault),
    ["az-2 is killed for 1 s", "az-1 is killed for 2 s"],
  );
  const phases = verdict.events.flatMap(({ event }) => (event.kind === "phase" ? event.phase : []));
  assert.deepEqual(phases, ["preparing", "steady", "faults", "recovery", "judging", "done"]);
});

test("a step without a time begins when the one before it has ended", async () => {
  const { actions, run } = cluster();
  await run(drillOf({ atMs: undefined, fault: kill("a", 500) }, { atMs: undefined, fault: kill("b", 500) }));
  const [first = 0, second = 0] = actions.map((action) => Number.parseInt(action, 10));
  assert.ok(second - first >= 500 && second - first < 700, actions.join());
});

test("a drill that is stopped early heals immediately and has no verdict", async () => {
  const { clock, actions, run } = cluster();
  const verdict = await run(drillOf({ atMs: 0, fault: kill("az-1", 60_000) }), { stopAt: 2_000 });
  assert.match(actions.at(-1) ?? "", /^20\d\d heal$/);
  assert.ok(clock.now() < 5_000);
  assert.deepEqual([verdict.outcome, verdict.why], ["none", "The drill was stopped early."]);
});

test("a step that cannot be injected ends the drill without a verdict, and its fault is not announced", async () => {
  const injectionError = "There is no node, router or zone az-9; there are az-1.";
  const { clock, actions, run } = cluster({ injectionError });
  const verdict = await run(
    drillOf({ atMs: 0, fault: kill("az-9", 60_000) }, { atMs: 5_000, fault: kill("az-1", 1_000) }),
  );
  assert.deepEqual([verdict.outcome, verdict.why, verdict.faults], ["none", injectionError, []]);
  const notes = verdict.events.flatMap(({ event }) => (event.kind === "note" ? event.message : []));
  assert.deepEqual(notes, [injectionError]);
  assert.deepEqual(
    actions.map((action) => action.replace(/^\d+ /, "")),
    ["heal", "heal"],
  );
  assert.ok(clock.now() < 5_000);
});

test("a rejected fault is distinguished from a partly injected one", async () => {
  const inject = (body: object) => {
    const fetchJson: FetchJson = async (url) => ({
      kind: "reply",
      status: 200,
      body: url.endsWith("/faults") ? body : { nodes: [], routers: [] },
    });
    const outside = { clock: new ManualClock(), random: createRealRandom(), fetchJson, runCommand: undefined };
    return depsOfConsole(outside, "http://console", service).inject({ kind: "restart", target: "az-1" });
  };
  assert.deepEqual(await inject({ error: "No." }), { hasBegun: false, faults: [], problems: ["No."] });
  assert.equal((await inject({ faults: [], problems: [] })).hasBegun, true);
  assert.equal((await inject({ faults: [{ id: "x" }], problems: ["Half."] })).hasBegun, true);
});

test("a steady state that is already failing ends the drill within seconds, without a fault or a verdict", async () => {
  const { actions, clock, run } = cluster({ error: "InternalServerError" });
  const { outcome, why, stats } = await run({ ...drillOf({ atMs: 0, fault: kill("az-1", 1_000) }), steadyMs: 600_000 });
  assert.deepEqual([stats.before.calls, stats.during.calls, stats.after.calls], [stats.calls, 0, 0]);
  assert.deepEqual(
    [outcome, actions.filter((action) => !action.endsWith("heal")), clock.now() < 6_000],
    ["none", [], true],
  );
  assert.match(why ?? "", /^The machine is overloaded: \d+ of \d+ calls failed before the first fault/);
});

test("a manual drill outlasts a cold start, but not a machine that stays slow", async () => {
  const reasonOf = async (coldUntil: number) =>
    (await cluster({ coldUntil }).run({ ...drillOf(), steadyMs: 3_000 }, { meanwhile: async () => {} })).why;
  assert.equal(await reasonOf(3_000), await reasonOf(0));
  assert.match((await reasonOf(Infinity)) ?? "", /^The machine is overloaded: a quarter of the calls took 6\d\d ms/);
});

test("the calls of a cold start are not the measure of a manual drill's recovery", async () => {
  const drill: Drill = {
    ...drillOf({ atMs: 0, fault: kill("az-1", 2_000) }),
    steadyMs: 3_000,
    recoveryMs: 8_000,
    assertions: [{ kind: "recovery", msMax: 5_000 }],
  };
  const { outcome, stats } = await cluster({ coldUntil: 3_000, slowAt: 7_000 }).run(drill, {
    meanwhile: async () => {},
  });
  assert.deepEqual([outcome, stats.before.longestMs], ["failed", 5]);
});

test("a fault during the second measurement leaves a verdict only after enough healthy calls", async () => {
  const reasonOf = async (coldUntil: number, faultAt: number) => {
    const { clock, others, run } = cluster({ coldUntil });
    const fault = { kind: "cut", target: "az-1" } as const;
    clock.after(faultAt, () =>
      others.push({ id: "cut", fault, processes: ["node-1"], since: clock.wallNow(), until: null }),
    );
    return (await run({ ...drillOf(), steadyMs: 3_000 }, { meanwhile: async () => {} })).why;
  };
  assert.equal(await reasonOf(3_000, 5_500), null);
  assert.match(
    (await reasonOf(3_000, 3_500)) ?? "",
    /^The machine is overloaded: .* before it could be measured again/,
  );
  assert.match((await reasonOf(Infinity, 5_500)) ?? "", /^The machine is overloaded: a quarter of the calls/);
});

test("the capacity of a drill does not include its cold start", async () => {
  const readUsage = async () => readingOf({ "router-1": tableReport(Math.min(2_000, cold.clock.now())) });
  const cold: ReturnType<typeof cluster> = cluster({ coldUntil: 3_000, more: { readUsage } });
  const verdict = await cold.run({ ...drillOf(), steadyMs: 3_000 }, { meanwhile: async () => {} });
  assert.equal(verdict.overCapacity, undefined);
});

test("a command assertion runs beside the application, and again after its end only if it fails", async () => {
  const runWith = async (passesWhile: "running" | "stopped", when?: "running" | "stopped") => {
    const { promise: exit, resolve } = Promise.withResolvers<ProgramExit>();
    const states: string[] = [];
    let state = "running";
    const check = (): number => (states.push(state), state === passesWhile ? 0 : 7);
    const signal = (): void => (
      (state = "stopped"),
      resolve({ code: null, signal: "SIGTERM", stdout: "", output: "" })
    );
    const { run } = cluster({
      startApplication: (command) =>
        command === "app"
          ? { exit, signal }
          : { exit: Promise.resolve({ code: check(), signal: null, stdout: "", output: "" }), signal() {} },
      runCommand: async () => ({ exitCode: check(), output: "" }),
    });
    const { outcome } = await run({
      ...drillOf({ atMs: 0, fault: kill("az-1", 500) }),
      run: "app",
      assertions: [{ kind: "command", command: "curl", ...(when && { when }) }],
    });
    return `${outcome} ${states.join()}`;
  };
  assert.deepEqual(
    [
      await runWith("running"),
      await runWith("stopped"),
      await runWith("stopped", "running"),
      await runWith("running", "stopped"),
    ],
    ["passed running", "passed running,stopped", "failed running", "failed stopped"],
  );
});

test("a verdict says that only DynamoDB calls were measured if the drill ran an application, and names no service", async () => {
  const verdict = await cluster().run(drillOf({ atMs: 0, fault: kill("az-1", 500) }));
  const events = JSON.stringify(verdict.events);
  assert.doesNotMatch(verdictText(verdict, { colour: false }) + events, /service|user|instance|were measured/i);
  const withApplication = { ...verdict, drill: { ...verdict.drill, run: "app" } };
  assert.match(
    verdictText(withApplication, { colour: false }),
    /^\nOnly the application's DynamoDB calls were measured/,
  );
});

test("a drill without a fault has no verdict, unless it fails or is one run of a measurement", async () => {
  const ends = async (drill: Drill, options: DrillOptions = {}, mock: MockOptions = {}) => {
    const { outcome, why, gap, lacksOnlyFault } = await cluster(mock).run(drill, options);
    return [outcome, why ?? gap?.message, lacksOnlyFault];
  };
  const none = ["none", "No fault occurred while requests arrived.", true];
  assert.deepEqual(await ends(drillOf()), none);
  assert.deepEqual(await ends(drillOf(), { meanwhile: async () => {} }), none);
  assert.deepEqual(await ends({ ...drillOf(), isMeasurement: true }), ["passed", undefined, undefined]);
  const failing = { error: "InternalServerError" };
  assert.deepEqual(await ends({ ...drillOf(), steadyMs: 0 }, {}, failing), ["failed", undefined, undefined]);
});

test("a verdict counts the excess over a capacity that a router saw before the fault ended it", async () => {
  const counts = [500, 900, 30];
  const readUsage = async () => readingOf({ "router-1": tableReport(counts.shift() ?? 0) });
  const verdict = await cluster({ more: { readUsage } }).run(drillOf({ atMs: 0, fault: kill("az-1", 500) }));
  assert.equal(verdict.outcome, "passed");
  assert.match(
    verdictText(verdict, { colour: false }),
    /Writes of Things would have been throttled at least 430 times/,
  );
});

test("calls that fail fail the assertion that none does", async () => {
  const verdict = await cluster({ error: "InternalServerError" }).run({ ...drillOf(), steadyMs: 0 });
  assert.equal(verdict.outcome, "failed");
  assert.deepEqual(
    verdict.assertions.map(({ result, actual }) => [result, actual]),
    [["failed", "100%"]],
  );
});

test("without a request there is no verdict", async () => {
  const { outcome, why } = await cluster({ isUsed: false }).run(drillOf());
  assert.equal(outcome, "none");
  assert.match(why ?? "", /No request arrived during the drill/);
});

test("what somebody else breaks meanwhile is in the verdict, too", async () => {
  const { clock, others, run } = cluster();
  const byHand = () =>
    new Promise<void>(
      (resolve) =>
        void clock.after(3_000, () => {
          others.push({
            id: "cut az-1",
            fault: { kind: "cut", target: "az-1" },
            processes: ["node-1"],
            since: clock.wallNow(),
            until: null,
          });
          clock.after(2_000, resolve);
        }),
    );
  const verdict = await run(drillOf(), { meanwhile: byHand });
  assert.deepEqual(
    verdict.faults.map(({ fault }) => fault),
    ["az-1 is cut off from the others"],
  );
  assert.ok(verdict.times.faultsEnded - verdict.times.faultsBegan >= 1_900, "counted from the first fault");
});

test("a drill passes despite an earlier fault unless that hides its step, and does not fail with one", async () => {
  const runWith = (fault: CurrentFault["fault"], process: string, options?: MockOptions) => {
    const { clock, others, run } = cluster(options);
    others.push({ id: "earlier", fault, processes: [process], since: clock.wallNow() - 5_000, until: null });
    return run(drillOf({ atMs: 0, fault: kill("az-1", 2_000) }));
  };
  const { outcome, faults } = await runWith({ kind: "kill", target: "node-2" }, "node-2");
  assert.deepEqual(
    [outcome, faults.map(({ fault }) => fault)],
    ["passed", ["node-2 is killed", "az-1 is killed for 2 s"]],
  );
  for (const verdict of [
    await runWith({ kind: "kill", target: "node-2" }, "node-2", { cutOffAt: 2_000 }),
    await runWith({ kind: "kill", target: "node-1" }, "node-1"),
    await runWith({ kind: "shift", target: "az-1" }, "router-1"),
  ])
    assert.match(`${verdict.outcome}: ${verdict.why}`, /^none: Someone else injected a fault[^.]*\.$/);
});

test("the verdict waits for a router or a table that responds late", async () => {
  const lateMs = 12_000;
  const { run } = cluster({
    isMuteAt: (ms) => ms > 2_000 && ms < lateMs,
    failsAt: (ms, operation) => ms < lateMs + 5_000 && operation !== "GetItem",
  });
  const verdict = await run(drillOf());
  assert.deepEqual(verdict.notes, []);
  assert.ok(verdict.stats.calls >= 28, `${verdict.stats.calls} calls in three seconds`);
  assert.deepEqual(
    verdict.guarantees.map(({ result }) => result),
    ["held"],
  );
});

test("a verdict notes what it could not check", async () => {
  const mute = await cluster({ isMuteAt: (ms) => ms > 2_000 }).run(drillOf());
  assert.match(mute.notes.join(), /router-1 did not respond at the end, so the last requests there are missing/);
  const unread = await cluster({ failsAt: (_ms, operation) => operation === "GetItem" }).run(drillOf());
  assert.match(
    unread.notes.join(),
    /^1 of 1 written items could not be read back \(InternalServerError: \), so the loss/,
  );
  const unknown = await cluster({ failsAt: (_ms, operation) => operation === "DescribeTable" }).run(drillOf());
  assert.match(
    unknown.notes.join(),
    /^The table Things could not be described \(InternalServerError: \), so its requests/,
  );
});

test("a verdict notes the calls that were rejected as invalid, which do not count as failed", async () => {
  const { stats, notes } = await cluster({ error: "ValidationException" }).run(drillOf());
  assert.equal(stats.failed, 0);
  assert.match(notes.join(), /^The database rejected (\d+) of \1 calls with ValidationException \(UpdateItem\)/);
});

test("while no router runs, the tables that are in use are unavailable", async () => {
  const { run } = cluster({ isGoneAt: (ms) => ms > 2_000 && ms < 8_000, runAt: (ms) => (ms < 8_000 ? "1" : "2") });
  const { stats, notes } = await run(drillOf({ atMs: 0, fault: kill("az-1", 10_000) }));
  const [outage] = stats.outages;
  assert.ok(outage?.table === "Things" && outage.ms > 5_000 && outage.ms < 8_000, `out for ${outage?.ms} ms`);
  assert.match(notes.join(), /^No router ran for [67](\.\d)? s: requests sent in that time are not counted/);
});

test("a router that restarted is asked again to record bodies", async () => {
  const { asked, run } = cluster({ runAt: (ms) => (ms < 2_000 ? "1" : "2") });
  const { notes } = await run(drillOf());
  assert.match(notes.join(), /^The request log of router-1 has a gap that no fault explains/);
  const [first, second, ...more] = asked;
  assert.equal(first, 0);
  assert.ok(second !== undefined && second >= 2_000 && second < 3_000 && more.length === 0, asked.join());
});

test("the note on a router's restart says whether the drill caused it, and what the result leaves out", async () => {
  const notesOf = async (processes: readonly string[], restartMs: number) => {
    const { run } = cluster({ processes, runAt: (ms) => (ms < restartMs ? "1" : "2") });
    return (await run({ ...drillOf({ atMs: 0, fault: kill("az-1", 2_000) }), recoveryMs: 8_000 })).notes.join();
  };
  assert.match(
    await notesOf(["router-1"], 3_000),
    /^The drill itself took router-1 down, which is not a failure\..*leaves out/,
  );
  assert.match(await notesOf(["router-2"], 3_000), /^The request log of router-1 has a gap that no fault explains/);
  assert.match(await notesOf(["router-1"], 9_000), /^The request log of router-1 has a gap that no fault explains/);
});

test("a router that is too busy to return its log does not count as down", async () => {
  const { notes } = await cluster({ isMuteAt: (ms) => ms > 2_000 && ms < 8_000 }).run(drillOf());
  assert.deepEqual(notes, []);
});

const timeLimits: Drill["assertions"] = [
  { kind: "outage", msMax: 5_000 },
  { kind: "recovery", msMax: 5_000 },
];

test("an application that dies of a call in the first fault fails outage and recovery", async () => {
  const verdict = await cluster({ cutOffAt: 1_200, diesAt: 1_200 }).run({
    ...drillOf({ atMs: 0, fault: kill("az-1", 2_000) }),
    assertions: timeLimits,
  });
  assert.equal(verdict.outcome, "failed");
  assert.deepEqual(
    verdict.assertions.map(({ result }) => result),
    ["failed", "failed"],
  );
  assert.match(
    verdict.assertions[1]?.actual ?? "",
    /traffic stopped; the last call ended at .* after the first fault began/,
  );
});

test("a fault that affected no request, and a recovery without a fault, are untested and do not pass", async () => {
  const unused: FaultSpec = { kind: "responses", effect: "lost", table: "Others", forMs: 1_000 };
  const missed = await cluster().run(drillOf({ atMs: 0, fault: unused }, { atMs: 0, fault: kill("az-1", 1_000) }));
  assert.deepEqual([missed.outcome, missed.faults.map(({ touched }) => touched === 0)], ["none", [true, false]]);
  assert.match(missed.why ?? "", /^Untested: the fault ".* on Others .*" affected no request\.$/);
  const calm = await cluster().run({ ...drillOf(), assertions: timeLimits });
  assert.deepEqual([calm.outcome, ...calm.assertions.map(({ result }) => result)], ["none", "passed", "untested"]);
});

test("a delay of 0 ms tests nothing, but a sweep may begin with it", async () => {
  const drill = drillOf({ atMs: 0, fault: { kind: "delay", target: "az-1", ms: 0, forMs: 1_000 } });
  const [single, ofSweep] = [await cluster().run(drill), await cluster().run({ ...drill, isMeasurement: true })];
  assert.deepEqual([single.outcome, ofSweep.outcome, ofSweep.faults[0]?.touched], ["none", "passed", 0]);
  assert.match(single.why ?? "", /0 ms longer.* affected no request/);
});

test("a drill gives its seed to probabilistic faults", () => {
  const lost: FaultSpec = { kind: "responses", effect: "lost", percent: 20 };
  assert.deepEqual(
    [withSeed(lost, 7, 0), withSeed(lost, 7, 1)],
    [
      { ...lost, seed: 7 },
      { ...lost, seed: 1_000_007 },
    ],
  );
  for (const fault of [{ ...lost, seed: 3 }, kill("az-1", 1)]) assert.equal(withSeed(fault, 7, 0), fault);
});

test("a drill runs the setup and the application, keeps its output, and fails if it exits", async () => {
  const runWith = async (exits: { at: number; code: number } | undefined, more: Partial<Drill> = {}) => {
    const started: unknown[] = [];
    const { clock, run } = cluster({
      startApplication(command) {
        started.push(command);
        const { promise: exit, resolve } = Promise.withResolvers<ProgramExit>();
        const end = (code: number | null) => resolve({ code, signal: null, stdout: "", output: "last output\n" });
        if (command === "setup") end(0);
        else if (exits !== undefined) clock.after(exits.at, () => end(exits.code));
        return { exit, signal: () => end(null) };
      },
    });
    const verdict = await run({
      ...drillOf({ atMs: 0, fault: kill("az-1", 2_000) }),
      setup: "setup",
      run: ["app"],
      ...more,
    });
    assert.deepEqual([started, verdict.application?.output], [["setup", ["app"]], "last output"]);
    return verdict.outcome;
  };
  assert.equal(await runWith(undefined), "passed");
  assert.equal(await runWith({ at: 2_000, code: 1 }, { mayExit: true }), "failed");
  assert.equal(await runWith({ at: 2_000, code: 0 }), "failed");
  assert.equal(await runWith({ at: 2_000, code: 0 }, { mayExit: true }), "passed");
  assert.equal(await runWith({ at: 500, code: 0 }), "none");
});

test("a call that the drill cuts off by stopping the application has not failed", async () => {
  const { promise: exit, resolve } = Promise.withResolvers<ProgramExit>();
  const signal = (): void => resolve({ code: null, signal: "SIGTERM", stdout: "", output: "" });
  const { run } = cluster({ startApplication: () => ({ exit, signal }), cutOffAt: 4_100 });
  const verdict = await run({
    ...drillOf({ atMs: 0, fault: kill("az-1", 1_000) }),
    run: "app",
    assertions: timeLimits,
  });
  assert.deepEqual([verdict.outcome, verdict.stats.failed], ["passed", 0]);
});

const withAlarm = (forMs: number, ...assertions: Drill["assertions"]): Drill => ({
  ...drillOf({ atMs: 0, fault: kill("az-1", forMs) }, { atMs: forMs, fault: kill("az-2", 100) }),
  assertions: assertions.length > 0 ? assertions : [{ kind: "alarm", name: "errors" }],
});

test("an alarm that fires ends the faults, and the drill fails after watching the recovery", async () => {
  const { actions, run } = cluster({ alarmAt: (ms) => (ms >= 4_000 ? "ALARM" : "OK") });
  const { outcome, assertions, times, notes } = await run(withAlarm(60_000));
  assert.deepEqual(
    actions.map((action) => action.replace(/^\d+ /, "")),
    ["kill az-1", "heal", "heal"],
  );
  assert.ok(times.faultsEnded - times.faultsBegan < 5_000 && times.ended - times.faultsEnded >= 2_000);
  assert.equal(outcome, "failed");
  assert.match(assertions[0]!.actual, /^it fired 3(\.\d)? s after the steady state: Crossed$/);
  assert.ok(notes.includes("The faults ended early because of the alarm errors."));
});

test("no fault is injected while an alarm is already firing", async () => {
  const { actions, run } = cluster({ alarmAt: () => "ALARM" });
  const { outcome, why } = await run(withAlarm(1_000));
  assert.deepEqual([outcome, why], ["none", "The alarm errors is already in ALARM, so no fault was injected."]);
  assert.ok(actions.every((action) => action.endsWith("heal")));
});

test("a quiet alarm is untested if the faults were too short to trigger it", async () => {
  const { outcome, why } = await cluster().run(withAlarm(5_000));
  assert.equal(outcome, "none");
  assert.match(String(why), /it needs 60 s of data, and the faults lasted 5\.\d s; raise --time-scale/);
});

test("a quiet alarm passes only after its next evaluation, which may still fail it", async () => {
  const { outcome, times } = await cluster().run(withAlarm(60_000));
  assert.equal(outcome, "passed");
  assert.ok(times.ended >= Math.ceil(times.faultsEnded / 60_000) * 60_000 + 5_000);
  const firesAt = times.ended - times.began - 2_000;
  const late = await cluster({ alarmAt: (ms) => (ms >= firesAt ? "ALARM" : "OK") }).run(withAlarm(60_000));
  assert.deepEqual([late.outcome, late.notes], ["failed", []]);
});

test("a quiet alarm is untested unless its metric has data, or counts the errors of requests that were made", async () => {
  const { outcome, why } = await cluster({ watched: metric("5XXError", {}, "AWS/ApiGateway") }).run(withAlarm(60_000));
  assert.equal(outcome, "none");
  assert.match(String(why), /the cluster has no data for its metric AWS\/ApiGateway 5XXError \(no dimensions\)/);
  const atStart = withAlarm(1_000, { kind: "alarm-state", name: "errors", states: ["OK"], atMs: 0 });
  const resultWith = async (options: MockOptions) => (await cluster(options).run(atStart)).assertions[0]?.result;
  const expression = (...inputs: object[]) => ({
    Metrics: [{ Expression: "SUM(METRICS())" }, ...inputs.map((Metric) => ({ MetricStat: { Metric } }))],
  });
  const [latency, ofQueries] = [
    metric("SuccessfulRequestLatency"),
    metric("SystemErrors", { TableName: "Things", Operation: "Query" }),
  ];
  for (const watched of [
    latency,
    metric("ThrottledRequests"),
    metric("UserErrors", {}),
    expression(ofQueries, metric("SystemErrors")),
  ]) {
    assert.equal(await resultWith({ watched }), "passed", JSON.stringify(watched));
  }
  const ofTable = metric("SystemErrors", { TableName: "Things" });
  for (const watched of [ofQueries, metric("SystemError"), expression(ofTable, latency), expression()]) {
    assert.equal(await resultWith({ watched }), "untested", JSON.stringify(watched));
  }
  assert.equal(await resultWith({ watched: ofQueries, alarmAt: () => "INSUFFICIENT_DATA" }), "untested");
});

test("a template's targets are resolved before its first fault, which could fail those requests", async () => {
  const errors: FaultSpec = { kind: "responses", effect: "InternalServerError", caller: "shop", forMs: 500 };
  const drill = drillOf({ atMs: 0, fault: kill("az-1", 2_000) }, { atMs: 1_000, fault: errors });
  const { run, actions } = cluster({ failsAt: (): boolean => actions.at(-1)?.endsWith("kill az-1") === true });
  const { notes } = await run({ ...drill, template: { skipped: [], skipsEmptyTargets: false } });
  assert.deepEqual(notes, ["The cluster has no role shop, so its errors apply to all callers."]);
});

test("an alarm that does not exist is untested, in a drill file and in a template", async () => {
  const drill = withAlarm(1_000, { kind: "alarm", name: "other" });
  assert.match(String((await cluster().run(drill)).why), /the cluster has no such alarm/);
  const { why } = await cluster().run({ ...drill, template: { skipped: [], skipsEmptyTargets: true } });
  assert.match(String(why), /the cluster has no such alarm/);
});

test("a template passes only if each of its actions was run and affected a request", async () => {
  const template = { skipped: [], skipsEmptyTargets: false };
  const used = { atMs: 0, fault: kill("az-1", 1_000), action: "used" };
  const fault: FaultSpec = { kind: "responses", effect: "lost", operation: "Scan", forMs: 1_000 };
  const runWith = (action: string) => cluster().run({ ...drillOf(used, { atMs: 0, fault, action }), template });
  assert.match(String((await runWith("unused")).why), /of the action unused affected no request/);
  const partly = await runWith("used");
  assert.deepEqual([partly.outcome, partly.tolerances?.map(({ name }) => name)], ["passed", ["optional-fault"]]);
  const untested = [{ name: "block", actionId: "aws:ssm:send-command", reason: "it is unknown" }];
  const unknown = await cluster().run({ ...drillOf(used), template: { ...template, untested } });
  assert.match(String(unknown.why), /^Untested: "the action block is run" \(it is unknown\)\. --skip/);
});

test("an alarm's state is checked at its time, and does not fail before it could have changed", async () => {
  const resultAt = async (atMs: number, state: string, alarmAt: (ms: number) => string) =>
    (await cluster({ alarmAt }).run(withAlarm(3_000, { kind: "alarm-state", name: "errors", states: [state], atMs })))
      .assertions[0]?.result;
  const firesLater = (ms: number) => (ms >= 2_000 ? "ALARM" : "OK");
  assert.equal(await resultAt(0, "OK", firesLater), "passed");
  assert.equal(await resultAt(2_000, "OK", firesLater), "failed");
  assert.equal(await resultAt(8_000, "ALARM", firesLater), "passed");
  assert.equal(await resultAt(2_000, "ALARM", () => "OK"), "untested");
});

test("an alarm does not pass if it had no time to leave the expected state, or was deleted", async () => {
  const early = await cluster().run(
    withAlarm(3_000, { kind: "alarm-state", name: "errors", states: ["OK"], atMs: 2_000 }),
  );
  assert.deepEqual([early.outcome, early.assertions[0]?.result], ["none", "untested"]);
  const deleted = await cluster({ alarmAt: (ms) => (ms < 4_000 ? "OK" : undefined) }).run(withAlarm(60_000));
  assert.deepEqual([deleted.outcome, deleted.assertions[0]?.actual], ["none", "its state could not be read"]);
});

test("busy CPUs leave slow calls without a verdict, unless a fault explains them", async () => {
  const judge = async (target: string, busyUntil: number, assertion: Drill["assertions"][number]) => {
    const drill = {
      ...drillOf({ atMs: 0, fault: { kind: "slow-disk", target, ms: 200, forMs: 2_000 } }),
      recoveryMs: 8_000,
    };
    const { outcome, limitedBy } = await cluster({ slowAt: 1_500, busyUntil }).run({
      ...drill,
      assertions: [assertion],
    });
    return limitedBy === undefined ? outcome : `${outcome} by ${limitedBy}`;
  };
  const [recovery, latency] = [
    { kind: "recovery", msMax: 5_000 },
    { kind: "latency", percentile: 90, msMax: 100 },
  ] as const;
  for (const assertion of [recovery, latency]) {
    assert.equal(await judge("node-1", Infinity, assertion), "none by machine");
    assert.equal(await judge("node-1", 4_000, assertion), "failed");
  }
  assert.equal(await judge("nodes", Infinity, recovery), "none by machine");
  assert.equal(await judge("nodes", Infinity, latency), "failed");
});

const operation = (change: NodeChange["change"], target?: string, fields = {}): Drill["steps"][number] => ({
  atMs: undefined,
  fault: { kind: "node", change, target, ...fields },
});

test("a step waits for the drain before it, and the drill undoes only its own drain", async () => {
  const { more, requests } = mockOperations({ draining: ["node-2"] });
  const steps = [operation("drain", "node-1"), operation("drain", "node-2"), operation("restart", "router-1")];
  const verdict = await cluster({ more }).run(drillOf(...steps));
  assert.equal(verdict.outcome, "passed", verdict.why ?? "");
  assert.deepEqual(requests, [
    "drain node-1",
    "empty node-1",
    "drain node-2",
    "empty node-2",
    "restart router-1",
    "use node-1",
  ]);
  assert.match(verdictText(verdict, { colour: false }), /Operations\n  Drain of node-1: finished after /);
});

test("the claim lists a drill's own drains from before their start until their undo", async () => {
  const { more, requests } = mockOperations({ draining: ["node-2"] });
  const claim = { loss: undefined, setDrained: (names: readonly string[]) => void requests.push(`[${names.join()}]`) };
  const drain = operation("drain", "node-1");
  await cluster({ more: { ...more, claim } }).run(
    drillOf(drain, operation("undo", "node-1"), operation("drain", "node-2"), drain),
  );
  assert.equal(
    requests.filter((each) => !each.startsWith("empty")).join(" "),
    "[node-1] drain node-1 use node-1 [] drain node-2 [node-1] drain node-1 use node-1 []",
  );
});

test("a drill that is stopped during a drain undoes it", async () => {
  const { more, requests } = mockOperations({ blocker: "node-2 is down." });
  const { outcome } = await cluster({ more }).run(drillOf(operation("drain", "node-1")), { stopAt: 2_000 });
  assert.deepEqual([outcome, requests], ["none", ["drain node-1", "use node-1"]]);
});

test("an operation that is refused or never finishes is no pass, and does not hide failed calls", async () => {
  const drill = drillOf(operation("restart", "node-1", { withinMs: 3_000 }), operation("drain", "node-2"));
  const { more, requests } = mockOperations({ blocker: "node-2 is down." });
  const { outcome, why } = await cluster({ more }).run(drill);
  assert.deepEqual([outcome, requests], ["none", []]);
  assert.equal(why, "Restart of node-1 did not finish: It was given up after 3 s. node-2 is down.");
  assert.equal((await cluster({ more, cutOffAt: 2_000 }).run(drill)).outcome, "failed");
  const refused = await cluster({ more }).run(drillOf(operation("remove", "node-1")));
  assert.deepEqual([refused.outcome, refused.why], ["none", "Removal of node-1 was refused: node-1 is in use."]);
});

test("an operation that changes nothing is no pass", async () => {
  const whyOf = async (...steps: Drill["steps"]) => (await cluster(mockOperations()).run(drillOf(...steps))).why;
  const drain = operation("drain", "node-1");
  assert.equal(await whyOf(drain, drain), "Drain of node-1 was refused: node-1 is already drained.");
  assert.equal(
    await whyOf(drain, operation("undo", "node-2")),
    "Undo of the drain of node-2 was refused: node-2 is not drained.",
  );
});

test("a drain that someone else undoes ends at once, and the drill does not claim to have undone it", async () => {
  const { more } = mockOperations({ blocker: "node-2 is down." });
  const { clock, run } = cluster({ more });
  clock.after(3_000, () => void more.operations.request("node-1", "use", false));
  const { why, notes } = await run(drillOf(operation("drain", "node-1")));
  assert.equal(why, "Drain of node-1 did not finish: It was undone.");
  assert.doesNotMatch(notes.join(), /into service/);
});

test("a drain ends when someone else removes its node", async () => {
  const { more } = mockOperations({ blocker: "node-2 is down." });
  const { clock, run } = cluster({ more });
  clock.after(3_000, async () => ((await more.operations.listNodes()) as unknown[]).shift());
  const { outcome, why } = await run(drillOf(operation("drain", "node-1")));
  assert.deepEqual([outcome, why], ["passed", null]);
});

test("a step may undo a drain that is still waiting", async () => {
  const { more, requests } = mockOperations({ blocker: "node-2 is down." });
  const drill = drillOf(operation("drain", "node-1"), { ...operation("undo", "node-1"), atMs: 4_000 });
  const verdict = await cluster({ more }).run(drill);
  assert.deepEqual([verdict.outcome, requests], ["passed", ["drain node-1", "use node-1"]]);
  assert.match(verdictText(verdict, { colour: false }), /undid it\); waited for .* \(node-2 is down\)/);
});

test("a rolling restart takes every node and router, and each has caught up before the next", async () => {
  const { more, requests } = mockOperations({ pollsToCatchUp: 3 });
  assert.equal((await cluster({ more }).run(drillOf(operation("rolling-restart")))).outcome, "passed");
  const expected = ["node-1", "node-2", "router-1", "router-2"].flatMap((name) => [
    `restart ${name}`,
    `caught up ${name}`,
  ]);
  assert.deepEqual(requests, expected);
});

test("a rolling restart says that it leaves out the only router, unless it is forced", async () => {
  const { more, requests } = mockOperations({ routerNames: ["router-1"] });
  const verdict = await cluster({ more }).run(drillOf(operation("rolling-restart")));
  assert.deepEqual([verdict.outcome, requests], ["passed", ["restart node-1", "restart node-2"]]);
  assert.match(verdictText(verdict, { colour: false }), /finished after .*It leaves out router-1, because/);
  await cluster({ more }).run(drillOf(operation("rolling-restart", undefined, { force: true })));
  assert.equal(requests.at(-1), "restart router-1");
});

test("a step that cannot work on the cluster is refused before the steady state", async () => {
  for (const [step, message] of [
    [operation("add"), /^The step "node: add" needs `azimuth drill run` on a local cluster/],
    [operation("drain", "node-9"), /^The cluster has no node-9/],
  ] as const) {
    const { more, requests } = mockOperations();
    const { outcome, why, times } = await cluster({ more }).run(drillOf(operation("drain", "node-1"), step));
    assert.deepEqual([outcome, requests], ["none", []]);
    assert.match(why ?? "", message);
    assert.ok(times.ended - times.began < 1_000);
  }
});

test("a node is not added during a fault that would spare it", async () => {
  const addedDuring = async (fault: CurrentFault["fault"], isEnding = false) => {
    const added: string[] = [];
    const nodes = {
      add: async (zone: string) => (added.push(zone), "node-2"),
      discard: async () => {},
      lose: async () => {},
    };
    const { clock, others, run } = cluster({ more: { ...mockOperations().more, nodes } });
    clock.after(900, () => {
      others.push({
        id: "a",
        fault,
        processes: ["node-1"],
        since: 0,
        until: isEnding ? clock.wallNow() + 2_000 : null,
      });
      if (isEnding) clock.after(2_000, () => others.pop());
    });
    const { why } = await run(drillOf(operation("add", "az-1", { withinMs: 1_000 })));
    assert.equal(/would not affect the new node/.test(why ?? ""), added.length === 0, why ?? "");
    return added;
  };
  assert.deepEqual(await addedDuring({ kind: "slow-disk", target: "az-1", ms: 50 }), []);
  assert.deepEqual(await addedDuring({ kind: "cut", target: "az-2" }), []);
  assert.deepEqual(await addedDuring({ kind: "slow-disk", target: "az-2", ms: 50 }), ["az-1"]);
  assert.deepEqual(await addedDuring({ kind: "cut", target: "az-2" }, true), ["az-1"]);
});

test("an observation passes with an operation that someone else has finished, and with no other", async () => {
  const observe = async (state: Parameters<typeof seenOperation>[0], sinceMs = 1_500) => {
    const { clock, run } = cluster({ more: { timeline: timelineOf(() => clock, seenOperation(state, sinceMs)) } });
    const meanwhile = () => new Promise<void>((resolve) => clock.after(3_000, resolve));
    const { outcome, why } = await run(drillOf(), { meanwhile });
    return `${outcome}: ${why}`;
  };
  assert.equal(await observe("finished"), "passed: null");
  assert.equal(await observe("refused"), "none: Drain of node-4 was refused: A reason.");
  assert.equal(await observe("waiting"), "none: Drain of node-4 did not finish: A reason.");
  assert.match(await observe("finished", -500), /^none: No fault/);
});

test("a verdict notes that a silent kill has not tested the syncing of writes", async () => {
  const hasNote = async (silent: boolean) => {
    const fault = { kind: "kill", target: "az-1", forMs: 2_000, silent } as const;
    const { notes } = await cluster().run(drillOf({ atMs: 0, fault }));
    return notes.some((note) => note.includes("keeps the writes that were not synced"));
  };
  assert.deepEqual([await hasNote(true), await hasNote(false)], [true, false]);
});

test("a node is recognized by its name, also with a region", () => {
  assert.deepEqual(["node-1", "us-east-1/node-12", "us-east-1/router-1"].map(isNodeName), [true, true, false]);
});
