// Runs all checks of a service's responses and data over a drill's history, and states what each has covered.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import type { DrillTimes } from "../evidence/drill-times.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import type { ItemsRecord } from "../evidence/service-record.ts";
import type { CheckContext, Symptom } from "../measure/routes/check-context.ts";
import { checkFailedAdditions, checkFailedWrites } from "../measure/routes/check-failed-writes.ts";
import { checkItems, traceItems } from "../measure/routes/check-items.ts";
import { checkLatest } from "../measure/routes/check-latest.ts";
import { checkRefusals } from "../measure/routes/check-refusals.ts";
import { checkResponses } from "../measure/routes/check-responses.ts";
import { Impairments, type ImpairmentInput } from "../measure/routes/impairments.ts";
import { findReportedErrors, withoutReportedErrors } from "../measure/routes/reported-errors.ts";
import type { RouteCheck, RouteFinding, Undecided } from "../measure/routes/route-finding.ts";
import type { RoutesResult } from "../measure/routes/routes-result.ts";
import { showOperation } from "../measure/routes/show-operation.ts";
import { findUnfinishedWork } from "../measure/routes/unfinished-work.ts";
import {
  findLostRequests,
  findVerificationFindings,
  verifyRequests,
  withoutReplaced,
} from "../measure/routes/verification.ts";
import type { Tolerate } from "../measure/tolerances.ts";
import { programCallsOf, splitAtResponses } from "../measure/users/program-calls.ts";
import { RequestCalls } from "../measure/users/request-calls.ts";
import type { DiagnosedSymptom } from "../rules/rule.ts";
import type { Drill } from "../spec/drill.ts";
import { diagnoseSymptom } from "./problems/diagnose-symptom.ts";

export interface RoutesInput {
  readonly drill: Pick<Drill, "ignore" | "traffic">;
  readonly record: Pick<ImpairmentInput, "serviceCalls"> & {
    readonly [List in "requests" | "reads" | "calls" | "periods"]: Readonly<ServiceEvidence[List]>;
  };
  /** The application's requests in the routers' logs. */
  readonly records: readonly RequestRecord[];
  readonly faults: readonly LoggedFault[];
  readonly times: DrillTimes;
  readonly tolerate: Tolerate;
}

export interface DiagnosedRoutes extends RoutesResult {
  /** The findings and the lost requests, with their causes. */
  readonly symptoms: readonly DiagnosedSymptom[];
}

export function contextOf(
  { drill, record, records, faults, times, tolerate }: RoutesInput,
  descriptions: CheckContext["descriptions"] = [],
): CheckContext {
  const requests = record.requests.toSorted((one, other) => one.began - other.began);
  let calls: RequestCalls | undefined;
  return {
    requests,
    records,
    times,
    tolerate,
    descriptions,
    ignore: drill.ignore ?? [],
    impairments: new Impairments({ ...record, faults, records }),
    // Only a drill with a finding or a failure needs them.
    get calls() {
      calls ??= new RequestCalls(
        programCallsOf(splitAtResponses(records, requests), record.calls),
        { ...record, requests },
        times.faultsBegan,
      );
      return calls;
    },
  };
}

