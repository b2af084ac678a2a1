// Implements the disk door (disk.ts) on the real file system: asks it how much room is left under some directories.
// Where Node (before 18.15) or the file system cannot tell, nothing is reported, and the storage node runs as if there
// were room.
import fs from "node:fs";
import type { Disk, DiskSpace } from "./disk.ts";

/** A log and a database may lie on different disks. Tests bring a `statfs` of their own. */
export function createRealDisk(directories: readonly string[], statfs: typeof fs.statfs | undefined = fs.statfs): Disk {
  return {
    measure(done) {
      if (statfs === undefined) return done([]);
      const rooms: DiskSpace[] = [];
      let waiting = directories.length;
      for (const directory of directories) {
        statfs(directory, (error, found) => {
          if (!error && found.blocks > 0) rooms.push(spaceOf(found));
          if (--waiting === 0) done(rooms);
        });
      }
    },
  };
}

function spaceOf({ bavail, blocks, bsize }: fs.StatsFs): DiskSpace {
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}
