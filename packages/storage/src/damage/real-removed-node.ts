// Empties the data directory of a node that was removed from its cluster (--rejoin). The process that learns of the
// removal leaves a marker and exits, and its successor deletes the data before it opens anything. The marker goes last,
// so a deletion that is interrupted is completed, and goes durably, so it never meets the data of the new node.
import * as fs from "node:fs";
import { join } from "node:path";
import { durabilityOf, thisSystem, writeDurably } from "@azimuth/foundation/disk/real-durability.ts";
import { wipeNodeDirectory } from "./real-damage.ts";
import { databasesIn } from "./real-damaged-database.ts";

const markerName = "node-removed";

export function markRemoved(directory: string): void {
  writeDurably(join(directory, markerName), "");
}

/** Deletes the node's data if it is marked as removed, and returns whether it was. Call it before opening. */
export function emptyIfRemoved(directory: string): boolean {
  const marker = join(directory, markerName);
  if (!fs.existsSync(marker)) return false;
  const { syncDirectory } = durabilityOf(thisSystem);
  wipeNodeDirectory(directory);
  // A folder that is a link or a mount point has only been emptied.
  for (const folder of [...databasesIn(directory), join(directory, "log"), directory]) {
    if (fs.existsSync(folder)) syncDirectory(folder);
  }
  fs.rmSync(marker);
  syncDirectory(directory);
  return true;
}
