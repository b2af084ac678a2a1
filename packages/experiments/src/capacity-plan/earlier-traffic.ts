// Decides which loads the table has already had, so that its run begins in their steady state.
import { directionOf, Source } from "@azimuth/simulation/capacity-model/source.ts";
import { sumOf } from "../run/measure-run.ts";
import { contentsOf } from "./model-table.ts";
import type { PlannedLoad, TablePlan } from "./model-traffic.ts";
import type { Reading } from "./readings.ts";

export interface EarlierTraffic {
  /** The previous peak of each load, which is 0 for a new one. */
  readonly assumed: Reading;
  /** The opposite assumption, if nothing settles which is true. */
  readonly other?: Reading;
}

/** A table with less than the items of this many seconds of its puts has not had them for long. */
const filledSecondsMin = 600;

export function earlierTrafficOf(loads: readonly PlannedLoad[], plan: TablePlan): EarlierTraffic {
  const { point: { table: spec }, table: { bytes = 0, itemBytes, autoScaling = {} } } = plan;
  const reading = (isOld: (load: PlannedLoad) => boolean): Reading =>
    ({ traffic: loads.map((load) => ({ previousPeak: isOld(load) ? previousPeakOf(load) : 0 })) });
  const { isExisting } = spec;
  if (isExisting !== undefined) return { assumed: reading(() => isExisting) };
  const mayBeOld = (load: PlannedLoad): boolean => load.isConsumed || isWithinKnownPeak(load, loads, plan);
  const [asNew, asOld] = [reading(({ isConsumed }) => isConsumed), reading(mayBeOld)];
  if (!loads.some((load) => !load.isConsumed && mayBeOld(load) && previousPeakOf(load) > 0)) return { assumed: asNew };
  const puts = sumOf(loads.filter(({ traffic }) => traffic.operation === "put").map(firstRateOf));
  if (bytes > filledSecondsMin * puts * itemBytes) return { assumed: asOld, other: asNew };
  const mayExist = bytes > 0 || (spec.file ?? spec.sample) !== undefined || Object.keys(autoScaling).length > 0;
  return { assumed: asNew, ...(mayExist && { other: asOld }) };
}

/** A table has served all of its consumed units, but not what `scale` adds to them. A bulk load is always new. */
function previousPeakOf(load: PlannedLoad): number {
  const { traffic: { rate, requests }, spec: { scale }, isConsumed } = load;
  if (requests !== undefined) return 0;
  const recorded = isConsumed ? rate : [];
  return recorded.reduce((peak, { perSecond }) => Math.max(peak, perSecond / Math.max(1, scale)), firstRateOf(load));
}

function firstRateOf({ traffic }: PlannedLoad): number {
  return traffic.rate[0]?.perSecond ?? 0;
}

/** The warm throughput that DescribeTable reports is at least the table's previous peak. */
function isWithinKnownPeak(load: PlannedLoad, loads: readonly PlannedLoad[], plan: TablePlan): boolean {
  const { point, design, table } = plan;
  const direction = directionOf(load.traffic);
  const reported = contentsOf(design, "") && design.warmThroughput?.[`${direction}Units`];
  const peak = point.table.peak[`${direction}Units`] ?? (reported || Infinity);
  const units = loads.filter(({ traffic }) => directionOf(traffic) === direction).map((each) =>
    firstRateOf(each) * (new Source(each.traffic, { table, attributes: {} }).unitsByResource.get(table) ?? 0));
  return sumOf(units) <= peak;
}
