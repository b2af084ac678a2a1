// Summarizes runs on real processes as simulated ones are, and sets the two side by side for `--check`.
import { columnLabels } from "@azimuth/runs/file/field-names.ts";
import { measureNames, measureOf, type MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import { ratioOf, roundedValue } from "@azimuth/runs/measures/arithmetic.ts";
import { valueText } from "@azimuth/runs/measures/units.ts";
import type { AnyPoint, Experiment } from "../plan/experiment.ts";
import { outcomeOf } from "../run/judge-run.ts";
import {
  resultsOf,
  runsText,
  sentencesOf,
  valueLabels,
  withAnswer,
  type AnyResults,
  type AnyRun,
  type Difference,
  type RealCheck,
  type Results,
} from "./results.ts";
import { centreOf } from "./spread.ts";

export function realResults(experiment: Experiment<AnyPoint>, runs: readonly AnyRun[]): AnyResults {
  const passed = runs.filter(({ outcome }) => outcome === "passed").length;
  const summary = `On real processes, ${passed} of ${runsText(runs.length)} passed.`;
  return withAnswer(resultsOf(experiment, runs, { names: measureNames, usual: [], summary }));
}

export interface RealRuns extends Pick<RealCheck, "limitations" | "runs"> {
  /** The reason if they have ended early. */
  readonly why?: string | undefined;
}

/** A real run that has not passed counts for the outcome. A difference does not. */
export function withCheck(results: Results, { limitations, runs, why }: RealRuns): Results {
  const real = realResults(results, runs);
  const centreIn = ({ points }: AnyResults, point: number, name: MeasureName): number | null => {
    const spread = points[point]?.spreads[name] ?? null;
    return spread && centreOf(name, spread);
  };
  const differences = [...new Set(real.runs.map(({ point }) => point))].flatMap((point) =>
    results.measures.map((measure): Difference => {
      const values = { real: centreIn(real, point, measure), simulated: centreIn(results, point, measure) };
      return { point, measure, ...values, percent: percentBetween(values) };
    }),
  );
  const outcomes = [results, ...runs].map(({ outcome }) => outcome);
  const ofReal = (sentence: string): string => `On real processes: ${sentence}`;
  return {
    ...results,
    outcome: outcomeOf({ hasFailure: outcomes.includes("failed"), hasGap: outcomes.includes("none") || Boolean(why) }),
    summary: `${results.summary} ${real.summary}`,
    problems: [...results.problems, ...[...sentencesOf(results, runs, "problems"), why ?? []].flat().map(ofReal)],
    check: { limitations: [...limitations, ...real.notes], differences, runs: real.runs },
  };
}

function percentBetween({ real, simulated }: Pick<Difference, "real" | "simulated">): number | null {
  if (real === null || simulated === null || !Number.isFinite(real + simulated)) return null;
  return real === simulated ? 0 : roundedValue(ratioOf(100 * (simulated - real), real));
}

/** Returns the cells of the table of differences, with its head first. */
export function differenceTable(results: AnyResults): readonly (readonly string[])[] {
  const { points, check } = results;
  const rows = (check?.differences ?? []).map(({ point, measure, real, simulated, percent }) => {
    const { label, unit } = measureOf(measure);
    const values = [real, simulated].map((value) => (value === null ? "–" : valueText(unit, value)));
    const difference = percent === null ? "–" : signedPercent(percent);
    return [...valueLabels(results, points[point]), label, ...values, difference];
  });
  return [[...columnLabels(results), "measure", "real", "simulated", "difference"], ...rows];
}

function signedPercent(percent: number): string {
  const whole = Math.round(percent);
  return whole > 0 ? `+${whole}%` : `${whole}%`;
}
