// Sorts the failed and slow requests of a service's users by what the evidence shows about each: the state of its
// instance, that instance's DynamoDB calls, and its load. No rule reads a path or a response body.
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import {
  isOwnError,
  type InstancePeriod,
  type InstanceState,
  type RelayedCall,
  type UserRequest,
} from "@azimuth/zonal-service/evidence.ts";
import type { DrillTimes, Timed } from "../../evidence/drill-times.ts";
import {
  exitSlackMs,
  groupGapMs,
  leadMs,
  slowCallMsMin,
  slowFactor,
  slowMs,
  stormCallsMin,
  stormFactor,
  totalStormFactor,
  waitingCallsMin,
} from "../../spec/thresholds.ts";
import { durationOf } from "../raised-latency.ts";
import { DeferredCalls } from "./deferred-calls.ts";
import { failoverOf, findFailovers, type Failover } from "./failovers.ts";
import { InstanceActivity, Spans, unreachableStates } from "./instance-activity.ts";
import type { ProgramCall } from "./program-calls.ts";
import { isRepeatedWrite } from "./request-calls.ts";
import { routeCallsCounter } from "./route-calls.ts";
import type { Cause } from "./users-summary.ts";

export interface CauseEvidence {
  /** In the order in which they began. */
  readonly requests: readonly UserRequest[];
  readonly calls: readonly RelayedCall[];
  readonly periods: readonly InstancePeriod[];
  readonly times: DrillTimes;
  /** The instances whose DynamoDB calls went through their relays. Nothing is known about the calls of others. */
  readonly observed: ReadonlySet<string>;
  /** If no relay has seen a call, the calls that the routers have recorded. Their instances are not known. */
  readonly unattributedCalls?: readonly RelayedCall[];
  /** The calls for the writes that users have repeated. They are no evidence of a retry storm. */
  readonly repetitionCalls?: readonly ProgramCall[];
  /** The periods in which a fault made reads stale. */
  readonly staleSpans?: readonly Timed[];
  /** Returns the other program that explains a request, if any (sources.ts). */
  readonly sourceOf?: (request: UserRequest) => Source | undefined;
}

/** The origin of failures in another program. */
export interface Source {
  readonly cause: Cause;
  /** The name of the service in which they began. */
  readonly service: string;
  /** Returns the rest of a sentence that begins with "web failed because", and perhaps more sentences. */
  describe(span: Timed): string;
}

/** Requests with one cause that are close in time. */
export interface CauseGroup extends Timed {
  readonly cause: Cause;
  readonly members: readonly UserRequest[];
  readonly failover?: Failover | undefined;
  readonly source?: Source | undefined;
}

export interface Causes {
  readonly groups: readonly CauseGroup[];
  readonly causeByRequest: ReadonlyMap<UserRequest, Cause>;
  readonly activityByInstance: ReadonlyMap<string, InstanceActivity>;
  readonly deferredByInstance: ReadonlyMap<string, DeferredCalls>;
  readonly steady: SteadyState;
}

/** The averages of one instance before the faults. */
export interface SteadyState {
  readonly requestsPerSecond: number;
  readonly inFlight: number;
  readonly callsPerRequest: number;
}

export const downStates: readonly InstanceState[] = ["killed", "stopped", ...unreachableStates];

