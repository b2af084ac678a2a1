// Asks git which files differ from the point at which the working tree left a commit or branch, for `--since`.
import { posix } from "node:path";
import { lastLines, type ProgramSpec, type StartProgram } from "@azimuth/harness/programs/program.ts";
import { ExploreError } from "../explore-error.ts";

/** Returns the changed and the untracked files of the whole repository, relative to the folder. */
export async function changedFilesSince(
  start: StartProgram, place: Omit<ProgramSpec, "command">, since: string,
): Promise<ReadonlySet<string>> {
  const git = async (...words: string[]): Promise<string> => {
    const { code, stdout, output } = await start({ ...place, command: ["git", ...words] }).exit;
    if (code === 0) return stdout;
    throw new ExploreError(`--since ${since} cannot be used: ${lastLines(output, 1) || "it has no common commit"}.`);
  };
  const base = (await git("merge-base", "--", since, "HEAD")).trim();
  const prefix = (await git("rev-parse", "--show-prefix")).trim();
  const changed = await git("diff", "--name-only", "--no-relative", "-z", base);
  const untracked = await git("ls-files", "--others", "--exclude-standard", "--full-name", "-z", ":/");
  return new Set(`${changed}${untracked}`.split("\0").filter(Boolean)
    .map((file) => posix.relative(`/${prefix}`, `/${file}`)));
}
