// Marks the losses of traffic that no fault can explain, such as that of a job whose work has run out. A fault explains
// a loss that begins near an impaired call to any table, or near a time at which the call that stopped the application
// may have left no record, as when a router is lost.
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { DrillTimes, Timed } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import { hasFailed, wasRetried, type Call } from "../../evidence/traffic/calls.ts";
import { collapsedShare, silenceFactor, silenceMsMin } from "../../spec/thresholds.ts";
import { overlaps } from "../routes/impairments.ts";
import { hasFailedOrWaited, isPartial } from "./table-accesses.ts";
import { silenceMsOf, type TrafficLoss } from "./traffic-loss.ts";
import { removalMs } from "./unseen-failures.ts";

/** The allowance for clock error and a short stall between the last call and a fault that stops the next one. */
const lateCauseMsMin = 1_000;
/** A gap between calls is typical if gaps of at least its length fill this share of the time. */
const typicalGapShare = 1 / 4;

interface LossEvidence {
  /** The calls, in the order in which they began. */
  readonly calls: readonly Call[];
  readonly times: DrillTimes;
  readonly faults: readonly LoggedFault[];
  readonly routers: readonly string[];
  /** The periods in which calls may have failed or waited without being among `calls`. */
  readonly unrecorded: readonly Timed[];
}

export function markUnexplainedLosses(losses: readonly TrafficLoss[], evidence: LossEvidence): readonly TrafficLoss[] {
  if (losses.length === 0) return losses;
  const { calls, times, faults, routers, unrecorded } = evidence;
  const causes = [
    ...unrecorded,
    ...faults.flatMap((fault) => changesOf(fault, routers)),
    ...findImpairedCalls(calls, times, faults),
  ];
  return losses.map((loss) => {
    const own = calls.filter(({ tables }) => loss.table === null || tables.includes(loss.table));
    const onset = onsetOf(loss, own, times);
    const marginMs = Math.min(silenceMsOf(own, times), silenceFactor * typicalGapMsOf(own, onset));
    // An application may finish other calls after the one that stops it, so the margin before the loss is longer.
    const near = {
      began: onset - 2 * Math.max(silenceMsMin, marginMs),
      ended: (loss.kind === "stopped" ? loss.lastHeard : onset) + Math.max(lateCauseMsMin, marginMs),
    };
    return causes.some((cause) => overlaps(cause, near)) ? loss : { ...loss, isUnexplained: true };
  });
}

/** Returns the periods in which a fault may stop an application without impairing a recorded call. */
function changesOf(fault: LoggedFault, routers: readonly string[]): readonly Timed[] {
  const { began, injectedAt = began, ended, until, processes, instances = [], operation, outside } = fault;
  // The times of the single effects of these faults are unknown.
  if (instances.length > 0 || operation !== undefined || outside !== undefined) return [{ began, ended: until }];
  if (processes.some((name) => routers.includes(name)))
    return [{ began, ended: Math.min(until, injectedAt + removalMs) }];
  // The routers record every call that a fault of storage nodes impairs.
  if (processes.length > 0) return [];
  return [
    { began, ended: injectedAt },
    { began: ended, ended: until },
  ];
}

/**
 * An error that also occurred before the faults, such as a failed condition, is part of the application's work. So is
 * a new rejection, unless it occurs during a fault, or its keys have had only such errors since a failure or a retry.
 */
function findImpairedCalls(calls: readonly Call[], times: DrillTimes, faults: readonly LoggedFault[]): readonly Call[] {
  const before = calls.filter(({ ended }) => ended < times.faultsBegan);
  const usualErrors = new Set([null, ...before.flatMap(({ attempts }) => attempts.map(({ error }) => error))]);
  const isImpaired = (attempt: Call["attempts"][number]): boolean =>
    hasFailedOrWaited(attempt) || isPartial(attempt) || Boolean(injectedEffect(attempt));
  const failedKeys = new Set<string>();
  return calls.filter((call) => {
    const keys = JSON.stringify([call.tables, call.attempts[0]?.keys]);
    const hasNewError = call.attempts.some(({ error }) => !usualErrors.has(error));
    if (wasRetried(call) || call.attempts.some(hasFailed)) failedKeys.add(keys);
    else if (!hasNewError) failedKeys.delete(keys);
    if (failedKeys.has(keys) || call.attempts.some(isImpaired)) return true;
    return hasNewError && faults.some(({ began, until }) => overlaps(call, { began, ended: until }));
  });
}

/** Returns the start of the call after which the traffic stayed below the rate of a collapse. */
function onsetOf({ rateBefore }: TrafficLoss, calls: readonly Call[], times: DrillTimes): number {
  let peak = { at: times.began, surplus: -Infinity };
  for (const [count, { began }] of calls.entries()) {
    const surplus = count - (collapsedShare * rateBefore * (began - times.began)) / 1_000;
    if (surplus >= peak.surplus) peak = { at: began, surplus };
  }
  return peak.at;
}

/** Weights the gaps before `onset` by their lengths, so that the pauses between bursts count. Infinity if none. */
function typicalGapMsOf(calls: readonly Call[], onset: number): number {
  const starts = calls.map(({ began }) => began).filter((began) => began <= onset);
  const gaps = starts.slice(1).map((began, at) => began - (starts[at] as number));
  let remainingMs = typicalGapShare * (onset - (starts[0] ?? onset));
  for (const gap of gaps.sort((one, other) => other - one)) {
    remainingMs -= gap;
    if (remainingMs <= 0) return gap;
  }
  return Infinity;
}
