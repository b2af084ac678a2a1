// The file of accepted differences: deviations from the runs without faults that the user has declared harmless. It is
// meant for version control, so each entry says in words what it accepts; only its key is compared. A violation (a
// failed check or a hang) can never be accepted.
import { isJson } from "@azimuth/harness/data/item.ts";
import { ExploreError } from "../explore-error.ts";
import type { ExploreFinding } from "../explore-types.ts";

export interface AcceptedEntry {
  readonly key: string;
  /** One file may serve several commands. */
  readonly command: string;
  readonly call: string;
  readonly summary: string;
}

export const acceptedFileDefault = "azimuth-accepted.json";

export function parseAccepted(text: string | undefined, file: string): readonly AcceptedEntry[] {
  if (text === undefined || text.trim() === "") return [];
  let document: unknown;
  try {
    document = JSON.parse(text.trim());
  } catch (error) {
    throw new ExploreError(`${file} is not valid JSON: ${(error as Error).message}.`);
  }
  const entries = isJson(document) ? document["accepted"] : undefined;
  if (!Array.isArray(entries) || !entries.every((entry) => isJson(entry) && typeof entry["key"] === "string")) {
    throw new ExploreError(`${file} must have the form {"accepted": [{"key": "…"}]}, as --accept writes it.`);
  }
  return entries as readonly AcceptedEntry[];
}

/** `isComplete`: the search tried everything, so entries of this command that it did not find again are dropped. */
export function acceptedText(
  before: readonly AcceptedEntry[], command: string, findings: readonly ExploreFinding[], isComplete: boolean,
): string {
  const differences = findings.filter(({ level }) => level === "difference");
  const kept = before.filter((entry) =>
    entry.command !== command || !isComplete || differences.some(({ key }) => key === entry.key));
  const added = differences.filter(({ key }) => !kept.some((entry) => entry.key === key && entry.command === command))
    .map(({ key, faults, summary }): AcceptedEntry => {
      const call = faults.map((fault) => `${fault.kind} at ${fault.call.title}`).join(", then ");
      return { key, command, call: call === "" ? "no fault" : call, summary };
    });
  return `${JSON.stringify({ version: 1, accepted: [...kept, ...added] }, undefined, 2)}\n`;
}
