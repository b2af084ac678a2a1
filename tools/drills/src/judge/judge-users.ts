// The part of a drill's verdict that concerns the users of its service: the measurements, the assertions, and what the
// records cannot show. judge/build-verdict.ts joins it with the part about DynamoDB calls.
import { doesNothing } from "@azimuth/faults/fault-properties.ts";
import { isNetworkFault } from "@azimuth/faults/fault-names.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { failed } from "@azimuth/runs/measures/checked-assertion.ts";
import { isOwnError } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { busyPercentMax } from "@azimuth/zonal-service/machine-load.ts";
import { backendNamesOf } from "@azimuth/zonal-service/programs.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { DrillTimes } from "../evidence/drill-times.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import type { ServiceRecord } from "../evidence/service-record.ts";
import type { ProblemEvidence } from "../measure/failures/problem-evidence.ts";
import { checkStarts, withoutFailedStarts } from "../measure/judge-starts.ts";
import { describeUnsent, measureOverload, type UserOverload } from "../measure/overload.ts";
import type { RoutesResult } from "../measure/routes/routes-result.ts";
import type { Tolerate } from "../measure/tolerances.ts";
import { describeAbsence, findAbsentInstances } from "../measure/users/absent-instances.ts";
import { countedRequests, measureUsers, type MeasuredUsers } from "../measure/users/measure-users.ts";
import { withOutsidePeriods } from "../measure/users/outside-periods.ts";
import { findReach, unusedText, type Reach } from "../measure/users/reached-programs.ts";
import { listRouteEvidence } from "../measure/users/route-evidence.ts";
import type { UsersSummary } from "../measure/users/users-summary.ts";
import type { DiagnosedSymptom } from "../rules/rule.ts";
import { isUserAssertion, type Drill } from "../spec/drill.ts";
import { beforeFaultMs, outsideExitMsMax, slowMs } from "../spec/thresholds.ts";
import { checkRoutes } from "./check-routes.ts";
import { describeDropped, judgeAssertion } from "./excuse-overload.ts";
import { fixedEndpointText } from "./fixed-endpoint.ts";
import { noVerdict, untestedChecks, type Check } from "./outcome.ts";
import { checkRouteFindings, type UserEvidence } from "./user-assertions.ts";

export interface UsersInput {
  readonly drill: Drill;
  readonly record: ServiceRecord;
  readonly faults: readonly LoggedFault[];
  readonly times: DrillTimes;
  /** The application's requests in the routers' logs. */
  readonly records: readonly RequestRecord[];
  /** The number of the application's calls that the routers have recorded. */
  readonly routedCalls: number;
  /** Whether the drill ran to its end. */
  readonly isComplete: boolean;
  readonly tolerate: Tolerate;
}

export interface UsersJudgment {
  readonly userEvidence: UserEvidence;
  readonly summary: UsersSummary;
  readonly assertions: readonly AssertionResult[];
  /** For each fault, the users' requests that it affected through an instance or a command. */
  readonly touched: readonly number[];
  /** What was not tested besides the assertions. Any of it prevents a pass. */
  readonly checks: readonly Check[];
  readonly notes: readonly string[];
  /** Whether the programs of `services` called each other, so that faults could act without a DynamoDB call. */
  readonly hasCallsBetweenPrograms: boolean;
  readonly evidence: ProblemEvidence;
  readonly symptoms: readonly DiagnosedSymptom[];
  /** The requests that count. */
  readonly requests: ServiceRecord["requests"];
  readonly overload: UserOverload;
}

