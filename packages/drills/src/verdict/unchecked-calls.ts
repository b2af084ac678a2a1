// A gap in a router's request log keeps all calls of that period from being checked (traffic/segments.ts).
// This file shortens the gaps to what is really unknown, and finds a fault period that is still mostly unchecked.
import type { LoggedFault } from "../fault-log.ts";
import type { Silence } from "../traffic/segments.ts";
import type { Traffic } from "../traffic/traffic.ts";
import type { Call } from "./calls.ts";
import type { DrillTimes } from "./drill-times.ts";

/** A write that a router sent just before its end may take effect this much later. */
const settleMs = 1_000;

/** A router serves nothing while the drill keeps it down, so only the ends of such a gap can hide a request. */
export function narrowGaps(gaps: readonly Silence[], faults: readonly LoggedFault[]): readonly Silence[] {
  return gaps.flatMap((gap) => {
    const { injectedAt = Infinity, ended = 0 } = faults.find((fault) => /^(kill|stop)$/.test(fault.spec.kind) &&
      fault.processes.includes(gap.router ?? "") && fault.began < gap.ended && fault.ended > gap.began) ?? {};
    const isDown = injectedAt + settleMs < ended && ended <= gap.ended;
    return isDown ? [{ ...gap, ended: injectedAt + settleMs }, { ...gap, began: ended }] : [gap];
  });
}

/** Returns a clause if fewer than half of the calls during the faults are in one of the checked segments. */
export function findUncheckedPeriod(
  calls: readonly Call[], checked: readonly Traffic[], { faultsBegan, faultsEnded }: DrillTimes,
): string | undefined {
  const ids = new Set(checked.flatMap((segment) => segment.calls)
    .flatMap(({ attempts }) => attempts.map(({ requestId }) => requestId)));
  const during = calls.filter(({ began, ended }) => ended >= faultsBegan && began <= faultsEnded);
  const { length } = during.filter(({ attempts }) => attempts.some(({ requestId }) => ids.has(requestId)));
  return 2 * length >= during.length ? undefined
    : `only ${length} of the ${during.length} calls during the faults were checked, because a router's log is missing`;
}
