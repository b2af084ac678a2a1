// The assertions that a test's verdict cannot judge are refused, so that none is left out of a pass.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readExpectations } from "../src/control/drill-document.ts";

test("a verdict refuses an assertion about users", async () => {
  await assert.rejects(readExpectations({ "user errors": "1%" }, undefined), /needs a service/);
});

test("a verdict refuses an assertion about an alarm", async () => {
  await assert.rejects(readExpectations([{ alarm: "Errors" }], undefined), /works only in a drill/);
});

test("a verdict takes an assertion about calls, and adds one about findings", async () => {
  const { assertions } = await readExpectations({ errors: "1%" }, undefined);
  assert.deepEqual(
    assertions.map(({ kind }) => kind),
    ["findings", "errors"],
  );
});
