// A node's data key: random, and kept in its directory encrypted under the cluster key (envelope.ts). The file's
// presence marks a directory as encrypted, and it gives the format version of the engine's pairs (engine-cipher.ts):
//
//  version 1       key:32, under the label "data-key"
//   later versions  version:1 · key:32, under another label, so that programs that know only version 1 cannot open it
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Random } from "@azimuth/foundation/random.ts";
import { replaceDurably } from "@azimuth/foundation/disk/real-durability.ts";
import { saltedName } from "./encrypted-files.ts";
import { keyBytes, seal, unseal } from "./envelope.ts";
import type { FormatVersion } from "./key-cipher.ts";
import { KeyProblem, type ClusterKey } from "./real-cluster-key.ts";

export interface DataKey {
  readonly key: Uint8Array;
  readonly version: FormatVersion;
}

const fileName = "data-key";
const labelWithVersion = "data-key with form";
const newestVersion = 3;

export function hasDataKey(directory: string): boolean {
  return existsSync(join(directory, fileName));
}

/** Returns undefined if the directory is not encrypted. May throw a KeyProblem; writes nothing. */
export function readDataKey(directory: string, clusterKey: ClusterKey | undefined): DataKey | undefined {
  if (!hasDataKey(directory)) {
    const log = join(directory, "log");
    if (!existsSync(log) || !readdirSync(log).some((name) => saltedName.test(name))) return undefined;
    throw new KeyProblem(`${directory} is encrypted, and its file ${fileName} is missing.`);
  }
  if (clusterKey === undefined) throw new KeyProblem(`${directory} is encrypted: name its key with --key-file.`);
  const envelope = readFileSync(join(directory, fileName));
  const firstVersionKey = unseal(envelope, { key: clusterKey.key, label: fileName });
  if (firstVersionKey !== undefined) return { key: firstVersionKey, version: 1 };
  const content = unseal(envelope, { key: clusterKey.key, label: labelWithVersion });
  if (content === undefined) {
    throw new KeyProblem(`The key in ${clusterKey.file} is not the one that ${directory} is encrypted with.`);
  }
  const [version] = content;
  if (version !== 2 && version !== 3) throw new KeyProblem(`${directory} was encrypted by a newer version of Azimuth.`);
  return { key: content.subarray(1), version };
}

/**
 * Returns the key to write with, and creates it if the directory has none. Format version 3 can read version 2, so such
 * a directory only gets the new number, which keeps out programs that could not read what is written next.
 */
export function settleDataKey(directory: string, clusterKey: ClusterKey, random: Random): DataKey {
  const found = readDataKey(directory, clusterKey);
  if (found !== undefined && found.version !== 2) return found;
  const dataKey = found?.key ?? random.forSecrets().bytes(keyBytes);
  const content = Uint8Array.of(newestVersion, ...dataKey);
  const sealed = seal(content, { key: clusterKey.key, label: labelWithVersion }, random);
  replaceDurably(join(directory, fileName), sealed, { mode: 0o600 });
  return { key: dataKey, version: newestVersion };
}
