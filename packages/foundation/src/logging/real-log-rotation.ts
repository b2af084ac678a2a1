// Limits the size of a log file that its writer keeps open. The file is copied and then emptied, as by logrotate's
// `copytruncate`. Renaming it would not do: a process's log is its standard output, which also receives the stack of a
// crash, and RocksDB's binding has no option for its LOG. What another thread or process writes between the copy and
// the truncation is lost, so a process rotates its own log, between two lines.
import { closeSync, fstatSync, ftruncateSync, lstatSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";

export const logBytesMax = 10 * 2 ** 20;
/** The size at which a supervisor rotates a log, which happens only if it has output that the logger did not write. */
export const neglectedLogBytes = logBytesMax + 2 ** 20;
/** The environment variable that tells a process the path of the file that is its standard output. */
export const outputFileVariable = "AZIMUTH_OUTPUT_FILE";
const chunkBytes = 256 * 1024;

/** Returns the path of the file that holds the lines from before the last rotation. */
export function rotatedLog(path: string): string {
  return `${path}.1`;
}

/**
 * Rotates a log that has reached its limit, and never throws. A writer that does not append keeps its offset, and so
 * leaves a hole at the start of the file. For such a log, pass the result of the previous call as `start`.
 */
export function maybeRotateLog(path: string, start = 0, limitBytes = logBytesMax): number {
  try {
    const found = lstatSync(path);
    if (!found.isFile() || found.size - start < limitBytes) return start;
    const file = openSync(path, "r+");
    try {
      // Only the end of a much larger log is kept.
      const from = found.size - start > 2 * logBytesMax ? found.size - logBytesMax : start;
      const end = copyRest(file, from, rotatedLog(path));
      ftruncateSync(file);
      return Math.max(end, found.size);
    } finally {
      closeSync(file);
    }
  } catch {
    // The log is missing, or cannot be changed now.
    return start;
  }
}

/** Copies up to the end, including what is written meanwhile, and returns the offset that it has reached. */
function copyRest(file: number, from: number, target: string): number {
  const chunk = Buffer.allocUnsafe(chunkBytes);
  let offset = from;
  try {
    rmSync(target, { force: true });
    for (let length = chunkBytes; length === chunkBytes; offset += length) {
      length = readSync(file, chunk, 0, chunkBytes, offset);
      writeFileSync(target, chunk.subarray(0, length), { flag: "a", mode: fstatSync(file).mode & 0o777 });
    }
  } catch {
    // On a full disk the lines are lost, and emptying the log frees their space.
  }
  return offset;
}
