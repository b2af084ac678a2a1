// Divides the items of a bulk job into the batches that each become one log entry.
import type { TableDefinition } from "@azimuth/model/table.ts";

const itemsPerEntryMax = 128;
/** A batch ends with the item that reaches this size. */
const bytesPerEntry = 256 << 10;

/** If the job changes the items of a `table`, each counts once more for every index, whose changes share the entry. */
export function* bulkBatches<Item>(
  items: readonly Item[],
  bytesOf: (item: Item) => number,
  table: TableDefinition | undefined,
): Generator<readonly Item[]> {
  const copies = 1 + (table?.indexes?.length ?? 0);
  let batch: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    batch.push(item);
    bytes += copies * bytesOf(item);
    if (batch.length < itemsPerEntryMax && bytes < bytesPerEntry) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
