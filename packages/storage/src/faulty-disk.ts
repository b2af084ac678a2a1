// Injects this process's disk faults by wrapping Files and Disk: a slow disk takes longer for each sync, a full one
// reports no free space, and a failing one returns an error for the next append, after which the node has to exit.
// Calls still reach the wrapped implementations, so no acknowledged data is at risk.
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Disk } from "./disk.ts";
import type { AppendFile, Files } from "./files.ts";

export interface FaultyDiskDeps {
  readonly clock: Clock;
  readonly faults: ActiveFaults;
}

export function withFileFaults(files: Files, deps: FaultyDiskDeps): Files {
  return {
    list: () => files.list(),
    create: (name, preallocateBytes) => faultyFile(files.create(name, preallocateBytes), deps),
    open: (name) => faultyFile(files.open(name), deps),
    truncate: (name, size) => files.truncate(name, size),
    rewrite: (name, offset) => files.rewrite(name, offset),
    remove: (name) => files.remove(name),
    writeAtomically: (name, content) => files.writeAtomically(name, content),
    readWhole: (name) => files.readWhole(name),
  };
}

function faultyFile(file: AppendFile, { clock, faults }: FaultyDiskDeps): AppendFile {
  return {
    name: file.name,
    get size() {
      return file.size;
    },
    appendSynced(parts, done) {
      if (!faults.anyActive) return file.appendSynced(parts, done);
      const fails = faults.of("failed-sync").length > 0;
      const delayMs = faults.of("slow-disk").reduce((sum, { fault }) => sum + fault.ms, 0);
      file.appendSynced(parts, (error) => {
        const result = error ?? (fails ? new Error("EIO: a sync failed, as a fault has asked for") : undefined);
        if (delayMs === 0) done(result);
        else clock.after(delayMs, () => done(result));
      });
    },
    read: (offset, length) => file.read(offset, length),
    close: () => file.close(),
  };
}

export function withDiskFaults(disk: Disk, faults: ActiveFaults): Disk {
  return {
    measure: (done) => disk.measure((spaces) =>
      done(faults.of("full-disk").length === 0 ? spaces : spaces.map((space) => ({ ...space, freeBytes: 0 })))),
  };
}
