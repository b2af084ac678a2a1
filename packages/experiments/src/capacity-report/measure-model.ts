// Performs one run of the capacity model, and reduces it to its answer, its measures and its cost.
import { onDemandCost, provisionedCost, storageCost, type Units } from "@azimuth/capacity/cost.ts";
import type { Period, Rates } from "@azimuth/simulation/capacity-model/types.ts";
import type { CapacityPoint } from "../capacity-plan/plan-capacity.ts";
import type { CapacityMeasureName, MeasureValues } from "../measures.ts";
import { sumOf } from "../run/measure-run.ts";
import type { AnyResult } from "../run/run-record.ts";
import { answerPoint, type ConditionalAnswer } from "./conditional-answer.ts";

/** A run that ended early has no answer. */
export interface CapacityResult extends AnyResult, Partial<ConditionalAnswer> {
  readonly series: readonly Period[];
}

const noticeablePercent = 0.1;

export function measureModel(point: CapacityPoint, seed: number): CapacityResult {
  const { tableClass, regions } = point;
  const { run, worst, answer } = answerPoint(point, seed);
  const { periods: series, completedAt } = run;
  const percents = series.flatMap((period) => throttledPercentOf([period]) ?? []);
  const throttling = series.filter((period) => (throttledPercentOf([period]) ?? 0) >= noticeablePercent);
  const resources = series.at(-1)?.resources ?? [];
  const [table, ...indexes] = resources;
  const measures: MeasureValues<CapacityMeasureName> = {
    throttledPercent: throttledPercentOf(series),
    readThrottledPercent: throttledPercentOf(series, ["read"]),
    writeThrottledPercent: throttledPercentOf(series, ["write"]),
    worstThrottledPercent: percents.length === 0 ? null : Math.max(...percents),
    finalThrottledPercent: percents.at(-1) ?? null,
    throttledMs: percents.length === 0 ? null : 1_000 * sumOf(throttling.map(({ seconds }) => seconds)),
    servedPerSecond: rounded(requestsOf(series, "served") / run.seconds),
    completionMs: completedAt === undefined ? null : 1_000 * completedAt,
    partitions: table?.partitions ?? null,
    indexPartitions: indexes.length === 0 ? null : sumOf(indexes.map(({ partitions }) => partitions)),
    costDollars: rounded(sumOf(resources.map((_, position) => costOf(series, position, point)))),
    storageDollars: rounded(regions * sumOf(resources.map((resource) => storageCost(resource, tableClass)))),
    possibleThrottledPercent: throttledPercentOf(worst.periods),
  };
  if (percents.length === 0) {
    return { outcome: "none", problems: ["The run ended before its first request."], notes: [], measures, series };
  }
  return { outcome: "passed", problems: [], notes: [], ...answer, measures, series };
}

type Directions = readonly ("read" | "write")[];

export function throttledPercentOf(periods: readonly Period[], directions?: Directions): number | null {
  const offered = requestsOf(periods, "offered", directions);
  return offered === 0 ? null : rounded((100 * requestsOf(periods, "throttled", directions)) / offered);
}

function requestsOf(periods: readonly Period[], member: keyof Rates, directions: Directions = ["read", "write"]) {
  return sumOf(periods.flatMap((period) => directions.map((each) => period[each][member] * period.seconds)));
}

/** Each started hour of provisioned capacity is charged at its highest value, and a write in each region. */
function costOf(periods: readonly Period[], position: number, { tableClass, regions }: CapacityPoint): number {
  const billed = ({ readUnits, writeUnits }: Units): Units => ({ readUnits, writeUnits: regions * writeUnits });
  const states = periods.flatMap(({ second, seconds, resources }) =>
    resources.slice(position, position + 1).map((state) => ({ ...state, second, seconds })));
  if (states[0]?.provisioned === undefined) {
    return sumOf(states.map(({ consumed, seconds }) => seconds * onDemandCost(billed(consumed), tableClass)));
  }
  return sumOf([...Map.groupBy(states, ({ second }) => Math.floor(second / 3_600)).values()].map((hour) =>
    Math.max(...hour.map(({ peakProvisioned: peak }) => (peak ? provisionedCost(billed(peak), 1, tableClass) : 0)))));
}

export function rounded(value: number): number {
  return Number(value.toFixed(3));
}
