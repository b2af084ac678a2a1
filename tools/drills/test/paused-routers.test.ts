// Tests the verdict of a drill that pauses a router, which dates the waiting requests from its resumption.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { History } from "../src/evidence/history.ts";
import { checkAssertion, type Evidence } from "../src/judge/assertions.ts";
import { confirmBound } from "../src/judge/confirm-bound.ts";
import { measureCalls } from "../src/judge/measure-calls.ts";
import { findRouterPauses } from "../src/measure/calls/paused-routers.ts";
import { key, request, start } from "./fixtures.ts";

const times = { began: start, faultsBegan: start + 5_000, faultsEnded: start + 15_000, ended: start + 20_000 };
const sentAt = Array.from({ length: 400 }, (_, position) => 50 * position);
const isInPause = (at: number): boolean => at >= 4_990 && at < 15_000;
const waiting = sentAt.map((at) => (isInPause(at) ? 15_001 + at / 1_000 : at));

function evidenceOf(starts: readonly number[], usedRouters: readonly string[], paused = ["router-1"]): Evidence {
  const requests = starts.map((at) => request(at, "GetItem", key()));
  const period = { began: times.faultsBegan, ended: times.faultsEnded, until: times.faultsEnded };
  const history = {
    drill: { assertions: [] },
    application: null,
    times,
    layout: { regions: [], routers: ["router-1", "router-2"] },
    log: { requests, usedRouters, gaps: [], openGaps: [], unserved: [], silent: [] },
    faults: paused.map((target) => ({ ...period, fault: "", spec: { kind: "pause", target }, processes: [target] })),
  } as unknown as History;
  const analysis = { findings: [], warnings: [], analysed: 0, unanalysedTables: [] };
  return { ...measureCalls(history, () => {}), ...analysis, times, hasFaults: true };
}

const outage = (evidence: Evidence) => checkAssertion({ kind: "outage", msMax: 5_000 }, evidence);
const latency = (evidence: Evidence, msMax = 1_000) =>
  checkAssertion({ kind: "latency", percentile: 99, msMax }, evidence);

test("the time in which all routers of the application are paused is an outage", () => {
  const both = ["router-1", "router-2"];
  for (const evidence of [evidenceOf(waiting, ["router-1"]), evidenceOf(waiting, both, both)]) {
    assert.deepEqual([outage(evidence).result, outage(evidence).actual], ["failed", "10 s"]);
  }
  assert.equal(outage(evidenceOf(waiting, both)).result, "untested");
  assert.equal(outage(evidenceOf(sentAt, both)).result, "passed");
});

test("a latency is untested if the wait for a paused router could exceed its limit", () => {
  const evidence = evidenceOf(waiting, ["router-1"]);
  assert.equal(latency(evidence).result, "untested");
  assert.match(latency(evidence).actual, /may have waited for a paused router/);
  assert.equal(latency(evidence, 11_000).result, "passed");
});

test("a bound on a latency is untested too, unless the load has measured it", () => {
  const ofCalls = evidenceOf(waiting, ["router-1"]);
  const resultOf = (measure: "callP99Ms" | "p99Ms", hasOwnRequests: boolean) =>
    confirmBound({ kind: "measure", measure, max: 1_000 }, latency(ofCalls, 11_000), {
      ofCalls,
      ofUsers: undefined,
      hasOwnRequests,
    }).result;
  assert.deepEqual(
    [resultOf("callP99Ms", false), resultOf("p99Ms", false), resultOf("p99Ms", true)],
    ["untested", "untested", "passed"],
  );
});

test("the pause of a node or of an unused router changes no result", () => {
  for (const paused of ["node-1", "router-2"]) {
    const evidence = evidenceOf(sentAt, ["router-1"], [paused]);
    assert.deepEqual([outage(evidence).result, latency(evidence).result], ["passed", "passed"]);
  }
});

test("a router that falls silent and returns without a restart, as a paused container does, counts as paused", () => {
  const countWith = (hasRestarted: boolean): number => {
    const outside = { cause: "no-response", hasEnded: true, hasRestarted } as const;
    const fault = { fault: "", processes: ["router-1"], began: 0, ended: 1, until: 1, outside };
    return findRouterPauses([{ ...fault, spec: { kind: "kill", target: "router-1" } }], ["router-1"]).length;
  };
  assert.deepEqual([countWith(false), countWith(true)], [1, 0]);
});
