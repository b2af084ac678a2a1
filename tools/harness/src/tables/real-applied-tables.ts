// Keeps the table definitions that were last applied to a cluster in a file (docs/internals/data-layout.md). Without
// it nothing is removed from a table, so a file that is missing or damaged counts as empty.
import { existsSync, readFileSync } from "node:fs";
import { replaceDurably } from "@azimuth/foundation/disk/real-durability.ts";
import { isJson } from "../data/item.ts";
import type { AppliedTable, AppliedTables } from "./apply-tables.ts";

export function openAppliedTables(path: string): AppliedTables {
  return {
    read: () => new Map(existsSync(path) ? entriesIn(readFileSync(path, "utf8")) : []),
    write: (tableByName) => replaceDurably(path, JSON.stringify(Object.fromEntries(tableByName)), { mode: 0o600 }),
  };
}

function entriesIn(text: string): readonly (readonly [string, AppliedTable])[] {
  try {
    return Object.entries(JSON.parse(text) ?? {}).filter(
      (entry): entry is [string, AppliedTable] => isJson(entry[1]) && isJson(entry[1]["settings"]),
    );
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}
