// Assertions that stay on in production. A broken invariant of replicated state ends the process; one in a request
// handler or background job fails that request or job (STYLE.md, rule 5).

export class AssertionError extends Error {
  override readonly name = "AssertionError";
}

/** Throws {@link AssertionError} unless `condition` holds. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** Ends an exhaustive switch: the compiler proves that no case is left. */
export function unreachable(value: never, what = "case"): never {
  throw new AssertionError(`unexpected ${what}: ${JSON.stringify(value)}`);
}
