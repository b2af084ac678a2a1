// Items as Ion text: what is written is read back, and what AWS's documentation shows is read.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { itemToJson, parseItem, type JsonObject } from "@azimuth/model/attribute-json.ts";
import { ionItems, readIonItems } from "@azimuth/transfer/ion/read-ion.ts";
import { ionMarker, ionStruct } from "@azimuth/transfer/ion/write-ion.ts";

const written = (item: JsonObject): string => `${ionMarker}{Item:${ionStruct(parseItem(item))}}`;

async function* chunks(text: string): AsyncGenerator<string> {
  for (let at = 0; at < text.length; at += 7) yield text.slice(at, at + 7);
}

const documented = {
  Authors: { SS: ["Author1", "Author2"] },
  Dimensions: { S: "8.5 x 11.0 x 1.5" },
  ISBN: { S: "333-3333333333" },
  Id: { N: "103" },
  InPublication: { BOOL: false },
  PageCount: { N: "600" },
  Price: { N: "2000" },
  ProductCategory: { S: "Book" },
  Title: { S: "Book 103 Title" },
};

test("an item is written as in the service's documentation", () => {
  assert.equal(
    written(documented),
    '$ion_1_0 {Item:{Authors:$dynamodb_SS::["Author1","Author2"],' +
      'Dimensions:"8.5 x 11.0 x 1.5",ISBN:"333-3333333333",Id:103.,InPublication:false,PageCount:6d2,Price:2d3,' +
      'ProductCategory:"Book",Title:"Book 103 Title"}}',
  );
});

test("items are read from one line each, or from several, and a bad one spoils only itself", async () => {
  const pretty = '$ion_1_0 {\n  Item:{\n    Id:1.,\n    Tags:["a", 2., null]\n  }\n}\n';
  const ids: unknown[] = [];
  for await (const row of ionItems(chunks(pretty + pretty))) ids.push("item" in row ? row.item.get("Id") : row.problem);
  assert.deepEqual(ids, [
    { type: "N", value: "1" },
    { type: "N", value: "1" },
  ]);
  const rows: unknown[] = [];
  const lines = `${written(documented)}\n$ion_1_0 {Item:{Id:\n$ion_1_0 {Id:1.}\n$ion_1_0 {Item:{At:2020-01-01T}}\n`;
  for await (const row of ionItems(chunks(lines))) rows.push("item" in row ? row.item : `${row.place}: ${row.problem}`);
  assert.deepEqual(rows[0], parseItem(documented));
  assert.match(String(rows[1]), /^line 2: It is not valid Ion: /);
  assert.deepEqual(rows.slice(2), ["line 3: It has no Item", "line 4: DynamoDB has no type for the timestamp in it"]);
});

const number = fc
  .tuple(fc.bigInt({ min: -(10n ** 38n) + 1n, max: 10n ** 38n - 1n }), fc.integer({ min: -90, max: 80 }))
  .map(([digits, exponent]) => ({ N: `${digits}e${exponent}` }));
const scalar = fc.oneof(
  number,
  fc.string({ unit: "binary" }).map((S) => ({ S })),
  fc.boolean().map((BOOL) => ({ BOOL })),
  fc.constant({ NULL: true }),
  fc.uint8Array().map((bytes) => ({ B: Buffer.from(bytes).toString("base64") })),
  fc.uniqueArray(fc.string({ minLength: 1, unit: "binary" }), { minLength: 1 }).map((SS) => ({ SS })),
  fc.uniqueArray(fc.integer().map(String), { minLength: 1 }).map((NS) => ({ NS })),
);
const value = fc.letrec((tie) => ({
  any: fc.oneof(
    { maxDepth: 4 },
    scalar,
    fc.array(tie("any")).map((L) => ({ L })),
    fc.dictionary(fc.string({ minLength: 1, unit: "binary" }), tie("any")).map((M) => ({ M })),
  ),
})).any;

test("every item comes back as it was", () => {
  fc.assert(
    fc.property(fc.dictionary(fc.string({ minLength: 1, unit: "binary" }), value), (item) => {
      const parsed = parseItem(JSON.parse(JSON.stringify(item)) as JsonObject);
      assert.deepEqual(Array.from(readIonItems(`${ionMarker}{Item:${ionStruct(parsed)}}`), itemToJson), [
        itemToJson(parsed),
      ]);
    }),
    { numRuns: 300 },
  );
});
