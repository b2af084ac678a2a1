// The one rule by which two points of a sweep differ, for the answer of a report and for the winner of a comparison:
// the gap must be large enough to matter, and too large for chance.
//
// Each pair gets a t-test, with Bonferroni's correction for the number of pairs. A few runs can agree by accident, so
// the variance of a pair counts as at least that of all points. With enough runs, ranges that do not overlap suffice by
// themselves. The points share their seeds, so with enough of those a paired test also counts, which finds a difference
// that is smaller than that between seeds.
import { measureOf, type MeasureName } from "../measures/all-measures.ts";
import { meanOf, setCountOf, sumOf } from "../measures/arithmetic.ts";
import type { Unit } from "../measures/units.ts";
import { shareInterval, squaredDeviationsOf, studentTail } from "./intervals.ts";
import { rangeOf } from "./ranges.ts";

/** The runs of one point that have a value. */
export interface Sample {
  readonly runs: readonly { readonly seed: number; readonly value: number }[];
  /** Whether a run ended before its value was reached, so that the true one is higher. */
  readonly isLowerBound: boolean;
}

type Values = readonly number[];

/** The number of runs that a point needs to differ from another. */
export const runsMin = 3;
/** The differences of fewer seeds too often agree by accident. */
const pairsMin = 5;
/** It is far below 5% because measures are rarely distributed normally, and a report compares several. */
const significanceLevel = 0.01;
/** A time that never ended counts as this multiple of the longest that did. */
const neverFactor = 10;

/** The smallest gap that matters, as a share of the lower value. */
const gapShareByUnit: Readonly<Record<Unit, number>> = {
  ms: 0.1,
  percent: 0.1,
  bytes: 0.1,
  dollars: 0.1,
  number: 0.03,
};

/** The smallest gaps of the measures of an application, in their units. Its machine has other work too. */
const gapByMeasure: Partial<Record<MeasureName, number>> = {
  userFailedPercent: 0.5,
  lostRequests: 1,
  userP50Ms: 10,
  userP99Ms: 100,
  userOutageMs: 500,
  userRecoveryMs: 500,
  completedCalls: 10,
  failedPercent: 0.5,
  callP50Ms: 10,
  callP99Ms: 100,
  outageMs: 500,
  callRecoveryMs: 500,
  findings: 1,
  failedChecks: 1,
  amplification: 0.1,
  readUnits: 10,
  writeUnits: 10,
};

/**
 * The runs of two nights do not alternate, so a change of the machine looks like a difference in every test. A job also
 * compares many drills. Its gaps are therefore wider: this share of the lower value, and these absolute ones.
 */
const wideGapShare = 0.5;
const wideGapByMeasure: Partial<Record<MeasureName, number>> = {
  userFailedPercent: 1,
  failedPercent: 1,
  // A failover that only some runs have takes about a second.
  userOutageMs: 1_500,
  userRecoveryMs: 1_500,
  outageMs: 1_500,
  callRecoveryMs: 1_500,
};

/** Returns a function that tells whether one of the samples lies clearly below another. */
export function differenceTest(
  name: MeasureName,
  samples: readonly Sample[],
): (lower: Sample, higher: Sample) => boolean {
  const { isShareOfRuns } = measureOf(name);
  const points = samples.map(valuesOf).filter(({ length }) => length > 0);
  const scale = scaleOf(points.flat(), name);
  const degrees = degreesOf(points);
  const commonVariance = varianceOf(points.map((values) => values.map(scale)));
  return (lowerSample, higherSample) => {
    const [lower, higher] = [valuesOf(lowerSample), valuesOf(higherSample)];
    if (Math.min(lower.length, higher.length) < runsMin) return false;
    if (!isNotablyBelow(name, lowerSample, higherSample)) return false;
    if (isShareOfRuns && intervalOf(lower).high >= intervalOf(higher).low) return false;
    const gaps = pairsOf(lowerSample, higherSample).map(([low, high]) => scale(high) - scale(low));
    const isPaired = gaps.length >= pairsMin;
    const level = significanceLevel / Math.max(1, setCountOf(points.length, 2)) / (isPaired ? 2 : 1);
    if (isPaired && pairedChance(gaps) < level) return true;
    const areApart = Math.max(...lower) < Math.min(...higher);
    if (areApart && 2 / setCountOf(lower.length + higher.length, lower.length) < level) return true;
    const [low, high] = [lower.map(scale), higher.map(scale)];
    const gap = (meanOf(high) ?? 0) - (meanOf(low) ?? 0);
    const variance = Math.max(commonVariance, varianceOf([low, high]));
    const t = gap / Math.sqrt(variance / low.length + variance / high.length);
    return gap > 0 && studentTail({ t, degrees }) < level;
  };
}

