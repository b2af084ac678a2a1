// Reads from the cluster, after a drill, what the checks need besides the request log: the table definitions, and
// strongly consistent reads of the written items, which reveal a lost write. The routers record these reads too. A
// recovering cluster or a throttled table may fail for a while, so each read is retried until a deadline, and the
// verdict notes those that never succeed.
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { checkerName, controlAgent, type RequestRecord } from "@azimuth/operator/request-record.ts";
import type { ServiceClient } from "../load/service-client.ts";
import { defineTables, type TableDescription } from "../traffic/table-definitions.ts";

/** Returns false for the requests of a verdict's checks, and of a reset or a snapshot. */
export function isOfApplication({ client }: RequestRecord): boolean {
  return !client.endsWith(`azimuth-drill ${checkerName}`) && !client.endsWith(controlAgent);
}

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
    const [table, expiry] = await Promise.all([
      client.callWithRetries("DescribeTable", { TableName }, until),
      client.callWithRetries("DescribeTimeToLive", { TableName }, until),
    ]);
    const failed = [table, expiry].find(({ kind }) => kind === "failed");
    if (failed?.kind === "failed") {
      gaps.push(`The table ${TableName} could not be described (${failed.reason}), so its requests were not checked.`);
    }
    // A table that is being deleted has no key schema.
    if (table.kind !== "ok" || expiry.kind !== "ok" || !("KeySchema" in (table.body["Table"] as object))) {
      if (failed === undefined) descriptions.push(...describeDeleted(TableName, records));
      continue;
    }
    const { AttributeName } = expiry.body["TimeToLiveDescription"] as { readonly AttributeName?: string };
    descriptions.push({ ...(table.body["Table"] as TableDescription), timeToLive: AttributeName });
  }
  return { found: defineTables(descriptions), gaps };
}

/** Describes a deleted table from the recorded requests. If they lack its creation, the table cannot be checked. */
function describeDeleted(name: string, records: readonly RequestRecord[]): readonly TableDescription[] {
  const lastResponse = (operation: string): Readonly<Record<string, unknown>> => JSON.parse(records.findLast((record) =>
    record.operation === operation && record.tables[0] === name && record.status === 200)?.output ?? "{}");
  const created = lastResponse("CreateTable")["TableDescription"] as TableDescription | undefined;
  const expiry = lastResponse("UpdateTimeToLive")["TimeToLiveSpecification"] as { AttributeName: string } | undefined;
  return created === undefined ? [] : [{ ...created, timeToLive: expiry?.AttributeName }];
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
