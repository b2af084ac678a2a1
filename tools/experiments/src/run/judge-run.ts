// Reduces the record of a run to its result: the outcome of its checks, its measures and its timeline.
import { judgeRecord } from "@azimuth/drills/judge/judge-record.ts";
import { isBound } from "@azimuth/drills/spec/drill.ts";
import { withoutUndefined } from "@azimuth/runs/file/yaml-fields.ts";
import { profileOf } from "@azimuth/runs/loads/all-loads.ts";
import type { LoadAudit } from "@azimuth/runs/loads/load.ts";
import type { CheckedAssertion } from "@azimuth/runs/measures/checked-assertion.ts";
import { nothingMeasured } from "@azimuth/runs/measures/measure-record.ts";
import { recoveredForMs } from "@azimuth/runs/measures/request-measures.ts";
import { steadyValueNotes } from "@azimuth/runs/measures/script-measures.ts";
import type { Sample } from "@azimuth/runs/record/run-record.ts";
import { failureSentence } from "@azimuth/runs/script/script-failure.ts";
import { hasSteps, isSearch, type Point } from "../plan/experiment.ts";
import type { AnyResult, RunResult, SimulatedRun, StoppedRun } from "./run-result.ts";
import { timeSeriesOf } from "./time-series.ts";

const eventsMax = 200;

export function judgeRun(point: Point, record: SimulatedRun): RunResult {
  const {
    times,
    audit,
    failure,
    ineffectiveSteps,
    allEvents: events,
    code,
    trace,
    reachedSteps,
    longestPauseMs,
  } = record;
  const { measured, assertions } = judgeRecord(point, record, record.routerLog, {
    calls: record.scriptCalls,
    isSteady: point.load?.script !== undefined && record.rate.length <= 1 && audit?.hasArrivals !== true,
  });
  const ofLoad = problemsOfAudit(audit);
  const others = {
    failures: [...(audit?.isUntested ? [] : ofLoad), ...problemsOfLoss(point, record)],
    gaps: [...problemsOfSteps(point, record), ...(audit?.isUntested ? ofLoad : [])],
  };
  const since = (at: number): number => Math.round(at - times.began);
  return {
    ...conclude(assertions, others),
    ...measured,
    notes: notesOf(point, record),
    checkedKeys: audit?.checkedKeys ?? 0,
    ...(point.load?.script && { hasCheck: audit?.hasCheck }),
    ...(failure && { failure }),
    ...withoutUndefined({ code, trace, reachedSteps, longestPauseMs }),
    ...(audit?.copiedFiles?.length && { copiedFiles: audit.copiedFiles }),
    ...timesOf(record),
    ...(ineffectiveSteps > 0 && { ineffectiveSteps }),
    events: events.slice(0, eventsMax).map(({ at, kind, sentence }) => ({ atMs: since(at), kind, sentence })),
    omittedEvents: Math.max(0, events.length - eventsMax),
    series: timeSeriesOf(record),
  };
}

/** A run that has ended at its script's failure has no measures. */
export function judgeStoppedRun({ record }: StoppedRun): RunResult {
  const { failure, code, trace } = record;
  const own = { problems: [failureSentence(failure)], failure, ...withoutUndefined({ code, trace }) };
  return { ...abortedRun("", "failed"), ...own, ...timesOf(record) };
}

function timesOf({ times, steps }: Omit<StoppedRun["record"], "failure">): Pick<RunResult, "durationMs" | "steps"> {
  const since = (at: number): number => Math.round(at - times.began);
  return {
    durationMs: since(times.ended),
    steps: steps.map(({ description, began, ended }) => ({
      description,
      beganMs: since(began),
      endedMs: since(ended),
    })),
  };
}

/** Returns the result of a run that did not reach its end. It has failed if it violated an invariant. */
export function abortedRun(reason: string, outcome: "failed" | "none" = "none"): RunResult {
  return {
    outcome,
    problems: [`The run ended early: ${reason}.`],
    notes: [],
    checkedKeys: 0,
    durationMs: 0,
    ...nothingMeasured,
    assertions: [],
    steps: [],
    events: [],
    omittedEvents: 0,
    series: [],
  };
}

export function outcomeOf({ hasFailure, hasGap }: { hasFailure: boolean; hasGap: boolean }): RunResult["outcome"] {
  if (hasFailure) return "failed";
  return hasGap ? "none" : "passed";
}

