// Compiles the Condition element of a statement into tests, one for each operator and key; all of them have to hold.
// This file has the rules for keys that are missing or have several values, and operators.ts compares single values.
//
// ForAllValues holds for a request without the key. That is how AWS documents it, and why a Scan passes a condition on
// dynamodb:LeadingKeys.
import { isJsonObject } from "@azimuth/model/attribute-json.ts";
import { syntaxError } from "./malformed-policy.ts";
import { operatorByName } from "./operators.ts";
import { readTemplate, type Template } from "./patterns.ts";
import type { ContextKeys, KeyValue } from "./access-request.ts";

export interface Condition {
  /** The operator and the key, as written in the policy. */
  readonly operator: string;
  readonly key: string;
  readonly values: readonly { readonly text: string; readonly template: Template }[];
  holds(keys: ContextKeys): boolean;
}

export function readConditions(element: unknown, hasVariables: boolean): readonly Condition[] {
  if (element === undefined) return [];
  if (!isJsonObject(element)) throw syntaxError("Condition is an object");
  return Object.entries(element).flatMap(([operator, block]) => {
    if (!isJsonObject(block)) throw syntaxError(`${operator} is an object of keys and their values`);
    return Object.entries(block).map(([key, given]) => {
      const values = [given].flat().map((value) => {
        if (typeof value === "object") throw syntaxError(`The values of ${key} are strings, numbers or booleans`);
        return { text: String(value), template: readTemplate(String(value), hasVariables) };
      });
      return { operator, key, values, holds: compileTest(operator, key.toLowerCase(), values) };
    });
  });
}

export function isMissing(value: KeyValue): boolean {
  return value === undefined || (typeof value !== "string" && value.length === 0);
}

function compileTest(written: string, key: string, values: Condition["values"]): Condition["holds"] {
  const [, quantifier, name = "", ifExists] = /^(?:(ForAllValues|ForAnyValue):)?(\w+?)(IfExists)?$/.exec(written) ?? [];
  if (name === "Null" && ifExists === undefined) {
    const wanted = values.map(({ text }) => text.toLowerCase() === "true");
    return (keys) => wanted.includes(isMissing(keys(key)));
  }
  const operator = operatorByName.get(name);
  if (operator === undefined) throw syntaxError(`There is no condition operator ${written}`);
  const matchers = values.map(({ text, template }) => operator.compile(text, template));
  const { isNegated } = operator;
  const isForAll = quantifier === undefined ? isNegated : quantifier === "ForAllValues";
  const passes = (value: string, keys: ContextKeys): boolean =>
    matchers.some((matches) => matches(value, keys)) !== isNegated;
  return (keys) => {
    const given = keys(key);
    if (typeof given === "string") return passes(given, keys);
    if (given === undefined || given.length === 0) return isForAll || ifExists !== undefined;
    return isForAll ? given.every((value) => passes(value, keys)) : given.some((value) => passes(value, keys));
  };
}
