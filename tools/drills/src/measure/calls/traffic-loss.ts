// Detects traffic that stopped or collapsed and did not return. An application that has died makes no failing calls, so
// only its missing calls show that it has not recovered. The baseline is its own traffic before the faults.
import type { DrillTimes } from "../../evidence/drill-times.ts";
import type { Call } from "../../evidence/traffic/calls.ts";
import {
  collapsedShare,
  expectedCallsMin,
  shortfallDeviationsMin,
  silenceFactor,
  silenceMsMin,
  tableCallsMin,
} from "../../spec/thresholds.ts";

export interface TrafficLoss {
  /** "collapsed": calls still come, at less than a third of their rate before the faults. */
  readonly kind: "stopped" | "collapsed";
  /** Null if it concerns all of the application's traffic. */
  readonly table: string | null;
  /** When the loss began, in milliseconds since 1970. */
  readonly since: number;
  /** When the last call ended. */
  readonly lastHeard: number;
  /** The rates before the faults and at the end, in calls/s. */
  readonly rateBefore: number;
  readonly rateAfter: number;
  /** Present if too few calls are missing to rule out chance. It then shows neither a loss nor a recovery. */
  readonly mayBeChance?: true;
  /** Present if no fault can have caused it, so that the application may have run out of work. */
  readonly isUnexplained?: true;
}

/** `calls` are in the order in which they began. */
export function findTrafficLosses(calls: readonly Call[], times: DrillTimes): readonly TrafficLoss[] {
  const whole = lossOf(calls, times, null);
  if (whole !== undefined && !whole.mayBeChance) return [whole];
  const ofTables = [...new Set(calls.flatMap(({ tables }) => tables))].flatMap((table) => {
    const own = calls.filter(({ tables }) => tables.includes(table));
    const before = own.filter(({ began }) => began < times.faultsBegan);
    // A table that was only used at the start has not gone silent because of a fault.
    const isRegular =
      before.length >= tableCallsMin && (before.at(-1) as Call).began > (times.began + times.faultsBegan) / 2;
    return (isRegular ? lossOf(own, times, table) : undefined) ?? [];
  });
  return whole === undefined ? ofTables : [whole, ...ofTables];
}

/** Returns when traffic came back after a silence that reached past the faults; undefined if there was none. */
export function findReturn(calls: readonly Call[], times: DrillTimes): number | undefined {
  const limitMs = silenceMsOf(calls, times);
  return pausesOf(calls).find(
    ({ from, until }) => until > times.faultsEnded && from < times.faultsEnded && until - from > limitMs,
  )?.until;
}

function lossOf(calls: readonly Call[], times: DrillTimes, table: string | null): TrafficLoss | undefined {
  const { began, faultsBegan, faultsEnded, ended } = times;
  if (calls.length === 0) return undefined;
  const lastHeard = calls.reduce((latest, call) => Math.max(latest, call.ended), -Infinity);
  const rateIn = (from: number, until: number): number =>
    (1_000 * calls.filter((call) => call.began >= from && call.began < until).length) / Math.max(1, until - from);
  // The lower rate of the two halves counts, because an application may begin with a burst, or begin late.
  const middle = (began + faultsBegan) / 2;
  const rateBefore = Math.min(rateIn(began, middle) || Infinity, rateIn(middle, faultsBegan));
  const isBeyondChance = (since: number): boolean => {
    const usual = (rateBefore * (faultsBegan - began)) / 1_000;
    const actual = (rateIn(since, ended) * (ended - since)) / 1_000;
    // At a constant rate, the calls of both periods would be divided between them by their lengths.
    const share = (ended - since) / (ended - since + faultsBegan - began);
    const variance = irregularityOf(calls, times) * (usual + actual) * share * (1 - share);
    return (usual + actual) * share - actual >= shortfallDeviationsMin * Math.sqrt(variance);
  };
  let doubtful: TrafficLoss | undefined;
  // An application that still calls other tables may have had no request for this one.
  if (ended - lastHeard > silenceMsOf(calls, times)) {
    const silence = { kind: "stopped", table, since: lastHeard, lastHeard, rateBefore, rateAfter: 0 } as const;
    if (table === null || isBeyondChance(lastHeard)) return silence;
    if (lastHeard < faultsEnded) doubtful = { ...silence, mayBeChance: true };
  }
  const tail = (faultsEnded + ended) / 2;
  const rateAfter = rateIn(tail, ended);
  const spanMs = ended - tail;
  // Traffic that comes in bursts may have none in a short span.
  const isMeasurable = (rateBefore * spanMs) / 1_000 >= expectedCallsMin && spanMs >= silenceMsOf(calls, times) / 2;
  if (!isMeasurable || rateAfter >= collapsedShare * rateBefore) return doubtful;
  let since = tail;
  while (since - spanMs >= faultsBegan && rateIn(since - spanMs, since) < collapsedShare * rateBefore) since -= spanMs;
  const loss = { kind: "collapsed", table, since, lastHeard, rateBefore, rateAfter } as const;
  return isBeyondChance(since) ? loss : { ...loss, mayBeChance: true };
}

/** Returns the squared coefficient of variation of the gaps before the faults: 0 for a fixed period, at most 1. */
function irregularityOf(calls: readonly Call[], { faultsBegan }: DrillTimes): number {
  const starts = calls.map(({ began }) => began).filter((began) => began < faultsBegan);
  const gaps = starts.slice(1).map((began, at) => began - (starts[at] as number));
  const mean = gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length;
  return mean > 0 ? Math.min(1, gaps.reduce((sum, gap) => sum + (gap / mean - 1) ** 2, 0) / gaps.length) : 1;
}

/** Returns the length above which a pause between these calls is a silence. */
export function silenceMsOf(calls: readonly Call[], { began, faultsBegan }: DrillTimes): number {
  const before = calls.filter((call) => call.began < faultsBegan);
  // With a single call before the faults, the application's period is at least as long as that time.
  const pauses =
    before.length === 1 ? [{ from: began, until: faultsBegan }] : pausesOf(before.length > 1 ? before : calls);
  return pauses.reduce((ms, { from, until }) => Math.max(ms, silenceFactor * (until - from)), silenceMsMin);
}

/** Returns the periods in which no call was in flight. */
function pausesOf(calls: readonly Call[]): readonly { readonly from: number; readonly until: number }[] {
  let from = Infinity;
  return calls.flatMap(({ began, ended }, at) => {
    const pause = began > from ? [{ from, until: began }] : [];
    from = at === 0 ? ended : Math.max(from, ended);
    return pause;
  });
}
