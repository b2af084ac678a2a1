// Creates the tables that files define. The caller supplies the transport, with its signatures and retries.
import { Database, type CallOperation } from "../data/database.ts";
import type { Json } from "../data/item.ts";
import { TemplateError } from "../templates/template-error.ts";
import { valueAt, type TableRequest, type TableSetup } from "./table-setup.ts";

/** Sends a request and returns its response. It throws for an error, and when its own deadline has passed. */
export type SendRequest = (operation: string, input: object) => Promise<unknown>;

/** The file beside a local cluster's plan that holds its TableSetups, from which a reset restores them. */
export const declaredTablesFile = "declared-tables.json";
/** The file beside it that holds the definitions which were last applied (apply-tables.ts). */
export const appliedTablesFile = "applied-tables.json";

const concurrentRecoveriesMax = 50;

export interface CreationOptions {
  /** The most items that are written at once; 1 by default. Those with one partition key keep their order. */
  readonly concurrency?: number;
  /** Called after each table and each item, with the numbers that are done and due. */
  readonly onProgress?: (progress: Readonly<Record<"tables" | "tablesDue" | "items" | "itemsDue", number>>) => void;
  /** Called when a table has all its items. */
  readonly onCreated?: (table: TableSetup) => void;
  /** The wait between two polls of a table that is CREATING; none by default. */
  readonly pause?: () => Promise<void>;
}

/**
 * Creates the tables that do not exist, and returns their names once they are ACTIVE. A table that is reported as
 * CREATING is completed after the others have been created, so that the waits overlap. Throws a TemplateError.
 */
export async function createTables(
  tables: readonly TableSetup[],
  send: SendRequest,
  { concurrency = 1, onProgress, onCreated, pause }: CreationOptions = {},
): Promise<readonly string[]> {
  if (tables.length === 0) return [];
  const existing = await new Database(send as CallOperation).listTables();
  const missing = tables.filter(({ name }) => !existing.includes(name));
  const progress = { tables: 0, tablesDue: missing.length, items: 0, itemsDue: missing.flatMap(itemsOf).length };
  const count = (what: "tables" | "items"): void => {
    progress[what]++;
    onProgress?.(progress);
  };
  const incomplete = new Set<TableSetup>();
  const complete = async (table: TableSetup): Promise<void> => {
    await sendAll(
      table.requests.slice(1).filter(({ operation }) => operation !== "PutItem"),
      send,
    );
    await putItems(table, send, { concurrency, onItem: () => count("items") });
    incomplete.delete(table);
    onCreated?.(table);
    count("tables");
  };
  try {
    await forEachTable(missing, async (table) => {
      await sendAll(table.requests.slice(0, 1), send);
      incomplete.add(table);
      if (!(await isCreating(table, send))) await complete(table);
    });
    await forEachTable([...incomplete], async (table) => {
      while (await isCreating(table, send)) await pause?.();
      await complete(table);
    });
  } catch (error) {
    for (const { name: TableName, requests } of incomplete) {
      if (valueAt(requests[0]?.input, "DeletionProtectionEnabled") === true) {
        await send("UpdateTable", { TableName, DeletionProtectionEnabled: false }).catch(() => undefined);
      }
      await send("DeleteTable", { TableName }).catch(() => undefined);
    }
    throw error;
  }
  return missing.map(({ name }) => name);
}

/** Enables point-in-time recovery where a table's file has it. Each request takes a second, so they overlap. */
export async function enableRecovery(tables: readonly TableSetup[], send: SendRequest): Promise<void> {
  const waiting = tables.filter(({ recoveryDays }) => recoveryDays !== undefined);
  const enable = async ({ name, recoveryDays }: TableSetup): Promise<void> =>
    void (await send("UpdateContinuousBackups", recoveryInput(name, recoveryDays)));
  while (waiting.length > 0) {
    await Promise.all(waiting.splice(0, concurrentRecoveriesMax).map((table) => forEachTable([table], enable)));
  }
}

/** Returns the input of UpdateContinuousBackups. Without a period it disables recovery. */
export function recoveryInput(TableName: string, RecoveryPeriodInDays: unknown): Json {
  const PointInTimeRecoveryEnabled = RecoveryPeriodInDays !== undefined;
  return { TableName, PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled, RecoveryPeriodInDays } };
}

/** Acts on the tables in turn, and throws the first error as a TemplateError of its table. */
export async function forEachTable(
  tables: readonly TableSetup[],
  act: (table: TableSetup) => Promise<void>,
): Promise<void> {
  for (const table of tables) {
    await act(table).catch((error: Error) => {
      throw error instanceof TemplateError ? error : new TemplateError(table, error.message);
    });
  }
}

async function isCreating({ name: TableName }: TableSetup, send: SendRequest): Promise<boolean> {
  return valueAt(await send("DescribeTable", { TableName }), "Table", "TableStatus") === "CREATING";
}

/** Brings back the tables and their initial items after all tables were emptied or dropped. */
export async function restoreDeclaredTables(
  tables: readonly TableSetup[],
  send: SendRequest,
  { concurrency, onProgress, pause }: { readonly concurrency: number; onProgress(): void; pause(): Promise<void> },
): Promise<void> {
  const created = await createTables(tables, send, { concurrency, onProgress, pause });
  await enableRecovery(
    tables.filter(({ name }) => created.includes(name)),
    send,
  );
  for (const table of tables) {
    if (!created.includes(table.name)) await putItems(table, send, { concurrency, onItem: onProgress });
  }
}

export async function putItems(
  table: TableSetup,
  send: SendRequest,
  { concurrency, onItem }: { readonly concurrency: number; onItem(): void },
): Promise<void> {
  const keyName = [valueAt(table.requests[0]?.input, "KeySchema")]
    .flat()
    .map((element) => valueAt(element, "KeyType") === "HASH" && valueAt(element, "AttributeName"))
    .find(Boolean);
  const keyOf = ({ input }: TableRequest): string =>
    concurrency === 1 ? "" : JSON.stringify(valueAt(input, "Item", String(keyName)));
  const groups = Map.groupBy(itemsOf(table), keyOf).values();
  const errors: unknown[] = [];
  const work = async (): Promise<void> => {
    for (const group of groups) {
      for (const { operation, input } of group) {
        if (errors.length > 0) return;
        await send(operation, input).then(onItem, (error: unknown) => errors.push(error));
      }
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  if (errors.length > 0) throw errors[0];
}

function itemsOf({ requests }: TableSetup): readonly TableRequest[] {
  return requests.filter(({ operation }) => operation === "PutItem");
}

async function sendAll(requests: readonly TableRequest[], send: SendRequest): Promise<void> {
  for (const { operation, input } of requests) await send(operation, input);
}
