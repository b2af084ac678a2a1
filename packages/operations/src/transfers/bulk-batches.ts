// Divides the items of a bulk job into the batches that each become one log entry.

const itemsPerEntryMax = 128;
/** A batch ends with the item that reaches this size. */
const bytesPerEntry = 256 << 10;

export function* bulkBatches<Item>(
  items: readonly Item[],
  bytesOf: (item: Item) => number,
): Generator<readonly Item[]> {
  let batch: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    batch.push(item);
    bytes += bytesOf(item);
    if (batch.length < itemsPerEntryMax && bytes < bytesPerEntry) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
