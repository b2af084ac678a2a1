// Tests that the real clock's first readings are as close together as later ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealClock } from "../src/real-clock.ts";

test("the offset between the clocks does not include the time in which Node loads the monotonic one", (context) => {
  let [elapsedMs, loadingMs] = [0, 30];
  context.mock.method(Date, "now", () => 1_000 + elapsedMs);
  context.mock.method(performance, "now", () => {
    elapsedMs += loadingMs;
    loadingMs = 0;
    return elapsedMs;
  });
  const clock = createRealClock();
  assert.equal(clock.wallNow() - clock.now(), 1_000);
});
