// Finds what requests were waiting for when their users gave up, and the setting that ends the wait.
import { durationText } from "@azimuth/harness/duration.ts";
import { clientDeadlineFix } from "@azimuth/problems/advice/client-settings.ts";
import { sdkDeadlineFix } from "@azimuth/problems/advice/sdk-settings.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { isGenerated, timeoutMsDefault } from "@azimuth/zonal-service/spec.ts";
import { deadlineShare, longShareMin, repeatFactor } from "../thresholds.ts";
import { Spans } from "../users/instance-activity.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import { percentileOf } from "../verdict/percentile.ts";
import { durationOf, type Timed } from "../verdict/raised-latency.ts";
import { causes } from "./diagnoses.ts";
import { callerOf, isMost, type ProblemEvidence } from "./problem-evidence.ts";
import type { Diagnosis } from "./problem-kinds.ts";

/** How requests spent their time during the faults. */
interface Waits {
  /** The calls for requests, and those among them that outlasted a user. */
  readonly made: readonly ProgramCall[];
  readonly long: readonly ProgramCall[];
  /** The failed calls after which nothing more happened, if most requests had one. */
  readonly unanswered: readonly ProgramCall[];
  /** The most calls that one instance had open, and the requests that it got in a millisecond. */
  readonly openMax: number;
  readonly ratePerInstance: number;
  /** Whether requests made more calls than usual. */
  readonly isRepeating: boolean;
  /** Whether requests waited before their first call, and whether the calls of others were the reason. */
  readonly isQueued: boolean;
  readonly isBlocked: boolean;
  /** Whether several calls of a request together took most of its time. */
  readonly addsUp: boolean;
}

const samplesMax = 60;

export function diagnoseDependencyHang(evidence: ProblemEvidence, dependency: string): Diagnosis {
  const { service, client } = callerOf(evidence, dependency);
  return {
    kind: "hang", subject: [service, dependency], dependency,
    places: [{ service, operation: `calls to ${dependency}` }],
    fix: clientDeadlineFix({ dependency, client }, limitMsOf(evidence)),
  };
}

/** `hung` are the requests that were slow or got no response. Returns undefined if they did not wait for calls. */
export function diagnoseDatabaseHang(evidence: ProblemEvidence, hung: readonly UserRequest[]): Diagnosis | undefined {
  const waits = measureWaits(evidence, hung);
  const { made, long, unanswered, isRepeating, isQueued, isBlocked, addsUp } = waits;
  if (unanswered.length > 0 && !isRepeating && !isQueued) return unansweredError(evidence, unanswered);
  const timeoutMs = timeoutMsOf(evidence);
  const limitMs = limitMsOf(evidence);
  const limit = durationText(limitMs);
  const fix = [
    long.length > 0 && sdkDeadlineFix(long[0]?.client ?? "", limitMs),
    isRepeating && `The service repeats failed calls itself: stop after ${limit} in all, and respond with 503.`,
    isQueued && isBlocked && concurrencyFix(evidence, waits),
    addsUp && !isRepeating && long.length === 0 && "No single call was too long, but those of a request add up. " +
      `End the request with 503 at its first failed call, and give all its calls one timeout of ${limit}.`,
  ].filter(Boolean).join(" ");
  if (fix === "") return isQueued ? lackOfCapacity(evidence.drill.service?.name) : undefined;
  const waited = long.length > 0 ? long : made;
  const longestMs = percentileOf(waited.map(durationOf), 100) ?? 0;
  return {
    kind: "hang", subject: [serviceNameOf(waited[0]?.instance ?? hung[0]?.instance ?? "")], fix,
    places: waited.slice(0, samplesMax).map((call) => evidence.context.calls.placeOf(call)),
    detail: `Calls took up to ${durationText(longestMs)} with retries, and users wait ${durationText(timeoutMs)}.`,
  };
}

/** Whether the service itself repeated its calls during the faults. */
export function repeatsCalls(evidence: ProblemEvidence, hung: readonly UserRequest[]): boolean {
  return measureWaits(evidence, hung).isRepeating;
}

export function lackOfCapacity(service: string | undefined): Diagnosis {
  return {
    kind: "capacity", subject: [service], places: [{ service }],
    fix: "Give each instance half as much capacity again, so that two can do the work of three, and respond with " +
      "503 at once when its queue is long.",
  };
}

