// Runs the helpers around every test of node:test. A test's hooks run in the order of their definition, first those of
// `afterEach` and then those of `context.after`, so the helpers add their own as late as possible.
import { afterEach, beforeEach, type TestContext } from "node:test";
import type { TestHooks } from "./test-runner.ts";

export function aroundNodeTests(hooks: TestHooks, timeout: number): void {
  const running = new Set<TestContext>();
  const hasFinalHook = new WeakSet<object>();
  const end = async (context: TestContext): Promise<void> => {
    running.delete(context);
    await hooks.end(context);
  };
  beforeEach(
    async (given) => {
      const context = given as TestContext;
      // Node omits a test's remaining hooks after one that throws.
      for (const other of running) if (other.signal.aborted) await end(other);
      running.add(context);
      // This ends the test if Node omits the `afterEach` below.
      context.after(() => (hasFinalHook.has(context) ? undefined : end(context)), { timeout });
      await hooks.begin({ id: context, isSubtestOf: (other) => isSubtest(context, other as TestContext) });
    },
    { timeout },
  );
  afterEach(
    async (given) => {
      const context = given as TestContext;
      hasFinalHook.add(context);
      context.after(() => end(context), { timeout });
      await hooks.heal(context);
    },
    { timeout },
  );
}

function isSubtest({ fullName }: TestContext, parent: TestContext): boolean {
  return fullName.startsWith(`${parent.fullName} > `);
}
