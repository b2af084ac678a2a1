// Computes the range of a measure over repeated runs, and decides whether one range lies clearly below another.
//
// That two ranges do not overlap is little evidence by itself: for identical variants with three runs each, it happens
// to one measure in ten. So the gap between them must also be wide in relation to the ranges, the more so the fewer
// runs there are, and large enough to matter.

export interface Range {
  readonly runs: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  /** Whether a run ended before the value was reached, so that the true one is higher. */
  readonly isLowerBound: boolean;
}

export interface Gap {
  /** The smallest gap between two ranges that counts as a difference, in the measure's unit. */
  readonly gapMin: number;
  /** The same as a share of the value. */
  readonly gapShareMin: number;
}

/** The number of runs that a variant needs to win or to lose. */
export const runsMin = 3;

/** Returns null without values. */
export function rangeOf(values: readonly number[], isLowerBound = false): Range | null {
  if (values.length === 0) return null;
  const sorted = values.toSorted((one, other) => one - other);
  const at = (position: number): number => sorted.at(position) as number;
  const middle = (sorted.length - 1) / 2;
  const median = (at(Math.floor(middle)) + at(Math.ceil(middle))) / 2;
  return { runs: sorted.length, min: at(0), median, max: at(-1), isLowerBound };
}

export function isClearlyBelow({ gapMin, gapShareMin }: Gap, lower: Range | null, higher: Range | null): boolean {
  if (lower === null || higher === null || lower.isLowerBound) return false;
  const runs = Math.min(lower.runs, higher.runs);
  if (runs < runsMin) return false;
  const width = (lower.max - lower.min + higher.max - higher.min) / 2;
  return higher.min - lower.max >= Math.max(gapMin, gapShareMin * lower.max, (1.5 * width) / (runs - 2));
}
