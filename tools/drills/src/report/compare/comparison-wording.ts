// The texts that the terminal and the HTML report of a comparison share.
import { listText } from "@azimuth/foundation/text/words.ts";
import { runsMin } from "@azimuth/runs/sweep/differences.ts";
import type { BaselineCheck } from "../../judge/compare/baseline.ts";
import type { Comparison } from "../../judge/compare/comparison.ts";
import { measuredRuns, type VariantRuns } from "../../judge/compare/variant-runs.ts";

export const legend =
  "Each cell has the median and the range of the runs. Latency is that during the faults, or " +
  "without faults that of the steady state. > marks a time that had not ended with a run.";

export const outcomeWords = { passed: "passed", failed: "FAILED", none: "no verdict" } as const;
/** The worst comes first. */
export const baselineWords = {
  failed: "REGRESSION",
  untested: "cannot tell",
  narrow: "slightly worse",
  passed: "no regression",
} as const;

export function baselineWordOf({ result, isSlightlyWorse }: BaselineCheck): string {
  return baselineWords[isSlightlyWorse ? "narrow" : result];
}

/** A drill that is only repeated has no winner to find, and a winner must not hide a regression. */
function showsOutcome({ variants, baseline = [] }: Comparison): boolean {
  return variants.length < 2 || baseline.some(({ result }) => result === "failed");
}

export function headlineText(comparison: Comparison): string {
  const { winner, variants, outcome } = comparison;
  if (showsOutcome(comparison)) return outcomeWords[outcome];
  if (winner !== null) return `Winner: ${winner}`;
  return variants.some((variant) => measuredRuns(variant).length < runsMin) ? "Cannot tell" : "No winner";
}

/** Returns the outcome whose colour the headline has. */
export function toneOf(comparison: Comparison): Comparison["outcome"] {
  return showsOutcome(comparison) ? comparison.outcome : comparison.winner === null ? "none" : "passed";
}

/** Returns a line for each check against a baseline. */
export function baselineLines({ baseline = [], variants }: Comparison): readonly string[] {
  const subject = ({ variant }: BaselineCheck): string => (variants.length > 1 ? `Baseline of ${variant}` : "Baseline");
  return baseline.map((check) => `${subject(check)}: ${baselineWordOf(check)}. ${check.actual}`);
}

/** Names the conditions that differ, and each variant's variables if those do. */
export function differencesText({ differences, variants }: Comparison): string | undefined {
  if (differences.length === 0) return undefined;
  const settings = !differences.includes("environment")
    ? []
    : variants.map(
        ({ name, runs: [run] }) =>
          ` ${name} has ${run?.conditions.environment.replace(/^\[(.*)\]$/s, "$1") || "no variables"}.`,
      );
  return `The drills differ in their ${listText(differences)}.${settings.join("")}`;
}

/** Returns a line for each group of findings and each failed assertion, with the number of runs that had it. */
export function problemLines(variant: VariantRuns): readonly string[] {
  const runs = measuredRuns(variant);
  const problems = runs.flatMap(({ findings, failures }) => [
    ...new Set([...findings.map(({ title }) => `finding: ${title}`), ...failures.map((name) => `failed: ${name}`)]),
  ]);
  return [...Map.groupBy(problems, (text) => text)].map(
    ([text, { length }]) =>
      `${variant.name}, ${length} of ${runs.length} ${runs.length === 1 ? "run" : "runs"}, ${text}`,
  );
}
