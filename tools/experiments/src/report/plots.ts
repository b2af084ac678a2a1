// Chooses the contents of an experiment's plots: a measure against the variable, and the first runs over time.
import { columnLabel, labelOf, valueLabel } from "@azimuth/runs/file/field-names.ts";
import { profileOf } from "@azimuth/runs/loads/all-loads.ts";
import { measureOf, type MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import { valueIn } from "@azimuth/runs/measures/measure-record.ts";
import { valueText, type Unit } from "@azimuth/runs/measures/units.ts";
import type { Interval } from "../run/run-result.ts";
import { measureAxis, variableAxis, verticalAxis } from "./axes.ts";
import type { Dot, Flag, Line, Plot } from "./plot-svg.ts";
import { valueLabels, type AnyResults, type AnyRun, type FinishedRun, type Results } from "./results.ts";
import { chartOf, type Cell, type Chart } from "./series.ts";
import { centreOf, spreadOf, valuesOf, type Spread } from "./spread.ts";
import { resultsFor } from "./groups.ts";

type ValueOfInterval = (interval: Interval, run: FinishedRun) => number | null;

/** With more points, their lines over time could not be told apart. */
export const timeLinesMax = 8;

export function measurePlot(results: AnyResults, name: MeasureName): Plot {
  const shown = resultsFor(results, name);
  const plot = chartPlot(chartOf(shown, name), shown.check?.runs);
  const xAxis = xAxisOf(results);
  return xAxis === undefined || xAxis === name ? plot : againstMeasure(plot, { results, shown, xAxis });
}

/** Returns the measure that the file has chosen for the horizontal axis, if the runs have it. */
export function xAxisOf({ xAxis, runs }: AnyResults): MeasureName | undefined {
  return xAxis !== undefined && valuesOf(xAxis, runs).some(Number.isFinite) ? xAxis : undefined;
}

/** Moves each value to the central value of another measure at its point. A line keeps the order of its variable. */
function againstMeasure(
  plot: Plot,
  { results, shown, xAxis }: { results: AnyResults; shown: AnyResults; xAxis: MeasureName },
): Plot {
  const { label, unit } = measureOf(xAxis);
  const { along, series } = chartOf(shown, xAxis);
  const centreAt = ({ runs, spread }: Cell): number | null => {
    // The groups of a script's actions lack the measures of the cluster.
    const own =
      spread ??
      spreadOf(
        xAxis,
        results.runs.filter(({ point }) => point === runs[0]?.wholePoint),
      );
    return own && centreOf(xAxis, own);
  };
  const lines = plot.lines.map((line, position) => ({
    ...line,
    values: line.values.flatMap((value, at) => {
      const x = centreAt(series[position]?.cells[at] as Cell);
      const note = along.numbers === undefined ? valueLabel(along.name, along.texts[value.x] ?? "") : undefined;
      return x === null ? [] : { ...value, x, note, order: along.numbers?.[value.x] ?? 0 };
    }),
  }));
  const all = [results, resultsFor(results, xAxis)].flatMap(({ runs }) => valuesOf(xAxis, runs));
  const x = measureAxis(unit, all);
  const title = `${label.replace(/^[a-z](?!\d)/, (letter) => letter.toUpperCase())}${x.title && `, ${x.title}`}`;
  const order = plot.isJoined
    ? ` A line joins its points in the order of ${columnLabel(along.name, along.fieldWords)}.`
    : "";
  return { ...plot, lines, x: { ...x, title }, caption: `${plot.caption}${order}` };
}

function chartPlot({ measure: name, along, by, series }: Chart, realRuns: readonly AnyRun[] = []): Plot {
  const { label, unit, meaning, isShareOfRuns, isLatency } = measureOf(name);
  const dotsOf = (runs: readonly AnyRun[]): readonly Dot[] =>
    runs.flatMap((run) => {
      const own = valueIn(run, name);
      return own === null ? [] : { y: own, title: `${valueText(unit, own)}, seed ${run.seed}`, href: hrefOf(run) };
    });
  const lines = series.map((each): Line => ({
    name: valueLabel(by.name, each.name),
    values: each.cells.map(({ point, x, runs, spread }) => ({
      x,
      y: spread && centreOf(name, spread),
      interval: spread?.interval,
      flags: spread === null ? [] : flagsOf(spread),
      runs: isShareOfRuns ? [] : dotsOf(runs),
      real: dotsOf(realRuns.filter((run) => run.point === point)),
    })),
  }));
  const cells = series.flatMap((each) => each.cells);
  const runs = cells.flatMap((cell) => cell.runs);
  const [values, realValues] = [valuesOf(name, runs), valuesOf(name, realRuns)];
  const limits = cells.flatMap(({ spread }) => spread?.interval ?? []).flatMap(({ low, high }) => [low, high]);
  const missing = runs.length - values.length;
  const hasFailures = runs.some((run) => (run.measures.availabilityPercent ?? 100) < 100);
  const sentences = [
    `The plot shows ${meaning}.`,
    ...(limits.length === 0 ? [] : ["Each bar is the 95% confidence interval of the mean."]),
    ...(missing === 0 ? [] : [`There is no value in ${missing} of the runs.`]),
    ...(realValues.length === 0 ? [] : ["Each diamond is a run on real processes."]),
    ...(isLatency && hasFailures ? ["Some requests failed, and count with the time until their client gave up."] : []),
  ];
  const growth = Math.max(...lines.map((line) => growthOf(line, along.numbers)));
  const axis = variableAxis(along);
  const y = verticalAxis(along, { unit, values: [...values, ...realValues, ...limits], growth });
  return {
    title: label,
    lines,
    legendTitle: labelOf(by.name, by.fieldWords),
    isJoined: along.numbers !== undefined,
    caption: sentences.join(" "),
    y,
    x: { ...axis, title: axis.title || "All runs" },
  };
}

/** Returns the ratio of a line's last finite value to its first, or 1 if it does not rise. */
function growthOf({ values }: Line, numbers: readonly number[] = []): number {
  const heights = values
    .toSorted((one, other) => (numbers[one.x] ?? 0) - (numbers[other.x] ?? 0))
    .flatMap(({ y }) => y ?? [])
    .filter(Number.isFinite);
  const [first = 0, last = 0] = [heights[0], heights.at(-1)];
  return last > first ? last / first : 1;
}

function flagsOf({ hasFewSamples, growing, atLeast }: Spread): readonly Flag[] {
  return ([hasFewSamples && "fewSamples", growing > 0 && "growing", atLeast > 0 && "atLeast"] as const).filter(
    (flag) => flag !== false,
  );
}

/** Returns plots that compare the first run of each point over time. */
export function timePlots({ variables, fieldWords, points, runs }: Results): readonly Plot[] {
  const shown = runs.filter(({ repeat, series }) => repeat === 1 && series.length > 1);
  if (shown.length < 2 || shown.length > timeLinesMax) return [];
  const x = measureAxis("ms", [0, ...shown.map(({ durationMs }) => durationMs)]);
  const [spans = [], ...others] = shown.map(({ steps }) => steps.map((step) => [step.beganMs, step.endedMs] as const));
  const shades = others.every((other) => String(other) === String(spans)) ? spans : [];
  const caption = `A request counts at its end.${shades.length === 0 ? "" : " The steps are shaded."}`;
  const plotOf = (title: string, unit: Unit, valueOf: ValueOfInterval): Plot => {
    const lines = shown.map((run) => ({
      name: valueLabels({ variables, points }, points[run.point]).join(", "),
      values: run.series.map((interval) => ({ x: interval.fromMs + lengthOf(run) / 2, y: valueOf(interval, run) })),
    }));
    const drawn = lines.flatMap(({ values }) => values).flatMap(({ y }) => y ?? []);
    return {
      title,
      lines,
      shades,
      caption: "",
      legendTitle: variables.map((name) => labelOf(name, fieldWords)).join(", "),
      isJoined: true,
      x: { ...x, title: "time since the start of the load" },
      y: measureAxis(unit, drawn),
    };
  };
  const rateOf =
    (member: "offered" | "succeeded"): ValueOfInterval =>
    (interval, run) => {
      const isAfterLoad = interval.fromMs + lengthOf(run) > (points[run.point]?.durationMs ?? 0);
      return isAfterLoad ? null : (1_000 * interval[member]) / lengthOf(run);
    };
  const hasRamp = points.some(({ load }) => profileOf(load).rate.length > 1);
  return [
    ...(hasRamp ? [plotOf("offered per second", "number", rateOf("offered"))] : []),
    { ...plotOf("served per second", "number", rateOf("succeeded")), caption },
    { ...plotOf("p99 latency", "ms", ({ p99Ms }) => p99Ms), caption },
    plotOf("partitions", "number", ({ partitions }) => partitions),
    plotOf("data moved", "bytes", ({ movedBytes }) => movedBytes),
  ].filter(({ lines }) => lines.some(({ values }) => new Set(values.flatMap(({ y }) => y ?? [])).size > 1));
}

function lengthOf({ series, durationMs }: FinishedRun): number {
  return series[1]?.fromMs ?? durationMs;
}

/** Returns the address of a run's timeline. A saved run has none. */
export function hrefOf(run: AnyRun): string | undefined {
  if (run.report !== undefined) return `./${encodeURI(run.report)}`;
  return "series" in run ? `#${anchorOf(run)}` : undefined;
}

/** Returns the id of a run's timeline in the report. */
export function anchorOf({ point, wholePoint = point, repeat }: AnyRun): string {
  return `run-${wholePoint + 1}-${repeat}`;
}
