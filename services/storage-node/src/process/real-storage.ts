// Opens a node's data directory: RocksDB behind the write buffer and the read cache, and the folder of the log. Both
// are encrypted if there is a cluster key.
import { join } from "node:path";
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import { keepToOwner } from "@azimuth/foundation/real-folders.ts";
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
}

export interface NodeStorage {
  readonly engine: Engine;
  readonly files: Files;
  readonly disk: Disk;
}

export function openRealStorage(options: StorageOptions, done: (storage: NodeStorage) => void): void {
  const { clock, log, faults, onFatal, openFiles = createRealFiles } = options;
  const directory = join(options.directory, "log");
  openNodeData(options, ({ database, databasePath, protect }) => {
    const engine = new CachingEngine(new BufferingEngine(database, clock));
    // Open the log only now: RocksDB's lock keeps a second process off the directory, and recovery truncates the log.
    const files = protect(withFileFaults(openFiles({ directory, onFatal }), { clock, faults }));
    for (const folder of [directory, databasePath]) {
      if (!keepToOwner(folder)) log.warn("other users may read the items and keys here", { folder });
    }
    done({ engine, files, disk: createRealDisk([directory, databasePath]) });
  });
}
