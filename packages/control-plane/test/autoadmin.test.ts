// Tests how the autoadmin handles node reports that arrive late or more than once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { ControlCommand } from "@azimuth/cluster/control/commands.ts";
import { createAutoadmin } from "../src/autoadmin/autoadmin.ts";
import { defaultAutoadminOptions } from "../src/autoadmin/observations.ts";
import { putNode } from "../src/state/control-records.ts";
import { ControlState } from "../src/state/control-state.ts";

test("a report that comes again, or after a later one, is no sign of life; one of the next process is", () => {
  const isTakenForDead = (session: string, sequence: number): boolean => {
    const clock = new ManualClock();
    const commands: ControlCommand[] = [];
    const autoadmin = createAutoadmin(
      { clock, log: silentLogger, run: (command) => commands.push(command), instruct: () => {} }, defaultAutoadminOptions);
    const state = new ControlState();
    state.apply([putNode({ number: 1, name: "node-1", zone: "a", endpoint: "", incarnation: "disk", state: "up" })]);
    const report = { node: 1, incarnation: "disk", session: "first", sequence: 5, groups: [] };
    autoadmin.start();
    autoadmin.report(report);
    clock.advance(defaultAutoadminOptions.nodeDeadAfterMs);
    autoadmin.report({ ...report, session, sequence });
    autoadmin.run(state);
    return commands.some(({ operation }) => operation === "SetNodeState");
  };
  assert.deepEqual([4, 5, 6].map((sequence) => isTakenForDead("first", sequence)), [true, true, false]);
  assert.equal(isTakenForDead("second", 1), false);
});
