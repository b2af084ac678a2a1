// Whether a table's capacity limits are enforced or only counted. The cluster has one setting for all tables; a table
// overrides it with a tag, which every DynamoDB tool can set: `azimuth:capacity` with the value `enforce` or `count`.
import type { TableDefinition } from "@azimuth/model/table.ts";

export const enforcements = ["count", "enforce"] as const;
export type Enforcement = (typeof enforcements)[number];

export const enforcementTag = "azimuth:capacity";

export function isEnforced({ tags }: Pick<TableDefinition, "tags">, ofCluster: Enforcement): boolean {
  const own = tags[enforcementTag];
  return (own === "enforce" || own === "count" ? own : ofCluster) === "enforce";
}
