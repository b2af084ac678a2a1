// Compares the results of a use in the copies of a module.
import assert from "node:assert/strict";
import { test } from "node:test";
import { HiddenState } from "../src/script/modules/hidden-state.ts";

/** The results are those of the own copy, and then of each client and, if it differs, of the own copy again. */
async function differs(results: unknown[]): Promise<boolean> {
  const state = new HiddenState<number>({
    using: (_, work) => work(),
    repeat: async (work) => ({ value: work(), attempts: 0, writes: 0 }),
  });
  state.note({ resolve: () => results.shift(), label: "report", file: "app.mjs" });
  return (await state.findUse([1, 2], false)) !== undefined;
}

test("a duration that varies in the script's own copy shows no state, even if it recurs by chance", async () => {
  assert.equal(await differs([5, 6, 7, 6, 5].map((ms) => ({ ms }))), false);
  assert.equal(await differs([5, 6, 5].map((ms) => ({ ms }))), true);
});

test("a longer list beside a varying value shows state", async () => {
  assert.equal(await differs([5, 6, 7, 8, 9].map((ms) => ({ ms, sent: ms === 8 ? ["a"] : [] }))), true);
});

test("a check that is repeated for only some of the clients gets a note", async () => {
  const notesWith = async (clients: number[]): Promise<string> => {
    const state = new HiddenState<number>({
      using: (_, work) => work(),
      repeat: async (work) => ({ value: await work(), attempts: 0, writes: 0 }),
    });
    assert.equal(await state.repeatCheck(clients, async () => true), "passed");
    return state.notes.join();
  };
  assert.equal(await notesWith([1, 2, 3, 4]), "");
  assert.match(await notesWith([1, 2, 3, 4, 5]), /the copies of only 4 clients/);
});
