// Tests the compression of an export's files against zlib's own gzip.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { gunzipSync, gzipSync } from "node:zlib";
import { gzipText } from "../src/transfers/gzip-text.ts";

const random = createHash("shake128", { outputLength: 2 << 20 }).digest("base64");
const rows = Array.from({ length: 80_000 }, (_, number) => `{"Item":{"id":{"S":"Jóga ${number}"}}}\n`).join("");

for (const [name, texts] of Object.entries({
  "no text": [], "a short text": ["a\n", "ü\n"], "text that ends with a block": [rows], "mixed text": [random, rows, "end\n"],
})) {
  test(`the gzip of ${name} is valid, and about as small as zlib's`, async () => {
    const compressed = await buffer(gzipText(Readable.from(texts)));
    assert.ok(gunzipSync(compressed).toString() === texts.join(""));
    assert.ok(compressed.length <= gzipSync(texts.join("")).length * 1.02);
  });
}
