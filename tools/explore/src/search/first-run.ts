// The first run of the command, without faults. It shows whether there is anything to search, and whether the command
// is a script or a test suite.
import { commandText, exitText, lastLines } from "@azimuth/harness/programs/program.ts";
import { isItemCall } from "@azimuth/problems/calls/call.ts";
import { ExploreError, SearchStopped } from "../explore-error.ts";
import { outputExcerpt } from "../report/output-excerpt.ts";
import { wholeFile } from "../runners/protocol.ts";
import type { TestLog, TestResult } from "../runners/test-log.ts";
import { causesOf } from "../sandbox/causes.ts";
import type { Session } from "../sandbox/session.ts";
import { recordWrites, type WrittenItems } from "../suite/written-items.ts";
import type { Mode, Outcome, Runner } from "./runner.ts";
import { startsTestRunner } from "./test-command.ts";

export interface FirstRun {
  readonly mode: Mode;
  readonly began: number;
  readonly outcome: Outcome;
  /** The items after each write, if the command is a test suite. */
  readonly written: WrittenItems;
  readonly isTestSuite: boolean;
  /** Whether the user's check passes before the command has run. */
  readonly isCheckInvariant: boolean;
}

/** The runs without faults must span more than a second, or a timestamp in seconds looks constant. */
export const spreadMs = 1_100;
/** A runner that has been idle for this long is probably not between two tests. */
const idleSecondsMax = 10;

/** Throws an ExploreError if the command hangs, or reads and writes no item. */
export async function runFirst(runner: Runner, mode: Mode): Promise<FirstRun> {
  const { clock, sandbox, settings } = runner;
  await sandbox.reset(mode.runsSetup);
  const initialCheck = await runner.check(mode, "");
  // The check may have written to the tables.
  if (initialCheck?.calls.some(({ access }) => access === "write") === true) await sandbox.reset(mode.runsSetup);
  const isTestCommand = startsTestRunner(settings.command);
  const isSuite = (runners: ReadonlySet<string>): boolean =>
    settings.compare.suite ?? (isTestCommand || runners.size > 0);
  const [began, written] = [clock.now(), new Map()];
  const watch = watchExit(runner);
  const execution = await runner
    .execute(mode, {
      prepare(session) {
        watch.follow(session);
        session.interceptors = [recordWrites(runner, written, () => isSuite(session.tests.runners))];
      },
    })
    .catch(watch.explain)
    .finally(watch.cancel);
  const outcome = await runner.observe(mode, execution);
  if (execution.hasHung || (execution.code !== 0 && !execution.calls.some(isItemCall))) {
    throw cleanRunError(runner, outcome);
  }
  if (!execution.calls.some(isItemCall)) {
    const fact = `\`${commandText(settings.command)}\` read and wrote no item, so there is nothing to test.`;
    throw new ExploreError([fact, ...causesOf(execution)].join(" "));
  }
  const isCheckInvariant = initialCheck?.code === 0;
  return { mode, began, outcome, written, isCheckInvariant, isTestSuite: isSuite(execution.tests.runners) };
}

/** Explains a run that is stopped long after its last test and call, because a larger budget would not end it. */
function watchExit({ clock, settings }: Runner) {
  let session: Session | undefined;
  let [progress, idleSeconds] = [0, 0];
  const timer = clock.every(1_000, () => {
    session?.tests.update(false);
    const results = [...(session?.tests.results.values() ?? [])];
    const current = results.length + (session?.log.calls.length ?? 0);
    const isIdle = current === progress && results.length > 0 && results.every(({ status }) => status !== "unfinished");
    [progress, idleSeconds] = [current, isIdle ? idleSeconds + 1 : 0];
  });
  return {
    follow: (started: Session) => void (session = started),
    cancel: () => timer.cancel(),
    explain(error: unknown): never {
      if (!(error instanceof SearchStopped) || idleSeconds < idleSecondsMax) throw error;
      throw new ExploreError(
        `\`${commandText(settings.command)}\` had not exited ${idleSeconds} s after its last ` +
          "test, when the search stopped. If it never exits, close the server, timer or connection that keeps it " +
          "alive, or use a flag such as Jest's --forceExit or Mocha's --exit. If it is only slow, select fewer tests.",
      );
    },
  };
}

export function cleanRunError(
  { settings }: Runner,
  { execution, check }: Pick<Outcome, "execution" | "check">,
  hasPassedBefore = false,
): ExploreError {
  const [subject, failed] =
    execution.code === 0 && check !== undefined
      ? [`The check \`${settings.check}\``, check]
      : [`\`${commandText(settings.command)}\``, execution];
  const end = failed.hasHung
    ? "was still running at the limit of --timeout, although no fault was injected"
    : `${exitText(failed)} without any fault`;
  // The end of a runner's output is usually a stack or a summary, and not the cause.
  const test = [...failed.tests.results.values()].find(({ status }) => status === "failed");
  const { refusedHosts, closedPorts } = failed.events;
  // A file that cannot be loaded explains the absence of calls, unless the program has tried another address.
  const isExplained = test?.name === wholeFile && failed.calls.length + refusedHosts.length + closedPorts.length === 0;
  const hint = hasPassedBefore
    ? " It passed in an earlier run: it is flaky, or it keeps state outside DynamoDB that --setup must reset."
    : (isExplained ? [] : causesOf(failed)).map((cause) => ` ${cause}`).join("");
  const cause = test === undefined ? "" : `\n${failureText(test, failed.tests)}: ${lastLines(test.message, 5)}`;
  const output = outputExcerpt(failed.output, 20).join("\n");
  // If the program made no call, its own output is more likely to have the cause than the hint is.
  const details = failed.calls.length === 0 ? `${cause}\n${output}\n${hint.trim()}` : `${hint}${cause}\n${output}`;
  return new ExploreError(`${subject} ${end}.${details}`.trim());
}

function failureText({ id, file, name }: TestResult, log: TestLog): string {
  if (name !== wholeFile) return `The first test that failed is ${id}`;
  const path = log.pathOf(file);
  return `The test runner failed outside any test${path === "." ? "" : `, in ${path}`}`;
}
