// Rejects UpdateTable changes that must wait for another change in progress. Units and billing mode change one at a
// time. Indexes cannot change while the units do, nor the units while an index is being created or deleted.
//
// Everything else can be changed meanwhile: a table that is UPDATING rejects individual settings, not every request
// (measured: packages/operations/docs/messages.md, Q).
import type { IndexDefinition, TableDefinition } from "@azimuth/model/table.ts";
import type { UpdateTableCommand } from "@azimuth/model/table-commands.ts";

export const stillInUse = "Attempt to change a resource which is still in use: ";

type Change = Pick<UpdateTableCommand, "change" | "indexUpdate">;

/** Returns DynamoDB's message for what the table is busy with; undefined if the change can begin. */
export function busyProblem(table: TableDefinition, { change, indexUpdate }: Change): string | undefined {
  if (table.status !== "UPDATING") return undefined;
  if (change.stream !== undefined) return `Table: ${table.name} is in the process of being updated.`;
  const changes = indexUpdate?.kind === "change" ? indexUpdate.changes : [];
  for (const { name } of changes) {
    const inUse = problemOfIndex(table, table.indexes?.find((index) => index.name === name));
    if (inUse !== undefined) return inUse;
  }
  const under = indexesInProgress(table);
  if (change.billingMode !== undefined || [change, ...changes].some(({ throughput }) => throughput !== undefined)) {
    return problemOfUnits(table, under);
  }
  if ([change, ...changes].some(({ onDemandMaximum }) => onDemandMaximum !== undefined)) {
    return `OnDemandThroughput cannot be updated while ${under === undefined
      ? "BillingMode update"
      : `index ${under.isCreated ? "creation" : "deletion"}`} is in progress${under?.isCreated === true
      ? ` for indexes: [${under.names}]`
      : ""}`;
  }
  const isOnline = indexUpdate?.kind === "create" || indexUpdate?.kind === "delete";
  if (!isOnline || under !== undefined) return undefined;
  return `Can't create or delete indexes while table IOPS are being updated. Table: ${table.name}`;
}

/** Returns why an index cannot be changed yet; undefined if it is active or backfilling. */
export function problemOfIndex(table: TableDefinition, index: IndexDefinition | undefined): string | undefined {
  if (index === undefined || index.kind === "local") return undefined;
  const subject = `Table: ${table.name} Index: ${index.name}`;
  if (index.status === "DELETING") return `Index is being deleted. ${subject}`;
  if (index.status !== "CREATING" || index.backfilling) return undefined;
  return `Index is being created but is not backfilling yet. ${subject}`;
}

interface IndexesInProgress {
  readonly isCreated: boolean;
  readonly names: string;
}

/** Returns the indexes that keep the table UPDATING; undefined if a change of units does. */
function indexesInProgress({ indexes = [] }: TableDefinition): IndexesInProgress | undefined {
  const waited = indexes.filter(({ kind, status, backfilling }) =>
    kind === "global" && (status === "DELETING" || (status === "CREATING" && !backfilling)));
  if (waited.length === 0) return undefined;
  return { isCreated: waited[0]?.status === "CREATING", names: waited.map(({ name }) => name).join(", ") };
}

function problemOfUnits({ name }: TableDefinition, under: IndexesInProgress | undefined): string {
  if (under === undefined) return `Table IOPS are currently being updated. Table: ${name}`;
  const done = under.isCreated ? "created" : "deleted";
  return `Can't change table IOPS when an index is being ${done}. Table: ${name} Indexes: [${under.names}]`;
}
