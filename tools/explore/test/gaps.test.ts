// The last line of a search without findings counts what the search knows that it has not checked.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ExploreOptions } from "../src/explore-types.ts";
import { exploreJunit } from "../src/report/explore-junit.ts";
import { summaryText } from "../src/report/explore-text.ts";
import { resultText } from "../src/report/wording.ts";
import { searchScripted, type Via } from "./scripted-suite.ts";

const options = { colour: false, replayCommand: String };
const clean = "No violation and no difference";
const search = (body: (via: Via) => Promise<unknown>, more: Partial<ExploreOptions>) =>
  searchScripted([{ file: "a.js", name: "a", body }], more);

for (const oneAtATime of [false, true]) {
  const faults = ["errors", "stale-read", "partial-batch", "short-page"] as const;
  const mode = oneAtATime ? " with one fault at a time" : "";

  test(`a batch, a page and a read that the data keeps from their faults are gaps${mode}`, async () => {
    const body = async (via: Via) => {
      await via("app.js:1").get("a", { ConsistentRead: false });
      await via("app.js:2").call("Query", { KeyConditionExpression: "id = :a", ConsistentRead: true });
      await via("app.js:3").call("Scan", { Limit: 1, ConsistentRead: true });
      await via("app.js:4").call("Scan", { Limit: 2, ConsistentRead: true });
      await via("app.js:5").db("BatchGetItem", {
        RequestItems: { Things: { Keys: [{ id: { S: "a" } }], ConsistentRead: true } },
      });
    };
    const report = await search(body, { faults, oneAtATime });
    assert.equal(report.exitCode, 0);
    assert.match(
      resultText(report),
      /with gaps \(3 call sites not checked for stale-read, short-page or partial-batch/,
    );
    assert.doesNotMatch(resultText(await search(body, { faults: ["errors"], oneAtATime })), /not checked/);
  });

  test(`an error that is listed for review is a gap, and a skipped test in JUnit${mode}`, async () => {
    const body = (via: Via) =>
      via("app.js:1")
        .get("a")
        .catch(() => undefined);
    const report = await search(body, { faults: ["errors"], oneAtATime });
    assert.equal(resultText(report), `${clean}, with gaps (1 call site to review)`);
    assert.match(exploreJunit(report, options), /<skipped message="unnoticed-error/);
  });
}

test("a retry that fails its own condition in a passing test is listed for review", async () => {
  const body = (via: Via) =>
    via("app.js:1")
      .put("e", { ConditionExpression: "attribute_not_exists(id)" })
      .catch(() => undefined);
  const text = summaryText(await search(body, { faults: ["lost-response"] }), options);
  assert.match(text, /^To review.*\n +app.js:1 after lost-response in a.js::a \(the retry failed its own condition/m);
  assert.match(text, /with gaps \(1 call site to review\): .*\n$/);
});

test("a test that was left out is a gap", async () => {
  const body = (via: Via) => via("app.js:1").put("e");
  const tests = [
    { file: "a.js", name: "passes", body },
    { file: "a.js", name: "fails", body, end: "failed" },
  ] as const;
  const report = await searchScripted(tests, { faults: ["lost-response"] });
  assert.equal(resultText(report), `${clean}, with gaps (1 test left out)`);
});

test("a write that no transaction or race applies to is no gap", async () => {
  const report = await search((via) => via("app.js:1").put("e"), { faults: ["lost-response", "conflict", "race"] });
  assert.equal(resultText(report), clean);
});

test("a result names the faults that a suite does not receive and the bugs that it hides, but not as gaps", async () => {
  const body = (via: Via) => via("app.js:1").put("e");
  for (const [more, omitted] of [
    [
      {},
      "does not inject kill or throttling (use --script), nor failover or faults in error handling (use --one-at-a-time)",
    ],
    [{ faults: ["errors"] }, "does not inject faults in error handling (use --one-at-a-time)"],
    [{ faults: ["errors", "throttling"], oneAtATime: true }, "does not inject throttling (use --script)"],
    [{ faults: ["errors"], oneAtATime: true }, "sees only what its tests do"],
  ] as const) {
    const report = await search(body, more);
    const text = summaryText(report, options).replaceAll(/\s+/g, " ");
    assert.ok(text.includes(`The search of a test suite ${omitted}. It can miss half-done work`), text);
    assert.doesNotMatch(resultText(report), /not checked|inject|miss/);
  }
  assert.doesNotMatch((await search(body, { faults: ["errors"], suite: false })).notes.join(), /can miss/);
});
