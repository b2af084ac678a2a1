// Tests the SARIF report against the rules of GitHub's code scanning.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ExploreFinding } from "../src/explore-types.ts";
import { exploreSarif } from "../src/report/explore-sarif.ts";

const call = { number: 1, title: "UpdateItem on Accounts", details: [], attempts: [] };
const withoutLine: ExploreFinding = {
  id: "a1",
  key: "k",
  level: "difference",
  symptom: "data-differs",
  summary: "The data differs.",
  fix: "Add a condition.",
  faults: [{ kind: "lost-response", description: "the response is lost", call }],
  following: [],
  followingCount: 0,
  items: [],
  itemCount: 0,
  lines: { expected: [], found: [] },
  output: "",
  checkOutput: null,
  sameEffect: [],
  isAccepted: false,
};
const withLine: ExploreFinding = {
  ...withoutLine,
  stack: [
    { file: "bank.js", line: 7 },
    { file: "routes/[id].js", line: 3 },
  ],
  faults: withoutLine.faults.map((fault) => ({
    ...fault,
    call: { ...call, site: { id: "s", file: "bank.js", line: 7 } },
  })),
};

function runOf(findings: readonly ExploreFinding[], error: string | null = null) {
  const options = {
    folder: "shop",
    replayCommand: (id: string) => `replay ${id}`,
    isFile: (path: string) => path === "bank.test.js",
  };
  return JSON.parse(exploreSarif({ findings, error }, options)).runs[0];
}

test("confirmed findings are shown although the search ended with an error", () => {
  const { invocations, results } = runOf([withLine], "The budget ran out.");
  assert.equal(results.length, 1);
  assert.deepEqual(invocations, [
    {
      executionSuccessful: true,
      toolExecutionNotifications: [{ level: "error", message: { text: "The budget ran out." } }],
    },
  ]);
});

test("a search with an error and no finding is unsuccessful, so that it closes no alert", () => {
  assert.equal(runOf([], "The setup failed.").invocations[0].executionSuccessful, false);
  assert.equal(runOf([]).invocations[0].executionSuccessful, true);
});

test("every rule has a full description and a help text", () => {
  const [lost, noFault] = runOf([withLine, withLine, { ...withLine, faults: [] }]).tool.driver.rules;
  assert.match(lost.fullDescription.text, /after this fault: the response is lost\.$/);
  assert.match(noFault.fullDescription.text, /no fault was injected/);
  assert.match(lost.help.text, /^Add a condition\. Assumes: .*\n\nEach finding has a command that replays it\.$/);
});

test("the message links to every frame of the stack", () => {
  const [{ message, relatedLocations }] = runOf([withLine]).results;
  assert.ok(message.text.includes(String.raw`Stack: [bank.js:7](1), [routes/\[id\].js:3](2)`), message.text);
  assert.partialDeepStrictEqual(relatedLocations[1], {
    id: 2,
    physicalLocation: { artifactLocation: { uri: "shop/routes/%5Bid%5D.js" } },
  });
});

test("a finding without a line is placed at a test's file, and never at a folder", () => {
  const inFile = runOf([{ ...withoutLine, tests: ["store::TestPut", "bank.test.js::deposits"] }]);
  assert.equal(inFile.results[0].locations[0].physicalLocation.artifactLocation.uri, "shop/bank.test.js");
  const faults = withoutLine.faults.map((fault) => ({
    ...fault,
    call: { ...call, site: { id: "s", file: null, line: null } },
  }));
  assert.deepEqual(
    runOf([{ ...withoutLine, faults, tests: ["bank.test.js::deposits"] }]).results[0].locations,
    inFile.results[0].locations,
  );
  const inFolder = runOf([{ ...withoutLine, tests: [".::deposits"] }]);
  assert.deepEqual(inFolder.results, []);
  assert.match(inFolder.invocations[0].toolExecutionNotifications[0].message.text, /The data differs/);
});
