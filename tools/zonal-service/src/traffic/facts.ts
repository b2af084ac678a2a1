// Reduces a response or an item to facts that can be compared between requests: the type and the value at each path.
// A request's own values become placeholders, and times become {time}, so that neither looks like a difference. The
// elements of a list share one path, because their order and their number may vary. The size of the result is bounded.
import { digest, shortened } from "@azimuth/harness/data/item.ts";
import { isLosslessNumber } from "lossless-json";
import { isObject } from "./json.ts";

/** The types at a path, such as "null, text", and the values: JSON for scalars, and the lengths for lists. */
export type Fact = readonly [types: string, values: string];
/** The paths are like "order.lines[].item". That of the whole value is "". */
export type Facts = Readonly<Record<string, Fact>>;

export interface FactOptions {
  /** The placeholder for each value that is particular to the request. */
  readonly placeholderByValue: ReadonlyMap<string, string>;
  /** Milliseconds since 1970. A number that is near this time is taken for a time. */
  readonly now: number;
  /** Whether the facts are not kept, so that they may have any number of paths. */
  readonly hasAllPaths?: boolean;
  /** Removes credentials from a text before it is shortened. `name` is that of its member. */
  readonly conceal?: (text: string, name: string) => string;
}

/** This path is present if others were left out. */
export const cutPath = "…";
const pathsMax = 150;
const depthMax = 8;
const elementsMax = 1_000;
/** An object with more members is a map, whose names are data. */
const membersMax = 40;
const wordLengthMax = 40;
const textLengthMax = 120;
const timeDistanceMsMax = 400 * 86_400_000;

const clockTime = String.raw`\d\d?:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?(?:Z|GMT|UTC|[AP]M|[+-]\d\d:?\d\d))?`;
const timePattern = new RegExp(
  [
    String.raw`\b\d{4}[-/]\d\d[-/]\d\d(?:[T ]${clockTime})?(?![\w-])`,
    String.raw`\b\d\d?[./]\d\d?[./]\d{4}\b`,
    String.raw`\b(?:[A-Z][a-z]{2}, )?\d\d? [A-Z][a-z]{2} \d{4}\b`,
    String.raw`\b${clockTime}\b`,
    String.raw`(?<![\w.-])(\d{10}|\d{13}|\d{16}|\d{19})(?:\.\d+)?(?![\w-])`,
  ].join("|"),
  "g",
);

/** `join` combines the values at one path, none of which has a line break. */
export function factsOf(json: unknown, options: FactOptions, join = joined): Facts {
  const facts: [string, Fact][] = [];
  // Each level is complete before the next, so the paths that a limit leaves out are the deepest.
  const pending = [{ path: "", name: "", depth: 0, values: [json] }];
  for (const { path, name, depth, values } of pending) {
    if (facts.length === pathsMax && !options.hasAllPaths) return Object.fromEntries([...facts, [cutPath, ["", ""]]]);
    facts.push([path, [joined(values.map(typeOf)), join(values.flatMap((each) => valueOf(each, name, options)))]]);
    if (depth === depthMax) continue;
    const elements = values.flatMap((each) => (Array.isArray(each) ? (each.slice(0, elementsMax) as unknown[]) : []));
    if (elements.length > 0) {
      pending.push({ path: `${path}[]`, name, depth: depth + 1, values: elements.slice(0, elementsMax) });
    }
    for (const [own, members] of membersOf(values, options)) {
      pending.push({ path: path === "" ? own : `${path}.${own}`, name: own, depth: depth + 1, values: members });
    }
  }
  return Object.fromEntries(facts);
}

/** Whether the facts leave out a part of their document, because of its size, its depth or the length of its lists. */
export function isIncomplete(facts: Facts): boolean {
  const paths = Object.keys(facts);
  const isOpened = (path: string): boolean =>
    path === "" || paths.some((other) => other.startsWith(`${path}.`) || other.startsWith(`${path}[]`));
  return Object.entries(facts).some(
    ([path, [type, value]]) =>
      path === cutPath ||
      ((type === "object" || type === "list") && !isOpened(path)) ||
      (type === "list" && value.split(", ").reduce((sum, length) => sum + Number(length), 0) > elementsMax),
  );
}

function membersOf(values: readonly unknown[], options: FactOptions): ReadonlyMap<string, unknown[]> {
  const membersByName = new Map<string, unknown[]>();
  for (const object of values.filter(isObject)) {
    const entries = Object.entries(object).slice(0, elementsMax);
    for (const [given, member] of entries) {
      const name = entries.length > membersMax ? "*" : shortened(generalized(given, options), textLengthMax) || '""';
      if (membersByName.get(name)?.push(member) === undefined) membersByName.set(name, [member]);
    }
  }
  return membersByName;
}

function typeOf(value: unknown): string {
  if (value === null || value === undefined) return "null";
  if (Array.isArray(value)) return value.length === 0 ? "empty list" : "list";
  if (isObject(value)) return Object.keys(value).length === 0 ? "empty object" : "object";
  if (typeof value === "string") return value === "" ? "empty text" : "text";
  return isLosslessNumber(value) ? "number" : typeof value;
}

function valueOf(value: unknown, name: string, options: FactOptions): readonly string[] {
  if (Array.isArray(value)) return [String(value.length)];
  if (isObject(value)) return [];
  const general = generalized(String(value ?? null), options);
  if (typeof value !== "string") return [general];
  const text = options.conceal?.(general, name) ?? general;
  // A long word may be a credential, whose start would escape the removal of the whole.
  if (text.length > wordLengthMax && !/\s/.test(text)) return [`#${digest(text, 8)}`];
  return [JSON.stringify(text.length > textLengthMax ? `${shortened(text, textLengthMax)} #${digest(text, 8)}` : text)];
}

function joined(texts: readonly string[]): string {
  if (texts.length === 1) return texts[0] as string;
  const text = [...new Set(texts)].sort().join(", ");
  return text.length > 2 * textLengthMax ? `#${digest(text, 8)}` : text;
}

export function withPlaceholders(text: string, placeholderByValue: ReadonlyMap<string, string>): string {
  let result = text;
  for (const [value, placeholder] of placeholderByValue) result = result.replaceAll(value, placeholder);
  return result;
}

export function generalized(text: string, { placeholderByValue, now }: FactOptions): string {
  return /\d/.test(text)
    ? withoutTimes(withPlaceholders(text, placeholderByValue), now, timeDistanceMsMax)
    : withPlaceholders(text, placeholderByValue);
}

/** A number counts as a time in seconds or a finer unit if it is within `distanceMsMax` of `now`. */
export function withoutTimes(text: string, now: number, distanceMsMax: number): string {
  return text.replaceAll(timePattern, (whole, digits: string | undefined) =>
    digits === undefined || Math.abs(Number(digits.slice(0, 10)) * 1_000 - now) < distanceMsMax ? "{time}" : whole,
  );
}
