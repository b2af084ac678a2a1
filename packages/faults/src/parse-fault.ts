// Checks a fault that came as JSON, from a command, a page, a drill file or an agent, and says in one sentence what is
// wrong with it. The table of fields below is also what the command line's flags are made of.
import { disturbances, type FaultKind, type FaultSpec } from "./fault.ts";

export type Field =
  | { readonly type: "text" }
  | { readonly type: "choice"; readonly choices: readonly string[] }
  | { readonly type: "yes or no" }
  | { readonly type: "number"; readonly least: number; readonly most: number; readonly isWhole?: true };

export interface FaultShape {
  readonly required: Readonly<Record<string, Field>>;
  readonly optional: Readonly<Record<string, Field>>;
}

const text: Field = { type: "text" };
/** As long as one timer can wait, nearly 25 days. */
export const durationMsMax = 2 ** 31 - 1;
const duration: Field = { type: "number", least: 0, most: durationMsMax };
const percent: Field = { type: "number", least: 0, most: 100 };
const count: Field = { type: "number", least: 1, most: 1_000_000_000, isWhole: true };
export const seedMax = 2 ** 32 - 1;
const seed: Field = { type: "number", least: 0, most: seedMax, isWhole: true };
const process: FaultShape = { required: { target: text }, optional: {} };

export const faultShapes: Readonly<Record<FaultKind, FaultShape>> = {
  kill: process,
  pause: process,
  stop: process,
  restart: process,
  cut: { required: { target: text }, optional: { from: text, oneWay: { type: "yes or no" } } },
  delay: { required: { target: text, ms: duration }, optional: { from: text, jitterMs: duration } },
  loss: { required: { target: text, percent }, optional: { from: text } },
  "slow-disk": { required: { target: text, ms: duration }, optional: {} },
  "full-disk": process,
  "failed-sync": process,
  "clock-jump": {
    required: { target: text, ms: { type: "number", least: -durationMsMax, most: durationMsMax } }, optional: {},
  },
  "clock-drift": { required: { target: text, percent: { type: "number", least: -99, most: 1_000 } }, optional: {} },
  answers: {
    required: { disturbance: { type: "choice", choices: disturbances } },
    optional: {
      target: text, percent, ms: duration, operation: text, table: text, keyPrefix: text,
      nth: count, times: count, attempts: count, seed,
    },
  },
  "stale-reads": { required: {}, optional: { target: text } },
  "index-lag": { required: { ms: duration }, optional: { target: text } },
};

export type ParsedFault =
  | { readonly kind: "wish"; readonly wish: FaultSpec }
  | { readonly kind: "mistake"; readonly sentence: string };

export function parseFault(value: unknown): ParsedFault {
  const mistake = (sentence: string): ParsedFault => ({ kind: "mistake", sentence });
  if (typeof value !== "object" || value === null || Array.isArray(value)) return mistake("A fault is an object.");
  const { kind, forMs, ...rest } = value as Record<string, unknown>;
  if (typeof kind !== "string" || !Object.hasOwn(faultShapes, kind)) {
    return mistake(`There is no fault "${String(kind)}". There are: ${Object.keys(faultShapes).join(", ")}.`);
  }
  const { required, optional } = faultShapes[kind as FaultKind];
  const fields = { ...required, ...optional };
  for (const name of Object.keys(required)) {
    if (rest[name] === undefined) return mistake(`The fault "${kind}" needs "${name}".`);
  }
  for (const [name, given] of Object.entries(rest)) {
    const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if (field === undefined) return mistake(`The fault "${kind}" has no "${name}".`);
    if (given !== undefined && !fits(field, given)) return mistake(`"${name}" of "${kind}" is ${wordsFor(field)}.`);
  }
  if (rest["disturbance"] === "late" && rest["ms"] === undefined) return mistake("Late answers need \"ms\": how late.");
  if (forMs !== undefined && !fits(duration, forMs)) return mistake(`"forMs" is ${wordsFor(duration)}.`);
  return { kind: "wish", wish: value as FaultSpec };
}

export function isSeed(value: unknown): value is number {
  return fits(seed, value);
}

function fits(field: Field, value: unknown): boolean {
  switch (field.type) {
    case "text": return typeof value === "string" && value !== "";
    case "choice": return field.choices.includes(value as string);
    case "yes or no": return typeof value === "boolean";
    case "number":
      return typeof value === "number" && value >= field.least && value <= field.most &&
        (field.isWhole !== true || Number.isInteger(value));
  }
}

function wordsFor(field: Field): string {
  switch (field.type) {
    case "text": return "a text";
    case "choice": return `one of ${field.choices.join(", ")}`;
    case "yes or no": return "true or false";
    case "number": return `a ${field.isWhole === true ? "whole " : ""}number from ${field.least} to ${field.most}`;
  }
}
