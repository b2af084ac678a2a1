// The interface (door) by which a storage node learns how much room is left on the disks where it keeps its data.
// real-disk.ts implements it. Safety does not depend on it: a node whose system cannot tell runs as if there always
// were room, and ends when a write fails.

export interface DiskSpace {
  /** What this process may still write. */
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export interface Disk {
  /** One for each disk; none when it cannot be told. `done` runs once. */
  measure(done: (rooms: readonly DiskSpace[]) => void): void;
}
