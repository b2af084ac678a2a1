// The parts from which the schemas of requests are built. The message of a member's schema completes the sentence
// `"NAME" must be …`, so that a client gets one sentence that names the member and its valid values.
import * as v from "valibot";
import { isJson } from "@azimuth/harness/data/item.ts";

const textLengthMax = 1_000;

/** Returns what the handler gets, or a sentence that says what is wrong with the request. */
export function readRequest<Output>(
  schema: v.GenericSchema<unknown, Output>,
  given: unknown,
): { readonly request: Output } | { readonly error: string } {
  const result = v.safeParse(schema, given, { abortEarly: true, message: ({ expected }) => expected ?? "valid" });
  if (result.success) return { request: result.output };
  const [issue] = result.issues;
  const name = v.getDotPath(issue);
  return { error: name === null ? issue.message : `"${name}" must be ${issue.message}.` };
}

export const nothing = v.undefined();
export const restOfPath = v.string();
export const flag = v.boolean("true or false");
export const anyText = v.string("a string");
/** An object that is passed on as it is. Valibot's own schemas drop members with names such as `constructor`. */
export const anyObject = satisfying((value): value is object => isJson(value), "an object");
export const text = satisfying(
  (value): value is string => typeof value === "string" && value !== "" && value.length <= textLengthMax,
  `a string of 1 to ${textLengthMax} characters`,
);

export function integer(min: number, max: number, expected = `an integer from ${min} to ${max}`) {
  return satisfying(
    (value): value is number => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
    expected,
  );
}

export function oneOf<const Choice extends string | number>(choices: readonly Choice[]) {
  return v.picklist(choices, `one of ${choices.join(", ")}`);
}

export function satisfying<Value>(isValid: (value: unknown) => value is Value, expected: string) {
  return v.custom<Value>(isValid, expected);
}

/** Declares a value that the handler passes on to a parser of its own, which explains what is wrong with it. */
export function checkedLater<Input>(): v.GenericSchema<Input, unknown> {
  return v.custom<Input>(() => true);
}

/** Declares a body that a parser of its domain reads. `parse` returns the value, or a sentence on what is wrong. */
export function parsedBy<Input, Output extends object = Input & object>(
  parse: (body: unknown) => Output | string,
): v.GenericSchema<Input, Output> {
  return v.pipe(
    checkedLater<Input>(),
    v.rawTransform(({ dataset, addIssue, NEVER }) => {
      const parsed = parse(dataset.value);
      if (typeof parsed !== "string") return parsed;
      addIssue({ message: parsed });
      return NEVER;
    }),
  );
}

/** Declares a body whose unknown members are ignored, because a newer command line may send more. */
export function members<const Entries extends v.ObjectEntries>(entries: Entries) {
  return bodyOf(entries, () => undefined);
}

/**
 * Declares a body of the control API, in which an unknown member is an error. Most such members are misspelt, and a
 * test that ignored one would check something else than its author meant.
 */
export function onlyMembers<const Entries extends v.ObjectEntries>(entries: Entries) {
  const names = Object.keys(entries);
  const expected = names.length === 0 ? "this route takes none" : `expected one of ${names.join(", ")}`;
  return bodyOf(entries, (body) => {
    const unknown = Object.keys(body).find((name) => !names.includes(name));
    return unknown === undefined ? undefined : `Unknown member ${JSON.stringify(unknown)}; ${expected}.`;
  });
}

/** An absent body has no members, and null counts as an absent member. */
function bodyOf<const Entries extends v.ObjectEntries>(
  entries: Entries,
  problemOf: (body: object) => string | undefined,
): v.GenericSchema<v.InferInput<Members<Entries>>, v.InferOutput<Members<Entries>>> {
  const normalized = parsedBy<v.InferInput<Members<Entries>>, object>((given) => {
    const body = given ?? {};
    if (!isJson(body)) return "The body must be a JSON object.";
    // With an explicit undefined, a missing member gets the message of its own schema.
    return problemOf(body) ?? Object.fromEntries(Object.keys(entries).map((name) => [name, body[name] ?? undefined]));
  });
  return v.pipe(normalized, v.object(entries) as v.GenericSchema<object, v.InferOutput<Members<Entries>>>);
}

type Members<Entries extends v.ObjectEntries> = v.ObjectSchema<Entries, undefined>;
