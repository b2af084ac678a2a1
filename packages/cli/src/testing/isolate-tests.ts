// Keeps tests independent. Each test ends with a restore of the snapshot from its start, so the data that `beforeAll`
// hooks have written is there for every test. An observation (a recording of traffic in the control API) for each test
// provides its request log. Likewise, the faults of a parent test outlast its subtests. A fault outside a test is
// refused, because the runners have no common way to tell when the suite of a `beforeAll` hook ends.
//
// A restore would remove the items of every other running test. The writes of concurrent tests are therefore never
// undone, and such tests are refused whatever acts on the whole cluster.
import { legacyKind } from "@azimuth/faults/legacy-names.ts";
import type { FaultsReply } from "@azimuth/operator/send-fault.ts";
import type { CallControl } from "../library/control-client.ts";
import { activeFault, dataMethods } from "../library/control-methods.ts";
import type { DataMethods, Snapshot } from "../library/control-types.ts";
import type { StartingTest } from "./test-runner.ts";
import type { LoggedRequest, TestCluster } from "./testing-types.ts";

interface RunningTest {
  snapshot?: Snapshot;
  /** The faults that its parents held when the test began. */
  inherited?: FaultsReply["faults"];
  /** The inherited faults that have been ended for the cleanup, and are injected again after it. */
  suspended?: FaultsReply["faults"];
  /** The observation's ID, or the reason why the cluster records no requests. */
  observation?: string | Error;
  /** Whether a test other than its parents and subtests has run at the same time. */
  hasOverlapped: boolean;
  hasUsedControl: boolean;
}

const requestsMax = 20_000;
const notConcurrently =
  "Faults, verdicts, resets, snapshots and the request log concern the whole cluster, so a " +
  "test that uses them must not run concurrently with another test.";
const notOutsideTests = "No test is running that would end this fault, so inject it in `beforeEach` or in the test.";
/** The kinds that never affect a restore, so they stay and keep their count. */
const exemptKinds = ["responses", "endpoint"].map(legacyKind);

/** One cluster's state in a test file, which all calls of `useAzimuth` share. */
export class TestIsolation {
  readonly #call: CallControl;
  readonly #data: DataMethods;
  readonly #runningById = new Map<object, RunningTest>();
  /** The number of calls of `useAzimuth` whose file or suite is running. */
  #scopes = 0;
  /** The last cleanup, which the next test must wait for. */
  #cleaning: Promise<unknown> = Promise.resolve();

  constructor(call: CallControl) {
    this.#call = call;
    this.#data = dataMethods(call);
  }

