// Computes the sentence with which a report begins: how its first measure depends on the variables, and what limits
// that statement.
import { measureOf } from "@azimuth/runs/measures/all-measures.ts";
import { meanOf, sumOf } from "@azimuth/runs/measures/arithmetic.ts";
import { never } from "@azimuth/runs/measures/measure.ts";
import { isTrend, significanceTest } from "@azimuth/runs/sweep/differences.ts";
import { missingReason } from "../missing-reason.ts";
import type { Cell, Chart } from "../series.ts";
import { centreOf, centreText, rangeText, valuesOf } from "../spread.ts";
import { describeSeries, endsOf, unendedText, type Figure, type SeriesContext } from "./describe-series.ts";
import { saturationClauses } from "./saturation.ts";
import { countedText, extentText, listText, numberText, settingText, subjectOf } from "./wording.ts";

interface Series {
  /** The value that distinguishes it, in words. */
  readonly name: string;
  readonly figures: readonly Figure[];
}

/** Of more series that differ, the sentence describes only the lowest and the highest. */
const describedMax = 3;

export function answerOf(chart: Chart): string {
  const series = chart.series.map(({ name, cells }): Series =>
    ({ name: settingText(chart.by, name), figures: figuresOf(chart, cells) }));
  const figures = series.flatMap((each) => each.figures);
  const runs = chart.series.flatMap(({ cells }) => cells).flatMap((cell) => cell.runs);
  const clauses = figures.length === 0
    ? [`${subjectOf(chart.measure)} has no value, because ${missingReason(chart.measure, runs)}`]
    : [...statementsOf(chart, series), ...saturationClauses(chart), ...reservationsOf(chart, figures)];
  return `${clauses.join("; ").replace(/^./, (letter) => letter.toUpperCase())}.`;
}

function figuresOf({ measure, along }: Chart, cells: readonly Cell[]): readonly Figure[] {
  const figures = cells.flatMap(({ x, runs, spread }) => {
    if (spread === null) return [];
    const [text, written = ""] = [centreText(measure, spread), along.texts[x]];
    return {
      x, spread, text, centre: centreOf(measure, spread),
      values: new Map(runs.flatMap((run) => valuesOf(measure, [run]).map((value) => [run.seed, value] as const))),
      fullSetting: along.numbers === undefined ? settingText(along, written) : countedText(along, written),
      setting: along.numbers === undefined ? settingText(along, written) : numberText(along, written),
      fullText: measureOf(measure).isShareOfRuns ? `${text} (${rangeText(measure, spread)})` : text,
    };
  });
  return figures.sort((one, other) => (along.numbers?.[one.x] ?? 0) - (along.numbers?.[other.x] ?? 0));
}

function statementsOf(chart: Chart, series: readonly Series[]): readonly string[] {
  const figures = series.flatMap((each) => each.figures);
  const subject = subjectOf(chart.measure);
  if (chart.along.texts.length === 1 && series.length === 1) {
    return [`${subject} ${describeOnly(chart, figures[0] as Figure)}`];
  }
  const context = contextOf(chart, series);
  const groups = [...Map.groupBy(series, (each) => describeSeries(each.figures, context))];
  const levelOf = ([, [first]]: (typeof groups)[number]): number =>
    meanOf(first?.figures.map(({ centre }) => centre) ?? []) ?? 0;
  const isShortened = groups.length > describedMax;
  const valued = groups.filter(([, own]) => own.some((each) => each.figures.length > 0));
  const shown = isShortened ? endsOf(valued.toSorted((one, other) => levelOf(one) - levelOf(other))) : groups;
  const statements = shown.map(([predicate, own], position) => {
    const scope = series.length === 1 ? "" : `with ${listText(own.map(({ name }) => name))}`;
    if (position > 0) return `${scope}, it ${predicate}`;
    const opening = [extentOf(chart), scope].filter(Boolean).join(" and ");
    return `${opening && `${opening}, `}${subject} ${predicate}`;
  });
  const differ = figures.some((one) => figures.some((other) => one.x === other.x && context.isBelow(one, other)));
  const areComparable = figures.length === series.length * context.settings &&
    figures.every(({ values }) => values.size > 1);
  if (isShortened) statements.push("the plot has the other series");
  if (groups.length > 1 && areComparable && !differ) statements.push("the series do not clearly differ");
  return statements;
}

