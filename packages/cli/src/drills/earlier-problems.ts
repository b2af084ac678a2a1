// Reads the problems of the last `azimuth drill all` from its report, so that --recheck and --accept can name one by
// its number, and keeps the file of accepted problems.
import { join, resolve } from "node:path";
import { concealedAccepted } from "@azimuth/drills/evidence/conceal.ts";
import type { AllResult } from "@azimuth/drills/judge/all/all-result.ts";
import type { Recheck } from "@azimuth/drills/judge/all/recheck.ts";
import { isCovered, type ScopedProblem } from "@azimuth/drills/judge/problems/accepted-scope.ts";
import type { ListedProblem, Scope } from "@azimuth/drills/rules/drill-problem.ts";
import { visible } from "@azimuth/foundation/text/words.ts";
import { isJson } from "@azimuth/harness/data/item.ts";
import { readOptionalText } from "@azimuth/harness/programs/real-text-file.ts";
import {
  acceptedFileDefault,
  acceptedText,
  parseAccepted,
  type AcceptedEntry,
} from "@azimuth/problems/accepted-file.ts";
import { placeText } from "@azimuth/problems/problem.ts";
import { CommandError } from "../command-error.ts";
import { writeAcceptedFile } from "../accepted-file.ts";
import type { CommandContext } from "../context.ts";
import { projectSecrets } from "../project-secrets.ts";
import { reportsDefault } from "./report-files.ts";

type EarlierRun = Pick<AllResult, "problems" | "options">;

/** Returns undefined if the folder has no such report. */
export function readEarlierRun(folder: string, reports = reportsDefault): EarlierRun | undefined {
  const isProblem = (each: unknown): boolean =>
    isJson(each) && ["keys", "scenarios", "routes", "places"].every((name) => Array.isArray(each[name]));
  try {
    const report = JSON.parse(readOptionalText(resolve(folder, reports, "all.json"))?.trim() ?? "") as EarlierRun;
    return report.problems.every(isProblem) ? report : undefined;
  } catch {
    return undefined;
  }
}

/** `name` is a problem's number or its key. Throws a CommandError. */
export function findEarlier({ invocation }: CommandContext, name: string, reports = reportsDefault): Recheck {
  const { problems: earlier } = readEarlierRun(invocation.folder, reports) ?? {};
  if (earlier === undefined) {
    throw new CommandError(`There is no list of problems in ${join(reports, "all.json")}: run \`drill all\` first.`);
  }
  const problem =
    earlier.find(({ number, key }) => [String(number), key].includes(name)) ??
    earlier.find(({ keys }) => keys.includes(name));
  if (problem !== undefined) return { problem, earlier };
  throw new CommandError(
    `The last run has no problem ${visible(name)}; it found ${earlier.length || "none"}. ` +
      "A recheck adds nothing to the list, and every other run replaces it, so repeat the scenario that showed the " +
      "problem.",
  );
}

/** Throws a CommandError. */
export function readAccepted({ invocation }: CommandContext, file = acceptedFileDefault): readonly AcceptedEntry[] {
  const entries = parseAccepted(read(resolve(invocation.folder, file)), file);
  if (typeof entries === "string") throw new CommandError(entries);
  return entries;
}

export interface ProblemFilter {
  isAccepted(problem: ScopedProblem): boolean;
  /** Whether an earlier run has confirmed the problem, so that it counts without a second attempt. */
  isKnown(key: string): boolean;
}

/** `earlier` are the problems of a run that is being rechecked. */
export function problemFilterOf(
  accepted: readonly Scope[],
  { acceptsAll, earlier = [] }: { acceptsAll: boolean; earlier?: readonly Pick<ListedProblem, "keys">[] | undefined },
): ProblemFilter {
  const inFile = new Set(accepted.map(({ key }) => key));
  return {
    isAccepted: (problem) => acceptsAll || isCovered(problem, accepted),
    isKnown: (key) => inFile.has(key) || earlier.some(({ keys }) => keys.includes(key)),
  };
}

/** No entry is dropped, because a timed fault does not show every problem in every run. Throws a CommandError. */
export function accept(context: CommandContext, problems: readonly ListedProblem[], file = acceptedFileDefault): void {
  const entries = problems.flatMap(({ keys, scopes, title, routes, places: [place = {}] }) =>
    (scopes ?? keys.map((key) => ({ key }))).map((scope) => ({
      ...scope,
      call: placeText(place) || routes.join(", "),
      summary: title,
    })),
  );
  const text = acceptedText(readAccepted(context, file), "drill all", entries, false, (change) =>
    concealedAccepted(change, projectSecrets(context)),
  );
  writeAcceptedFile(resolve(context.invocation.folder, file), text);
  for (const { number, title } of problems) {
    context.print(`${file} now accepts problem ${number}: ${visible(title)}.\n`);
  }
}

function read(path: string): string | undefined {
  try {
    return readOptionalText(path);
  } catch (error) {
    throw new CommandError(`${path} cannot be read: ${(error as Error).message}.`);
  }
}
