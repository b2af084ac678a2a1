// Each fault finds a bug, each tolerance spares a correct program, and neither depends on the program's vocabulary.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { ExploreReport } from "../src/explore-types.ts";
import { faultKinds } from "../src/faults/fault-catalog.ts";
import { findingText } from "../src/report/explore-text.ts";
import { resultText } from "../src/report/wording.ts";
import { samples, searchSample, type Sample, type Vocabulary } from "./samples.ts";

/** These words suggest a version, a retry, a duration, a crash or a test runner. */
const suggestive: Vocabulary = {
  table: "Things",
  number: "conversion",
  text: "attempts",
  yes: "expired",
  no: "already",
  other: "pages",
};
const words = [
  ...Object.values(suggestive),
  "version",
  "total_rev",
  "fence",
  "TypeError",
  "retry",
  "seconds",
  "myFilter",
  "visits",
];
const seed = 47;

function resultOf({ error, findings, coverage, tolerances }: ExploreReport): readonly string[] {
  assert.equal(error, null);
  const reasons = coverage
    .flatMap(({ attempts }) => attempts)
    .filter(({ result }) => result === "set-aside")
    .map(({ reason }) => reason);
  const named = tolerances.map(({ name }) => name).filter((name) => reasons.some((reason) => reason?.includes(name)));
  return [
    ...new Set(findings.map(({ faults, symptom }) => `${faults.map(({ kind }) => kind).join("+")} ${symptom}`)),
    ...named,
  ];
}

for (const sample of samples) {
  test(`${sample.name}: ${sample.expected.join(", ") || "no finding"}`, async () => {
    const report = await searchSample(sample, suggestive);
    assert.deepEqual(resultOf(report), sample.expected);
    for (const finding of report.findings.filter(({ faults }) =>
      faults.every(({ call }) => !call.title.startsWith("CreateTable")),
    )) {
      assert.match(
        findingText(finding, { colour: false, replayCommand: String }),
        /^ +Example +azimuth exercise solution \w/m,
      );
    }
  });
}

test("every fault finds a bug here, except those of races.test.ts and one that needs a real cluster", () => {
  const shown = samples.flatMap(({ expected }) => expected.map((result) => result.split(" ")[0]));
  assert.deepEqual(
    faultKinds.filter((kind) => !shown.includes(kind)),
    ["duplicate-records", "race", "concurrent-write"],
  );
});

test("renaming the table, the attributes and the words of the output never changes a result", async () => {
  const word = fc.oneof(fc.constantFrom(...words), fc.stringMatching(/^[A-Za-z][a-z_]{4,8}\d?$/));
  const vocabularies = fc
    .uniqueArray(word, { minLength: 6, maxLength: 6 })
    .map(([table, number, text, yes, no, other]) => ({ table, number, text, yes, no, other }) as Vocabulary);
  for (const [at, sample] of samples.entries()) {
    if (sample.hasOldSdk === true) continue;
    await fc.assert(
      fc.asyncProperty(vocabularies, async (vocabulary) => {
        assert.deepEqual(resultOf(await searchSample(sample, vocabulary)), sample.expected, sample.name);
      }),
      { seed: seed + at, numRuns: 2, endOnFailure: true },
    );
  }
});

test("a script that prints what a test runner would is still compared by its output", async () => {
  const run: Sample["run"] = async (shop) => shop.print(`Tests: ${(await shop.call("Scan"))["Count"]} passed`);
  assert.deepEqual(resultOf(await searchSample({ faults: "short-page", run }, suggestive)), [
    "short-page output-differs",
  ]);
});

test("the result line gives the coverage of a partial search, and a minimum coverage is reached or is an error", async () => {
  const run: Sample["run"] = async (shop) => {
    for (let count = 0; count < 20; count++) await shop.get("a");
  };
  const search = (options: object) => searchSample({ faults: "errors", run, options: () => options }, suggestive);
  const sampled = await search({});
  assert.deepEqual(
    [sampled.exitCode, resultText(sampled)],
    [0, "No violation and no difference in 12 of 20 faults (60%)"],
  );
  const whole = await search({ minCoverage: 100 });
  assert.deepEqual([whole.exitCode, resultText(whole)], [0, "No violation and no difference"]);
  const cut = await search({ minCoverage: 100, budgetMs: sampled.durationMs });
  assert.equal(cut.exitCode, 2);
  assert.match(cut.error ?? "", /tried 1\d of 20 faults \(\d+%\), and --min-coverage is 100%/);
});

test("a script gets its first fault in its third run, and a bug at its last call long before the turn of that call", async () => {
  let [runs, firstFault, firstFinding] = [0, 0, 0];
  const stop = new AbortController();
  const run: Sample["run"] = async (shop) => {
    runs++;
    for (let count = 0; count < 40; count++) await shop.update(`SET field${count} = :1`);
    const { Attributes } = await shop.update("ADD #n :1", undefined, "new");
    if (Attributes[shop.number].N === "2") firstFault ||= runs;
  };
  const onFinding = (): void => {
    firstFinding = runs;
    stop.abort();
  };
  await searchSample({ faults: "lost-response", run, options: () => ({ onFinding, signal: stop.signal }) }, suggestive);
  assert.equal(firstFault, 3);
  assert.ok(firstFinding > 0 && firstFinding < 24, `${firstFinding} runs`);
});
