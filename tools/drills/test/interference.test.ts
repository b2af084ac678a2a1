// Tests which restarts of a host agent and which writes count as interference with a drill.
import assert from "node:assert/strict";
import { test } from "node:test";
import { consoleAgent, controlAgent } from "@azimuth/operator/request-record.ts";
import type { LoggedFault } from "../src/evidence/logged-fault.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import type { DrillVerdict } from "../src/judge/drill-verdict.ts";
import { judgeWithInterference } from "../src/judge/interference.ts";
import { key, request, start } from "./fixtures.ts";
import { readCase } from "./recorded-histories.ts";

test("a restart interferes with a step, unless a command caused it, and never with an old history's fault by hand", async () => {
  const [history = assert.fail()] = await readCase("crash");
  const began = history.times.faultsBegan;
  const byHand: LoggedFault = {
    fault: "a cut",
    spec: { kind: "cut", target: "az-1" },
    processes: ["node-1"],
    began,
    ended: began + 900,
    until: began + 900,
  };
  const step = { ...byHand, injectedAt: began };
  const restart: LoggedFault = {
    ...byHand,
    began: began + 500,
    outside: { cause: "restart", hasRestarted: true, hasEnded: true },
  };
  const command: LoggedFault = { ...byHand, processes: [], spec: { kind: "command", command: "restart-host" } };
  assert.deepEqual(
    [
      [step, restart],
      [step, command, restart],
      [byHand, restart],
    ].map((faults) => /ended early/.test(buildVerdict({ ...history, faults }).why ?? "")),
    [true, false, false],
  );
});

test("a reset withholds only the failure of an application's drill, and an edit also its pass", async () => {
  const [history = assert.fail()] = await readCase("crash");
  const verdict = buildVerdict(history);
  const outcomesAfter = (client: string) =>
    (["passed", "failed"] as const).map((outcome) => {
      const requests = [request(0, "DeleteItem", key("a")), request(10, "DeleteItem", key("a"), { client })];
      return judgeWithInterference({ ...history, log: { ...history.log, requests } }, ({ why }) => ({
        ...verdict,
        outcome: why === undefined ? outcome : "none",
      })).outcome;
    });
  assert.deepEqual([controlAgent, consoleAgent].map(outcomesAfter), [
    ["passed", "none"],
    ["none", "none"],
  ]);
});

test("a loss of traffic counts against a built-in load only if the load's own calls have stopped", async () => {
  const [history = assert.fail()] = await readCase("crash");
  const calls = (client: string, count: number, everyMs: number) =>
    Array.from({ length: count }, (_, at) => request(at * everyMs, "GetItem", key("a"), { client }));
  const failed = { outcome: "failed", guarantees: [], stats: { trafficLosses: [{ kind: "collapsed" }] } };
  const blamesOther = (ownCalls: number) =>
    /not part of the drill/.test(
      judgeWithInterference(
        {
          ...history,
          service: undefined,
          drill: { ...history.drill, load: { name: "counter", perSecond: 5 } },
          times: { began: start, faultsBegan: start + 10_000, faultsEnded: start + 20_000, ended: start + 30_000 },
          log: {
            ...history.log,
            requests: [...calls("azimuth-drill counter", ownCalls, 200), ...calls("boto3", 300, 50)],
          },
        },
        ({ why }) => ({ ...failed, why }) as never,
      ).why ?? "",
    );
  assert.deepEqual([150, 70].map(blamesOther), [true, false]);
});

test("a pass does not stand if another fault has kept all traffic from the target of a step", async () => {
  const [history = assert.fail()] = await readCase("crash");
  const began = history.times.faultsBegan;
  const times = { fault: "a fault", processes: ["node-1"], began, ended: began + 900, until: began + 900 };
  const step: LoggedFault = { ...times, spec: { kind: "slow-disk", target: "node-1", ms: 50 }, injectedAt: began };
  const others: readonly LoggedFault["spec"][] = [
    { kind: "kill", target: "node-1" },
    { kind: "wipe", target: "node-1" },
    { kind: "cut", target: "node-1" },
    { kind: "cut", target: "node-1", from: "node-2" },
    { kind: "clock-jump", target: "node-1", ms: 50 },
  ];
  const outcomes = others.map((spec) => {
    const faults = [step, { ...times, spec, isByHand: true, isUnplanned: true }];
    const judge = ({ why }: typeof history) => ({ outcome: why === undefined ? "passed" : "none" }) as DrillVerdict;
    return judgeWithInterference({ ...history, faults }, judge).outcome;
  });
  assert.deepEqual(outcomes, ["none", "none", "none", "passed", "passed"]);
});
