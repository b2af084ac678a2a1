// Warm throughput: how many read and write units per second a table or a global index can serve instantly. It is the
// largest of its initial throughput, the most that was ever provisioned, and the requested value; it never decreases
// (packages/operations/docs/messages.md, source Q).
import type { TableDefinition, Throughput } from "./table.ts";

/** Units per second of a new on-demand table or index (developer guide, "Initial throughput for on-demand mode"). */
export const onDemandStart: Throughput = { readUnits: 12_000, writeUnits: 4_000 };

export function warmThroughputOf(
  billingMode: TableDefinition["billingMode"],
  { throughput, warmThroughput }: { readonly throughput: Throughput; readonly warmThroughput?: Throughput },
): Throughput {
  const start = billingMode === "PAY_PER_REQUEST" ? onDemandStart : throughput;
  return {
    readUnits: Math.max(start.readUnits, warmThroughput?.readUnits ?? 0),
    writeUnits: Math.max(start.writeUnits, warmThroughput?.writeUnits ?? 0),
  };
}
