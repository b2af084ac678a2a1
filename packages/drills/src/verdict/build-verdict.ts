// Computes the verdict of a drill from its traffic: call statistics, findings (detected application bugs), database
// guarantees (such as linearizability) and the drill's assertions.
import { checkerName, type RequestRecord } from "@azimuth/operator/request-record.ts";
import { isAlarmAssertion } from "../alarm-watch.ts";
import type { ApplicationResult } from "../application.ts";
import type { Drill } from "../drill.ts";
import type { DrillDeps } from "../drill-deps.ts";
import type { TimedEvent } from "../drill-events.ts";
import type { DrillVerdict, InjectedFault } from "../drill-verdict.ts";
import type { LoggedFault } from "../fault-log.ts";
import type { LoadAudit } from "../load/load.ts";
import { ServiceClient } from "../load/service-client.ts";
import { addExamples } from "../findings/add-examples.ts";
import { runDetectors } from "../findings/detect-findings.ts";
import type { Finding } from "../findings/finding.ts";
import { isIgnored } from "../findings/group-findings.ts";
import { checkGuarantees } from "../guarantees/check-guarantees.ts";
import { injectedEffect } from "../legacy-names.ts";
import { measureResilience } from "../resilience/resilience.ts";
import { RegionsExamination } from "../regions/examine-regions.ts";
import { findRegionOutages, type RegionOutage } from "../regions/region-outages.ts";
import { RegionalTables } from "../regions/regional-tables.ts";
import { segmentsOf, tableReplacements, type Silence } from "../traffic/segments.ts";
import { readTraffic, writing, type Traffic } from "../traffic/traffic.ts";
import { describeWrongChecksums } from "../traffic/wrong-checksums.ts";
import type { TrafficReader } from "../traffic-reader.ts";
import { judgeUsers, type UsersJudgment } from "../users/judge-users.ts";
import type { ServiceRecord } from "../users/measure-users.ts";
import { isUserAssertion } from "../users/user-assertions.ts";
import { callsOf, type Call } from "./calls.ts";
import { checkAssertion, checkExit, type Evidence } from "./assertions.ts";
import { resultOf, type AssertionResult } from "./assertion-result.ts";
import { countTouched } from "./fault-effects.ts";
import { describeInvalidCalls } from "./invalid-calls.ts";
import { describeTables, isOfApplication, readWrittenItems, type DescribedTables } from "./read-back.ts";
import { computeTimeline } from "./time-buckets.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import {
  describeOutsideLimits, effectsOf, gapsOfVanishedRouters, isEnvironment, isUndecided, longestSilenceIn, placeFaults,
} from "./outside-faults.ts";
import { describeOverload } from "./overload.ts";
import type { DrillTimes } from "./drill-times.ts";
import { computeCallStats } from "./call-stats.ts";
import { describeTolerance, Tolerances, type Tolerate } from "./tolerances.ts";
import { describeGaps, findUncheckedPeriod, narrowGaps, narrowOutsideGaps } from "./unchecked-calls.ts";
import { findMissingAnalysis, findUntestedFaults } from "./untested.ts";

export interface DrillRecord {
  readonly drill: Drill;
  readonly traffic: TrafficReader;
  readonly seed: number;
  readonly faults: readonly LoggedFault[];
  readonly application: ApplicationResult | null;
  /** Whether a test or a person decides how long the faults last. */
  readonly isOpenEnded: boolean;
  /** Whether there is no verdict unless some fault has affected a request. */
  readonly needsFault?: boolean | undefined;
  /** Whether the console did not respond at some time, so that outside faults may be missing. */
  readonly hasLostConsole: boolean;
  readonly events: readonly TimedEvent[];
  readonly notes: readonly string[];
  readonly times: DrillTimes;
  /** The reason why there can be no verdict, if one is already known. */
  readonly why: string | undefined;
  readonly audit: LoadAudit | undefined;
  /** The results of the alarm assertions, which are checked while the drill runs. */
  readonly alarms?: readonly AssertionResult[];
  /** One untested result for each action of a template that could not be run. */
  readonly untestedActions?: readonly AssertionResult[];
  readonly capacity?: DrillVerdict["capacity"];
  readonly scope?: DrillVerdict["scope"];
  readonly limitedBy?: DrillVerdict["limitedBy"];
  /** Present if the drill has a service. */
  readonly service?: ServiceRecord | undefined;
  readonly commandResults?: Evidence["commandResults"];
}

