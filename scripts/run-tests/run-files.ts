// Runs test files on Node's test runner, counts their results and prints each failure as it occurs. The output of a
// file is printed only if the file has a failure, unless the run is verbose.
import { relative, resolve, sep } from "node:path";
import { run, type EventData } from "node:test";
import { root } from "../source-files.ts";
import type { Progress } from "./progress.ts";

/** The long run of the fuzzer takes its minutes, and a fifth of them for the parsers. */
const fileTimeoutMs = (15 + 1.2 * Number(process.env["AZIMUTH_FUZZ_MINUTES"] ?? 0)) * 60_000;

export class TestRun {
  readonly secondsByFile = new Map<string, number>();
  /** The number of skipped tests for each reason. */
  readonly skipsByReason = new Map<string, number>();
  readonly #progress: Progress;
  readonly #isVerbose: boolean;
  readonly #outputByFile = new Map<string, string>();

  constructor(progress: Progress, isVerbose: boolean) {
    this.#progress = progress;
    this.#isVerbose = isVerbose;
  }

  async runFiles(files: readonly string[], concurrency: number): Promise<void> {
    if (files.length === 0) return;
    const stream = run({
      files: files.map((path) => resolve(root, path)), concurrency, timeout: fileTimeoutMs,
      execArgv: [
        "--disable-warning=ExperimentalWarning", "--require", resolve(root, "scripts", "find-sources.cjs"),
        // Simulations and property tests allocate quickly, and save a tenth of their time with fewer collections.
        "--min-semi-space-size=32",
      ],
    });
    stream.on("test:dequeue", (data) => void (isFile(data) && this.#progress.running.add(pathOf(data.name))));
    stream.on("test:complete", (data) => isFile(data) && this.#completeFile(data));
    stream.on("test:pass", (data) => this.#countPass(data));
    stream.on("test:fail", (data) => this.#countFailure(data));
    stream.on("test:stderr", (data) => this.#keepOutput(data));
    stream.on("test:stdout", (data) => this.#keepOutput(data));
    for await (const _event of stream);
  }

  #completeFile({ name, details }: EventData.TestComplete): void {
    if (this.#progress.running.delete(pathOf(name))) this.#progress.tally.files++;
    this.secondsByFile.set(pathOf(name), details.duration_ms / 1000);
  }

  #keepOutput({ file, message }: EventData.TestStdout): void {
    if (this.#isVerbose) this.#progress.print(message);
    else this.#outputByFile.set(pathOf(file), (this.#outputByFile.get(pathOf(file)) ?? "") + message);
  }

  #countPass(data: EventData.TestPass): void {
    if (isFile(data)) return;
    const reason = data.skip ?? data.todo;
    // A skipped suite does not declare its tests, so it counts as one.
    if (reason !== undefined) this.#countSkip(reason);
    else if (data.details.type !== "suite") this.#progress.tally.passed++;
  }

  #countSkip(given: string | boolean): void {
    const reason = typeof given === "string" ? given : "this system lacks what the test needs";
    this.#progress.tally.skipped++;
    this.skipsByReason.set(reason, (this.skipsByReason.get(reason) ?? 0) + 1);
  }

  #countFailure(data: EventData.TestFail): void {
    // A suite fails because one of its tests did, which is already counted. A file that fails as a whole is not.
    const { failureType } = data.details.error as Error & { readonly failureType?: string };
    if (failureType === "subtestsFailed") return;
    if (data.todo !== undefined) return this.#countSkip(data.todo);
    this.#progress.tally.failed++;
    const path = pathOf(data.file ?? data.name);
    const output = this.#outputByFile.get(path) ?? "";
    this.#outputByFile.delete(path);
    this.#progress.print(`\n${output}FAILED ${data.name} ` +
      `(${path}:${data.line ?? 1})\n${explain(data.details.error)}\n`);
  }
}

function pathOf(file: string): string {
  return relative(root, resolve(root, file)).replaceAll(sep, "/");
}

function explain(error: Error): string {
  const cause = error.cause instanceof Error ? error.cause : error;
  const text = cause.stack ?? cause.message;
  return text.split("\n").filter((line) => !line.includes("node:internal")).map((line) => `  ${line}`).join("\n");
}

/** The runner reports each file as one more test. */
function isFile({ nesting, name }: { readonly nesting: number; readonly name: string }): boolean {
  return nesting === 0 && name.endsWith(".test.ts");
}
