// Keeps the load `kv` out of an application's table of the same name, because a drill may use a running cluster.
import { bodyOf, defaultTable, LoadError } from "./load.ts";
import type { ServiceClient } from "./service-client.ts";

export const kvKeyPrefix = "drill-kv-";

/** Throws a LoadError if the table `Items` has an item that this load has not written, and so is an application's. */
export async function checkKvTable(client: ServiceClient): Promise<void> {
  const scan = {
    TableName: defaultTable,
    Select: "COUNT",
    FilterExpression: "NOT begins_with(id, :own)",
    ExpressionAttributeValues: { ":own": { S: kvKeyPrefix } },
  };
  let ExclusiveStartKey: unknown;
  do {
    const response = await client.call("Scan", { ...scan, ExclusiveStartKey });
    if (response.kind === "refused" && response.error === "ResourceNotFoundException") return;
    const page = bodyOf(response);
    if (page["Count"] !== 0) {
      throw new LoadError(
        `it would write into your own table ${defaultTable}; \`azimuth run --drill FILE\` gives it a temporary cluster`,
      );
    }
    ExclusiveStartKey = page["LastEvaluatedKey"];
  } while (ExclusiveStartKey !== undefined);
}
