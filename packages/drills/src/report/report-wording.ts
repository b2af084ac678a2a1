// Sentences that the text report, the HTML report and the console share.
import type { DrillVerdict, InjectedFault } from "../drill-verdict.ts";
import { durationText } from "../file/duration.ts";
import { lossText } from "../verdict/assertions.ts";

export function recoveryText({ sight, times, faults }: DrillVerdict): readonly string[] {
  const { trafficLosses, recoveryMs, after } = sight;
  if (trafficLosses.length > 0) return trafficLosses.map((loss) => `It did not recover: ${lossText(loss, times)}.`);
  if (faults.every(({ touched }) => touched === 0)) return [];
  if (recoveryMs !== null) return [`It recovered ${durationText(recoveryMs)} after the last fault had ended.`];
  return [after.calls === 0 ? "No call came after the last fault." : "It had not recovered when the drill ended."];
}

export function touchedText({ touched }: InjectedFault): string {
  if (touched === null) return "not judged";
  return touched === 0 ? "it touched no request" : `it touched ${touched} ${touched === 1 ? "request" : "requests"}`;
}

export function timesText(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}
