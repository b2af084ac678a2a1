// Creates a system table on first use. System tables belong to the cluster itself, and clients cannot see them.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { CreateTableCommand } from "@azimuth/model/table-commands.ts";
import type { ControlClient } from "../control/control-client.ts";
import type { DispatchContext } from "../delivery/dispatch.ts";
import { failureOf, pause, promised } from "./outcomes.ts";
import type { TableCatalog } from "./table-catalog.ts";

export interface EnsureTableDeps {
  readonly clock: Clock;
  readonly catalog: TableCatalog;
  readonly controlClient: ControlClient;
}

const pollMs = 20;

/** Returns a system table, and creates it first if it does not exist. */
export async function ensureSystemTable(
  { catalog, clock, controlClient }: EnsureTableDeps,
  wanted: Omit<CreateTableCommand, "operation">,
  { trace, deadline }: Pick<DispatchContext, "trace" | "deadline">,
): Promise<TableDefinition> {
  const { name } = wanted.definition;
  const known = catalog.find(name);
  if (known !== undefined) return known;
  await promised((done) => {
    const command = { operation: "CreateTable", ...wanted } as const;
    controlClient.send(command, { trace, deadlineMs: deadline - clock.now(), isIdempotent: true }, done);
  });
  while (clock.now() < deadline) {
    await catalog.prepare([name], { trace, deadline });
    const table = catalog.find(name);
    if (table !== undefined) return table;
    await pause(clock, pollMs);
  }
  throw failureOf({ kind: "unavailable", reason: `the table ${name} is not ready` });
}
