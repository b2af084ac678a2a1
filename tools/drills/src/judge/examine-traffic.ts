// Examines the recorded traffic of a drill: it runs the detectors, checks the database guarantees and judges the
// assertions about DynamoDB calls. It is a pure function.
import { selectsKeys } from "@azimuth/faults/key-filter.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { resultOf, untested } from "@azimuth/runs/measures/checked-assertion.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { Guarantee } from "../evidence/guarantee.ts";
import type { History, ReadBackRecord, RequestLog } from "../evidence/history.ts";
import { isOfApplication } from "../evidence/traffic/calls.ts";
import { segmentsOf, tableReplacements, type Silence } from "../evidence/traffic/segments.ts";
import { defineTables } from "../evidence/traffic/table-definitions.ts";
import { readTraffic, type Traffic } from "../evidence/traffic/traffic.ts";
import { reachedRouter } from "../evidence/traffic/unanswered-calls.ts";
import {
  findLostLogs,
  findUncheckedPeriod,
  isOutlineOfWrite,
  narrowGaps,
  narrowOutsideGaps,
} from "../measure/calls/unchecked-calls.ts";
import { findAwaitingRetry } from "../measure/calls/call-stats.ts";
import { countTouched, describeUnreached } from "../measure/fault-effects.ts";
import { addExamples } from "../measure/findings/add-examples.ts";
import type { Finding } from "../measure/findings/finding.ts";
import { isIgnored } from "../measure/findings/group-findings.ts";
import { checkGuarantees, checkWithLostLogs, type LostLogs } from "../measure/guarantees/check-guarantees.ts";
import { isEnvironment } from "../measure/outside-faults.ts";
import { measureMachine } from "../measure/overload.ts";
import type { Tolerate } from "../measure/tolerances.ts";
import { runDetectors } from "../rules/detectors/detect-findings.ts";
import { attributeToUser } from "../rules/detectors/repeated-by-user.ts";
import {
  hasBuiltInLoad,
  hasLimit,
  isAlarmAssertion,
  isBound,
  isCustomAssertion,
  isUserAssertion,
} from "../spec/drill.ts";
import { checkAssertion, checkExit, type Evidence } from "./assertions.ts";
import { confirmAlarms } from "./confirm-alarms.ts";
import type { BoundEvidence } from "./confirm-bound.ts";
import type { DrillVerdict } from "./drill-verdict.ts";
import { describeDroppedOfCalls, judgeCallAssertion } from "./excuse-overload.ts";
import { findingEvidenceOf } from "./finding-evidence.ts";
import type { UsersJudgment } from "./judge-users.ts";
import type { MeasuredCalls } from "./measure-calls.ts";
import { about, unplacedNoteStart, unsearchedNoteStart } from "./open-checks.ts";
import { RegionsExamination } from "./regions/examine-regions.ts";
import { totalOf } from "./user-assertions.ts";

export interface Examination extends Pick<
  DrillVerdict,
  "findings" | "warnings" | "guarantees" | "assertions" | "notes"
> {
  /** For each fault, how many requests it affected. */
  readonly touched: readonly number[];
  /** A clause for each further thing that was not tested. */
  readonly untested: readonly string[];
  /** The reason if the machine's load explains a failed assertion. */
  readonly overload?: string | undefined;
  readonly regions?: DrillVerdict["regions"] | undefined;
  readonly boundEvidence?: BoundEvidence;
}

interface ExaminationInput {
  readonly readBack: ReadBackRecord;
  readonly users: UsersJudgment | undefined;
  readonly tolerate: Tolerate;
}

export const unexamined: Examination = {
  findings: [],
  warnings: [],
  guarantees: [],
  assertions: [],
  touched: [],
  untested: [],
  notes: [],
};

