// Marks the losses of traffic that no fault can explain, such as that of a job whose work has run out. A fault explains
// a loss that begins near its start or its end, or near an impaired call to any table. The start and the end count by
// themselves, because the call that stopped the application may have reached no router.
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { DrillTimes, Timed } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import { wasRetried, type Call } from "../../evidence/traffic/calls.ts";
import { collapsedShare } from "../../spec/thresholds.ts";
import { overlaps } from "../routes/impairments.ts";
import { hasFailedOrWaited, isPartial } from "./table-accesses.ts";
import { silenceMsOf, type TrafficLoss } from "./traffic-loss.ts";
import { removalMs } from "./unseen-failures.ts";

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
    ...findImpairedCalls(calls, times),
  ];
  return losses.map((loss) => {
    const own = calls.filter(({ tables }) => loss.table === null || tables.includes(loss.table));
    const [onset, marginMs] = [onsetOf(loss, own, times), silenceMsOf(own, times)];
    // An application may finish other calls after the one that stops it, so the margin before the loss is longer.
    const near = { began: onset - 2 * marginMs, ended: (loss.kind === "stopped" ? loss.lastHeard : onset) + marginMs };
    return causes.some((cause) => overlaps(cause, near)) ? loss : { ...loss, isUnexplained: true };
  });
}

/** Returns the periods in which a fault may stop an application without impairing a recorded call. */
function changesOf(fault: LoggedFault, routers: readonly string[]): readonly Timed[] {
  const { began, injectedAt = began, ended, until, processes, instances = [], operation, outside } = fault;
  // The times of the single effects of these faults are unknown.
  if (instances.length > 0 || operation !== undefined || outside !== undefined) return [{ began, ended: until }];
  const hasRouter = processes.some((name) => routers.includes(name));
  return [
    { began, ended: hasRouter ? Math.min(until, injectedAt + removalMs) : injectedAt },
    { began: ended, ended: until },
  ];
}

/** An error that also occurred before the faults, such as a failed condition, is part of the application's work. */
function findImpairedCalls(calls: readonly Call[], { faultsBegan }: DrillTimes): readonly Call[] {
  const before = calls.filter(({ ended }) => ended < faultsBegan);
  const usualErrors = new Set([null, ...before.flatMap(({ attempts }) => attempts.map(({ error }) => error))]);
  const isImpaired = (attempt: Call["attempts"][number]): boolean =>
    hasFailedOrWaited(attempt) ||
    isPartial(attempt) ||
    Boolean(injectedEffect(attempt)) ||
    !usualErrors.has(attempt.error);
  return calls.filter((call) => wasRetried(call) || call.attempts.some(isImpaired));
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
