// Turns a write of an import into a task of the write path. It stores those items that this partition holds, and
// nothing once the import has ended, so a late attempt cannot replace what a client has written since.
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ImportWrite, ImportWriteOutcome } from "@azimuth/operations/transfers/import-write.ts";
import { holds } from "@azimuth/placement/boundary.ts";
import type { PartitionDescriptor } from "../descriptor.ts";
import type { WriteRequest } from "../requests.ts";
import { bulkPut, mergeTasks } from "./bulk-writes.ts";
import { nothingToDo, type WriteTask } from "./write-task.ts";

export const nothingStored: ImportWriteOutcome = { stored: 0 };

/** The partition must hold the first item. */
export function importWrite(
  descriptor: PartitionDescriptor,
  { command, epoch, requestToken, attempt }: WriteRequest<ImportWrite>,
  table: TableDefinition,
): WriteTask {
  const items = [command, ...command.following];
  const foreign = items.findIndex(({ position }) => !holds(descriptor, position));
  const own = foreign < 0 ? items : items.slice(0, foreign);
  const puts = mergeTasks(own.map(({ position, item }) => bulkPut(descriptor, table, position.key, item)));
  return {
    epoch,
    requestToken,
    attempt,
    token: command.position.token,
    keys: puts.keys,
    grows: "new",
    changesSeveralItems: true,
    decide: (lookup, current) =>
      current.filling === undefined
        ? nothingToDo(nothingStored)
        : { ...puts.decide(lookup, current), outcome: { stored: own.length } },
  };
}
