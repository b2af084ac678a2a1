// The code for resource policies of tables and streams that the router and the control plane share.
import type { StreamDefinition, TableDefinition } from "./table.ts";

export const policyNotFoundText = "Resource-based policy not found for the provided ResourceArn: ";

/** Returns the owner of a policy: the table's stream with this label, or the table if there is no label. */
export function policyOwner(table: TableDefinition, label?: string): TableDefinition | StreamDefinition | undefined {
  return label === undefined ? table : table.streams?.find((each) => each.label === label && each.isHidden !== true);
}
