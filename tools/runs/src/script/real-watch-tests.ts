// Finds the tests of `node:test` that a script runs. Their runner reports a failure only through the exit code of the
// process, which nobody reads, because a script's process is killed after its run.
import { createHook } from "node:async_hooks";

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

/** Call it before the script is imported. The returned function prefers a failed test to one that has not ended. */
export function watchTests(): () => UnpassedTest | undefined {
  const all: Test[] = [];
  const hook = createHook({ init: (_id, type, _trigger, resource) => type === "Test" && all.push(resource as Test) });
  // A hook slows every promise, so it waits for the runner, which listens for this event before its first test.
  process.on("newListener", (event) => event === "beforeExit" && hook.enable());
  return () => {
    const unpassed = all.filter(({ passed, isTodo }) => !passed && !isTodo);
    const failed = unpassed.findLast(({ error }) => error);
    if (failed !== undefined) return { name: failed.name, error: failed.error?.cause ?? failed.error };
    // A hook has no parent, and need not run.
    const running = unpassed.find(({ parent }) => parent);
    if (running !== undefined) return { name: running.name };
    const code = Number(process.exitCode ?? 0);
    return code === 0 ? undefined : { name: "process.exitCode", error: `the script set it to ${code}` };
  };
}
