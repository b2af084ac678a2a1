// Tests that the console follows an operation from its beginning through its waits to its end.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { NodeChange } from "@azimuth/cluster/events/cluster-event.ts";
import { describeEvent } from "@azimuth/cluster/events/describe-event.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { OperationLog } from "../src/operations/operation-log.ts";

function follow() {
  const sentences: string[] = [];
  const log = new OperationLog(({ sentence }) => sentences.push(sentence));
  return {
    log,
    sentences,
    event: (cause: NodeChange, at: number) =>
      log.takeEvent(describeEvent({ kind: "node", cause, node: "node-4", zone: "az-1" }, at)),
    status: (at: number, ...reasons: readonly string[]) =>
      log.takeStatus({
        at,
        waiting: reasons.map((reason) => ({ operation: "drain", target: "node-4", reason })),
      } as unknown as ClusterStatus),
    courses: () => log.operations.map(({ change, state, since, ended }) => `${change} ${state} ${since} ${ended}`),
  };
}

test("a drain has its beginning, its wait and its end, and a short pause is no wait", () => {
  const { log, sentences, event, status, courses } = follow();
  event("draining", 1_000);
  status(2_000, "A replica is behind.");
  status(3_000);
  for (const at of [4_000, 6_000, 7_000]) status(at, "node-1 is down.");
  status(9_000);
  event("drained", 10_000);
  event("undrained", 11_000);
  assert.deepEqual(sentences, ["Drain of node-4 is waiting: node-1 is down", "Drain of node-4 is in progress"]);
  assert.deepEqual(courses(), ["drain finished 1000 10000", "undo finished 11000 11000"]);
  assert.deepEqual(log.operations[0]?.waits, [{ since: 6_000, ended: 9_000, reason: "node-1 is down." }]);
});

test("a drain that is undone early has not finished, and the return of a node is no operation", () => {
  const { log, event, courses } = follow();
  event("down", 0);
  event("up", 500);
  event("draining", 1_000);
  assert.ok(log.isDraining);
  event("undrained", 2_000);
  assert.deepEqual([log.isDraining, ...courses()], [false, "drain abandoned 1000 2000", "undo finished 2000 2000"]);
});

test("a late report does not change an operation that has ended", () => {
  const { log, sentences, courses } = follow();
  for (const [at, state] of (["running", "finished", "waiting"] as const).entries()) {
    log.takeReport({ id: "a", change: "restart", target: "node-1", state }, at);
  }
  assert.deepEqual(sentences, ["Restart of node-1 is in progress", "Restart of node-1 has finished"]);
  assert.deepEqual(courses(), ["restart finished 0 1"]);
});
