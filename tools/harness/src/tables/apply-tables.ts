// Applies table files to a cluster that may already have their tables: it creates the missing ones, and updates those
// whose definition has changed since it was last applied. Every update is planned before anything changes, and no table
// or item is ever deleted. An item is replaced only while it is as a file wrote it. An unchanged definition costs no
// request.
import { Database, type CallOperation } from "../data/database.ts";
import { digest, isJson, itemText, type Item, type Json } from "../data/item.ts";
import {
  creationOf,
  declaredItems,
  declaredSettings,
  indexMembers,
  itemDigest,
  listOf,
  namesOf,
  settingsOf,
  type DeclaredItem,
  type Settings,
} from "./comparable-settings.ts";
import {
  createTables,
  enableRecovery,
  forEachTable,
  putItems,
  type CreationOptions,
  type SendRequest,
} from "./create-tables.ts";
import { changedNames, planUpdate, type UpdateStep } from "./plan-update.ts";
import { valueAt, type TableSetup } from "./table-setup.ts";

/** The definition that was last applied to a table. */
export interface AppliedTable {
  readonly file: string;
  /** The digest of the whole definition. It is absent while the table is being created or updated. */
  readonly digest?: string;
  /**
   * The settings and the digests of the initial items. A setting that is being changed is null, and such an item has
   * the list of the digests that it may have, so neither equals any other.
   */
  readonly settings: Settings;
}

/** Keeps the applied definitions by table name, for as long as the cluster keeps its data. */
export interface AppliedTables {
  read(): ReadonlyMap<string, AppliedTable>;
  write(tableByName: ReadonlyMap<string, AppliedTable>): void;
}

export interface ApplyOptions extends CreationOptions {
  readonly record: AppliedTables;
  /** Receives a sentence for each table that was updated, and for each table or index that stays without a file. */
  readonly notify?: ((message: string) => void) | undefined;
  /** Called after each request that updates a table or waits for it. */
  readonly onUpdating?: (name: string) => void;
}

interface Update {
  readonly table: TableSetup;
  readonly steps: readonly UpdateStep[];
  readonly items: readonly ChangedItem[];
  /** The record while the update is in progress; none for a table that has no record yet. */
  readonly during: AppliedTable | undefined;
  /** The indexes that the file lacks, of a table without a record. */
  readonly otherIndexes: readonly string[];
}

interface ChangedItem extends DeclaredItem {
  /** The name of its setting. */
  readonly name: string;
  /** The digests of the versions that a file may have written, with its own. */
  readonly versions: readonly unknown[];
}

/** Returns the names of the tables that it has created. Throws a TemplateError. */
export async function applyTables(
  tables: readonly TableSetup[],
  send: SendRequest,
  options: ApplyOptions,
): Promise<readonly string[]> {
  if (tables.length === 0) return [];
  const { record, notify } = options;
  const existing = new Set(await new Database(send as CallOperation).listTables());
  const applied = new Map([...record.read()].filter(([name]) => existing.has(name)));
  const missing = tables.filter(({ name }) => !existing.has(name));
  const changed = tables.filter(
    (table) => existing.has(table.name) && applied.get(table.name)?.digest !== digestOf(table),
  );
  const updates: Update[] = [];
  await forEachTable(
    changed,
    async (table) => void updates.push(await plan(table, applied.get(table.name), send, options)),
  );
  const [names, files] = [new Set(tables.map(({ name }) => name)), new Set(tables.map(({ file }) => file))];
  const removed = [...applied].filter(([name, { file }]) => files.has(file) && !names.has(name));
  if (missing.length + updates.length + removed.length === 0) return [];
  for (const [name, { file }] of removed) {
    notify?.(`${file} no longer defines the table ${name}, which stays until you delete it.`);
    applied.delete(name);
  }
  // The next start completes what an interruption leaves, even if the file has changed again.
  for (const table of missing) {
    applied.set(table.name, { file: table.file, settings: versionsOf(changedItems(table, {})) });
  }
  for (const { table, during } of updates) if (during !== undefined) applied.set(table.name, during);
  record.write(applied);
  try {
    const onCreated = (table: TableSetup): void => {
      const { PointInTimeRecovery: _days, ...settings } = settingsWithItems(table);
      applied.set(table.name, { file: table.file, settings });
    };
    await createTables(missing, send, { ...options, onCreated });
    await enableRecovery(missing, send);
    for (const table of missing) applied.set(table.name, completed(table));
    for (const update of updates) {
      await forEachTable([update.table], () => perform(update, send, options));
      applied.set(update.table.name, completed(update.table));
    }
  } finally {
    record.write(applied);
  }
  return missing.map(({ name }) => name);
}

function digestOf({ requests, recoveryDays }: TableSetup): string {
  return digest(JSON.stringify([requests, recoveryDays]), 32);
}

function settingsWithItems(table: TableSetup): Settings {
  const items = [...declaredItems(table)].map(([name, item]) => [name, item.digest] as const);
  return { ...declaredSettings(table), ...Object.fromEntries(items) };
}

function changedItems(table: TableSetup, earlier: Settings): readonly ChangedItem[] {
  return [...declaredItems(table)]
    .filter(([name, item]) => earlier[name] !== item.digest)
    .map(([name, item]) => ({ ...item, name, versions: [...new Set([earlier[name] ?? [], item.digest].flat())] }));
}

function versionsOf(items: readonly ChangedItem[]): Settings {
  return Object.fromEntries(items.map(({ name, versions }) => [name, versions]));
}

