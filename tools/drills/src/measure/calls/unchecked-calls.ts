// A gap in a router's request log keeps all calls of that period from being checked (evidence/traffic/segments.ts).
// This file shortens the gaps to what is really unknown, and finds a fault period that is still mostly unchecked.
import { keepsProcessDown, terminatesProcess } from "@azimuth/faults/fault-properties.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { RelayedCall } from "@azimuth/zonal-service/evidence.ts";
import { endsProcess } from "@azimuth/zonal-service/instances/conditions.ts";
import type { DrillTimes, Timed } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import type { Call } from "../../evidence/traffic/calls.ts";
import type { Silence } from "../../evidence/traffic/segments.ts";
import { writing, type Traffic } from "../../evidence/traffic/traffic.ts";
import { lateEffectMs, outsideNoticeMs } from "../../spec/thresholds.ts";
import type { LostLogs } from "../guarantees/check-guarantees.ts";
import type { UnseenPeriod } from "../guarantees/unseen-writes.ts";

/**
 * A router serves nothing while a fault keeps it down, nor while it starts again. Only the ends of such a gap can
 * hide a request: one that it had not reported, and one whose body it did not record yet.
 */
export function narrowGaps(gaps: readonly Silence[], faults: readonly LoggedFault[]): readonly Silence[] {
  return gaps.flatMap((gap) => {
    const { injectedAt = Infinity, ended = 0 } =
      faults.find(
        (fault) =>
          terminatesProcess(fault.spec) &&
          keepsProcessDown(fault.spec) &&
          fault.processes.includes(gap.router ?? "") &&
          fault.began < gap.ended &&
          fault.ended > gap.began,
      ) ?? {};
    const isDown = injectedAt + lateEffectMs < ended && ended <= gap.ended;
    return isDown
      ? [
          { ...gap, ended: injectedAt + lateEffectMs },
          { ...gap, began: Math.max(ended, gap.resumed ?? 0) },
        ]
      : [gap];
  });
}

/**
 * Narrows the gap of a router that vanished by an outside fault and then restarted: it is taken to have been down while
 * it did not respond. The gap stays whole if the service's relays saw more calls answered than the other routers have
 * recorded, because then it kept serving.
 */
export function narrowOutsideGaps(
  gaps: readonly Silence[],
  faults: readonly LoggedFault[],
  { relayed, recorded }: Witnesses,
): readonly Silence[] {
  return gaps.flatMap((gap) => {
    const from = lastServedAt(gap, faults) + lateEffectMs;
    const to = gap.resumed ?? 0;
    const answered = relayed.filter(({ began, ended, status }) => status > 0 && began >= from && ended <= to).length;
    const known = recorded.filter(({ began, ended }) => ended >= from && began <= to).length;
    return from < to && known >= answered
      ? [
          { ...gap, ended: from },
          { ...gap, began: to },
        ]
      : [gap];
  });
}

export interface Witnesses {
  readonly relayed: readonly RelayedCall[];
  readonly recorded: readonly RequestRecord[];
}

/** Returns the time until which a router served before an outside fault restarted it, or else Infinity. */
export function lastServedAt(gap: Silence, faults: readonly LoggedFault[]): number {
  const fault = faults.find(
    ({ outside, processes, began, ended }) =>
      (outside?.hasRestarted === true || outside?.cause === "crash") &&
      processes.includes(gap.router ?? "") &&
      began < gap.ended &&
      ended > gap.began,
  );
  return Math.max(Math.max(gap.began, fault?.began ?? Infinity) + outsideNoticeMs, gap.silentAt ?? 0);
}

/** Returns what the logs of restarted routers lack. `records` are all that were read. */
export function findLostLogs(
  gaps: readonly Silence[],
  faults: readonly LoggedFault[],
  witnesses: Witnesses,
  records: readonly RequestRecord[],
): LostLogs {
  const [unseen, silent]: [UnseenPeriod[], Timed[]] = [[], []];
  for (const gap of gaps) {
    const injected = narrowGaps([gap], faults);
    const [first = gap, second] = injected.length > 1 ? injected : narrowOutsideGaps([gap], faults, witnesses);
    unseen.push(first);
    if (second === undefined) continue;
    if (injected.length === 1) silent.push({ began: first.ended, ended: second.began });
    // The log of the new process is complete, but it has no bodies until the drill asks for them.
    const writes = records.filter((record) => isOutlineOfWrite(record, [second]));
    const isKnown = gap.resumed !== undefined && writes.every(({ keys }) => keys.length > 0);
    unseen.push(isKnown ? { ...second, keys: new Set(writes.flatMap(({ keys }) => keys)) } : second);
  }
  return { unseen, silent };
}

/** Whether this is a write in one of the periods whose body was not recorded. */
export function isOutlineOfWrite(
  { input, operation, began, ended }: RequestRecord,
  periods: readonly Timed[],
): boolean {
  return (
    input === undefined && writing.test(operation) && periods.some((each) => began <= each.ended && ended >= each.began)
  );
}

/** Returns a clause if fewer than half of the calls during the faults are in one of the checked segments. */
export function findUncheckedPeriod(
  calls: readonly Call[],
  checked: readonly Traffic[],
  { faultsBegan, faultsEnded }: DrillTimes,
): string | undefined {
  const ids = new Set(
    checked.flatMap((segment) => segment.calls).flatMap(({ attempts }) => attempts.map(({ requestId }) => requestId)),
  );
  const during = calls.filter(({ began, ended }) => ended >= faultsBegan && began <= faultsEnded);
  const { length } = during.filter(({ attempts }) => attempts.some(({ requestId }) => ids.has(requestId)));
  return 2 * length >= during.length
    ? undefined
    : `only ${length} of the ${during.length} calls during the faults were checked, because a router's log is missing`;
}

/** Returns one note for each cause of the gaps: the drill's own faults, faults that others injected, and neither. */
export function describeGaps(gaps: readonly Silence[], faults: readonly LoggedFault[]): readonly string[] {
  const byCause = Map.groupBy(gaps, ({ router = "", began, ended }) => {
    const fault = faults.find(
      (each) =>
        endsProcess(each.spec.kind) && each.processes.includes(router) && each.began < ended && each.until > began,
    );
    const isOfOperation = (each: LoggedFault): boolean =>
      each.operation !== undefined &&
      fault?.spec.kind === "restart" &&
      each.began <= fault.began &&
      each.ended >= fault.began;
    if (faults.some(isOfOperation)) return "A planned restart";
    return fault && (fault.isByHand || fault.injectedAt === undefined ? "An injected fault" : "The drill itself");
  });
  return [...byCause].map(([cause, own]) => {
    const routers = [...new Set(own.map(({ router }) => router))].join(" and ");
    const event =
      cause === undefined
        ? `The request log of ${routers} has a gap that no fault explains, from a restart or an overflow.`
        : `${cause} took ${routers} down, which is not a failure. A router that goes down loses its newest records.`;
    return (
      `${event} The result therefore leaves out the last requests there, and the periods before and after ` +
      "were checked separately."
    );
  });
}
