// A name that stands twice in an object is found however the text is written, and nothing else is taken for one.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { repeatsName } from "@azimuth/operations/request/repeated-names.ts";

const repeats = (text: string): boolean => repeatsName(Buffer.from(text), JSON.parse(text));
const tricky = fc.string({ unit: fc.constantFrom('"', "\\", ":", "{", "}", "é", "a") });

test("of drawn documents, exactly those with a repeated name are found", () => {
  fc.assert(
    fc.property(fc.jsonValue(), tricky, tricky, fc.constantFrom(0, 1), (value, one, other, indent) => {
      const [json, first, second] = [value, one, other].map((each) => JSON.stringify(each, undefined, indent));
      assert.equal(repeats(`{${first}:0,${second}:${json}}`), one === other);
      assert.equal(repeats(`[{${first}:0,"b":${json},${first}:${second}}]`), true);
      assert.equal(repeats(`{"M":{"x":1,"x":2},${first}:{${first}:${json}},"b":${first}}`), false);
    }),
    { seed: 17, numRuns: 500 },
  );
});

test("the shortest repetition is found, one that is spelled with an escape, and one deeper than the stack", () => {
  const deep = (inner: string): string => "[".repeat(50_000) + inner + "]".repeat(50_000);
  for (const text of ['{"":0,"":0}', '{"a":1,"\\u0061":1e20}', deep('{"a":1,"a":1}')])
    assert.equal(repeats(text), true);
  assert.equal(repeats(deep('{"a":1,"b":1}')), false);
});
