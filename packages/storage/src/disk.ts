// The interface by which a storage node learns how much space is free on the disks that hold its data. real-disk.ts
// implements it. Safety does not depend on it: a node that cannot measure free space assumes that there is enough, and
// exits when a write fails.

export interface DiskSpace {
  /** The bytes that this process may still write. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export interface Disk {
  /** Reports the space of each disk, or an empty list if it cannot be measured. `done` runs once. */
  measure(done: (spaces: readonly DiskSpace[]) => void): void;
}
