// Finds acknowledged requests whose items are lost, duplicated, changed or never completed, by comparing what each has
// left in DynamoDB with what the requests of its route left in the steady state. What cannot be compared is reported
// with the reason, and never counts as passed. irregular-items.ts judges the tables in which the steady state varies.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import type { VerifyingRead } from "@azimuth/zonal-service/evidence.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import type { StoredItems } from "../../evidence/service-record.ts";
import type { TableDescription } from "../../evidence/traffic/table-definitions.ts";
import { slowWorkMs, steadyCountMin } from "../../spec/thresholds.ts";
import { isAccepted, type CheckContext, type CheckResult, type Symptom } from "./check-context.ts";
import { checkFailedItems } from "./check-failed-items.ts";
import { checkLaterStep, type LaterStepInput } from "./check-later-steps.ts";
import { describeDeviation, type Deviating } from "./describe-items.ts";
import { overlaps } from "./impairments.ts";
import {
  checkIrregularTable,
  declinedTestOf,
  remedyOf,
  unusualResponseTestOf,
  type JudgedItems,
} from "./irregular-items.ts";
import { RouteNorm, stateOf, storedByAddressOf, type ItemState, type Route } from "./item-states.ts";
import { addressOf, listItemWrites, type ItemWrite } from "./item-writes.ts";
import { judgeDeviations, type Comparison, type Judged } from "./judge-deviations.ts";
import type { RouteCheck, Undecided } from "./route-finding.ts";
import { placed } from "./runs.ts";
import { countReasons, firstOf, lagOf, traceRequests, type Trace, type Traces } from "./traces.ts";

export interface ItemEvidence {
  readonly calls: Parameters<typeof listItemWrites>[1];
  readonly reads: readonly VerifyingRead[];
  readonly descriptions: readonly TableDescription[];
  /** The periods whose writes are recorded nowhere. */
  readonly blindSpans: readonly Timed[];
}

export interface Traced extends Traces {
  readonly writes: readonly ItemWrite[];
}

export interface ItemsResult extends CheckResult {
  /** Whether some acknowledged request lacks an item or a write, which a worker may still supply. */
  readonly hasOpenWork: boolean;
  /** The routes that store their items before they respond. */
  readonly immediateRoutes: readonly string[];
  /** The routes that store no value of their own, and were checked by their writes to the items of earlier steps. */
  readonly laterSteps?: readonly string[];
}

/** Uses the writes that began before `until`. */
export function traceItems({ requests, records }: CheckContext, evidence: ItemEvidence, until: number): Traced {
  const isEarly = ({ began }: Timed): boolean => began < until;
  const writes = listItemWrites(records.filter(isEarly), evidence.calls.filter(isEarly), evidence.descriptions);
  return { ...traceRequests(requests, evidence.reads.filter(isEarly), writes), writes };
}

export function checkItems(
  context: CheckContext,
  evidence: ItemEvidence,
  traced: Traced,
  stored: StoredItems,
): ItemsResult {
  const [storedByAddress, occurrences] = [storedByAddressOf(stored), new Map()];
  const readState = (trace: Trace): ItemState | undefined => stateOf(trace, traced, storedByAddress, occurrences);
  const stepsByJourney = Map.groupBy(traced.all, ({ last }) => last.journey);
  const input = { context, evidence, traced, stored, storedByAddress, stepsByJourney, readState };
  const results = [...Map.groupBy(traced.all, ({ last }) => last.name).values()]
    .filter((own) => own.some(({ last, items }) => last.isRead !== true || items.size > 0))
    .map((own) => checkRoute(input, own));
  return {
    checks: results.flatMap(({ checks }) => checks),
    findings: results.flatMap(({ findings }) => findings),
    hasOpenWork: results.some(({ hasOpenWork }) => hasOpenWork),
    immediateRoutes: results.flatMap(({ immediateRoutes }) => immediateRoutes),
    laterSteps: results.flatMap(({ laterSteps = [] }) => laterSteps),
  };
}

interface Input extends LaterStepInput {
  readonly evidence: ItemEvidence;
  readonly traced: Traced;
  readState(trace: Trace): ItemState | undefined;
}

