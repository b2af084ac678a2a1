// Carries out `azimuth export` and `azimuth import`. The last sentence counts what was done; it goes to the standard
// error when the items go to the standard output.
import { findService } from "../find-service.ts";
import type { Invocation } from "../invocation.ts";
import { exportTable } from "./export-table.ts";
import { importTable } from "./import-table.ts";
import { TableClient } from "./table-client.ts";
import type { TransferCommand } from "./transfer-command-line.ts";

export interface TransferInvocation {
  readonly invocation: Invocation;
  readonly print: (text: string) => void;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** The exit code: 1 when something was left out. */
export async function runTransferCommand(outside: TransferInvocation, command: TransferCommand): Promise<number> {
  const { invocation, environment, print } = outside;
  const client = new TableClient(findService(invocation, environment, command.where));
  const { sentence, isWhole } = command.kind === "export-table"
    ? await exportTable(client, command, invocation.folder)
    : await importTable(client, command, invocation.folder);
  const isPiped = command.kind === "export-table" && command.file === "-";
  if (isPiped && sentence !== "") process.stderr.write(`${sentence}\n`);
  else if (sentence !== "") print(`${sentence}\n`);
  return isWhole ? 0 : 1;
}