export function findCauses(evidence: CauseEvidence): Causes {
  const { requests, calls, periods, times, observed, unattributedCalls = [], staleSpans = [], sourceOf } = evidence;
  const isSteady = ({ began, ended }: Timed): boolean => began >= times.began && ended < times.faultsBegan;
  const limitOf = (all: readonly Timed[], msMin: number): number =>
    Math.max(msMin, slowFactor * (percentileOf(all.filter(isSteady).map(durationOf), 90) ?? 0));
  const limits = { slowRequestMs: limitOf(requests, slowMs), slowCallMs: limitOf(calls, slowCallMsMin) };
  const callsByInstance = Map.groupBy(calls, ({ instance }) => instance);
  const requestsByInstance = Map.groupBy(requests, ({ instance }) => instance);
  const names = new Set([...requestsByInstance.keys(), ...periods.map(({ instance }) => instance)]);
  const activityOf = (name: string): InstanceActivity =>
    new InstanceActivity({
      requests: requestsByInstance.get(name) ?? [],
      calls: callsByInstance.get(name) ?? [],
      periods: periods.filter(({ instance }) => instance === name),
      ...limits,
    });
  const activityByInstance = new Map(
    [...names].filter((name) => name !== null).map((name) => [name, activityOf(name)]),
  );
  const steady = steadyStateOf(requests.filter(isSteady), calls.filter(isSteady).length, times);
  const deferredByInstance = new Map(
    [...activityByInstance].map(([name, activity]) => {
      // A process that has ended leaves no work behind.
      const received = (requestsByInstance.get(name) ?? []).filter(
        (request) =>
          request.failure === null || activity.periodIn(["killed", "stopped", "crashed"], request) === undefined,
      );
      return [name, new DeferredCalls(received, callsByInstance.get(name) ?? [], steady.callsPerRequest)];
    }),
  );
  const served = requests.filter(isSteady);
  const countRouteCalls = routeCallsCounter({ ...steady, requests, steadyRequests: served, activityByInstance });
  const countExtraCalls = extraCallsCounter(evidence, steady);
  const stale = new Spans(staleSpans);
  const unattributed = new InstanceActivity({ requests: [], calls: unattributedCalls, periods: [], ...limits });
  const [allCalls, allRequests] = [new Spans(calls).starts, new Spans(requests).starts];
  const isBad = (request: UserRequest): boolean =>
    request.failure !== null || durationOf(request) > limits.slowRequestMs;
  const sourceByRequest = new Map<UserRequest, Source>();
  const causeByRequest = new Map(
    requests.filter(isBad).map((request) => {
      const { instance, began, ended } = request;
      const lately = { began: began - leadMs, ended };
      const source = sourceOf?.(request);
      const context = {
        steady,
        isObserved: observed.has(instance ?? ""),
        isAfterFaults: began >= times.faultsEnded,
        unattributed,
        lacksDependency: source !== undefined,
        mayBeStale: stale.countOverlapping(request) > 0,
        deferredCalls: deferredByInstance.get(instance ?? "")?.countAt(began - leadMs) ?? 0,
        routeCalls: countRouteCalls(instance, lately),
        extraCalls: countExtraCalls(instance, lately),
        // The calls of a worker move with it, which raises those of one instance but not those of all.
        hasMoreCalls:
          allCalls.countIn(lately) >= totalStormFactor * steady.callsPerRequest * allRequests.countIn(lately),
      };
      const cause = causeOf(request, activityByInstance.get(instance ?? ""), context);
      if (cause === "dead dependency" && source !== undefined) sourceByRequest.set(request, source);
      return [request, cause];
    }),
  );
  const failovers = findFailovers({
    requests,
    causeByRequest,
    instanceCount: Math.max(2, names.size - Number(names.has(null))),
    downPeriods: periods.filter(({ state }) => state === "crashed" || downStates.includes(state)),
    steadyRate: (1_000 * served.length) / Math.max(1, times.faultsBegan - times.began),
  });
  const groups = groupCauses(causeByRequest, failovers, sourceByRequest);
  for (const { cause, members } of groups) for (const request of members) causeByRequest.set(request, cause);
  return { groups, causeByRequest, activityByInstance, deferredByInstance, steady };
}

