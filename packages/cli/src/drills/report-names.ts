// Gives the name of a report to one writer at a time, so that two commands, or two drills of one name, never write the
// same files. The second writer gets NAME.2, which is no drill's own name. A writer announces itself with a file in the
// hidden folder beside the reports, and only then looks for the files of others, so two cannot both overlook each
// other. The writers may be in different containers, so each also keeps renewing its file.
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, join } from "node:path";
import { makeRecordsFolder, recordsFolderName } from "@azimuth/foundation/disk/real-own-files.ts";
import { isFolder } from "@azimuth/foundation/disk/real-own-folders.ts";

export interface ReportName {
  /** The path of the reports, without an extension. */
  readonly path: string;
  release(): void;
}

const renewalMs = 10_000;
const expiryMs = 120_000;

/** `wanted` has no extension, and its folder exists. */
export function takeReportName(wanted: string): ReportName {
  for (let number = 1; ; number++) {
    const path = number === 1 ? wanted : `${wanted}.${number}`;
    const file = announce(path);
    if (file === undefined) return { path, release: () => {} };
    if (writersOf(path).every((writer) => writer === file)) {
      const timer = setInterval(() => renew(file), renewalMs).unref();
      const release = (): void => {
        clearInterval(timer);
        rmSync(file, { force: true });
      };
      return { path, release };
    }
    rmSync(file, { force: true });
  }
}

export function isReportNameTaken(path: string): boolean {
  return writersOf(path).length > 0;
}

function announce(path: string): string | undefined {
  try {
    const file = join(makeRecordsFolder(dirname(path)), `${basename(path)}@${randomUUID()}`);
    writeFileSync(file, `${process.pid} ${hostname()}`, { flag: "wx" });
    return file;
  } catch {
    // In a folder such as /tmp, the hidden folder may be another user's. No report can be replaced there anyway.
    return undefined;
  }
}

function renew(file: string): void {
  try {
    utimesSync(file, new Date(), new Date());
  } catch {
    // The user has deleted the folder, and the reports will create it again.
  }
}

/** Returns the files of the live writers, and deletes the others. */
function writersOf(path: string): readonly string[] {
  const folder = join(dirname(path), recordsFolderName);
  return (isFolder(folder) ? readdirSync(folder) : [])
    .filter((name) => name.startsWith(`${basename(path)}@`))
    .map((name) => join(folder, name))
    .filter((file) => {
      if (isLive(file)) return true;
      rmSync(file, { force: true });
      return false;
    });
}

function isLive(file: string): boolean {
  try {
    const [pid, host] = readFileSync(file, "utf8").split(" ");
    if (host === hostname()) process.kill(Number(pid), 0);
    return Date.now() - statSync(file).mtimeMs < expiryMs;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
