// Tests the measure of time that leaves out the pauses of its process.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AwakeTime } from "../src/awake-clock.ts";
import { ManualClock } from "../src/manual-clock.ts";

function setUp() {
  const clock = new ManualClock();
  const awake = new AwakeTime(clock, 150);
  clock.every(100, () => awake.tick());
  return { clock, awake };
}

test("a pause counts as one gap, both before and after the next tick", () => {
  const { clock, awake } = setUp();
  clock.advance(1000);
  assert.deepEqual([awake.now(), awake.since(400)], [1000, 600]);
  clock.pause(60_000);
  assert.deepEqual([awake.now(), awake.since(400), awake.since(61_000)], [1150, 750, 0]);
  clock.advance(300);
  assert.deepEqual([awake.now(), awake.since(400), awake.since(30_000), awake.since(61_100)], [1450, 1050, 300, 200]);
});

test("time still passes in a process that is paused again and again", () => {
  const { clock, awake } = setUp();
  for (let count = 1; count <= 1000; count++) {
    clock.pause(1000);
    clock.advance(0);
    assert.equal(awake.now(), 150 * count);
    if (count <= 256) assert.equal(awake.since(0), 150 * count);
    else assert.ok(awake.since(0) > 150 * count);
  }
});
