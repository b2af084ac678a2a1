// Builds readings of the cluster's counters of capacity.
import { noUsage, type CapacityReport, type PartitionUsage } from "@azimuth/operator/capacity-report.ts";
import type { CapacityReading } from "../src/evidence/consumed-capacity.ts";

export const provisioned = "TableWriteProvisionedThroughputExceeded";
const empty: CapacityReport = { tables: [], keys: [], partitions: [], problems: [] };

/** Returns a router's report on the table Things, with the numbers of served and of throttled writes beyond its limit. */
export function tableReport(over: number, throttled = 0): CapacityReport {
  const sinceStart = { ...noUsage(), over: { [provisioned]: over }, throttled: { [provisioned]: throttled } };
  const rate = { readUnits: 0, writeUnits: 0 };
  const table = { table: "Things", since: 0, sinceStart, lastHour: sinceStart, lastMinute: rate, busiestMinute: rate };
  return { ...empty, tables: [table] };
}

export function partitionReport(counts: Partial<PartitionUsage>): CapacityReport {
  const unused = { readUnits: 0, writeUnits: 0, readsOver: 0, writesOver: 0, refused: 0 };
  return { ...empty, partitions: [{ partition: 7, table: "Things", ...unused, ...counts }] };
}

export function readingOf(reportByName: Readonly<Record<string, CapacityReport>>): CapacityReading {
  const sources = Object.entries(reportByName).map(([name, report]) => ({ name, report }));
  return { tables: undefined, sources };
}
