// Turns a file into a rate over time. Readings at points in time are joined by lines. Sums of periods, as CloudWatch
// gives them, are steps, and a period without a sum was idle.
import type { Direction } from "@azimuth/capacity/partition-meter.ts";
import type { RatePoint } from "@azimuth/simulation/capacity-model/types.ts";
import { FileProblem } from "@azimuth/transfer/file-problem.ts";
import type { RateFile } from "../capacity-file/load-fields.ts";
import { ExperimentError } from "../plan/experiment-error.ts";
import { countText, secondsText } from "./input-text.ts";
import { readMetricJson } from "./metric-json.ts";
import { consumedDirectionOf, levelMetric, partialMetric, throttleMetric, type Series } from "./rate-series.ts";
import { readRateSheet } from "./rate-sheet.ts";

export interface Rate {
  readonly points: readonly RatePoint[];
  /** Whether the points are capacity units instead of requests. */
  readonly isInUnits?: boolean | undefined;
  /** Whether these units are CloudWatch's record of what the table has served, and not a forecast. */
  readonly isConsumed?: boolean;
  /** The period by which the values were divided, if the file does not show that they are sums. */
  readonly assumedSumSeconds?: number | undefined;
  /** The period that was taken from the times, if the sums may instead be of single minutes between idle ones. */
  readonly assumedPeriodSeconds?: number | undefined;
  /** The name of the file, if it may have another statistic than Sum, such as Average or SampleCount. */
  readonly fileOfUnknownStatistic?: string | undefined;
  /** The name of the file, if CloudWatch says that it lacks data points. */
  readonly incompleteFile?: string | undefined;
  /** The name of the file's metric, if that is not a count of all requests. */
  readonly partialMetric?: string | undefined;
  /** The time of the first point in milliseconds since 1970, if the file shows it. */
  readonly startMs?: number | undefined;
  /** The length of the last step, which begins at the last row. */
  readonly stepSeconds?: number;
  /** The period of the sum, if the file has only one. */
  readonly singleSumSeconds?: number | undefined;
  /** The period over which each of the file's values is an average. */
  readonly averagedSeconds?: number;
  /** The sentences on how the file was read. */
  readonly inferred?: string;
}

/** The shortest period of DynamoDB's metrics. */
export const periodSecondsMin = 60;

