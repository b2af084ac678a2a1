// Estimates what the cluster's traffic would have cost on DynamoDB, on demand and provisioned, in both table classes:
// so far, and for a month at the rate of the last hour. Each table and index is provisioned for its busiest minute of
// the last hour. `azimuth cost` and the console show the report.
import {
  capacityFor,
  hoursPerMonth,
  onDemandCost,
  priceList,
  provisionedCost,
  storageCost,
  tableClasses,
  type TableClass,
  type Units,
} from "@azimuth/capacity/cost.ts";
import type { CapacityReport, TableOrIndexUsage } from "../capacity-report.ts";
import { usageName } from "../capacity-messages.ts";
import type { PartitionView } from "../cluster-status.ts";

/** A cost under both billing modes, in the currency of the price list. */
export interface Cost {
  readonly onDemand: number;
  readonly provisioned: number;
}

type ByClass<Kind> = Readonly<Record<TableClass, Kind>>;

export interface TableCost {
  readonly table: string;
  readonly index?: string;
  /** The time of its first request since the routers started, in milliseconds since 1970. */
  readonly since: number;
  /** The provisioned capacity that the estimate assumes. */
  readonly capacity: Units;
  readonly soFar: ByClass<Cost>;
  /** The cost of one month, including storage. */
  readonly month: ByClass<Cost & { readonly storage: number }>;
}

export interface CostReport {
  readonly prices: typeof priceList;
  readonly tables: readonly TableCost[];
  /** A message for each process that did not respond. */
  readonly problems: readonly string[];
}

const hourMs = 3_600_000;
/** The shortest period from which a rate is extrapolated. */
const hoursMin = 1 / 60;

export function costReport(
  { tables, problems }: Pick<CapacityReport, "tables" | "problems">,
  partitions: readonly PartitionView[],
  now: number,
): CostReport {
  const partitionsByName = Map.groupBy(partitions, ({ table }) => table);
  const costs = tables.map((usage) => costOf(usage, partitionsByName.get(usageName(usage)) ?? [], now));
  return { prices: priceList, tables: costs, problems };
}

function costOf(usage: TableOrIndexUsage, own: readonly PartitionView[], now: number): TableCost {
  const { table, index, since, sinceStart, lastHour, busiestMinute } = usage;
  const stored = {
    bytes: own.reduce((sum, { bytes }) => sum + bytes, 0),
    items: own.reduce((sum, { items }) => sum + items, 0),
  };
  const capacity = capacityFor(busiestMinute);
  const hours = Math.max(hoursMin, (now - since) / hourMs);
  const monthFactor = hoursPerMonth / Math.min(1, hours);
  const soFar = (tableClass: TableClass): Cost => ({
    onDemand: onDemandCost(sinceStart, tableClass),
    provisioned: provisionedCost(capacity, hours, tableClass),
  });
  const month = (tableClass: TableClass): Cost & { readonly storage: number } => {
    const storage = storageCost(stored, tableClass);
    return {
      onDemand: onDemandCost(lastHour, tableClass) * monthFactor + storage,
      provisioned: provisionedCost(capacity, hoursPerMonth, tableClass) + storage,
      storage,
    };
  };
  return {
    table,
    ...(index === undefined ? {} : { index }),
    since,
    capacity,
    soFar: byClass(soFar),
    month: byClass(month),
  };
}

function byClass<Kind>(of: (tableClass: TableClass) => Kind): ByClass<Kind> {
  return Object.fromEntries(tableClasses.map((tableClass) => [tableClass, of(tableClass)])) as ByClass<Kind>;
}

/** Rounds to cents, or to two significant digits below one dollar. */
export function dollarsText(amount: number): string {
  const digits = amount === 0 || amount >= 1 ? 2 : 1 - Math.floor(Math.log10(amount));
  return amount.toFixed(Math.min(8, Math.max(2, digits)));
}
