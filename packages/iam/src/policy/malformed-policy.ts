// The error for an invalid policy document. Each API wraps its message in an exception of its own.

export class MalformedPolicy extends Error {
  override readonly name = "MalformedPolicy";
}

/** AWS's message has only the first sentence. */
export function syntaxError(cause: string): MalformedPolicy {
  return new MalformedPolicy(`Syntax errors in policy. ${cause}.`);
}

/** Reads an element that is a string or a list of strings. */
export function textsOf(value: unknown, element: string): readonly string[] {
  const list: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (list.every((each) => typeof each === "string")) return list;
  throw syntaxError(`${element} is a string or a list of strings`);
}
