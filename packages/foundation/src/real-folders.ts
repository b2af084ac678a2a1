// Creates a folder and its missing parents. Node's recursive mkdir loops forever where the system reports ENOENT
// although the parent exists, as Linux does in /proc. So the first missing folder is created separately, and an error
// there is final. New folders are synced, because a power cut would otherwise lose them with the synced files in them.
import fs from "node:fs";
import { dirname } from "node:path";
import { syncFolder, thisSystem } from "./disk/real-durability.ts";

/** Returns the first folder that was created, or undefined if all existed. Throws the system's error. */
export function makeFolders(path: string, system = thisSystem): string | undefined {
  const disk = system.fs;
  const missing = firstMissing(path, disk);
  try {
    if (missing !== undefined) disk.mkdirSync(missing);
  } catch (error) {
    // Another process created it first. Or the path is a dangling link, which the next call reports.
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
  disk.mkdirSync(path, { recursive: true });
  if (missing === undefined) return undefined;
  for (let folder = path; ; folder = dirname(folder)) {
    syncFolder(dirname(folder), system);
    if (folder === missing) return missing;
  }
}

/** Makes a folder inaccessible to other users. Returns false if that fails, as on a file system without modes. */
export function keepToOwner(path: string): boolean {
  try {
    fs.chmodSync(path, 0o700);
    return true;
  } catch {
    return false;
  }
}

function firstMissing(path: string, disk: typeof fs): string | undefined {
  if (disk.existsSync(path)) return undefined;
  const parent = dirname(path);
  return parent === path ? path : (firstMissing(parent, disk) ?? path);
}
