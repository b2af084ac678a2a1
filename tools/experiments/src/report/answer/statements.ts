// Words the comparisons of which an answer consists. Each function returns a clause without a capital or a full stop.
import { measureOf } from "@azimuth/runs/measures/all-measures.ts";
import { never } from "@azimuth/runs/measures/measure.ts";
import type { Chart } from "../series.ts";
import { rangeText } from "../spread.ts";
import { describeCurve } from "./describe-curve.ts";
import {
  anyDiffer,
  endsOf,
  groupsOf,
  isUnended,
  levelOf,
  levelText,
  settingsOf,
  tiersOf,
  unendedText,
  type Compared,
  type Figure,
  type Figures,
} from "./figures.ts";
import { extentText, namesMax, namesText, valuesText, settingText, subjectOf } from "./wording.ts";

/** The figures that a comparison favours, and those against which it sets them. */
export interface Contrast {
  readonly better: Figures;
  readonly worse: Figures;
  /** The variable in which they differ. */
  readonly across: "along" | "by";
}

/** Of more groups of series, an answer describes only the worst and the best. */
const curvesMax = 3;
/** Of more ranks, an answer joins the middle ones. */
const tiersMax = 4;

/** Describes the figure of an experiment that varies nothing. */
export function onlyFigure({ chart: { measure }, figures }: Compared): string {
  const { centre, spread } = figures[0] as Figure;
  const [subject, text, range] = [subjectOf(measure), levelText(figures), rangeText(measure, spread)];
  if (centre === never) return `${subject} ${unendedText(figures)}`;
  if (range === "") return `${subject} is ${text}${spread.runs === 1 ? "" : ` in all ${spread.runs} runs`}`;
  if (spread.interval !== undefined) return `${subject} is ${text}, with a 95% confidence interval of ${range}`;
  const ofRange = spread.max === never ? "" : `, with a range of ${range}`;
  return `${subject} has a median of ${text} in ${spread.runs} runs${ofRange}`;
}

/** Describes a measure in which no two points differ. */
export function noDifference({ chart, figures }: Compared): string {
  const subject = subjectOf(chart.measure);
  const cases = figures.length < chart.series.flatMap(({ cells }) => cells).length ? " with a value" : "";
  if (isUnended(figures)) return `${subject} ${unendedText(figures)}, in every case${cases}`;
  const isConstant = new Set(figures.map(({ text }) => text)).size === 1;
  return `${subject} is ${levelText(figures)} in every case${cases}${isConstant ? "" : ", without a clear difference"}`;
}

