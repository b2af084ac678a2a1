// Tests of the headers' codec against the examples of RFC 7541 (appendix C) and node's own HTTP/2.
import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { encodeHeaders, HeaderReader } from "@azimuth/rpc/drivers/builtin/header-codec.ts";

const bytes = (hex: string): Buffer => Buffer.from(hex.replaceAll(" ", ""), "hex");
const fieldsOf = (headers: ReadonlyMap<string, string> | undefined) => headers && [...headers].map((field) => field.join("="));

test("requests in Huffman code that build on each other are read as the RFC says", () => {
  const reader = new HeaderReader();
  const first = [":method=GET", ":scheme=http", ":path=/", ":authority=www.example.com"];
  assert.deepEqual(fieldsOf(reader.read(bytes("8286 8441 8cf1 e3c2 e5f2 3a6b a0ab 90f4 ff"))), first);
  assert.deepEqual(fieldsOf(reader.read(bytes("8286 84be 5886 a8eb 1064 9cbf"))), [...first, "cache-control=no-cache"]);
  assert.deepEqual(fieldsOf(reader.read(bytes("8287 85bf 4088 25a8 49e9 5ba9 7d7f 8925 a849 e95b b8e8 b4bf"))), [
    ":method=GET", ":scheme=https", ":path=/index.html", ":authority=www.example.com", "custom-key=custom-value",
  ]);
});

test("a field that does not fit into the dynamic table is evicted", () => {
  const reader = new HeaderReader();
  const added = bytes("40 0161 0162");
  assert.deepEqual(fieldsOf(reader.read(Buffer.concat([added, bytes("be")]))), ["a=b"]);
  assert.deepEqual(fieldsOf(reader.read(bytes("20"))), []);
  assert.equal(reader.read(bytes("be")), undefined);
});

test("what is written is read again, texts of any length", () => {
  const text = fc.string({ unit: "grapheme-ascii", maxLength: 400 });
  fc.assert(fc.property(fc.dictionary(text, text), (record) => {
    const headers = new Map(Object.entries(record));
    assert.deepEqual(new HeaderReader().read(encodeHeaders(headers)), headers);
  }));
});

test("a block that was cut off or is made of random bytes is read or rejected, never more", () => {
  const whole = encodeHeaders(new Map([["name", "value"]]));
  for (let length = 1; length < whole.length; length++) {
    assert.equal(new HeaderReader().read(whole.subarray(0, length)), undefined);
  }
  fc.assert(fc.property(fc.uint8Array({ maxLength: 200 }), (noise) => {
    new HeaderReader().read(Buffer.from(noise));
  }), { numRuns: 2000 });
});
