// Turns a file into a rate over time. Readings at points in time are joined by lines. Sums of periods, as CloudWatch
// gives them, are steps, and a period without a sum was idle.
import type { Direction } from "@azimuth/capacity/partition-meter.ts";
import type { RatePoint } from "@azimuth/simulation/capacity-model/types.ts";
import { FileProblem } from "@azimuth/transfer/file-problem.ts";
import type { RateFile } from "../capacity-file/load-fields.ts";
import { ExperimentError } from "../plan/experiment-error.ts";
import { countText, secondsText } from "./input-text.ts";
import { readMetricJson } from "./metric-json.ts";
import { consumedDirectionOf, type Series } from "./rate-series.ts";
import { readRateSheet } from "./rate-sheet.ts";

export interface Rate {
  readonly points: readonly RatePoint[];
  /** Whether the points are capacity units instead of requests. */
  readonly isInUnits?: boolean | undefined;
  /** Whether these units are CloudWatch's record of what the table has served, and not a forecast. */
  readonly isConsumed?: boolean;
  /** The period by which the values were divided, if the file does not show that they are sums. */
  readonly assumedSumSeconds?: number | undefined;
  /** The length of the last step, which begins at the last row. */
  readonly stepSeconds?: number;
  /** The sentences on how the file was read. */
  readonly inferred?: string;
}

export async function readRateFile(text: string, spec: RateFile, direction: Direction): Promise<Rate> {
  try {
    const choice = { column: spec.column, direction };
    const series = /^\s*\{/.test(text) ? readMetricJson(text, choice) : await readRateSheet(text, choice);
    checkSeries(series, spec, direction);
    return rateOf({ ...series, rows: series.rows.toSorted((one, other) => one.ms - other.ms) }, spec);
  } catch (error) {
    throw error instanceof FileProblem ? new ExperimentError(`${spec.file}: ${error.forFile}`) : error;
  }
}

function checkSeries({ rows, label, isMetric }: Series, { counts, perMs }: RateFile, direction: Direction): void {
  if (rows.every(({ value }) => !value)) throw new FileProblem("all its rates are 0");
  const consumed = consumedDirectionOf(label);
  if (consumed === undefined || counts !== undefined) return;
  if (consumed !== direction) throw new FileProblem(`it has ${consumed} units, but the load ${direction}s`);
  if (isMetric && perMs === undefined && / (Average|Minimum|Maximum)\b/.test(label)) {
    throw new FileProblem("its statistic is that of single requests; download the statistic Sum");
  }
}

function rateOf(series: Series, spec: RateFile): Rate {
  const { rows, label, hasDates } = series;
  const isOfTable = consumedDirectionOf(label) !== undefined;
  const isInUnits = spec.counts === undefined ? isOfTable : spec.counts === "units";
  const isMetric = series.isMetric || (isOfTable && hasDates);
  const isConsumed = isInUnits && isMetric;
  const hasSums = isMetric && !series.isExpression && !/\bper sec|\/\s*s(ec|econd)?\s*([)\]]|$)/i.test(label);
  const gaps = rows.slice(1).map(({ ms }, at) => ms - (rows[at]?.ms ?? 0));
  const gapMs = gaps.length === 0 ? 0 : Math.min(...gaps);
  const { perMs = hasSums ? gapMs : 1_000 } = spec;
  if (perMs === 0) throw new FileProblem('its times do not show the period of its sums; give it in "per"');
  const isRegular = hasDates || gaps.filter((gap) => gap === gapMs).length > gaps.length / 2;
  const hasSteps = gapMs > 0 && (isMetric || (spec.perMs === gapMs && isRegular));
  const readings = rows.flatMap(({ ms, value }) =>
    (value === undefined ? [] : { second: ms / 1_000, perSecond: (1_000 * value) / perMs }));
  const peak = Math.max(...readings.map(({ perSecond }) => perSecond));
  const empty = rows.length - readings.length;
  const inferred = [
    `${spec.file} has ${isInUnits ? "capacity units" : "requests"} per ${secondsText(perMs / 1_000)}, up to ` +
      `${countText(peak)} a second ("counts" and "per" change this).`,
    hasSums && spec.perMs === undefined && "Its values are read as the statistic Sum.",
    hasSteps && `Each value lasts for ${secondsText(gapMs / 1_000)}, and a period without one is idle.`,
    !hasSteps && empty > 0 && `The rate is interpolated over ${countText(empty, "empty cell")}.`,
    isConsumed && "The table is taken to have consumed these units, which leave out any throttled requests.",
  ].filter(Boolean).join(" ");
  const showsSums = (series.isMetric && !series.mayBeExpression) || /\bSum\b/i.test(label);
  const assumedSumSeconds = hasSums && !showsSums && spec.perMs === undefined ? perMs / 1_000 : undefined;
  const rate = { points: readings, isInUnits, isConsumed, assumedSumSeconds, inferred };
  return hasSteps ? { ...rate, points: stepsOf(readings, gapMs / 1_000), stepSeconds: gapMs / 1_000 } : rate;
}

function stepsOf(readings: readonly RatePoint[], stepSeconds: number): readonly RatePoint[] {
  return readings.flatMap(({ second, perSecond }, at) => {
    const next = readings[at + 1]?.second ?? second + stepSeconds;
    // Times that are only a little irregular leave no idle period.
    const end = next - second < 1.5 * stepSeconds ? next : second + stepSeconds;
    const idle = end === next ? [] : [{ second: end, perSecond: 0 }, { second: next, perSecond: 0 }];
    return [{ second, perSecond }, { second: end, perSecond }, ...idle];
  });
}
