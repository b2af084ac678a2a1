// Computes what the users of a service saw (users-summary.ts) from the records of the load balancer, the relays and the
// instances. It is a pure function, and takes O(n log n) time in the number of records.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { InstancePeriod, RelayedCall, ServiceCall, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { InstanceResult } from "@azimuth/zonal-service/instances/instance.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import type { DrillTimes } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import type { ServiceRecord } from "../../evidence/service-record.ts";
import { exitSlackMs } from "../../spec/thresholds.ts";
import { durationOf } from "../raised-latency.ts";
import { countLosses } from "../routes/count-losses.ts";
import { staleSpansOf } from "../routes/impairments.ts";
import type { Verification } from "../routes/route-finding.ts";
import type { RoutesResult } from "../routes/routes-result.ts";
import { summarizeVerification } from "../routes/verification.ts";
import { computeTimeline } from "../time-buckets.ts";
import type { Tolerate } from "../tolerances.ts";
import { findAwaited } from "./awaited-connections.ts";
import { describeCauses, describeGroup } from "./describe-causes.ts";
import { findCauses, type CauseGroup, type Causes } from "./find-causes.ts";
import { isFailedCall, Spans } from "./instance-activity.ts";
import { isRepeatedWrite } from "./request-calls.ts";
import { Sources, type SystemEvidence } from "./sources.ts";
import { measureUserOutages } from "./user-outage.ts";
import { measureRecovery } from "./user-recovery.ts";
import type { LostSummary, UserCounts, UsersSummary, ZoneUsers } from "./users-summary.ts";

interface UsersContext {
  readonly faults: readonly LoggedFault[];
  readonly routes: RoutesResult;
  readonly records: readonly RequestRecord[];
  readonly tolerate?: Tolerate;
  readonly workers: readonly string[];
  readonly isKubernetes?: boolean;
}

export interface MeasuredUsers extends Pick<Causes, "causeByRequest" | "groups"> {
  readonly users: UsersSummary;
  /** Returns the sentences on the cause of a group. */
  describe(group: CauseGroup): string;
}

const namesMax = 20;
const statesMax = 200;
const lostExamplesMax = 20;
const lostGroupsMax = 3;
/** An instance may not yet have accepted a request that is younger than this. */
const acceptMs = 100;
/** A call that begins within this time after a response may be its write. */
const lateWriteMs = 1_000;

/** Returns the requests that count, in the order in which they began. */
export function countedRequests(
  { requests }: Pick<ServiceRecord, "requests">,
  times: DrillTimes,
): readonly UserRequest[] {
  return requests
    .filter(({ began }) => began >= times.began && began <= times.ended)
    .sort((one, other) => one.began - other.began);
}

export function measureUsers(
  record: ServiceRecord,
  times: DrillTimes,
  { faults, routes, records, tolerate, workers, isKubernetes }: UsersContext,
): MeasuredUsers {
  const { instances, machine, trafficOutput, skipped } = record;
  const system = systemEvidenceOf(record, times, { faults, routes, records });
  const { requests, calls, serviceCalls, periods } = system;
  const callsByInstance = Map.groupBy(calls, ({ instance }) => instance);
  const requestsByInstance = Map.groupBy([...requests, ...serviceCalls], ({ instance }) => instance);
  const evidence = new Sources(system).evidenceOf(serviceNameOf(instances[0]?.name ?? ""), requests);
  const total = countsOf(requests);
  const byPhase = Object.groupBy(requests, ({ began, ended }) =>
    ended < times.faultsBegan || faults.length === 0 ? "before" : began >= times.faultsEnded ? "after" : "during",
  );
  const causes = findCauses(evidence);
  const awaited = findAwaited(periods, times, workers);
  const dropped = countDropped(requests, periods);
  // A terminated instance stays in rotation until its health checks fail, which no delay of its exit can bridge.
  const refusedAtStop =
    isKubernetes && faults.every(({ spec }) => spec.kind !== "terminate") ? countRefusedAtStop(requests, periods) : 0;
  const users = {
    ...total,
    ...measureRecovery(requests, times, tolerate),
    outage: measureUserOutages(requests, times).outage,
    before: countsOf(byPhase.before),
    during: countsOf(byPhase.during),
    after: countsOf(byPhase.after),
    zones: instances.map((instance) =>
      measureZone(instance, requestsByInstance.get(instance.name), callsByInstance.get(instance.name), times),
    ),
    byRequest: [...Map.groupBy(requests, ({ name }) => name)]
      .map(([name, own]) => ({ name, ...countsOf(own), statuses: statusesOf(own) }))
      .sort((one, other) => other.failed - one.failed || other.requests - one.requests)
      .slice(0, namesMax),
    causes: describeCauses(evidence, causes),
    findings: routes.findings,
    checks: routes.checks,
    losses: countLosses(record.isVerified ? routes.verified : [], routes),
    verification: record.isVerified ? summarizeLoss(summarizeVerification(routes.verified), periods, calls) : null,
    timeline: timelineOf(requests, times),
    states: periods
      .filter(({ peer }) => peer === undefined)
      .slice(0, statesMax)
      .map((period) => ({ ...period, ended: Math.min(period.ended, times.ended) })),
    uncounted: {
      requests: record.requests.length - total.requests,
      failed: record.requests.filter(({ failure }) => failure !== null).length - total.failed,
    },
    machine,
    trafficOutput,
    skipped,
    ...(awaited.length > 0 && { awaited }),
    ...(dropped > 0 && { dropped }),
    ...(refusedAtStop > 0 && { refusedAtStop }),
  };
  return { ...causes, users, describe: (group) => describeGroup(evidence, causes, group) };
}