/** The timeout for reading table definitions and written items from the cluster. */
const readBackMsMax = 30_000;
/** A call that began earlier than this before the end has been waiting, and still counts. */
const cutOffMs = 1_000;

export async function buildVerdict(deps: DrillDeps, logged: DrillRecord): Promise<DrillVerdict> {
  const run = { ...logged, ...placeFaults(logged.faults, logged.times) };
  const { drill, traffic, events, application, seed, times } = run;
  const { faultsBegan } = times;
  await traffic.readToEnd();
  const lost = gapsOfVanishedRouters(run.faults, [...traffic.gaps, ...traffic.openGaps]);
  const records = [...traffic.requests];
  const tolerances = new Tolerances();
  const { tolerate } = tolerances;
  const client = new ServiceClient(deps, deps.service, checkerName);
  const described =
    await describeTables(client, run.why === undefined ? records : [], deps.clock.now() + readBackMsMax);
  const regional = traffic.replication.isRegional ? new RegionalTables(described.descriptions, records) : undefined;
  const regionOutages = findRegionOutages(run.faults, traffic.replication.layout);
  const pooled = applicationCalls(run, records, tolerate);
  const decided = pooled.filter((call) => !isUndecided(call, lost, run.faults));
  const calls = regional?.distinguish(decided) ?? decided;
  const hasFinished = application?.code === 0 && application.exitedAt !== null &&
    (drill.mayExit === true || application.exitedAt < faultsBegan);
  const expectsTraffic = run.faults.length > 0 && !hasFinished && (!run.isOpenEnded || drill.steadyMs > 0);
  const assertsRecovery = drill.assertions.some(({ kind }) => kind === "recovery");
  const measured = computeCallStats(
    calls, times, [...traffic.unserved, ...regionOutages], expectsTraffic, assertsRecovery ? tolerate : undefined);
  const unrecorded = {
    routers: [...new Set(lost.flatMap(({ router }) => router ?? []))], undecided: pooled.length - decided.length,
    isTotal: lost.length > 0 && (traffic.unserved.length > 0 || traffic.isAllSilent),
    silenceMs: longestSilenceIn(lost, calls, times),
    hasHiddenLoss: traffic.silent.length > 0 && measured.trafficLosses.length > 0,
  };
  const stats = unrecorded.hasHiddenLoss ? { ...measured, trafficLosses: [] } : measured;
  const resilience = measureResilience(calls, times, stats);
  const skipReason = run.why ?? missingTrafficReason(run, stats.calls);
  const users = run.service && judgeUsers({
    drill, record: run.service, faults: run.faults, times, routedCalls: stats.calls, isComplete: run.why === undefined,
    tolerate,
  });
  const recorded = { records, client, described, regional, regionOutages, tolerate };
  const examination = withUsers(users, skipReason === undefined
    ? await examine(deps, run, recorded, { calls, stats, resilience, times, unrecorded }) : unexamined);
  const { findings, warnings, guarantees, assertions, touched, notes, regions } = examination;
  const faults = run.faults.map((each, at): InjectedFault => {
    const { fault, processes, began, ended } = each;
    const outside = effectsOf(each, { faults: run.faults, calls, times, unserved: traffic.unserved });
    const command = each.spec.kind === "command" && { isCommand: true as const };
    const exposed = examination.exposed?.[at];
    return {
      fault, processes, began, ended, touched: touched[at] ?? null, ...(exposed && { exposed }), ...command,
      ...(outside && { outside }),
    };
  });
  const hasFailedAssertion = assertions.some(({ result }) => result === "failed");
  const decision = decide(run, { examination, users, skipReason, tolerate });
  const overload = hasFailedAssertion ? describeOverload(calls, faultsBegan) : undefined;
  return {
    version: 1, drill, seed, ...decision, ...(run.scope && { scope: run.scope }),
    ...(users && { users: users.summary }),
    times, faults, stats, resilience, findings, warnings, guarantees, assertions, application, events,
    // A router that restarts counts from zero again.
    ...(run.capacity && traffic.gaps.length === 0 && { capacity: run.capacity }),
    ...(regions && { regions }), timeline: computeTimeline(calls, times), tolerances: tolerances.applied,
    notes: [
      ...run.notes, ...describeOutsideLimits(run.faults, lost, times, unrecorded.silenceMs, !!run.service?.calls[0]),
      ...limitsOf(run, lost),
      ...describeInvalidCalls(calls), ...describeWrongChecksums(calls), ...notes,
      ...tolerances.applied.map(describeTolerance),
      ...(overload === undefined ? [] : [overload]),
    ],
  };
}

