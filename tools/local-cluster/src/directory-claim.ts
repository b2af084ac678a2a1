// Decides which folder may hold a local cluster: one that already does, or one without files of the user's. A start
// marks it with its .gitignore before it writes anything else. No command adopts any other folder, or locks it.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { draftName, entryAt } from "@azimuth/foundation/disk/real-own-files.ts";
import { findEntry, isFolder } from "@azimuth/foundation/disk/real-own-folders.ts";
import { makeFolders } from "@azimuth/foundation/real-folders.ts";
import { isLockFile } from "./directory-lock.ts";
import { addIgnoreFile, isOwnIgnoreFile } from "./ignore-files.ts";
import { hasEmptyPlan, readLastPlan, tlsFolder } from "./local-files.ts";
import { UnusableDirectory } from "./start-failure.ts";

/** The entries that a file system, a file manager or Git needs in a folder that is otherwise empty. */
const placeholder = /^(lost\+found|\.DS_Store|Thumbs\.db|desktop\.ini|\.gitkeep|\.keep)$/;
const certificateFile = /^(tls\.(crt|key)|ca\.crt|authority(-key)?\.pem|\.\..+)$/;

/** Returns `data` in the folder, or `azimuth-data` if the project has a use for that name. */
export function defaultDirectoryIn(folder: string): string {
  const [usual, other] = [join(folder, "data"), join(folder, "azimuth-data")];
  try {
    if (isClusterDirectory(usual)) return usual;
    const isTaken = entryAt(usual) !== undefined && (!isFolder(usual) || !isVacant(usual) || isReserved(usual));
    return isTaken || isClusterDirectory(other) ? other : usual;
  } catch {
    // The folder may be another user's cluster. A command that needs it reports that it cannot be read.
    return usual;
  }
}

/** A folder that Git keeps for the project will get the project's files, which the cluster's .gitignore would hide. */
function isReserved(directory: string): boolean {
  const has = (names: RegExp): boolean => findEntry(directory, (name) => names.test(name)) !== undefined;
  return has(/^\.(git)?keep$/) && !has(/^(tls|node-\d+|archive)$/);
}

/** Creates the directory if it is missing. Throws an UnusableDirectory if it has other files but no cluster. */
export function claimDirectory(directory: string): void {
  makeFolders(directory);
  // A concurrent start may fill the directory, so its mark is read last.
  const other = otherEntryIn(directory);
  if (other === undefined) return void addIgnoreFile(directory, "all");
  if (isClusterDirectory(directory)) return;
  throw new UnusableDirectory(
    `${directory} has files that are not a cluster's, such as ${other}: move them, or name a new or empty ` +
      `folder with --data, such as ${join(directory, "azimuth")}.`,
  );
}

export function isClusterDirectory(directory: string): boolean {
  if (!isFolder(directory)) return false;
  return (
    isOwnIgnoreFile(join(directory, ".gitignore")) ||
    readLastPlan(directory) !== undefined ||
    (hasEmptyPlan(directory) && existsSync(tlsFolder(directory))) ||
    ["node-1", "node-2", "node-3"].some((node) => existsSync(join(directory, node, "log", "identity.json")))
  );
}

/** Returns whether a new cluster may take the directory. Throws the system's error if it cannot be listed. */
export function isVacant(directory: string): boolean {
  return entryAt(directory) === undefined || otherEntryIn(directory) === undefined;
}

/** The user may have prepared certificates, and links or mounts that put a node or the archive on another disk. */
function otherEntryIn(directory: string): string | undefined {
  return findEntry(directory, (name) => {
    const path = join(directory, name);
    const hasOnly = (names: RegExp): boolean => isFolder(path) && !findEntry(path, (inner) => !names.test(inner));
    if (name === "tls") return !hasOnly(certificateFile);
    if (/^(node-\d+|archive)$/.test(name)) return !hasOnly(placeholder);
    return !placeholder.test(name) && !draftName.test(name) && !isLockFile(path);
  });
}
