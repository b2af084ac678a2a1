// `import { useAzimuth } from "azimuth-db/vitest"`: the test helpers for Vitest.
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { exactPattern, executableOf, fromHere, type TestRunner } from "./test-runner.ts";
import type { TestCluster, TestClusterOptions } from "./testing-types.ts";
import { useCluster } from "./use-cluster.ts";

const runner: TestRunner = {
  beforeAll, beforeEach, afterEach,
  test: (name, body, timeoutMs) => test(name, () => {
    const { testPath = "", currentTestName = name } = expect.getState();
    // The current name has " > " after each enclosing suite, and the name that the pattern must match may have a space.
    const pattern = exactPattern(currentTestName).replaceAll(" > ", " (> )?");
    return body((more) =>
      [process.execPath, executableOf("vitest", testPath), "run", fromHere(testPath), "-t", pattern, ...more]);
  }, timeoutMs),
};

export function useAzimuth(options?: TestClusterOptions): TestCluster {
  return useCluster(runner, options);
}
