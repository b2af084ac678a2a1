// Summarizes the finished runs of an experiment. All reports show this one structure, and the JSON report is it.
import { countText } from "@azimuth/foundation/text/words.ts";
import { valueLabel } from "@azimuth/runs/file/field-names.ts";
import { measureNames, measureOf, type MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import { sumOf } from "@azimuth/runs/measures/arithmetic.ts";
import type { PlannedRun, Sweep } from "@azimuth/runs/sweep/plan-runs.ts";
import { isScriptMeasure } from "@azimuth/runs/measures/script-measures.ts";
import { isSearch, type AnyPoint, type Experiment, type Point } from "../plan/experiment.ts";
import { outcomeOf } from "../run/judge-run.ts";
import type { AnyResult, RunResult } from "../run/run-result.ts";
import type { Explanation } from "../search/explanation.ts";
import { answerOf } from "./answer/answer.ts";
import { missingReason } from "./missing-reason.ts";
import { searchAnswer, searchGaps, searchNotes } from "./search-answer.ts";
import { centreText, rangeText, spreadOf, valuesOf, warningsOf, type Spread } from "./spread.ts";

export type FinishedRun = PlannedRun & RunResult;
export type AnyRun = PlannedRun & AnyResult;
export type AnyResults = Results<AnyPoint, AnyRun>;

export interface Results<Settings extends AnyPoint = Point, Run extends AnyRun = FinishedRun> extends Omit<
  Experiment,
  "points" | "measures"
> {
  readonly kind: "experiment";
  /** It is "none" also if the experiment was interrupted. */
  readonly outcome: RunResult["outcome"];
  /** One or two sentences that compare the points. The capacity model also has an answer for each run. */
  readonly answer?: string;
  /** Sentences on what limits the figures of the answer. */
  readonly answerNote?: string;
  /** A sentence on what the runs have checked. */
  readonly summary: string;
  /** The problems and notes of the runs, each once. */
  readonly problems: readonly string[];
  readonly notes: readonly string[];
  /** The measures that the reports show first. */
  readonly measures: readonly MeasureName[];
  readonly points: readonly (Settings & MeasuredPoint)[];
  /** The runs, by point and then by repeat. */
  readonly runs: readonly Run[];
  /** The first failed runs of some points. */
  readonly explanations?: readonly Explanation[];
  /** Present with `--check`. */
  readonly check?: RealCheck;
}

/** The runs of some points on real processes. */
export interface RealCheck {
  /** Sentences on what real processes cannot have or measure. */
  readonly limitations: readonly string[];
  readonly differences: readonly Difference[];
  readonly runs: readonly AnyRun[];
}

/** The central values of one measure at one point, in both engines. */
export interface Difference {
  readonly point: number;
  readonly measure: MeasureName;
  readonly real: number | null;
  readonly simulated: number | null;
  /** The excess of the simulated value, as a share of the real one. */
  readonly percent: number | null;
}

export interface MeasuredPoint extends AnyPoint {
  readonly runs: number;
  /** A spread is null if no run has a value, and absent if the model lacks the measure. */
  readonly spreads: Readonly<Partial<Record<MeasureName, Spread | null>>>;
}

/** If a file names no measures, the reports lead with the first few of these that are not always zero. */
const usualMeasures: readonly MeasureName[] = [
  "failoverMs",
  "stalePercent",
  "throttledPercent",
  "noQuorumMs",
  "availabilityPercent",
  "p99Ms",
  "movedBytes",
  "fullReplicationMs",
  "p50Ms",
  "replicaBalance",
];
const usualMeasuresMax = 5;
const printedText = "A failure that the script only prints does not count.";

export function summarize(experiment: Experiment, finished: readonly FinishedRun[]): Results {
  // A leader that outlasts a mild fault is rarely the subject of an experiment.
  const occurring = usualMeasures.filter((name) =>
    finished.some((run: AnyRun) =>
      name === "failoverMs"
        ? (run.measures[name] ?? 0) > 0 && !run.atLeast.includes(name)
        : (run.measures[name] ?? 0) > 0 || run.never.includes(name),
    ),
  );
  const isOfSearch = experiment.points.some(isSearch);
  const usual = isOfSearch ? [] : occurring.slice(0, usualMeasuresMax);
  const summary = summaryOf(experiment, finished);
  const results = resultsOf(experiment, finished, { names: measureNames, usual, summary });
  if (!isOfSearch) return withAnswer(results);
  const gaps = searchGaps(experiment, results.runs);
  const outcome = results.outcome === "passed" && gaps.length > 0 ? "none" : results.outcome;
  const notes = [...searchNotes(experiment, results.runs), ...results.notes];
  const answer = searchAnswer(experiment, results.runs);
  return { ...results, outcome, answer, problems: [...results.problems, ...gaps], notes };
}

export function withAnswer<Own extends AnyResults>(results: Own): Own {
  return results.measures.length === 0 ? results : { ...results, ...answerOf(results) };
}

/** The start of the first problem of an experiment that was stopped early. */
export const stoppedStart = "The experiment was stopped after";

/** `names` are all measures of the model, and `usual` those that lead if the file names none. */
export function resultsOf<Settings extends AnyPoint, Run extends AnyRun>(
  experiment: Experiment<Settings>,
  finished: readonly Run[],
  { names, usual, summary }: { names: readonly MeasureName[]; usual: readonly MeasureName[]; summary: string },
): Results<Settings, Run> {
  const runs = finished.toSorted((one, other) => one.point - other.point || one.repeat - other.repeat);
  const measures = [...new Set([experiment.measures ?? usual, experiment.xAxis ?? []].flat())];
  const ofScript = scriptMeasuresOf({ measures, runs });
  const points = experiment.points.map((point, position) => {
    const own = runs.filter((run) => run.point === position);
    const spreads = [...names, ...ofScript].map((name) => [name, spreadOf(name, own)]);
    return { ...point, runs: own.length, spreads: Object.fromEntries(spreads) as MeasuredPoint["spreads"] };
  });
  const planned = sumOf(
    experiment.points.map((point, position) => {
      const failed = runs.find((run) => run.point === position && run.outcome === "failed");
      return failed !== undefined && isSearch(point) ? failed.repeat : experiment.repeat;
    }),
  );
  const stopped = runs.length < planned ? [`${stoppedStart} ${runs.length} of ${planned} runs.`] : [];
  const has = (outcome: RunResult["outcome"]): boolean => runs.some((run) => run.outcome === outcome);
  return {
    kind: "experiment",
    ...experiment,
    outcome: outcomeOf({ hasFailure: has("failed"), hasGap: has("none") || stopped.length > 0 }),
    summary,
    problems: [...stopped, ...sentencesOf(experiment, runs, "problems")],
    notes: [...describeMissing(measures, runs), ...sentencesOf(experiment, runs, "notes")],
    measures,
    points,
    runs,
  };
}

/** Returns the measures of a script that the file lists, and the mean of each value that it recorded. */
export function scriptMeasuresOf({
  measures = [],
  runs,
}: Pick<Experiment, "measures"> & Pick<AnyResults, "runs">): readonly MeasureName[] {
  const means = runs.flatMap((run) => Object.keys(run.measures)).filter((name) => name.split(".").length === 2);
  return [...new Set([...measures, ...means])].filter(isScriptMeasure);
}

/** Names the measures that the runs could not compute, or whose end they did not see. */
function describeMissing(names: readonly MeasureName[], runs: readonly AnyRun[]): readonly string[] {
  return names.flatMap((name) => {
    const lacking = runs.flatMap(({ unmeasured }) => unmeasured[name] ?? []);
    const unended = runs.filter((run) => run.never.includes(name));
    const low = runs.filter(({ atLeast }) => atLeast.includes(name));
    const isMissing = runs.length > 0 && lacking.length === 0 && valuesOf(name, runs).length === 0;
    return [
      isMissing && !isScriptMeasure(name) && `${name} has no value, because ${missingReason(name, runs)}.`,
      lacking.length > 0 && `${name} was not measured in ${runsText(lacking.length)}, because it needs ${lacking[0]}.`,
      unended.length > 0 && `${name} is "never" in ${runsText(unended.length)}, which ended before that time did.`,
      isScriptMeasure(name) && runs.every((run) => !(name in run.measures)) && `Nothing was recorded for ${name}.`,
      low.length > 0 && `${name} is only a lower bound in ${runsText(low.length)}.`,
    ].filter((sentence) => sentence !== false);
  });
}

function summaryOf({ points }: Experiment, runs: readonly FinishedRun[]): string {
  const passed = runs.filter(({ outcome }) => outcome === "passed");
  const keys = sumOf(runs.map(({ checkedKeys }) => checkedKeys));
  const destroyed = sumOf(runs.map((run) => run.measures.destroyedItems ?? 0));
  const loss = destroyed === 0 ? "" : `The steps destroyed ${destroyed} items with a majority of their replicas. `;
  if (passed.length < runs.length) return `${loss}${passed.length} of ${runsText(runs.length)} passed their checks.`;
  if (points.every(({ load }) => load === undefined)) return `${runsText(runs.length)} finished, without a load.`;
  if (runs.some(({ hasCheck }) => hasCheck === false)) {
    const checker = points.some(isSearch) ? "only its own assertions have" : "nothing has";
    const unchecked = `The script exports no check, so ${checker} checked its data.`;
    return `${runsText(runs.length)} finished. ${unchecked} ${printedText}`;
  }
  const checks = runs.filter(({ hasCheck }) => hasCheck).length;
  if (checks > 0)
    return `The script's check passed in ${runsText(checks)}. Nothing else has checked its data. ${printedText}`;
  if (keys === 0) return `The load's invariants held in ${runsText(runs.length)}.`;
  const checked = `${runsText(runs.length)} read back ${keys} written keys`;
  return `${loss}No ${destroyed === 0 ? "acknowledged" : "other"} write was lost: ${checked}.`;
}

export function sentencesOf(experiment: Experiment<AnyPoint>, runs: readonly AnyRun[], member: "problems" | "notes") {
  return [...new Set(runs.flatMap((run) => run[member]))].map((sentence) => {
    const own = runs.filter((run) => run[member].includes(sentence));
    const first = settingsText(experiment, own[0] as AnyRun);
    return `${sentence} (${runsText(own.length)}, ${own.length === 1 ? "" : "first "}with ${first})`;
  });
}

/** Names a run, as in "load.retries 2, seed 1". */
export function settingsText({ variables, points }: Experiment<AnyPoint>, { point, seed }: PlannedRun): string {
  const settings = variables.map((name, position) => `${name} ${points[point]?.values[position]}`);
  return [...settings, `seed ${seed}`].join(", ");
}

export function runsText(count: number): string {
  return countText(count, "run");
}

export function spreadLegend({ points, measures: shown }: AnyResults): string {
  if (shown.length === 0) return "";
  if (points.every(({ runs }) => runs <= 1)) return "Each value is from a single run.";
  const means = shown.filter((name) => measureOf(name).usesMean).map((name) => `"${measureOf(name).label}"`);
  const ofMedians = "the median of the runs, with their minimum and maximum.";
  const ofMeans = "the mean of the runs, with its 95% confidence interval.";
  if (means.length === 0) return `Each value is ${ofMedians}`;
  if (means.length === shown.length) return `Each value is ${ofMeans}`;
  return `Each value of ${means.join(" and ")} is ${ofMeans} Any other is ${ofMedians}`;
}

/** Returns the values of a point as a table or a legend shows them. */
export function valueLabels({ variables }: Sweep, point: AnyPoint | undefined): readonly string[] {
  return (point?.values ?? []).map((text, position) => valueLabel(variables[position] ?? "", text));
}

/** Returns a column with each point's failed runs, with its head, if a run has failed or the file looks for one. */
export function failedColumn({ points, runs }: AnyResults): readonly string[] {
  const failed = runs.filter(({ outcome }) => outcome === "failed");
  if (failed.length === 0 && !points.some(isSearch)) return [];
  const countAt = (position: number): number => failed.filter(({ point }) => point === position).length;
  return ["failed runs", ...points.map((point, position) => `${countAt(position)} of ${point.runs}`)];
}

/** Returns the central value of a point, and its range and warnings. */
export function spreadTexts(name: MeasureName, point: MeasuredPoint): readonly [centre: string, range: string] {
  const spread = point.spreads[name] ?? null;
  if (spread === null) return ["–", ""];
  const partial = spread.runs < point.runs ? `${spread.runs} of ${point.runs} runs` : "";
  const range = rangeText(name, spread).replace(/(.*) to never$/, "from $1");
  const unfinished = name === "costDollars" && point.spreads.completionMs?.never ? "load incomplete" : "";
  return [centreText(name, spread), [range, ...warningsOf(spread), partial, unfinished].filter(Boolean).join(", ")];
}

/** Returns a line for each assertion: how many runs passed it, and one value, of a failed run if there is one. */
export function assertionLines({ runs, check }: AnyResults): readonly string[] {
  const where = check === undefined ? "" : " of the simulation";
  return [
    ...Map.groupBy(
      runs.flatMap(({ assertions }) => assertions),
      ({ name }) => name,
    ),
  ].map(([name, all]) => {
    const { passed = [], failed = [], untested = [] } = Object.groupBy(all, ({ result }) => result);
    const [example] = [...failed, ...untested, ...passed];
    return (
      `${name}: passed in ${passed.length} of ${runsText(all.length)}${where} ` +
      `(${all.length > 1 ? "for example " : ""}${example?.actual})`
    );
  });
}
