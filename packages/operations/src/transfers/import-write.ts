// The command by which an import stores several items with one log entry. It is a PutItem of the first item with one
// more member, so that a node of version 0.8 stores that item and ignores the rest.
import type { PutItemCommand } from "../items/put-item.ts";
import type { ItemPosition, Outcome, WriteCommand } from "../operation.ts";

export interface ImportedItem {
  readonly position: ItemPosition;
  readonly item: Uint8Array;
}

export interface ImportWrite extends PutItemCommand {
  /** Further items, with ascending keys. */
  readonly following: readonly ImportedItem[];
}

export interface ImportWriteOutcome extends Outcome {
  /**
   * How many of the items, from the first on, the table and its indexes now have. The sender repeats the others. It is
   * absent in the response of version 0.8.
   */
  readonly stored?: number;
}

export function isImportWrite(command: WriteCommand): command is ImportWrite {
  return command.operation === "PutItem" && command["following"] !== undefined;
}
