// Tests the wording of a drill's reports.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { DrillVerdict } from "../src/drill-verdict.ts";
import { detectFindings } from "../src/findings/detect-findings.ts";
import { reportHtml } from "../src/report/report-html.ts";
import { reportJunit } from "../src/report/report-junit.ts";
import { verdictText } from "../src/report/report-text.ts";
import { callsOf } from "../src/verdict/calls.ts";
import { computeTimeline } from "../src/verdict/time-buckets.ts";
import { computeCallStats } from "../src/verdict/call-stats.ts";
import { key, lostThenRepeated, start, traffic } from "./fixtures.ts";

test("equal findings are one group with one fix, and every report has the seed", () => {
  const add = { ...key(), UpdateExpression: "ADD n :one", ExpressionAttributeValues: { ":one": { N: "1" } } };
  const requests = [0, 1_000, 2_000].flatMap((at) => lostThenRepeated(at, "UpdateItem", add));
  const calls = callsOf(requests);
  const times = { began: start, faultsBegan: start + 500, faultsEnded: start + 2_500, ended: start + 4_000 };
  const verdict: DrillVerdict = {
    version: 1, seed: 4711, warnings: [], application: null,
    outcome: "failed", why: null, times, faults: [], guarantees: [], assertions: [], events: [], notes: [],
    drill: { name: "test", description: "", load: undefined, steadyMs: 0, recoveryMs: 0, steps: [], assertions: [] },
    stats: computeCallStats(calls, times), findings: detectFindings(traffic(requests)), timeline: computeTimeline(calls, times),
  };
  assert.equal(verdict.findings.length, 3);
  for (const report of [verdictText(verdict, { colour: false }), reportHtml(verdict)]) {
    assert.equal(report.match(/Fix:/g)?.length, 1);
    assert.match(report, /applied twice on Things \(n\).*3 times/);
    assert.match(report, /[sS]eed:? 4711/);
  }
  assert.match(reportJunit(verdict), /<property name="seed" value="4711"/);
});
