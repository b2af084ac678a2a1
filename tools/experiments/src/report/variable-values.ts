// Interprets the values of a variable as numbers, for the axis of a plot and the columns of a CSV file.
import { parseTarget } from "@azimuth/faults/targets.ts";
import { parseQuantity } from "@azimuth/harness/quantity.ts";
import type { Sweep } from "@azimuth/runs/sweep/plan-runs.ts";

export interface Variable {
  readonly name: string;
  readonly fieldWords?: Sweep["fieldWords"];
  /** The different values, in the order of the file. */
  readonly texts: readonly string[];
  /** The number of each value, or undefined if one is no number. Units become milliseconds and bytes. */
  readonly numbers: readonly number[] | undefined;
}

export function variablesOf({ variables, fieldWords, points }: Sweep): readonly Variable[] {
  return variables.map((name, position) => {
    const texts = [...new Set(points.map(({ values }) => values[position] ?? ""))];
    const numbers = name === "variant" ? [] : texts.flatMap((text) => numberOf(text) ?? []);
    return { name, fieldWords, texts, numbers: new Set(numbers).size === texts.length ? numbers : undefined };
  });
}

function numberOf(text: string): number | undefined {
  if (/^-?\d+(\.\d+)? ?%?$/.test(text)) return Number.parseFloat(text);
  const target = parseTarget(text);
  if (target.kind === "random") return target.count;
  return parseQuantity(text, "time") ?? parseQuantity(text, "size") ?? parseQuantity(text, "rate");
}
