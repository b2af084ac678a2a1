// The life cycle of the parts of a request router: they start in the order of one list, and stop in reverse order.

export interface Lifecycle {
  /** Starts timers and subscriptions. */
  start?(): void;
  /** Cancels them. Returns a promise only if there is work to finish, such as a final flush; it must not reject. */
  stop?(): Promise<void> | void;
}

export function startAll(parts: readonly Lifecycle[]): void {
  for (const part of parts) part.start?.();
}

/** Stops every part immediately, and calls `done` when all have finished: synchronously if none has work left. */
export function stopAll(parts: readonly Lifecycle[], done: () => void): void {
  const pending = parts.toReversed().flatMap((part) => part.stop?.() ?? []);
  if (pending.length === 0) done();
  else void Promise.all(pending).then(done);
}
