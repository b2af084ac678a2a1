// The axes of the plots: where a value lies, and which values are marked.
import { labelOf, valueLabel } from "@azimuth/runs/file/field-names.ts";
import { never } from "@azimuth/runs/measures/measure.ts";
import { multipleOf, valueText, type Unit } from "@azimuth/runs/measures/units.ts";
import type { Variable } from "./variable-values.ts";

export interface Axis {
  readonly title: string;
  readonly isLogarithmic?: boolean;
  /** Returns the position of a value, from 0 to 1. */
  place(value: number): number;
  readonly marks: readonly { readonly value: number; readonly text: string }[];
}

/** The ratios of the largest to the smallest value from which an axis is logarithmic. */
const logarithmicFrom = { measure: 100, variable: 16 };
const stepsMax = 5;
/** The part of an axis that the finite values take, below the row for "never". */
const finiteShare = 0.84;
/** A measure grows out of proportion if its factor of growth is this many times that of the variable. */
const disproportionMin = 4;

/**
 * Returns the vertical axis for the horizontal one, which all plots of a report share. A proportional measure is a
 * straight line, so it is logarithmic like that one if it rises far enough. `growth` is the largest factor by which a
 * series rises from the variable's smallest value to its largest.
 */
export function verticalAxis(
  along: Variable,
  { unit, values, growth }: { unit: Unit; values: readonly number[]; growth: number },
): Axis {
  const { numbers = [] } = along;
  const { isLogarithmic } = variableAxis(along);
  if (isLogarithmic && growth >= 2) return measureAxis(unit, values, logarithmicFrom.variable, true);
  if (isLogarithmic || numbers.length < 2) return measureAxis(unit, values);
  const isSteep = growth > (disproportionMin * Math.max(...numbers)) / Math.min(...numbers);
  return measureAxis(unit, values, isSteep ? logarithmicFrom.variable : Infinity);
}

/** Returns the axis of a measure. A linear one begins at zero, except for percentages that are all near 100. */
export function measureAxis(
  unit: Unit,
  values: readonly number[],
  logarithmicRatio = logarithmicFrom.measure,
  mayBeLogarithmic = unit === "ms",
): Axis {
  if (values.includes(never)) {
    const finite = values.filter(Number.isFinite);
    const axis = measureAxis(unit, finite, logarithmicRatio, mayBeLogarithmic);
    return {
      ...axis,
      place: (value) => (value === never ? 1 : finiteShare * axis.place(value)),
      marks: [...(finite.length === 0 ? [] : axis.marks), { value: never, text: "never" }],
    };
  }
  const [least, most] = [Math.min(...values), Math.max(0, ...values)];
  const isWide = mayBeLogarithmic && least > 0 && most / least >= logarithmicRatio;
  if (isWide) return logarithmicAxis(unit, least, most);
  const isNearFull = unit === "percent" && least >= 90 && least < 100 && most <= 100;
  const [from, to] = isNearFull ? [least, 100] : [0, most || 1];
  const { size, suffix } = multipleOf(unit, to);
  const isCount = unit === "number" && values.every(Number.isInteger);
  const step = Math.max(isCount ? 1 : 0, roundStep((to - from) / size / stepsMax));
  const [first, last] = [Math.floor(from / size / step), Math.ceil(to / size / step - 1e-9)];
  return {
    title: "",
    place: (value) => (value / size / step - first) / (last - first),
    marks: wholeNumbers(first, last).map((count) => ({
      value: count * step * size,
      text: `${Number((count * step).toPrecision(8))}${suffix}`,
    })),
  };
}

function logarithmicAxis(unit: Unit, least: number, most: number): Axis {
  const [first, last] = [Math.floor(Math.log10(least)), Math.ceil(Math.log10(most))];
  const textOf = (value: number): string =>
    unit === "ms" && value >= 1_000 ? `${Math.round(value / 1_000)} s` : valueText(unit, value);
  return {
    title: "logarithmic",
    isLogarithmic: true,
    place: (value) => (Math.log10(value) - first) / (last - first),
    marks: wholeNumbers(first, last).map((power) => ({ value: 10 ** power, text: textOf(10 ** power) })),
  };
}

/** Returns the axis of a variable, whose values are given by their positions in `texts`. */
export function variableAxis({ name, fieldWords, texts, numbers }: Variable): Axis {
  const marks = texts.map((text, value) => ({ value, text: valueLabel(name, text) }));
  const title = labelOf(name, fieldWords);
  if (numbers === undefined || numbers.length === 1) {
    return { title, marks, place: (position) => (position + 0.5) / texts.length };
  }
  const smallest = Math.min(...numbers);
  const [, second = 0] = numbers.toSorted((one, other) => one - other);
  const isEvenlySpaced = numbers.length > 2 && (second - smallest) * numbers.length > Math.max(...numbers) - smallest;
  const isLogarithmic = !isEvenlySpaced && smallest > 0 && Math.max(...numbers) / smallest >= logarithmicFrom.variable;
  const scaled = isLogarithmic ? numbers.map(Math.log) : numbers;
  const [least, most] = [Math.min(...scaled), Math.max(...scaled)];
  return {
    title: isLogarithmic ? `${title}, logarithmic` : title,
    marks,
    isLogarithmic,
    place: (position) => 0.06 + (0.88 * ((scaled[position] as number) - least)) / (most - least),
  };
}

/** Returns the smallest of 1, 2 and 5 times a power of ten that is at least `least`. */
function roundStep(least: number): number {
  const power = 10 ** Math.floor(Math.log10(least));
  return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}

function wholeNumbers(first: number, last: number): readonly number[] {
  return Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
}
