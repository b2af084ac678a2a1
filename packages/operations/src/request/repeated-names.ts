// Finds a duplicate name in a JSON object of a request. DynamoDB rejects duplicates, except among the members of a map
// value (type M), whereas JSON.parse silently keeps the last value.
//
// No SDK sends such a request, so the text is scanned again only if necessary. A body no longer than the minimal
// encoding of its parsed document cannot contain a dropped member. In a body with white space or escapes, the strings
// are counted. Only a body with more strings than its document is searched.
import type { Json, JsonObject } from "@azimuth/model/attribute-json.ts";

const memberBytesMin = '"":0,'.length;
/** Anything nested deeper is not counted, which falls back to the search. The search uses no recursion. */
const levelsMax = 200;
const backslash = 0x5c;

/** Returns whether `body` has a duplicate name. `document` is the result of JSON.parse on `body`. */
export function repeatsName(body: Buffer, document: Json): boolean {
  if (body.length - leastBytes(document, levelsMax) < memberBytesMin) return false;
  const text = body.toString("utf8");
  return stringsInText(text) > stringsIn(document, levelsMax) && search(text);
}

/** Returns a lower bound on the length of any text that encodes this JSON. */
function leastBytes(json: Json, levels: number): number {
  if (typeof json === "string") return json.length + 2;
  if (typeof json === "number" || levels === 0) return 1;
  if (typeof json !== "object" || json === null) return json === false ? 5 : 4;
  let bytes = 1;
  if (Array.isArray(json)) for (const element of json) bytes += leastBytes(element, levels - 1) + 1;
  else for (const name in json) bytes += name.length + 4 + leastBytes((json as JsonObject)[name], levels - 1);
  return bytes;
}

/** Counts the strings in a document, including member names. */
function stringsIn(json: Json, levels: number): number {
  if (typeof json !== "object" || levels === 0) return typeof json === "string" ? 1 : 0;
  let count = 0;
  if (Array.isArray(json)) for (const element of json) count += stringsIn(element, levels - 1);
  else for (const name in json) count += 1 + stringsIn((json as JsonObject)[name], levels - 1);
  return count;
}

function stringsInText(text: string): number {
  let count = 0;
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', closingQuote(text, at) + 1)) count++;
  return count;
}

function search(text: string): boolean {
  /** The names seen so far in each open object; undefined where duplicates are allowed. */
  const open: (Set<string> | undefined)[] = [];
  let [quoted, name] = ["", ""];
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === "{") open.push(name === "M" ? undefined : new Set());
    if (character === "}") open.pop();
    if (character === '"') {
      quoted = text.slice(at, closingQuote(text, at) + 1);
      at += quoted.length - 1;
    }
    if (character !== ":") continue;
    name = JSON.parse(quoted) as string;
    if (open.at(-1)?.has(name) === true) return true;
    open.at(-1)?.add(name);
  }
  return false;
}

function closingQuote(text: string, opening: number): number {
  for (let at = text.indexOf('"', opening + 1); ; at = text.indexOf('"', at + 1)) {
    let escapes = 0;
    while (text.charCodeAt(at - escapes - 1) === backslash) escapes++;
    if (escapes % 2 === 0) return at;
  }
}
