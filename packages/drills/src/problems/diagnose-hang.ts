// Finds what requests were waiting for when their users gave up, and the setting that ends the wait.
import { durationText } from "@azimuth/harness/duration.ts";
import { clientDeadlineFix } from "@azimuth/problems/advice/client-settings.ts";
import { sdkDeadlineFix } from "@azimuth/problems/advice/sdk-settings.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { isGenerated, timeoutMsDefault } from "@azimuth/zonal-service/spec.ts";
import { Spans } from "../users/instance-activity.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import { percentileOf } from "../verdict/percentile.ts";
import { durationOf, type Timed } from "../verdict/raised-latency.ts";
import { callerOf, isMost, type ProblemEvidence } from "./problem-evidence.ts";
import type { Diagnosis } from "./problem-kinds.ts";

/** The share of the users' timeout that the advice gives to a call. A call that takes nearly all of it is too long. */
const deadlineShare = 0.75;
const longShareMin = 0.9;
/** More calls than this multiple of the usual number are the service's own retries. */
const repeatFactor = 1.3;
const samplesMax = 60;

export function diagnoseDependencyHang(evidence: ProblemEvidence, dependency: string): Diagnosis {
  const { service, client } = callerOf(evidence, dependency);
  return {
    kind: "hang", subject: [service, dependency], dependency,
    places: [{ service, operation: `calls to ${dependency}` }],
    fix: clientDeadlineFix({ dependency, client }, deadlineShare * timeoutMsOf(evidence)),
  };
}

/** `hung` are the requests that were slow or got no response. */
export function diagnoseDatabaseHang(evidence: ProblemEvidence, hung: readonly UserRequest[]): Diagnosis {
  const { calls, times, requests } = evidence.context;
  const timeoutMs = timeoutMsOf(evidence);
  const isInFaults = ({ began }: Timed): boolean => began >= times.faultsBegan && began < times.faultsEnded;
  const arrivals = requests.filter(isInFaults);
  const origins = new Set(hung.flatMap((each) => calls.usualCallsOf(each)).map(({ origin }) => origin));
  const made = calls.all.filter((call) => isInFaults(call) && (origins.has(call.origin) || !calls.isBackground(call)));
  const samples = hung.slice(0, samplesMax).map((request) => ({ request, own: calls.callsOf(request) }));
  const long = made.filter((call) => durationOf(call) >= longShareMin * timeoutMs);
  const usualCount = arrivals.reduce((sum, each) => sum + calls.usualCallsOf(each).length, 0);
  const isRepeating = made.length > repeatFactor * usualCount;
  const isQueued = repeatFactor * made.length < arrivals.filter((each) => calls.usualCallsOf(each).length > 0).length ||
    isMost(samples, ({ request, own }) =>
      (own[0]?.began ?? Infinity) - request.began > (1 - deadlineShare) * timeoutMs);
  const unanswered = samples.flatMap(({ request, own }) => own.slice(-1).filter((call) =>
    call.hasFailed && request.failure !== null && call.ended < request.ended - (1 - longShareMin) * timeoutMs));
  if (!isRepeating && !isQueued && 2 * unanswered.length > samples.length) return unansweredError(evidence, unanswered);
  const waited = long.length > 0 ? long : made;
  const longestMs = percentileOf(waited.map(durationOf), 100) ?? 0;
  const limitMs = deadlineShare * timeoutMs;
  const fixes = [
    ...(long.length > 0 ? [sdkDeadlineFix(long[0]?.client ?? "", limitMs)] : []),
    ...(isRepeating ? [`The service repeats failed calls itself: stop after ${durationText(limitMs)} in all, and ` +
      "respond with 503."] : []),
    ...(isQueued && made.length > 0 ? [concurrencyFix(evidence, made, arrivals)] : []),
  ];
  return {
    kind: "hang", subject: [serviceNameOf(waited[0]?.instance ?? hung[0]?.instance ?? "")],
    places: waited.slice(0, samplesMax).map((call) => calls.placeOf(call)),
    detail: `Calls took up to ${durationText(longestMs)} with retries, and users wait ${durationText(timeoutMs)}.`,
    fix: fixes.join(" ") || "No single call was too long, but those of a request add up. End the request with 503 " +
      `at its first failed call, and give all its calls one timeout of ${durationText(limitMs)}.`,
  };
}

function unansweredError({ context: { calls } }: ProblemEvidence, failed: readonly ProgramCall[]): Diagnosis {
  return {
    kind: "unanswered-error", subject: [serviceNameOf(failed[0]?.instance ?? "")],
    places: failed.map((call) => calls.placeOf(call)),
    detail: "Their last call had failed in time, and they made no other.",
    fix: "The code that gets the error of this call sends no response. Respond with 503 there.",
  };
}

/** By Little's law, an instance has as many open requests as arrive in the time for which each one waits. */
function concurrencyFix(
  evidence: ProblemEvidence, made: readonly ProgramCall[], arrivals: readonly UserRequest[],
): string {
  const { faultsBegan, faultsEnded } = evidence.context.times;
  const byInstance = [...Map.groupBy(made, ({ instance }) => instance).values()];
  const most = percentileOf(byInstance.flatMap((own) => {
    const spans = new Spans(own);
    return own.map(({ began }) => spans.countOverlapping({ began, ended: began }));
  }), 100) ?? 1;
  const needed = (2 * arrivals.length * timeoutMsOf(evidence)) / byInstance.length / (faultsEnded - faultsBegan);
  return `Requests queue, because an instance made only ${most === 1 ? "one call" : `${most} calls`} at a time. ` +
    `Allow ${10 * Math.ceil(Math.max(needed, 2 * most) / 10)} at once, with more threads or connections` +
    `${most === 1 ? ", and make no blocking call on an event loop" : ""}.`;
}

function timeoutMsOf({ drill: { traffic } }: ProblemEvidence): number {
  return traffic !== undefined && isGenerated(traffic) ? traffic.timeoutMs : timeoutMsDefault;
}