  /** Drops the tables of an earlier file or suite, but not those of an enclosing one, such as a setup file. */
  async enterScope({ isReused }: { readonly isReused: boolean }): Promise<void> {
    if (this.#scopes++ === 0 && isReused) await this.#data.reset("drop");
  }

  leaveScope(): void {
    // A runner omits `beforeAll` after one that has failed, but still calls `afterAll`.
    this.#scopes = Math.max(0, this.#scopes - 1);
  }

  /** Returns the function that ends the test, or undefined if an earlier call of `useAzimuth` has begun it. */
  async begin({ id, isConcurrent, isSubtestOf }: StartingTest): Promise<(() => Promise<void>) | undefined> {
    if (this.#runningById.has(id)) return undefined;
    const others = [...this.#runningById].filter(([other]) => !isSubtestOf?.(other)).map(([, other]) => other);
    if (others.some(({ hasUsedControl }) => hasUsedControl)) throw new Error(notConcurrently);
    for (const other of others) other.hasOverlapped = true;
    const test: RunningTest = { hasOverlapped: others.length > 0, hasUsedControl: false };
    this.#runningById.set(id, test);
    try {
      await this.#cleaning;
      if (!test.hasOverlapped) await this.#prepare(test, isConcurrent === true);
    } catch (error) {
      this.#runningById.delete(id);
      throw error;
    }
    return () => {
      this.#runningById.delete(id);
      const cleaned = this.#cleaning.then(() => this.#clean(test));
      this.#cleaning = cleaned.catch(() => undefined);
      return cleaned;
    };
  }

  /** Ends the test's faults, so that they do not affect the suite's own cleanup. */
  async heal(id: object): Promise<void> {
    const test = this.#runningById.get(id);
    if (test?.hasUsedControl === true) await this.#endFaults(test);
  }

  /** Calls the control API for the current test. */
  readonly call: CallControl = async (path, body) => {
    const running = [...this.#runningById.values()];
    if (running.length === 0 && path === "/api/faults" && body !== undefined) throw new Error(notOutsideTests);
    if (running.some(({ hasOverlapped }) => hasOverlapped)) throw new Error(notConcurrently);
    for (const test of running) test.hasUsedControl = true;
    return this.#call(path, body);
  };

  readonly requests: TestCluster["requests"] = async (filter = {}) => {
    const test = [...this.#runningById.values()].at(-1);
    if (test === undefined) throw new Error("The request log is available only during a test.");
    const { observation } = test;
    if (typeof observation === "object") throw observation;
    const body = { ...(typeof filter === "string" ? { operation: filter } : filter), observation, limit: requestsMax };
    return (await this.call<{ readonly requests: LoggedRequest[] }>("/api/request-log", body)).requests;
  };

  async #prepare(test: RunningTest, isConcurrent: boolean): Promise<void> {
    if (this.#runningById.size > 1) test.inherited = await this.#faults();
    try {
      if (!isConcurrent) test.snapshot = await this.#data.snapshot();
    } catch (error) {
      // A test that began meanwhile may have deleted a table, and the snapshot is no longer needed.
      if (!test.hasOverlapped) throw error;
    }
    test.observation = await this.#call<{ readonly id: string }>("/api/observations", {}).then(
      ({ id }) => id,
      (error: Error) => error,
    );
  }

  async #clean(test: RunningTest): Promise<void> {
    const { snapshot, observation: id, hasOverlapped } = test;
    // The cluster may have closed the observation of a very long test already.
    if (typeof id === "string") await this.#call("/api/observations/delete", { id }).catch(() => undefined);
    try {
      if (hasOverlapped) return;
      await this.#endFaults(test);
      if (snapshot !== undefined) await this.#call("/api/snapshots/restore", { name: snapshot.name });
    } finally {
      if (snapshot !== undefined) await this.#data.deleteSnapshot(snapshot);
      for (const fault of test.suspended ?? []) await this.#injectAgain(fault);
    }
  }

  /** Ends the test's own faults, and suspends the inherited ones that it has replaced or that could block a restore. */
  async #endFaults(test: RunningTest): Promise<void> {
    const { inherited = [], suspended = [] } = test;
    const active = inherited.length === 0 ? [] : await this.#faults();
    // The start identifies an injection. The listed end varies by a millisecond.
    const ending = active.filter(
      ({ id, fault, since }) =>
        !exemptKinds.includes(fault.kind) || !inherited.some((each) => each.id === id && each.since === since),
    );
    test.suspended = inherited.filter((each) => suspended.includes(each) || ending.some(({ id }) => id === each.id));
    await (ending.length === active.length ? this.#data.reset("keep") : activeFault(this.#call, ending).heal());
  }

  /** Injects a fault for the rest of its duration, which the cluster requires to cover the ramps. */
  async #injectAgain({ fault, until }: FaultsReply["faults"][number]): Promise<void> {
    if (until === null) return void (await this.#call("/api/faults", fault));
    const restMs = Math.ceil(until - Date.now());
    const { rampUpMs = 0, rampDownMs = 0 } = fault as { kind: string; rampUpMs?: number; rampDownMs?: number };
    if (restMs > 0) await this.#call("/api/faults", { ...fault, forMs: Math.max(restMs, rampUpMs + rampDownMs) });
  }

  async #faults(): Promise<FaultsReply["faults"]> {
    return (await this.#call<FaultsReply>("/api/faults")).faults;
  }
}
