// Nothing drops out of the search of a suite unnoticed: every test and call is searched, or is listed with its reason.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { ExploreOptions } from "../src/explore-types.ts";
import { placesOf, searchScripted, type ScriptedTest, type Via } from "./scripted-suite.ts";

const lost = { faults: ["lost-response"] } as const;
const adds =
  (...frames: string[]) =>
  (via: Via) =>
    via(...frames).update("ADD #n :1", undefined, `item ${frames[0]}`);
const puts =
  (...frames: string[]) =>
  (via: Via) =>
    via(...frames).put("e");
const inTurn =
  (...steps: ((via: Via) => Promise<unknown>)[]) =>
  async (via: Via) => {
    for (const step of steps) await step(via);
  };

test("a handler beside its folder of tests is the application, although another one uses a shared module", async () => {
  const report = await searchScripted(
    [
      { file: "handlers/likes/tests/test_likes.py", name: "likes", body: adds("handlers/likes/main.py:5") },
      {
        file: "handlers/names/tests/test_names.py",
        name: "names",
        body: puts("shared.py:5", "handlers/names/main.py:5"),
      },
    ],
    lost,
  );
  assert.deepEqual(placesOf(report), ["handlers/likes/main.py:5"]);
});

test("the name of a test file does not decide whether its neighbour is the application", async () => {
  for (const file of ["src/orders.test.ts", "src/checkout.test.ts"]) {
    const report = await searchScripted(
      [{ file, name: "orders", body: inTurn(puts("lib/seed.ts:1"), adds("src/orders.ts:2")) }],
      lost,
    );
    assert.deepEqual(placesOf(report), ["src/orders.ts:2"]);
  }
});

test("a doctest, a test inside a module that other tests call, and a spy hide no call of the application", async () => {
  const report = await searchScripted(
    [
      { file: "likes.py", name: "example", isInline: true, body: adds("likes.py:1") },
      { file: "views.ts", name: "inside" },
      { file: "tests/a.py", name: "views", body: adds("views.ts:2") },
      { file: "tests/a.py", name: "spies", body: inTurn(puts("app.py:4"), adds("tests/a.py:9", "app.py:3")) },
    ],
    lost,
  );
  assert.deepEqual(placesOf(report), ["app.py:3", "likes.py:1", "views.ts:2"]);
});

test("a helper stays test code, and a call site stays in place, when the command selects the tests of one folder", async () => {
  const body = inTurn(adds("tests/support/seed.py:1"), adds("app.py:2"));
  const suite = ["tests/unit/a.py", "tests/integration/b.py"].map((file) => ({ file, name: "orders", body }));
  for (const tests of [suite, suite.slice(1)]) {
    assert.deepEqual(
      (await searchScripted(tests, lost)).sites.map(({ id }) => id),
      ["UpdateItem app.py:2"],
    );
  }
});

test("--test-code corrects the guess in both directions, and the report names the files without faults", async () => {
  const suite = [
    { file: "tests/a.py", name: "a", body: inTurn(adds("tests/app.py:1"), adds("tools/seed.py:2"), puts("app.py:3")) },
  ];
  const guessed = await searchScripted(suite, lost);
  assert.deepEqual(placesOf(guessed), ["tools/seed.py:2"]);
  assert.match(guessed.notes.join(), /own code makes them, in tests\/app.py/);
  assert.deepEqual(placesOf(await searchScripted(suite, { ...lost, testCode: ["./tools"] })), ["tests/app.py:1"]);
  assert.deepEqual(placesOf(await searchScripted(suite, { ...lost, testCode: ["!**/app.py"] })), [
    "tests/app.py:1",
    "tools/seed.py:2",
  ]);
});

test("a search of no application code has no verdict, unless the minimum coverage is 0", async () => {
  const suite = [{ file: "tests/a.py", name: "a", body: inTurn(puts("tests/seed.py:1"), adds()) }];
  const { exitCode, error } = await searchScripted(suite, lost);
  assert.equal(exitCode, 2);
  assert.match(error ?? "", /^No application code was searched/);
  assert.equal((await searchScripted(suite, { ...lost, minCoverage: 0 })).exitCode, 0);
});

test("a parent test does not hide the failure of its subtest", async () => {
  const counts = async (via: Via) => assert.equal((await via("visits.go:7").update("ADD #n :1")).Attributes.n.N, "11");
  const report = await searchScripted(
    [
      {
        file: "visits",
        name: "TestVisits",
        // The subtest uses the parent's item, so the two depend on each other.
        body: (via) => via("visits_test.go:1").update("SET #n = :10"),
        subtests: [{ file: "visits", name: "TestVisits/first", body: counts }],
      },
    ],
    lost,
  );
  assert.deepEqual(placesOf(report), ["visits.go:7"]);
});

test("a test that ends its process leaves the search without a verdict", async () => {
  const { exitCode, error } = await searchScripted(
    [
      { file: "a.js", name: "resets", body: puts("app.js:1") },
      { file: "a.js", name: "crashes", end: "crash" },
      { file: "a.js", name: "receives", body: adds("app.js:2") },
    ],
    lost,
  );
  assert.equal(exitCode, 2);
  assert.match(error ?? "", /ended in a.js::crashes without any fault, so its later tests did not run/);
});

