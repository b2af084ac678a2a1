// Requests about the replicas of the table "orders" in simulated regions.
import assert from "node:assert/strict";
import type { ReplicationGroupUpdate, TableDescription } from "@aws-sdk/client-dynamodb";
import type { ThreeRegions } from "./three-regions.ts";

const TableName = "orders";

export async function describe(regions: ThreeRegions, region: string): Promise<TableDescription | undefined> {
  return (await regions.attempt(region, "DescribeTable", { TableName })).body["Table"] as TableDescription | undefined;
}

export async function updateReplicas(
  regions: ThreeRegions, region: string, update: ReplicationGroupUpdate,
): Promise<TableDescription> {
  return (await regions.call(region, "UpdateTable", { TableName, ReplicaUpdates: [update] }))["TableDescription"]!;
}

/** Returns the table's status and its replicas' in each region, as in "UPDATING[us-west-2 CREATING] none". */
export async function statesOf(regions: ThreeRegions, names: readonly string[]): Promise<string> {
  const responses = await regions.run(Promise.all(names.map((name) => regions.send(name, "DescribeTable", { TableName }))));
  return responses.map(({ status, body }) => {
    const table = body["Table"] as TableDescription | undefined;
    if (table === undefined) return status === 400 ? "none" : "unavailable";
    const replicas = table.Replicas?.map(({ RegionName, ReplicaStatus }) => `${RegionName} ${ReplicaStatus}`);
    return `${table.TableStatus}${replicas === undefined ? "" : `[${replicas.join(", ")}]`}`;
  }).join(" ");
}

export async function untilStates(regions: ThreeRegions, names: readonly string[], expected: string): Promise<void> {
  const deadline = regions.now() + 60_000;
  while (regions.now() < deadline && await statesOf(regions, names) !== expected) await regions.wait(100);
  assert.equal(await statesOf(regions, names), expected);
}

/** Returns the error of a request that must fail, as "Type: message". */
export async function refusalOf(regions: ThreeRegions, region: string, operation: string, input: object): Promise<string> {
  const { status, body } = await regions.attempt(region, operation, input);
  assert.equal(status, 400, `${operation}: ${JSON.stringify(body)}`);
  return `${String(body["__type"]).split("#").at(-1)}: ${String(body["message"] ?? body["Message"])}`;
}
