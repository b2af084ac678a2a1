// Measures the backlog that an application works off after the faults. Its queues are not visible, so the evidence is
// a call rate well above that of the steady state. If calls fail or are slow at that rate although the database serves
// others, the backlog keeps the application from recovering.
import type { DrillTimes } from "../../evidence/drill-times.ts";
import type { Call } from "../../evidence/traffic/calls.ts";
import { slowLimitMs, type CallStats } from "../calls/call-stats.ts";
import { baselineRate, raisedFactor } from "./baseline.ts";
import { identityOf } from "./retry-amplification.ts";

export interface Backlog {
  /** The time from the end of the last fault until the rate was normal, in whole seconds; 0 if it never rose. */
  readonly ms: number;
  /** Whether the rate was still raised when the drill ended. `ms` is then a lower bound. */
  readonly isUnfinished: boolean;
  /** The rates before the faults and during the backlog, in calls/s. */
  readonly rateBefore: number;
  readonly rate: number;
  /** The share of the calls during the backlog that failed, were retried or were slow. */
  readonly degradedPercent: number;
  readonly hasDelayedRecovery: boolean;
  /** The number of calls in the whole seconds after the faults. */
  readonly calls: number;
}

const secondMs = 1_000;
/** A raised rate that begins later than this after the first call is not attributed to the faults. */
const startSecondsMax = 3;
/** A shorter pause does not end a backlog. */
const pauseSecondsMin = 2;
/** By this many standard deviations a second must exceed the baseline, if calls arrive at random. */
const deviationsMin = 4;
const degradedPercentMin = 10;

/** Returns null if there is no baseline, or no call in a whole second after the faults. */
export function measureBacklog(calls: readonly Call[], times: DrillTimes, stats: CallStats): Backlog | null {
  const rateBefore = baselineRate(calls, times);
  const seconds = secondsOf(calls, times.faultsEnded, times.ended);
  const resumed = seconds.findIndex(({ length }) => length > 0);
  if (rateBefore === undefined || resumed < 0) return null;
  const busiest = Math.max(
    ...secondsOf(calls, times.began, times.faultsBegan)
      .slice(1)
      .map(({ length }) => length),
  );
  const normalMax = Math.max(raisedFactor * rateBefore, rateBefore + deviationsMin * Math.sqrt(rateBefore), busiest);
  const raised = seconds.flatMap((second, at) => (workIn(second) > normalMax ? [at] : []));
  const [first = Infinity] = raised;
  const seen = { rateBefore, calls: seconds.flat().length };
  if (first - resumed >= startSecondsMax) {
    return { ...seen, ms: 0, isUnfinished: false, rate: 0, degradedPercent: 0, hasDelayedRecovery: false };
  }
  const end = 1 + (raised.find((at, position) => (raised[position + 1] ?? Infinity) - at > pauseSecondsMin) as number);
  const during = seconds.slice(first, end).flat();
  const slowMs = slowLimitMs(stats.before.p99Ms ?? 0);
  const degraded = during.filter(
    ({ began, ended, outcome, attempts }) => outcome === "failed" || attempts.length > 1 || ended - began > slowMs,
  );
  const degradedPercent = (100 * degraded.length) / during.length;
  const isServing = during.filter(({ outcome }) => outcome === "completed").length >= (rateBefore * (end - first)) / 2;
  return {
    ...seen,
    ms: end * secondMs,
    isUnfinished: end === seconds.length,
    rate: during.length / (end - first),
    degradedPercent,
    hasDelayedRecovery: isServing && degradedPercent >= degradedPercentMin && (stats.recoveryMs ?? Infinity) > secondMs,
  };
}

/** Returns the calls that began in each whole second of a period. */
function secondsOf(calls: readonly Call[], from: number, until: number): readonly (readonly Call[])[] {
  const bySecond = Map.groupBy(calls, ({ began }) => Math.floor((began - from) / secondMs));
  return Array.from({ length: Math.floor((until - from) / secondMs) }, (_, at) => bySecond.get(at) ?? []);
}

/** Counts calls, but a failing call only once however often it is repeated. */
function workIn(calls: readonly Call[]): number {
  const failed = calls.filter(({ outcome }) => outcome === "failed");
  return calls.length - failed.length + new Set(failed.map(identityOf)).size;
}
