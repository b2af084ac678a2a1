// The limits of a table and of each of its global indexes, which hold for all its partitions together: what was
// provisioned, or for an on-demand table its own maximum, up to the account's quota. A table with provisioned capacity
// keeps up to five minutes of unused capacity (developer guide, "Burst capacity").
//
// Writes reach an index through a buffer, and its table is throttled only when that is full. A buffer that drains at
// the index's rate admits the same writes as a larger token bucket, so it is added to the bucket's size.
import type { IndexDefinition, TableDefinition, Throughput } from "@azimuth/model/table.ts";
import { dynamoDbRules, type CapacityRules } from "./capacity-rules.ts";
import type { Direction } from "./partition-meter.ts";
import type { CapacityLimit } from "./throttling.ts";

export interface TableLimit {
  readonly kind: Exclude<CapacityLimit, "KeyRangeThroughput">;
  readonly unitsPerSecond: number;
  /** The size of the token bucket: the unused units that are kept. */
  readonly savedUnits: number;
}

type Capacity = "throughput" | "onDemandMaximum";

export interface LimitedTable extends Pick<TableDefinition, "tableId" | "billingMode" | Capacity> {
  readonly indexes?: readonly Pick<IndexDefinition, "indexId" | "kind" | "vector" | Capacity>[] | undefined;
}

/** Returns the limit of `owner`, which is the id of the table or of a global index. */
export function tableLimit(
  table: LimitedTable,
  owner: number,
  direction: Direction,
  rules: CapacityRules = dynamoDbRules,
): TableLimit {
  const limited = table.indexes?.find(({ indexId }) => indexId === owner) ?? table;
  const unitsIn = (units: Partial<Throughput> | undefined): number | undefined =>
    direction === "read" ? units?.readUnits : units?.writeUnits;
  const buffer = limited !== table && direction === "write" ? rules.indexBufferSeconds * rules.ceiling.writeUnits : 0;
  if (table.billingMode === "PROVISIONED") {
    const unitsPerSecond = unitsIn(limited.throughput) ?? 0;
    const savedUnits = unitsPerSecond * Math.max(1, rules.burstSeconds) + buffer;
    return { kind: "ProvisionedThroughput", unitsPerSecond, savedUnits };
  }
  const maximum = unitsIn(limited.onDemandMaximum);
  if (maximum === undefined || maximum === -1 || maximum > rules.tableQuota) {
    return { kind: "AccountLimit", unitsPerSecond: rules.tableQuota, savedUnits: rules.tableQuota + buffer };
  }
  const savedUnits = maximum * rules.maximumBurstSeconds + buffer;
  return { kind: "MaxOnDemandThroughput", unitsPerSecond: maximum, savedUnits };
}