/** Returns the outcome of a run from its assertions, and from the sentences on its other failures and gaps. */
export function conclude(
  assertions: readonly CheckedAssertion[],
  others: Partial<Record<"failures" | "gaps", readonly string[]>> = {},
): Pick<AnyResult, "outcome" | "problems" | "assertions"> {
  const { failed = [], untested = [] } = Object.groupBy(assertions, ({ result }) => result);
  // The sentences omit the measured values, so that a report can list each once for all runs.
  const failures = [...(others.failures ?? []), ...failed.map(({ name }) => `The assertion "${name}" failed.`)];
  const gaps = [
    ...(others.gaps ?? []),
    ...untested.map(({ name, actual }) => `The assertion "${name}" is untested, because ${actual}.`),
  ];
  const outcome = outcomeOf({ hasFailure: failures.length > 0, hasGap: gaps.length > 0 });
  return { outcome, problems: [...failures, ...gaps], assertions };
}

/** Destroyed items are lost acknowledged writes. Only a file's own limit on them makes that acceptable. */
function problemsOfLoss({ assertions }: Point, { destroyedItems = 0 }: SimulatedRun): readonly string[] {
  const isBounded = assertions.some((each) => each.kind === "measure" && each.measure === "destroyedItems");
  return destroyedItems === 0 || isBounded
    ? []
    : ['The steps destroyed acknowledged writes. The assertion "destroyedItems" sets how many items may be lost.'];
}

/** A search needs an effective fault only in some of its runs (search-answer.ts). */
function problemsOfSteps(point: Point, { stepProblems, steps, ineffectiveSteps }: SimulatedRun): readonly string[] {
  const isUntested = hasSteps(point) && !isSearch(point) && steps.length === ineffectiveSteps;
  return isUntested && stepProblems.length === 0 ? ["No step affected a request."] : stepProblems;
}

function problemsOfAudit(audit: LoadAudit | undefined): readonly string[] {
  if (audit === undefined || audit.passed) return [];
  if (audit.problems?.length) return audit.problems;
  return [`The load's invariants ${audit.isUntested ? "are untested" : "do not hold"}: ${audit.message}.`];
}

function notesOf({ cluster, load, nodeSteps, assertions }: Point, record: SimulatedRun): readonly string[] {
  const {
    partitions: { samples },
    times,
    requests,
    steps,
  } = record;
  const last = samples.at(-1) as Sample;
  const movedUnderLoad = samples.findLast(({ at }) => at <= times.loadEnded)?.movedBytes ?? 0;
  const finalFrom = Math.max(times.loadEnded - recoveredForMs, ...steps.map(({ ended }) => ended + recoveredForMs));
  const failsAtEnd = requests.some(({ began, hasSucceeded }) => began > finalFrom && !hasSucceeded);
  const provisioned = record.audit?.provisionedTables ?? [];
  return [
    provisioned.length > 0 &&
      cluster.capacity !== "enforce" &&
      `Capacity limits are off, so the provisioned capacity of ${provisioned.join(", ")} throttled no request. ` +
        '"cluster: { capacity: enforce }" turns them on.',
    ...record.exceededLimits,
    last.withoutQuorum > 0 &&
      "A partition never regained its quorum, so its items are unreadable and the times of healing have no value.",
    last.withoutQuorum === 0 &&
      last.underReplicated > 0 &&
      record.hasControlQuorum &&
      "The cluster never reached full replication. A lost replica needs another node, usually in the same zone.",
    !record.hasControlQuorum && "The control plane lost its quorum permanently, and so could replace no replica.",
    last.withoutQuorum === 0 && record.events.awaitsLeader && "A partition never got a new leader.",
    requests.length > 0 &&
      movedUnderLoad === 0 &&
      last.movedBytes > 0 &&
      'The load ended before replicas were copied. A longer "recovery" measures requests during the copying.',
    nodeSteps.some(({ change }) => change === "add") &&
      record.allEvents.every(({ kind }) => kind !== "move") &&
      "No replica moved to a new node, because the placement is ring or its zone had too few replicas to share.",
    ...profileOf(load).notes,
    ...(record.audit?.notes ?? []),
    ...steadyValueNotes(
      assertions.filter(isBound).map(({ measure }) => measure),
      record,
    ),
    failsAtEnd && "Requests were still failing when the load ended.",
  ].filter(isText);
}

function isText(value: string | false): value is string {
  return value !== false;
}
