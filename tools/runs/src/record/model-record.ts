// The record of a run of the capacity model, which has rates where a cluster has requests.
import type { storageCost, TableClass, Units } from "@azimuth/capacity/cost.ts";
import { sumOf } from "../measures/arithmetic.ts";

export interface ModelRecord {
  readonly periods: readonly ModelPeriod[];
  /** The periods of the most unfavourable reading of the file. */
  readonly worstPeriods: readonly ModelPeriod[];
  readonly seconds: number;
  /** The second at which every load with a total had ended: Infinity if one never did, and undefined without one. */
  readonly completedAt: number | undefined;
  readonly tableClass: TableClass;
  readonly regions: number;
}

export interface ModelPeriod {
  readonly second: number;
  readonly seconds: number;
  readonly read: Rates;
  readonly write: Rates;
  /** The table, and then its global indexes. */
  readonly resources: readonly Resource[];
}

type Rates = Readonly<Record<"offered" | "served" | "throttled", number>>;

type Resource = Parameters<typeof storageCost>[0] & {
  readonly partitions: number;
  readonly consumed: Units;
  readonly provisioned?: Units | undefined;
  readonly peakProvisioned?: Units | undefined;
};

type Directions = readonly ("read" | "write")[];

/** A smaller value is an error of floating-point arithmetic. */
const noiseMax = 1e-9;

export function throttledPercentOf(periods: readonly ModelPeriod[], directions?: Directions): number | null {
  const offered = requestsOf(periods, "offered", directions);
  return offered === 0 ? null : rounded((100 * requestsOf(periods, "throttled", directions)) / offered);
}

export function requestsOf(
  periods: readonly ModelPeriod[],
  member: keyof Rates,
  directions: Directions = ["read", "write"],
): number {
  return sumOf(periods.flatMap((period) => directions.map((each) => period[each][member] * period.seconds)));
}

/** A small share keeps one digit, so that a few throttled requests among millions exceed a limit of 0%. */
export function rounded(value: number): number {
  return Number(value.toFixed(3)) || (value < noiseMax ? 0 : Number(value.toPrecision(1)));
}
