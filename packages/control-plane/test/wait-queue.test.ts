// Tests which commands the control plane holds until their table is ready.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ControlState } from "../src/state/control-state.ts";
import { WaitQueue } from "../src/wait-queue.ts";

function isHeldAfter(restoringMs: number): boolean {
  const clock = { now: () => 0, wallNow: () => restoringMs, after() {} } as unknown as Clock;
  const state = { tableByName: () => ({ status: "CREATING", restored: {}, createdAt: 0 }) } as unknown as ControlState;
  const command = { operation: "DescribeTable", name: "Music" } as const;
  return new WaitQueue(clock, () => {}).takes({ command, waitUntil: 1000 }, state, () => ({}));
}

test("DescribeTable is held only in the first seconds of a restore", () => {
  assert.deepEqual([isHeldAfter(100), isHeldAfter(60_000)], [true, false]);
});
