// Stage 1, record: two runs without faults show which tests pass reliably, which calls they make, and which of them
// depend on each other. The second run has only the files that use DynamoDB.
import { visible } from "@azimuth/foundation/text/words.ts";
import { canonical, keyOf, shortened } from "@azimuth/harness/data/item.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import { isItemCall, type Call } from "@azimuth/problems/calls/call.ts";
import { itemsIn } from "@azimuth/problems/calls/responses.ts";
import { ExploreError } from "../explore-error.ts";
import type { ExploreReport } from "../explore-types.ts";
import type { Selection } from "../runners/protocol.ts";
import { cleanRunError, spreadMs, type FirstRun } from "../search/first-run.ts";
import type { Mode, Runner } from "../search/runner.ts";
import { testRunsOf, wholeSuite, wholeSuiteRun, type Observed, type TestRun } from "./test-runs.ts";
import { recordWrites, type WrittenItems } from "./written-items.ts";

/** What must run so that a test passes: the test alone, its file, or the whole suite. */
export const scopes = ["test", "file", "suite"] as const;
export type Scope = (typeof scopes)[number];

export interface RecordedTest extends TestRun {
  /** Its runs without faults. Later ones are added when a difference is confirmed. */
  readonly references: TestRun[];
  readonly scope: Scope;
}

export interface Recording {
  readonly mode: Mode;
  readonly sample: Observed["execution"];
  readonly second: Observed["execution"];
  /** The tests that pass without faults, in the files that use DynamoDB. */
  readonly tests: readonly RecordedTest[];
  readonly leftOut: NonNullable<ExploreReport["suite"]>["leftOut"];
  split(observed: Observed): ReadonlyMap<string, TestRun>;
}

const causeLengthMax = 300;

export async function record(runner: Runner, given: FirstRun): Promise<Recording> {
  let { mode } = given;
  let first: Observed = { execution: given.outcome.execution, written: given.written };
  if (failsAfterExpiry(first)) first = await observe(runner, (mode = { ...mode, removesExpired: false }));
  const knowsTests = first.execution.calls.some((call) => isItemCall(call) && call.origin.test !== undefined);
  const active = [...testRunsOf(first).values()].filter(({ calls }) => !knowsTests || calls.some(isItemCall));
  const passed = active.filter(({ status }) => status === "passed");
  if (passed.length === 0 && first.execution.code !== 0) throw cleanRunError(runner, given.outcome);
  const files = Map.groupBy(passed, ({ file }) => file);
  await sleep(runner.clock, given.began + spreadMs - runner.clock.now());
  const selection = knowsTests ? Object.fromEntries([...files.keys()].map((file) => [file, null])) : undefined;
  let second = await observe(runner, mode, selection);
  const passesAgain = ({ id }: TestRun): boolean => second.execution.tests.results.get(id)?.status === "passed";
  const needsMore =
    files.size === 0 ? second.execution.code !== 0 : [...files.values()].some((own) => !own.some(passesAgain));
  // A file may depend on another one, or on something outside DynamoDB that the setup prepares.
  if (needsMore) second = await observe(runner, (mode = { ...mode, runsSetup: runner.settings.hasSetup }));
  const { outside } = runner.sandbox;
  if (outside.suspects.length > 0 && !passed.every(passesAgain)) {
    throw new ExploreError(`${passed.find((run) => !passesAgain(run))?.id} passed only in the first run.`);
  }
  outside.tolerate();
  const passing = passed.filter(passesAgain).map(({ id }) => id);
  const split: Recording["split"] = knowsTests
    ? testRunsOf
    : (observed) => new Map([[wholeSuite, wholeSuiteRun(observed, passing)]]);
  const [again, dependent] = [split(second), dependentTests(first.execution.calls)];
  const dependentFiles = new Set(active.filter(({ id }) => dependent.has(id)).map(({ file }) => file));
  const tests = [...split(first).values()].flatMap((run): RecordedTest[] => {
    const other = again.get(run.id);
    const scope = !knowsTests || needsMore ? "suite" : dependentFiles.has(run.file) ? "file" : "test";
    return run.status === "passed" && other?.status === "passed" ? [{ ...run, references: [run, other], scope }] : [];
  });
  if (tests.length === 0) throw cleanRunError(runner, { execution: second.execution, check: undefined }, true);
  const leftOut = [
    ...[...first.execution.tests.results.values()]
      .filter(({ status }) => status !== "passed" && status !== "skipped")
      .map(({ id, status, message }) => ({
        test: id,
        reason:
          status === "failed"
            ? `it fails without faults${causeText(message)}`
            : "its process ends in it without faults, so later tests of that process did not run",
      })),
    ...passed
      .filter((run) => !passesAgain(run))
      .map(({ id }) => ({ test: id, reason: "it passed only one of two runs without faults" })),
  ];
  return { mode, sample: first.execution, second: second.execution, tests, leftOut, split };
}

