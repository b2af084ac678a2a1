// Reduces the record of a run to its result: the outcome of its checks, its measures and its timeline.
import type { AssertionResult } from "@azimuth/drills/evidence/assertion-result.ts";
import { checkFailedShare, checkLatency } from "@azimuth/drills/judge/call-limits.ts";
import { judgeKvCheck } from "@azimuth/drills/run/load/kv.ts";
import { sentenceOf } from "@azimuth/drills/spec/wording.ts";
import { measureNames, type MeasureValues } from "../measures.ts";
import type { Point, SimulatedAssertion } from "../plan/experiment.ts";
import type { Sample } from "./cluster-watch.ts";
import { measureRun, recoveredForMs } from "./measure-run.ts";
import type { RunRecord, RunResult } from "./run-record.ts";
import { timeSeriesOf } from "./time-series.ts";

const eventsMax = 200;

export function judgeRun(point: Point, record: RunRecord): RunResult {
  const { times, check, steps, events } = record;
  const ofLoad = point.load === undefined ? { failures: [], gaps: [] } : judgeKvCheck(check);
  const { failed = [], untested = [] } =
    Object.groupBy(point.assertions.map((assertion) => checkAssertion(assertion, record)), ({ result }) => result);
  // The sentences omit the measured values, so that a report can list each once for all runs.
  const failures = [...ofLoad.failures.map(sentenceOf), ...failed.map(({ name }) => `The assertion "${name}" failed.`)];
  const gaps = [
    ...record.stepProblems, ...ofLoad.gaps.map(sentenceOf),
    ...untested.map(({ name, actual }) => `The assertion "${name}" is untested, because ${actual}.`),
  ];
  const since = (at: number): number => Math.round(at - times.began);
  return {
    outcome: outcomeOf({ hasFailure: failures.length > 0, hasGap: gaps.length > 0 }),
    problems: [...failures, ...gaps],
    notes: notesOf(point, record),
    checkedKeys: check.checkedKeys,
    measures: measureRun(point, record),
    durationMs: since(times.ended),
    steps: steps.map(({ description, began, ended }) =>
      ({ description, beganMs: since(began), endedMs: since(ended) })),
    events: events.slice(0, eventsMax).map(({ at, kind, sentence }) => ({ atMs: since(at), kind, sentence })),
    omittedEvents: Math.max(0, events.length - eventsMax),
    series: timeSeriesOf(record),
  };
}

/** Returns the result of a run that did not reach its end. It has failed if it violated an invariant. */
export function abortedRun(reason: string, outcome: "failed" | "none" = "none"): RunResult {
  const measures = Object.fromEntries(measureNames.map((name) => [name, null])) as MeasureValues;
  return {
    outcome, problems: [`The run ended early: ${reason}.`], notes: [], checkedKeys: 0, measures, durationMs: 0,
    steps: [], events: [], omittedEvents: 0, series: [],
  };
}

export function outcomeOf({ hasFailure, hasGap }: { hasFailure: boolean; hasGap: boolean }): RunResult["outcome"] {
  if (hasFailure) return "failed";
  return hasGap ? "none" : "passed";
}

/** An assertion covers all requests, as in a drill. */
function checkAssertion(assertion: SimulatedAssertion, { requests }: RunRecord): AssertionResult {
  if (assertion.kind === "latency") return checkLatency(assertion, requests);
  const failed = requests.filter(({ hasSucceeded }) => !hasSucceeded).length;
  return checkFailedShare(assertion.percentMax, { calls: requests.length, failed });
}

function notesOf({ load, nodeSteps }: Point, record: RunRecord): readonly string[] {
  const { samples, times, requests, steps } = record;
  const last = samples.at(-1) as Sample;
  const movedUnderLoad = samples.findLast(({ at }) => at <= times.loadEnded)?.movedBytes ?? 0;
  const finalFrom = Math.max(times.loadEnded - recoveredForMs, ...steps.map(({ ended }) => ended + recoveredForMs));
  const failsAtEnd = requests.some(({ began, hasSucceeded }) => began > finalFrom && !hasSucceeded);
  return [
    last.withoutQuorum > 0 &&
      "A partition never regained its quorum, so its items are unreadable and the times of healing have no value.",
    last.withoutQuorum === 0 && last.underReplicated > 0 && record.hasControlQuorum &&
      "The cluster never reached full replication. A lost replica needs another node, usually in the same zone.",
    !record.hasControlQuorum && "The control plane lost its quorum permanently, and so could replace no replica.",
    last.withoutQuorum === 0 && record.awaitsLeader && "A partition never got a new leader.",
    requests.length > 0 && movedUnderLoad === 0 && last.movedBytes > 0 &&
      'The load ended before replicas were copied. A longer "recovery" measures requests during the copying.',
    nodeSteps.some(({ change }) => change === "add") && record.events.every(({ kind }) => kind !== "move") &&
      "No replica moved to a new node, because the placement is ring or its zone had too few replicas to share.",
    load?.kv.readPercent === 100 && 'The load only read an empty table. With "reads: 99%", it also writes items.',
    failsAtEnd && "Requests were still failing when the load ended.",
  ].filter(isText);
}

function isText(value: string | false): value is string {
  return value !== false;
}
