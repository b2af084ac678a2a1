// Finds the tests of `node:test` that a script runs. Their runner reports a failure only through the exit code of the
// process, which nobody reads, because a script's process does not end by itself. Other runners, such as tape, set that
// code in an exit listener.
import { createHook } from "node:async_hooks";
import { findFailedAssertion } from "./script-errors.ts";

/** A test that has not passed. One without an error has not ended. */
export interface UnpassedTest {
  readonly name: string;
  readonly error?: unknown;
}

/** The members of a test, suite or hook that this file uses. */
interface Test {
  readonly name: string;
  readonly passed: boolean;
  readonly isTodo: boolean;
  readonly error: Error | null;
  readonly parent: Test | null;
}

export interface TestWatch {
  /** Prefers a failed test to one that has not ended. */
  readonly findUnpassed: () => UnpassedTest | undefined;
  /** Calls and removes the script's exit listeners, and returns the failure that they report. Call it last. */
  readonly runExitListeners: () => UnpassedTest | undefined;
  /** Returns whether there was a test. Their runner keeps its state until the process ends. */
  stop(): boolean;
}

const all: Test[] = [];
const hook = createHook({
  init: (_id, type, _trigger, resource) => type === "Test" && all.push(resource as Test),
  trackPromises: false,
});

/** Call it before the script is imported. */
export function watchTests(): TestWatch {
  // A hook slows every tick, so it waits for the runner, which listens for this event before its first test.
  const onListener = (event: string | symbol): unknown => event === "beforeExit" && hook.enable();
  process.on("newListener", onListener);
  const earlier = new Set(process.rawListeners("exit"));
  return {
    findUnpassed,
    // The listener of `node:test` would only print what `findUnpassed` has read.
    runExitListeners: () => (all.length > 0 ? undefined : runExitListeners(earlier)),
    stop() {
      process.off("newListener", onListener);
      hook.disable();
      return all.length > 0;
    },
  };
}

function findUnpassed(): UnpassedTest | undefined {
  const unpassed = all.filter(({ passed, isTodo }) => !passed && !isTodo);
  const failed = unpassed.findLast(({ error }) => error);
  if (failed !== undefined) return { name: failed.name, error: failed.error?.cause ?? failed.error };
  // A hook has no parent, and need not run.
  const running = unpassed.find(({ parent }) => parent);
  if (running !== undefined) return { name: running.name };
  return failureOfExitCode();
}

function runExitListeners(earlier: ReadonlySet<unknown>): UnpassedTest | undefined {
  const exit = Reflect.get(process, "exit");
  process.exit = (code = process.exitCode) => {
    process.exitCode = code;
    throw new Error("The script has exited.");
  };
  let error: Error | undefined;
  for (const listener of process.rawListeners("exit").filter((each) => !earlier.has(each))) {
    process.off("exit", listener);
    try {
      listener.call(process, Number(process.exitCode ?? 0));
    } catch (thrown) {
      // Each client's copy of a module repeats its cleanup, so other errors say nothing against the script.
      error ??= findFailedAssertion(thrown);
    }
  }
  process.exit = exit;
  return error === undefined ? failureOfExitCode() : { name: "exit listener", error };
}

function failureOfExitCode(): UnpassedTest | undefined {
  const code = Number(process.exitCode ?? 0);
  return code === 0 ? undefined : { name: "process.exitCode", error: `the script set it to ${code}` };
}
