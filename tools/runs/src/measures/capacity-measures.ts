// The measures of `model: capacity`, in the order of its CSV file. Clusters have three of them too.
import { onDemandCost, provisionedCost, storageCost, type Units } from "@azimuth/capacity/cost.ts";
import { throttledPercentOf, type ModelPeriod, type ModelRecord } from "../record/model-record.ts";
import { maxOf, sumOf } from "./arithmetic.ts";
import { clusterMeasures } from "./cluster-measures.ts";
import { defineMeasure } from "./measure.ts";
import { requestMeasures } from "./request-measures.ts";

const noticeablePercent = 0.1;

export const capacityMeasures = {
  throttledPercent: requestMeasures.throttledPercent,
  readThrottledPercent: defineMeasure({
    label: "reads throttled",
    unit: "percent",
    period: "run",
    needs: [],
    meaning: "the share of reads that were throttled",
    ofModel: ({ periods }) => throttledPercentOf(periods, ["read"]),
  }),
  writeThrottledPercent: defineMeasure({
    label: "writes throttled",
    unit: "percent",
    period: "run",
    needs: [],
    meaning: "the share of writes that were throttled",
    ofModel: ({ periods }) => throttledPercentOf(periods, ["write"]),
  }),
  worstThrottledPercent: defineMeasure({
    label: "throttled in the worst interval",
    unit: "percent",
    period: "run",
    needs: [],
    meaning: "the throttled share in the worst interval",
    ofModel: ({ periods }) => maxOf(percentsOf(periods)),
  }),
  finalThrottledPercent: defineMeasure({
    label: "throttled at the end",
    unit: "percent",
    period: "end",
    needs: [],
    meaning: "the throttled share in the last interval with requests",
    ofModel: ({ periods }) => percentsOf(periods).at(-1) ?? null,
  }),
  throttledMs: defineMeasure({
    label: "time with throttling",
    unit: "ms",
    period: "run",
    needs: [],
    meaning: "the length of all intervals with at least 0.1% throttled",
    ofModel({ periods }) {
      const throttling = periods.filter((period) => (throttledPercentOf([period]) ?? 0) >= noticeablePercent);
      return percentsOf(periods).length === 0 ? null : 1_000 * sumOf(throttling.map(({ seconds }) => seconds));
    },
  }),
  servedPerSecond: requestMeasures.servedPerSecond,
  completionMs: defineMeasure({
    label: "time to complete",
    unit: "ms",
    period: "run",
    needs: [],
    meaning: "the time until every load with a total had ended",
    ofModel: ({ completedAt }) => (completedAt === undefined ? null : 1_000 * completedAt),
  }),
  partitions: clusterMeasures.partitions,
  indexPartitions: defineMeasure({
    label: "index partitions",
    unit: "number",
    period: "end",
    needs: [],
    meaning: "the number of partitions of all global indexes at the end",
    ofModel(record) {
      const indexes = resourcesOf(record).slice(1);
      return indexes.length === 0 ? null : sumOf(indexes.map(({ partitions }) => partitions));
    },
    growsWithLoad: true,
  }),
  costDollars: defineMeasure({
    label: "cost",
    unit: "dollars",
    period: "run",
    needs: [],
    meaning: "the price of the run's served requests or provisioned capacity",
    ofModel: (record) => sumOf(resourcesOf(record).map((_, position) => costOf(record.periods, position, record))),
    growsWithLoad: true,
  }),
  storageDollars: defineMeasure({
    label: "storage per month",
    unit: "dollars",
    period: "end",
    needs: [],
    meaning: "the monthly price of the table and its indexes at the end",
    ofModel: (record) =>
      record.regions * sumOf(resourcesOf(record).map((resource) => storageCost(resource, record.tableClass))),
    growsWithLoad: true,
  }),
  possibleThrottledPercent: defineMeasure({
    label: "throttled if unfavourable",
    unit: "percent",
    period: "run",
    needs: [],
    meaning: "the throttled share in the most unfavourable reading",
    ofModel: ({ worstPeriods }) => throttledPercentOf(worstPeriods),
  }),
};

/** Returns the throttled share of each period with requests. */
function percentsOf(periods: readonly ModelPeriod[]): readonly number[] {
  return periods.flatMap((period) => throttledPercentOf([period]) ?? []);
}

function resourcesOf({ periods }: ModelRecord): ModelPeriod["resources"] {
  return periods.at(-1)?.resources ?? [];
}

/** Each started hour of provisioned capacity is charged at its highest value, and a write in each region. */
function costOf(periods: readonly ModelPeriod[], position: number, { tableClass, regions }: ModelRecord): number {
  const billed = ({ readUnits, writeUnits }: Units): Units => ({ readUnits, writeUnits: regions * writeUnits });
  const states = periods.flatMap(({ second, seconds, resources }) =>
    resources.slice(position, position + 1).map((state) => ({ ...state, second, seconds })),
  );
  if (states[0]?.provisioned === undefined) {
    return sumOf(states.map(({ consumed, seconds }) => seconds * onDemandCost(billed(consumed), tableClass)));
  }
  return sumOf(
    [...Map.groupBy(states, ({ second }) => Math.floor(second / 3_600)).values()].map((hour) =>
      Math.max(...hour.map(({ peakProvisioned: peak }) => (peak ? provisionedCost(billed(peak), 1, tableClass) : 0))),
    ),
  );
}
