// Messages that the text report, the HTML report and the console share.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { unenforcedMessage } from "@azimuth/operator/capacity-messages.ts";
import { examinedText, oneRun } from "@azimuth/runs/measures/checked-assertion.ts";
import { measuredText } from "@azimuth/runs/measures/measure-record.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import { lossText, unexplainedLossText } from "../judge/assertions.ts";
import type { DrillVerdict, InjectedFault } from "../judge/drill-verdict.ts";
import { outageText } from "../measure/calls/outages.ts";
import { aftermathMs } from "../spec/thresholds.ts";

export function recoveryText(verdict: DrillVerdict): readonly string[] {
  // The users' recovery is reported too, and may differ.
  return callRecoveryText(verdict).map((text) =>
    verdict.users === undefined
      ? text
      : text.replace(/^Recovered/, "The calls recovered").replace(/^Not recovered/, "The calls had not recovered"),
  );
}

function callRecoveryText({ stats, times, faults }: DrillVerdict): readonly string[] {
  const { trafficLosses, recoveryMs, after } = stats;
  if (trafficLosses.length > 0) {
    return trafficLosses.map((loss) =>
      loss.isUnexplained
        ? `The recovery is uncertain: ${unexplainedLossText(loss, times)}.`
        : `Not recovered: ${lossText(loss, times)}.`,
    );
  }
  if (faults.every(({ touched }) => touched === 0)) return [];
  if (recoveryMs === null && faults.some(({ outside }) => outside?.hasEnded === false)) {
    return ["A fault had not ended, so the recovery was not measured."];
  }
  if (recoveryMs !== null && stats.doubtfulLoss !== undefined) {
    return [`The recovery is uncertain: ${lossText(stats.doubtfulLoss, times)}, which may be chance.`];
  }
  if (recoveryMs !== null) return [`Recovered ${durationText(recoveryMs)} after the last fault ended.`];
  return [after.calls === 0 ? "No call came after the last fault." : "Not recovered when the drill ended."];
}

/** Returns a sentence for the longest outage of each table, longest first, and one for a doubtful outage. */
export function outageLines({ stats, times, faults }: DrillVerdict): readonly string[] {
  const { outages, doubtfulOutage } = stats;
  const doubts =
    doubtfulOutage && doubtfulOutage.ms > (outages[0]?.ms ?? 0) + aftermathMs
      ? [`The calls were too few to tell whether ${outageText(doubtfulOutage)}.`]
      : [];
  return outages
    .map((outage) => {
      const isEarly = faults.length > 0 && outage.since + outage.ms < times.faultsBegan;
      const when = isEarly ? "before the first fault" : `${durationText(outage.since - times.began)} after the start`;
      return `${outageText(outage).replace(/^./, (first) => first.toUpperCase())}, ${when}.`;
    })
    .concat(doubts);
}

/** Returns the measured value, and for a pass its evidence, unless that is the run itself or the value has it. */
export function actualText(assertion: AssertionResult): string {
  const { actual } = assertion;
  if (assertion.result !== "passed") return actual;
  const { count, unit, scope } = assertion.evidence;
  const isShown = unit === oneRun.unit || (scope === undefined && new RegExp(`\\b(of|in) ${count}\\b`).test(actual));
  return isShown ? actual : `${actual} (checked ${examinedText(assertion.evidence)})`;
}

/** Returns a sentence for each limit of capacity that the load exceeded without being throttled. */
export function capacityLines({ overCapacity = [] }: Pick<DrillVerdict, "overCapacity">): readonly string[] {
  return overCapacity.map(unenforcedMessage);
}

/** Returns a sentence if the drill ran the user's application, which a reader might take to be tested as a whole. */
export function scopeLines({ scope, drill }: DrillVerdict): readonly string[] {
  return scope === "calls" && drill.run !== undefined
    ? ["Only the application's DynamoDB calls were measured, and the faults spared its own processes."]
    : [];
}

export function trafficTitle({ users }: DrillVerdict): string {
  return users === undefined ? "Application traffic" : "DynamoDB calls";
}

