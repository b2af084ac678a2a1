// The conclusion of a search for a limit as sentences, and its plot for a terminal.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { listText, visible } from "@azimuth/foundation/text/words.ts";
import { varyingValues, type Limit, type LimitRun } from "../../judge/limit/bisection.ts";
import { valueText } from "../../judge/limit/varied-number.ts";

export const resultTexts: Readonly<Record<LimitRun["result"], string>> = {
  passed: "passed",
  failed: "failed",
  unsteady: "fails without a fault",
  overloaded: "machine overloaded",
  none: "no verdict",
};

const barWidth = 30;

/** The first sentence is the headline. */
export function conclusionOf(limit: Limit): readonly string[] {
  const { varied, outcome, lastPass, firstFailure, hasRecovered, runs } = limit;
  const [pass, failure] = [lastPass, firstFailure].map((value) => valueText(varied, value ?? 0));
  const range = `${valueText(varied, varied.low)} and ${valueText(varied, varied.high)}`;
  const run = runs.find(({ value }) => value === firstFailure);
  const reason = [run?.reason && `At ${failure}: ${run.reason.replace(/\.?$/, ".")}`, run?.cause].flatMap(
    (text) => text || [],
  );
  const varying = listText(varyingValues(runs).map((value) => valueText(varied, value)));
  switch (outcome) {
    case "found":
      return [
        `${varied.name} passes at ${pass} and fails at ${failure}.`,
        ...(varying === "" ? [] : [`The limit is not sharp: the result varied between the runs at ${varying}.`]),
        ...reason,
        ...(hasRecovered === null ? [] : [recoveryText(limit, run as LimitRun)]),
        ...(run?.isBusy ? ["The machine's CPUs were busy in that run, so this may be the machine's limit."] : []),
      ];
    case "all passed":
      return [`${varied.name} passes at both ${range}, so no limit was found between them.`];
    case "none passed":
      return [`${varied.name} fails at both ${range}.`, ...reason];
    case "none": {
      const undecided = runs.find(({ result }) => result === "none");
      const passes = lastPass === null ? [] : [`${varied.name} passes at ${pass}.`];
      if (undecided !== undefined) {
        return [
          `No limit was found: the run at ${valueText(varied, undecided.value)} has no verdict.`,
          undecided.reason ?? "",
          ...passes,
        ];
      }
      if (varying !== "" && (lastPass === null || firstFailure === null)) {
        return [`No limit was found: the result varied between the runs at ${varying}.`, ...passes];
      }
      return run?.result === "overloaded"
        ? [`No limit was found: this machine is the limit, at ${failure}.`, ...reason, ...passes]
        : ["The search was stopped early.", ...passes];
    }
  }
}

function recoveryText({ varied, runs }: Limit, { value, recoveryMs }: LimitRun): string {
  if (recoveryMs === null) return "It did not recover by itself: the failure outlasted its trigger.";
  const lasting = runs
    .filter((run) => run.result === "failed" && run.recoveryMs === null)
    .toSorted((one, other) => Math.abs(one.value - value) - Math.abs(other.value - value))[0];
  return (
    `It recovered by itself, ${durationText(recoveryMs)} after the last fault` +
    `${lasting === undefined ? "" : `; at ${valueText(varied, lasting.value)} it did not`}.`
  );
}

/** Returns a run's value, result, share of failures, p99 latency and recovery time. */
export function runCells({ varied }: Pick<Limit, "varied">, run: LimitRun): readonly string[] {
  const { value, result, failedPercent, p99Ms, recoveryMs } = run;
  return [
    valueText(varied, value),
    resultTexts[result],
    failedPercent === null ? "-" : `${Number(failedPercent.toFixed(1))}%`,
    p99Ms === null ? "-" : durationText(p99Ms),
    recoveryMs !== null ? durationText(recoveryMs) : result === "failed" ? "not recovered" : "-",
  ];
}

export function runColumns({ varied }: Limit): readonly string[] {
  return [visible(varied.name), "result", "failed", "p99", "recovery"];
}

export function byValue({ runs }: Limit): readonly LimitRun[] {
  return runs.toSorted((one, other) => one.value - other.value);
}

/** Returns a bar for the run's share of failures, on a scale that all runs share. */
export function barOf({ runs }: Limit, { failedPercent }: LimitRun): string {
  const most = Math.max(1, ...runs.map((run) => run.failedPercent ?? 0));
  return "#".repeat(Math.ceil((barWidth * (failedPercent ?? 0)) / most));
}