function completed(table: TableSetup): AppliedTable {
  return { file: table.file, digest: digestOf(table), settings: settingsWithItems(table) };
}

/**
 * A table without a record gets the settings that its file states, and loses none. Its items stay as they are, because
 * the application may have changed the initial ones.
 */
async function plan(
  table: TableSetup,
  applied: AppliedTable | undefined,
  send: SendRequest,
  options: ApplyOptions,
): Promise<Update> {
  // The cluster validates a definition before it finds that the table exists.
  await send("CreateTable", creationOf(table)).catch((error: unknown) => {
    if (!String(error).includes("ResourceInUseException")) throw error;
  });
  const description = await settled(table, send, options);
  const [arn, actual] = [String(description["TableArn"]), await actualSettings(description, send)];
  const earlier = applied?.settings ?? {};
  const declared = declaredSettings(table);
  const items = applied === undefined ? [] : changedItems(table, earlier);
  const changing = changedNames(earlier, declared)
    .filter((name) => !name.startsWith("Item/"))
    .map((name) => [name, null] as const);
  const settings = { ...earlier, ...Object.fromEntries(changing), ...versionsOf(items) };
  return {
    table,
    steps: planUpdate({ table, arn, earlier, declared, actual }),
    items,
    during: applied && { file: table.file, settings },
    otherIndexes: applied ? [] : namesOf("Index", actual).filter((name) => !(`Index/${name}` in declared)),
  };
}

/** Returns the table's description once it and its indexes are ACTIVE. */
async function settled({ name }: TableSetup, send: SendRequest, { pause, onUpdating }: ApplyOptions): Promise<Json> {
  for (; ; await pause?.()) {
    const [table] = listOf(valueAt(await send("DescribeTable", { TableName: name }), "Table"));
    if (table === undefined) throw new Error(`the table ${name} was deleted meanwhile; start again`);
    onUpdating?.(name);
    const indexes = indexMembers.flatMap((member) => listOf(table[member]));
    const statuses = [table["TableStatus"], ...indexes.map((index) => index["IndexStatus"])];
    if (!statuses.some((status) => /^(CREATING|UPDATING|DELETING)$/.test(String(status)))) return table;
  }
}

async function actualSettings(table: Json, send: SendRequest): Promise<Settings> {
  const { TableName, TableArn: ResourceArn } = table;
  const [expiry, backups, tags] = await Promise.all([
    send("DescribeTimeToLive", { TableName }),
    send("DescribeContinuousBackups", { TableName }),
    send("ListTagsOfResource", { ResourceArn }),
  ]);
  const recovery = valueAt(backups, "ContinuousBackupsDescription", "PointInTimeRecoveryDescription");
  return settingsOf({
    ...table,
    BillingMode: valueAt(table, "BillingModeSummary", "BillingMode") ?? "PROVISIONED",
    TableClass: valueAt(table, "TableClassSummary", "TableClass"),
    TimeToLive: valueAt(expiry, "TimeToLiveDescription", "AttributeName"),
    RecoveryPeriodInDays: valueAt(recovery, "RecoveryPeriodInDays"),
    Tags: valueAt(tags, "Tags"),
  });
}

async function perform(update: Update, send: SendRequest, options: ApplyOptions): Promise<void> {
  const { table, steps, items, otherIndexes } = update;
  const { notify } = options;
  const done: string[] = [];
  let kept: readonly Item[];
  try {
    for (const { operation, input, summary } of steps) {
      await send(operation, input);
      done.push(summary);
      await settled(table, send, options);
    }
    kept = await putChangedItems(update, send, options);
    const written = items.length - kept.length;
    if (written > 0) done.push(`wrote ${written} new or changed item${written > 1 ? "s" : ""}`);
  } finally {
    if (done.length > 0) notify?.(`Updated the table ${table.name}: ${done.join("; ")}.`);
  }
  if (kept[0] !== undefined) {
    const which = kept.length === 1 ? `the item ${itemText(kept[0])}` : `${kept.length} items`;
    const example = kept.length === 1 ? "" : `, such as ${itemText(kept[0])}`;
    notify?.(`The table ${table.name} keeps its own version of ${which} of ${table.file}${example}.`);
  }
  for (const name of otherIndexes) {
    notify?.(`${table.file} does not define the index ${name} of ${table.name}, which stays until you delete it.`);
  }
}

/** Returns the keys of the items that it has left alone, because something other than a file has written them. */
async function putChangedItems(
  { table, items }: Update,
  send: SendRequest,
  { concurrency = 1, onUpdating }: ApplyOptions,
): Promise<readonly Item[]> {
  const TableName = table.name;
  const changeByInput = new Map<object, ChangedItem>(items.map((each) => [{ TableName, Item: each.item }, each]));
  const kept: Item[] = [];
  const putUnlessEdited: SendRequest = async (operation, input) => {
    const { key, versions } = changeByInput.get(input)!;
    const read = send("GetItem", { TableName, Key: key, ConsistentRead: true }).catch((error: unknown) => {
      // PutItem explains an invalid key better.
      if (!String(error).includes("ValidationException")) throw error;
    });
    const stored = valueAt(await read, "Item");
    if (isJson(stored) && !versions.includes(itemDigest(stored as Item))) kept.push(key);
    else await send(operation, input);
  };
  const puts = [...changeByInput.keys()].map((input) => ({ operation: "PutItem", input }) as const);
  const requests = [...table.requests.slice(0, 1), ...puts];
  await putItems({ ...table, requests }, putUnlessEdited, { concurrency, onItem: () => onUpdating?.(TableName) });
  return kept;
}