/** Returns a function that counts the successful calls which repeated writes have made beyond the usual number. */
function extraCallsCounter({ requests, repetitionCalls = [] }: CauseEvidence, { callsPerRequest }: SteadyState) {
  const startsByInstance = (all: readonly (UserRequest | ProgramCall)[]) =>
    new Map([...Map.groupBy(all, ({ instance }) => instance)].map(([name, own]) => [name, new Spans(own).starts]));
  const made = startsByInstance(repetitionCalls.filter(({ hasFailed }) => !hasFailed));
  const received = startsByInstance(requests.filter(isRepeatedWrite));
  return (instance: string | null, span: Timed): number =>
    Math.max(
      0,
      (made.get(instance)?.countIn(span) ?? 0) - callsPerRequest * (received.get(instance)?.countIn(span) ?? 0),
    );
}

/** All requests of one failover form one group, whatever each of them got. */
function groupCauses(
  causeByRequest: Causes["causeByRequest"],
  failovers: readonly Failover[],
  sourceByRequest: ReadonlyMap<UserRequest, Source>,
): readonly CauseGroup[] {
  const groups: (Omit<CauseGroup, "ended" | "members"> & { ended: number; members: UserRequest[] })[] = [];
  const lastByKind = new Map<Cause | Failover | Source, (typeof groups)[number]>();
  for (const [request, own] of causeByRequest) {
    const { began } = request;
    const [failover, source] = [failoverOf(failovers, request, own), sourceByRequest.get(request)];
    let group = lastByKind.get(failover ?? source ?? own);
    if (group === undefined || (failover === undefined && began - group.ended > groupGapMs)) {
      const cause = failover === undefined ? (source?.cause ?? own) : "failover";
      groups.push((group = { cause, failover, source, began, ended: began, members: [] }));
      lastByKind.set(failover ?? source ?? own, group);
    }
    group.ended = began;
    group.members.push(request);
  }
  return groups;
}

/** Tells whether the instance had a slow call during a request, and started calls for under half of its arrivals. */
export function waitsBehindCalls(request: UserRequest, activity: InstanceActivity, steady: SteadyState): boolean {
  // A request that needs several calls may be waiting for its own first one.
  const expected = Math.min(1, steady.callsPerRequest) * activity.requests.starts.countIn(request);
  return (
    !isOwnError(request) &&
    expected >= waitingCallsMin &&
    activity.calls.starts.countIn(request) < expected / 2 &&
    activity.slowCalls.countOverlapping(request) > 0
  );
}

function steadyStateOf(requests: readonly UserRequest[], calls: number, times: DrillTimes): SteadyState {
  const { size } = new Set(requests.map(({ instance }) => instance));
  const instanceMs = Math.max(1, (times.faultsBegan - times.began) * size);
  return {
    requestsPerSecond: (1_000 * requests.length) / instanceMs,
    inFlight: requests.reduce((sum, request) => sum + durationOf(request), 0) / instanceMs,
    callsPerRequest: calls / Math.max(1, requests.length),
  };
}

/** What is known about the time of a request, besides the activity of its instance. */
interface RequestContext {
  readonly steady: SteadyState;
  /** Whether the instance's DynamoDB calls are known. */
  readonly isObserved: boolean;
  readonly isAfterFaults: boolean;
  readonly lacksDependency: boolean;
  readonly mayBeStale: boolean;
  readonly deferredCalls: number;
  readonly routeCalls: number;
  readonly extraCalls: number;
  readonly hasMoreCalls: boolean;
  readonly unattributed: InstanceActivity;
}

