// Keeps tests independent. Each test ends with a restore of the snapshot from its start, so the data that `beforeAll`
// hooks have written is there for every test. An observation (a recording of traffic in the control API) for each test
// provides its request log.
import type { CallControl } from "../library/control-client.ts";
import { dataMethods } from "../library/control-methods.ts";
import type { Snapshot } from "../library/control-types.ts";
import type { TestRunner } from "./test-runner.ts";
import type { LoggedRequest, TestCluster } from "./testing-types.ts";

interface RunningTest {
  readonly snapshot: Snapshot;
  /** The observation's ID, or the reason why the cluster records no requests. */
  readonly observation: string | Error;
}

/** A reset waits up to a minute for the cluster. */
const hookTimeoutMs = 120_000;
const requestsMax = 20_000;

/** Adds the hooks, and returns the method that reads the current test's requests. */
export function isolateTests(
  runner: TestRunner, call: CallControl, { isReused }: { readonly isReused: boolean },
): TestCluster["requests"] {
  const data = dataMethods(call);
  // node:test also calls the hooks for subtests, so tests can be nested.
  const running: RunningTest[] = [];
  if (isReused) runner.beforeAll(() => data.reset("drop"), hookTimeoutMs);
  runner.beforeEach(async () => {
    const snapshot = await data.snapshot();
    const observation = await call<{ readonly id: string }>("/api/observations", {})
      .then(({ id }) => id, (error: Error) => error);
    running.push({ snapshot, observation });
  }, hookTimeoutMs);
  runner.afterEach(async () => {
    const test = running.pop();
    if (test === undefined) return;
    // The cluster may have closed the observation of a very long test already.
    await call("/api/observations/delete", { id: test.observation }).catch(() => undefined);
    await data.restore(test.snapshot).finally(() => data.deleteSnapshot(test.snapshot));
  }, hookTimeoutMs);
  return async (filter = {}) => {
    const observation = running.at(-1)?.observation ?? new Error("The request log is available only during a test.");
    if (typeof observation !== "string") throw observation;
    const body = { ...(typeof filter === "string" ? { operation: filter } : filter), observation, limit: requestsMax };
    return (await call<{ readonly requests: LoggedRequest[] }>("/api/request-log", body)).requests;
  };
}
