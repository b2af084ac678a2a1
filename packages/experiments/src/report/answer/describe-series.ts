// Describes one series as the predicate of a sentence. It says that values rise, fall or rank only where they differ by
// more than chance.
import { never } from "@azimuth/runs/measures/measure.ts";
import { isBelowOnEverySeed, type ValueBySeed } from "@azimuth/runs/sweep/differences.ts";
import { spanText, type Spread } from "../spread.ts";
import { listText } from "./wording.ts";

/** One value of a series. */
export interface Figure {
  readonly x: number;
  /** The value of the variable, in words. */
  readonly setting: string;
  /** The same with what it counts, as in "4 clients". */
  readonly fullSetting: string;
  readonly values: ValueBySeed;
  readonly spread: Spread;
  readonly centre: number;
  /** The central value, alone and with the interval of a share of runs. */
  readonly text: string;
  readonly fullText: string;
}

export interface SeriesContext {
  /** Whether the variable is a number, by which the figures are then sorted. */
  readonly isNumeric: boolean;
  /** The number of the variable's values. */
  readonly settings: number;
  isBelow(lower: Figure, higher: Figure): boolean;
}

/** Values form a plateau if they differ by at most this share, both of their size and of the whole change. */
const plateauShareMax = 0.1;

export function describeSeries(figures: readonly Figure[], context: SeriesContext): string {
  if (figures.length === 0) return "has no value";
  const [lowest, highest] = endsOf(byValue(figures));
  if (figures.every(({ text }) => text === lowest.text)) return describeConstant(figures, context);
  const isSingle = figures.some(({ values }) => values.size === 1);
  const mayBeChance = !isSingle && !anyDiffer(figures, context);
  if (highest.centre === never) {
    return `${describePartlyEnded(figures, context)}${mayBeChance ? ", which may be chance" : ""}`;
  }
  const range = describeRange(figures, context);
  if (isSingle) return range;
  if (mayBeChance) {
    if (isBelowOnEverySeed(lowest.values, highest.values)) {
      return `${range}, in that direction on every seed, though this may be chance`;
    }
    if (lowest.spread.max < highest.spread.min) return `${range}, which may be chance`;
    return `has ${centresText(figures)}, which differ only within the spread of the runs`;
  }
  return (context.isNumeric ? describeCurve(figures, context) : describeRanking(figures, context)) ?? range;
}

/** Names the extremes. A reader would take "from" and "to" for the ends of a curve, so inner extremes avoid them. */
function describeRange(figures: readonly Figure[], context: SeriesContext): string {
  const [lowest, highest] = endsOf(byValue(figures));
  const [low, high] = [placedText(lowest, context), placedText(highest, context)];
  if (context.isNumeric && ![lowest, highest].every((figure) => endsOf(figures).includes(figure))) {
    return `has a minimum of ${low} and a maximum of ${high}`;
  }
  const [from, to] = figures.indexOf(lowest) < figures.indexOf(highest) ? [low, high] : [high, low];
  return `ranges from ${from} to ${to}`;
}

function anyDiffer(figures: readonly Figure[], context: SeriesContext): boolean {
  return figures.some((one) => figures.some((other) => context.isBelow(one, other)));
}

function centresText(figures: readonly Figure[]): string {
  return `${figures.some(({ spread }) => spread.interval) ? "means" : "medians"} of ${levelText(figures)}`;
}

function describePartlyEnded(figures: readonly Figure[], context: SeriesContext): string {
  const ended = figures.filter(({ centre }) => centre !== never);
  const unended = figures.filter(({ centre }) => centre === never);
  const ofEnded = anyDiffer(ended, context) ? describeSeries(ended, context)
    : `is ${levelText(ended)} ${fullPlaceOf(ended, context)}`;
  return `${ofEnded}, but ${fullPlaceOf(unended, context)} it ${unendedText(unended)}`;
}

/** Says no more than the runs show, because the time might have ended in a longer one. */
export function unendedText(figures: readonly Figure[]): string {
  return `had ${figures.every(({ spread }) => spread.min === never) ? "" : "typically "}not ended when the run did`;
}

function describeConstant(figures: readonly Figure[], context: SeriesContext): string {
  const [first] = endsOf(figures);
  const text = figures.every(({ fullText }) => fullText === first.fullText) ? first.fullText : first.text;
  const predicate = first.centre === never ? `${unendedText(figures)},` : `is ${text}`;
  if (figures.length < context.settings) return `${predicate} ${fullPlaceOf(figures, context)}`;
  return `${predicate} ${context.isNumeric && first.centre !== never ? "throughout" : "in every case"}`;
}

