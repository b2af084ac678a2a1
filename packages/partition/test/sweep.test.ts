// Tests the walk over all items of a partition that fills indexes and deletes what has expired.
import assert from "node:assert/strict";
import { test } from "node:test";
import { firstToken, lastToken } from "@azimuth/placement/token.ts";
import type { ReplicaState } from "../src/replica-state.ts";
import type { PartitionReply } from "../src/requests.ts";
import { sweepItems } from "../src/sweep.ts";
import type { WritePath } from "../src/writes/write-path.ts";
import { ownTask, type WriteTask } from "../src/writes/write-task.ts";
import { PartitionBench, table } from "./partition-bench.ts";

function benchWith(...ids: readonly string[]): PartitionBench {
  const bench = new PartitionBench({ table: { ...table, timeToLive: "expires" } });
  for (const id of ids)
    bench.send("PutItem", { Item: { id: { S: id }, expires: { N: String(bench.wallNow / 1000 - 60) } } });
  bench.settle();
  bench.apply();
  return bench;
}

test("a sweep ends once, when all tasks are done, retries what failed, and leaves nothing open in the engine", () => {
  const bench = benchWith("a", "b", "c");
  const waiting: ((reply: PartitionReply) => void)[] = [];
  const submitTask = (_task: WriteTask, done: (reply: PartitionReply) => void) => void waiting.push(done);
  const writes = { submitTask, recordsChanges: true };
  const descriptor = { ...bench.partition.descriptor, firstToken, lastToken };
  const state = { descriptor, readyTerm: 2, statistics: { queued: 0 } };
  const ends: boolean[] = [];
  sweepItems(bench.deps, state as unknown as ReplicaState, writes as unknown as WritePath, {
    kind: "expiry",
    changesItems: true,
    taskOf: (key) => ownTask(descriptor, [key], () => assert.fail("nothing is decided here")),
    done: (complete) => void ends.push(complete),
  });
  const answer = (reply: PartitionReply): void => {
    waiting.shift()!(reply);
    bench.settle();
  };
  bench.settle();
  assert.equal(waiting.length, 3);
  for (const status of ["ok", "unknown", "ok"] as const) answer(status === "ok" ? { status, outcome: {} } : { status });
  bench.elapse();
  assert.equal(waiting.length, 3, "one of them has failed");
  for (let left = 3; left > 0; left--) {
    assert.deepEqual(ends, []);
    answer({ status: "ok", outcome: {} });
  }
  assert.deepEqual(ends, [true]);
  assert.equal(bench.reads.open, 0);
});

test("only the leader looks for what has expired", () => {
  const bench = benchWith("a");
  bench.loseLeadership();
  const before = bench.reads.ranges;
  bench.partition.sweepExpired();
  bench.settle();
  assert.equal(bench.reads.ranges, before);
});

test("a sweep tells the engine the size of the items that it has seen, so that no surplus is read", (context) => {
  const bench = new PartitionBench({ table });
  bench.send("PutItem", { Item: { id: { S: "a" }, body: { S: "x".repeat(200_000) } } });
  bench.settle();
  bench.apply();
  const iterate = context.mock.method(bench.deps.engine, "iterate");
  const state = {
    descriptor: { ...bench.partition.descriptor, firstToken, lastToken },
    readyTerm: 2,
    statistics: { queued: 0 },
  };
  sweepItems(bench.deps, state as unknown as ReplicaState, {} as WritePath, {
    kind: "backfill",
    taskOf: () => undefined,
    done() {},
  });
  bench.settle();
  assert.deepEqual(
    iterate.mock.calls.map(({ arguments: [options] }) => Math.round(options.pairBytes! / 1000)),
    [0, 200],
  );
});
