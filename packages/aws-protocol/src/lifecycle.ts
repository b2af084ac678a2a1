// The life cycle of the parts of a request router: they start in the order of one list, and stop in reverse order.

export interface Lifecycle {
  /** Starts timers and subscriptions. */
  start?(): void;
  /**
   * Does the last work that needs the other parts, before any of them stops. Returns a promise only if there is such
   * work; it must end soon, and must not reject.
   */
  beforeStop?(): Promise<void> | undefined;
  /** Cancels the timers and subscriptions. Returns a promise only if there is work to finish; it must not reject. */
  stop?(): Promise<void> | void;
}

export function startAll(parts: readonly Lifecycle[]): void {
  for (const part of parts) part.start?.();
}

/** Stops every part, and calls `done` when all have finished: synchronously if none has work left. */
export function stopAll(parts: readonly Lifecycle[], done: () => void): void {
  const stop = (): void =>
    afterAll(
      parts.toReversed().flatMap((part) => part.stop?.() ?? []),
      done,
    );
  afterAll(
    parts.flatMap((part) => part.beforeStop?.() ?? []),
    stop,
  );
}

function afterAll(pending: readonly Promise<void>[], done: () => void): void {
  if (pending.length === 0) done();
  else void Promise.all(pending).then(done);
}
