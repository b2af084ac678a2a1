// Tests the scenario `calls` on services that respond to a failed call with status 200 and another body.
import assert from "node:assert/strict";
import { test } from "node:test";
import { get, put, read, write } from "./sample-services.ts";
import { simulateCalls } from "./simulated-service.ts";

const writeWith = (success: unknown, failure: unknown, traffic = write) =>
  simulateCalls({ traffic, serve: async (own, { id }) => [200, await put(own, id).then(() => success, () => failure)] });

test("an error of JSON-RPC is a failure, alone and in a batch", async () => {
  const [success, failure] = [{ jsonrpc: "2.0", id: 1, result: 1 }, { jsonrpc: "2.0", id: 1, error: { code: -32000, message: "no" } }];
  for (const { problems, warnings, untried } of [await writeWith(success, failure), await writeWith([success], [failure])]) {
    assert.deepEqual([problems, warnings, untried], [[], [], []]);
  }
});

for (const [success, failure, quote] of [
  [{ wert: 1 }, { fehler: "nein" }, '"fehler": "nein"'], [{ a: null }, { a: "nein" }, '"a": "nein"'],
  [{ gut: true }, { gut: false }, '"gut": false'], ["ja", "nein", "`nein`"], ["<h1>a</h1>", "<h1>a</h1><p>nein</p>", "`<p>nein</p>`"],
] as const) {
  test(`a failed write whose response has ${quote} is no problem, and counts as not checked`, async () => {
    const { problems, warnings, routes } = await writeWith(success, failure);
    assert.deepEqual([problems, routes[0]?.isComplete], [[], false]);
    assert.ok(warnings[0]?.includes(quote) && warnings[0].includes("`contains`"), warnings.join());
  });
}

test("`contains` decides whether such a response is a success", async () => {
  const traffic = 'requests: [{ send: "PUT /a/{id}", contains: stored }]';
  const honest = await writeWith({ stored: 1 }, { note: "later" }, traffic);
  assert.deepEqual([honest.problems, honest.warnings, honest.untried], [[], [], []]);
  const flawed = await writeWith({ stored: 1 }, { stored: 1, note: "later" }, traffic);
  assert.deepEqual(flawed.problems.map(({ kind }) => kind), ["hidden-error"]);
});

test("a request that goes on to store wrong data hides its error, whatever its response adds", async () => {
  const { problems } = await simulateCalls({
    traffic: write,
    async serve(own, { id }) {
      const N = await get(own, "price").then(() => "5", () => "0");
      await put(own, id, { price: { N } });
      return [200, N === "0" ? { note: "free" } : {}];
    },
  });
  assert.deepEqual(problems.map(({ kind }) => kind), ["hidden-error"]);
});

test("the problem of a page with a text in place of its data quotes that text", async () => {
  const { problems } = await simulateCalls(
    { traffic: read, serve: async (own) => [200, await get(own, "a").then(() => "<li>tea</li>", () => "<p>Sold out</p>")] });
  assert.match(problems[0]?.fix ?? "", /If `<p>Sold out<\/p>` in the response reports the error.*`contains`/);
});