/** Describes the figure of an experiment that varies nothing. */
function describeOnly({ measure }: Chart, figure: Figure): string {
  const { centre, text, spread } = figure;
  const range = rangeText(measure, spread);
  if (centre === never) return unendedText([figure]);
  if (range === "") return spread.runs === 1 ? `is ${text}` : `is ${text} in all ${spread.runs} runs`;
  if (spread.interval !== undefined) return `is ${text}, with a 95% confidence interval of ${range}`;
  if (spread.max === never) return `has a median of ${text} in ${spread.runs} runs`;
  return `has a median of ${text} in ${spread.runs} runs, with a range of ${range}`;
}

function contextOf({ measure, along }: Chart, series: readonly Series[]): SeriesContext {
  const figures = series.flatMap((each) => each.figures);
  const curveEnds = along.numbers === undefined ? [] : series.map((each) => endsOf(each.figures));
  const isSignificant = significanceTest(figures.map(({ values }) => values), measureOf(measure).unit);
  return {
    isNumeric: along.numbers !== undefined,
    settings: along.texts.length,
    isBelow(lower, higher) {
      if (lower.centre >= higher.centre || lower.text === higher.text || lower.spread.atLeast > 0) return false;
      const [low, high] = [lower.spread.interval, higher.spread.interval];
      if (measureOf(measure).isShareOfRuns && low && high && low.high >= high.low) return false;
      const areEnds = curveEnds.some((ends) => ends.includes(lower) && ends.includes(higher));
      if (areEnds && isTrend(lower.values, higher.values, series.length)) return true;
      return isSignificant(lower.values, higher.values);
    },
  };
}

function extentOf({ along }: Chart): string {
  const { numbers, texts } = along;
  if (numbers === undefined || numbers.length === 1) return "";
  const textOf = (number: number): string => texts[numbers.indexOf(number)] ?? "";
  return extentText(along, [textOf(Math.min(...numbers)), textOf(Math.max(...numbers))]);
}

function reservationsOf({ series }: Chart, figures: readonly Figure[]): readonly string[] {
  const spreads = figures.map(({ spread }) => spread);
  const total = (member: "runs" | "never" | "growing"): number => sumOf(spreads.map((spread) => spread[member]));
  const all = series.flatMap(({ cells }) => cells).flatMap((cell) => cell.runs);
  const runs = all.length;
  const noun = all.some(({ wholePoint }) => wholePoint !== undefined) ? "groups of actions" : "runs";
  const inRuns = (count: number): string => (runs === 1 ? "" : ` in ${count} of ${runs} ${noun}`);
  const valuesRest = ({ length }: readonly unknown[]): string => {
    if (length === figures.length) return length === 1 ? "the value rests" : "each value rests";
    return `${length} of the ${figures.length} values ${length === 1 ? "rests" : "rest"}`;
  };
  const few = spreads.filter(({ hasFewSamples }) => hasFewSamples);
  const single = spreads.filter((spread) => spread.runs === 1);
  const double = spreads.filter((spread) => spread.runs === 2);
  return [
    spreads.some(({ min, max }) => min < max && max === never) && `it had not ended${inRuns(total("never"))}`,
    total("runs") < runs && `it has no value${inRuns(runs - total("runs"))}`,
    total("growing") > 0 && `a queue was still growing${inRuns(total("growing"))}`,
    few.length > 0 && `${valuesRest(few)} on too few samples`,
    single.length > 0 && `${valuesRest(single)} on a single run, so the spread is unknown`,
    single.length === 0 && double.length > 0 && figures.length > 1 && `${valuesRest(double)} on only two runs`,
  ].filter((clause) => clause !== false);
}
