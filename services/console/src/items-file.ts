// Formats the results of a read on the Tables page as a file. It uses the writers of `azimuth export`, so
// `azimuth import` reads the file back as the same items.
import { checkAttributeMapType, parseItem, type JsonObject } from "@azimuth/model/attribute-json.ts";
import type { Item } from "@azimuth/model/attribute-value.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";
import { CsvColumns } from "@azimuth/transfer/csv/write-csv.ts";
import { FileProblem } from "@azimuth/transfer/file-problem.ts";
import { plainItemText } from "@azimuth/transfer/json/plain-json.ts";
import type { RequestOf } from "./api/routes.ts";

/** Items with different attributes give many empty cells, so a CSV file can be far larger than its items. */
const cellsMax = 10_000_000;

export function formatItems({ format, keys, items }: RequestOf<"POST /api/requests/file">): HttpReply {
  try {
    for (const item of items) checkAttributeMapType(item);
    const parsed = items.map((item) => parseItem(item as JsonObject));
    return { status: 200, body: { text: format === "csv" ? csvText(parsed, keys) : jsonText(parsed) } };
  } catch (error) {
    if (!(error instanceof DynamoDbException || error instanceof FileProblem)) throw error;
    return failure(400, `The items cannot be written: ${error.message}.`);
  }
}

function csvText(items: readonly Item[], keys: readonly string[]): string {
  const names = new Set(items.flatMap((item) => [...item.keys()]));
  if (names.size * items.length > cellsMax) {
    throw new FileProblem(`A CSV file has at most ${cellsMax.toLocaleString("en")} cells; save them as JSON`);
  }
  // The result of a statement may lack the key. The writer uses only the names of the key's attributes.
  const [partition, sort] = keys.filter((name) => names.has(name)).map((name) => ({ name, type: "S" }) as const);
  const columns = new CsvColumns(partition && { partition, sort }, { separator: ",", decimalMark: "." });
  for (const item of items) columns.see(item);
  // Excel recognises UTF-8 only by the byte order mark.
  return `\ufeff${columns.header()}${items.map((item) => columns.row(item)).join("")}`;
}

function jsonText(items: readonly Item[]): string {
  return items.length === 0 ? "[]\n" : `[\n${items.map(plainItemText).join(",\n")}\n]\n`;
}
