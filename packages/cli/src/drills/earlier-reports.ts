// Moves the reports of a name into NAME.earlier/TIME before new ones take their place, so that NAME.html is always the
// latest, and a pattern such as `drill-reports/*.xml` finds no old failure. The files keep their relative paths, and
// with them their links. Only files that Azimuth wrote, and that are unchanged, are moved or deleted.
import { readdirSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import {
  entryAt,
  explained,
  isGenerated,
  OutputError,
  recordsFolderName,
  removeGenerated,
  renameGenerated,
} from "@azimuth/foundation/disk/real-own-files.ts";
import { isFolder, removeIfEmpty } from "@azimuth/foundation/disk/real-own-folders.ts";
import { makeFolders } from "@azimuth/foundation/real-folders.ts";
import { isReportNameTaken } from "./report-names.ts";

/** Moves the earlier files whose paths begin with `prefix`, or all of them. Each is moved only once. */
export type MoveEarlier = (prefix?: string) => void;

export const earlierSuffix = ".earlier";
/** The name of a folder with real runs of `simulate --check`, to which the simulation's report links. */
export const checkFolderName = /^check-\d+$/;
/** The number of earlier reports that are kept for each name. */
export const earlierReportsMax = 20;
const timeName = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}Z$/;
/** The number of a further writer of one name (report-names.ts). */
const writerNumber = /\.\d+$/;

/** Lists the reports at `path`, with those of their runs in the folder of that name. */
export function findEarlierReports(path: string, extensions: readonly string[]): MoveEarlier {
  const runs = filesIn(path, 1)
    .filter((file) => extensions.some((extension) => file.endsWith(`.${extension}`)))
    .filter((file) => dirname(file) === path || !checkFolderName.test(basename(dirname(file))));
  const left = new Set([...extensions.map((extension) => `${path}.${extension}`), ...runs].filter(isGenerated));
  let target: string | undefined;
  return (prefix = "") => {
    const files = [...left].filter((file) => file.startsWith(prefix));
    if (files[0] === undefined) return;
    target ??= beginEarlierFolder(path, statSync(files[0]).mtimeMs);
    for (const file of files) {
      const to = join(target, relative(dirname(path), file));
      explained({ path: to }, () => makeFolders(dirname(to)));
      renameGenerated(file, { path: to, replaces: "generated" });
      left.delete(file);
      removeEmptiedFolders(file, dirname(path));
    }
  };
}

/** Moves the reports NAME.2, NAME.3 and so on that nobody is writing, which would pass for recent ones. */
export function moveNumberedReports(path: string, extensions: readonly string[]): void {
  const numbered = (isFolder(dirname(path)) ? readdirSync(dirname(path)) : [])
    .map((name) => name.replace(/\.(html|xml)$/, ""))
    .filter((name) => writerNumber.test(name) && name.replace(writerNumber, "") === basename(path))
    .map((name) => join(dirname(path), name));
  for (const other of new Set(numbered)) if (!isReportNameTaken(other)) findEarlierReports(other, extensions)();
}

/** Returns the folder for the earlier reports of `path`. Throws an OutputError if something else has its name. */
export function earlierFolderOf(path: string): string {
  const folder = `${path.replace(writerNumber, "")}${earlierSuffix}`;
  if (entryAt(folder)?.isDirectory() === false) throw new OutputError(`${folder} must be a folder: move it.`);
  return folder;
}

/** Creates the folder for one report, and deletes the oldest reports above the limit. */
function beginEarlierFolder(path: string, writtenAt: number): string {
  const parent = earlierFolderOf(path);
  const kept = namesIn(parent).filter((name) => timeName.test(name));
  for (const name of kept.toSorted().slice(0, 1 - earlierReportsMax)) {
    for (const file of filesIn(join(parent, name), 2)) {
      removeGenerated(file);
      removeEmptiedFolders(file, parent);
    }
  }
  for (let at = writtenAt; ; at++) {
    const folder = join(parent, new Date(at).toISOString().replaceAll(":", "-"));
    if (entryAt(folder) !== undefined) continue;
    explained({ path: folder }, () => makeFolders(folder));
    return folder;
  }
}

/** Deletes the folders below `top` that a moved or deleted file has left with nothing, or with no record. */
function removeEmptiedFolders(file: string, top: string): void {
  for (let folder = dirname(file); folder !== top; folder = dirname(folder)) {
    const records = join(folder, recordsFolderName);
    if (namesIn(folder).join() === recordsFolderName && namesIn(records).join() === ".gitignore") {
      rmSync(join(records, ".gitignore"));
      removeIfEmpty(records);
    }
    if (!removeIfEmpty(folder)) return;
  }
}

/** `depth` is the number of levels of folders in it that are searched. */
function filesIn(folder: string, depth: number): readonly string[] {
  return namesIn(folder)
    .filter((name) => !name.startsWith("."))
    .map((name) => join(folder, name))
    .flatMap((path) => (entryAt(path)?.isDirectory() ? (depth > 0 ? filesIn(path, depth - 1) : []) : path));
}

/** No symbolic link is followed. */
function namesIn(folder: string): readonly string[] {
  return entryAt(folder)?.isDirectory() ? readdirSync(folder) : [];
}
