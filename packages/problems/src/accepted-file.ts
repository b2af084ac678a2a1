// The file of accepted problems, for which a drill or a fault search no longer fails. It is meant for version control,
// so each entry says in words what it accepts; only its key is compared. A command changes only its own entries.
import { isJson } from "@azimuth/harness/data/item.ts";

export interface AcceptedEntry {
  readonly key: string;
  /** The search or the drill that recorded the entry. One file may serve several. */
  readonly command: string;
  /** Where the problem occurs, in words. */
  readonly call: string;
  readonly summary: string;
}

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
  return entries as readonly AcceptedEntry[];
}

/**
 * Returns the file with what `command` has found. An existing entry stays as the user has edited it. With `isComplete`
 * the command tried everything, so its entries that are not in `found` are dropped.
 */
export function acceptedText(
  before: readonly AcceptedEntry[], command: string, found: readonly Omit<AcceptedEntry, "command">[],
  isComplete: boolean,
): string {
  const accepted = before.filter((entry) =>
    entry.command !== command || !isComplete || found.some(({ key }) => key === entry.key));
  for (const { key, call, summary } of found) {
    const isKnown = accepted.some((entry) => entry.key === key && entry.command === command);
    if (!isKnown) accepted.push({ key, command, call, summary });
  }
  return `${JSON.stringify({ version: 1, accepted }, undefined, 2)}\n`;
}
