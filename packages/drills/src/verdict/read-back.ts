// Reads from the cluster, after a drill, what the checks need besides the request log: the table definitions, and
// strongly consistent reads of the written items, which reveal a lost write. The routers record these reads too. A
// recovering cluster or a throttled table may fail for a while, so each read is retried until a deadline, and the
// verdict notes those that never succeed.
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { ServiceClient } from "../load/service-client.ts";
import { defineTables, type TableDescription } from "../traffic/table-definitions.ts";

/** The name in the user agent of these requests. */
export const checkerName = "judge";

const itemsMax = 2_000;
const readConcurrency = 16;

export interface ReadBack<Found> {
  readonly found: Found;
  /** A note for everything that could not be read. */
  readonly gaps: readonly string[];
}

/** `until` is a deadline on the monotonic clock. */
export async function describeTables(
  client: ServiceClient, records: readonly RequestRecord[], until: number,
): Promise<ReadBack<ReadonlyMap<string, TableDefinition>>> {
  const descriptions: TableDescription[] = [];
  const gaps: string[] = [];
  for (const TableName of new Set(records.flatMap(({ tables }) => tables))) {
    const table = await client.callWithRetries("DescribeTable", { TableName }, until);
    const expiry = await client.callWithRetries("DescribeTimeToLive", { TableName }, until);
    const failed = [table, expiry].find(({ kind }) => kind === "failed");
    if (failed?.kind === "failed") {
      gaps.push(`The table ${TableName} could not be described (${failed.reason}), so its requests were not checked.`);
    }
    // A table that was deleted meanwhile cannot be checked.
    if (table.kind !== "ok" || expiry.kind !== "ok") continue;
    const { AttributeName } = expiry.body["TimeToLiveDescription"] as { readonly AttributeName?: string };
    descriptions.push({ ...(table.body["Table"] as TableDescription), timeToLive: AttributeName });
  }
  return { found: defineTables(descriptions), gaps };
}

/** Reads each of the most recently written items once, and returns how many reads succeeded. */
export async function readWrittenItems(
  client: ServiceClient, records: readonly RequestRecord[], tables: ReadonlyMap<string, TableDefinition>, until: number,
): Promise<ReadBack<number>> {
  const written = new Map<string, object>();
  for (const { operation, tables: [TableName = "", ...more], keys } of records.toReversed()) {
    if (!/^(Put|Update|Delete)Item$|^Batch|^Transact|^Execute/.test(operation) || more.length > 0) continue;
    if (!tables.has(TableName)) continue;
    for (const key of keys) {
      const input = { TableName, Key: JSON.parse(key) as JsonObject, ConsistentRead: true };
      if (written.size < itemsMax) written.set(`${TableName} ${key}`, input);
    }
  }
  const waiting = [...written.values()];
  const failures: string[] = [];
  const read = async (): Promise<void> => {
    for (let input = waiting.pop(); input !== undefined; input = waiting.pop()) {
      const response = await client.callWithRetries("GetItem", input, until);
      if (response.kind === "failed") failures.push(response.reason);
    }
  };
  await Promise.all(Array.from({ length: readConcurrency }, read));
  const gap = `${failures.length} of ${written.size} written items could not be read back (${failures[0]}), so the ` +
    "loss of one of their last writes would not have been seen.";
  return { found: written.size - failures.length, gaps: failures.length === 0 ? [] : [gap] };
}
