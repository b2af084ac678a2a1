// Decides which entries of a folder are a cluster's, and deletes only those. These files change while the cluster runs,
// so they have no checksums as in real-own-files.ts. Rules describe their names and places instead, and their content
// where a user's file could have the same name. No folder is deleted recursively, and no symbolic link is deleted.
import fs from "node:fs";
import { join } from "node:path";
import { entryAt } from "./real-own-files.ts";

/** The first rule whose `name` matches an entry decides. An entry without a rule is the user's. */
export type Rule = FileRule | FolderRule;

interface FileRule {
  readonly name: RegExp;
  readonly isOwn?: (path: string) => boolean;
}

interface FolderRule {
  readonly name: RegExp;
  readonly inside: readonly Rule[];
  /** Whether the rules also apply behind a symbolic link, which otherwise may lead to another cluster's files. */
  readonly followsLink?: boolean;
}

/**
 * Deletes the entries that the rules describe, in the order of the rules, and each such folder that is then empty.
 * Returns the other entries, relative to `folder`. Throws the system's errors.
 */
export function removeOwnEntries(folder: string, rules: readonly Rule[]): readonly string[] {
  if (!isFolder(folder)) return [];
  // All files are judged before any is deleted, because one may show whose another is.
  const entries = fs.readdirSync(folder).map((name) => {
    const [path, position] = [join(folder, name), rules.findIndex((rule) => rule.name.test(name))];
    const rule = rules[position];
    const isOwnFile = rule !== undefined && !("inside" in rule) && entryAt(path)?.isFile() === true;
    return { name, path, position, rule, isOwnFile: isOwnFile && (rule.isOwn?.(path) ?? true) };
  });
  return entries
    .toSorted((one, other) => one.position - other.position)
    .flatMap(({ name, path, rule, isOwnFile }) => {
      if (isOwnFile) fs.rmSync(path, { force: true });
      if (rule === undefined || !("inside" in rule)) return isOwnFile ? [] : [name];
      if (!(rule.followsLink === true ? isFolder(path) : entryAt(path)?.isDirectory())) return [name];
      const kept = removeOwnEntries(path, rule.inside).map((inner) => join(name, inner));
      return kept.length > 0 || removeIfEmpty(path) ? kept : [name];
    });
}

/** Returns whether the folder was deleted. A symbolic link and a mount point stay. */
export function removeIfEmpty(folder: string): boolean {
  try {
    if (entryAt(folder)?.isDirectory() !== true) return false;
    fs.rmdirSync(folder);
    return true;
  } catch {
    return false;
  }
}

/** Returns the name of an entry that passes the test, without reading the rest of a large folder. */
export function findEntry(folder: string, isWanted: (name: string) => boolean): string | undefined {
  const listing = fs.opendirSync(folder);
  try {
    for (let entry; (entry = listing.readSync()) !== null;) if (isWanted(entry.name)) return entry.name;
    return undefined;
  } finally {
    listing.closeSync();
  }
}

/** Returns whether the path is a folder or leads to one. */
export function isFolder(path: string): boolean {
  return fs.existsSync(path) && fs.statSync(path).isDirectory();
}

/** Returns the beginning of a regular file, or undefined for any other entry. */
export function startOfFile(path: string): string | undefined {
  if (entryAt(path)?.isFile() !== true) return undefined;
  const [start, file] = [Buffer.alloc(8_192), fs.openSync(path, "r")];
  try {
    return start.toString("utf8", 0, fs.readSync(file, start));
  } finally {
    fs.closeSync(file);
  }
}