export async function readRateFile(text: string, spec: RateFile, direction: Direction): Promise<Rate> {
  try {
    const choice = { column: spec.column, direction };
    const series = /^\s*\{/.test(text) ? readMetricJson(text, choice) : await readRateSheet(text, choice);
    if (throttleMetric.test(series.label) && series.rows.every(({ value }) => !value)) return idleRate(series, spec);
    checkSeries(series, spec, direction);
    return rateOf({ ...series, rows: series.rows.toSorted((one, other) => one.ms - other.ms) }, spec);
  } catch (error) {
    throw error instanceof FileProblem ? new ExperimentError(`${spec.file}: ${error.forFile}`) : error;
  }
}

function idleRate({ label, isIncomplete }: Series, { file }: RateFile): Rate {
  return {
    points: idleAt(0),
    partialMetric: partialMetric.exec(label)?.[0],
    incompleteFile: isIncomplete ? file : undefined,
    inferred: `${file} has no throttle events.`,
  };
}

function checkSeries({ rows, label, isMetric }: Series, { counts, perMs }: RateFile, direction: Direction): void {
  if (rows.every(({ value }) => !value)) throw new FileProblem("all its rates are 0");
  const consumed = consumedDirectionOf(label);
  const [level] = (consumed === undefined && levelMetric.exec(label)) || [];
  if (level !== undefined && (counts === undefined || perMs === undefined)) {
    throw new FileProblem(`${level} does not measure traffic; download ${consumedMetricOf(direction)}`);
  }
  if (consumed === undefined || counts !== undefined) return;
  if (consumed !== direction) throw new FileProblem(`it has ${consumed} units, but the load ${direction}s`);
  if (isMetric && perMs === undefined && / (Average|Minimum|Maximum)\b/.test(label)) {
    throw new FileProblem("its statistic is that of single requests; download the statistic Sum");
  }
  if (isMetric && / Sample ?Count\b/i.test(label)) {
    throw new FileProblem("its statistic counts requests, not units; download the statistic Sum");
  }
}

export function consumedMetricOf(direction: Direction): string {
  return `Consumed${direction === "read" ? "Read" : "Write"}CapacityUnits`;
}

function rateOf(series: Series, spec: RateFile): Rate {
  const { rows, label, hasDates } = series;
  const isOfTable = consumedDirectionOf(label) !== undefined;
  const isInUnits = spec.counts === undefined ? isOfTable : spec.counts === "units";
  const isMetric = series.isMetric || (isOfTable && hasDates);
  const isConsumed = isInUnits && isMetric && (isOfTable || !levelMetric.test(label));
  const hasSums = isMetric && !series.isExpression && !/\bper sec|\/\s*s(ec|econd)?\s*([)\]]|$)/i.test(label);
  const gaps = rows.slice(1).map(({ ms }, at) => ms - (rows[at]?.ms ?? 0));
  const gapMs = gaps.length === 0 ? 0 : Math.min(...gaps);
  const { perMs = hasSums ? gapMs : 1_000 } = spec;
  if (perMs === 0) throw new FileProblem('its times do not show the period of its sums; give it in "per"');
  const isRegular = hasDates || gaps.filter((gap) => gap === gapMs).length > gaps.length / 2;
  const hasSteps = gapMs > 0 && (isMetric || (spec.perMs === gapMs && isRegular));
  const valueMs = hasSums && perMs >= 1_000 * periodSecondsMin && leavesIdle(gapMs, perMs) ? perMs : gapMs;
  const readings = rows.flatMap(({ ms, value }) =>
    value === undefined ? [] : { second: ms / 1_000, perSecond: (1_000 * value) / perMs },
  );
  const peak = Math.max(...readings.map(({ perSecond }) => perSecond));
  const empty = rows.length - readings.length;
  const inferred = [
    `${spec.file} has ${isInUnits ? "capacity units" : "requests"} per ${secondsText(perMs / 1_000)}, up to ` +
      `${countText(peak)} a second ("counts" and "per" change this).`,
    hasSums && spec.perMs === undefined && "Its values are read as the statistic Sum.",
    hasSteps && `Each value lasts for ${secondsText(valueMs / 1_000)}, and a period without one is idle.`,
    !hasSteps && empty > 0 && `The rate is interpolated over ${countText(empty, "empty cell")}.`,
    isConsumed && "The table is taken to have consumed these units, which leave out any throttled requests.",
  ]
    .filter(Boolean)
    .join(" ");
  const rate = {
    isInUnits,
    isConsumed,
    inferred,
    ...(hasSums && assumptionsOf(series, spec, perMs / 1_000)),
    startMs: series.startMs,
    averagedSeconds: (hasSteps ? valueMs : perMs) / 1_000,
    incompleteFile: series.isIncomplete ? spec.file : undefined,
    partialMetric: isMetric && !isOfTable ? partialMetric.exec(label)?.[0] : undefined,
  };
  if (!hasSteps) return { ...rate, points: readings, singleSumSeconds: hasSums ? perMs / 1_000 : undefined };
  return { ...rate, points: stepsOf(readings, valueMs / 1_000), stepSeconds: valueMs / 1_000 };
}

/**
 * Moves each metric to its time among the others, and makes it idle before and after, because CloudWatch omits idle
 * periods. A whole metric that overlaps no other is taken to be from another day, and so begins with the run.
 */
export function alignedRates(read: readonly Rate[]): readonly Rate[] {
  const consumed = read.flatMap((given) => {
    const rate = withSingleStep(given);
    const { isConsumed, partialMetric: metric, startMs, stepSeconds } = rate;
    if (!isConsumed || metric !== undefined || startMs === undefined || stepSeconds === undefined) return [];
    return { given, rate, startMs, endMs: startMs + 1_000 * endOf(rate) };
  });
  const groups: { startMs: number; endMs: number; members: typeof consumed }[] = [];
  for (const file of consumed.toSorted((one, other) => one.startMs - other.startMs)) {
    const group = groups.at(-1);
    if (group === undefined || file.startMs >= group.endMs) {
      groups.push({ startMs: file.startMs, endMs: file.endMs, members: [file] });
    } else {
      group.endMs = Math.max(group.endMs, file.endMs);
      group.members.push(file);
    }
  }
  const alignedByRate = new Map<Rate, Rate>();
  for (const group of groups) {
    for (const { given, rate, startMs, endMs } of group.members) {
      const moved = startMs > group.startMs ? delayed(rate, group.startMs) : rate;
      if (endMs < group.endMs) alignedByRate.set(given, idleAfterEnd(moved));
      else if (moved !== rate) alignedByRate.set(given, moved);
    }
  }
  const rates = read.map((rate) => alignedByRate.get(rate) ?? rate);
  return rates.map((rate) => alignedPartialRate(rate, rates));
}

