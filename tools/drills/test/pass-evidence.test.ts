// Tests that a pass has evidence that could have failed it, and that the reports agree with the verdict's counts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findingsOf } from "@azimuth/console/verdict-findings.ts";
import { checkBound, type Bound } from "@azimuth/runs/measures/bounds.ts";
import { oneRun, resultOf } from "@azimuth/runs/measures/checked-assertion.ts";
import type { AssertionResult } from "../src/evidence/assertion-result.ts";
import type { History } from "../src/evidence/history.ts";
import { upgradeHistory } from "../src/evidence/old-histories.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import { withDrill } from "../src/judge/other-drill.ts";
import { checkFailedShare, checkLatency } from "../src/judge/call-limits.ts";
import { checkAssertion } from "../src/judge/assertions.ts";
import { checkUserAssertion } from "../src/judge/user-assertions.ts";
import { computeCallStats } from "../src/measure/calls/call-stats.ts";
import { checkGuarantees } from "../src/measure/guarantees/check-guarantees.ts";
import { allHtml } from "../src/report/all/all-html.ts";
import { allJunit } from "../src/report/all/all-reports.ts";
import { summaryText } from "../src/report/all/all-text.ts";
import { reportHtml } from "../src/report/report-html.ts";
import { reportJunit } from "../src/report/report-junit.ts";
import { verdictText } from "../src/report/report-text.ts";
import { allOfVerdicts } from "./all-result.ts";
import { provisioned } from "./capacity-readings.ts";
import { put, request, start, traffic } from "./fixtures.ts";
import { readCase } from "./recorded-histories.ts";

const style = { colour: false };
const passing = async () => (await readCase("retry-loop"))[0] as History;

/** Returns `count` calls, 10 ms apart, of which the last `exposed` come after the first fault began. */
function evidenceOf(
  count: number,
  exposed: number,
  failed = 0,
  error: Parameters<typeof request>[3] = { status: 500, error: "InternalServerError" },
) {
  const calls = callsOf(
    Array.from({ length: count }, (_, at) => request(10 * at, "PutItem", put(at), at < failed ? error : {})),
  );
  const faultsBegan = start + 10 * (count - exposed);
  const times = { began: start, faultsBegan, faultsEnded: faultsBegan + 1, ended: start + 10 * count + 10 };
  return { calls, times, hasFaults: true, stats: computeCallStats(calls, times) };
}

test("nothing passes without evidence, and a failure needs none", () => {
  const none = { count: 0, unit: "call", scope: "after the last fault" };
  assert.deepEqual(resultOf("a", true, "0 ms", none), {
    name: "a",
    result: "untested",
    actual: "there was no call after the last fault",
  });
  assert.equal(resultOf("a", false, "never", none).result, "failed");
  // @ts-expect-error Only `resultOf` makes a pass.
  const forged: AssertionResult = { name: "a", result: "passed", actual: "0 ms", evidence: none };
  assert.notDeepEqual(resultOf("a", true, "0 ms", none), forged);
});

test("a share or a percentile passes only if the calls since the first fault could have failed it", () => {
  const p90 = { kind: "latency", percentile: 90, msMax: 1_000 } as const;
  const results = [0, 10, 11]
    .map((exposed) => evidenceOf(100, exposed))
    .map((each) => [checkFailedShare(10, each), checkLatency(p90, each)]);
  assert.deepEqual(
    results.map((pair) => pair.map((each) => (each.result === "passed" ? each.evidence.count : each.result))),
    [
      ["untested", "untested"],
      ["untested", "untested"],
      [11, 11],
    ],
  );
});

