// The sentences of `azimuth drill all` on the scenarios that ran more than once.
import type { Attempt, RepeatReason } from "../../judge/all/attempts.ts";
import { chosenRateMin, hasChosenRate, rateOf } from "../../judge/all/rates.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";
import type { ListedProblem } from "../../rules/drill-problem.ts";
import type { Drill } from "../../spec/drill.ts";

interface Run {
  readonly scenarios: readonly {
    readonly title: string;
    readonly verdict?: DrillVerdict | undefined;
    readonly attempts?: readonly Attempt[];
  }[];
  readonly problems: readonly ListedProblem[];
}

export const textByReason: Readonly<Record<RepeatReason, string>> = {
  overload: "The machine was overloaded",
  start: "The service fails or is slow without a fault",
  timing: "A problem of timing must recur to count",
  relapse: "Users were slow or failed again just as the scenario ended",
  rarity: "One attempt may miss so rare a problem",
};

export function overloadAdvice(drill: Drill | undefined): string {
  const isLowest = drill === undefined || hasChosenRate(drill) || (rateOf(drill) ?? Infinity) <= chosenRateMin;
  return isLowest
    ? "Stop other programs, or put fewer services in the zones."
    : rateOf(drill) === undefined
      ? "Send less traffic, or stop other programs."
      : `The given rate of ${rateOf(drill)} requests/s was kept. Give none, and Azimuth fits it to the machine.`;
}

/** Returns a line for each attempt that was repeated, with all that it showed and that does not count. */
export function describeAttempts({ scenarios, problems }: Run): readonly string[] {
  return scenarios.flatMap(({ title, attempts = [] }) =>
    attempts.slice(0, -1).map((attempt, position) => {
      const rate = rateOf(attempt.verdict.drill);
      return (
        `${title}, attempt ${position + 1}${rate === undefined ? "" : ` at ${rate} requests/s`}: ` +
        attemptText(attempt, problems)
      );
    }),
  );
}

export function attemptText({ verdict, reason }: Attempt, listed: readonly ListedProblem[]): string {
  const unlisted = unlistedOf({ verdict, reason }, listed).map(({ title, summary }) =>
    reason === "timing" ? `"${title}" did not recur. ${summary}` : `"${title}" was not counted.`,
  );
  const gap = verdict.why ?? verdict.gap?.message;
  return (
    [...(gap === undefined ? [] : [gap]), ...unlisted].join(" ") ||
    (verdict.outcome === "passed" ? "It passed." : "Its problems are listed.")
  );
}

/** Returns the number of scenarios in which the service, and not the machine, misbehaved in only some attempts. */
export function countFlaky({ scenarios, problems }: Run): number {
  return scenarios.filter(({ attempts = [] }) =>
    attempts
      .slice(0, -1)
      .some(
        (attempt) =>
          attempt.reason === "relapse" || (attempt.reason === "timing" && unlistedOf(attempt, problems).length > 0),
      ),
  ).length;
}

/** Returns the name of an attempt's reports, without an extension. `position` counts from 0. */
export function attemptFileOf({ verdict }: Attempt, position: number): string {
  return `${verdict.drill.name}.attempt-${position + 1}`;
}

function unlistedOf({ verdict: { problems = [] } }: Attempt, listed: readonly ListedProblem[]): typeof problems {
  return problems.filter(({ key }) => listed.every(({ keys }) => !keys.includes(key)));
}
