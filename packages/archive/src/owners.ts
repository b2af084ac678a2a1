// Records which cluster each table's archive belongs to. A cluster deletes the archives of tables that it does not
// know, so without this, clusters that share a bucket would delete each other's backups.
//
// Invariant: `owners/TABLE` is written before the first object of the table. It is never deleted, since nodes cache
// that they wrote it.
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import { readWhole, StoreProblem, type ObjectStore } from "./object-store.ts";

/**
 * Wraps the store that partitions write to, recording owners. `clusterId` is empty until the node has a cluster map.
 */
export function withOwners(store: ObjectStore, clusterId: () => string): ObjectStore {
  const recordedTables = new Set<string>();
  return {
    ...store,
    async put(key, content) {
      const table = key.slice(0, key.indexOf("/"));
      if (!recordedTables.has(table)) {
        if (clusterId() === "") throw new StoreProblem("Unavailable", "this node does not know its cluster yet");
        await store.put(ownerKey(table), utf8(clusterId()));
        recordedTables.add(table);
      }
      await store.put(key, content);
    },
  };
}

/** Returns false for an archive written by a version that recorded no owner. */
export async function isOfOtherCluster(store: ObjectStore, table: string, clusterId: string): Promise<boolean> {
  const owner = await ownerOf(store, table);
  return owner !== undefined && owner !== clusterId;
}

/** Returns the id of the table's cluster, if it is recorded. */
export async function ownerOf(store: ObjectStore, table: string): Promise<string | undefined> {
  const owner = await readWhole(store, ownerKey(table));
  return owner && fromUtf8(owner);
}

/** Lists the tables that have ever had objects in the store. */
export async function ownedTables(store: ObjectStore): Promise<readonly string[]> {
  const prefix = ownerKey("");
  const tables: string[] = [];
  for await (const { key } of store.list(prefix)) tables.push(key.slice(prefix.length));
  return tables;
}

function ownerKey(table: string): string {
  return `owners/${table}`;
}
