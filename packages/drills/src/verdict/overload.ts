// Tells whether the machine under the cluster was too busy for a drill to prove anything: the routers turned requests
// away because too many waited for their turn, or calls already failed or crawled before anything was broken. What a
// fault did to answers on purpose does not count, nor do the limits that a table was given.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { isFailure, isThrottled, type Call } from "./calls.ts";
import { percentileOf } from "./percentile.ts";

const shedPercentMin = 10;
const failedPercentMin = 10;
/** A quarter of the calls took longer. */
const slowMs = 500;
const slowPercentile = 75;
/** Fewer say nothing. */
const callsMin = 5;

/** A sentence, or undefined when the machine had time enough. `brokenAt`: when the first fault began. */
export function describeOverload(calls: readonly Call[], brokenAt: number): string | undefined {
  const attempts = calls.flatMap((call) => call.attempts);
  const shed = attempts.filter(wasShed).length;
  if (attempts.length >= callsMin && isShare(shed, attempts.length, shedPercentMin)) {
    return overloadNote(`its routers shed ${shed} of ${attempts.length} requests because too many were waiting`);
  }
  const before = calls.filter(({ ended }) => ended < brokenAt);
  if (before.length < callsMin) return undefined;
  const failed = before.filter(({ attempts: own }) => isOwnFailure(own.at(-1) as RequestRecord)).length;
  if (isShare(failed, before.length, failedPercentMin)) {
    return overloadNote(`${failed} of ${before.length} calls failed before the first fault`);
  }
  const ms = percentileOf(before.map(({ began, ended }) => ended - began), slowPercentile) as number;
  if (ms < slowMs) return undefined;
  return overloadNote(`a quarter of the calls took ${Math.round(ms)} ms or more before the first fault`);
}

function overloadNote(reason: string): string {
  return `The machine was overloaded, so the result is unreliable: ${reason}.`;
}

function isShare(part: number, whole: number, percentMin: number): boolean {
  return part * 100 >= whole * percentMin;
}

function isOwnFailure(request: RequestRecord): boolean {
  if (request.disturbance !== null) return false;
  return isThrottled(request.error) ? wasShed(request) : isFailure(request);
}

/** A table's own limits throttle, too, but they name their reasons. */
function wasShed({ error, disturbance, output = "" }: RequestRecord): boolean {
  return error === "ThrottlingException" && disturbance === null && !/throttlingReasons/i.test(output);
}
