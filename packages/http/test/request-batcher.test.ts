import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { InFlightRequests } from "../src/in-flight-requests.ts";
import { RequestBatcher } from "../src/request-batcher.ts";

function batcherBehind(earlier: number, { stuck = 0 } = {}) {
  const clock = new ManualClock();
  const begun: number[] = [];
  let arrived = 0;
  const inFlight = new InFlightRequests();
  inFlight.add(stuck);
  const periods = Array.from({ length: earlier }, () => inFlight.add());
  const batcher = new RequestBatcher<number>({ clock, inFlight, begin: (one) => begun.push(one) });
  return ({ arrive = 0, respond = 0, ms = 0 }): readonly number[] => {
    for (const period of periods.splice(0, respond)) inFlight.remove(period);
    for (let each = 0; each < arrive; each++) {
      periods.push(inFlight.add());
      batcher.add(++arrived);
    }
    clock.advance(ms);
    return begun.splice(0);
  };
}

test("at low concurrency a new request does not wait", () => {
  assert.deepEqual(batcherBehind(14)({ arrive: 1 }), [1]);
});

test("at high concurrency a batch fills to half of it, and its requests start in order", () => {
  const step = batcherBehind(15);
  assert.deepEqual(step({ arrive: 1 }), []);
  assert.deepEqual(step({ respond: 15, arrive: 6 }), []);
  assert.deepEqual(step({ arrive: 2 }), [1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

test("when concurrency drops, the remaining client waits once, briefly", () => {
  const step = batcherBehind(30);
  assert.deepEqual(step({ arrive: 1, ms: 1 }), []);
  assert.deepEqual(step({ respond: 30, ms: 3 }), [1]);
  assert.deepEqual(step({ respond: 1, arrive: 1 }), [2]);
});

test("requests that get no response soon stop delaying a sequential client", () => {
  const step = batcherBehind(0, { stuck: 100 });
  for (let request = 1; request <= 25; request++) step({ respond: 1, arrive: 1, ms: 3 });
  for (let request = 26; request <= 100; request++) {
    assert.deepEqual(step({ respond: 1, arrive: 1 }), [request]);
    step({ ms: 3 });
  }
});

test("a closed load of 64 connections keeps batches of 32, also after one that did not fill", () => {
  const step = batcherBehind(64);
  for (let round = 0; round < 50; round++) {
    assert.equal(step({ respond: 31, arrive: 31 }).length, 0);
    assert.equal(step({ respond: 1, arrive: 1, ms: 5 }).length, 32);
    assert.equal(step({ respond: 1, arrive: 1, ms: 3 }).length, 1);
  }
});
