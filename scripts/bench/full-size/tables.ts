// The table operations that several steps share.
import assert from "node:assert/strict";
import { ScanCommand, type TableDescription } from "@aws-sdk/client-dynamodb";
import type { PartitionView } from "@azimuth/operator/cluster-status.ts";
import { withEncodedBodies } from "./encoded-bodies.ts";
import { largeItem, type Item, type Verifier } from "./items.ts";
import { inParallel, request, until, type ClusterRun, type Run } from "./step.ts";

const scanSegments = 8;

export function largeTable({ state }: Run): string {
  assert.ok(state.table !== undefined, "the table is deleted; the step restore brings it back");
  return state.table;
}

/** Creates a table of one partition, unless it exists. */
export async function createTable(run: ClusterRun, TableName: string): Promise<void> {
  if (!(await exists(run, TableName))) {
    await run.cluster.client.createTable({
      TableName,
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    });
  }
  await untilActive(run, TableName);
}

export async function deleteTable(run: ClusterRun, TableName: string): Promise<void> {
  if (!(await exists(run, TableName))) return;
  await untilActive(run, TableName);
  await run.cluster.client.deleteTable({ TableName });
  await until(run, async () => !(await exists(run, TableName)));
}

async function exists(run: ClusterRun, table: string): Promise<boolean> {
  return (await request(run, () => run.cluster.client.listTables({}))).TableNames!.includes(table);
}

export async function describe(run: ClusterRun, TableName: string): Promise<TableDescription> {
  return (await request(run, () => run.cluster.client.describeTable({ TableName }))).Table!;
}

/** Waits for a table and its indexes. */
export function untilActive(run: ClusterRun, table: string): Promise<void> {
  return until(run, async () => {
    const { TableStatus, GlobalSecondaryIndexes = [] } = await describe(run, table);
    return TableStatus === "ACTIVE" && GlobalSecondaryIndexes.every(({ IndexStatus }) => IndexStatus === "ACTIVE");
  });
}

export async function partitionsOf({ cluster }: ClusterRun, name: string): Promise<readonly PartitionView[]> {
  return (await cluster.status()).partitions.filter(({ table }) => table === name);
}

export async function putNextVersion(run: Run, number: number): Promise<void> {
  const version = run.state.versions[number]! + 1;
  await request(run, () =>
    run.cluster.client.putItem({ TableName: largeTable(run), Item: largeItem(number, version) }),
  );
  run.state.versions[number] = version;
}

/** Reads a whole table or index with a parallel Scan, and verifies it. */
export async function scanAll(
  run: ClusterRun,
  source: { readonly TableName: string; readonly IndexName?: string },
  verifier: Verifier,
): Promise<void> {
  const input = { ...source, TotalSegments: scanSegments, ConsistentRead: source.IndexName === undefined };
  await inParallel(scanSegments, async (Segment) => {
    let ExclusiveStartKey: Item | undefined;
    do {
      const page = await request(run, () =>
        run.cluster.client.send(withEncodedBodies(new ScanCommand({ ...input, Segment, ExclusiveStartKey }))),
      );
      for (const item of page.Items!) verifier.see(item);
      ExclusiveStartKey = page.LastEvaluatedKey;
    } while (ExclusiveStartKey !== undefined);
  });
  run.notes.push(`${source.IndexName ?? source.TableName}: ${verifier.finish()}`);
}
