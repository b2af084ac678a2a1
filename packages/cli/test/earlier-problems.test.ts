// Tests which problems `drill all` accepts, and which it counts without a second attempt.
import assert from "node:assert/strict";
import { test } from "node:test";
import { problemFilterOf } from "../src/drills/earlier-problems.ts";

const keys = ["accepted", "earlier", "new"];

test("--accept accepts a new problem, which must still be confirmed", () => {
  const { isAccepted, isKnown } = problemFilterOf([{ key: "accepted" }], { acceptsAll: true });
  assert.deepEqual([keys.filter(isAccepted), keys.filter(isKnown)], [keys, ["accepted"]]);
});

test("a recheck knows the problems of its run, and does not accept them", () => {
  const { isAccepted, isKnown } = problemFilterOf([{ key: "accepted" }], { acceptsAll: false, earlier: [{ keys: ["earlier"] }] });
  assert.deepEqual([keys.filter(isAccepted), keys.filter(isKnown)], [["accepted"], ["accepted", "earlier"]]);
});