test("a call that may still wait for its retry at the end has not failed, and leaves `errors` untested", () => {
  const resultOf = (starts: readonly number[], attemptsMax: number) => {
    const { calls: others, ...evidence } = evidenceOf(1_000, 900);
    const failure = { status: 500, error: "InternalServerError", invocation: "a", attemptsMax };
    const attempts = starts.map((at, before) => request(at, "PutItem", put(0), { ...failure, attempt: before + 1 }));
    const calls = [...others, ...callsOf(attempts)];
    const stats = computeCallStats(calls, evidence.times);
    return [checkFailedShare(0, { ...evidence, calls, stats }).result, stats.failed, stats.awaitingRetry];
  };
  assert.deepEqual(resultOf([2_000, 3_500, 6_500], 10), ["untested", 0, 1]);
  assert.deepEqual(resultOf([2_000, 3_500, 6_500], 3), ["failed", 1, undefined], "it has no attempt left");
  assert.deepEqual(resultOf([2_000, 2_100, 2_300], 10), ["failed", 1, undefined], "its retry is long overdue");
});

test("a limit that no run could exceed is untested", () => {
  const evidence = evidenceOf(100, 100, 50);
  const requests = evidence.calls.map(({ began, ended }) => ({ began, ended, failure: null }));
  const ofUsers = { ...evidence, requests, assertions: [], periods: [] };
  const resultsAt = (percentMax: number) => [
    checkAssertion({ kind: "errors", percentMax }, evidence as never),
    checkUserAssertion({ kind: "userErrors", percentMax }, ofUsers as never),
    checkUserAssertion({ kind: "userTimeouts", percentMax }, ofUsers as never),
  ];
  for (const { result } of resultsAt(99)) assert.equal(result, "passed");
  for (const { result, actual } of resultsAt(100)) {
    assert.deepEqual([result, actual], ["untested", "no run could fail this limit"]);
  }
  const cases: readonly (readonly [Bound["measure"], Pick<Bound, "min" | "max">, string])[] = [
    ["failedPercent", { max: 100 }, "untested"],
    ["stalePercent", { min: 0, max: 120 }, "untested"],
    ["availabilityPercent", { min: 0 }, "untested"],
    ["failoverMs", { min: 0 }, "untested"],
    ["failedPercent", { max: 99 }, "passed"],
    ["failedPercent", { min: 1, max: 100 }, "passed"],
    ["busiestNodePercent", { max: 100 }, "passed"],
    ["movedPercent", { max: 100 }, "passed"],
  ];
  for (const [measure, limits, expected] of cases) {
    const run = { measures: { [measure]: 50 }, atLeast: [], never: [], unmeasured: {} };
    assert.equal(checkBound({ kind: "measure", measure, ...limits }, run as never).result, expected, measure);
  }
});

test("calls that a fault denies have failed, and are an outage", () => {
  const denied = { status: 400, error: "AccessDeniedException", disturbance: "AccessDeniedException" } as const;
  const evidence = evidenceOf(400, 400, 300, denied);
  const { result, actual } = checkFailedShare(0, evidence);
  assert.deepEqual([result, actual], ["failed", "75%"]);
  assert.equal(Math.round((evidence.stats.outages[0]?.ms ?? 0) / 1_000), 3);
});

test("calls that are rejected before they reach an item are no evidence that calls succeed", () => {
  for (const error of ["ValidationException", "ResourceNotFoundException", "AccessDeniedException"]) {
    const results = [100, 90].map((rejected) =>
      checkFailedShare(0, evidenceOf(100, 50, rejected, { status: 400, error })),
    );
    assert.deepEqual(
      results.map((each) => (each.result === "passed" ? each.evidence.count : each.result)),
      ["untested", 10],
      error,
    );
  }
});

test("a share of failed calls is never rounded to 0%", () => {
  const evidence = evidenceOf(3, 3, 1);
  const { result, actual } = checkFailedShare(0, { ...evidence, stats: { ...evidence.stats, calls: 100_000 } });
  assert.deepEqual([result, actual], ["failed", "0.001%"]);
});

test("a guarantee does not hold over operations that cannot contradict each other", () => {
  const [first, second] = [request(0, "PutItem", put(1)), request(10, "PutItem", put(2))];
  assert.deepEqual(checkGuarantees([traffic([first])], 0), []);
  assert.equal(checkGuarantees([traffic([first, second])], 0)[0]?.result, "held");
});

