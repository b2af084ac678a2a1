// Tests which restarts of a host agent count as interference with a drill.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { LoggedFault } from "../src/evidence/logged-fault.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import { readCase } from "./recorded-histories.ts";

test("a restart interferes with a step, unless a command caused it, and never with an old history's fault by hand", async () => {
  const [history = assert.fail()] = await readCase("crash");
  const began = history.times.faultsBegan;
  const byHand: LoggedFault =
    { fault: "a cut", spec: { kind: "cut", target: "az-1" }, processes: ["node-1"], began, ended: began + 900, until: began + 900 };
  const step = { ...byHand, injectedAt: began };
  const restart: LoggedFault = { ...byHand, began: began + 500, outside: { cause: "restart", hasRestarted: true, hasEnded: true } };
  const command: LoggedFault = { ...byHand, processes: [], spec: { kind: "command", command: "restart-host" } };
  assert.deepEqual([[step, restart], [step, command, restart], [byHand, restart]]
    .map((faults) => /ended early/.test(buildVerdict({ ...history, faults }).why ?? "")), [true, false, false]);
});