function describeCurve(figures: readonly Figure[], context: SeriesContext): string | undefined {
  const { isBelow } = context;
  const [first, last] = endsOf(figures);
  const [lowest, highest] = endsOf(byValue(figures));
  const placed = (figure: Figure): string => placedText(figure, context);
  // The sentence has already named the ends of a complete series.
  const isComplete = figures.length === context.settings;
  const [from, to] = [first, last].map((figure) => (isComplete ? figure.fullText : placed(figure)));
  const isAbove = (one: Figure, other: Figure): boolean => isBelow(other, one);
  if (hasPair(figures, isBelow) && hasPair(figures, isAbove)) {
    const turnsAt = (turn: Figure, leads: typeof isBelow): boolean => {
      const at = figures.indexOf(turn);
      const outwards = [figures.slice(0, at).toReversed(), figures.slice(at)];
      return leads(first, turn) && leads(last, turn) && !outwards.some((side) => hasPair(side, leads));
    };
    if (turnsAt(highest, isBelow)) return `rises from ${from} to ${placed(highest)} and then falls to ${to}`;
    if (turnsAt(lowest, isAbove)) return `falls from ${from} to ${placed(lowest)} and then rises to ${to}`;
    return `rises and falls between ${placed(lowest)} and ${placed(highest)}`;
  }
  if (!isBelow(first, last) && !isAbove(first, last)) return undefined;
  const verb = isBelow(first, last) ? "rises" : "falls";
  const [before, after] = [plateauOf(figures), plateauOf(figures.toReversed())];
  const end = after.length > 1 ? `${levelText(after)} at ${after.at(-1)?.fullSetting} and then stays there` : to;
  // After a threshold, the first value beyond it matters as much as the last.
  const next = figures[before.length] as Figure;
  const isOnTheWay = !after.includes(next) && (next.centre - first.centre) * (last.centre - next.centre) > 0;
  const way = isOnTheWay && (before.length > 1 || first.centre === 0) ? ` through ${placed(next)}` : "";
  if (before.length === 1) return `${verb} from ${from}${way} to ${end}`;
  return `stays at ${levelText(before)} up to ${before.at(-1)?.setting} and then ${verb}${way} to ${end}`;
}

/** Returns whether some figure has the relation to a later one. */
function hasPair(figures: readonly Figure[], holds: (earlier: Figure, later: Figure) => boolean): boolean {
  return figures.some((earlier, at) => figures.slice(at + 1).some((later) => holds(earlier, later)));
}

/** Returns the first figures, as long as they are close to the very first. */
function plateauOf(figures: readonly Figure[]): readonly Figure[] {
  const [first, last] = endsOf(figures);
  const tolerance = plateauShareMax * Math.min(first.centre, Math.abs(last.centre - first.centre));
  return figures.slice(0, figures.findIndex(({ centre }) => Math.abs(centre - first.centre) > tolerance));
}

function describeRanking(figures: readonly Figure[], context: SeriesContext): string | undefined {
  const sorted = byValue(figures);
  const [lowest, highest] = endsOf(sorted);
  const low = sorted.filter((figure) => !context.isBelow(lowest, figure));
  const high = sorted.filter((figure) => !context.isBelow(figure, highest));
  if (low.some((figure) => high.includes(figure))) return undefined;
  const textOf = (group: readonly Figure[]): string => {
    const tie = group.length > 1 && !anyDiffer(group, context) ? ", which do not clearly differ," : "";
    return `${placeOf(group.toSorted((one, other) => one.x - other.x), context)}${tie} at ${levelText(group)}`;
  };
  return `is lowest ${textOf(low)}, and highest ${textOf(high)}`;
}

function levelText(figures: readonly Figure[]): string {
  const [lowest, highest] = endsOf(byValue(figures));
  return lowest.fullText === highest.fullText ? lowest.fullText : spanText(lowest.text, highest.text);
}

function placedText(figure: Figure, context: SeriesContext): string {
  return `${figure.fullText} ${placeOf([figure], context)}`;
}

function placeOf(figures: readonly Figure[], { isNumeric }: SeriesContext): string {
  return `${isNumeric ? "at" : "with"} ${listText(figures.map(({ setting }) => setting))}`;
}

function fullPlaceOf(figures: readonly Figure[], context: SeriesContext): string {
  const [, last] = endsOf(figures);
  return placeOf(figures.with(-1, { ...last, setting: last.fullSetting }), context);
}

function byValue(figures: readonly Figure[]): readonly Figure[] {
  return figures.toSorted((one, other) => one.centre - other.centre);
}

export function endsOf<Each>(list: readonly Each[]): readonly [first: Each, last: Each] {
  return [list[0] as Each, list.at(-1) as Each];
}