export function examineTraffic(
  history: History,
  { calls, stats, resilience, unrecorded, regional, regionOutages, witnesses }: MeasuredCalls,
  { readBack, users, tolerate }: ExaminationInput,
): Examination {
  const { drill, log, layout, descriptions, undescribed, faults, times, observed } = history;
  const [records, tables] = [log.requests, defineTables(descriptions)];
  const traffic = { ...readBack.log, requests: [...records, ...readBack.log.requests] };
  const regions =
    regional &&
    readBack.regions &&
    new RegionsExamination(readBack.regions, layout, {
      tables: regional,
      regionOutages,
      outages: stats.outages,
      awaitingRetry: findAwaitingRetry(calls, times.ended),
      records: traffic.requests.slice(0, records.length + readBack.regions.requestCount),
      calls: calls.filter(({ began }) => began <= times.ended),
    });
  const gaps = (): readonly Silence[] => narrowOutsideGaps(narrowGaps(traffic.gaps, faults), faults, witnesses);
  const split = (some: readonly RequestRecord[], watchedUntil?: number): readonly Traffic[] =>
    regions?.segmentsOf(some, watchedUntil) ??
    segmentsOf(some, [...gaps(), ...traffic.openGaps, ...tableReplacements(records)]).map((segment) =>
      readTraffic(segment, tables, watchedUntil),
    );
  const watched = split(records, times.ended);
  const all = [...(regions?.findings ?? []), ...runDetectors(watched, tolerate)].map((finding) =>
    users ? attributeToUser(finding, users.evidence.context) : finding,
  );
  const kept = all.filter((finding) => !isIgnored(finding, drill.ignore ?? []));
  const segments = split(traffic.requests);
  const { guarantees, doubts } =
    regions === undefined && traffic.gaps.length > 0
      ? checkAcrossGaps(traffic, tables, findLostLogs(traffic.gaps, faults, witnesses, traffic.requests))
      : { guarantees: checkGuarantees(segments, traffic.clockErrorMs), doubts: [] };
  const seen = { calls, stats, resilience, times, unrecorded };
  const evidence: Evidence = {
    ...seen,
    hasFaults: faults.some((fault) => !isEnvironment(fault, times)),
    faultsSelectKeys: faults.some(({ spec }) => selectsKeys(spec)),
    regions: regions?.summary,
    results: readBack.results,
    hasBuiltInLoad: hasBuiltInLoad(drill),
    ...routeEvidenceOf(users),
    lastOutsideFault: faults.find(({ outside, ended }) => outside && ended === times.faultsEnded),
    ...findingEvidenceOf(watched, traffic, kept),
    tolerate,
  };
  const { assertions, overload, notes } = judgeAssertions(history, evidence, users);
  const ignored = all.length - kept.length;
  for (const finding of all) {
    if (isIgnored(finding, drill.ignore ?? [])) tolerate("ignore-rule", `${finding.type} on ${finding.table}`);
  }
  const withExamples = (some: readonly Finding[]) =>
    regions?.addExamples(some, segments) ?? addExamples(some, segments);
  const { touched, unreached } = measureExposure(history, tables, regional);
  return {
    findings: withExamples(evidence.findings),
    warnings: withExamples(evidence.warnings),
    assertions,
    guarantees: [...withUnreadItems(guarantees, history, readBack), ...(regions?.guarantees ?? [])],
    regions: regions?.summary,
    overload,
    boundEvidence: { ofCalls: evidence, ofUsers: users?.userEvidence, hasOwnRequests: !!observed?.requests },
    touched,
    untested: [findUncheckedPeriod(calls.filter(reachedRouter), watched, times) ?? [], doubts].flat(),
    notes: [
      ...notes.concat(unreached, undescribed),
      ...readBack.gaps,
      ...describeUntracked(segments),
      ...describeOmittedPages(watched),
      ...(ignored === 0 ? [] : [`The drill's rules ignored ${ignored} ${ignored === 1 ? "finding" : "findings"}.`]),
    ],
  };
}

/** Counts the requests that each fault affected, and has a note for each fault whose processes no request needed. */
function measureExposure(
  { drill: { isScenario, isMeasurement }, log, faults, replicas }: History,
  tables: ReadonlyMap<string, TableDefinition>,
  regional: MeasuredCalls["regional"],
) {
  const isGlobal = (region: string | undefined, table: string): boolean => regional?.find(region, table) !== undefined;
  const [requests, { usedRouters }] = [log.requests.filter(isOfApplication), log];
  const effects = { requests, tables, faults, isGlobal, isScenario, isMeasurement, replicas, usedRouters };
  return {
    touched: faults.map((fault) => countTouched(fault, effects)),
    unreached: [
      ...faults.flatMap((fault) => describeUnreached(fault, effects)),
      ...(requests.some(({ region }) => region !== undefined) ? describeUnplaced(faults) : []),
    ],
  };
}

/** With several regions, the name of a node begins with its region. */
export function isNodeName(name: string): boolean {
  return /(^|\/)node-\d+$/.test(name);
}

/** With several regions, the places of the replicas are unknown. A zone or a leader has one in any case. */
function describeUnplaced(faults: History["faults"]): readonly string[] {
  const nodes = faults.flatMap(({ spec: { kind, target = "" } }) =>
    kind !== "node" && isNodeName(target) ? target : [],
  );
  return about(nodes, (names) => `${unplacedNoteStart} ${names}; with several regions, target a zone or a leader.`);
}

/** Checks the guarantees on segments that extend over the gaps of the routers that have returned. */
function checkAcrossGaps(log: RequestLog, tables: ReadonlyMap<string, TableDefinition>, lost: LostLogs) {
  const records = log.requests.filter((record) => !isOutlineOfWrite(record, lost.unseen));
  const segments = segmentsOf(records, [...log.openGaps, ...tableReplacements(records)]);
  return checkWithLostLogs(
    segments.map((segment) => readTraffic(segment, tables)),
    log.clockErrorMs,
    lost,
  );
}