export function judgeUsers(given: UsersInput): UsersJudgment {
  const input = { ...given, ...withOutsidePeriods(withoutFailedStarts(given.record, given.faults), given.faults) };
  const { drill, record, faults, times, isComplete } = input;
  const hasFaults = faults.length > 0;
  const routes = checkRoutes(isComplete ? input : { ...input, faults: [] }, record.stored);
  const { users, causeByRequest, groups, describe } = measureService(input, routes);
  const requests = countedRequests(record, times);
  const { absent, isExpected, absence } = judgeAbsence(input);
  const checkedInstances = listCheckedInstances(input);
  const evidence = {
    ...users,
    assertions: drill.assertions,
    requests,
    times,
    hasFaults,
    absence,
    periods: record.periods,
    checkedInstances,
    verified: record.isVerified ? routes.verified : null,
  };
  const { own = [], omitted = [] } = Object.groupBy(isComplete ? selectAssertions(input) : [], (each) =>
    each.kind === "lost" && each.isOptional && !hasEvidenceOfLosses(users) ? "omitted" : "own",
  );
  const overload = measureOverload(record, { requests, causeByRequest, faults, times });
  const judged = own.map((assertion) => judgeAssertion(assertion, evidence, overload));
  const hasFailed = judged.some(({ result }) => result.result === "failed");
  const bypass = findBypass(input);
  const reach = findReach(drill.service, record, faults);
  const hasCallsBetweenPrograms = reach?.hasCalls === true;
  const summary = {
    ...users,
    deploymentNotes: record.deploymentNotes,
    ...(reach && { spared: reach.spared, unused: reach.unused }),
    routes: isComplete && hasFaults ? listRouteEvidence(drill, routes, requests) : [],
    absent: isExpected ? absent.map(({ instance }) => instance) : [],
    ownDelayMs: overload.delay.msIn(times),
  };
  const { context, symptoms } = routes;
  return {
    hasCallsBetweenPrograms,
    summary,
    requests,
    overload,
    symptoms,
    userEvidence: evidence,
    evidence: { drill, record, faults, users: summary, context, groups, describe, checkedInstances },
    assertions: [
      ...judged.map(({ result }) => result),
      ...checkRouteFindings(users, drill.assertions),
      ...(isComplete ? checkStarts(input) : []),
      ...checkReturn(absence, own),
    ],
    touched: faults.map((fault) => countAffectedRequests(fault, requests, reach)),
    checks: [
      ...noVerdict(describeDropped(judged, overload), "machine"),
      ...untestedChecks([...record.gaps, ...bypass.untested, ...[describeUnsent(requests) ?? []].flat()]),
    ],
    notes: [
      ...(reach?.unused.map(unusedText) ?? []),
      ...(omitted.length > 0 ? ['The assertion "lost" was not checked, because no write was traced or verified.'] : []),
      ...bypass.notes,
      ...(hasCallsBetweenPrograms && input.routedCalls === 0 ? ["No program made a DynamoDB call."] : []),
      ...describeLimits(drill, summary),
      ...(record.deploymentNotes ?? []),
      ...(isExpected ? [] : absent.map(({ instance }) => `${instance} was not ready again when the drill ended.`)),
      ...(hasFailed ? describeBusyMachine(users) : []),
    ],
  };
}

function measureService(
  { drill, record, records, faults, times, tolerate }: UsersInput,
  routes: RoutesResult,
): MeasuredUsers {
  const workers = backendNamesOf(drill.service, "none");
  const isKubernetes = drill.service?.balancer.preset === "kubernetes";
  return measureUsers(record, times, { faults, routes, records, tolerate, workers, isKubernetes });
}

/** Finds the instances that were not ready again at the end, and describes them if they were expected to return. */
function judgeAbsence({ record, faults, times, isComplete }: UsersInput) {
  const absent = findAbsentInstances(record.periods, times.faultsBegan);
  // What an outside fault has taken, only its author can bring back.
  const isExpected = isComplete && faults.length > 0 && faults.every(({ outside }) => outside === undefined);
  const absence = absent.length > 0 && isExpected ? describeAbsence(absent, record.periods) : undefined;
  return { absent, isExpected, absence };
}

/** Returns the names of the service's instances if they have a health check. */
function listCheckedInstances({ drill: { service }, record }: UsersInput): readonly string[] {
  if (service?.ready === undefined) return [];
  return record.instances.map(({ name }) => name).filter((name) => serviceNameOf(name) === service.name);
}

/** Returns the drill's assertions about users that the records can decide. */
function selectAssertions(input: UsersInput) {
  const { drill, record } = input;
  const isImplied = drill.assertions.every(({ kind }) => kind !== "crashes") && hasOwnCrash(input);
  const assertions = [...drill.assertions, ...(isImplied ? [noCrashes] : [])].filter(isUserAssertion);
  // Nothing is known about the processes of a service that was already running.
  return assertions.filter(({ kind }) => kind !== "crashes" || !drill.isScenario || record.instances.length > 0);
}

const noCrashes = { kind: "crashes", max: 0 } as const;

