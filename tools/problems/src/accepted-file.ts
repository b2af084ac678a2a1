// The file of accepted problems, for which a drill or a fault search no longer fails. It is meant for version control,
// so each entry says in words what it accepts; only its key, routes and calls are compared. A command changes only its
// own entries.
import { isJson } from "@azimuth/harness/data/item.ts";

export interface AcceptedEntry {
  readonly key: string;
  /** The search or the drill that recorded the entry. One file may serve several. */
  readonly command: string;
  /** Where the problem occurs, in words. */
  readonly call: string;
  readonly summary: string;
  /** If present, a drill accepts the problem only on these routes, and only at these calls. */
  readonly routes?: readonly string[] | undefined;
  readonly calls?: readonly string[] | undefined;
}

export interface AcceptedChange {
  readonly before: readonly AcceptedEntry[];
  readonly command: string;
  readonly found: readonly Omit<AcceptedEntry, "command">[];
}

const limits = ["routes", "calls"] as const;
const depthMax = 20;

export const acceptedFileDefault = "azimuth-accepted.json";

/** Returns a sentence for a bad file. `text` is undefined if there is no file, as from `readOptionalText`. */
export function parseAccepted(text: string | undefined, file: string): readonly AcceptedEntry[] | string {
  if (text === undefined || text.trim() === "") return [];
  let document: unknown;
  try {
    // Trimming also removes a byte order mark.
    document = JSON.parse(text.trim());
  } catch (error) {
    return `${file} is not valid JSON: ${(error as Error).message.replaceAll(/[\s\p{Cc}]+/gu, " ")}.`;
  }
  const entries = isJson(document) ? document["accepted"] : undefined;
  if (!Array.isArray(entries) || !entries.every((entry) => isJson(entry) && typeof entry["key"] === "string")) {
    return `${file} must have the form {"accepted": [{"key": "…"}]}, as --accept writes it.`;
  }
  if (isDeeper(entries, depthMax)) return `${file} is nested more than ${depthMax} levels deep.`;
  const isList = (value: unknown = []) => Array.isArray(value) && value.every((each) => typeof each === "string");
  const wrong = limits.find((name) => !entries.every((entry: AcceptedEntry) => isList(entry[name])));
  return wrong
    ? `The "${wrong}" of an entry in ${file} must be a list of texts.`
    : (entries as readonly AcceptedEntry[]);
}

function isDeeper(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === 0 || Object.values(value).some((each) => isDeeper(each, depth - 1));
}

/**
 * Returns the file with what `command` has found. An existing entry stays as the user has edited it. With `isComplete`
 * the command tried everything, so its entries that are not in `found` are dropped. `withoutSecrets` also gets the
 * existing entries, so one that still has a password stays that of its command, and loses the password.
 */
export function acceptedText(
  existing: readonly AcceptedEntry[],
  typed: string,
  entries: readonly Omit<AcceptedEntry, "command">[],
  isComplete: boolean,
  withoutSecrets: (change: AcceptedChange) => AcceptedChange = (change) => change,
): string {
  const { before, command, found } = withoutSecrets({ before: existing, command: typed, found: entries });
  const accepted = before.filter(
    (entry) => entry.command !== command || !isComplete || found.some(({ key }) => key === entry.key),
  );
  for (const added of found) {
    const { key, call, summary, routes, calls } = added;
    const own = accepted.filter((entry) => entry.key === key && entry.command === command);
    const isKnown = own.some((entry) =>
      limits.every((name) => (added[name] ?? []).every((each) => entry[name]?.includes(each) ?? true)),
    );
    if (!isKnown) accepted.push({ key, command, call, summary, routes, calls });
  }
  return `${JSON.stringify({ version: 1, accepted }, undefined, 2)}\n`;
}
