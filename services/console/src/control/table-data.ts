// Empties, drops, saves and restores tables of one region, with ordinary requests. The writes are replicated, indexed
// and written to streams like an application's. None of this is atomic: the application should be idle meanwhile.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { writesBetween, type Database, type Items } from "@azimuth/harness/data/database.ts";
import { canonical, keyOf } from "@azimuth/harness/data/item.ts";
import { ControlError } from "./control-error.ts";
import { readAttachments, restoreAttachments, type TableAttachments } from "./table-attachments.ts";
import { createTable, describe, keyNamesOf, readSettings, type TableSettings } from "./table-settings.ts";

export interface SavedTable {
  readonly settings: TableSettings;
  readonly attachments: TableAttachments | undefined;
  readonly items: Items;
  /** The size of the items as JSON. */
  readonly bytes: number;
}

/** The limit on the items of all snapshots together, as JSON. They are kept in the console's memory. */
export const snapshotBytesMax = 64 << 20;
const concurrentTablesMax = 8;

/** Returns the number of deleted items. */
export async function emptyTables(database: Database, names: readonly string[]): Promise<number> {
  let deleted = 0;
  await forEachTable(names, async (name) => {
    let keyNames: readonly string[] | undefined;
    for await (const page of database.pages(name)) {
      if (page.length === 0) continue;
      keyNames ??= keyNamesOf(await describe(database, name));
      if (keyNames.length === 0) return;
      await database.write(
        name,
        page.map((item) => ({ key: keyOf(item, keyNames ?? []), item: undefined })),
      );
      deleted += page.length;
    }
  });
  return deleted;
}

export function dropTables(database: Database, names: readonly string[]): Promise<void> {
  return forEachTable(names, (name) => database.deleteTable(name));
}

/** Throws as soon as the items exceed `bytesLeft`. */
export async function saveTables(
  database: Database,
  names: readonly string[],
  bytesLeft: number,
): Promise<readonly SavedTable[]> {
  const saved: SavedTable[] = [];
  let total = 0;
  await forEachTable(names, async (name) => {
    const settings = await readSettings(database, name);
    if (settings === undefined) return;
    const items: Items = new Map();
    let bytes = 0;
    for await (const page of database.pages(name)) {
      const size = page.reduce((sum, item) => sum + Buffer.byteLength(JSON.stringify(item)), 0);
      bytes += size;
      total += size;
      if (total > bytesLeft) {
        throw new ControlError(
          413,
          `All snapshots together may hold ${snapshotBytesMax >> 20} MB of items. ` +
            "Delete a snapshot, or use backups for more data.",
        );
      }
      for (const item of page) items.set(canonical(keyOf(item, settings.keyNames)), item);
    }
    saved.push({ settings, attachments: await readAttachments(database, name), items, bytes });
  });
  return saved.toSorted((one, other) => (one.settings.name < other.settings.name ? -1 : 1));
}

/** Deletes the tables that were not saved, recreates those whose settings differ, and writes the items that differ. */
export async function restoreTables(
  clock: Clock,
  database: Database,
  existing: readonly string[],
  saved: readonly SavedTable[],
): Promise<void> {
  const savedByName = new Map(saved.map((table) => [table.settings.name, table]));
  await dropTables(
    database,
    existing.filter((name) => !savedByName.has(name)),
  );
  await forEachTable(saved, async ({ settings, attachments, items }) => {
    const { name } = settings;
    const current = existing.includes(name) ? await readSettings(database, name) : undefined;
    const isKept = JSON.stringify(current) === JSON.stringify(settings);
    if (!isKept) {
      if (existing.includes(name)) await database.deleteTable(name);
      await createTable(database, settings);
    }
    await restoreAttachments({ clock, database }, name, attachments, async () =>
      database.write(name, writesBetween(isKept ? await database.scan(settings) : new Map(), items)),
    );
  });
}

/** Works on a few tables at a time. After a failure it lets the work in progress end, and then throws. */
async function forEachTable<Table>(tables: readonly Table[], work: (table: Table) => Promise<void>): Promise<void> {
  const waiting = tables.toReversed();
  const failures: unknown[] = [];
  await Promise.all(
    Array.from({ length: concurrentTablesMax }, async () => {
      for (let table = waiting.pop(); table !== undefined && failures.length === 0; table = waiting.pop()) {
        await work(table).catch((error: unknown) => failures.push(error));
      }
    }),
  );
  if (failures.length > 0) throw failures[0];
}
