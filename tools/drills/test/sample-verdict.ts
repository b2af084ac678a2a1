// Builds the verdict of synthetic traffic (fixtures.ts), for tests of the reports.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { resultOf } from "@azimuth/runs/measures/checked-assertion.ts";
import type { DrillVerdict } from "../src/judge/drill-verdict.ts";
import { addExamples } from "../src/measure/findings/add-examples.ts";
import { detectFindings } from "../src/rules/detectors/detect-findings.ts";
import { measureResilience } from "../src/measure/resilience/resilience.ts";
import { computeCallStats } from "../src/measure/calls/call-stats.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import { computeTimeline } from "../src/measure/time-buckets.ts";
import { key, request, start, traffic } from "./fixtures.ts";

export const add = { ...key(), UpdateExpression: "ADD n :one", ExpressionAttributeValues: { ":one": { N: "1" } } };

const cart = (...more: readonly string[]) => ({
  id: { S: "cart" },
  lines: { L: [..."abcdefg", ...more].map((S) => ({ S })) },
});

export const lostUpdate: readonly RequestRecord[] = [
  request(2_000, "GetItem", { ...key("cart"), ConsistentRead: true }, { output: { Item: cart() } }),
  request(2_020, "PutItem", { TableName: "Things", Item: cart("theirs") }),
  request(2_040, "PutItem", { TableName: "Things", Item: cart("mine") }),
];

export function verdictOf(requests: readonly RequestRecord[]): DrillVerdict {
  const [calls, seen] = [callsOf(requests), traffic(requests)];
  const times = { began: start, faultsBegan: start + 500, faultsEnded: start + 2_500, ended: start + 4_000 };
  const findings = addExamples(detectFindings(seen), [seen]);
  const stats = computeCallStats(calls, times);
  return {
    version: 1,
    seed: 4711,
    outcome: "failed",
    why: null,
    times,
    findings,
    warnings: [],
    application: null,
    faults: [],
    guarantees: [],
    events: [],
    notes: [],
    assertions: [
      resultOf("p99 latency is at most 1 s", true, "65 ms", { count: 40, unit: "call" }),
      { name: "no findings", result: "failed", actual: `${findings.length} found` },
    ],
    drill: { name: "test", description: "", load: undefined, steadyMs: 0, recoveryMs: 0, steps: [], assertions: [] },
    stats,
    resilience: measureResilience(calls, times, stats),
    timeline: computeTimeline(calls, times),
  };
}
