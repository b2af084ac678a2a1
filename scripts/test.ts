// npm test: every test of the repository on Node's own runner; words after `--` pick test files by a part of their
// path (npm test -- raft). Failures are printed whole as they come, with the seed or the transcript that replays
// them; the last line is `N passed, N failed`. Tests of several processes (test/) run after the others and one
// file at a time, because they measure time.
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative } from "node:path";
import { run } from "node:test";
import type { EventData } from "node:test";
import { unexpectedErrorsVariable } from "@azimuth/foundation/errors/real-error-counter.ts";
import { root } from "./source-files.ts";

interface Tally {
  passed: number;
  failed: number;
  skipped: number;
}

const patterns = {
  units: [
    "packages/*/test/**/*.test.ts", "services/*/test/**/*.test.ts", "scripts/test/*.test.ts", "deploy/test/*.test.ts",
  ],
  whole: ["test/**/*.test.ts"],
};
/** The long run of the fuzzer takes its minutes, and a fifth of them for the parsers. */
const fileTimeoutMs = (15 + 1.2 * Number(process.env["AZIMUTH_FUZZ_MINUTES"] ?? 0)) * 60_000;

const words = process.argv.slice(2);
const began = performance.now();
const tally: Tally = { passed: 0, failed: 0, skipped: 0 };
const units = pick(patterns.units);
const whole = pick(patterns.whole);
if (units.length + whole.length === 0) {
  process.stderr.write(`azimuth: no test file's path contains ${words.join(" or ")}.\n`);
  process.exitCode = 1;
} else {
  await countingUnexpectedErrors(async () => {
    await runFiles(units, Math.max(2, availableParallelism()));
    await runFiles(whole, 1);
  });
  const seconds = ((performance.now() - began) / 1000).toFixed(1);
  process.stdout.write(`\n${units.length + whole.length} files, ${tally.skipped} skipped, ${seconds} s\n`);
  process.stdout.write(`${tally.passed} passed, ${tally.failed} failed\n`);
  process.exitCode = tally.failed === 0 ? 0 : 1;
}

/** A router or node survives an unexpected exception. In a cluster that a test has started, each is a failure. */
async function countingUnexpectedErrors(work: () => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-errors-"));
  const file = join(folder, "unexpected.jsonl");
  writeFileSync(file, "");
  process.env[unexpectedErrorsVariable] = file;
  await work();
  for (const line of new Set(readFileSync(file, "utf8").split("\n").slice(0, -1))) {
    const { process: name, source, stack } = JSON.parse(line) as Record<string, string>;
    process.stdout.write(`\nFAILED an unexpected exception in ${name} (${source})\n${stack}\n`);
    tally.failed++;
  }
  rmSync(folder, { recursive: true });
}

function pick(globs: readonly string[]): readonly string[] {
  const all = globs.flatMap((glob) => globSync(glob, { cwd: root })).filter((path) => !path.includes("node_modules"));
  return all.filter((path) => words.length === 0 || words.some((word) => path.includes(word))).toSorted();
}

async function runFiles(files: readonly string[], concurrency: number): Promise<void> {
  if (files.length === 0) return;
  const stream = run({
    files: files.map((path) => `${root}/${path}`), concurrency, timeout: fileTimeoutMs,
    execArgv: ["--disable-warning=ExperimentalWarning"],
  });
  stream.on("test:pass", (data) => countPass(data));
  stream.on("test:fail", (data) => countFailure(data));
  stream.on("test:stderr", ({ message }) => void process.stderr.write(message));
  stream.on("test:stdout", ({ message }) => void process.stdout.write(message));
  for await (const _event of stream);
}

function countPass(data: EventData.TestPass): void {
  if (data.details.type === "suite" || isFile(data)) return;
  if (data.skip !== undefined || data.todo !== undefined) tally.skipped++;
  else tally.passed++;
}

function countFailure(data: EventData.TestFail): void {
  // A suite fails because a test in it did, which has been counted; a file that fails as a whole has not.
  const { failureType } = data.details.error as Error & { readonly failureType?: string };
  if (failureType === "subtestsFailed") return;
  if (data.todo !== undefined) {
    tally.skipped++;
    return;
  }
  tally.failed++;
  const place = data.file === undefined ? "" : ` (${relative(root, data.file)}:${data.line ?? 1})`;
  process.stdout.write(`\nFAILED ${data.name}${place}\n${explain(data.details.error)}\n`);
}

function explain(error: Error): string {
  const cause = error.cause instanceof Error ? error.cause : error;
  const text = cause.stack ?? cause.message;
  return text.split("\n").filter((line) => !line.includes("node:internal")).map((line) => `  ${line}`).join("\n");
}

/** The runner reports each file as one more test. */
function isFile(data: EventData.TestPass): boolean {
  return data.nesting === 0 && data.name.endsWith(".test.ts");
}
