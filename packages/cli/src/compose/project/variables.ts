// Fills in variables as the Compose Specification describes under "Interpolation".
import { isJson } from "@azimuth/harness/data/item.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

/** The parts of `${NAME:-word}`. The operator and the word may be empty. */
type Reference = Readonly<Record<"name" | "operator" | "word", string>>;

const reference = /\$(?:\$|([A-Za-z_]\w*)|\{(\w+)(?:(:?[-+?])((?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*))?\})/g;

/** Fills every text in a value. A variable without a value or a default becomes empty. */
export function fillVariables<Value>(value: Value, variables: Variables): Value {
  return mapTexts(value, (text) => fill(text, variables));
}

/** Fills in only the variables of `own`, and leaves those of `outer` and all unknown ones for Compose. */
export function bindVariables<Value>(value: Value, { own, outer }: Record<"own" | "outer", Variables>): Value {
  const bind = (text: string): string =>
    replaceReferences(text, "$$", (found) => {
      const { name, operator, word } = found;
      if (Object.hasOwn(own, name)) return usesWord(found, own) ? bind(word) : asLiteral(own[name] ?? "");
      // A default cannot contain every text, so Compose must not be left to choose one with a brace or a line break.
      const isWritable = bind(word) === word || !/[{}\n]/.test(fill(word, own));
      if (isWritable) return `\${${name}${operator}${bind(word)}}`;
      return usesWord(found, outer) ? bind(word) : `\${${name}-}`;
    });
  return mapTexts(value, bind);
}

/** Escapes text so that Compose takes nothing in it for a variable. */
export function asLiteral(text: string): string {
  return text.replaceAll("$", () => "$$");
}

function fill(text: string, variables: Variables): string {
  return replaceReferences(text, "$", (found) =>
    usesWord(found, variables) ? fill(found.word, variables) : (valueOf(found, variables) ?? ""),
  );
}

/** `dollar` takes the place of an escaped dollar sign. */
function replaceReferences(text: string, dollar: string, replace: (found: Reference) => string): string {
  return text.replaceAll(reference, (_whole, ...groups: readonly (string | undefined)[]) => {
    const [bare, name = bare, operator = "", word = ""] = groups;
    return name === undefined ? dollar : replace({ name, operator, word });
  });
}

function usesWord(found: Reference, variables: Variables): boolean {
  const value = valueOf(found, variables);
  const isSet = found.operator.startsWith(":") ? Boolean(value) : value !== undefined;
  return found.operator.endsWith(isSet ? "+" : "-");
}

function valueOf({ name }: Reference, variables: Variables): string | undefined {
  return Object.hasOwn(variables, name) ? variables[name] : undefined;
}

export function mapTexts<Value>(value: Value, change: (text: string) => string): Value {
  if (typeof value === "string") return change(value) as Value;
  if (Array.isArray(value)) return value.map((each) => mapTexts(each, change)) as Value;
  return !isJson(value)
    ? value
    : (Object.fromEntries(Object.entries(value).map(([key, each]) => [key, mapTexts(each, change)])) as Value);
}
