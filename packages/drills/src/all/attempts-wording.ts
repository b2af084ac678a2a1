// The sentences of `azimuth drill all` on its rate, and on the scenarios that ran more than once.
import { isGenerated, rateDefault } from "@azimuth/zonal-service/spec.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import type { Drill } from "../drill.ts";
import { chosenRateMin } from "../machine/rate-choice.ts";
import type { ListedProblem } from "../problems/drill-problem.ts";
import type { Attempt, RepeatReason } from "./attempts.ts";

interface Run {
  readonly scenarios: readonly {
    readonly title: string;
    readonly verdict?: DrillVerdict | undefined;
    readonly attempts?: readonly Attempt[];
  }[];
  readonly problems: readonly ListedProblem[];
}

export const textByReason: Readonly<Record<RepeatReason, string>> = {
  overload: "The machine was overloaded", start: "The service fails or is slow without a fault",
  timing: "A problem of timing must recur to count",
  relapse: "Users were slow or failed again just as the scenario ended",
};

/** Returns undefined if a program sends the traffic. */
export function rateOf(drill: Drill | undefined): number | undefined {
  return drill?.traffic !== undefined && isGenerated(drill.traffic) ? drill.traffic.rate : undefined;
}

export function hasChosenRate(drill: Drill | undefined): boolean {
  return drill?.traffic !== undefined && isGenerated(drill.traffic) && drill.traffic.isRateDefault === true;
}

export function overloadAdvice(drill: Drill | undefined): string {
  const isLowest = drill === undefined || hasChosenRate(drill) || (rateOf(drill) ?? Infinity) <= chosenRateMin;
  return isLowest ? "Stop other programs, or put fewer services in the zones."
    : rateOf(drill) === undefined ? "Send less traffic, or stop other programs."
    : `The given rate of ${rateOf(drill)} requests/s was kept. Give none, and Azimuth fits it to the machine.`;
}

/** Returns, for example, "8 to 30 requests/s"; undefined if no scenario had a rate. */
export function rateText({ scenarios }: Pick<Run, "scenarios">): string | undefined {
  const rates = scenarios.flatMap(({ verdict }) => rateOf(verdict?.drill) ?? []);
  return rates.length === 0 ? undefined
    : `${[...new Set([Math.min(...rates), Math.max(...rates)])].join(" to ")} requests/s`;
}

/** Returns a sentence if Azimuth has chosen a rate that is too low to show the problems of load. */
export function describeLowRate({ scenarios }: Pick<Run, "scenarios">): readonly string[] {
  // A scenario that ends before its fault may still have the rate at which every warm-up begins.
  const low = scenarios.filter(({ verdict }) => verdict?.faults.length !== 0 &&
    hasChosenRate(verdict?.drill) && (rateOf(verdict?.drill) as number) < rateDefault);
  if (low.length === 0) return [];
  return [`Spare capacity and retry storms were not tested in ${low.length === 1 ? `"${low[0]?.title}"`
    : `${low.length} scenarios`}, which ran at ${rateText({ scenarios: low })}: the machine or the service had no ` +
    `room for ${rateDefault}. --rate sets a fixed rate.`];
}

/** Returns a line for each attempt that was repeated, with all that it showed and that does not count. */
export function describeAttempts({ scenarios, problems }: Run): readonly string[] {
  return scenarios.flatMap(({ title, attempts = [] }) => attempts.slice(0, -1).map((attempt, position) => {
    const rate = rateOf(attempt.verdict.drill);
    return `${title}, attempt ${position + 1}${rate === undefined ? "" : ` at ${rate} requests/s`}: ` +
      attemptText(attempt, problems);
  }));
}

export function attemptText({ verdict, reason }: Attempt, listed: readonly ListedProblem[]): string {
  const unlisted = unlistedOf({ verdict, reason }, listed).map(({ title, summary }) =>
    (reason === "timing" ? `"${title}" did not recur. ${summary}` : `"${title}" was not counted.`));
  const gap = verdict.why ?? verdict.gap?.message;
  return [...gap === undefined ? [] : [gap], ...unlisted].join(" ") ||
    (verdict.outcome === "passed" ? "It passed." : "Its problems are listed.");
}

/** Returns the number of scenarios in which the service, and not the machine, misbehaved in only some attempts. */
export function countFlaky({ scenarios, problems }: Run): number {
  return scenarios.filter(({ attempts = [] }) => attempts.slice(0, -1).some((attempt) =>
    attempt.reason === "relapse" || (attempt.reason === "timing" && unlistedOf(attempt, problems).length > 0))).length;
}

/** Returns the name of an attempt's reports, without an extension. `position` counts from 0. */
export function attemptFileOf({ verdict }: Attempt, position: number): string {
  return `${verdict.drill.name}.attempt-${position + 1}`;
}

function unlistedOf({ verdict: { problems = [] } }: Attempt, listed: readonly ListedProblem[]): typeof problems {
  return problems.filter(({ key }) => listed.every(({ keys }) => !keys.includes(key)));
}
