// Empties, drops, saves and restores the tables of all regions. A global table is read and written in one region, once
// the writes of the others have arrived there, and replication carries the result to the others.
import { writesBetween, type Database } from "@azimuth/harness/data/database.ts";
import { awaitReplication, type AwaitDeps } from "./await-cluster.ts";
import {
  createGlobalTable,
  dropGlobalTable,
  homeOf,
  listGlobalTables,
  type Databases,
  type GlobalTable,
} from "./global-tables.ts";
import { readAttachments, restoreAttachments, type TableAttachments } from "./table-attachments.ts";
import { dropTables, emptyTables, restoreTables, saveTables, type SavedTable } from "./table-data.ts";
import { readSettings } from "./table-settings.ts";

export interface SavedData {
  /** The tables that exist in one region only. */
  readonly byRegion: ReadonlyMap<string, readonly SavedTable[]>;
  readonly globals: readonly SavedGlobalTable[];
}

interface SavedGlobalTable extends SavedTable {
  readonly table: GlobalTable;
  /** The attachments of the replicas in the other regions, which are each replica's own. */
  readonly attachmentsByRegion: ReadonlyMap<string, TableAttachments | undefined>;
}

export class ClusterData {
  readonly #deps: AwaitDeps;
  readonly #databases: Databases;

  constructor(deps: AwaitDeps, databases: Databases) {
    this.#deps = deps;
    this.#databases = databases;
  }

  /** Returns the names of the tables of all regions, each once. */
  async listTables(): Promise<readonly string[]> {
    const lists = await Promise.all([...this.#databases.values()].map((database) => database.listTables()));
    return [...new Set(lists.flat())].toSorted();
  }

  /** Returns the number of deleted items. Those of a global table count once. */
  async empty(): Promise<number> {
    const globals = await this.#settledGlobals();
    let deleted = 0;
    for (const table of globals) deleted += await emptyTables(homeOf(this.#databases, table), [table.name]);
    for (const [database, names] of await this.#localTables(globals)) deleted += await emptyTables(database, names);
    await this.#replicate(globals);
    return deleted;
  }

  async drop(): Promise<void> {
    const globals = await listGlobalTables(this.#databases);
    await Promise.all(globals.map((table) => dropGlobalTable(this.#deps.clock, this.#databases, table)));
    for (const [database, names] of await this.#localTables([])) await dropTables(database, names);
  }

  /** Throws as soon as the items exceed `bytesLeft`. */
  async save(bytesLeft: number): Promise<SavedData> {
    const tables = await this.#settledGlobals();
    let left = bytesLeft;
    const save = async (database: Database, names: readonly string[]): Promise<readonly SavedTable[]> => {
      const saved = await saveTables(database, names, left);
      for (const { bytes } of saved) left -= bytes;
      return saved;
    };
    const byRegion = new Map<string, readonly SavedTable[]>();
    for (const [database, names, region] of await this.#localTables(tables)) {
      byRegion.set(region, await save(database, names));
    }
    const globals: SavedGlobalTable[] = [];
    for (const table of tables) {
      const attachmentsByRegion = new Map<string, TableAttachments | undefined>();
      for (const region of table.regions.slice(1)) {
        attachmentsByRegion.set(region, await readAttachments(this.#databases.get(region)!, table.name));
      }
      const [saved] = await save(homeOf(this.#databases, table), [table.name]);
      if (saved !== undefined) globals.push({ ...saved, table, attachmentsByRegion });
    }
    return { byRegion, globals };
  }

  /** Recreates a global table if its regions or its settings differ from the saved ones. */
  async restore({ byRegion, globals }: SavedData): Promise<void> {
    const { clock } = this.#deps;
    const kept: GlobalTable[] = [];
    for (const table of await this.#settledGlobals()) {
      const current = JSON.stringify([table, await readSettings(homeOf(this.#databases, table), table.name)]);
      const same = globals.find((saved) => JSON.stringify([saved.table, saved.settings]) === current);
      if (same === undefined) await dropGlobalTable(clock, this.#databases, table);
      else kept.push(same.table);
    }
    for (const [database, names, region] of await this.#localTables(kept)) {
      await restoreTables(clock, database, names, byRegion.get(region) ?? []);
    }
    for (const { table, settings, attachments, attachmentsByRegion, items } of globals) {
      if (!kept.includes(table)) await createGlobalTable(clock, this.#databases, table, settings);
      const home = homeOf(this.#databases, table);
      await restoreAttachments({ clock, database: home }, table.name, attachments, async () =>
        home.write(table.name, writesBetween(await home.scan(settings), items)),
      );
      for (const [region, own] of attachmentsByRegion) {
        await restoreAttachments({ clock, database: this.#databases.get(region)! }, table.name, own);
      }
    }
    await this.#replicate(globals.map(({ table }) => table));
  }

  async #settledGlobals(): Promise<readonly GlobalTable[]> {
    const globals = await listGlobalTables(this.#databases);
    await this.#replicate(globals);
    return globals;
  }

  /** Waits until every region has all acknowledged writes of these tables. */
  async #replicate(globals: readonly GlobalTable[]): Promise<void> {
    if (globals.some(({ isStrong }) => !isStrong)) await awaitReplication(this.#deps);
    // A strongly consistent read makes its region apply the table's earlier writes.
    await Promise.all(
      globals
        .filter(({ isStrong }) => isStrong)
        .flatMap(({ name: TableName, regions }) =>
          regions.map((region) =>
            this.#databases.get(region)?.call("Scan", { TableName, ConsistentRead: true, Limit: 1 }),
          ),
        ),
    );
  }

  /** Returns each region's tables that are not replicas of `globals`. */
  #localTables(globals: readonly GlobalTable[]) {
    return Promise.all(
      [...this.#databases].map(async ([region, database]) => {
        const isLocal = (name: string) =>
          !globals.some((table) => table.name === name && table.regions.includes(region));
        return [database, (await database.listTables()).filter(isLocal), region] as const;
      }),
    );
  }
}