/** Selects the records of the measured period, from which the causes are derived. */
function systemEvidenceOf(
  record: ServiceRecord,
  times: DrillTimes,
  { faults, routes, records }: Pick<UsersContext, "faults" | "routes" | "records">,
): SystemEvidence {
  const { instances } = record;
  const requests = countedRequests(record, times);
  const calls = record.calls.filter(({ began, ended }) => ended >= times.began && began <= times.ended);
  const periods = record.periods.filter(({ began, ended }) => ended >= times.began && began <= times.ended);
  const serviceCalls = countedRequests({ requests: record.serviceCalls ?? [] }, times) as readonly ServiceCall[];
  const observed = new Set(record.calls.length === 0 ? [] : instances.map(({ name }) => name));
  const unattributedCalls =
    record.calls.length > 0
      ? []
      : records.map(({ began, ended, status, error }) => ({ instance: "", began, ended, status, error }));
  return {
    requests,
    calls,
    serviceCalls,
    periods,
    instances,
    times,
    observed,
    unattributedCalls,
    repetitionCalls: requests.some(isRepeatedWrite) ? [...routes.context.calls.callsOfRepetitions()] : [],
    staleSpans: staleSpansOf(faults),
  };
}

/** Draws each request at its arrival, as the outage counts it. */
function timelineOf(requests: readonly UserRequest[], times: DrillTimes): UsersSummary["timeline"] {
  return computeTimeline(
    requests.map(({ began, ended, failure }) => ({
      began,
      ended,
      attempts: [],
      outcome: failure === null ? "completed" : "failed",
    })),
    times,
    "began",
  );
}

function countDropped(requests: readonly UserRequest[], periods: readonly InstancePeriod[]): number {
  const stops = periods.filter(({ state }) => state === "stopped");
  return requests.filter(
    ({ instance, failure, began, ended }) =>
      (failure === "bad gateway" || failure === "broken") &&
      stops.some((stop) => stop.instance === instance && began + acceptMs < stop.began && stop.began <= ended),
  ).length;
}

function countRefusedAtStop(requests: readonly UserRequest[], periods: readonly InstancePeriod[]): number {
  const stops = periods.filter(({ state }) => state === "stopped");
  return requests.filter(
    ({ instance, failure, began }) =>
      failure === "bad gateway" &&
      stops.some((stop) => stop.instance === instance && stop.began <= began && began < stop.ended),
  ).length;
}

function statusesOf(requests: readonly UserRequest[]): Readonly<Record<string, number>> {
  return Object.fromEntries(
    [...Map.groupBy(requests, ({ status }) => status)].map(([status, own]) => [status, own.length]),
  );
}

/** The outage of an instance is the span of its failures, because it fails nobody once it has left the rotation. */
function measureZone(
  instance: InstanceResult,
  requests: readonly UserRequest[] = [],
  calls: readonly RelayedCall[] = [],
  times: DrillTimes,
): ZoneUsers {
  const { outage, recoveryMs } = measureRecovery(requests, times);
  const last =
    outage && requests.findLast(({ failure, began }) => failure !== null && began <= outage.began + outage.ms);
  return {
    ...instance,
    ...countsOf(requests),
    recoveryMs,
    outage: outage && { ...outage, ms: (last?.began ?? outage.began) - outage.began },
    attempts: calls.length,
    failedAttempts: calls.filter(isFailedCall).length,
  };
}

export function countsOf(requests: readonly UserRequest[] = []): UserCounts {
  const durations = requests.filter(({ failure }) => failure === null).map(durationOf);
  return {
    requests: requests.length,
    failed: requests.length - durations.length,
    medianMs: percentileOf(durations, 50) ?? null,
    p99Ms: percentileOf(durations, 99) ?? null,
    longestMs: percentileOf(durations, 100) ?? null,
  };
}

function summarizeLoss(
  { lost, ...counts }: Verification,
  periods: readonly InstancePeriod[],
  calls: readonly RelayedCall[],
): LostSummary {
  const summary = { ...counts, lost: lost.length, examples: lost.slice(0, lostExamplesMax) };
  const [first] = lost;
  if (first === undefined) return { ...summary, message: null };
  const ends = periods.filter(({ state }) => state === "killed" || state === "crashed" || state === "stopped");
  const errors = Map.groupBy(
    calls.filter(({ status }) => status >= 400),
    ({ instance }) => instance,
  );
  const errorsByInstance = new Map([...errors].map(([name, own]) => [name, new Spans(own)]));
  const byEnd = Map.groupBy(lost, ({ instance, at }) => {
    // A response that was on its way may be recorded just after its instance has ended.
    const end = ends.find((each) => each.instance === instance && each.began >= at - exitSlackMs);
    const hasErrors = errorsByInstance.get(instance ?? "")?.countOverlapping({ began: at, ended: at + lateWriteMs });
    return hasErrors && (end?.began ?? Infinity) > at + lateWriteMs ? "errors" : end;
  });
  const clauses = [...byEnd]
    .sort((one, other) => other[1].length - one[1].length)
    .slice(0, lostGroupsMax)
    .map(([end, own]) =>
      end === undefined
        ? `${own.length} by instances that kept running`
        : end === "errors"
          ? `${own.length} by instances whose next DynamoDB calls got errors`
          : `${own.length} by ${end.instance} within ${durationText(Math.max(1, end.began - (own[0]?.at ?? 0)))} ` +
            `before it ${end.state === "crashed" ? "crashed" : `was ${end.state}`}`,
    );
  const source =
    periods.length === 0 && !byEnd.has("errors")
      ? ""
      : `${listText(clauses).replace(" by ", " were acknowledged by ")}. `;
  return { ...summary, message: `${source}For example, ${first.evidence}.` };
}
