// Creates the tables that files define. The caller supplies the transport, with its signatures and retries.
import { Database, type CallOperation } from "../data/database.ts";
import { TemplateError } from "../templates/template-error.ts";
import { valueAt, type TableRequest, type TableSetup } from "./table-setup.ts";

/** Sends a request and returns its response. It throws for an error, and when its own deadline has passed. */
export type SendRequest = (operation: string, input: object) => Promise<unknown>;

/** The file beside a local cluster's plan that holds its TableSetups, from which a reset restores them. */
export const declaredTablesFile = "declared-tables.json";

/** Creates the tables that do not exist, and returns their names once they are ACTIVE. Throws a TemplateError. */
export async function createTables(tables: readonly TableSetup[], send: SendRequest): Promise<readonly string[]> {
  if (tables.length === 0) return [];
  const existing = await new Database(send as CallOperation).listTables();
  const missing = tables.filter(({ name }) => !existing.includes(name));
  for (const table of missing) {
    await createTable(table, send).catch(({ message }: Error) => {
      throw new TemplateError(table, message);
    });
  }
  return missing.map(({ name }) => name);
}

async function createTable({ name: TableName, requests }: TableSetup, send: SendRequest): Promise<void> {
  await sendAll(requests.slice(0, 1), send);
  try {
    while (valueAt(await send("DescribeTable", { TableName }), "Table", "TableStatus") === "CREATING");
    await sendAll(requests.slice(1), send);
  } catch (error) {
    // The next start would leave an incomplete table alone.
    await send("DeleteTable", { TableName }).catch(() => undefined);
    throw error;
  }
}

/** Brings back the tables and their initial items after all tables were emptied or dropped. */
export async function restoreDeclaredTables(tables: readonly TableSetup[], send: SendRequest): Promise<void> {
  const created = await createTables(tables, send);
  const requests = tables.filter(({ name }) => !created.includes(name)).flatMap((table) => table.requests);
  await sendAll(requests.filter(({ operation }) => operation === "PutItem"), send);
}

async function sendAll(requests: readonly TableRequest[], send: SendRequest): Promise<void> {
  for (const { operation, input } of requests) await send(operation, input);
}
