// Checks a value that a person gives for a context key. A condition never matches a value of the wrong type, so a
// mistyped address would be explained as a request from elsewhere. The types are those of the IAM User Guide, "AWS
// global condition context keys". Only a tag and an encryption context can be empty in a real request.
import { addressIn, numberIn, timeIn } from "./operators.ts";

const types: readonly (readonly [key: RegExp, expected: string, isValid: (value: string) => boolean])[] = [
  [/^aws:(vpc)?sourceip$/i, "an IP address, such as 192.0.2.1", (value) => addressIn(value) !== undefined],
  [/^(aws:securetransport|dynamodb:fulltablescan)$/i, "true or false", (value) => /^(true|false)$/i.test(value)],
  [/^aws:(current|tokenissue)time$/i, "a time, such as 2026-01-31T12:00Z", (value) => timeIn(value) !== undefined],
  [/^aws:epochtime$/i, "a number of seconds", (value) => numberIn(value) !== undefined],
  [/^[^/]+tag\/|^kms:encryptioncontext:/i, "text", () => true],
  [/^/, "a value", (value) => value !== ""],
];

/** Returns a sentence if no request can have this value for the key. */
export function keyValueProblem(key: string, value: string): string | undefined {
  const [, expected, isValid] = types.find(([pattern]) => pattern.test(key))!;
  if (isValid(value)) return undefined;
  return `The context key ${key} needs ${expected}${value === "" ? "" : `, not "${value}"`}.`;
}
