// Detects that the machine was too overloaded for a drill to prove anything: the routers shed load, or calls failed or
// were slow before the first fault. Injected errors and a table's own capacity limits do not count.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { NoVerdict } from "../drill-verdict.ts";
import { injectedEffect } from "../legacy-names.ts";
import { isFailure, isThrottled, type Call } from "./calls.ts";
import { percentileOf } from "./percentile.ts";

const shedPercentMin = 10;
const failedPercentMin = 10;
/** The machine is slow if the p75 latency reaches this. */
const slowMs = 500;
const slowPercentile = 75;
/** Fewer calls than this are no evidence. */
const callsMin = 5;

/** Returns a note, or undefined if the machine was not overloaded. `faultsBegan` is the start of the first fault. */
export function describeOverload(calls: readonly Call[], faultsBegan: number): string | undefined {
  const reason = findOverload(calls, faultsBegan);
  return reason && `The machine was overloaded, so the result is unreliable: ${reason}.`;
}

/** Returns the reason if the calls of the steady state show that no fault could prove anything. */
export function findUnsteadyCalls(calls: readonly Call[], hasFaults: boolean): NoVerdict | undefined {
  // A fault that is already active explains errors and latency.
  if (hasFaults) return undefined;
  const overload = findOverload(calls, Infinity);
  if (overload !== undefined) return { limitedBy: "machine", message: `The machine is overloaded: ${overload}.` };
  const failed = calls.filter(({ outcome }) => outcome === "failed");
  if (calls.length < callsMin || !isShare(failed.length, calls.length, failedPercentMin)) return undefined;
  const message = `The steady state is already failing: ${failed.length} of ${calls.length} calls failed before the ` +
    `first fault, such as ${failed[0]?.operation} with ${failed[0]?.attempts.at(-1)?.error ?? "no response"}.`;
  return { limitedBy: "application", message };
}

function findOverload(calls: readonly Call[], faultsBegan: number): string | undefined {
  const attempts = calls.flatMap((call) => call.attempts);
  const shed = attempts.filter(wasShed).length;
  if (attempts.length >= callsMin && isShare(shed, attempts.length, shedPercentMin)) {
    return `its routers shed ${shed} of ${attempts.length} requests because too many were waiting`;
  }
  const before = calls.filter(({ ended }) => ended < faultsBegan);
  if (before.length < callsMin) return undefined;
  const failed = before.filter(({ attempts: own }) => isOwnFailure(own.at(-1) as RequestRecord)).length;
  if (isShare(failed, before.length, failedPercentMin)) {
    return `${failed} of ${before.length} calls failed before the first fault`;
  }
  const ms = percentileOf(before.map(({ began, ended }) => ended - began), slowPercentile) as number;
  if (ms < slowMs) return undefined;
  return `a quarter of the calls took ${Math.round(ms)} ms or more before the first fault`;
}

function isShare(part: number, whole: number, percentMin: number): boolean {
  return part * 100 >= whole * percentMin;
}

function isOwnFailure(request: RequestRecord): boolean {
  if (injectedEffect(request) !== null) return false;
  return isThrottled(request.error) ? wasShed(request) : isFailure(request);
}

/** Whether the router shed the request. Throttling by a table's limits differs in that it names its reasons. */
function wasShed(request: RequestRecord): boolean {
  const { error, output = "" } = request;
  return error === "ThrottlingException" && injectedEffect(request) === null && !/throttlingReasons/i.test(output);
}
