// Plans the runs of a sweep, in any engine. In each repeat every point runs once, with the same seed, so an interrupted
// sweep has all its points as early as possible. The order is reversed in every second repeat (A B, B A, A B), so that
// a machine that warms up or slows down favours no point.
import { seedMax } from "@azimuth/faults/catalog.ts";
import type { FieldWords } from "../file/field-names.ts";

export interface Sweep {
  /** The varied fields. The variants of a file count as one, named "variant". */
  readonly variables: readonly string[];
  readonly fieldWords?: FieldWords | undefined;
  /** Each combination of the variables' values, as written in the file. */
  readonly points: readonly { readonly values: readonly string[] }[];
}

export interface PlannedRun {
  /** The position of its point. */
  readonly point: number;
  /** The number of its repeat, from 1. */
  readonly repeat: number;
  readonly seed: number;
}

export const repeatDefault = 5;
export const repeatMax = 50;

export function planRuns({
  points,
  repeat,
  seed,
}: {
  readonly points: readonly unknown[];
  readonly repeat: number;
  readonly seed: number;
}): readonly PlannedRun[] {
  const positions = [...points.keys()];
  return Array.from({ length: repeat }, (_, round) =>
    (round % 2 === 0 ? positions : positions.toReversed()).map((point) => ({
      point,
      repeat: round + 1,
      seed: (seed + round) % (seedMax + 1),
    })),
  ).flat();
}

/** Returns whether the values of a point are those to which an assertion is restricted. */
export function appliesTo(
  { where = {} }: { readonly where?: Readonly<Record<string, string>> },
  variables: readonly string[],
  values: readonly string[],
): boolean {
  return Object.entries(where).every(([name, value]) => values[variables.indexOf(name)] === value);
}