/** Puts the users' assertions first. A fault has affected users' requests, or calls, or both. */
function withUsers(users: UsersJudgment | undefined, calls: Examination): Examination {
  if (users === undefined) return calls;
  const isChecked = calls !== unexamined || users.assertions.length > 0;
  return {
    ...calls, assertions: [...users.assertions, ...calls.assertions], notes: [...users.notes, ...calls.notes],
    touched: isChecked ? users.touched.map((count, at) => Math.max(count, calls.touched[at] ?? 0)) : [],
    exposed: calls.touched.map((attempts, at) => ({ userRequests: users.touched[at] ?? 0, attempts })),
    untested: [...users.untested, ...calls.untested],
  };
}

function decide(
  run: DrillRecord,
  { examination, users, skipReason, tolerate }:
    { examination: Examination; users: UsersJudgment | undefined; skipReason: string | undefined; tolerate: Tolerate },
): Pick<DrillVerdict, "outcome" | "why" | "limitedBy"> {
  const { assertions, guarantees, touched, untested } = examination;
  const untestedFaults = findUntestedFaults(run.faults, touched, tolerate);
  // Overload can explain a failed assertion about users, but never a violated guarantee or a finding.
  const excused = users?.why === undefined ? [] : users.assertions;
  const hasFailed = assertions.some((each) => each.result === "failed" && !excused.includes(each)) ||
    guarantees.some(({ result }) => result === "violated");
  if (hasFailed) return { outcome: "failed", why: null };
  const needsFault = run.needsFault || (run.drill.template && run.faults.length > 0 && untestedFaults.length === 0);
  const lacksFault = needsFault && touched.every((count) => count === 0);
  const why = users?.why ?? skipReason ?? (lacksFault ? "No fault occurred while requests arrived."
    : untestedText(run, [...untestedFaults, ...untested], assertions));
  if (why === undefined) return { outcome: "passed", why: null };
  const limitedBy = users?.why === undefined ? run.limitedBy : "machine";
  return { outcome: "none", why, ...(limitedBy && { limitedBy }) };
}

function applicationCalls(
  { application, times }: DrillRecord, records: readonly RequestRecord[], tolerate: Tolerate,
): readonly Call[] {
  // When the drill stops the application, a call in flight loses its client. That is not a failure.
  const isCutOff = ({ began, attempts }: Call): boolean => application?.exitedAt === null &&
    began > times.ended - cutOffMs && attempts.every((each) => each.status === 0 && injectedEffect(each) === null);
  const calls = callsOf(records.filter(isOfApplication)).filter(({ began }) => began >= times.began);
  for (const call of calls) {
    if (isCutOff(call)) tolerate("stopped-call", call.operation);
    if (call.attempts[0]?.inferred === "clear") tolerate("inferred-retry", call.operation);
  }
  return calls.filter((call) => !isCutOff(call));
}

interface Examination extends Pick<DrillVerdict, "findings" | "warnings" | "guarantees" | "assertions" | "notes"> {
  /** For each fault, how many requests it affected. */
  readonly touched: readonly number[];
  readonly exposed?: readonly InjectedFault["exposed"][];
  /** A clause for each further thing that was not tested. */
  readonly untested: readonly string[];
  readonly regions?: DrillVerdict["regions"] | undefined;
}

