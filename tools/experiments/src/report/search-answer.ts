// Words the result of an experiment with random faults: the seed with which each point has failed, or how much it has
// withstood.
import { countText } from "@azimuth/foundation/text/words.ts";
import { sumOf } from "@azimuth/runs/measures/arithmetic.ts";
import { isSearch, type Experiment } from "../plan/experiment.ts";
import type { PlannedRun } from "@azimuth/runs/sweep/plan-runs.ts";
import type { RunResult } from "../run/run-result.ts";

type Run = PlannedRun & RunResult;

/** With more points, the table has the result of each. */
const namedPointsMax = 3;

export function searchAnswer(experiment: Experiment, runs: readonly Run[]): string {
  const runsByPoint = Map.groupBy(runs, ({ point }) => point);
  const failed = [...runsByPoint.values()].filter((own) => own.some(({ outcome }) => outcome === "failed"));
  if (runsByPoint.size > namedPointsMax) {
    const others = [...runsByPoint.values()].filter((own) => !failed.includes(own)).flat();
    const rest = others.length === 0 ? "" : ` In the others, ${withstoodText(experiment, others, "run")}.`;
    return `A run has failed in ${failed.length} of ${runsByPoint.size} settings.${rest}`;
  }
  return [...runsByPoint]
    .map(([point, own]) => {
      const first = own.find(({ outcome }) => outcome === "failed");
      const clause =
        first === undefined
          ? withstoodText(experiment, own, "seed")
          : `seed ${first.seed} has failed` +
            (own[0] === first ? "" : `, after ${countText(own.indexOf(first), "other")}`);
      const name = experiment.variables
        .map(
          (variable, position) =>
            `${variable === "variant" ? "" : `${variable} `}"${experiment.points[point]?.values[position]}"`,
        )
        .join(" and ");
      return name === "" ? `${clause[0]?.toUpperCase()}${clause.slice(1)}.` : `With ${name}, ${clause}.`;
    })
    .join(" ");
}

/** Returns a sentence for each point whose runs have all passed without a fault, and so have tested nothing. */
export function searchGaps(experiment: Experiment, runs: readonly Run[]): readonly string[] {
  return [...Map.groupBy(runs, ({ point }) => experiment.points[point])].flatMap(([point, own]) => {
    const isUntested = own.every(({ outcome }) => outcome === "passed") && countFaults(experiment, own) === 0;
    if (point === undefined || !isSearch(point) || !isUntested) return [];
    const where = point.values.length === 0 ? "" : ` with ${point.values.join(", ")}`;
    return [`No random fault took effect${where}, because the clients made none of the calls for which they waited.`];
  });
}

function countFaults({ points }: Experiment, runs: readonly Run[]): number {
  return sumOf(
    runs.map(({ point, steps, ineffectiveSteps = 0 }) =>
      Math.max(0, steps.length - ineffectiveSteps - (points[point]?.nodeSteps.length ?? 0)),
    ),
  );
}

function withstoodText(experiment: Experiment, runs: readonly Run[], noun: string): string {
  const passed = runs.filter(({ outcome }) => outcome === "passed");
  const faults = countFaults(experiment, passed);
  const open = runs.length === passed.length ? "" : `, and ${runs.length - passed.length} had no verdict`;
  return `${countText(passed.length, noun)} passed with ${countText(faults, "fault")}${open}`;
}
