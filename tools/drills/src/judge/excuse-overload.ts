// Keeps a service or an application from being blamed for an overloaded machine (measure/overload.ts). A check that the
// overload explains is dropped and named, and the drill then has no verdict.
import { untested } from "@azimuth/runs/measures/checked-assertion.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { History } from "../evidence/history.ts";
import type { Call } from "../evidence/traffic/calls.ts";
import { computeCallStats } from "../measure/calls/call-stats.ts";
import { findStarvedCalls, type SlowMachine, type UserOverload } from "../measure/overload.ts";
import { durationOf } from "../measure/raised-latency.ts";
import { findAbsentInstances } from "../measure/users/absent-instances.ts";
import { countsUnderOverload } from "../rules/apply-rules.ts";
import type { UserAssertion } from "../spec/drill.ts";
import { collapsedShare, slowMs } from "../spec/thresholds.ts";
import { checkAssertion, type Evidence } from "./assertions.ts";
import { limitsFailures } from "./call-limits.ts";
import type { DrillVerdict } from "./drill-verdict.ts";
import { checkUserAssertion, type UserEvidence } from "./user-assertions.ts";

export interface JudgedAssertion {
  readonly result: AssertionResult;
  /** Present if it has failed only by the overload: its name and what was measured. */
  readonly dropped?: string;
}

type Decision = Pick<DrillVerdict, "outcome" | "why" | "limitedBy" | "gap">;

/** An assertion is dropped if its result would be better without the requests that the machine's load explains. */
export function judgeAssertion(
  assertion: UserAssertion,
  evidence: UserEvidence,
  overload: UserOverload,
): JudgedAssertion {
  const result = { ...checkUserAssertion(assertion, evidence), kind: assertion.kind };
  // A slow machine loses no data.
  if (result.result === "passed" || assertion.kind === "lost") return { result };
  // The steady state stays as it was, because it is the measure of the rest.
  const requests = evidence.requests.map((request) =>
    overload.explains(request) && (request.failure !== null || request.ended >= evidence.times.faultsBegan)
      ? { ...request, failure: null, ended: request.began }
      : request,
  );
  // A running instance whose health check only times out may be waiting for a CPU, as its requests are.
  const isStarved =
    evidence.requests.some((each) => each.failure !== null && overload.explains(each)) &&
    findAbsentInstances(evidence.periods, evidence.times.faultsBegan).every(
      ({ state, reason, lastReason }) => state === "unhealthy" && (lastReason ?? reason) === "timeout",
    );
  const absence = isStarved ? undefined : evidence.absence;
  const periods = evidence.periods.filter(
    ({ state, began, reason }) =>
      state !== "unhealthy" || reason !== "timeout" || !overload.delay.explains({ began, ended: began }),
  );
  const otherwise = checkUserAssertion(assertion, { ...evidence, requests, absence, periods }).result;
  return otherwise === "failed" || otherwise === result.result ? { result } : drop(result);
}

/** Does the same for an assertion about the DynamoDB calls of a drill without a service. */
export function judgeCallAssertion(
  assertion: Parameters<typeof checkAssertion>[0],
  evidence: Evidence,
  { drill, faults, log, machine }: Pick<History, "drill" | "faults" | "log"> & { readonly machine: SlowMachine },
): JudgedAssertion {
  const { times, resilience } = evidence;
  const result = checkAssertion(assertion, { ...evidence, limitsFailures: limitsFailures(drill.assertions) });
  // An application may have overloaded the machine with its own backlog.
  const isOwnLoad = drill.load === undefined && resilience.backlog?.hasDelayedRecovery === true;
  if (result.result !== "failed" || machine.periods.length === 0 || isOwnLoad) return { result };
  const starved = new Set(findStarvedCalls(evidence.calls, faults, machine));
  const calls = evidence.calls.map((call) =>
    starved.has(call) && call.ended >= times.faultsBegan ? answeredAtOnce(call) : call,
  );
  // A stalled machine sends no calls. Busy CPUs excuse no loss of traffic, because the application may be spinning.
  const trafficLosses = evidence.stats.trafficLosses.filter(({ isUnexplained }) => !isUnexplained);
  // A loss that no fault explains fails nothing, but new statistics would not mark it.
  const isOutOfWork = trafficLosses.length === 0 && evidence.stats.trafficLosses.length > 0;
  const isLossExplained =
    trafficLosses.length > 0 &&
    trafficLosses.every(
      ({ since }) => machine.stalled.percentIn({ began: since, ended: times.ended }) >= 100 * (1 - collapsedShare),
    );
  // Both sides are measured alike, so that only what the machine explains can make the difference.
  const failsWith = (own: readonly Call[], expectsTraffic: boolean): boolean => {
    const stats = computeCallStats(own, times, log.unserved, expectsTraffic && !isOutOfWork);
    return checkAssertion(assertion, { ...evidence, calls: own, stats }).result === "failed";
  };
  return failsWith(evidence.calls, true) && !failsWith(calls, !isLossExplained) ? drop(result) : { result };
}

function answeredAtOnce(call: Call): Call {
  const ended = call.began + 1;
  const attempts = call.attempts.slice(0, 1).map((each) => ({ ...each, ended, status: 200, error: null }));
  return { ...call, ended, attempts, outcome: "completed" };
}

function drop({ name, actual }: AssertionResult): JudgedAssertion {
  return { dropped: `"${name}": ${actual}`, result: untested(name, `${actual}, on an overloaded machine`) };
}

/** Returns the reason for no verdict, if an assertion was dropped. */
export function describeDropped(judged: readonly JudgedAssertion[], { clause }: UserOverload): string | undefined {
  const dropped = judged.flatMap((each) => each.dropped ?? []);
  return dropped.length === 0
    ? undefined
    : `Users failed, but the machine was overloaded: ${clause}. Not judged: ${dropped.join("; ")}.`;
}

export function describeDroppedOfCalls(dropped: readonly string[], { clause }: SlowMachine): string | undefined {
  return dropped.length === 0
    ? undefined
    : `The machine was overloaded: calls were slow while ${clause}. Not judged: ${dropped.join("; ")}.`;
}

/** Names the machine as the limit of a drill that has not passed, if the overload may be the reason. */
export function blameMachine(
  decision: Decision,
  overload: UserOverload,
  { requests, problems = [] }: { requests: readonly UserRequest[]; problems: DrillVerdict["problems"] },
): Decision {
  const { outcome, why, gap, limitedBy = gap?.limitedBy } = decision;
  if (outcome === "passed" || limitedBy === "machine") return decision;
  const sentence = `The machine was overloaded: ${overload.clause}.`;
  if (limitedBy === "application") {
    const bad = requests.filter((each) => each.failure !== null || durationOf(each) > slowMs);
    // A service whose errors are all prompt has not waited for anything.
    const isExplained =
      bad.some((each) => durationOf(each) > slowMs) &&
      2 * bad.filter((each) => overload.explains(each)).length > bad.length;
    const symptom = `Before any fault, ${bad.length} of ${requests.length} requests failed or were slow.`;
    return isExplained ? { outcome, why: `${sentence} ${symptom}`, limitedBy: "machine" } : decision;
  }
  if (!overload.isSevere) return decision;
  if (outcome === "none") return { outcome, why: `${sentence} ${why}`, limitedBy: "machine" };
  if (gap === undefined && problems.every(countsUnderOverload)) return decision;
  return { ...decision, gap: { message: [gap?.message ?? [], sentence].flat().join(" "), limitedBy: "machine" } };
}
