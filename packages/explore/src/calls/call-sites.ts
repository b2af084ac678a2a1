// Finds the call site of each call: the line of the application that stands for it in plans and reports. It is the
// innermost frame that is no wrapper. A wrapper is a line through which different callers send different requests.
// Without frames, the shape of the call takes the place of the line.
import { posix } from "node:path";
import type { Frame } from "../runners/protocol.ts";
import { isItemCall, type Call, type TableNaming } from "./call.ts";

export interface CallSite {
  readonly id: string;
  readonly frame: Frame | undefined;
}

/** Go, pytest and Maven load these files only for tests. */
const runnersOwnFiles = /_test\.go$|(^|\/)conftest\.py$|(^|\/)src\/test\/(java|kotlin)\//;

export class CallSites {
  readonly #naming: TableNaming;
  readonly #testFiles: ReadonlySet<string>;
  readonly #isTestCode: (file: string) => boolean;
  /** The wrappers whose callers even send different operations. */
  readonly #dispatchers: ReadonlySet<string>;
  readonly #wrappers: ReadonlySet<string>;

  /** `calls` are those of a run without faults, and `testFiles` the files in which the runner found tests. */
  constructor(calls: readonly Call[], testFiles: readonly string[], naming: TableNaming) {
    const own = calls.filter((call) => isItemCall(call) && !call.origin.isFixture);
    this.#naming = naming;
    this.#testFiles = new Set(testFiles);
    this.#isTestCode = testCodeRule(testFiles, new Set(own.flatMap(({ origin }) => origin.frames.map(fileOf))));
    const passages = own.flatMap((call) => this.applicationFrames(call).map(lineOf)
      .map((line, at, lines) => ({ line, caller: lines.slice(at + 1).join(), call })));
    const lines = [...Map.groupBy(passages, ({ line }) => line)];
    this.#dispatchers = new Set(lines.filter(([, through]) => isDispatcher(through)).map(([line]) => line));
    this.#wrappers = new Set(lines.filter(([, through]) => isWrapper(through)).map(([line]) => line));
  }

  /** Files outside the working directory count only if the application has no frame inside it. */
  applicationFrames({ origin }: Call): readonly Frame[] {
    const frames = origin.frames.filter(({ file }) => !this.#isTestCode(file));
    const inside = frames.filter(({ file }) => !file.startsWith("../"));
    return inside.length > 0 ? inside : frames;
  }

  /** Returns the application's frames as one text, which is equal for calls from the same callers. */
  applicationLines(call: Call): string {
    return this.applicationFrames(call).map(lineOf).join();
  }

  siteOf(call: Call): CallSite {
    const frames = this.applicationFrames(call);
    const dispatches = frames.map((each) => this.#dispatchers.has(lineOf(each)));
    // A single line between two dispatchers only converts the request.
    const frame = frames.find((each, at) =>
      !dispatches[at] && !this.#wrappers.has(lineOf(each)) && !(dispatches[at - 1] && dispatches[at + 1])) ??
      frames.at(-1);
    return { id: `${call.operation} ${frame ? lineOf(frame) : call.names[this.#naming].shape}`, frame };
  }

  /** Whether the test's own code makes the call, to prepare data or to check a result. */
  isByTest({ origin: { frames: [innermost] } }: Call): boolean {
    return innermost !== undefined && this.#isTestCode(innermost.file);
  }

  /** Whether a test file stands for the application, as it does if no other file makes calls. */
  isInTestFile(call: Call): boolean {
    return this.applicationFrames(call).some(({ file }) => this.#testFiles.has(file) || runnersOwnFiles.test(file));
  }

  /** Returns the lines of the test from which the application was called, or "" if the stack does not show them. */
  testLines({ origin }: Call): string {
    return origin.frames.filter(({ file }) => this.#isTestCode(file)).map(lineOf).join();
  }
}

/** A call that passes through a line. `caller` is the rest of its stack, and is empty at an entry point. */
interface Passage {
  readonly caller: string;
  readonly call: Call;
}

/** An entry point that other entry points use too stays the call site of them all. */
function isWrapper(passages: readonly Passage[]): boolean {
  const shapes = valuesByCaller(passages, ({ names }) => names.schema.shape);
  return passages.every(({ caller }) => caller !== "") && new Set(shapes.map((own) => own.join())).size > 1;
}

function isDispatcher(passages: readonly Passage[]): boolean {
  const operations = valuesByCaller(passages, ({ operation }) => operation);
  return operations.some((one) => operations.some((other) => !one.some((operation) => other.includes(operation))));
}

function valuesByCaller(passages: readonly Passage[], valueOf: (call: Call) => string): readonly string[][] {
  return [...Map.groupBy(passages, ({ caller }) => caller).values()]
    .map((own) => [...new Set(own.map(({ call }) => valueOf(call)))].sort());
}

/**
 * Test code is the test files, and the other files of their common folder unless the tests lie beside their subjects. A
 * rule that would leave no file to the application does not apply.
 */
function testCodeRule(testFiles: readonly string[], seen: ReadonlySet<string>): (file: string) => boolean {
  const files = new Set(testFiles);
  const isTestFile = (file: string): boolean => files.has(file) || runnersOwnFiles.test(file);
  const folder = commonFolder([...files]);
  const isSubject = (file: string): boolean => !isTestFile(file) &&
    [...files].some((test) => posix.basename(test).split(/[._-]/).includes(stemOf(file).split(/[._-]/)[0] as string));
  const inFolder = [...seen].filter((file) => file.startsWith(folder));
  const hasOwnFolder = folder !== "" && !inFolder.some((file) => isSubject(file) || file.endsWith(".go"));
  const rules = [(file: string) => isTestFile(file) || (hasOwnFolder && file.startsWith(folder)), isTestFile];
  return rules.find((rule) => ![...seen].every(rule)) ?? (() => false);
}

/** The result is empty or ends with a slash. */
function commonFolder([first = "", ...others]: readonly string[]): string {
  const parts = first.split("/").slice(0, -1);
  while (parts.length > 0 && !others.every((file) => file.startsWith(`${parts.join("/")}/`))) parts.pop();
  return parts.map((part) => `${part}/`).join("");
}

function stemOf(file: string): string {
  return posix.parse(file).name;
}

function fileOf({ file }: Frame): string {
  return file;
}

export function lineOf({ file, line }: Frame): string {
  return `${file}:${line}`;
}

export function stackText({ origin }: Call): string {
  return origin.frames.map(lineOf).join();
}
