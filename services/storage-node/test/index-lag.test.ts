// Tests that changes for global indexes wait as long as a fault says, and no longer than the fault lasts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createIndexLag } from "../src/index-lag.ts";

test("changes wait while the fault lasts, and are sent when it ends", () => {
  const clock = new ManualClock();
  const faults = new ActiveFaults(clock);
  const lag = createIndexLag(clock, faults);
  const sent: string[] = [];
  const send = (name: string): void => lag.hold(() => sent.push(`${name} ${clock.now()}`));
  send("a");
  faults.set([{ id: "1", restMs: 1_000, fault: { kind: "index-lag", ms: 300 } }]);
  send("b");
  clock.advance(900);
  send("c");
  clock.advance(1_000);
  assert.deepEqual(sent, ["a 0", "b 300", "c 1000"]);
});
