// Detects that DynamoDB was slow when no fault explains it. The cluster shares this machine's CPUs and disk with all
// other programs, and users who fail because of that say nothing about their service.
import type { InstancePeriod, RelayedCall } from "@azimuth/zonal-service/evidence.ts";
import type { LoggedFault } from "../fault-log.ts";
import type { DrillTimes } from "../verdict/drill-times.ts";
import { percentileOf } from "../verdict/percentile.ts";
import { durationOf, type Timed } from "../verdict/raised-latency.ts";
import { Spans, unreachableStates } from "./instance-activity.ts";

/** The time in which partitions fail over, or a node that has returned catches up. */
const settleMs = 3_000;
const slowMsMin = 500;
const slowFactor = 5;
const slowShareMax = 0.1;
const slowCallsMin = 10;

/** Returns a clause if more than a tenth of the calls were slow although they had a healthy quorum and network. */
export function describeSlowDatabase(
  { calls, periods }: { readonly calls: readonly RelayedCall[]; readonly periods: readonly InstancePeriod[] },
  faults: readonly LoggedFault[], times: DrillTimes,
): string | undefined {
  const explained = new Spans(faults.flatMap((fault) => explainedSpansOf(fault, faults)));
  const impaired = periods.filter(({ state }) => state === "killed" || unreachableStates.includes(state));
  const others = calls.filter((call) => call.began >= times.began && call.began <= times.ended &&
    explained.countOverlapping(call) === 0 &&
    !impaired.some(({ instance, began, ended }) =>
      instance === call.instance && call.began <= ended && call.ended >= began));
  const steady = others.filter(({ ended }) => ended < times.faultsBegan).map(durationOf);
  const limitMs = Math.max(slowMsMin, slowFactor * (percentileOf(steady, 90) ?? 0));
  const { length } = others.filter((call) => durationOf(call) > limitMs);
  return length >= slowCallsMin && length > slowShareMax * others.length
    ? `DynamoDB was slow for ${length} of ${others.length} calls that no fault affected` : undefined;
}

/** The loss of one zone or process slows calls only as it begins and ends. Any other fault may do so throughout. */
function explainedSpansOf(fault: LoggedFault, all: readonly LoggedFault[]): readonly Timed[] {
  const { spec: { kind, target = "" }, began, ended } = fault;
  const isAlone = all.every((other) => other === fault || other.began > ended || other.ended < began);
  const keepsQuorum = isAlone && /^(kill|stop|pause|cut|shift)$/.test(kind) && /^(az|node|instance)-\d+$/.test(target);
  return keepsQuorum ? [{ began, ended: began + settleMs }, { began: ended, ended: ended + settleMs }]
    : [{ began, ended: ended + settleMs }];
}
