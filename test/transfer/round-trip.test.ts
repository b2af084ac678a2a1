// Items that are written and read again must be the same, in every format, with every separator and decimal mark,
// however the text is cut into chunks.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { AttributeValue, Item } from "@azimuth/model/attribute-value.ts";
import { itemToJson } from "@azimuth/model/attribute-json.ts";
import type { KeySchema } from "@azimuth/model/table.ts";
import { arbitraryItem, arbitraryNumber } from "../../packages/model/test/arbitrary-items.ts";
import { csvItems, surveyCsv, type CsvOptions } from "@azimuth/transfer/csv/read-csv.ts";
import { CsvColumns, type CsvStyle } from "@azimuth/transfer/csv/write-csv.ts";
import { jsonTexts } from "@azimuth/transfer/json/json-texts.ts";
import { plainItemText } from "@azimuth/transfer/json/plain-json.ts";
import { readJsonItem } from "@azimuth/transfer/json/read-json.ts";
import type { ReadRow } from "@azimuth/transfer/read-row.ts";

const key: KeySchema = { partition: { name: "Id", type: "S" }, sort: { name: "at", type: "N" } };
const options: CsvOptions = { key, separator: undefined, decimalMark: undefined, types: new Map(), allText: false };
const runs = { numRuns: 50, seed: 11 };

/** What a spreadsheet or a careless reader would change. */
const awkward = [
  "007",
  "1e5",
  "1.5",
  "1,234",
  "1.234",
  "12",
  "true",
  "FALSE",
  "null",
  "=1+1",
  "-5",
  "+49151",
  "@x",
  "'",
  "''=",
  "'tis",
  "",
  " x ",
  "\t",
  "a;b,c\td|e",
  'say "x"',
  '"',
  "two\r\nlines",
  "\r",
  "1E+05",
  "10 000",
  "{}",
  '{"$dynamodb":{"N":"1"}}',
  "00:15",
  "12345678901234567890",
  "\ufeff",
  "Id",
  "x:S",
];
const arbitraryId = fc.oneof(fc.constantFrom(...awkward.filter((text) => text !== "")), fc.string({ minLength: 1 }));
const arbitraryKey = fc.tuple(arbitraryId, arbitraryNumber).map(([id, at]): [string, AttributeValue][] => [
  ["Id", { type: "S", value: id }],
  ["at", { type: "N", value: at }],
]);
const arbitraryCell = fc.oneof(
  fc.constantFrom(...awkward).map((value): AttributeValue => ({ type: "S", value })),
  fc
    .constantFrom("1.234", "1.5", "-12", "1234.5", "0", "12345678901234567890.5")
    .map((value): AttributeValue => ({ type: "N", value })),
  fc.boolean().map((value): AttributeValue => ({ type: "BOOL", value })),
);
/** Few names, so that columns have several values, and names that are awkward too. */
const arbitraryName = fc.constantFrom("a", "b", "c", "ID", " a", "n:S", "=x", "a,b", '"q"', "__proto__", "$dynamodb");
const arbitraryCells = fc.array(fc.tuple(arbitraryName, arbitraryCell));
const arbitraryItems = fc.array(
  fc
    .tuple(arbitraryKey, arbitraryItem, arbitraryCells)
    .map(([own, others, cells]): Item => new Map([...others, ...cells, ...own])),
  { minLength: 1, maxLength: 6 },
);

async function* chunked(text: string, size: number): AsyncGenerator<string> {
  const characters = [...text];
  for (let at = 0; at < characters.length; at += size) yield characters.slice(at, at + size).join("");
}

async function itemsOf(rows: AsyncIterable<ReadRow>): Promise<unknown[]> {
  const items: unknown[] = [];
  for await (const row of rows) items.push("item" in row ? comparable(row.item) : row);
  return items;
}

/** The order of attributes means nothing. */
function comparable(item: Item): unknown {
  return Object.entries(itemToJson(item)).toSorted(([left], [right]) => (left < right ? -1 : 1));
}

const styles: readonly CsvStyle[] = [
  ...[",", ";", "\t", "|"].map((separator): CsvStyle => ({ separator, decimalMark: "." })),
  { separator: ";", decimalMark: "," },
];

for (const style of styles) {
  test(`CSV with ${JSON.stringify(style.separator)} and ${style.decimalMark} comes back the same`, () =>
    fc.assert(
      fc.asyncProperty(arbitraryItems, fc.integer({ min: 1, max: 99 }), async (items, size) => {
        const columns = new CsvColumns(key, style);
        for (const item of items) columns.see(item);
        const text = columns.header() + items.map((item) => columns.row(item)).join("");
        const decimalMark = style.decimalMark === "," ? "," : undefined;
        const plan = await surveyCsv(() => chunked(text, size), { ...options, decimalMark });
        assert.deepEqual(await itemsOf(csvItems(chunked(text, size), plan)), items.map(comparable), text);
        assert.equal(plan.rows, items.length);
      }),
      runs,
    ));
}

const jsonForms: Readonly<Record<string, (items: readonly Item[]) => string>> = {
  "JSON Lines": (items) => items.map(plainItemText).join("\n"),
  "a list of plain JSON": (items) => `[${items.map(plainItemText).join(",\n")}]`,
  "DynamoDB JSON": (items) => items.map((item) => `${JSON.stringify({ Item: itemToJson(item) })}\r\n`).join(""),
  "DynamoDB JSON over several lines": (items) =>
    items.map((item) => JSON.stringify({ Item: itemToJson(item) }, undefined, 2)).join("\n"),
  "the answer of a Scan": (items) =>
    JSON.stringify({ Items: items.map(itemToJson), Count: items.length }, undefined, 4),
};

for (const [name, write] of Object.entries(jsonForms)) {
  test(`${name} comes back the same`, () =>
    fc.assert(
      fc.asyncProperty(arbitraryItems, fc.integer({ min: 1, max: 99 }), async (items, size) => {
        const found: unknown[] = [];
        for await (const { text } of jsonTexts(chunked(write(items), size)))
          found.push(comparable(readJsonItem(text, "Id")));
        assert.deepEqual(found, items.map(comparable));
      }),
      runs,
    ));
}
