// Tests that only packages/faults/src/legacy-names.ts knows the legacy names of faults.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sourceFiles } from "../source-files.ts";

test("only one module has the legacy names of faults", () => {
  const legacyName = /disturbance|"partly"|(?<!class=)"answers"/;
  // Incidents, lessons and hand-ins have a member "answers", which is not a fault.
  const unrelated = /incident\/(grade|incident-handlers)\.ts$|^tools\/lab\/.*\/(hand-in|lesson|saved-work)\.ts$/;
  const paths = sourceFiles()
    .filter(({ path }) => /\.[cm]?[jt]sx?$/.test(path) && !/(^|\/)test\/|retired-words/.test(path))
    .filter(({ path, text }) => legacyName.test(unrelated.test(path) ? text.replaceAll('"answers"', "") : text))
    .map(({ path }) => path);
  assert.deepEqual(paths.toSorted(), ["packages/faults/src/legacy-names.ts"]);
});