interface Recorded {
  readonly records: readonly RequestRecord[];
  readonly client: ServiceClient;
  readonly described: DescribedTables;
  /** Undefined in a cluster of one region. */
  readonly regional: RegionalTables | undefined;
  readonly regionOutages: readonly RegionOutage[];
  readonly tolerate: Tolerate;
}

const unexamined: Examination =
  { findings: [], warnings: [], guarantees: [], assertions: [], touched: [], untested: [], notes: [] };

async function examine(
  deps: DrillDeps,
  { drill, traffic, faults, audit, application, alarms = [], untestedActions = [], commandResults, service }:
    DrillRecord,
  { records, client, described, regional, regionOutages, tolerate }: Recorded,
  seen: Pick<Evidence, "calls" | "stats" | "resilience" | "times" | "unrecorded">,
): Promise<Examination> {
  const { found: tables, gaps: undescribed } = described;
  const regions = regional && await RegionsExamination.open(deps, traffic, {
    tables: regional, regionOutages, outages: seen.stats.outages,
    calls: seen.calls.filter(({ began }) => began <= seen.times.ended),
  });
  const seenByBoth = { relayed: service?.calls ?? [], recorded: records.filter(isOfApplication) };
  const gaps = (): readonly Silence[] => narrowOutsideGaps(narrowGaps(traffic.gaps, faults), faults, seenByBoth);
  const split = (some: readonly RequestRecord[], watchedUntil?: number): readonly Traffic[] =>
    regions?.segmentsOf(some, watchedUntil) ??
    segmentsOf(some, [...gaps(), ...traffic.openGaps, ...tableReplacements(records)])
      .map((segment) => readTraffic(segment, tables, watchedUntil));
  const watched = split(records, seen.times.ended);
  const all = [...regions?.findings ?? [], ...runDetectors(watched, tolerate)];
  const kept = all.filter((finding) => !isIgnored(finding, drill.ignore ?? []));
  const { gaps: unread } = await readWrittenItems(client, records, tables, deps.clock.now() + readBackMsMax);
  await traffic.read();
  const segments = split(traffic.requests);
  const replicaGuarantees = await regions?.checkGuarantees(client) ?? [];
  const evidence: Evidence = {
    ...seen, hasFaults: faults.some((fault) => !isEnvironment(fault, seen.times)), regions: regions?.summary,
    commandResults,
    lastOutsideFault: faults.find(({ outside, ended }) => outside && ended === seen.times.faultsEnded),
    findings: kept.filter(({ level }) => level === "error"),
    warnings: kept.filter(({ level }) => level === "warning"),
    analysed: watched.flatMap(({ requests }) => requests)
      .filter(({ request }) => isOfApplication(request))
      .filter(({ parts, range }) => parts.length > 0 || range !== undefined).length,
    unanalysedTables: unanalysedTablesOf(watched), missingAnalysis: findMissingAnalysis(traffic, kept), tolerate,
  };
  const assertions = application === null ? [] : [checkExit(application, drill.mayExit === true, seen.times)];
  for (const assertion of drill.assertions) {
    if (isAlarmAssertion(assertion) || isUserAssertion(assertion)) continue;
    assertions.push(await checkAssertion(assertion, evidence, client, deps.runCommand));
  }
  assertions.push(...alarms, ...untestedActions);
  if (audit !== undefined) {
    assertions.push(resultOf(`the invariants of the ${drill.load?.name} load hold`, audit.passed, audit.message));
  }
  const ignored = all.length - kept.length;
  for (const finding of all) {
    if (isIgnored(finding, drill.ignore ?? [])) tolerate("ignore-rule", `${finding.type} on ${finding.table}`);
  }
  const withExamples = (some: readonly Finding[]) =>
    regions?.addExamples(some, segments) ?? addExamples(some, segments);
  const isGlobal = (region: string | undefined, table: string): boolean => regional?.find(region, table) !== undefined;
  const effects = { requests: records.filter(isOfApplication), tables, isGlobal };
  return {
    findings: withExamples(evidence.findings), warnings: withExamples(evidence.warnings), assertions,
    guarantees: [...checkGuarantees(segments, traffic.clockErrorMs), ...replicaGuarantees], regions: regions?.summary,
    touched: faults.map((fault) => countTouched(fault, effects)),
    untested: [findUncheckedPeriod(seen.calls, watched, seen.times) ?? []].flat(),
    notes: [
      ...undescribed, ...unread, ...describeUntracked(segments), ...describeOmittedPages(watched),
      ...(ignored === 0 ? [] : [`The drill's rules ignored ${ignored} ${ignored === 1 ? "finding" : "findings"}.`]),
    ],
  };
}

