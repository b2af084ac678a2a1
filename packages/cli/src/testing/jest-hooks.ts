// Runs the helpers around every test of Jest. Jest calls `afterEach` hooks in the order of their definition, and none
// for concurrent tests. Only a custom environment has an API for either, so this file edits the tree of tests that
// jest-circus keeps in a global variable. Without that tree, the helpers are ordinary hooks.
import { setTimeout as wait } from "node:timers/promises";
import { afterEach, beforeAll, beforeEach } from "@jest/globals";
import type { TestHooks } from "./test-runner.ts";

interface Block {
  readonly type: "describeBlock";
  readonly hooks: { readonly fn: unknown }[];
  readonly children: readonly (Block | Test)[];
}

interface Test {
  readonly type: "test";
  readonly concurrent?: boolean;
  /** Null until Jest has reported the test's result. */
  readonly duration: number | null;
  fn: () => unknown;
}

interface CircusState {
  readonly currentDescribeBlock: Block;
  readonly currentlyRunningTest: Test | null;
}

const pollMs = 20;
/** A concurrent test may itself wait for a later hook, so the wait for it is limited. */
const pollsMax = 1_500;

export function aroundJestTests(hooks: TestHooks, timeoutMs: number): void {
  const state = findState();
  const running = new Set<Test>();
  // Only one test at a time runs with hooks, so all of them can have the same identity.
  const id = globalThis;
  const begin = async (): Promise<void> => {
    if (state?.currentlyRunningTest?.concurrent === true) return;
    await endConcurrentTests(running, hooks);
    await hooks.begin({ id });
  };
  const heal = (): Promise<void> => hooks.heal(id);
  const end = (): Promise<void> => hooks.end(id);
  beforeEach(begin, timeoutMs);
  afterEach(heal, timeoutMs);
  afterEach(end, timeoutMs);
  const block = state?.currentDescribeBlock;
  if (block === undefined) return;
  beforeAll(async () => {
    const rankOf = (hook: unknown): number => (hook === end ? 1 : hook === begin || hook === heal ? -1 : 0);
    block.hooks.sort((one, other) => rankOf(one.fn) - rankOf(other.fn));
    wrapConcurrentTests(block, running, hooks);
  }, timeoutMs);
}

function findState(): CircusState | undefined {
  const key = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === "JEST_STATE_SYMBOL");
  return key === undefined ? undefined : (Reflect.get(globalThis, key) as CircusState);
}

/** Jest 29 starts all concurrent tests with the file. The others wait for them, so that they stay isolated. */
async function endConcurrentTests(running: Set<Test>, hooks: TestHooks): Promise<void> {
  for (let polls = 0; running.size > 0 && polls < pollsMax; polls++) {
    await wait(pollMs);
    // A test that has timed out may never return.
    for (const test of running) if (test.duration !== null && running.delete(test)) await hooks.end(test);
  }
}

function wrapConcurrentTests(block: Block, running: Set<Test>, hooks: TestHooks): void {
  for (const child of block.children) {
    if (child.type === "describeBlock") {
      wrapConcurrentTests(child, running, hooks);
    } else if (child.concurrent === true && child.fn.length === 0) {
      const body = child.fn;
      child.fn = async function (this: unknown) {
        running.add(child);
        try {
          await hooks.begin({ id: child, isConcurrent: true });
          await body.call(this);
        } finally {
          await hooks.end(child).finally(() => running.delete(child));
        }
      };
    }
  }
}
