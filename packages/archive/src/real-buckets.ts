// Opens the buckets that a process is configured with.
import { isAbsolute } from "node:path";
import type { ProcessScope } from "@azimuth/foundation/scope/process-scope.ts";
import { KeyProblem, type ClusterKey } from "@azimuth/storage/encryption/real-cluster-key.ts";
import { isBucketName, type BucketSettings } from "./bucket-flags.ts";
import { encryptStore, type ArchiveEncryption, type EncryptedStore } from "./encrypted-store.ts";
import { StoreProblem, type Buckets, type ObjectStore } from "./object-store.ts";
import { createRealFolderStore } from "./real-folder-store.ts";
import { createRealS3Store } from "./real-s3-store.ts";
import type { SourceLocation } from "./recovery/source-archive.ts";
import { storeWithin } from "./scoped-store.ts";

export interface ProcessBuckets extends BucketSettings {
  /** The scope of the process that uses the buckets. */
  readonly scope?: ProcessScope;
}

/** Opens the store in which tables are archived; returns undefined if there is none. */
export function openRealArchive(settings: ProcessBuckets): ObjectStore | undefined {
  return settings.archive === undefined ? undefined : openRealBuckets(settings).open(settings.archive);
}

/** Opens the archive, encrypting the objects of tables and metrics as soon as the cluster has a key. */
export function openEncryptedArchive(
  settings: ProcessBuckets,
  clusterKey: () => ClusterKey | undefined,
  rest: Omit<ArchiveEncryption, "keyOf">,
): EncryptedStore | undefined {
  const store = openRealArchive(settings);
  return store && encryptStore(store, { ...rest, keyOf: keyGetter(clusterKey) });
}

/** Returns the function that opens another cluster's archive: an absolute path, or the name of a bucket. */
export function realSourceOpener(
  settings: ProcessBuckets,
  clusterKey: () => ClusterKey | undefined,
): (location: string) => SourceLocation | undefined {
  return (location) => {
    const isFolder = isAbsolute(location);
    if (!isFolder && !isBucketName(location)) return undefined;
    const folders = isFolder ? new Map([[location, location]]) : settings.folders;
    const store = openRealBuckets({ ...settings, folders }).open(location);
    return store && { store, key: keyGetter(clusterKey)() };
  };
}

function keyGetter(clusterKey: () => ClusterKey | undefined): ArchiveEncryption["keyOf"] {
  return () => {
    try {
      return clusterKey()?.key;
    } catch (error) {
      throw error instanceof KeyProblem ? new StoreProblem("AccessDenied", error.message) : error;
    }
  };
}

export function openRealBuckets({ folders, s3, scope }: ProcessBuckets): Buckets {
  return {
    open(name) {
      const folder = folders.get(name);
      const store = folder === undefined ? s3 && createRealS3Store(s3, name) : createRealFolderStore(folder);
      return store && scope ? storeWithin(scope, store) : store;
    },
  };
}