/** Limits the only sum of a file to its period. Without other files, that sum is a constant rate. */
function withSingleStep(rate: Rate): Rate {
  const { points, singleSumSeconds: seconds } = rate;
  if (seconds === undefined) return rate;
  return { ...rate, points: stepsOf(points, seconds), stepSeconds: seconds };
}

/** Moves a metric such as WriteThrottleEvents to its time within a whole metric, and makes it idle at other times. */
function alignedPartialRate(given: Rate, all: readonly Rate[]): Rate {
  const rate = withSingleStep(given);
  const { partialMetric: metric, startMs, stepSeconds } = rate;
  if (metric === undefined || startMs === undefined || stepSeconds === undefined) return given;
  for (const whole of all) {
    if (whole.partialMetric !== undefined || whole.startMs === undefined) continue;
    const offset = (startMs - whole.startMs) / 1_000;
    if (offset < 0 || offset >= endOf(whole)) continue;
    return idleAfterEnd(delayed(rate, whole.startMs));
  }
  return given;
}

/** Makes a rate begin at an earlier time, from which it is idle until its own start. */
function delayed(rate: Rate, startMs: number): Rate {
  const offset = (rate.startMs! - startMs) / 1_000;
  const moved = rate.points.map(({ second, perSecond }) => ({ second: second + offset, perSecond }));
  return { ...rate, startMs, points: [...idleAt(0, offset), ...moved] };
}

function idleAfterEnd(rate: Rate): Rate {
  return { ...rate, points: [...rate.points, ...idleAt(endOf(rate), endOf(rate))] };
}

function idleAt(...seconds: readonly number[]): readonly RatePoint[] {
  return seconds.map((second) => ({ second, perSecond: 0 }));
}

function endOf({ points }: Rate): number {
  return points.at(-1)?.second ?? 0;
}

/** Times that are only a little irregular leave no idle period. */
function leavesIdle(gap: number, period: number): boolean {
  return gap >= 1.5 * period;
}

/** Returns what neither the file nor the load shows about a series that is read as sums. */
function assumptionsOf(series: Series, spec: RateFile, periodSeconds: number): Omit<Rate, "points"> {
  const namesSum = series.namesSum || spec.statistic === "Sum" || /\bSum\b/i.test(series.label);
  const ofStatistic = !namesSum && periodSeconds > 1 ? { fileOfUnknownStatistic: spec.file } : {};
  if (spec.perMs !== undefined) return ofStatistic;
  const mayBePerSecond = !namesSum && (!series.isMetric || series.mayBeExpression);
  if (mayBePerSecond) return { ...ofStatistic, assumedSumSeconds: periodSeconds };
  if (leavesIdle(periodSeconds, periodSecondsMin)) return { ...ofStatistic, assumedPeriodSeconds: periodSeconds };
  return ofStatistic;
}

/** Returns two points for each step: its start and its end. */
function stepsOf(readings: readonly RatePoint[], stepSeconds: number): readonly RatePoint[] {
  return readings.flatMap(({ second, perSecond }, at) => {
    const next = readings[at + 1]?.second ?? second + stepSeconds;
    const end = leavesIdle(next - second, stepSeconds) ? second + stepSeconds : next;
    const idle =
      end === next
        ? []
        : [
            { second: end, perSecond: 0 },
            { second: next, perSecond: 0 },
          ];
    return [{ second, perSecond }, { second: end, perSecond }, ...idle];
  });
}

/** Ends each step after so many seconds, and leaves the rest of it idle. */
export function shortenedSteps(steps: readonly RatePoint[], seconds: number): readonly RatePoint[] {
  return steps.flatMap(({ second, perSecond }, at) => {
    const isEnd = at % 2 === 1;
    if (isEnd || perSecond === 0) return { second, perSecond: 0 };
    return [
      { second, perSecond },
      { second: second + seconds, perSecond },
      { second: second + seconds, perSecond: 0 },
    ];
  });
}
