// Checks the assertions `errors` and `latency`.
import { durationText } from "@azimuth/harness/duration.ts";
import { untested } from "@azimuth/runs/measures/checked-assertion.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { Call } from "../evidence/traffic/calls.ts";
import type { CallStats } from "../measure/calls/call-stats.ts";
import type { Assertion } from "../spec/drill.ts";
import { countExposed, percentText, resultOfShare, type FaultPeriod } from "./exposure.ts";

interface CallEvidence extends FaultPeriod {
  readonly stats: CallStats;
  readonly calls: readonly Call[];
}

const noCalls = "no DynamoDB call was made";

export function checkFailedShare(percentMax: number, evidence: CallEvidence): AssertionResult {
  const name = `at most ${percentMax}% of calls fail after retries`;
  const { stats } = evidence;
  if (stats.calls === 0) return untested(name, noCalls);
  const percent = (100 * stats.failed) / stats.calls;
  const exposed = countExposed(measuredCalls(evidence), "call", evidence);
  const actual = percentText(percent);
  return resultOfShare(name, percent <= percentMax, actual, { exposed, total: stats.calls, percentMax });
}

export function checkLatency(
  assertion: Extract<Assertion, { readonly kind: "latency" }>,
  evidence: CallEvidence,
): AssertionResult {
  const { calls } = evidence;
  const ms = percentileOf(
    calls.map(({ began, ended }) => ended - began),
    assertion.percentile,
  );
  const name = `p${assertion.percentile} latency is at most ${durationText(assertion.msMax)}`;
  if (ms === undefined) return untested(name, noCalls);
  return resultOfShare(name, ms <= assertion.msMax, durationText(ms), {
    exposed: countExposed(calls, "call", evidence),
    total: calls.length,
    percentMax: 100 - assertion.percentile,
  });
}

/** Returns the calls that the statistics cover. */
export function measuredCalls({ calls, times }: CallEvidence): readonly Call[] {
  return calls.filter(({ began }) => began >= times.began && began <= times.ended);
}
