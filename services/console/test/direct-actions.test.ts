// Tests that an incident records the mitigations of commands that bypass the console, each once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { noteDirectActions, type ClusterActivity } from "../src/incident/direct-actions.ts";
import { action, recordOf } from "./incident-records.ts";

const activity: ClusterActivity = {
  now: 70_000,
  faults: [
    { fault: { kind: "shift", target: "az-2" }, since: 50_000 },
    { fault: { kind: "kill", target: "node-3" }, since: 10_000 },
    { fault: { kind: "restart", target: "node-3" }, since: -5_000, ended: -4_000 },
    { fault: { kind: "restart", target: "node-3" }, since: 30_000, ended: 30_500 },
  ],
  draining: ["node-1"],
};

test("a shift, a restart and a drain by a command are actions of the incident", () => {
  const record = recordOf({ actions: [action("restart", "node-3", 60)] });
  noteDirectActions(record, activity);
  noteDirectActions(record, { ...activity, now: 72_000 });
  assert.deepEqual(
    record.actions.map(({ name, place, at }) => `${name} ${place} ${at}`),
    ["restart node-3 30000", "shift az-2 50000", "restart node-3 60000", "drain node-1 70000"],
  );
});

test("the console's own actions are not recorded twice", () => {
  const actions = [action("restart", "az-3", 30), action("shift", "az-2", 49), action("drain", "node-1", 55)];
  const record = recordOf({ actions: [...actions] });
  noteDirectActions(record, activity);
  assert.deepEqual(record.actions, actions);
});
