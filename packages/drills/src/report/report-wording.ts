// Messages that the text report, the HTML report and the console share.
import type { DrillVerdict, InjectedFault } from "../drill-verdict.ts";
import { durationText } from "../file/duration.ts";
import { lossText } from "../verdict/assertions.ts";

export function recoveryText({ stats, times, faults }: DrillVerdict): readonly string[] {
  const { trafficLosses, recoveryMs, after } = stats;
  if (trafficLosses.length > 0) return trafficLosses.map((loss) => `Not recovered: ${lossText(loss, times)}.`);
  if (faults.every(({ touched }) => touched === 0)) return [];
  if (recoveryMs !== null) return [`Recovered ${durationText(recoveryMs)} after the last fault ended.`];
  return [after.calls === 0 ? "No call came after the last fault." : "Not recovered when the drill ended."];
}

export function touchedText({ touched }: InjectedFault): string {
  if (touched === null) return "not checked";
  return touched === 0 ? "affected no request" : `affected ${touched} ${touched === 1 ? "request" : "requests"}`;
}

export function timesText(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}
