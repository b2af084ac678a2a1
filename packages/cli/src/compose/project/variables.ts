// Reads .env files, and fills in variables as the Compose Specification describes under "Interpolation".
import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import { isJson } from "@azimuth/harness/data/item.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

const chainLengthMax = 4;
const reference = /\$(?:\$|(\w+)|\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*))?\})/g;

/** Fills every text in a value. A variable without a value or a default becomes empty. */
export function fillVariables<Value>(value: Value, variables: Variables): Value {
  return mapTexts(value, (text) => fill(text, variables, false));
}

/** Fills in only these variables, and leaves the rest for Compose. */
export function bindVariables<Value>(value: Value, variables: Variables): Value {
  return mapTexts(value, (text) => fill(text, variables, true));
}

/** Returns no variables if the file cannot be read. A value may refer to `outer`, the others and `earlier`. */
export function readEnvFile(path: string, outer: Variables, earlier: Variables = {}): Variables {
  const own = parseEnv(readOptional(path));
  const referring = Object.entries(own).filter(([, value]) => value?.includes("${"));
  // Each round resolves one more link of a chain of references.
  for (let round = 0; round < chainLengthMax; round++) {
    for (const [name, value] of referring) {
      own[name] = fillVariables(value, { ...earlier, ...own, [name]: earlier[name], ...outer });
    }
  }
  return own;
}

export function readOptional(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** Escapes text so that Compose takes nothing in it for a variable. */
export function asLiteral(text: string): string {
  return text.replaceAll("$", () => "$$");
}

function fill(text: string, variables: Variables, isPartial: boolean): string {
  return text.replaceAll(reference, (whole, ...groups: readonly (string | undefined)[]) => {
    const [bare, braced, colon, sign, word = ""] = groups;
    const name = bare ?? braced;
    if (name === undefined) return isPartial ? whole : "$";
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    if (isPartial && value === undefined) return whole;
    const isSet = colon === ":" ? Boolean(value) : value !== undefined;
    if (sign === (isSet ? "+" : "-")) return fill(word, variables, isPartial);
    return sign === "+" ? "" : isPartial ? asLiteral(value ?? "") : value ?? "";
  });
}

function mapTexts<Value>(value: Value, change: (text: string) => string): Value {
  if (typeof value === "string") return change(value) as Value;
  if (Array.isArray(value)) return value.map((each) => mapTexts(each, change)) as Value;
  return !isJson(value) ? value
    : Object.fromEntries(Object.entries(value).map(([key, each]) => [key, mapTexts(each, change)])) as Value;
}