function checkRoute(input: Input, traces: readonly Trace[]): ItemsResult {
  const { context } = input;
  const { name } = (traces[0] as Trace).last;
  const result = (checked: number, unchecked: readonly string[], more?: Partial<RouteCheck> | false): ItemsResult => ({
    checks: [{ route: name, subject: "items", checked, unchecked, ...more }],
    findings: [],
    hasOpenWork: false,
    immediateRoutes: [],
  });
  const acknowledged = traces.filter(({ last }) => last.result === "ok");
  if (acknowledged.length === 0) return result(0, ["no request was acknowledged"]);
  const [isTraced, storing] = [isTraceable(acknowledged, context), acknowledged.filter(({ items }) => items.size > 0)];
  const later = isTraced ? undefined : checkLaterStep(input, acknowledged);
  if (later !== undefined) {
    const { checked, unchecked, findings, waiting } = later;
    const hasOpenWork = findings.length + waiting > 0;
    return {
      ...result(checked, unchecked, waiting > 0 && { isUnfinished: true }),
      findings,
      hasOpenWork,
      laterSteps: [name],
    };
  }
  // A route that begins to store only after the steady state has dropped the writes until then.
  const undecided = isTraced && countBefore(storing, context) > 0 ? [] : findUnstoredRoute(input, acknowledged);
  if (isTraced && undecided.length > 0)
    return result(0, ["no request of the steady state left an item"], { undecided });
  if (!isTraced) {
    const reason = acknowledged.some(({ values }) => values.length > 0)
      ? "no item contains a value of the requests or their responses"
      : acknowledged.some((trace) => reusesValue(trace, input.traced))
        ? `the requests ${reuseText}`
        : "the requests have no unique value, such as {id}";
    return result(0, [reason], undecided.length > 0 && { undecided });
  }
  const lagMs = lagOf(
    acknowledged.filter(
      (trace) =>
        trace.last.ended < context.times.faultsBegan &&
        (trace.last.journey === undefined || !input.traced.isOvertaken(trace)),
    ),
  );
  const isSteady = ({ trace: { last, writes } }: ItemState): boolean =>
    Math.max(last.ended + lagMs, writes.at(-1)?.ended ?? 0) < context.times.faultsBegan && last.attempt === 1;
  const usable = usableStates(input, acknowledged, lagMs);
  const { states, unchecked } = withoutDeclined(usable, isSteady, acknowledged.length);
  const steady = states.filter(isSteady);
  if (steady.length < steadyCountMin) {
    const isSlow = lagMs > slowWorkMs;
    const advice = isSlow ? `their work takes ${durationText(lagMs)}` : "a higher rate gives more";
    const gapMs =
      (context.times.faultsBegan - (acknowledged[0] as Trace).last.began) / countBefore(acknowledged, context);
    return result(
      0,
      [
        `${steady.length} of the ${steadyCountMin} requests that a comparison needs were complete ` +
          `before the first fault; ${advice}`,
        ...unchecked,
      ],
      isSlow && { neededSteadyMs: Math.round(lagMs + 1.5 * steadyCountMin * gapMs) },
    );
  }
  return compareRoute(input, traces, { name, lagMs, states, steady, unchecked });
}

const reuseText = "reuse the values of earlier requests, so their own writes cannot be traced";

/** A later step of a journey sends the `{id}` that belongs to the first. */
function reusesValue(trace: Trace, { index }: Traced): boolean {
  return index.ownersIn(trace.last.sent).some((owner) => owner !== trace);
}

/** A read stores something only now and then, as when it fills a cache, and so promises nothing by it. */
function isTraceable(acknowledged: readonly Trace[], context: CheckContext): boolean {
  const storing = acknowledged.filter(({ items }) => items.size > 0);
  const hasMost = storing.length > 0 && 2 * storing.length >= countBefore(acknowledged, context);
  return hasMost || (storing[0]?.last.isRead !== true && countBefore(storing, context) > 0);
}

