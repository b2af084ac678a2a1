// Creates a folder and its missing parents. Node's recursive mkdir loops forever where the system reports ENOENT
// although the parent exists, as Linux does in /proc. So the first missing folder is created separately, and an error
// there is final.
import fs from "node:fs";
import { dirname } from "node:path";

type Disk = Pick<typeof fs, "existsSync" | "mkdirSync">;

/** Returns the first folder that was created, or undefined if all existed. Throws the system's error. */
export function makeFolders(path: string, disk: Disk = fs): string | undefined {
  const missing = firstMissing(path, disk);
  try {
    if (missing !== undefined) disk.mkdirSync(missing);
  } catch (error) {
    // Another process created it first. Or the path is a dangling link, which the next call reports.
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
  disk.mkdirSync(path, { recursive: true });
  return missing;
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

function firstMissing(path: string, disk: Disk): string | undefined {
  if (disk.existsSync(path)) return undefined;
  const parent = dirname(path);
  return parent === path ? path : (firstMissing(parent, disk) ?? path);
}
