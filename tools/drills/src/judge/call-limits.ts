// Checks the assertions `errors` and `latency`.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { countText } from "@azimuth/foundation/text/words.ts";
import { quickFailuresText } from "@azimuth/runs/measures/bound-doubts.ts";
import { untested } from "@azimuth/runs/measures/checked-assertion.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import { wasRejectedEarly, type Call } from "../evidence/traffic/calls.ts";
import type { CallStats } from "../measure/calls/call-stats.ts";
import { durationMsMaxOf } from "../measure/calls/paused-routers.ts";
import type { Assertion } from "../spec/drill.ts";
import { countExposed, percentText, resultOfShare, type FaultPeriod } from "./exposure.ts";

interface CallEvidence extends FaultPeriod {
  readonly stats: CallStats;
  readonly calls: readonly Call[];
  readonly limitsFailures?: boolean;
  readonly unrecorded?: { readonly pauses?: readonly LoggedFault[] };
}

const noCalls = "no DynamoDB call was made";

export function checkFailedShare(percentMax: number, evidence: CallEvidence): AssertionResult {
  const name = `at most ${percentMax}% of calls fail after retries`;
  const { stats } = evidence;
  if (stats.calls === 0) return untested(name, noCalls);
  const percent = (100 * stats.failed) / stats.calls;
  const calls = measuredCalls(evidence);
  const valid = calls.filter(({ outcome, attempts }) => outcome === "failed" || !attempts.some(wasRejectedEarly));
  const exposed = countExposed(valid, "call", evidence);
  if (percent <= percentMax && exposed.count === 0 && countExposed(calls, "call", evidence).count > 0) {
    return untested(name, "every call that could have failed was invalid, was denied, or named a missing table");
  }
  const { awaitingRetry: waiting = 0 } = stats;
  if (waiting > 0 && percent <= percentMax && 100 * (stats.failed + waiting) > percentMax * stats.calls) {
    return untested(name, `the SDK may still have been about to retry ${countText(waiting, "call")}; raise "recovery"`);
  }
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
  const checked = resultOfShare(name, ms <= assertion.msMax, durationText(ms), {
    exposed: countExposed(calls, "call", evidence),
    total: calls.length,
    percentMax: 100 - assertion.percentile,
  });
  return confirmLatency(confirmWaits(checked, assertion, evidence), assertion, evidence);
}

/** Keeps a latency from passing if the time that calls waited for a paused router could exceed its limit. */
export function confirmWaits(
  checked: AssertionResult,
  { percentile, msMax }: { readonly percentile: number; readonly msMax: number },
  { calls, unrecorded: { pauses = [] } = {} }: CallEvidence,
): AssertionResult {
  if (checked.result !== "passed" || pauses.length === 0) return checked;
  const durations = calls.map((call) => durationMsMaxOf(call, pauses));
  return (percentileOf(durations, percentile) ?? 0) > msMax
    ? untested(checked.name, `calls may have waited for a paused router, which cannot measure that; assert "outage"`)
    : checked;
}

/** Calls that fail at once are worse than slow ones, so they meet a limit only if another assertion judges them. */
export function confirmLatency(
  checked: AssertionResult,
  { percentile, msMax }: { readonly percentile: number; readonly msMax: number },
  evidence: CallEvidence,
): AssertionResult {
  if (checked.result !== "passed" || evidence.limitsFailures === true) return checked;
  const durations = evidence.calls.map(({ began, ended, outcome }) =>
    outcome === "failed" ? Infinity : ended - began,
  );
  return (percentileOf(durations, percentile) ?? 0) > msMax ? untested(checked.name, quickFailuresText) : checked;
}

/** Returns whether one of the assertions limits the share of failures of all kinds of calls. */
export function limitsFailures(assertions: readonly Assertion[]): boolean {
  return assertions.some((assertion) =>
    assertion.kind === "measure"
      ? ["failedPercent", "availabilityPercent", "userFailedPercent"].includes(assertion.measure)
      : assertion.kind === "errors" || assertion.kind === "userErrors",
  );
}

/** Returns the calls that the statistics cover. */
export function measuredCalls({ calls, times }: CallEvidence): readonly Call[] {
  return calls.filter(({ began }) => began >= times.began && began <= times.ended);
}