/** Returns the tests that will take part if the second run agrees with the first. */
export function testsOfFirstRun({ outcome: { execution }, written }: FirstRun): readonly RecordedTest[] {
  const knowsTests = execution.calls.some((call) => isItemCall(call) && call.origin.test !== undefined);
  if (!knowsTests) return [{ ...wholeSuiteRun({ execution, written }, []), references: [], scope: "suite" }];
  const runs = [...testRunsOf({ execution, written }).values()].filter(
    ({ status, calls }) => status === "passed" && calls.some(isItemCall),
  );
  const dependent = dependentTests(execution.calls);
  const dependentFiles = new Set(runs.filter(({ id }) => dependent.has(id)).map(({ file }) => file));
  return runs.map((run) => ({ ...run, references: [], scope: dependentFiles.has(run.file) ? "file" : "test" }));
}

function causeText(message: string): string {
  const [line = ""] = message.trim().split("\n");
  return line === "" ? "" : ` (${visible(shortened(line, causeLengthMax))})`;
}

async function observe(runner: Runner, mode: Mode, selection?: Selection): Promise<Observed> {
  const written: WrittenItems = new Map();
  await runner.sandbox.reset(mode.runsSetup);
  const execution = await runner.execute(mode, {
    selection,
    prepare: (session) => void (session.interceptors = [recordWrites(runner, written)]),
  });
  return { execution, written };
}

/** A suite that was written for an emulator may expect expired items to stay. */
function failsAfterExpiry({ execution: { calls, code, tests } }: Observed): boolean {
  return (
    code !== 0 &&
    calls.some(
      ({ followsExpiry, origin }) => followsExpiry && tests.results.get(origin.test ?? "")?.status !== "passed",
    )
  );
}

/** Returns the tests that use a table or an item that another test has left. */
export function dependentTests(calls: readonly Call[]): ReadonlySet<string> {
  const tables = new Map<string, { readonly creator?: string | undefined; writers: Map<string, string | undefined> }>();
  const dependent = new Set<string>();
  for (const {
    operation,
    access,
    tableNames,
    tables: used,
    items = [],
    response,
    origin: { test },
  } of calls) {
    if (operation === "CreateTable" && response !== undefined) {
      tables.set(tableNames[0] as string, { creator: test, writers: new Map() });
    }
    for (const { name, keyNames } of used) {
      const table = tables.get(name) ?? { creator: undefined, writers: new Map() };
      tables.set(name, table);
      const own = items.filter((item) => item.table === name).map(({ key }) => canonical(key));
      const readsOwn = operation === "UpdateItem" || response === undefined;
      const read = readsOwn ? own : itemsIn(response, name).map((item) => canonical(keyOf(item, keyNames)));
      const sources = [table.creator, ...read.map((key) => table.writers.get(key))];
      if (test !== undefined && sources.some((source) => source !== undefined && source !== test)) dependent.add(test);
      if (access === "write") for (const key of own) table.writers.set(key, test);
    }
  }
  return dependent;
}
