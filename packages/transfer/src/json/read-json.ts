// Reads one item from its JSON text, in any of three forms: as DynamoDB exports it ({"Item": {"Id": {"S": "1"}}}),
// typed without the wrapper, as a Scan prints it ({"Id": {"S": "1"}}), or plain ({"Id": "1"}). The key distinguishes
// them: it is always a string, a number or binary, so a key that is an object is typed.
import type { Item } from "@azimuth/model/attribute-value.ts";
import { isAttributeType, isJsonObject, parseItem, type Json, type JsonObject } from "@azimuth/model/attribute-json.ts";
import { rejectDamage } from "../decode-text.ts";
import { FileProblem, messageForFile } from "../file-problem.ts";
import type { ReadRow } from "../read-row.ts";
import { objectsInRow, rejectDeepNesting } from "./brackets.ts";
import { jsonTexts } from "./json-texts.ts";
import { checkTyped, parsePlainJson, valueOfPlain } from "./plain-json.ts";

export function jsonItems(chunks: AsyncIterable<string>, partitionKey: string): AsyncGenerator<ReadRow> {
  return rowsOf(chunks, (text) => readJsonItem(text, partitionKey));
}

/** Accepts only DynamoDB's export format, as ImportTable does. */
export function exportedJsonItems(chunks: AsyncIterable<string>): AsyncGenerator<ReadRow> {
  return rowsOf(chunks, (text) => {
    const json = parseJson(text);
    if (isJsonObject(json) && isJsonObject(json["Item"])) return typedItem(json["Item"]);
    throw new FileProblem('It has no Item: write each item as {"Item": {"Name": {"S": "value"}}}');
  });
}

async function* rowsOf(chunks: AsyncIterable<string>, read: (text: string) => Item): AsyncGenerator<ReadRow> {
  const rowOf = (text: string, place: string): ReadRow => {
    try {
      rejectDamage(text, "It");
      return { place, item: read(text) };
    } catch (error) {
      return { place, problem: (error as Error).message, forFile: messageForFile(error), source: text };
    }
  };
  for await (const { text, line } of jsonTexts(chunks)) {
    const row = rowOf(text, `line ${line}`);
    const several = "problem" in row ? objectsInRow(text) : undefined;
    if (several === undefined) yield row;
    else for (const each of several) yield rowOf(each, row.place);
  }
}

/** Parses an item in DynamoDB JSON, validated as in a request. */
export function typedItem(json: JsonObject): Item {
  checkTyped({ M: json });
  return parseItem(json);
}

/** Parses an item, and throws if it is invalid. `partitionKey` names an attribute that every item has. */
export function readJsonItem(text: string, partitionKey: string): Item {
  const json = parseJson(text);
  if (!isJsonObject(json)) throw new FileProblem("It is not an object");
  const wrapped = json["Item"];
  const isWrapped = isJsonObject(wrapped) && !(partitionKey in json);
  const typed = isWrapped ? wrapped : isTyped(json[partitionKey]) ? json : undefined;
  if (typed !== undefined) return typedItem(typed);
  const plain = valueOfPlain(parsedExactly(text));
  return plain.type === "M" ? plain.value : new Map();
}

function isTyped(value: Json): boolean {
  const [type, ...more] = isJsonObject(value) ? Object.keys(value) : [];
  return type !== undefined && more.length === 0 && isAttributeType(type);
}

/** Throws a FileProblem. */
export function parseJson(text: string): Json {
  rejectDeepNesting(text);
  try {
    return JSON.parse(text) as Json;
  } catch (error) {
    throw new FileProblem(`It is not valid JSON: ${(error as Error).message.replaceAll(/\s+/g, " ")}`);
  }
}

function parsedExactly(text: string): Json {
  try {
    return parsePlainJson(text);
  } catch (error) {
    throw new FileProblem(`It is ambiguous: ${(error as Error).message}`);
  }
}