test("the stored passes of an earlier release still pass", async () => {
  const stored = JSON.parse('{"name":"the alarm errors does not fire","result":"passed","actual":"it is OK"}');
  const { outcome, assertions } = buildVerdict(upgradeHistory({ ...(await passing()), alarms: [stored] }));
  assert.equal(outcome, "passed");
  assert.deepEqual(
    assertions.find(({ name }) => name === stored.name),
    { ...stored, evidence: oneRun },
  );
});

test("a saved history without a fault has no verdict", async () => {
  const verdict = buildVerdict({ ...(await passing()), faults: [] });
  assert.deepEqual([verdict.outcome, verdict.why], ["none", "No fault occurred while requests arrived."]);
});

test("every report names an exceeded capacity that was not enforced, which changes no outcome", async () => {
  const history = await passing();
  const reportsOf = (own: History) => {
    const verdict = buildVerdict(own);
    const all = allOfVerdicts([verdict]);
    assert.deepEqual([verdict.outcome, all.outcome], ["passed", "passed"]);
    const ofAll = [summaryText(all, style), summaryText(all, style, { hasReport: true }), allHtml(all), allJunit(all)];
    return [
      verdictText(verdict, style),
      reportHtml(verdict),
      reportJunit(verdict),
      JSON.stringify(findingsOf(verdict)),
      ...ofAll,
    ];
  };
  for (const report of reportsOf(history)) assert.doesNotMatch(report, /would have been throttled/);
  for (const report of reportsOf({ ...history, overCapacity: [{ table: "Things", reason: provisioned, count: 9 }] })) {
    assert.match(report, /Writes of Things would have been throttled at least 9 times: the provisioned throughput/);
  }
});

test("a drill with a built-in load does not list the kinds of an application's bugs", async () => {
  const history = await passing();
  const textOf = (load: History["drill"]["load"]) =>
    verdictText(buildVerdict({ ...history, drill: { ...history.drill, load } }), style);
  assert.match(textOf(undefined), /no findings: none in \d+ requests; checked: applied twice/);
  assert.match(textOf({ name: "counter", perSecond: 10 }), /no findings: none in \d+ requests\n/);
});

test("an alarm that the drill did not watch is untested when its history is judged again", async () => {
  const history = await passing();
  const drill = { ...history.drill, assertions: [{ kind: "alarm", name: "Errors" } as const] };
  assert.equal(buildVerdict(withDrill(history, history.drill)).outcome, "passed");
  assert.equal(
    buildVerdict(withDrill(history, drill)).why,
    'Untested: "the alarm Errors" (the drill did not watch it).',
  );
});

test("a quiet alarm is untested if a killed router has lost its metrics of an earlier fault", async () => {
  const history = { ...(await passing()), alarms: [resultOf("quiet", true, "it is OK", oneRun)] };
  const [first] = history.faults;
  const resultWith = (name: string, afterMs: number) => {
    const at = first!.began + afterMs;
    const spec = { kind: "kill", target: name } as const;
    const kill = { fault: `${name} is killed`, spec, processes: [name], began: at, ended: at, until: at };
    const { assertions } = buildVerdict({ ...history, faults: [first!, kill] });
    return assertions.find((each) => each.name === "quiet")?.result;
  };
  assert.deepEqual(
    [resultWith("router-2", 2_000), resultWith("router-2", 0), resultWith("node-2", 2_000)],
    ["untested", "passed", "passed"],
  );
});

test("JUnit gives the evidence of each passed assertion", async () => {
  const verdict = buildVerdict(await passing());
  const outputs = reportJunit(verdict).match(/<testcase [^>]*><system-out>[^<]*(checked|of|in) [1-9]/g);
  assert.ok(verdict.assertions.length > 0);
  assert.equal(outputs?.length, verdict.assertions.length);
});
