// Tracks the native calls and iterators of one RocksDB engine, because the database can be closed only when none is
// left.
import type { EngineIterator } from "../engine.ts";

/** Bookkeeping of the native calls of one engine, shared by its readers and writer. */
export interface NativeCalls {
  begin(): void;
  end(): void;
  fail(error: Error): void;
  hasFailed(): boolean;
  /** Runs `done` with the result unless something failed before; a rejection is fatal. */
  run<T>(promise: Promise<T>, done: (value: T) => void): void;
  /** Runs `done` once no call is in flight. */
  whenIdle(done: () => void): void;
  /** Runs `done` once no call is in flight, or one has failed. */
  whenIdleOrFailed(done: () => void): void;
  readonly openIterators: Set<EngineIterator>;
  closeIterators(): void;
}

/** Counts the native calls in flight and stops every callback after the first error. */
export function createNativeCalls(onFatal: (error: Error) => void): NativeCalls {
  let inFlight = 0;
  let failed = false;
  let idleWaiter: (() => void) | undefined;
  let failureWaiter: (() => void) | undefined;
  const openIterators = new Set<EngineIterator>();
  const calls: NativeCalls = {
    begin() {
      inFlight++;
    },
    end() {
      inFlight--;
      if (inFlight === 0 && !failed) idleWaiter?.();
    },
    fail(error) {
      if (failed) return;
      failed = true;
      failureWaiter?.();
      onFatal(error);
    },
    hasFailed: () => failed,
    run(promise, done) {
      calls.begin();
      const succeeded = (value: never): void => {
        if (failed) return;
        done(value);
        calls.end();
      };
      promise.then(succeeded as (value: unknown) => void, (error: unknown) => calls.fail(asError(error)));
    },
    whenIdle(done) {
      idleWaiter = done;
      if (inFlight === 0 && !failed) done();
    },
    whenIdleOrFailed(done) {
      failureWaiter = done;
      if (failed) done();
      else calls.whenIdle(done);
    },
    openIterators,
    closeIterators() {
      for (const iterator of [...openIterators]) iterator.close();
    },
  };
  return calls;
}

export function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
