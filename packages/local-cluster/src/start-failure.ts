// Explains why a local cluster could not be started, in sentences for the user. Known causes have their own
// sentence; otherwise it prints the last words of the process that gave up.
import { existsSync, readFileSync, statfsSync, statSync } from "node:fs";
import { join } from "node:path";

/** A reason a person can act on; its message is shown as it is. */
export class ClusterError extends Error {
  override readonly name = "ClusterError";
}

/** The directory that was named for the data is none that can hold a cluster. */
export class UnusableDirectory extends ClusterError {}

/** Thrown when a process ended that was not told to. */
export class ProcessEnded extends ClusterError {
  readonly lostPort: boolean;

  constructor(sentence: string, logFile: string, said: string) {
    const end = said.trimEnd().split("\n").slice(-linesShown).join("\n");
    super(end === "" ? `${sentence}, and wrote nothing to ${logFile}.` : `${sentence}. The end of ${logFile}:\n${end}`);
    this.lostPort = said.includes("EADDRINUSE");
  }
}

const linesShown = 12;
const megabytesNeeded = 100;

/** What the processes of a start say: their logs go on from start to start. */
export class StartLogs {
  readonly #directory: string;
  readonly #sizes = new Map<string, number>();

  constructor(directory: string, names: readonly string[]) {
    this.#directory = directory;
    for (const name of names) {
      const path = this.#path(name);
      this.#sizes.set(name, existsSync(path) ? statSync(path).size : 0);
    }
  }

  /** The error for a process that ended without being told to; `how` is its exit code or signal. */
  failure(name: string, how: string): ProcessEnded {
    const path = this.#path(name);
    const said = existsSync(path) ? readFileSync(path).subarray(this.#sizes.get(name) ?? 0).toString("utf8") : "";
    const sentence = sentenceFor(said, this.#directory) ?? littleSpace(this.#directory) ??
      `${name} ended while starting (${how})`;
    return new ProcessEnded(sentence, path, said);
  }

  #path(name: string): string {
    return join(this.#directory, "logs", `${name}.log`);
  }
}

/** Undefined while there is enough. Some failures for want of room have no name that says so. */
export function littleSpace(directory: string): string | undefined {
  const { bavail, bsize } = statfsSync(directory);
  const megabytes = Math.floor((bavail * bsize) / 2 ** 20);
  return megabytes >= megabytesNeeded ? undefined
    : `The disk that ${directory} is on has ${megabytes} MB left, and a start needs ${megabytesNeeded}`;
}

/** An error of the file system as one sentence; any other as it is. */
export function explainFileError(error: unknown, directory: string): unknown {
  const { code, syscall, path } = (error ?? {}) as NodeJS.ErrnoException;
  // In /proc the system reports "no such file" for folders that cannot be created there.
  const isUnmade = code === "ENOENT" && (syscall === "mkdir" || (syscall === "open" && path?.startsWith(directory)));
  const sentence = isUnmade
    ? `${directory} cannot be made or written to, or a link leads nowhere; name another with --data`
    : sentenceFor(String(code), directory);
  if (sentence === undefined) return error;
  return isFull(String(code)) ? new ClusterError(`${sentence}.`) : new UnusableDirectory(`${sentence}.`);
}

function isFull(text: string): boolean {
  return /ENOSPC|EDQUOT|No space left on device/i.test(text);
}

function sentenceFor(text: string, directory: string): string | undefined {
  if (isFull(text)) {
    return `The disk that ${directory} is on is full; make room and start again`;
  }
  if (/EACCES|EPERM|Permission denied/i.test(text)) {
    return `This user may not read, write or enter ${directory} or something in it; look at its owner and rights`;
  }
  if (/EROFS/.test(text)) return `${directory} is on a disk that can only be read; name another with --data`;
  if (/ENOTDIR|EEXIST/.test(text)) return `${directory} is not a directory; name another with --data`;
  return undefined;
}
