// The command by which an import stores several items with one log entry. It is a PutItem of the first item with one
// more member, so that a node of version 0.8 stores that item and ignores the rest.
import { compareBytes } from "@azimuth/foundation/bytes.ts";
import type { PutItemCommand } from "../items/put-item.ts";
import type { ItemPosition, Outcome, WriteCommand } from "../operation.ts";

/** The request header that marks a BatchWriteItem of `azimuth import`. Other servers ignore it. */
export const importHeader = "x-azimuth-import";

export interface ImportedItem {
  readonly position: ItemPosition;
  readonly item: Uint8Array;
}

export interface ImportWrite extends PutItemCommand {
  /** Further items, with ascending keys. */
  readonly following: readonly ImportedItem[];
  /** Whether the table is already available to clients, as it is during `azimuth import`. */
  readonly isBesideClients?: boolean;
}

export interface ImportWriteOutcome extends Outcome {
  /**
   * How many of the items, from the first on, the table and its indexes now have. The sender repeats the others. It is
   * absent if the command was executed as a PutItem of the first item, as version 0.8 always does.
   */
  readonly stored?: number;
}

export function isImportWrite(command: WriteCommand): command is ImportWrite {
  return command.operation === "PutItem" && command["following"] !== undefined;
}

/** Groups puts by partition, each group with ascending keys. */
export function sortedByPartition<Put extends PutItemCommand>(
  puts: readonly Put[],
  partitionFor: (tableId: number, token: string, key: Uint8Array) => { readonly partition: number } | undefined,
): readonly (readonly Put[])[] {
  const sorted = puts.toSorted((one, other) => compareBytes(one.position.key, other.position.key));
  const groupOf = ({ tableId, position }: Put): number =>
    partitionFor(tableId, position.token, position.key)?.partition ?? -tableId;
  return [...Map.groupBy(sorted, groupOf).values()];
}

/** The puts must be consecutive ones of such a group. */
export function mergePuts([first, ...rest]: readonly PutItemCommand[]): ImportWrite {
  return { ...(first as PutItemCommand), following: rest.map(({ position, item }) => ({ position, item })) };
}
