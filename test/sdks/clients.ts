// Builds the tests of clients/go and clients/java, and runs them without a network.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ExploreReport } from "@azimuth/explore/explore-types.ts";
import { root } from "../../scripts/source-files.ts";
import { azimuth, loopbackOnly, maven, run, succeed, type Outcome } from "./tools.ts";

export const goTests = join(root, "clients/go/tests");
export const javaClient = join(root, "clients/java");

export async function buildGoTests(): Promise<void> {
  await succeed(["go", "test", "-c", "-vet=off", "-o", "target/tests"], { cwd: goTests });
}

/** Maven downloads its test runner only when it runs a test, so this runs one that needs no SDK. */
export async function buildJavaTests(): Promise<void> {
  await succeed([...maven, "package", "-Dtest=LauncherTest#commandIsFoundWithoutNpx"], { cwd: javaClient });
}

/** Runs a command in which the clients start their clusters from this checkout. */
export function runAlone(cwd: string, command: readonly string[]): Promise<string> {
  return succeed([...loopbackOnly, ...command], {
    cwd,
    env: { AZIMUTH_COMMAND: azimuth.map((word) => `"${word}"`).join(" ") },
  });
}

/** Runs `azimuth` with a command in which a client cannot start a cluster of its own. */
export function runEnclosed(cwd: string, words: readonly string[]): Promise<Outcome> {
  return withFolder((folder) =>
    run([...loopbackOnly, ...azimuth, ...words], { cwd, env: { AZIMUTH_COMMAND: "false", TMPDIR: folder } }),
  );
}

/** Loses the response of each write, and returns the result for each call that received that fault. */
export function searchWrites(cwd: string, template: string, command: readonly string[]) {
  return withFolder(async (folder) => {
    const flags = ["--tables", template, "--faults", "lost-response", "--reports", folder];
    const { status, output } = await runEnclosed(cwd, ["explore", ...flags, "--", ...command]);
    if (status === 2) throw new Error(output);
    const { coverage } = JSON.parse(readFileSync(join(folder, "explore.json"), "utf8")) as ExploreReport;
    return {
      output,
      results: coverage.flatMap(({ call, attempts }) => attempts.map(({ result }) => `${call.title}: ${result}`)),
    };
  });
}

/** Returns whether the testing guide's first example in a language is a part of the given test file. */
export function guideIsTested(language: "go" | "java", file: string): boolean {
  const example = readFileSync(join(root, "docs/guides/testing.md"), "utf8")
    .split(`\`\`\`${language}\n`)[1]
    ?.split("```")[0];
  return example !== undefined && readFileSync(file, "utf8").includes(example);
}

async function withFolder<Result>(work: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-client-"));
  return work(folder).finally(() => rmSync(folder, { recursive: true, force: true }));
}
