// Computes how the application's calls went during a drill, for its verdict: calls that failed for good, retried
// calls, latency before, during and after the faults, the longest outage of each table, and the time until all was as
// before.
import { isFailure, type Call } from "./calls.ts";
import type { Silence } from "../traffic-reader.ts";
import type { DrillTimes } from "./drill-times.ts";
import { percentileOf } from "./percentile.ts";
import { findReturn, findTrafficLosses, type TrafficLoss } from "./traffic-loss.ts";

export interface Latency {
  readonly calls: number;
  readonly medianMs: number | null;
  readonly p99Ms: number | null;
  readonly longestMs: number | null;
}

export interface Outage {
  readonly table: string;
  readonly ms: number;
  /** Milliseconds since 1970, when the first of the calls that failed or waited began. */
  readonly since: number;
}

export interface CallStats {
  readonly calls: number;
  /** After all their retries. */
  readonly failed: number;
  readonly retried: number;
  readonly before: Latency;
  readonly during: Latency;
  readonly after: Latency;
  /** The longest of each table that had one, the longest first. */
  readonly outages: readonly Outage[];
  /** Traffic that stopped or collapsed, and did not return. */
  readonly trafficLosses: readonly TrafficLoss[];
  /** From the end of the last fault; null if calls still failed or waited at the end, or if no calls came. */
  readonly recoveryMs: number | null;
}

/** A table without a good answer for less than that had a slow request, no outage. */
const outageMsMin = 250;
/** A call that takes longer than this, and several times its usual time, is part of the disturbance. */
const slowMsMin = 100;
const slowTimes = 5;
/** So long without a bad call counts as recovered. */
const quietMs = 1_000;

/**
 * `unserved`: when no router ran, so that requests reached nobody and are in no record. `expectsTraffic` is false if
 * the application may end its work before the drill ends.
 */
export function computeCallStats(
  calls: readonly Call[], times: DrillTimes, unserved: readonly Silence[] = [], expectsTraffic = true,
): CallStats {
  const seen = calls.filter(({ began }) => began >= times.began && began <= times.ended);
  // A call that was under way when the fault struck may have felt it.
  const before = seen.filter(({ ended }) => ended < times.faultsBegan);
  const after = seen.filter(({ began }) => began >= times.faultsEnded);
  const others = new Set([...before, ...after]);
  const trafficLosses = expectsTraffic ? findTrafficLosses(seen, times) : [];
  const silentMs = (expectsTraffic ? findReturn(seen, times) ?? 0 : 0) - times.faultsEnded;
  const recoveryMs = trafficLosses.length > 0 || after.length === 0 ? null : recoveryOf(seen, before, times);
  return {
    calls: seen.length,
    failed: seen.filter(({ outcome }) => outcome === "failed").length,
    retried: seen.filter(({ attempts }) => attempts.length > 1).length,
    before: latencyOf(before),
    during: latencyOf(seen.filter((call) => !others.has(call))),
    after: latencyOf(after),
    outages: findOutages(seen, unserved),
    trafficLosses,
    recoveryMs: recoveryMs === null ? null : Math.max(recoveryMs, silentMs),
  };
}

function latencyOf(calls: readonly Call[]): Latency {
  const durations = calls.map(({ began, ended }) => ended - began);
  return {
    calls: calls.length,
    medianMs: percentileOf(durations, 50) ?? null,
    p99Ms: percentileOf(durations, 99) ?? null,
    longestMs: percentileOf(durations, 100) ?? null,
  };
}

/**
 * A table is out from the moment when a request for it begins that will fail, or wait, until the next good answer, if
 * there was none in between.
 */
function findOutages(calls: readonly Call[], unserved: readonly Silence[]): readonly Outage[] {
  const byTable = new Map<string, Call[]>();
  for (const call of calls) {
    for (const table of call.tables) {
      const list = byTable.get(table);
      if (list === undefined) byTable.set(table, [call]);
      else list.push(call);
    }
  }
  return [...byTable].flatMap(([table, own]) => longestOutage(table, own, unserved) ?? [])
    .sort((one, other) => other.ms - one.ms);
}

function longestOutage(table: string, calls: readonly Call[], unserved: readonly Silence[]): Outage | undefined {
  const good = calls.flatMap(({ attempts }) => attempts.filter((attempt) => !isFailure(attempt)))
    .map(({ ended }) => ended).sort((one, other) => one - other);
  const last = Math.max(...calls.map(({ ended }) => ended));
  let longest: Outage | undefined;
  let next = 0;
  // A table that was used before and after was used in the meantime, too.
  const missed = unserved.filter(({ began }) => good.some((at) => at < began) && good.some((at) => at > began));
  for (const { began } of [...calls, ...missed].toSorted((one, other) => one.began - other.began)) {
    while (next < good.length && (good[next] as number) <= began) next++;
    const ms = (good[next] ?? last) - began;
    if (ms >= outageMsMin && ms > (longest?.ms ?? 0)) longest = { table, ms, since: began };
  }
  return longest;
}

function recoveryOf(calls: readonly Call[], before: readonly Call[], times: DrillTimes): number | null {
  const usual = percentileOf(before.map(({ began, ended }) => ended - began), 99) ?? 0;
  const limit = Math.max(slowMsMin, usual * slowTimes);
  const isBad = ({ began, ended, outcome }: Call): boolean => outcome === "failed" || ended - began > limit;
  const isOfFault = ({ began, ended, hasFailure }: Degradation): boolean =>
    hasFailure || began < times.faultsEnded + quietMs || ended - began >= quietMs;
  const last = degradationsOf(calls.filter(({ ended }) => ended > times.faultsEnded), isBad).findLast(isOfFault);
  if (last === undefined) return 0;
  return last.ended + quietMs > times.ended ? null : last.ended - times.faultsEnded;
}

/**
 * Bad calls that follow each other without a quiet time of good ones. A short spell of slow calls after such a time
 * says nothing of the fault: any machine stands still for a moment now and then.
 */
interface Degradation {
  readonly began: number;
  ended: number;
  hasFailure: boolean;
}

/** `calls` are in the order in which they began. */
function degradationsOf(calls: readonly Call[], isBad: (call: Call) => boolean): readonly Degradation[] {
  const degradations: Degradation[] = [];
  let wasGood = false;
  for (const call of calls) {
    const { began, ended } = call;
    const last = degradations.at(-1);
    const hasFailure = call.outcome === "failed";
    if (!isBad(call)) {
      wasGood = true;
      continue;
    }
    if (last === undefined || (wasGood && began >= last.ended + quietMs)) {
      degradations.push({ began, ended, hasFailure });
    } else {
      last.ended = Math.max(last.ended, ended);
      last.hasFailure ||= hasFailure;
    }
    wasGood = false;
  }
  return degradations;
}
