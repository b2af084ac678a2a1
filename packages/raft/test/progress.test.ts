// A leader tells the rejection of an append in flight from that of an earlier probe.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Progress } from "../src/replication/progress.ts";

/** A follower that was probed at 295, acknowledged 192, and was then sent the entries through 311 and 312. */
function replicating() {
  const progress = new Progress({ replica: 2, match: 0, next: 296, inflightAppendsMax: 8, inflightBytesMax: 1000 });
  progress.sent(0, 0, 0);
  progress.maybeAdvance(192);
  progress.becomeReplicate();
  progress.sent(119, 119, 0);
  progress.sent(1, 1, 0);
  return progress;
}

test("the late rejection of a probe does not repeat the backlog", () => {
  const progress = replicating();
  assert.deepEqual([progress.maybeRetreat(295, 192), progress.next], [false, 313]);
});

test("the rejection of an append that follows a lost one repeats the backlog", () => {
  for (const rejected of [311, 312]) {
    const progress = replicating();
    assert.deepEqual([progress.maybeRetreat(rejected, 192), progress.next], [true, 193]);
  }
});