function measureWaits(evidence: ProblemEvidence, hung: readonly UserRequest[]): Waits {
  const { calls, times, requests } = evidence.context;
  const timeoutMs = timeoutMsOf(evidence);
  const isInFaults = ({ began }: Timed): boolean => began >= times.faultsBegan && began < times.faultsEnded;
  const needsCall = (request: UserRequest): boolean => calls.usualCallsOf(request).length > 0;
  const arrivals = requests.filter(isInFaults).filter(needsCall);
  const origins = new Set(hung.flatMap((each) => calls.usualCallsOf(each)).map(({ origin }) => origin));
  const made = calls.all.filter((call) => isInFaults(call) && (origins.has(call.origin) || !calls.isBackground(call)));
  const samples = hung.filter(needsCall).slice(0, samplesMax).map((each) => ({ ...each, own: calls.callsOf(each) }));
  const long = made.filter((call) => durationOf(call) >= longShareMin * timeoutMs);
  // An SDK whose retries take that long was still waiting to retry a call with fewer attempts.
  const attemptsMax = percentileOf(long.map(({ attempts }) => attempts.length), 100) ?? 0;
  const unanswered = samples.flatMap(({ failure, ended, own }) => own.slice(-1).filter((call) =>
    call.hasFailed && call.attempts.length >= attemptsMax &&
    failure !== null && call.ended < ended - (1 - longShareMin) * timeoutMs));
  const spansByInstance =
    new Map([...Map.groupBy(made, ({ instance }) => instance)].map(([name, own]) => [name, new Spans(own)]));
  const openAt = ({ instance, began }: Pick<UserRequest, "instance" | "began">): number =>
    spansByInstance.get(instance)?.countOverlapping({ began, ended: began }) ?? 0;
  const openMax = percentileOf(made.map(openAt), 100) ?? 0;
  const isBehind = (some: readonly UserRequest[]): boolean => repeatFactor * made.length < some.length;
  return {
    made, openMax, long, unanswered: 2 * unanswered.length > samples.length ? unanswered : [],
    ratePerInstance: arrivals.length / spansByInstance.size / (times.faultsEnded - times.faultsBegan),
    isRepeating: arrivals.length > 0 &&
      made.length > repeatFactor * arrivals.flatMap((each) => calls.usualCallsOf(each)).length,
    isQueued: isBehind(arrivals) ||
      isMost(samples, ({ began, own }) => (own[0]?.began ?? Infinity) - began > (1 - deadlineShare) * timeoutMs),
    isBlocked: openMax > 0 && (isBehind(arrivals.filter(({ attempt }) => attempt === 1)) ||
      isMost(arrivals, (each) => openAt(each) >= openMax)),
    addsUp: isMost(samples, ({ own }) => own.length > 1 &&
      own.reduce((sum, call) => sum + durationOf(call), 0) >= deadlineShare * timeoutMs),
  };
}

function unansweredError({ context: { calls } }: ProblemEvidence, failed: readonly ProgramCall[]): Diagnosis {
  return {
    ...causes.unansweredError(serviceNameOf(failed[0]?.instance ?? "")),
    places: failed.map((call) => calls.placeOf(call)),
    detail: "Their last call had failed in time, and they made no other.",
  };
}

/** By Little's law, an instance has as many open requests as arrive in the time for which each one waits. */
function concurrencyFix(evidence: ProblemEvidence, { openMax, ratePerInstance }: Waits): string {
  const needed = 2 * Math.max(openMax, ratePerInstance * timeoutMsOf(evidence));
  return `Requests queue, because an instance made only ${openMax === 1 ? "one call" : `${openMax} calls`} at a ` +
    `time. Allow ${10 * Math.ceil(needed / 10)} at once, with more threads or connections` +
    `${openMax === 1 ? ", and make no blocking call on an event loop" : ""}.`;
}

/** Returns the time within which the advice makes a call end. */
export function limitMsOf(evidence: ProblemEvidence): number {
  return deadlineShare * timeoutMsOf(evidence);
}

function timeoutMsOf({ drill: { traffic } }: ProblemEvidence): number {
  return traffic !== undefined && isGenerated(traffic) ? traffic.timeoutMs : timeoutMsDefault;
}
