// Fills the placeholders of a request, such as {id}, and reads the values that a response provides for later requests.
import { isJson } from "@azimuth/harness/data/item.ts";
import type { MessageSpec } from "../spec.ts";
import type { HttpMessage, HttpOutcome } from "./exchange.ts";

export type Value = string | number | boolean;
export type Values = ReadonlyMap<string, Value>;

/** The placeholders that each arrival sets. */
export const arrivalNames: readonly string[] = ["id", "number"];
/** The prefix of a placeholder that stands for an environment variable. */
export const environmentPrefix = "env.";

const placeholder = /\{((?:env\.)?[A-Za-z_]\w*)\}/g;

/** Returns the names of the placeholders in all strings of a value. */
export function placeholdersIn(value: unknown): readonly string[] {
  if (typeof value === "string") return [...value.matchAll(placeholder)].map(([, name = ""]) => name);
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(placeholdersIn) : [];
}

export function placeholdersOf(spec: MessageSpec & { readonly contains?: unknown }): readonly string[] {
  return [...new Set(placeholdersIn([spec.path, spec.headers, spec.json, spec.body, spec.contains]))];
}

export function fillMessage({ method, path, headers, json, body }: MessageSpec, values: Values): HttpMessage {
  const type: HttpMessage["headers"] = json === undefined ? {} : { "content-type": "application/json" };
  return {
    method, path: fillPath(path, values), headers: { ...type, ...fillJson(headers, values) as object },
    body: json === undefined ? body && fillText(body, values) : JSON.stringify(fillJson(json, values)),
  };
}

/** A string that is only a placeholder takes the type of its value. */
export function fillJson(json: unknown, values: Values): unknown {
  if (typeof json === "string") return values.get(/^\{(.+)\}$/.exec(json)?.[1] ?? "") ?? fillText(json, values);
  if (Array.isArray(json)) return json.map((each) => fillJson(each, values));
  return isJson(json)
    ? Object.fromEntries(Object.entries(json).map(([name, each]) => [name, fillJson(each, values)])) : json;
}

export function fillText(text: string, values: Values): string {
  return text.replaceAll(placeholder, (whole, name: string) => String(values.get(name) ?? whole));
}

/** A path that begins with a placeholder takes its value as a URL, such as that of a Location header. */
function fillPath(path: string, values: Values): string {
  const filled = path.replaceAll(placeholder, (whole, name: string, offset: number) => {
    const value = String(values.get(name) ?? whole);
    return offset === 0 ? value.replace(/^(https?:)?\/\/[^/]*/, "").replace(/^\/?/, "/") : encode(value);
  });
  return filled.replaceAll(/[^!-~]+/gu, encode);
}

/** The detour through bytes replaces half of a surrogate pair, which has no encoding. */
function encode(text: string): string {
  return encodeURIComponent(Buffer.from(text).toString());
}

/** `source` is "header NAME", or a path in the JSON body such as "items.0.id". Returns undefined if it is absent. */
export function readValue(source: string, { headers, body }: HttpOutcome): Value | undefined {
  const [, header] = /^header (.+)$/.exec(source) ?? [];
  if (header !== undefined) {
    const texts = [headers[header.toLowerCase()] ?? []].flat();
    // A client returns only the names and values of cookies.
    const isCookie = header.toLowerCase() === "set-cookie";
    return (isCookie ? texts.map((text) => text.replace(/;.*/, "")).join("; ") : texts.join(", ")) || undefined;
  }
  const value = source.split(/[.[\]]+/).filter((part) => part !== "" && part !== "$").reduce<unknown>((json, part) =>
    (typeof json === "object" && json !== null ? (json as Record<string, unknown>)[part] : undefined), parseJson(body));
  return ["string", "number", "boolean"].includes(typeof value) ? value as Value : undefined;
}

/** Whether a body contains the text, or its JSON has a value at any depth with the expected members. */
export function bodyContains(body: string, expected: unknown): boolean {
  if (typeof expected !== "object") return body.includes(String(expected));
  const pending = [parseJson(body)];
  while (pending.length > 0) {
    const json = pending.pop();
    if (includes(json, expected)) return true;
    if (typeof json === "object" && json !== null) for (const member of Object.values(json)) pending.push(member);
  }
  return false;
}

function includes(json: unknown, expected: unknown): boolean {
  if (Array.isArray(expected)) {
    return Array.isArray(json) && expected.every((each) => json.some((member) => includes(member, each)));
  }
  if (!isJson(expected)) return json === expected;
  return isJson(json) && Object.entries(expected).every(([name, each]) => includes(json[name], each));
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.replace(/^\uFEFF/, ""));
  } catch {
    return undefined;
  }
}