/** The loss of an item's last write shows only in a later read, so a guarantee has not held without that read. */
function withUnreadItems(
  guarantees: readonly Guarantee[],
  { log }: History,
  readBack: ReadBackRecord,
): readonly Guarantee[] {
  if (readBack.gaps.length === 0 && readBack.log.missed === log.missed) return guarantees;
  const message = "not every written item was read back";
  const open = { name: "reads and writes are linearizable", result: "unknown", message, pictures: [] } as const;
  return guarantees.length === 0
    ? [open]
    : guarantees.map((each) => (each.result === "held" ? { ...open, name: each.name } : each));
}

function routeEvidenceOf(users: UsersJudgment | undefined): Pick<Evidence, "ofRoutes" | "comparedResponses"> {
  const countOf = (level: Finding["level"]): number =>
    totalOf(users?.summary.findings.filter((finding) => finding.level === level) ?? []);
  const checks = users?.hasCallsBetweenPrograms ? users.summary.checks : [];
  return {
    ofRoutes: { findings: countOf("error"), warnings: countOf("warning") },
    comparedResponses: checks.reduce((sum, { checked }) => sum + checked, 0),
  };
}

/** Judges the application's exit and the assertions about calls, and adds the results that the run has recorded. */
function judgeAssertions(
  history: History,
  evidence: Evidence,
  users: UsersJudgment | undefined,
): Pick<Examination, "assertions" | "overload" | "notes"> {
  const { drill, log, faults, audit, application, untestedActions = [], overloads, stalls } = history;
  const { times } = evidence;
  const assertions: AssertionResult[] =
    application === null ? [] : [checkExit(application, drill.mayExit === true, times)];
  const machine = measureMachine({ overloads, stalls, times });
  const dropped: string[] = [];
  for (const assertion of drill.assertions) {
    if (isAlarmAssertion(assertion) || isUserAssertion(assertion) || isBound(assertion)) continue;
    const isCustom = users !== undefined && isCustomAssertion(assertion);
    const judged = judgeCallAssertion(assertion, evidence, { drill, faults, log, machine });
    assertions.push({ ...judged.result, ...(isCustom && { isCustom }) });
    if (judged.dropped !== undefined) dropped.push(judged.dropped);
  }
  const implied = judgeUnlimitedFindings(drill, evidence);
  assertions.push(...implied.assertions, ...confirmAlarms(history), ...untestedActions);
  if (audit !== undefined) {
    const name = audit.name ?? `the invariants of the ${drill.load?.name} load hold`;
    const { calls, failed, awaitingRetry = 0 } = evidence.stats;
    const examined = audit.checkedKeys
      ? { count: audit.checkedKeys, unit: "key" }
      : { count: calls - failed - awaitingRetry, unit: "successful call" };
    const { isUntested, passed, message } = audit;
    assertions.push(isUntested ? untested(name, message) : resultOf(name, passed, message, examined));
  }
  return { assertions, overload: describeDroppedOfCalls(dropped, machine), notes: implied.notes };
}

/** A finding fails a drill that has no limit for them. Nobody asked for that check, so its lack is only a gap. */
function judgeUnlimitedFindings(
  drill: History["drill"],
  evidence: Evidence,
): Pick<Examination, "assertions" | "notes"> {
  if (hasLimit(drill.assertions, "findings")) return { assertions: [], notes: [] };
  const checked = checkAssertion({ kind: "findings", max: 0 }, evidence);
  const isOpen = checked.result === "untested" && (evidence.analysed > 0 || evidence.missingAnalysis !== undefined);
  return {
    // The findings of a service's routes have an assertion of their own.
    assertions: evidence.findings.length > 0 ? [checked] : [],
    notes: isOpen ? [`${unsearchedNoteStart} ${checked.actual}.`] : [],
  };
}

function describeUntracked(segments: readonly Traffic[]): readonly string[] {
  const untracked = [...new Set(segments.flatMap(({ untrackedTables }) => [...untrackedTables]))];
  return untracked.length === 0
    ? []
    : [`Not every change to ${untracked.join(" and ")} is known, so the database guarantees were not checked there.`];
}

function describeOmittedPages(segments: readonly Traffic[]): readonly string[] {
  const { length } = segments
    .flatMap(({ requests }) => requests)
    .filter(({ range, request }) => range?.indexId !== undefined && !range.consistent && request.output === undefined);
  return length === 0 ? [] : [`Pages of more than 400 KB were not checked for stale reads (${length} in all).`];
}
