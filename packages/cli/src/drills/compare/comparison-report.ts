// Gives a comparison of real runs the report of a sweep. If no file lists its measures, the answer is about the ranked
// ones, and rests on the same runs as the winner.
import type { Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import { rankedNames, ranking } from "@azimuth/drills/judge/compare/ranking.ts";
import type { RunSummary } from "@azimuth/drills/judge/compare/run-summary.ts";
import { isMeasuredRun } from "@azimuth/drills/judge/compare/variant-runs.ts";
import { rankingHtml, rankingStyle } from "@azimuth/drills/report/compare/comparison-html.ts";
import type { AnyPoint, Experiment } from "@azimuth/experiments/plan/experiment.ts";
import { realResults } from "@azimuth/experiments/report/real-results.ts";
import type { AnyResults, AnyRun } from "@azimuth/experiments/report/results.ts";
import { realHtml } from "@azimuth/experiments/report/results-html.ts";
import type { MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import { measuredOf, type Measured } from "@azimuth/runs/measures/measure-record.ts";
import { isNotablyBelow } from "@azimuth/runs/sweep/differences.ts";

const leadingMax = 4;

export function comparisonHtml(comparison: Comparison, results = comparedResults(comparison)): string {
  // The description may go on to name saved reports, or the settings that real processes ignore.
  const remark = comparison.description.slice(results.description.length).trim();
  return realHtml(results, { remark, html: rankingHtml(comparison), style: rankingStyle });
}

/** `experiment` has a point for each variant. Saved reports have none. */
export function comparedResults(comparison: Comparison, experiment = experimentOf(comparison)): AnyResults {
  const runs = comparison.variants.flatMap((variant, point) =>
    variant.runs.map((run, position): AnyRun => ({
      ...rankedMeasures(run),
      point,
      repeat: position + 1,
      seed: run.seed,
      outcome: run.outcome,
      notes: [],
      assertions: [],
      problems: [...run.failures.map((name) => `The check "${name}" failed.`), run.why ?? []].flat(),
      ...(run.report !== undefined && { report: run.report }),
    })),
  );
  return realResults({ ...experiment, measures: leadingMeasures(comparison) }, runs);
}

function experimentOf({ name, variants }: Comparison): Experiment<AnyPoint> {
  const counts = variants.map(({ runs }) => runs.length);
  return {
    name,
    description: "",
    measures: undefined,
    variables: ["variant"],
    points: variants.map((variant) => ({ values: [variant.name] })),
    // Saved variants can differ in their numbers of runs, and none of them was stopped.
    repeat: Math.min(...counts),
    seed: variants[0]?.runs[0]?.seed ?? 1,
  };
}

/** Reports of every version have these. A run without a verdict is no evidence. */
function rankedMeasures(run: RunSummary): Measured {
  const { values, lowerBounds } = run;
  if (!isMeasuredRun(run)) return measuredOf({});
  return measuredOf({
    measures: Object.fromEntries(rankedNames.map((name) => [ranking[name].measure, values[name] ?? null])),
    atLeast: rankedNames.filter((name) => lowerBounds.includes(name)).map((name) => ranking[name].measure),
  });
}

/** Returns the measures with a winner, and then those whose medians are apart. Failed checks are named anyway. */
function leadingMeasures({ measures }: Comparison): readonly MeasureName[] {
  const weighed = measures.flatMap(({ name, ranges, winner }) => {
    const { measure, role } = ranking[name];
    const medians = ranges
      .filter((range) => range !== null)
      .map(({ median, isLowerBound }) => ({ runs: [{ seed: 0, value: median }], isLowerBound }));
    if (role === "context" || name === "failedChecks" || medians.length === 0) return [];
    const areApart = medians.some((one) => medians.some((other) => isNotablyBelow(measure, one, other)));
    return { measure, weight: Number(winner !== null) + Number(areApart) };
  });
  return weighed
    .toSorted((one, other) => other.weight - one.weight)
    .slice(0, leadingMax)
    .map(({ measure }) => measure);
}
