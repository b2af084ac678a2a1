import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { RequestBatcher } from "../src/request-batcher.ts";

function batcherBehind(underWay: number) {
  const clock = new ManualClock();
  const begun: number[] = [];
  let arrived = 0;
  let answered = 0;
  const batcher = new RequestBatcher<number>({ clock, unanswered: () => underWay + arrived - answered, begin: (one) => begun.push(one) });
  return ({ arrive = 0, answer = 0, ms = 0 }): readonly number[] => {
    answered += answer;
    for (let each = 0; each < arrive; each++) batcher.add(++arrived);
    clock.advance(ms);
    return begun.splice(0);
  };
}

test("with few requests under way a new one does not wait", () => {
  assert.deepEqual(batcherBehind(14)({ arrive: 1 }), [1]);
});

test("in a crowd requests gather until they are half of it, and begin in their order", () => {
  const step = batcherBehind(15);
  assert.deepEqual(step({ arrive: 1 }), []);
  assert.deepEqual(step({ answer: 15, arrive: 6 }), []);
  assert.deepEqual(step({ arrive: 2 }), [1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

test("a client that is left alone by a crowd waits once, for a moment", () => {
  const step = batcherBehind(30);
  assert.deepEqual(step({ arrive: 1, ms: 1 }), []);
  assert.deepEqual(step({ answer: 30, ms: 3 }), [1]);
  assert.deepEqual(step({ answer: 1, arrive: 1 }), [2]);
});