/** Describes the curves over a number, the worst first: in one clause if they are simple, and otherwise in one each. */
export function curves(compared: Compared): readonly string[] {
  const { chart } = compared;
  const groups = groupsOf(compared).toReversed();
  const opening = `${extentOf(chart)}, ${subjectOf(chart.measure)}`;
  if (groups.length === 1) return [`${opening} ${describeCurve(compared, groups[0] as Figures)}`];
  const shown = groups.length > curvesMax ? endsOf(groups) : groups;
  const predicates = shown.map((group) => describeCurve(compared, group));
  const names = shown.map((group, position) => namesOf(chart, "by", group, position > 0));
  const last = shown.length - 1;
  // After a predicate of several parts, a name would seem to belong to the last part alone.
  if (predicates.every((predicate) => !/ and (then|at) |\(/.test(predicate))) {
    const verbs = predicates.map((predicate) => /^(rises|falls|stays) /.exec(predicate)?.[0]);
    const verb = new Set(verbs).size === 1 ? verbs[0] : undefined;
    const parts = predicates.map((predicate, at) => {
      const conjunction = verb === undefined ? "but " : "and ";
      return `${at === last ? conjunction : ""}${predicate.slice(at > 0 ? verb?.length : 0)} with ${names[at]}`;
    });
    return [`${opening} ${parts.join(", ")}`];
  }
  return predicates.map((predicate, at) =>
    at === 0 ? `${opening} with ${names[at]} ${predicate}` : `with ${names[at]}, it ${predicate}`,
  );
}

/** Describes a measure whose series are alike, after a sentence that has named the ends of the axis. */
export function sharedCurve(compared: Compared): string {
  return `${subjectOf(compared.chart.measure)} ${describeCurve(compared, groupsOf(compared)[0] as Figures)}`;
}

/** Ranks the categories within one group of series. `subject` may be a pronoun. */
export function ranking(compared: Compared, group: Figures, subject = subjectOf(compared.chart.measure)): string {
  const { chart } = compared;
  const all = tiersOf(compared, settingsOf(group));
  const [best, worst] = endsOf(all);
  if (all.length === 1) {
    const place =
      settingsOf(group).length < chart.along.texts.length ? `with ${namesOf(chart, "along", group)}` : "in every case";
    return `${subject} ${isUnended(group) ? `${unendedText(group)},` : `is ${levelText(group)}`} ${place}`;
  }
  // A single exception says more than a long list of equals.
  const isReversed = settingsOf(best).length > tiersMax && !isUnended(worst);
  const ordered = isReversed ? all.toReversed() : all;
  const [first, last] = endsOf(ordered);
  const others = ordered.length > tiersMax ? [ordered.slice(1, -1).flat(), last] : ordered.slice(1);
  const laterNames = (tier: Figures): string =>
    settingsOf(tier).length > namesMax ? `${settingsOf(tier).length} others` : namesOf(chart, "along", tier, true);
  const stated = others.filter((tier) => !isUnended(tier)).map((tier) => `${levelText(tier)} with ${laterNames(tier)}`);
  const extreme = isReversed === (measureOf(chart.measure).isHigherBetter === true) ? "lowest" : "highest";
  const against = stated.length === 0 ? "" : `, against ${namesText(stated)}`;
  const unended = isUnended(last) ? `, and with ${laterNames(last)} it ${unendedText(last)}` : "";
  return `${subject} is ${extreme} with ${namesOf(chart, "along", first)}, at ${levelText(first)}${against}${unended}`;
}

/** Returns a phrase that says so if there are several series, which do not differ. */
export function likenessOf({ chart, figures }: Compared): string {
  if (chart.series.length === 1) return "";
  const names = namesOf(chart, "by", figures);
  const isAlone = new Set(figures.map(({ series }) => series)).size === 1;
  return isAlone ? ` with ${names}` : `, with no clear difference between ${names}`;
}

/** Returns the widest gap between series, or else that between the values of the horizontal axis. */
export function contrastOf(compared: Compared): Contrast | undefined {
  const groups = groupsOf(compared);
  const across = groups.length > 1 ? "by" : "along";
  const rankings =
    groups.length > 1
      ? settingsOf(compared.figures).map((own) => own.map((figure) => [figure]))
      : groups.map(settingsOf);
  const widthOf = ({ better, worse }: Contrast): number => Math.abs(levelOf(worse) - levelOf(better));
  return rankings
    .map((lists) => tiersOf(compared, lists))
    .filter(({ length }) => length > 1)
    .map((tiers): Contrast => ({ across, better: endsOf(tiers)[0], worse: endsOf(tiers)[1] }))
    .toSorted((one, other) => widthOf(one) - widthOf(other))
    .at(-1);
}

/**
 * Returns the figures of another measure at the points of a contrast, if they differ there too. For a `price`, they
 * must be worse at a favoured point.
 */
export function sameContrast(other: Compared, contrast: Contrast, kind: "price" | "gain"): Contrast | undefined {
  const at = (own: Figures): Figures => other.figures.filter(({ point }) => own.some((each) => each.point === point));
  const holds = (one: Figure, rival: Figure): boolean =>
    kind === "price" ? other.isBetter(rival, one) : other.isBetter(one, rival);
  const shared = contrast.across === "by" ? "x" : "series";
  const rivalsOf = (one: Figure): Figures => at(contrast.worse).filter((rival) => rival[shared] === one[shared]);
  const better = at(contrast.better).filter((one) => rivalsOf(one).some((rival) => holds(one, rival)));
  const worse = [...new Set(better.flatMap((one) => rivalsOf(one).filter((rival) => holds(one, rival))))];
  return better.length === 0 ? undefined : { ...contrast, better, worse };
}

/** States both sides of a contrast, with the value of the other variable if it concerns only one. */
export function contrastText({ chart }: Compared, { better, worse, across }: Contrast, isPlaced = true): string {
  const word = chart[across].numbers !== undefined && across === "along" ? "at" : "with";
  const [other, otherWord] =
    across === "by" ? (["along", chart.along.numbers ? "at" : "with"] as const) : (["by", "with"] as const);
  const isPartial = new Set(better.map((figure) => positionOf(figure, other))).size < chart[other].texts.length;
  const place = isPlaced && isPartial ? `${otherWord} ${namesOf(chart, other, better)}, ` : "";
  const predicate = isUnended(better) ? unendedText(better) : `is ${levelText(better)}`;
  return (
    `${place}${subjectOf(chart.measure)} ${predicate} ${word} ${namesOf(chart, across, better, !isPlaced)}, ` +
    `against ${levelText(worse)} ${word} ${namesOf(chart, across, worse, true)}`
  );
}

/** Returns a clause on a measure in which the categories differ in one group of series, but not in another. */
export function levelledIn(other: Compared, { better, worse }: Pick<Contrast, "better" | "worse">): string | undefined {
  const within = (group: Figures): Figures =>
    other.figures.filter(({ series }) => group.some((figure) => figure.series === series));
  const own = within(better);
  if (own.length < better.length || isUnended(own) || anyDiffer(other, own)) return undefined;
  return anyDiffer(other, within(worse)) ? ranking(other, own) : undefined;
}

/** Names the values that the figures have of a variable. It `isBrief` after the sentence has named the variable. */
export function namesOf(chart: Chart, variable: Contrast["across"], figures: Figures, isBrief = false): string {
  const texts = chart[variable].texts.filter((_, at) => figures.some((figure) => positionOf(figure, variable) === at));
  return valuesText(chart[variable], texts, isBrief);
}

function positionOf({ x, series }: Figure, variable: Contrast["across"]): number {
  return variable === "along" ? x : series;
}

/** A stopped experiment has not run all its values. */
function extentOf({ along, series }: Chart): string {
  const { numbers = [], texts } = along;
  const run = numbers.filter((_, at) =>
    series.some(({ cells }) => cells.some(({ x, runs }) => x === at && runs.length > 0)),
  );
  const textOf = (number: number): string => texts[numbers.indexOf(number)] ?? "";
  const ends = [textOf(Math.min(...run)), textOf(Math.max(...run))] as const;
  return run.length === 1 ? `at ${settingText(along, ends[0])}` : extentText(along, ends);
}
