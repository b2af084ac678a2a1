// Carries out `azimuth export` and `azimuth import`. The last sentence counts what was done; it goes to the standard
// error when the items go to the standard output.
import type { CommandContext } from "../context.ts";
import { findService } from "../find-service.ts";
import { exportTable } from "./export-table.ts";
import { importTable } from "./import-table.ts";
import { TableClient } from "./table-client.ts";
import type { ExportCommand, ImportCommand } from "./transfer-input.ts";

/** The exit code: 1 when something was left out. */
export async function runTransferCommand(
  context: Pick<CommandContext, "invocation" | "environment" | "print">, command: ExportCommand | ImportCommand,
): Promise<number> {
  const { invocation, environment, print } = context;
  const client = new TableClient(findService(invocation, environment, command.where));
  const { sentence, isWhole } = command.kind === "export-table"
    ? await exportTable(client, command, invocation.folder)
    : await importTable(client, command, invocation.folder);
  const isPiped = command.kind === "export-table" && command.file === "-";
  if (isPiped && sentence !== "") process.stderr.write(`${sentence}\n`);
  else if (sentence !== "") print(`${sentence}\n`);
  return isWhole ? 0 : 1;
}
