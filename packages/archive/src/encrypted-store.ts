// The archive of an encrypted cluster: each object of a table or of metrics is sealed (encrypted and authenticated)
// with the cluster key. Its name, here `label`, is authenticated with it. Objects that were written before the cluster
// had a key are read as they are, until `encryptArchive` replaces them. After that an unsealed object can only come
// from somebody without the key, and is rejected. The control plane records that the conversion is complete, because a
// note in the bucket could be deleted by the same person.
import type { Random } from "@azimuth/foundation/random.ts";
import { isSealed, seal, unseal } from "@azimuth/storage/encryption/envelope.ts";
import { tableOfKey } from "./archive-names.ts";
import { clusterOfMetricsKey } from "./metrics-names.ts";
import { ArchiveDamage, chunksOf, joined, readWhole, StoreProblem, type ObjectStore } from "./object-store.ts";
import { isOfOtherCluster } from "./owners.ts";

export interface EncryptedStore extends ObjectStore {
  /** Encrypts the cluster's unencrypted objects, and returns their number. */
  encryptArchive(clusterId: string): Promise<number>;
}

export interface ArchiveEncryption {
  /** Returns the cluster key; undefined while there is none. */
  readonly keyOf: () => Uint8Array | undefined;
  /** True once every object of the cluster's tables and metrics is sealed. */
  readonly isComplete: () => boolean;
  readonly random: Random;
}

export function encryptStore(store: ObjectStore, { keyOf, isComplete, random }: ArchiveEncryption): EncryptedStore {
  const mustBeSealed = (label: string): boolean => isConfidential(label) && isComplete();
  const put: ObjectStore["put"] = async (label, content) => {
    const key = keyOf();
    if (key === undefined && mustBeSealed(label)) {
      throw new StoreProblem("AccessDenied", "the cluster's archive is encrypted, and --key-file is missing");
    }
    if (key === undefined || !isConfidential(label)) return store.put(label, content);
    const chunks: Uint8Array[] = [];
    for await (const chunk of chunksOf(content)) chunks.push(chunk);
    return store.put(label, seal(joined(chunks), { key, label }, random));
  };
  return {
    ...store,
    put,
    async get(label) {
      const stored = await readWhole(store, label);
      if (stored === undefined) return undefined;
      if (!isSealed(stored)) {
        if (!mustBeSealed(label)) return chunksOf(stored);
        throw new ArchiveDamage("AccessDenied", `${label} is not encrypted, so this cluster has not written it`);
      }
      const key = keyOf();
      if (key === undefined) throw new StoreProblem("AccessDenied", `${label} is encrypted, and --key-file is missing`);
      const content = unseal(stored, { key, label });
      if (content !== undefined) return chunksOf(content);
      throw new ArchiveDamage("AccessDenied", `${label} is damaged, or encrypted with another key`);
    },
    async encryptArchive(clusterId) {
      if (keyOf() === undefined) throw new StoreProblem("AccessDenied", "this node has no --key-file");
      if (clusterId === "") throw new StoreProblem("Unavailable", "this node does not know its cluster yet");
      let count = 0;
      for await (const { key } of store.list("")) {
        if (!(await isOfCluster(store, key, clusterId))) continue;
        const stored = await readWhole(store, key);
        if (stored === undefined || isSealed(stored)) continue;
        // A name always has the same content. If this revives an object that garbage collection just deleted, the next
        // collection deletes it. Revived metrics are moved to their table again, as the same items.
        await put(key, stored);
        count++;
      }
      return count;
    },
  };
}

/** Ownership records stay unencrypted, because other clusters in the bucket read them. */
function isConfidential(label: string): boolean {
  return tableOfKey(label) !== undefined || clusterOfMetricsKey(label) !== undefined;
}

async function isOfCluster(store: ObjectStore, label: string, clusterId: string): Promise<boolean> {
  const table = tableOfKey(label);
  if (table === undefined) return clusterOfMetricsKey(label) === clusterId;
  return !(await isOfOtherCluster(store, table, clusterId));
}