/** Returns whether the gap between the central values is large enough to matter. It may still be chance. */
export function isNotablyBelow(name: MeasureName, lower: Sample, higher: Sample): boolean {
  const { unit } = measureOf(name);
  const [low, high] = [centreOf(name, lower), centreOf(name, higher)];
  if (lower.isLowerBound || typeof low !== "number" || typeof high !== "number" || low >= high) return false;
  const gapMin = gapByMeasure[name];
  if (gapMin !== undefined) return high - low >= Math.max(gapMin, (unit === "ms" ? 0.25 : 0.1) * low);
  // An availability of 99.9% has a tenth of the failures of 99%.
  const base = unit === "percent" && high <= 100 ? Math.min(low, 100 - high) : low;
  return high - low >= gapShareByUnit[unit] * base;
}

/** Returns whether the gap is large enough to matter between samples that were taken at different times. */
export function isWidelyBelow(name: MeasureName, lower: Sample, higher: Sample): boolean {
  const [low, high] = [centreOf(name, lower) ?? 0, centreOf(name, higher) ?? 0];
  return isNotablyBelow(name, lower, higher) && high - low >= Math.max(wideGapByMeasure[name] ?? 0, wideGapShare * low);
}

/** Returns whether the runs suggest a notable difference: they do not overlap, or enough seeds all agree. */
export function seemsBelow(name: MeasureName, lower: Sample, higher: Sample): boolean {
  const pairs = pairsOf(lower, higher);
  return (
    isNotablyBelow(name, lower, higher) &&
    (Math.max(...valuesOf(lower)) <= Math.min(...valuesOf(higher)) ||
      (pairs.length >= pairsMin && pairs.every(([low, high]) => low < high)))
  );
}

function centreOf(name: MeasureName, sample: Sample): number | null | undefined {
  return measureOf(name).usesMean ? meanOf(valuesOf(sample)) : rangeOf(valuesOf(sample))?.median;
}

function valuesOf({ runs }: Sample): Values {
  return runs.map(({ value }) => value);
}

function intervalOf(values: Values): ReturnType<typeof shareInterval> {
  return shareInterval({ hits: values.filter((value) => value > 0).length, runs: values.length });
}

/** Saved reports can share a seed, which then pairs only one of them. */
function pairsOf(one: Sample, other: Sample): readonly (readonly [number, number])[] {
  const bySeed = ({ runs }: Sample): ReadonlyMap<number, number> => new Map(runs.map((run) => [run.seed, run.value]));
  const others = bySeed(other);
  return [...bySeed(one)]
    .filter(([seed]) => others.has(seed))
    .map(([seed, value]) => [value, others.get(seed) as number]);
}

/** Returns the p-value of a positive mean, by the t-test or, if all gaps are positive, the sign test. */
function pairedChance(gaps: Values): number {
  const mean = meanOf(gaps) ?? 0;
  if (mean <= 0) return 1;
  const ofSigns = gaps.every((gap) => gap > 0) ? 2 / 2 ** gaps.length : 1;
  // Equal gaps have no variance.
  if (new Set(gaps).size === 1) return ofSigns;
  const t = mean / Math.sqrt(varianceOf([gaps]) / gaps.length);
  return Math.min(ofSigns, studentTail({ t, degrees: gaps.length - 1 }));
}

/**
 * Times, sizes and counts scatter in proportion to their values, so their logarithms are compared. A share of failures
 * scatters less near 0 and 100%, which the arcsine of its square root evens out.
 */
function scaleOf(values: Values, name: MeasureName): (value: number) => number {
  if (name === "failedPercent" || name === "userFailedPercent") return (value) => Math.asin(Math.sqrt(value / 100));
  if (measureOf(name).unit === "percent") return (value) => value;
  const most = Math.max(0, ...values.filter(Number.isFinite)) || 1;
  const offset = values.includes(0) ? most / 10 : 0;
  return (value) => Math.log(Math.min(value, neverFactor * most) + offset);
}

function varianceOf(points: readonly Values[]): number {
  return sumOf(points.map(squaredDeviationsOf)) / degreesOf(points);
}

function degreesOf(points: readonly Values[]): number {
  return sumOf(points.map(({ length }) => length - 1));
}
