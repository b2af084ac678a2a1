// Computes the statistics of the application's calls in a drill: failed and retried calls, latency before, during and
// after the faults, the longest outage of each table, and the recovery time.
import { replicatedWriteConflict } from "@azimuth/operator/signed-client.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { DrillTimes } from "../../evidence/drill-times.ts";
import { isFailure, wasRetried, type Call } from "../../evidence/traffic/calls.ts";
import type { Silence } from "../../evidence/traffic/segments.ts";
import { noticeableMs, quietMs, slowFactor } from "../../spec/thresholds.ts";
import { findRaisedLatency } from "../raised-latency.ts";
import type { Tolerate } from "../tolerances.ts";
import { findOutages, type Outages } from "./outages.ts";
import { findReturn, findTrafficLosses, type TrafficLoss } from "./traffic-loss.ts";

export interface Latency {
  readonly calls: number;
  readonly medianMs: number | null;
  readonly p99Ms: number | null;
  readonly longestMs: number | null;
}

export interface CallStats extends Outages {
  readonly calls: number;
  /** The calls that failed after retries. */
  readonly failed: number;
  /** The calls that had neither failed nor completed at the end, because their SDK may still retry; absent if none. */
  readonly awaitingRetry?: number;
  readonly retried: number;
  readonly before: Latency;
  readonly during: Latency;
  readonly after: Latency;
  /** Traffic that stopped or collapsed, and did not return. */
  readonly trafficLosses: readonly TrafficLoss[];
  /** A fall in traffic that chance may explain. */
  readonly doubtfulLoss?: TrafficLoss;
  /** The time from the end of the last fault; null if calls still failed or were slow at the end, or if none came. */
  readonly recoveryMs: number | null;
}

/**
 * `unserved` are the periods in which no router ran, so that no request was recorded. `expectsTraffic` is false if the
 * application may finish before the drill ends.
 */
export function computeCallStats(
  calls: readonly Call[],
  times: DrillTimes,
  unserved: readonly Silence[] = [],
  expectsTraffic = true,
  tolerate?: Tolerate,
): CallStats {
  const seen = calls.filter(({ began }) => began >= times.began && began <= times.ended);
  // A call that was in flight when the first fault began counts as "during".
  const hasFaultsBegun = times.faultsBegan < times.ended;
  const before = seen.filter(({ ended }) => !hasFaultsBegun || ended < times.faultsBegan);
  const after = seen.filter(({ began }) => hasFaultsBegun && began >= times.faultsEnded);
  const others = new Set([...before, ...after]);
  const falls = expectsTraffic ? findTrafficLosses(seen, times) : [];
  const trafficLosses = falls.filter(({ mayBeChance }) => !mayBeChance);
  const doubtfulLoss = falls.find(({ mayBeChance }) => mayBeChance);
  const silentMs = (expectsTraffic ? (findReturn(seen, times) ?? 0) : 0) - times.faultsEnded;
  const recoveryMs = trafficLosses.length > 0 || after.length === 0 ? null : recoveryOf(seen, before, times, tolerate);
  const awaitingRetry = findAwaitingRetry(seen, times.ended).size;
  return {
    calls: seen.length,
    failed: seen.filter(({ outcome }) => outcome === "failed").length - awaitingRetry,
    ...(awaitingRetry > 0 && { awaitingRetry }),
    retried: seen.filter(wasRetried).length,
    before: latencyOf(before),
    during: latencyOf(seen.filter((call) => !others.has(call))),
    after: latencyOf(after),
    ...findOutages(seen, unserved, { faults: { began: times.faultsBegan, ended: times.faultsEnded } }),
    trafficLosses,
    ...(doubtfulLoss && { doubtfulLoss }),
    recoveryMs: recoveryMs === null ? null : Math.max(recoveryMs, silentMs),
  };
}

/** Returns the calls that got an error with attempts left, and whose backoff, which doubles, may outlast the drill. */
export function findAwaitingRetry(calls: readonly Call[], ended: number): ReadonlySet<Call> {
  const pauseMsMax = calls
    .flatMap(({ attempts }) => attempts.slice(1).map(({ began }, before) => began - (attempts[before]?.ended ?? began)))
    .reduce((longest, ms) => Math.max(longest, ms), 0);
  const mayBeRetried = (last: Call["attempts"][number]): boolean =>
    isFailure(last) &&
    last.status !== 0 &&
    last.attempt < (last.attemptsMax ?? 0) &&
    last.ended + 2 * pauseMsMax > ended;
  return new Set(calls.filter(({ attempts }) => attempts.slice(-1).some(mayBeRetried)));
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

/** Returns the latency above which a call is slow, given the p99 before the faults. */
export function slowLimitMs(usualMs: number): number {
  return Math.max(noticeableMs, usualMs * slowFactor);
}

function recoveryOf(
  calls: readonly Call[],
  before: readonly Call[],
  times: DrillTimes,
  tolerate?: Tolerate,
): number | null {
  const usual =
    percentileOf(
      before.map(({ began, ended }) => ended - began),
      99,
    ) ?? 0;
  const limit = slowLimitMs(usual);
  // Regions that write one item conflict without any fault, and the SDK's retries then make a call slow.
  const isContended = ({ attempts }: Call): boolean =>
    attempts.some(isFailure) && attempts.filter(isFailure).every(({ error }) => error === replicatedWriteConflict);
  const isDegraded = (call: Call): boolean => call.outcome === "failed" || call.ended - call.began > limit;
  const isBad = (call: Call): boolean => isDegraded(call) && !isContended(call);
  const isOfFault = ({ began, ended, hasFailure }: Degradation): boolean =>
    hasFailure || began < times.faultsEnded + quietMs || ended - began >= quietMs;
  const later = calls.filter(({ ended }) => ended > times.faultsEnded);
  const last = degradationsOf(later, isBad).findLast(isOfFault);
  for (const call of later.filter((each) => isDegraded(each) && each.ended > (last?.ended ?? 0))) {
    tolerate?.(isContended(call) ? "write-conflict" : "brief-stall", call.operation);
  }
  const raised = findRaisedLatency(
    calls.filter((call) => !isContended(call)),
    times,
  );
  if (last === undefined && raised === undefined) return 0;
  const ended = Math.max(last?.ended ?? 0, raised?.last.ended ?? 0);
  return ended + quietMs > times.ended ? null : ended - times.faultsEnded;
}

/**
 * A period of failed or slow calls without `quietMs` of good ones. A short, isolated period of slow calls is not
 * attributed to the fault, because any machine stalls now and then.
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
