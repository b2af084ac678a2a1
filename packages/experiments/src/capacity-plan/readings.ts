// A reading is one way to fill in what an experiment leaves unknown. It is plain data, and holds only its differences
// from the model's input.
import type { ScaledUnits } from "@azimuth/harness/tables/capacity-facts.ts";
import { dynamoDbLimits } from "@azimuth/simulation/capacity-model/limits.ts";
import type { ModelInput, ModelResource, Traffic } from "@azimuth/simulation/capacity-model/types.ts";

export interface Reading {
  /** The changes to the input's traffic, by position. */
  readonly traffic?: readonly TrafficChange[];
  /** The provisioned units that are as high as the quota allows. */
  readonly unlimited?: readonly ScaledUnits[];
  readonly limits?: ModelInput["limits"];
}

export type TrafficChange = Partial<
  Pick<Traffic, "attributes" | "indexShares" | "indexWrites" | "previousPeak" | "rate" | "readUnits" | "writeUnits">
>;

/** Something on which throttling may depend. */
export interface Condition {
  /** The clause that follows "if". */
  readonly clause: string;
  /** The field of the experiment that settles it. */
  readonly field: string;
}

/** A reading in which one table or index has all that could make it throttle. */
export interface UnfavourableReading extends Reading {
  /** The limit of one partition key, as in "1,000 writes/s for one `status`". */
  readonly limit: string;
  /** The conditions under which a partition key gets the requests, which `limit` can stand for. */
  readonly hotKeys: readonly Condition[];
  readonly conditions: readonly Condition[];
}

/** A reading in which one assumption of the input is false. Its condition is the side that throttles more. */
export type Alternative = Reading & Condition;

export function withReading<Input extends ModelInput>(input: Input, reading: Reading): Input {
  const limits = { ...dynamoDbLimits, ...input.limits, ...reading.limits };
  const raised = <Settings extends ModelResource>(settings: Settings, name: string): Settings => {
    const units = (reading.unlimited ?? []).filter(({ owner }) => owner === name)
      .map(({ direction }) => [`${direction}Units`, limits.tableQuota] as const);
    if (units.length === 0) return settings;
    return { ...settings, throughput: { ...settings.throughput, ...Object.fromEntries(units) } };
  };
  const table = { ...raised(input.table, ""), indexes: input.table.indexes?.map((index) => raised(index, index.name)) };
  return { ...input, table, limits, traffic: input.traffic.map((load, at) => withChange(load, reading.traffic?.[at])) };
}

export function withChange(traffic: Traffic, change: TrafficChange = {}): Traffic {
  const { attributes, indexShares, indexWrites, writeUnits } = change;
  return {
    ...traffic, ...change,
    ...(attributes && { attributes: { ...traffic.attributes, ...attributes } }),
    ...(indexShares && { indexShares: { ...traffic.indexShares, ...indexShares } }),
    ...(indexWrites && { indexWrites: { ...traffic.indexWrites, ...indexWrites } }),
    ...(writeUnits && { writeUnits: { ...traffic.writeUnits, ...writeUnits } }),
  };
}