/** A route that promises to store may have dropped every write, unless untraced writes may be its own. */
function findUnstoredRoute({ context, evidence, traced }: Input, traces: readonly Trace[]): readonly Undecided[] {
  const promising = traces.filter(
    ({ last, values, items }) =>
      values.length > 0 &&
      items.size === 0 &&
      last.common === undefined &&
      !last.isRead &&
      !last.hasVerification &&
      (last.status === 201 || last.isIdempotent === true),
  );
  const route = promising[0]?.last.name;
  if (route === undefined || promising.length < steadyCountMin || evidence.blindSpans.length > 0) return [];
  const untraced = traced.writes.filter((write) => write.isApplied && !traced.itemByAddress.has(addressOf(write)));
  if (2 * untraced.length >= promising.length || isAccepted(context, { type: "lost", route, table: null })) return [];
  const clause = `${promising.length} of ${traces.length} acknowledged ${route} wrote nothing to DynamoDB`;
  return [{ missing: promising.length, reason: `${clause}; add \`verify\`, or, ${remedyOf("lost", route)}` }];
}

interface Usable {
  readonly states: readonly ItemState[];
  readonly unchecked: readonly string[];
}

function withoutDeclined(usable: Usable, isSteady: (state: ItemState) => boolean, total: number): Usable {
  const isDeclined = declinedTestOf(usable.states.filter(isSteady));
  const states = usable.states.filter(({ trace }) => !isDeclined(trace));
  const count = usable.states.length - states.length;
  const reason = `${count} of ${total} stored nothing, and got another response than those that did`;
  return count === 0 ? usable : { states, unchecked: [...usable.unchecked, reason] };
}

function compareRoute(
  input: Input,
  traces: readonly Trace[],
  compared: Usable & Pick<Route, "name" | "lagMs"> & { readonly steady: readonly ItemState[] },
): ItemsResult {
  const { context, traced, stored, readState } = input;
  const { name, lagMs, states, steady, unchecked } = compared;
  const [norm, early] = [new RouteNorm(steady), new Set(steady)];
  const route = { name, norm, normal: steady.at(-1) as ItemState, lagMs, checked: states.length };
  const later = states.filter((state) => !early.has(state));
  const irregular = { name, states, steady, isBusy: !stored.isSettled, mayRedeliver: stored.mayRedeliver === true };
  const results = [
    judgeRoute(input, { context, route, states: later, hasUnusualResponse: unusualResponseTestOf(steady) }),
    ...(route.normal.trace.last.isRead ? [] : norm.varyingTables).map((table) =>
      checkIrregularTable(context, irregular, table),
    ),
  ];
  const findings = withoutRepeatedLosses(results.flatMap((each) => each.findings));
  const undecided = results.flatMap((each) => each.undecided);
  const waiting = Math.max(...results.map((each) => each.waiting));
  const failed = traces
    .filter((trace) => norm.isUsable && trace.last.failure !== null && !traced.isOvertaken(trace))
    .flatMap((trace) => readState(trace) ?? []);
  const reason = stored.isSettled ? "a queue may still deliver the work of" : "a worker was still busy with";
  const isCompared = norm.isUsable || findings.length > 0;
  const check: RouteCheck = {
    route: name,
    subject: "items",
    checked: isCompared ? states.length - waiting : 0,
    unchecked: [
      ...(norm.isUsable || norm.varying.length > 0 ? norm.varying : ["later writes replace their values"]),
      ...(isCompared ? unchecked : []),
      ...(waiting === 0 ? [] : [`${reason} ${waiting} of them`]),
    ],
    ...(norm.isPartial && { isPartial: true }),
    ...(waiting > 0 && { isUnfinished: true }),
    ...(undecided.length > 0 && { undecided }),
  };
  return {
    checks: [check],
    findings: [...findings, ...checkFailedItems(context, route, failed, traces.length)],
    hasOpenWork: results.some(({ open }) => open > 0),
    immediateRoutes: norm.isImmediate ? [name] : [],
  };
}

/** A request that has left nothing lacks an item in each table, but is lost only once. */
function withoutRepeatedLosses(findings: readonly Symptom[]): readonly Symptom[] {
  const seen = new Set<unknown>();
  return findings.filter(({ type, level, examples }) => {
    if (type !== "lost" || level !== "error") return true;
    const isNew = examples.some(({ attempts }) => !seen.has(attempts));
    for (const { attempts } of examples) seen.add(attempts);
    return isNew;
  });
}

function countBefore(traces: readonly Trace[], { times }: CheckContext): number {
  return traces.filter(({ last }) => last.ended < times.faultsBegan).length;
}

