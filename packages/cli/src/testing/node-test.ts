// `import { useAzimuth } from "azimuth-db/node-test"`: the test helpers for Node's own test runner.
import { after, before, test } from "node:test";
import { aroundNodeTests } from "./node-test-hooks.ts";
import { exactPattern, fromHere, type TestRunner } from "./test-runner.ts";
import type { TestCluster, TestClusterOptions } from "./testing-types.ts";
import { useCluster } from "./use-cluster.ts";

/** The flags of `node` that determine how a test file is loaded. */
const flagWithValue = /^(-r|--require|--import|--(experimental-)?loader|-C|--conditions|--env-file)(=|$)/;
const flagWithoutValue = /^--experimental-(strip-types|test-module-mocks|vm-modules)$/;

const runner: TestRunner = {
  beforeAll: (hook, timeout) => before(hook, { timeout }),
  afterAll: (hook, timeout) => after(hook, { timeout }),
  aroundEach: aroundNodeTests,
  testFile: () => process.argv[1] ?? "",
  test: (name, body, timeout) =>
    void test(name, { timeout }, () =>
      body((more) => [
        process.execPath,
        ...loaderFlags(process.execArgv),
        "--test",
        "--test-reporter=spec",
        `--test-name-pattern=${exactPattern(name)}`,
        ...more,
        fromHere(process.argv[1] ?? ""),
      ]),
    ),
};

export function useAzimuth(options?: TestClusterOptions): TestCluster {
  return useCluster(runner, options);
}

function loaderFlags(words: readonly string[]): readonly string[] {
  return words.flatMap((word, at) => {
    if (flagWithValue.test(word)) return word.includes("=") ? [word] : words.slice(at, at + 2);
    return flagWithoutValue.test(word) ? [word] : [];
  });
}
