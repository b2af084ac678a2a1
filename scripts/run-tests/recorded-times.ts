// The seconds that each test file took when it was last recorded, for the plans of .ci/run.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../source-files.ts";

const file = join(root, ".ci", "times.json");

export function readRecordedTimes(): Readonly<Record<string, number>> {
  return JSON.parse(readFileSync(file, "utf8")) as Record<string, number>;
}

/** Replaces the times of these files, and removes those of files that no longer exist. */
export function recordTimes(secondsByPath: ReadonlyMap<string, number>): void {
  const times = [...new Map([...Object.entries(readRecordedTimes()), ...secondsByPath])]
    .filter(([path]) => existsSync(join(root, path))).map(([path, seconds]) => [path, Math.ceil(seconds)] as const)
    .toSorted(([one], [other]) => (one < other ? -1 : 1));
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(times), null, 2)}\n`);
}