test("a call site that only a failing test reaches forbids a pass, if a selected fault applies to it", async () => {
  const suiteWith = (body: ScriptedTest["body"] & {}): ScriptedTest[] => [
    { file: "a.js", name: "right", body: puts("app.js:1") },
    { file: "a.js", name: "red", body, end: "failed" },
  ];
  const { exitCode, error } = await searchScripted(suiteWith(adds("app.js:2")), lost);
  assert.equal(exitCode, 2);
  assert.match(error ?? "", /^1 call site received no fault: app.js:2 \(the test was left out/);
  assert.equal(
    (
      await searchScripted(
        suiteWith((via) => via("app.js:2").get("a")),
        lost,
      )
    ).exitCode,
    0,
  );
});

test("a call site at which the test expects a failure receives an error", async () => {
  const body = (via: Via) =>
    assert.rejects(via("app.js:1").put("a", { ConditionExpression: "attribute_not_exists(id)" }));
  const { sites } = await searchScripted([{ file: "a.js", name: "refuses", body }]);
  assert.deepEqual(
    sites.map(({ faults }) => faults.map(({ kind }) => kind)),
    [["errors"]],
  );
});

test("a runner that ignores the selection gets a note", async () => {
  const suite = [
    { file: "a.js", name: "a", body: puts("app.js:1") },
    { file: "b.js", name: "b" },
  ];
  for (const ignoresSelection of [false, true]) {
    const { notes } = await searchScripted(suite, lost, { ignoresSelection });
    assert.equal(
      notes.some((note) => note.includes("tests that were not selected")),
      ignoresSelection,
    );
  }
});

test("the accounts of any suite balance, and a pass means that every call site of the application had a fault", async () => {
  const step = fc.record({
    file: fc.constantFrom("app.js", "app.js", "tests/helper.js"),
    line: fc.integer({ min: 1, max: 4 }),
  });
  const tests = fc.array(
    fc.record({
      file: fc.constantFrom("tests/a.js", "tests/b.js"),
      steps: fc.array(step, { maxLength: 3 }),
      hasFixture: fc.boolean(),
      end: fc.constantFrom(
        undefined,
        undefined,
        undefined,
        undefined,
        undefined,
        "failed",
        "skipped",
        "crash" as const,
      ),
    }),
    { maxLength: 4 },
  );
  const limits = fc.constantFrom<Partial<ExploreOptions>>(
    {},
    {},
    { budgetMs: 4_000 },
    { budgetMs: 6_000 },
    { shard: "1/2" },
  );
  await fc.assert(
    fc.asyncProperty(tests, limits, async (generated, limit) => {
      const all = [
        { file: "tests/a.js", steps: [{ file: "app.js", line: 1 }], hasFixture: false, end: undefined },
        ...generated,
      ];
      const report = await searchScripted(
        all.map(({ file, steps, hasFixture, end }, at) => ({
          file,
          name: `t${at}`,
          ...(end && { end }),
          ...(hasFixture && { fixture: puts("app.js:9") }),
          body: inTurn(
            ...steps.map(
              ({ file: own, line }) =>
                (via: Via) =>
                  line % 2 ? via(`${own}:${line}`).put("e") : via(`${own}:${line}`).get("a"),
            ),
          ),
        })),
        { faults: ["lost-response", "errors"], ...limit },
        { startMs: 500 },
      );
      const ran = all.slice(0, all.findIndex(({ end }) => end === "crash") + 1 || undefined);
      const accounts = report.suite?.accounts;
      assert.ok(accounts, report.error ?? "");
      assert.equal(accounts.tests.recorded, ran.length);
      assert.equal(
        accounts.calls.recorded,
        ran.reduce((sum, { steps, hasFixture }) => sum + steps.length + Number(hasFixture), 0),
      );
      for (const { recorded, searched, omitted } of [accounts.tests, accounts.calls]) {
        assert.equal(
          omitted.reduce((sum, { count }) => sum + count, searched),
          recorded,
        );
      }
      const tried = report.sites
        .filter(({ result }) => result !== "untried")
        .map(({ file, line }) => `${file}:${line}`);
      for (const place of ran.flatMap(({ steps }) => steps.map(({ file, line }) => `${file}:${line}`))) {
        const reasons: string[] = accounts.calls.omitted
          .filter(({ subjects }) => subjects.includes(place))
          .map(({ reason }) => reason);
        assert.ok(tried.includes(place) || reasons.length > 0, `${place} has vanished`);
        const isExcused = place.startsWith("tests/") || reasons.includes("the call site belongs to another shard");
        assert.ok(report.exitCode !== 0 || tried.includes(place) || isExcused, `${place} passed without a fault`);
      }
      assert.ok(report.exitCode !== 0 || !all.some(({ end }) => end === "crash"));
    }),
    { seed: 61, numRuns: 25 },
  );
});

test("a test that is left out for a table that only emulators accept names the setting", async () => {
  const definition = {
    TableName: "Pets",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  };
  const creates = { file: "a.js", name: "creates", body: (via: Via) => via().db("CreateTable", definition) };
  const advice = /CreateTable for Pets was rejected as on DynamoDB: .*`lenient-tables: true`/;
  const partly = await searchScripted([creates, { file: "a.js", name: "puts", body: puts("app.js:1") }], lost);
  assert.match(partly.notes.join(), advice);
  const wholly = await searchScripted([creates], lost);
  assert.match(wholly.error ?? "", advice);
  assert.doesNotMatch(wholly.notes.join(), advice);
});