/** The command of a step may end an instance on purpose, and so may the user while containers are observed. */
function hasOwnCrash({ drill, record: { instances, periods }, faults }: UsersInput): boolean {
  const isObserved = drill.steps.length === 0 && drill.service?.compose !== undefined;
  return periods.some(({ instance, state, began }) => {
    if (state !== "crashed" || !instances.some(({ name, crashes }) => name === instance && crashes > 0)) return false;
    const active = faults.filter((fault) => began >= fault.began && began <= fault.until + outsideExitMsMax);
    if (active.some(({ spec }) => spec.kind === "command")) return false;
    return !isObserved || active.some(({ outside }) => outside === undefined);
  });
}

function hasEvidenceOfLosses({ losses }: UsersSummary): boolean {
  return losses !== undefined && losses.acknowledged + losses.undecided > 0;
}

/** A service with a fixed endpoint reaches the cluster directly, where faults on an instance's link cannot act. */
function findBypass({
  drill,
  record,
  faults,
  routedCalls,
}: UsersInput): Readonly<Record<"untested" | "notes", readonly string[]>> {
  if (record.instances.length === 0 || record.calls.length > 0 || routedCalls === 0) return { untested: [], notes: [] };
  // An instance that has served no request had no reason to call DynamoDB, and the calls may be those of the setup.
  const hasServed = record.requests.some((request) => request.failure === null || isOwnError(request));
  if (!hasServed) return { untested: [], notes: [] };
  const reason = fixedEndpointText({ isInCompose: drill.service?.compose !== undefined });
  return {
    untested: faults
      .filter(({ spec, instances = [] }) => instances.length > 0 && isNetworkFault(spec.kind))
      .map(({ fault }) => `the fault "${fault}" did not reach the DynamoDB calls, because ${reason}`),
    notes: [`The DynamoDB calls are not known by zone, because ${reason}.`],
  };
}

/** Fails if an instance has not returned, unless an assertion about the recovery of all routes reports that. */
function checkReturn(
  absence: string | undefined,
  own: ReturnType<typeof selectAssertions>,
): readonly AssertionResult[] {
  const assertsRecovery = own.some(({ kind, route }) => kind === "userRecovery" && route === undefined);
  if (absence === undefined || assertsRecovery) return [];
  return [{ ...failed("every instance returns", absence), kind: "userRecovery" }];
}

function countAffectedRequests(
  fault: LoggedFault,
  requests: ServiceRecord["requests"],
  reach: Reach | undefined,
): number {
  const { spec, instances = [] } = fault;
  if (doesNothing(spec)) return 0;
  const concernsAll =
    spec.kind === "command" ||
    spec.kind === "node" ||
    spec.kind === "shift" ||
    instances.some((name) => reach?.used.includes(serviceNameOf(name) ?? ""));
  return requests.filter(
    ({ instance, began, ended }) =>
      began <= fault.until &&
      ((ended >= fault.began && concernsAll) ||
        (instances.includes(instance ?? "") && ended >= fault.began - beforeFaultMs)),
  ).length;
}

function describeLimits({ service }: Drill, users: UsersSummary): readonly string[] {
  const { uncounted, zones, skipped, ownDelayMs = 0 } = users;
  return [
    ...(service?.url === undefined
      ? []
      : ["The service was already running, so no fault of a zone reached its instances."]),
    ...(uncounted.failed === 0
      ? []
      : [
          `${uncounted.failed} of ${uncounted.requests} requests failed during the ` +
            "warm-up or after the end, and are not counted.",
        ]),
    ...zones
      .filter(({ crashes }) => crashes > 0)
      .map(({ name, crashes }) => `${name} exited unexpectedly ${crashes === 1 ? "once" : `${crashes} times`}.`),
    ...(skipped === 0 ? [] : [`${skipped} arrivals were not sent, because the machine was stalled.`]),
    ...(ownDelayMs < slowMs ? [] : [`Requests and calls waited in Azimuth for ${durationText(ownDelayMs)} in all.`]),
  ];
}

function describeBusyMachine({ machine: { busyPercent } }: UsersSummary): readonly string[] {
  return busyPercent !== null && busyPercent >= busyPercentMax
    ? [`The machine's CPUs were ${Math.round(busyPercent)}% busy, so the figures may be too high.`]
    : [];
}