/** Returns the titles and the members of the two lists of what was injected. */
export function faultLists({ faults }: DrillVerdict): readonly (readonly [string, readonly InjectedFault[]])[] {
  const isOperation = ({ operation, isOfOperation }: InjectedFault) => (operation ?? isOfOperation) !== undefined;
  return [
    ["Faults", faults.filter((each) => !each.isMitigation && !isOperation(each))],
    ["Operations", faults.filter(isOperation)],
    ["Mitigations", faults.filter(({ isMitigation }) => isMitigation)],
  ];
}

export function touchedText(fault: InjectedFault): string {
  const { operation, began, ended } = fault;
  if (operation === undefined) return exposureText(fault);
  const { state, reason, waits } = operation;
  const end = state === "finished" ? "finished" : state === "refused" ? "was refused" : "had not finished";
  const waitedMs = waits.reduce((sum, wait) => sum + wait.ended - wait.began, 0);
  const causeOf = (sentence: string | undefined): string => (sentence ? ` (${sentence.replace(/\.$/, "")})` : "");
  return [
    `${end} after ${durationText(ended - began)}${state === "waiting" ? "" : causeOf(reason)}`,
    ...waits.slice(0, 1).map((first) => `waited for ${durationText(waitedMs)}${causeOf(first.reason)}`),
    ...(state === "refused" ? [] : [exposureText(fault)]),
  ].join("; ");
}

function exposureText({ touched, exposed, isCommand, outside, began, ended }: InjectedFault): string {
  if (touched === null) return "not checked";
  if (outside?.cause === "endpoint" && outside.failed === 0 && outside.outageMs > 0) {
    return `outage of ${durationText(outside.outageMs)}, in which no call reached a router`;
  }
  if (touched === 0) return "affected no request";
  const counts =
    exposed === undefined
      ? ([[touched, "request"]] as const)
      : ([
          [exposed.userRequests, "user request"],
          [exposed.attempts, "DynamoDB attempt"],
        ] as const);
  const requests = counts
    .filter(([count]) => count > 0)
    .map(([count, noun]) => `${count} ${noun}${count === 1 ? "" : "s"}`)
    .join(" and ");
  if (isCommand) return `lasted for ${requests}; Azimuth cannot see whether it had an effect`;
  const isOne = counts.reduce((sum, [count]) => sum + count, 0) === 1;
  const exposure = `${requests} ${isOne ? "was" : "were"} exposed to it`;
  if (outside === undefined) return exposure;
  const { failed, retried, outageMs, recoveryMs } = outside;
  return [
    `${endText(outside)} after ${durationText(ended - began)}`,
    exposure,
    `${failed} ${failed === 1 ? "call" : "calls"} failed, ${retried} retried`,
    outageMs === 0 ? "no outage" : `outage of ${durationText(outageMs)}`,
    ...(recoveryMs === null ? [] : [`recovered ${durationText(recoveryMs)} after its end`]),
  ].join("; ");
}

function endText({ cause, hasEnded, hasRestarted }: NonNullable<InjectedFault["outside"]>): string {
  if (!hasEnded) return "had not ended";
  if (hasRestarted || cause === "crash") return "ended with a restart";
  return cause === "no-response" || cause === "shutdown" ? "ended without a restart" : "ended";
}

/** States the basis of a verdict that passed or failed, for example "1 of 3 assertions failed". */
export function headlineText({ assertions, guarantees }: DrillVerdict): string {
  const counted = (results: readonly { readonly result: string }[], noun: string, result: string) => {
    const count = results.filter((each) => each.result === result).length;
    return count === 0 ? [] : [`${count} of ${results.length} ${noun}${results.length === 1 ? "" : "s"} ${result}`];
  };
  const noun = "database guarantee";
  const failures = [...counted(assertions, "assertion", "failed"), ...counted(guarantees, noun, "violated")];
  const successes = [...counted(assertions, "assertion", "passed"), ...counted(guarantees, noun, "held")];
  return (failures.length > 0 ? failures : successes).join(", ") || "Nothing failed";
}

/** Returns a line for each measure that the drill's file lists. */
export function measureLines(verdict: DrillVerdict): readonly string[] {
  return (verdict.drill.measures ?? []).map((name) => `${name}: ${measuredText(name, verdict)}`);
}