/** Returns the tables of successful writes that have a recorded body, but do not fit any known table definition. */
function unanalysedTablesOf(segments: readonly Traffic[]): readonly string[] {
  const writes = segments.flatMap(({ calls, parsed }) => calls.flatMap(({ attempts }) => attempts)
    .filter((record) => writing.test(record.operation) && record.status === 200 && !parsed.has(record)))
    .filter((record) => isOfApplication(record) && (record.input ?? "") !== "");
  return [...new Set(writes.flatMap(({ tables }) => tables))];
}

function untestedText(
  { drill: { template }, faults, traffic }: DrillRecord, untestedFaults: readonly string[],
  assertions: readonly AssertionResult[],
): string | undefined {
  const untested = [
    ...(template !== undefined && faults.length === 0 ? ["no action of the template found a target"] : []),
    ...untestedFaults,
    ...(traffic.missed > 0 ? [`${traffic.missed} requests exceeded the recording limit`] : []),
    ...assertions.filter(({ result }) => result === "untested").map(({ name, actual }) => `"${name}" (${actual})`),
  ];
  const hint = template === undefined ? "" : " --skip NAME leaves out an action or an alarm.";
  return untested.length === 0 ? undefined : `Untested: ${untested.join("; ")}.${hint}`;
}

function missingTrafficReason({ traffic, service }: DrillRecord, calls: number): string | undefined {
  const { hasResponded, requests } = traffic;
  if (!hasResponded) return "No router returned its request log.";
  if (calls > 0) {
    return requests.some(({ input }) => input !== undefined) ? undefined : "The routers recorded no request bodies.";
  }
  if (service !== undefined) return "The service made no DynamoDB call during the drill: send requests that need one.";
  return "No request arrived during the drill: run your application, or give the drill a load.";
}

function describeUntracked(segments: readonly Traffic[]): readonly string[] {
  const untracked = [...new Set(segments.flatMap(({ untrackedTables }) => [...untrackedTables]))];
  return untracked.length === 0 ? [] : [
    `Not every change to ${untracked.join(" and ")} is known, so the database guarantees were not checked there.`,
  ];
}

function describeOmittedPages(segments: readonly Traffic[]): readonly string[] {
  const { length } = segments.flatMap(({ requests }) => requests)
    .filter(({ range, request }) => range?.consistent === false && request.output === undefined);
  return length === 0 ? [] : [`Pages of more than 400 KB were not checked for stale reads (${length} in all).`];
}

/** `lost` are the gaps that have a note of their own. */
function limitsOf({ traffic, faults, hasLostConsole }: DrillRecord, lost: readonly Silence[]): readonly string[] {
  const { missed, hasDroppedBodies, silent, unserved } = traffic;
  const gaps = traffic.gaps.filter((gap) => !lost.includes(gap));
  const unservedMs = unserved.reduce((sum, { began, ended }) => sum + ended - began, 0);
  const limits: readonly (readonly [applies: boolean, note: string])[] = [
    [unserved.length > 0, `No router ran for ${durationText(unservedMs)}: requests sent in that time are not counted.`],
    [hasLostConsole, "The console did not respond for a time, so faults from outside may be missing."],
    [missed > 0, `${missed} requests exceeded the recording limit, and were not checked.`],
    [hasDroppedBodies, "The traffic exceeded the memory limit, so some requests were checked without their bodies."],
    [silent.length > 0, `${silent.join(" and ")} did not respond at the end, so the last requests there are missing.`],
  ];
  return [...limits.flatMap(([applies, note]) => (applies ? [note] : [])), ...describeGaps(gaps, faults)];
}
