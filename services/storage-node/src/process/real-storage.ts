// Opens a node's data directory: RocksDB behind the write buffer and the read cache, and the folder of the log. Both
// are encrypted if there is a cluster key.
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import { keepToOwner } from "@azimuth/foundation/real-folders.ts";
import { databasesSetAside, markIfDamaged, setAsideIfDamaged } from "@azimuth/storage/damage/real-damaged-database.ts";
import { emptyIfRemoved } from "@azimuth/storage/damage/real-removed-node.ts";
import type { Disk } from "@azimuth/storage/disk.ts";
import { openNodeData, type NodeDataOptions } from "@azimuth/storage/encryption/real-node-data.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import { withFileFaults } from "@azimuth/storage/faulty-disk.ts";
import type { Files } from "@azimuth/storage/files.ts";
import { CachingEngine } from "@azimuth/storage/read-cache/caching-engine.ts";
import { createRealDisk } from "@azimuth/storage/real-disk.ts";
import { createRealFiles } from "@azimuth/storage/real-files.ts";
import { BufferingEngine } from "@azimuth/storage/write-buffer/buffering-engine.ts";

export interface StorageOptions extends NodeDataOptions {
  /** The active faults, of which the files inject slow and failed syncs. */
  readonly faults: ActiveFaults;
  /** Replaces `createRealFiles`. */
  readonly openFiles?: typeof createRealFiles;
  /** The size limit of the read cache, if not the default. */
  readonly cachedBytesMax?: number | undefined;
}

export interface NodeStorage {
  readonly engine: Engine;
  readonly files: Files;
  readonly disk: Disk;
  /** The error for which the previous database was set aside at this start, if it was. */
  readonly databaseDamage?: string | undefined;
  /** Deletes the databases that were set aside. It is absent if there are none. */
  readonly deleteDamaged?: (() => Promise<void>) | undefined;
}

export function openRealStorage(options: StorageOptions, done: (storage: NodeStorage) => void): void {
  const { clock, log, faults, onFatal, openFiles = createRealFiles } = options;
  const directory = join(options.directory, "log");
  if (emptyIfRemoved(options.directory)) log.warn("the data of the removed node is deleted; it joins as a new node");
  let databaseDamage: string | undefined;
  try {
    databaseDamage = setAsideIfDamaged(options.directory);
  } catch (error) {
    return onFatal(error as Error);
  }
  if (databaseDamage !== undefined) log.error("the database is set aside, and is rebuilt", { reason: databaseDamage });
  const onDatabaseFatal = (error: Error): void => {
    markIfDamaged(options.directory, error);
    onFatal(error);
  };
  openNodeData({ ...options, onFatal: onDatabaseFatal }, ({ database, databasePath, protect }) => {
    const engine = new CachingEngine(new BufferingEngine(database, clock), options.cachedBytesMax);
    // Open the log only now: RocksDB's lock keeps a second process off the directory, and recovery truncates the log.
    const files = protect(withFileFaults(openFiles({ directory, onFatal }), { clock, faults }));
    for (const folder of [directory, databasePath]) {
      if (!keepToOwner(folder)) log.warn("other users may read the items and keys here", { folder });
    }
    const damaged = databasesSetAside(options.directory);
    const deleteDamaged =
      damaged.length === 0
        ? undefined
        : async (): Promise<void> => {
            for (const path of damaged) await rm(path, { recursive: true, force: true });
          };
    done({ engine, files, disk: createRealDisk([directory, databasePath]), databaseDamage, deleteDamaged });
  });
}