/** Returns the cause of a failed or slow request. The first rule that applies decides. */
function causeOf(request: UserRequest, activity: InstanceActivity | undefined, context: RequestContext): Cause {
  const { steady, isObserved, isAfterFaults, lacksDependency, mayBeStale, unattributed } = context;
  const { began, ended, failure } = request;
  if (failure === "no instance") return "no healthy instance";
  if (failure === "not sent" || activity === undefined) return "machine";
  if (failure === "large headers") return "large headers";
  const isOwn = isOwnError(request);
  const isBroken = failure === "bad gateway" || failure === "broken";
  // An instance that has responded was alive, although it may have been frozen or cut off before.
  const hasResponded = isOwn || failure === null;
  if (activity.periodIn(hasResponded ? unreachableStates : downStates, request)) return "dead instance";
  // A connection to a killed instance is silent until its next process runs.
  if (failure === null && activity.periodIn(["killed"], { began, ended: began })) return "dead instance";
  if (!hasResponded && activity.periodIn(["crashed"], { began, ended: ended + exitSlackMs })) return "crash";
  if (isBroken) return "broken connection";
  const lately = { began: began - leadMs, ended };
  const calls = activity.calls.starts.countIn(lately);
  const { deferredCalls, routeCalls, extraCalls, hasMoreCalls } = context;
  const usualCalls =
    Math.max(routeCalls, steady.callsPerRequest * activity.requests.starts.countIn(lately)) + deferredCalls;
  const isStorm =
    hasMoreCalls &&
    usualCalls > 0 &&
    !(isOwn && request.status < 500) &&
    calls - activity.failedCalls.starts.countIn(lately) - extraCalls >=
      Math.max(stormCallsMin, stormFactor * usualCalls);
  // Once its trigger is gone, a storm's own load is what makes calls slow.
  if (isStorm && isAfterFaults) return "retry storm";
  const hasFailedCall = activity.failedCalls.ends.countIn(request) > 0;
  // A 4xx response follows from a rejected call, also when that was the retry of a failed one.
  if (isOwn && activity.rejectedCalls.ends.countIn(request) > 0 && (request.status < 500 || !hasFailedCall)) {
    return "rejected calls";
  }
  // An instance cancels the calls of a request whose time its dependency has used up.
  const blamesDatabase = activity.errorCalls.ends.countIn(request) + activity.slowCalls.countOverlapping(request) > 0;
  if (lacksDependency && !blamesDatabase) return "dead dependency";
  if (hasFailedCall && !waitsBehindCalls(request, activity, steady)) return "failed calls";
  if (activity.periodIn(["slow network"], request)) return "slow network";
  if (activity.slowCalls.countOverlapping(request) > 0) return "slow calls";
  if (isStorm) return "retry storm";
  if (unattributed.failedCalls.countOverlapping(request) > 0) return "failed calls";
  if (isOwn && unattributed.rejectedCalls.ends.countIn(request) > 0) return "rejected calls";
  // A circuit breaker rightly stays open while the calls that it lets through fail.
  if (isOwn && !isAfterFaults && activity.failedCalls.ends.countIn(lately) > 0) return "failed calls";
  if (isOwn && mayBeStale && activity.calls.ends.countIn(request) > 0) return "stale reads";
  if (isOwn) return isObserved ? "errors without failed calls" : "unknown";
  const isCrowded = activity.requests.countOverlapping({ began, ended: began }) >= 2 * steady.inFlight + 3;
  const makesProgress =
    calls + activity.successes.ends.countIn(lately) + activity.slowSuccesses.ends.countUntil(ended) > 0;
  if (isCrowded && makesProgress) return "queue";
  return failure === null ? "unknown" : "no response";
}

export const timeoutFailures: readonly UserRequest["failure"][] = ["timeout", "unfinished", "gateway timeout"];

/** A load balancer that fails open forwards such requests, so only the instances' states show them. */
export function withoutHealthyInstance(
  requests: readonly UserRequest[],
  { periods, checkedInstances }: { periods: readonly InstancePeriod[]; checkedInstances: readonly string[] },
): readonly UserRequest[] {
  const unhealthy = checkedInstances.map(
    (name) => new Spans(periods.filter(({ instance, state }) => instance === name && state === "unhealthy")),
  );
  return requests.filter(
    ({ failure, began }) =>
      failure === "no instance" ||
      (unhealthy.length > 0 && unhealthy.every((spans) => spans.countOverlapping({ began, ended: began }) > 0)),
  );
}
