// Lets one command at a time start, stop or delete the cluster of a directory. The lock is the file with the highest
// number there, such as `lock-7`; it names the process that holds the lock, or says "free". To take the lock, a
// process creates the file with the next number, which only one process can, and checks that no higher one has
// appeared. The same works when the holder has died, so a lock is never taken from a process that has just got it.
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { startOfFile } from "@azimuth/foundation/disk/real-own-folders.ts";
import { makeFolders } from "@azimuth/foundation/real-folders.ts";
import { commandLineOf } from "./command-lines.ts";

const pollMs = 50;
/** A lock file that stays empty for longer was left by a process that died before it wrote its ID. */
const writingMs = 2_000;
const free = "free";

/** Takes the lock and returns a function that releases it. `waiting` is called once if another process holds it. */
export async function lockDirectory(directory: string, waiting: (pid: number) => void): Promise<() => void> {
  let notified = false;
  for (;;) {
    makeFolders(directory);
    const highest = highestLock(directory);
    const holder = highest === 0 ? free : holderOf(lockFile(directory, highest));
    if (holder === free) {
      if (take(directory, highest + 1)) return () => release(lockFile(directory, highest + 1));
      continue;
    }
    if (!notified && holder !== "") waiting(Number(holder));
    notified ||= holder !== "";
    await wait(pollMs);
  }
}

/** Returns whether the file has the name and the content of a lock. `release` overwrites only its first bytes. */
export function isLockFile(path: string): boolean {
  return /^lock-\d+$/.test(basename(path)) && /^(free|\d+ |$)/.test(startOfFile(path) ?? "-");
}

function lockFile(directory: string, number: number): string {
  return join(directory, `lock-${number}`);
}

function lockNumbers(directory: string): readonly number[] {
  return readdirSync(directory).flatMap((name) => (/^lock-\d+$/.test(name) ? [Number(name.slice(5))] : []));
}

function highestLock(directory: string): number {
  return Math.max(0, ...lockNumbers(directory));
}

function take(directory: string, number: number): boolean {
  const path = lockFile(directory, number);
  try {
    writeFileSync(path, "", { flag: "wx" });
    writeFileSync(path, `${process.pid} ${commandLineOf(process.pid)}`);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") return false;
    // On a full disk the file stays empty. A cluster must still be stoppable there, and none can be started.
    if (code !== "ENOSPC" && code !== "EDQUOT") throw error;
  }
  const others = lockNumbers(directory).filter((other) => other !== number);
  if (others.some((other) => other > number)) {
    rmSync(path, { force: true });
    return false;
  }
  for (const older of others) rmSync(lockFile(directory, older), { force: true });
  return true;
}

/** Returns the holder's process ID, "free", or "" while the holder has yet to write its ID. */
function holderOf(path: string): string {
  try {
    const text = readFileSync(path, "utf8");
    if (text === "") return Date.now() - statSync(path).mtimeMs > writingMs ? free : "";
    const [pid = ""] = text.split(" ", 1);
    return text !== free && isAlive(Number(pid), text.slice(pid.length + 1)) ? pid : free;
  } catch (error) {
    // The process that took the next number has deleted it meanwhile.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw error;
  }
}

/** Returns whether the process exists and still has this command line, since process IDs are reused. */
function isAlive(pid: number, commandLine: string): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
  return commandLineOf(pid) === commandLine;
}

function release(path: string): void {
  try {
    writeFileSync(path, free, { flag: "r+" });
  } catch {
    // The file was deleted with the directory.
  }
}
