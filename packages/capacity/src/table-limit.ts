// The limits of a table and of each of its global indexes, which hold for all its partitions together: what was
// provisioned, or for an on-demand table its own maximum, else the account's quota. A table with provisioned capacity
// keeps up to five minutes of unused capacity (developer guide, "Burst capacity").
import type { TableDefinition, Throughput } from "@azimuth/model/table.ts";
import type { Direction } from "./partition-meter.ts";
import type { CapacityLimit } from "./throttling.ts";

export interface TableLimit {
  readonly kind: Exclude<CapacityLimit, "KeyRangeThroughput">;
  readonly unitsPerSecond: number;
  /** Seconds of unused capacity that are kept. */
  readonly savedSeconds: number;
}

/** Units per second of one table or index, for reads and for writes (developer guide, "Quotas"). */
const accountQuota = 40_000;
const burstSeconds = 300;

/** Returns the limit of `owner`, which is the id of the table or of a global index. */
export function tableLimit(
  table: Pick<TableDefinition, "tableId" | "billingMode" | "throughput" | "onDemandMaximum" | "indexes">,
  owner: number,
  direction: Direction,
): TableLimit {
  const limited = table.indexes?.find(({ indexId }) => indexId === owner) ?? table;
  const unitsIn = (units: Partial<Throughput> | undefined): number | undefined =>
    direction === "read" ? units?.readUnits : units?.writeUnits;
  if (table.billingMode === "PROVISIONED") {
    const unitsPerSecond = unitsIn(limited.throughput) ?? 0;
    return { kind: "ProvisionedThroughput", unitsPerSecond, savedSeconds: burstSeconds };
  }
  const maximum = unitsIn(limited.onDemandMaximum);
  if (maximum === undefined || maximum === -1) {
    return { kind: "AccountLimit", unitsPerSecond: accountQuota, savedSeconds: 1 };
  }
  return { kind: "MaxOnDemandThroughput", unitsPerSecond: maximum, savedSeconds: 1 };
}
