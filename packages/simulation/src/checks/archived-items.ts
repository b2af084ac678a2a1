// Reads a table's archive (its snapshots and changes in the object store) at a point in time, as a restore does, and
// returns the items in DynamoDB's JSON.
import type { ObjectStore } from "@azimuth/archive/object-store.ts";
import { openTableAt } from "@azimuth/archive/table-at.ts";
import { encodedItemToJson } from "@azimuth/model/encoded-item-json.ts";

export async function archivedItems(store: ObjectStore, table: string, timestamp: number): Promise<readonly object[]> {
  const archive = await openTableAt(store, table, timestamp);
  const items: object[] = [];
  for (const range of archive.ranges) {
    for await (const page of archive.items(range)) {
      for (const { value } of page) items.push(JSON.parse(encodedItemToJson(value)) as object);
    }
  }
  return items;
}
