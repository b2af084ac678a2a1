// Performs one run of the capacity model, and reduces it to its answer, its measures and its cost.
import { onDemandCost, provisionedCost, storageCost, type TableClass } from "@azimuth/capacity/cost.ts";
import { runModel } from "@azimuth/simulation/capacity-model/run-model.ts";
import type { Period, Rates } from "@azimuth/simulation/capacity-model/types.ts";
import type { CapacityPoint } from "../capacity-plan/plan-capacity.ts";
import type { CapacityMeasureName, MeasureValues } from "../measures.ts";
import { sumOf } from "../run/measure-run.ts";
import type { AnyResult } from "../run/run-record.ts";
import { answerOf, type Answer } from "./answer.ts";

/** A run that ended early has no answer. */
export interface CapacityResult extends AnyResult, Partial<Answer> {
  readonly series: readonly Period[];
}

const noticeablePercent = 0.1;

export function measureModel({ input, tableClass }: CapacityPoint, seed: number): CapacityResult {
  const result = runModel({ ...input, seed });
  const { completedAt } = result;
  const endsAt = input.traffic.every(({ requests }) => requests !== undefined) ? completedAt : undefined;
  const series = result.periods.filter(({ second }) => second < (endsAt ?? Infinity));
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
    servedPerSecond: rounded(requestsOf(series, "served") / (endsAt ?? input.seconds)),
    completionMs: completedAt === undefined ? null : 1_000 * completedAt,
    partitions: table?.partitions ?? null,
    indexPartitions: indexes.length === 0 ? null : sumOf(indexes.map(({ partitions }) => partitions)),
    costDollars: rounded(sumOf(resources.map((_, position) => costOf(series, position, tableClass)))),
    storageDollars: rounded(sumOf(resources.map((resource) => storageCost(resource, tableClass)))),
  };
  if (percents.length === 0) {
    return { outcome: "none", problems: ["The run ended before its first request."], notes: [], measures, series };
  }
  const answer = answerOf(input, { ...result, periods: series });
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

/** Each started hour of provisioned capacity is charged at its highest value. */
function costOf(periods: readonly Period[], position: number, tableClass: TableClass): number {
  const states = periods.flatMap(({ second, seconds, resources }) =>
    resources.slice(position, position + 1).map((state) => ({ ...state, second, seconds })));
  if (states[0]?.provisioned === undefined) {
    return sumOf(states.map(({ consumed, seconds }) => seconds * onDemandCost(consumed, tableClass)));
  }
  return sumOf([...Map.groupBy(states, ({ second }) => Math.floor(second / 3_600)).values()].map((hour) =>
    Math.max(...hour.map(({ peakProvisioned: peak }) => (peak ? provisionedCost(peak, 1, tableClass) : 0)))));
}

export function rounded(value: number): number {
  return Number(value.toFixed(3));
}
