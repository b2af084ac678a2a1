// Keeps the load `kv` out of an application's table of the same name, because a drill may use a running cluster. An
// empty table does not show whose it is, so the load's own has a tag.
import { bodyOf, defaultTable, LoadError, tableInputOf } from "./load.ts";
import type { ServiceClient } from "./service-client.ts";

export const kvKeyPrefix = "drill-kv-";

const ownTag = { Key: "azimuth:load", Value: "kv" };

/** Creates the table `Items` for this load. Throws a LoadError if it exists and is an application's. */
export async function claimKvTable(client: ServiceClient): Promise<void> {
  const made = await client.call("CreateTable", { ...tableInputOf(defaultTable, ["id"]), Tags: [ownTag] });
  if (made.kind !== "refused" || made.error !== "ResourceInUseException") return void bodyOf(made);
  const content = await contentOf(client);
  if (content === "own items" || (content === "nothing" && (await hasOwnTag(client)))) return;
  throw new LoadError(
    `it would write into your own table ${defaultTable}; \`azimuth run --drill FILE\` gives it a temporary cluster`,
  );
}

async function contentOf(client: ServiceClient): Promise<"nothing" | "own items" | "other items"> {
  const scan = {
    TableName: defaultTable,
    Select: "COUNT",
    FilterExpression: "NOT begins_with(id, :own)",
    ExpressionAttributeValues: { ":own": { S: kvKeyPrefix } },
  };
  let [isEmpty, ExclusiveStartKey]: [boolean, unknown] = [true, undefined];
  do {
    const response = await client.call("Scan", { ...scan, ExclusiveStartKey });
    // The table is still being created.
    if (response.kind === "refused" && response.error === "ResourceNotFoundException") return "nothing";
    const page = bodyOf(response);
    if (page["Count"] !== 0) return "other items";
    isEmpty &&= page["ScannedCount"] === 0;
    ExclusiveStartKey = page["LastEvaluatedKey"];
  } while (ExclusiveStartKey !== undefined);
  return isEmpty ? "nothing" : "own items";
}

async function hasOwnTag(client: ServiceClient): Promise<boolean> {
  const { Table } = bodyOf(await client.call("DescribeTable", { TableName: defaultTable }));
  const ResourceArn = (Table as { readonly TableArn: string }).TableArn;
  const { Tags = [] } = bodyOf(await client.call("ListTagsOfResource", { ResourceArn }));
  return (Tags as readonly (typeof ownTag)[]).some(({ Key, Value }) => Key === ownTag.Key && Value === ownTag.Value);
}