function usableStates({ evidence, traced, readState }: Input, traces: readonly Trace[], lagMs: number): Usable {
  const expiring = new Set(
    evidence.descriptions.filter(({ timeToLive }) => timeToLive).map(({ TableName }) => TableName),
  );
  // A later step of the journey may have changed the items unseen.
  const lastByJourney = new Map(traced.all.filter(({ last }) => last.journey).map(({ last }) => [last.journey, last]));
  const sorted = traces.map((trace) => {
    if (trace.values.length === 0) return reusesValue(trace, traced) ? reuseText : "have no unique value";
    // Only the last attempt's response names its item, so a duplicate of an earlier one cannot be found.
    const isNamed = trace.values.some((value) => trace.last.sent?.includes(value));
    if (trace.attempts.length > 1 && !isNamed) return "were repeated, and sent no unique value such as {id}";
    if (traced.isOvertaken(trace)) return "were changed by later requests";
    const { ended } = lastByJourney.get(trace.last.journey) ?? trace.last;
    const span = { began: firstOf(trace).began, ended: ended + lagMs };
    if (evidence.blindSpans.some((blind) => overlaps(blind, span))) return "came while writes were not recorded";
    const state = readState(trace);
    if (state === undefined) return "have an item that could not be read";
    const hasExpired = [...trace.items.values()].some(({ writes, lastWriteByTrace }) => {
      const last = writes.findLast(({ isApplied }) => isApplied);
      return (
        last !== undefined &&
        last === lastWriteByTrace.get(trace) &&
        !last.isDelete &&
        expiring.has(last.table) &&
        !state.stateByTable.has(last.table)
      );
    });
    return hasExpired ? "have an item that has expired" : state;
  });
  return {
    states: sorted.filter((each) => typeof each !== "string"),
    unchecked: countReasons(
      sorted.filter((each) => typeof each === "string"),
      traces.length,
    ),
  };
}

function judgeRoute({ stored, traced }: Input, comparison: Comparison): JudgedItems {
  const { context, route, states } = comparison;
  const isOpen = ({ deviation: { type } }: Deviating): boolean => type === "lost" || type === "never completed";
  const isWaiting = (member: Deviating): boolean =>
    stored.isSettled ? stored.mayRedeliver === true && member.deviation.type === "never completed" : isOpen(member);
  const members = placed(states, ({ trace }) => trace.last.instance).flatMap((state) => {
    const deviations = route.norm
      .deviationsOf(state)
      .filter((deviation) => !isAccepted(context, { ...deviation, route: route.name }));
    // A request has one finding, but each attribute is judged by itself.
    return deviations
      .filter(({ path, type }, position) => position === 0 || (path && type === deviations[0]?.type))
      .map((deviation): Deviating => ({ ...state, deviation }));
  });
  const judged = [
    ...Map.groupBy(
      members.filter((member) => !isWaiting(member)),
      ({ deviation: { type, table, path } }) => `${type} ${table} ${path}`,
    ).values(),
  ].flatMap((own) => judgeDeviations(comparison, own));
  const groups = Map.groupBy(
    judged,
    ({ level, member: { deviation } }) => `${level} ${deviation.type} ${deviation.table}`,
  );
  return {
    open: new Set(members.filter(isOpen).map(({ trace }) => trace)).size,
    waiting: new Set(members.filter(isWaiting).map(({ trace }) => trace)).size,
    undecided: [...groups.values()].flatMap((own) => describeUndecided(route, own)),
    findings: [...groups.values()].map((own) =>
      describeDeviation(context, route, {
        level: own[0]?.level ?? "warning",
        members: own.map(({ member }) => member),
        writes: traced.writes,
      }),
    ),
  };
}

function describeUndecided({ name, checked }: Route, group: readonly Judged[]): readonly Undecided[] {
  const members = group.flatMap(({ member, isUndecided }) => (isUndecided ? member : []));
  if (members[0] === undefined) return [];
  const { type, table, found } = members[0].deviation;
  const { size } = new Set(members.map(({ trace }) => trace));
  const clause = `${size} of ${checked} ${name} left ${found}, which no request did in the steady state`;
  return [{ missing: type === "lost" ? size : 0, reason: `${clause}; ${remedyOf(type, name, table)}` }];
}
