// Measures the disk's own latency for one synced write: append 1 KB, then fdatasync. It is the baseline for a single
// client's latency, and is taken in the same run because the disks of virtual machines vary over time.
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";

/** Returns the latencies of `count` synced appends in milliseconds, in ascending order. */
export function syncedAppends(directory: string, count: number): readonly number[] {
  const path = join(directory, "synced-appends");
  const descriptor = openSync(path, "w");
  const bytes = Buffer.alloc(1024, "x");
  const took: number[] = [];
  for (let each = 0; each < count; each++) {
    const began = performance.now();
    writeSync(descriptor, bytes);
    fdatasyncSync(descriptor);
    took.push(performance.now() - began);
  }
  closeSync(descriptor);
  rmSync(path);
  return took.sort((left, right) => left - right);
}
