// Tests how the writes of an import use the slots of the node's background work.
import assert from "node:assert/strict";
import { test } from "node:test";
import { slotCount } from "@azimuth/foundation/background/job-kinds.ts";
import { BackgroundScheduler } from "@azimuth/foundation/background/scheduler.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { PartitionDeps } from "../src/deps.ts";
import type { PartitionReply } from "../src/requests.ts";
import { runImportStep } from "../src/writes/import-steps.ts";

type Done = (reply: PartitionReply) => void;

test("a write holds no slot while it waits for an index, and one that gets no slot in time stores nothing", () => {
  const clock = new ManualClock();
  const background = new BackgroundScheduler(clock);
  const [writes, settlements, replies]: [Done[], Done[], PartitionReply[]] = [[], [], []];
  const step = {
    partition: 1,
    needsSlot: true,
    write: writes.push.bind(writes),
    settleIndexes: settlements.push.bind(settlements),
  };
  for (let count = 0; count < slotCount + 2; count++) {
    runImportStep({ clock, background } as unknown as PartitionDeps, step, (reply) => void replies.push(reply));
  }
  assert.equal(writes.length, slotCount);
  const stored = { status: "ok", outcome: { stored: 5 } } as const;
  writes[0]!(stored);
  clock.advance(1);
  const waits = background.jobs().flatMap(({ waitsFor }) => waitsFor ?? []);
  assert.deepEqual([writes.length, waits], [slotCount + 1, ["index", "slot"]]);
  clock.advance(2000);
  settlements[0]!({ status: "ok", outcome: { isSettled: true } });
  assert.deepEqual(replies, [{ status: "ok", outcome: { stored: 0 } }, stored]);
  assert.deepEqual([writes.length, background.jobs().length], [slotCount + 1, slotCount]);
  for (let count = 0; count < 2 * slotCount; count++) {
    runImportStep({ clock, background } as unknown as PartitionDeps, { ...step, needsSlot: false }, () => {});
  }
  assert.equal(writes.length, 3 * slotCount + 1, "the writes of `azimuth import` need no slot");
});
