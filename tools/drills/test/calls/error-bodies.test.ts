// Tests the scenario `calls` on services that respond to a failed call with status 200 and another body.
import assert from "node:assert/strict";
import { test } from "node:test";
import { outcomeOfAll, resultOfCalls } from "../../src/judge/all/scenario-result.ts";
import { isCovered, scopeOf } from "../../src/judge/problems/accepted-scope.ts";
import { get, put, read, write } from "./sample-services.ts";
import { simulateCalls } from "./simulated-service.ts";

const writeWith = (success: unknown, failure: unknown, traffic = write) =>
  simulateCalls({
    traffic,
    serve: async (own, { id }) => [
      200,
      await put(own, id).then(
        () => success,
        () => failure,
      ),
    ],
  });

test("an error of JSON-RPC is a failure, alone and in a batch", async () => {
  const [success, failure] = [
    { jsonrpc: "2.0", id: 1, result: 1 },
    { jsonrpc: "2.0", id: 1, error: { code: -32000, message: "no" } },
  ];
  for (const { problems, warnings, untried } of [
    await writeWith(success, failure),
    await writeWith([success], [failure]),
  ]) {
    assert.deepEqual([problems, warnings, untried], [[], [], []]);
  }
});

for (const [success, failure, quote] of [
  [{ wert: 1 }, { fehler: "nein" }, '"fehler": "nein"'],
  [{ a: null }, { a: "nein" }, '"a": "nein"'],
  [{ gut: true }, { gut: false }, '"gut": false'],
  ["ja", "nein", "`nein`"],
  ["<h1>a</h1>", "<h1>a</h1><p>nein</p>", "`<p>nein</p>`"],
  [{ n: 1, wert: { a: 1 } }, { n: 0, wert: null }, '"n": 0'],
  [{ gut: true }, { gut: true, ort: "RAM" }, '"ort": "RAM"'],
] as const) {
  test(`a failed write whose response has ${quote} is no problem, and leaves no verdict`, async () => {
    const calls = await writeWith(success, failure);
    const { problems, warnings, routes } = calls;
    const result = resultOfCalls(calls, { isInCompose: false });
    assert.equal(outcomeOfAll([result], true), "none");
    assert.ok(result.calls?.gap?.message.includes(quote));
    assert.deepEqual([problems, routes[0]?.isComplete], [[], false]);
    assert.ok(warnings[0]?.includes(quote) && warnings[0].includes("`contains`"), warnings.join());
  });
}

test("such a response passes if its hidden error has been accepted", async () => {
  const entries = (await writeWith({}, {})).problems.map((problem) => scopeOf(problem, []));
  const result = resultOfCalls(await writeWith({}, { a: 1 }), {
    isInCompose: false,
    isAccepted: (problem) => isCovered(problem, entries),
  });
  assert.equal(outcomeOfAll([result], true), "passed");
});

test("a read that gives another code beside its missing data has no verdict, but one that finds nothing fails", async () => {
  const success = { code: 1, count: 1, more: true, rows: ["tea"] };
  for (const [changes, outcome] of [
    [{ code: 7, rows: null }, "none"],
    [{ count: 0, more: false, rows: [] }, "failed"],
  ] as const) {
    const failure = { ...success, ...changes };
    const calls = await simulateCalls({
      traffic: read,
      serve: async (own) => [
        200,
        await get(own, "a").then(
          () => success,
          () => failure,
        ),
      ],
    });
    assert.equal(outcomeOfAll([resultOfCalls(calls, { isInCompose: false })], true), outcome);
  }
});

test("an error of JSON-RPC is no failure if the request expects its status", async () => {
  const calls = await simulateCalls({
    traffic: 'requests: [{ send: "GET /a/{id}", status: 404 }]',
    serve: (own, { id }) =>
      get(own, id).then(() => [404, { jsonrpc: "2.0", id: 1, error: { code: 1, message: "none" } }]),
  });
  assert.deepEqual([calls.gap, calls.problems, calls.routes[0]?.calls], [undefined, [], 1]);
});

test("`contains` decides whether such a response is a success", async () => {
  const traffic = 'requests: [{ send: "PUT /a/{id}", contains: stored }]';
  const honest = await writeWith({ stored: 1 }, { note: "later" }, traffic);
  assert.deepEqual([honest.problems, honest.warnings, honest.untried], [[], [], []]);
  const flawed = await writeWith({ stored: 1 }, { stored: 1, note: "later" }, traffic);
  assert.deepEqual(
    flawed.problems.map(({ kind }) => kind),
    ["hidden-error"],
  );
});

test("a request that goes on to store wrong data hides its error, whatever its response adds", async () => {
  const { problems } = await simulateCalls({
    traffic: write,
    async serve(own, { id }) {
      const N = await get(own, "price").then(
        () => "5",
        () => "0",
      );
      await put(own, id, { price: { N } });
      return [200, N === "0" ? { note: "free" } : {}];
    },
  });
  assert.deepEqual(
    problems.map(({ kind }) => kind),
    ["hidden-error"],
  );
});

test("the problem of a page with a text in place of its data quotes that text", async () => {
  const { problems } = await simulateCalls({
    traffic: read,
    serve: async (own) => [
      200,
      await get(own, "a").then(
        () => "<li>tea</li>",
        () => "<p>Sold out</p>",
      ),
    ],
  });
  assert.match(problems[0]?.fix ?? "", /If `<p>Sold out<\/p>` in the response reports the error.*`contains`/);
});
