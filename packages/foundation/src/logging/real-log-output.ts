// Writes log lines to standard output or to a file. A full disk or a closed pipe must not end the process. Lines that
// cannot be written are therefore dropped and counted, and when writing works again, a line reports how many are
// missing and why.
import { chmodSync, closeSync, fstatSync, lstatSync, openSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import { makeFolders } from "../real-folders.ts";
import { maybeRotateLog, outputFileVariable, rotatedLog } from "./real-log-rotation.ts";

type Write = (text: string, done: (error?: Error | null) => void) => void;

export interface LogOutput {
  /** Writes complete lines, each with its line break. */
  write(lines: string): void;
}

export function createLogOutput(write: Write): LogOutput {
  let lost = 0;
  let reason = "";
  return {
    write(lines) {
      const before = lost;
      lost = 0;
      write(before === 0 ? lines : lostLines(before, reason) + lines, (error) => {
        if (!error) return;
        lost += before + 1;
        reason = error.message;
      });
    },
  };
}

export function createStandardOutput(): LogOutput {
  const ignore = (): void => undefined;
  // A fatal error is written to stderr too, and the process exits even if that fails.
  process.stderr.on("error", ignore);
  if (isFile(1)) {
    const [output, path] = [createLogOutput(writerTo(1)), process.env[outputFileVariable]];
    return path !== undefined && isFile(1, path) ? rotating(output, path) : output;
  }
  process.stdout.on("error", ignore);
  return createLogOutput((text, done) => void process.stdout.write(text, done));
}

export interface FileOutput extends LogOutput {
  /** Closes the file. Later lines are dropped. */
  close(): void;
}

/** Opens a process's log for appending, and creates it with its folder. It is private, because it may quote items. */
export function openPrivateLog(path: string): number {
  makeFolders(dirname(path));
  const descriptor = openSync(path, "a", 0o600);
  try {
    // Earlier versions left their logs readable.
    for (const file of [path, rotatedLog(path)]) if (lstatSync(file).isFile()) chmodSync(file, 0o600);
  } catch {
    // The log has not been rotated, or its file system has no modes.
  }
  return descriptor;
}

/** Appends to the private log at `path`, and rotates it. */
export function createFileOutput(path: string): FileOutput {
  return rotating(outputTo(openPrivateLog(path)), path);
}

function outputTo(descriptor: number): FileOutput {
  const output = createLogOutput(writerTo(descriptor));
  let isOpen = true;
  return {
    write(lines) {
      if (isOpen) output.write(lines);
    },
    close() {
      if (isOpen) closeSync(descriptor);
      isOpen = false;
    },
  };
}

/** The characters between two checks of a file's size. */
const checkEveryLength = 64 * 1024;

/** Appends to a file that a log collector of another user may read, and rotates it. */
export function createRotatingOutput(path: string): FileOutput {
  makeFolders(dirname(path));
  return rotating(outputTo(openSync(path, "a")), path);
}

function rotating<Output extends LogOutput>(output: Output, path: string): Output {
  let uncheckedLength = Infinity;
  return {
    ...output,
    write(lines: string) {
      if ((uncheckedLength += lines.length) >= checkEveryLength) {
        uncheckedLength = 0;
        maybeRotateLog(path);
      }
      output.write(lines);
    },
  };
}

/**
 * Writes synchronously, so that a process's last lines survive its exit. A disk may fill up in the middle of a line.
 */
function writerTo(descriptor: number): Write {
  let isTorn = false;
  return (text, done) => {
    let rest = Buffer.from(isTorn ? `\n${text}` : text);
    try {
      while (rest.length > 0) {
        rest = rest.subarray(writeSync(descriptor, rest));
        isTorn = rest.length > 0;
      }
      done();
    } catch (error) {
      done(error as Error);
    }
  };
}

function lostLines(lines: number, reason: string): string {
  const timestamp = new Date().toISOString();
  return `${JSON.stringify({ timestamp, level: "warn", message: "log lines were lost", lines, reason })}\n`;
}

/** Returns whether the descriptor is that of a regular file, and of the one at `path` if that is given. */
function isFile(descriptor: number, path?: string): boolean {
  try {
    const open = fstatSync(descriptor);
    return open.isFile() && (path === undefined || lstatSync(path).ino === open.ino);
  } catch {
    return false;
  }
}
