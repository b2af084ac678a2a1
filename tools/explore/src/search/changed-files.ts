// Asks git which files differ from the point at which the working tree left a commit or branch, for `--since`.
import { posix } from "node:path";
import { lastLines, type ProgramSpec, type StartProgram } from "@azimuth/harness/programs/program.ts";
import { isItemCall, mayComeFrom, type Call } from "@azimuth/problems/calls/call.ts";
import { ExploreError } from "../explore-error.ts";

/** The files of the whole repository, relative to the project's folder. */
export interface Changes {
  /** The changed and the untracked files. */
  readonly changed: Set<string>;
  readonly tracked: ReadonlySet<string>;
}

export async function changesSince(
  start: StartProgram,
  place: Omit<ProgramSpec, "command">,
  since: string,
): Promise<Changes> {
  const git = async (...words: string[]): Promise<string> => {
    const { code, stdout, output } = await start({ ...place, command: ["git", ...words] }).exit;
    if (code === 0) return stdout;
    throw new ExploreError(`--since ${since} cannot be used: ${lastLines(output, 1) || "it has no common commit"}.`);
  };
  const base = (await git("merge-base", "--", since, "HEAD")).trim();
  const prefix = (await git("rev-parse", "--show-prefix")).trim();
  const changed = await git("diff", "--name-only", "--no-relative", "-z", base);
  const untracked = await git("ls-files", "--others", "--exclude-standard", "--full-name", "-z", ":/");
  const filesIn = (list: string): Set<string> =>
    new Set(
      list
        .split("\0")
        .filter(Boolean)
        .map((file) => posix.relative(`/${prefix}`, `/${file}`)),
    );
  return { changed: filesIn(changed + untracked), tracked: filesIn(await git("ls-files", "--full-name", "-z", ":/")) };
}

/**
 * Adds the files on the stacks that git does not know to the changed ones, and returns them. Such a file is the output
 * of a build, so any change may have reached it.
 */
export function addBuiltFiles({ changed, tracked }: Changes, calls: readonly Call[]): readonly string[] {
  if (changed.size === 0) return [];
  const built = [...filesOnStacks(calls)].filter((file) => !tracked.has(file) && !changed.has(file));
  for (const file of built) changed.add(file);
  return built;
}

/**
 * Returns the changed files that are on no stack, unless every call is searched anyway. Such a file, as a helper that
 * builds a key or a lock file, can alter the calls that are not searched. Untracked files, such as the reports of an
 * earlier search, do not count.
 */
export function findUnreachedFiles({ changed, tracked }: Changes, calls: readonly Call[]): readonly string[] {
  const isLeftOut = (call: Call): boolean => isItemCall(call) && !call.origin.isFixture && !mayComeFrom(call, changed);
  return calls.some(isLeftOut) ? [...changed.intersection(tracked).difference(filesOnStacks(calls))] : [];
}

function filesOnStacks(calls: readonly Call[]): ReadonlySet<string> {
  return new Set(calls.flatMap(({ origin }) => origin.frames.map(({ file }) => file)));
}
