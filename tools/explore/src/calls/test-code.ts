// Tells the code of the tests from the application. The calls of test code receive no faults, so a wrong guess in that
// direction would hide bugs: a file counts as the application unless there is evidence to the contrary, and the stacks
// overrule the names of files. The user's patterns overrule both.
import { posix } from "node:path";
import type { Call } from "@azimuth/problems/calls/call.ts";

export interface TestCode {
  has(file: string): boolean;
  /** Whether a runner finds tests in the file, or loads it only for tests. */
  isTestFile(file: string): boolean;
  /** Whether every stack has only test code. Some of it then stands for the application, and `has` omits that. */
  readonly lacksApplication: boolean;
}

/** Go, pytest, Maven and Gradle load these files only for tests. */
const runnersOwnFiles = /_test\.go$|(^|\/)conftest\.py$|(^|\/)src\/(test|testFixtures)\/(java|kotlin|groovy)\//;
/** The folders in which runners look for tests by default. */
const runnersFolders = new Set(["test", "tests", "__tests__", "spec"]);
const sourceByWildcard: Readonly<Record<string, string>> = { "**/": "(.*/)?", "**": ".*", "*": "[^/]*", "?": "[^/]" };

/** `calls` are those of the tests, and `patterns` the globs of `--test-code`, where "!" marks the application. */
export function findTestCode(
  calls: readonly Call[],
  testFiles: readonly string[],
  patterns: readonly string[] = [],
): TestCode {
  const files = new Set(testFiles);
  const folders = [...new Set(testFiles.flatMap(testFoldersOf))];
  const included = patterns.filter((pattern) => !pattern.startsWith("!"));
  const excluded = patterns.filter((pattern) => pattern.startsWith("!")).map((pattern) => pattern.slice(1));
  const isInTestFolder = (file: string): boolean => folders.some((folder) => file.startsWith(folder));
  // A module can have its tests inside. The tests of other files then call it.
  const calledByOthers = new Set(
    calls.flatMap(({ origin: { test, frames } }) =>
      frames.map(({ file }) => file).filter((file) => test !== undefined && !test.startsWith(`${file}::`)),
    ),
  );
  const isTestFile = remembered(
    (file) =>
      !matches(file, excluded) &&
      (runnersOwnFiles.test(file) || (files.has(file) && (isInTestFolder(file) || !calledByOthers.has(file)))),
  );
  const isTestCode = remembered(
    (file) =>
      isTestFile(file) ||
      (!matches(file, excluded) && (included.length > 0 ? matches(file, included) : isInTestFolder(file))),
  );
  const seen = [...new Set(calls.flatMap(({ origin }) => origin.frames.map(({ file }) => file)))];
  return {
    has: [isTestCode, isTestFile].find((rule) => !seen.every(rule)) ?? (() => false),
    isTestFile,
    lacksApplication: calls.every(
      ({ origin: { frames } }) => frames.length > 0 && frames.every(({ file }) => isTestCode(file)),
    ),
  };
}

/** Returns the innermost of the runners' folders that contains the file, with a slash at its end. */
function testFoldersOf(file: string): readonly string[] {
  const parts = file.split("/");
  const length = parts.findLastIndex((part) => runnersFolders.has(part)) + 1;
  return length === 0 ? [] : [`${parts.slice(0, length).join("/")}/`];
}

function matches(file: string, globs: readonly string[]): boolean {
  return globs.some((glob) => expressionOf(glob).test(file));
}

/** Translates a glob. Unlike `matchesGlob`, it also matches hidden files, and those of a folder that it names. */
function expressionOf(glob: string): RegExp {
  const source = posix
    .normalize(glob)
    .replace(/\/$/, "")
    .replaceAll(/\*\*\/?|[*?.+^$|(){}[\]\\]/g, (token) => sourceByWildcard[token] ?? `\\${token}`);
  return new RegExp(`^${source}(/|$)`);
}

function remembered(rule: (file: string) => boolean): (file: string) => boolean {
  const resultByFile = new Map<string, boolean>();
  return (file) => {
    if (!resultByFile.has(file)) resultByFile.set(file, rule(file));
    return resultByFile.get(file) === true;
  };
}
