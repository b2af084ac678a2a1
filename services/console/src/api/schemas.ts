// The parts from which the schemas of requests are built. The message of a member's schema completes the sentence
// `"NAME" must be …`, so that a client gets one sentence that names the member and its valid values.
import * as v from "valibot";

const textLengthMax = 1_000;

export const nothing = v.undefined();
export const restOfPath = v.string();
export const flag = v.boolean("true or false");
export const anyText = v.string("a string");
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
  return bodyOf(v.object(entries));
}

/**
 * Declares a body of the control API, in which an unknown member is an error. Most such members are misspelt, and a
 * test that ignored one would check something else than its author meant.
 */
export function onlyMembers<const Entries extends v.ObjectEntries>(entries: Entries) {
  return bodyOf(v.strictObject(entries));
}

/** An absent body has no members, and null counts as an absent member. */
function bodyOf<Schema extends v.GenericSchema>(
  schema: Schema,
): v.GenericSchema<v.InferInput<Schema>, v.InferOutput<Schema>> {
  return schema;
}
