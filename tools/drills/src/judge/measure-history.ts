// Fills the record of a run from a drill's history, so that real runs have the measures of simulated ones.
import { locateItem } from "@azimuth/runs/cluster/cluster-view.ts";
import { profileOf } from "@azimuth/runs/loads/all-loads.ts";
import { findDoubt } from "@azimuth/runs/measures/bound-doubts.ts";
import { checkBound } from "@azimuth/runs/measures/bounds.ts";
import { keyEffectsOf } from "@azimuth/runs/measures/delayed-keys.ts";
import { measureRecord, type Measured } from "@azimuth/runs/measures/measure-record.ts";
import { steadyValueNotes } from "@azimuth/runs/measures/script-measures.ts";
import {
  isRegularRejection,
  requestKindOf,
  type RecordedAttempt,
  type RecordedRequest,
} from "@azimuth/runs/record/recorded-request.ts";
import type { RunRecord } from "@azimuth/runs/record/run-record.ts";
import type { VerdictEvidence } from "@azimuth/runs/record/verdict-evidence.ts";
import type { History } from "../evidence/history.ts";
import { isFailure, isThrottled, type Call } from "../evidence/traffic/calls.ts";
import { connectionErrors, type RequestRecord } from "@azimuth/operator/request-record.ts";
import { isBound, isMeasured } from "../spec/drill.ts";
import { limitsFailures } from "./call-limits.ts";
import { confirmBound, type BoundEvidence } from "./confirm-bound.ts";
import type { DrillVerdict } from "./drill-verdict.ts";

/** The parts of a verdict that measures use. */
interface Checked extends Pick<
  DrillVerdict,
  "stats" | "resilience" | "times" | "findings" | "assertions" | "guarantees"
> {
  readonly faults: readonly unknown[];
  readonly users?: DrillVerdict["users"] | undefined;
  readonly capacity?: DrillVerdict["capacity"] | undefined;
}

/** Returns the measures, and all assertions with those on measures last. An unchecked drill has no `evidence`. */
export function withMeasures(
  history: History,
  evidence: BoundEvidence | undefined,
  checked: Checked,
): Partial<Measured> & Pick<DrillVerdict, "assertions"> {
  const { assertions } = checked;
  if (evidence === undefined || !isMeasured(history.drill)) return { assertions };
  const record = { ...recordOf(history, evidence.ofCalls.calls), ...verdictEvidenceOf(checked) };
  const measured = measureRecord(record);
  const ofCalls = { ...evidence.ofCalls, limitsFailures: limitsFailures(history.drill.assertions) };
  const bounds = history.drill.assertions
    .filter(isBound)
    .map((bound) =>
      confirmBound(bound, checkBound(bound, measured, findDoubt(bound, record, ofCalls)), { ...evidence, ofCalls }),
    );
  return { ...measured, assertions: [...assertions, ...bounds] };
}

/** Returns the notes about a script's values that its assertions leave out. */
export function describeSteadyValues(history: History): readonly string[] {
  if (history.observed?.values === undefined) return [];
  const asserted = history.drill.assertions.filter(isBound).map(({ measure }) => measure);
  return steadyValueNotes(asserted, recordOf(history, []));
}

function recordOf({ drill, times, faults, observed }: History, calls: readonly Call[]): RunRecord {
  const { requests, partitions, events, ranges, nodeSteps = [] } = observed ?? {};
  const { rate, tracksStaleness } = profileOf(drill.load);
  const spans = faults.map(({ fault, spec, operation, began, ended }) => ({
    description: fault,
    isFault: !operation,
    ...keyEffectsOf(spec),
    began,
    ended,
  }));
  const steps = [...spans, ...nodeSteps].sort((one, other) => one.began - other.began);
  const knowsItems = ranges !== undefined && requests?.some(({ items }) => items.length > 0) === true;
  return {
    times: {
      began: times.began,
      measuredFrom: steps.length === 0 ? times.began : times.faultsBegan,
      loadEnded: times.ended,
      ended: Math.max(times.ended, partitions?.samples.at(-1)?.at ?? 0),
    },
    steps,
    rate,
    partitions,
    events,
    values: observed?.values,
    by: drill.load?.script?.by,
    requests:
      requests ??
      calls
        .filter(({ began }) => began <= times.ended)
        .map(requestOf)
        .sort((one, other) => one.ended - other.ended),
    staleness: (requests !== undefined && tracksStaleness) || undefined,
    partitionOf: knowsItems ? (item) => locateItem(ranges, item) : undefined,
  };
}

function requestOf({ operation, tables, began, ended, attempts, outcome }: Call): RecordedRequest {
  const { error, input = "" } = attempts.at(-1) as RequestRecord;
  return {
    operation,
    tables,
    began,
    ended,
    items: [],
    stalenessMs: 0,
    kind: requestKindOf(operation, () => input),
    hasSucceeded: outcome === "completed" && (error === null || isRegularRejection(error)),
    attempts: attempts.map((each) => ({ began: each.began, ended: each.ended, outcome: attemptOutcomeOf(each) })),
  };
}

function attemptOutcomeOf(attempt: RequestRecord): RecordedAttempt["outcome"] {
  if (!isFailure(attempt)) return "completed";
  if (attempt.status === 0) return attempt.error === connectionErrors.gaveUp ? "timeout" : "disconnected";
  return isThrottled(attempt.error) ? "throttled" : "error";
}

export function verdictEvidenceOf(checked: Checked): Pick<RunRecord, keyof VerdictEvidence> {
  const { users, capacity, findings } = checked;
  const calls = callEvidenceOf({ ...checked, hasFaults: checked.faults.length > 0 });
  return {
    calls,
    capacity,
    users: users && { ...users, hasFaults: calls.hasFaults, watchedMs: calls.watchedMs },
    findings: findings.length,
    checks: { failed: failedChecksOf(checked).length },
  };
}

/** Returns the names of the failed assertions and violated guarantees. */
export function failedChecksOf({ assertions, guarantees }: Checked): readonly string[] {
  return [...assertions, ...guarantees]
    .filter(({ result }) => result === "failed" || result === "violated")
    .map(({ name }) => name);
}

export function callEvidenceOf({
  stats,
  times,
  resilience,
  hasFaults,
}: Pick<Checked, "stats" | "times" | "resilience"> & { hasFaults: boolean }): VerdictEvidence["calls"] {
  return {
    ...stats,
    hasFaults,
    watchedMs: times.ended - times.faultsEnded,
    // An application that has stopped makes no failing calls, and must not look better for it.
    silentMs: Math.max(0, ...stats.trafficLosses.map(({ since }) => times.ended - since)),
    retryFactor: resilience.retries?.factor,
  };
}
