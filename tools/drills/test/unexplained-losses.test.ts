// Tests that a loss of traffic fails `outage` and `recovery` only if a fault can explain it, and never passes them.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { History } from "../src/evidence/history.ts";
import { judgeCallAssertion } from "../src/judge/excuse-overload.ts";
import { measureCalls } from "../src/judge/measure-calls.ts";
import { measureMachine } from "../src/measure/overload.ts";
import { key, request, start } from "./fixtures.ts";

const times = { began: start, faultsBegan: start + 10_000, faultsEnded: start + 60_000, ended: start + 90_000 };
const failure = { status: 500, error: "InternalServerError" };
const [untested, failed] = [
  ["untested", "untested"],
  ["failed", "failed"],
];

interface Job {
  /** The time between its calls after the end of its work. Without it, the job is silent. */
  readonly pollMs?: number;
  /** The processes of the second fault. */
  readonly processes?: readonly string[];
  readonly isIdleAt?: (at: number) => boolean;
  readonly overloads?: NonNullable<History["overloads"]>;
  readonly overridesAt?: (at: number) => Parameters<typeof request>[3];
}

/** A zone with a router is down from 10 to 30 s, and one without a router from 40 to 60 s. */
function check(
  workEndsAt: number,
  { pollMs = Infinity, overridesAt = () => ({}), isIdleAt, overloads = [], processes = ["node-1"] }: Job = {},
) {
  const requests = [];
  for (let at = 0; at < 90_000; at += at < workEndsAt ? 100 : pollMs) {
    if (!isIdleAt?.(at)) requests.push(request(at, "GetItem", key(), overridesAt(at)));
  }
  const kill = (target: string, at: number) => {
    const period = { began: start + at, ended: start + at + 20_000, until: start + at + 20_000 };
    return { ...period, fault: "", spec: { kind: "kill", target }, processes: [target] };
  };
  const history = {
    drill: { assertions: [] },
    application: null,
    times,
    layout: { regions: [], routers: ["router-1", "router-2"] },
    log: { requests, gaps: [], openGaps: [], unserved: [], silent: [] },
    faults: [kill("router-1", 10_000), { ...kill("node-1", 40_000), processes }],
  } as unknown as History;
  const analysis = { findings: [], warnings: [], analysed: 0, unanalysedTables: [] };
  const evidence = { ...measureCalls(history, () => {}), ...analysis, times, hasFaults: true };
  const run = { ...history, machine: measureMachine({ ...history, overloads }) };
  return (["outage", "recovery"] as const).map(
    (kind) => judgeCallAssertion({ kind, msMax: 5_000 }, evidence, run).result,
  );
}

const resultsOf = (at: number, job?: Job) => check(at, job).map(({ result }) => result);

test("a job whose work runs out amid successful calls is untested, whether it idles, polls or changes tables", () => {
  for (const at of [7_000, 22_000, 29_900, 30_500, 35_000, 39_900, 40_500, 50_000, 59_900, 61_000, 68_000]) {
    assert.deepEqual(resultsOf(at), untested, `idle from ${at}`);
    assert.deepEqual(resultsOf(at, { pollMs: 1_000 }), untested, `polling from ${at}`);
  }
  const overridesAt = (at: number) => ({ tables: [at < 22_000 ? "First" : "Second"] });
  assert.deepEqual(resultsOf(Infinity, { overridesAt }), untested);
  for (const { actual } of check(22_000)) assert.match(actual, /no fault explains.*enough work.*--may-exit/);
});

test("a stop at the loss of a router fails, also if no router has recorded a failed call", () => {
  for (const at of [9_900, 10_100, 14_500]) {
    assert.deepEqual(resultsOf(at), failed, `idle from ${at}`);
    assert.deepEqual(resultsOf(at, { pollMs: 1_000 }), failed, `polling from ${at}`);
  }
});

test("a stop at the start or the end of a fault that names no process fails", () => {
  for (const at of [39_900, 40_500, 59_900, 61_000]) {
    assert.deepEqual(resultsOf(at, { processes: [] }), failed, `idle from ${at}`);
  }
  assert.deepEqual(resultsOf(50_000, { processes: [] }), untested);
});

test("a stop after a call that failed, waited or got a new error fails", () => {
  const rejection = { status: 400, error: "ConditionalCheckFailedException" };
  for (const overrides of [failure, rejection, { ended: start + 49_900 }, { attempt: 2 }]) {
    const overridesAt = (at: number) => (at === 49_000 ? overrides : {});
    assert.deepEqual(resultsOf(50_000, { overridesAt }), failed);
    assert.deepEqual(resultsOf(50_000, { overridesAt, pollMs: 1_000 }), failed);
  }
});

test("the end of the work excuses neither an earlier outage nor a late recovery", () => {
  const overridesAt = (at: number) => (at >= 55_000 && at < 67_000 ? failure : {});
  assert.deepEqual(resultsOf(75_000, { overridesAt }), failed);
});

test("one long pause at the start does not let a distant fault explain the end of the work", () => {
  const isIdleAt = (at: number) => at > 0 && at < 3_000;
  for (const at of [22_000, 50_000, 75_000]) assert.deepEqual(resultsOf(at, { isIdleAt }), untested, `from ${at}`);
  assert.deepEqual(resultsOf(10_500, { isIdleAt }), failed);
});

test("a later fault explains a stop only if the next call was due by then", () => {
  assert.deepEqual(resultsOf(8_600), untested);
  assert.deepEqual(resultsOf(9_200), failed);
  assert.deepEqual(resultsOf(7_000, { isIdleAt: (at) => at % 5_000 > 2_000 }), failed);
});

test("a new rejection after the faults explains a loss only if it follows a failed call", () => {
  const rejection = { status: 400, error: "ConditionalCheckFailedException" };
  const overridesAt = (at: number) => (at >= 68_000 ? rejection : {});
  assert.deepEqual(resultsOf(68_000, { overridesAt, pollMs: 1_000 }), untested);
  const afterFailure = (at: number) => (at === 62_000 ? failure : at > 62_000 ? rejection : {});
  assert.deepEqual(resultsOf(68_000, { overridesAt: afterFailure, pollMs: 1_000 }), failed);
});

test("an overloaded machine leaves a job without work untested, but not one that stopped at a fault", () => {
  const overridesAt = (at: number) => (at >= 62_000 && at < 63_000 ? { ended: start + at + 8_000 } : {});
  const overloads = [{ began: start + 61_000, ended: start + 72_000 }];
  const isIdleAt = (at: number) => at >= 63_000 && at < 71_000;
  assert.deepEqual(resultsOf(80_000, { overridesAt, isIdleAt }), failed);
  assert.deepEqual(resultsOf(80_000, { overridesAt, isIdleAt, overloads }), untested);
  assert.deepEqual(resultsOf(10_500, { overloads: [{ began: start + 11_000, ended: start + 22_000 }] }), failed);
});
