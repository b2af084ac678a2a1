// Decides TagResource and UntagResource: a table's tags change as one record, so that concurrent requests merge and the
// limit holds. The change is visible immediately and only requires that the table exists.
import { isBeingRestored, type TableDefinition } from "@azimuth/model/table.ts";
import type { TagResourceCommand, UntagResourceCommand } from "@azimuth/model/table-commands.ts";
import { putTable } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { refused, tableNotFound, type ControlDecision } from "./decision.ts";

const tagsPerTableMax = 50;

export function decideTagResource(state: ControlState, command: TagResourceCommand): ControlDecision {
  const table = taggedTable(state, command.name);
  if ("effects" in table) return table;
  const tags = { ...table.tags, ...command.tags };
  if (Object.keys(tags).length > tagsPerTableMax) {
    return refused("ValidationException",
      "Number of Tags exceed the current limit for the provided ResourceArn");
  }
  return withTags(table, tags);
}

export function decideUntagResource(state: ControlState, command: UntagResourceCommand): ControlDecision {
  const table = taggedTable(state, command.name);
  if ("effects" in table) return table;
  const removed = new Set(command.keys);
  return withTags(table, Object.fromEntries(Object.entries(table.tags).filter(([key]) => !removed.has(key))));
}

/**
 * A table that is being deleted has no tags any more. One that is being restored is included in the error's outcome.
 */
function taggedTable(state: ControlState, name: string): TableDefinition | ControlDecision {
  const table = state.tableByName(name);
  const missing = tableNotFound(name);
  if (table === undefined || table.status === "DELETING") return missing;
  return isBeingRestored(table) ? { ...missing, outcome: { ...missing.outcome, table } } : table;
}

function withTags(table: TableDefinition, tags: Readonly<Record<string, string>>): ControlDecision {
  const tagged = { ...table, tags };
  return { effects: [putTable(tagged)], outcome: { table: tagged } };
}