/** Without a fault there is nothing to compare with the steady state, and `stored` is null. */
export function checkRoutes(input: RoutesInput, stored: ItemsRecord | null): DiagnosedRoutes {
  const given = contextOf(input, stored?.descriptions);
  const reported = input.faults.length === 0 ? [] : findReportedErrors(given, input.drill.traffic);
  const record = { ...input.record, requests: withoutReportedErrors(input.record.requests, reported) };
  const context = reported.length === 0 ? given : contextOf({ ...input, record }, stored?.descriptions);
  const { calls, reads } = input.record;
  const evidence = stored && { ...stored, calls, reads };
  const traces = evidence && traceItems(context, evidence, evidence.readAt);
  const items = evidence && traces && checkItems(context, evidence, traces, evidence);
  const responses = input.faults.length === 0 ? undefined : checkResponses(context);
  const latest = checkLatest(context, reads);
  const itemChecks = stored?.mayRedeliver ? withQueuedWork(context, reads, items?.checks ?? []) : (items?.checks ?? []);
  const queued = itemChecks.filter(({ isUnfinished }) => isUnfinished && stored?.mayRedeliver);
  const asked = verifyRequests(
    context.requests,
    reads,
    [...latest.findings, ...queued].map(({ route }) => route),
  );
  const verified = traces ? withoutReplaced(asked, traces) : asked;
  const traced = items?.findings ?? [];
  const refused = (stored?.blindSpans.length === 0 ? (items?.checks ?? []) : []).flatMap(({ route, checked }) =>
    checked === 0 || items?.laterSteps?.includes(route)
      ? checkFailedWrites(context, route, traced)
      : checkFailedAdditions(context, route, traced),
  );
  const ofItems = [...traced, ...refused];
  // The items show more of a request that its verification found changed, too.
  const ofReads = findVerificationFindings(context, verified, {
    immediate: items?.immediateRoutes ?? [],
    overwriting: latest.checks.map(({ route }) => route),
  }).filter(
    (finding) =>
      finding.type !== "changed" ||
      !ofItems.some(
        ({ route, level, count }) => route === finding.route && level === finding.level && count >= finding.count,
      ),
  );
  const diagnose = (symptom: Symptom): DiagnosedSymptom => diagnoseSymptom(context, symptom);
  const ofResponses = (responses?.findings ?? []).map((symptom) => excuseUnfinishedWork(context, diagnose(symptom)));
  const undecided = [...reported, ...ofResponses.flatMap((each) => each.undecided ?? [])];
  const found = [
    ...[...ofItems, ...ofReads, ...latest.findings].map(diagnose),
    ...ofResponses,
    ...(responses ? checkRefusals(context) : []).map(diagnose),
  ];
  const lost = findLostRequests(verified).filter(
    ({ route, count }) =>
      !ofItems.some(
        (each) =>
          each.route === route &&
          each.level === "error" &&
          /^(lost|never completed)$/.test(each.type) &&
          each.count >= count,
      ),
  );
  return {
    verified,
    context,
    checks: [
      ...(responses?.checks ?? []).map((check) => withUndecided(check, undecided)),
      ...itemChecks,
      ...latest.checks,
    ],
    findings: found.map((each) => findingOf(context, each)),
    symptoms: [...found, ...lost.map(diagnose)],
  };
}

type UndecidedRoute = Undecided & Pick<RouteCheck, "route">;

/** Makes a warning of wrong responses that a worker may explain, unless a rule has seen another cause. */
function excuseUnfinishedWork(
  context: CheckContext,
  diagnosed: DiagnosedSymptom,
): DiagnosedSymptom & { readonly undecided?: UndecidedRoute } {
  const { symptom, diagnosis } = diagnosed;
  const isInferred = diagnosis.isFallback || diagnosis.rule.kind === "hidden-error";
  const isOpen = symptom.level === "error" && isInferred && diagnosis.dependency === undefined;
  const undecided = isOpen ? findUnfinishedWork(context, symptom) : undefined;
  if (undecided === undefined) return diagnosed;
  return { ...diagnosed, symptom: { ...symptom, level: "warning" }, undecided: { ...undecided, route: symptom.route } };
}

function withUndecided(check: RouteCheck, all: readonly UndecidedRoute[]): RouteCheck {
  const own = all.filter(({ route }) => route === check.route).map(({ missing, reason }) => ({ missing, reason }));
  return own.length === 0 ? check : { ...check, undecided: own };
}

function findingOf(context: CheckContext, { symptom, diagnosis: { fix }, example }: DiagnosedSymptom): RouteFinding {
  const { normal, examples: _, ...finding } = symptom;
  return {
    ...finding,
    fix,
    normal: normal === undefined ? null : showOperation(context, normal),
    faulty: showOperation(context, example),
  };
}

/** Unless a route's items were compared, nothing shows whether a request that `verify` misses is lost or in a queue. */
function withQueuedWork(
  { requests }: RoutesResult["context"],
  reads: RoutesInput["record"]["reads"],
  checks: readonly RouteCheck[],
): readonly RouteCheck[] {
  const denied = verifyRequests(requests, reads).filter(({ fate }) => fate === "lost" || fate === "different");
  return checks.map((check) =>
    check.checked === 0 && denied.some(({ request }) => request.name === check.route)
      ? { ...check, isUnfinished: true }
      : check,
  );
}
