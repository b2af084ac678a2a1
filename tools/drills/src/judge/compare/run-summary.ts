// Reduces the verdict of one run to what a comparison needs: its measurements, its conditions and its timeline.
import { serializeFault } from "@azimuth/faults/legacy-names.ts";
import { unenforcedMessage } from "@azimuth/operator/capacity-messages.ts";
import { measuredOf, measureRecord, type Measured } from "@azimuth/runs/measures/measure-record.ts";
import type { Timeline } from "@azimuth/runs/report/timeline.ts";
import { groupFindings } from "../../measure/findings/group-findings.ts";
import { hasBuiltInLoad } from "../../spec/drill.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import { failedChecksOf, verdictEvidenceOf } from "../measure-history.ts";
import { rankedNames, ranking, type RankedName } from "./ranking.ts";

export interface RunSummary
  extends Timeline, Partial<Measured>, Pick<DrillVerdict, "seed" | "outcome" | "why" | "lacksOnlyFault" | "notes"> {
  /** The ranked measurements that the run has. */
  readonly values: Readonly<Partial<Record<RankedName, number>>>;
  /** The measurements that had not ended with the run, so that their true value is higher. */
  readonly lowerBounds: readonly RankedName[];
  /**
   * The calls during the faults, and their number at the rate of the steady state. A service, a built-in load, a run
   * without faults and the comparisons of 0.8 lack it.
   */
  readonly begun?: { readonly calls: number; readonly usual: number };
  /** The parts of the drill that decide what was measured. The comparisons of 0.8 lack `cluster`. */
  readonly conditions: Readonly<Record<Exclude<Condition, "cluster">, string> & { cluster?: string }>;
  /** The title and the size of each group of findings. */
  readonly findings: readonly { readonly title: string; readonly count: number }[];
  /** The names of the failed assertions and violated guarantees. */
  readonly failures: readonly string[];
  /** The path of the run's own HTML report, from the folder of the comparison's. */
  readonly report?: string | undefined;
}

export const conditions = [
  "application",
  "environment",
  "setup",
  "faults",
  "phases",
  "regions",
  "cluster",
  "assertions",
] as const;
export type Condition = (typeof conditions)[number];

/** With fewer calls, a single one can change even the p50 severalfold. */
const latencyCallsMin = 20;

export function summarizeRun(verdict: DrillVerdict): RunSummary {
  const {
    seed,
    outcome,
    why,
    notes,
    times,
    timeline,
    users,
    stats: { calls, failed, retried },
  } = verdict;
  return {
    seed,
    outcome,
    why,
    ...(verdict.lacksOnlyFault && { lacksOnlyFault: true }),
    ...rankedValuesOf(verdict),
    ...(users === undefined && !hasBuiltInLoad(verdict.drill) && begunCallsOf(verdict)),
    conditions: conditionsOf(verdict),
    ...(verdict.measures && measuredOf(verdict)),
    failures: failedChecksOf(verdict),
    findings: groupFindings(verdict.findings).map(({ title, members }) => ({ title, count: members.length })),
    notes: [...notes, ...(verdict.overCapacity ?? []).map(unenforcedMessage), ...sampleNotes(verdict)],
    times,
    stats: { calls, failed, retried },
    faults: verdict.faults.map(({ fault, began, ended }) => ({ fault, began, ended })),
    timeline,
    ...(users && {
      users: { requests: users.requests, failed: users.failed, timeline: users.timeline, states: users.states },
    }),
  };
}

/** Returns the conditions that are not the same in all runs. */
export function differingConditions(runs: readonly RunSummary[]): readonly Condition[] {
  return conditions.filter((name) => new Set(runs.flatMap((run) => run.conditions[name] ?? [])).size > 1);
}

/** Returns the run with only the faults of its steps among its conditions. */
export function withoutOutsideFaults(run: RunSummary): RunSummary {
  // The outside faults are a list of texts at the end (conditionsOf).
  const faults = run.conditions.faults.replace(/,\[(?:"(?:[^"\\]|\\.)*",?)+\]\]$/, ",[]]");
  return { ...run, conditions: { ...run.conditions, faults } };
}

function begunCallsOf({ faults, stats, times }: DrillVerdict): Pick<RunSummary, "begun"> {
  const usual = (stats.before.calls * (times.faultsEnded - times.faultsBegan)) / (times.faultsBegan - times.began);
  return faults.length > 0 && usual > 0 && usual < Infinity ? { begun: { calls: stats.during.calls, usual } } : {};
}

function sampleNotes({ faults, stats }: DrillVerdict): readonly string[] {
  const { calls } = faults.length > 0 ? stats.during : stats.before;
  return calls < latencyCallsMin ? [`The latency is that of fewer than ${latencyCallsMin} calls.`] : [];
}

/** The ranked measures need only the verdict, so a report of any earlier version has them too. */
function rankedValuesOf(verdict: DrillVerdict): Pick<RunSummary, "values" | "lowerBounds"> {
  const { began, faultsBegan, ended } = verdict.times;
  const times = { began, measuredFrom: faultsBegan, loadEnded: ended, ended };
  const record = { times, steps: [], rate: [], ...verdictEvidenceOf(verdict) };
  // A comparison's values are not rounded.
  const { measures, atLeast } = measureRecord(record, (value) => value);
  const values = rankedNames.map((name) => [name, measures[ranking[name].measure]] as const);
  return {
    values: Object.fromEntries(values.filter(([, value]) => value !== null)),
    lowerBounds: rankedNames.filter((name) => atLeast.includes(ranking[name].measure)),
  };
}

function conditionsOf({ drill, faults }: DrillVerdict): RunSummary["conditions"] {
  const { load, run, setup, steps, steadyMs, recoveryMs, regions, consistency, globalTables, assertions } = drill;
  const outside = faults.filter((fault) => fault.outside !== undefined).map(({ fault }) => fault);
  const ignored = (drill.ignore ?? []).map(({ type, table, attribute }) => [type, table, attribute]);
  return {
    application: canonical({ load, run, service: drill.service, traffic: drill.traffic }),
    environment: canonical([drill.env ?? []].flat().toSorted()),
    setup: canonical({ setup }),
    // A stored comparison has this text, so it keeps the legacy names.
    faults: canonical([steps.map(({ atMs, fault }) => ({ atMs, fault: serializeFault(fault) })), outside]),
    phases: canonical({ steadyMs, recoveryMs }),
    regions: canonical({ regions, consistency, globalTables }),
    cluster: canonical(drill.cluster ?? {}),
    assertions: canonical([assertions, ignored]),
  };
}

/** Returns JSON that does not depend on the order in which a file had its fields. */
function canonical(value: object): string {
  return JSON.stringify(value, (_name, member: unknown) =>
    typeof member !== "object" || member === null || Array.isArray(member)
      ? member
      : Object.fromEntries(Object.entries(member).sort(([one], [other]) => (one < other ? -1 : 1))),
  );
}
