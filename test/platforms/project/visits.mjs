// The application's test suite.
import assert from "node:assert/strict";
import { test } from "node:test";
import { countVisit, get } from "./bank.mjs";

test("a visit is counted once", async () => {
  await countVisit("page");
  assert.equal(await get("page"), 1);
});
