// Tests how `azimuth add-node` and `azimuth drain` tell a long copy from a stall and a stale map from an undo,
// on a virtual clock.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PartitionView } from "@azimuth/operator/cluster-status.ts";
import { drainNode, watchReplicas } from "../src/nodes/drain-node.ts";

/** Watches a move that ends after five minutes. */
async function watch(copiedAt: (ms: number) => number): Promise<{ readonly end: string; readonly printed: string }> {
  let [time, printed] = [0, ""];
  const respond = async () => ({ status: 200, body: {} });
  const end = await watchReplicas(
    {
      now: () => time,
      wait: async (ms) => (time += ms),
      print: (text) => (printed += text),
      line: (words) => words,
      async status() {
        const healing = { source: "snapshot", copiedBytes: copiedAt(time), text: `${copiedAt(time)} B` };
        return {
          partitions: [{ group: 7, replicas: [], impaired: [{ node: "node-4", healing }] } as unknown as PartitionView],
        };
      },
    },
    { request: respond, check: respond, listReplicas: respond },
    () => (time < 300_000 ? "1 moving" : undefined),
  );
  return { end, printed };
}

test("a copy that takes minutes is reported, and is not a stall", async () => {
  const { end, printed } = await watch((ms) => ms);
  assert.equal(end, "done");
  assert.match(printed, /partition 7 on node-4: 290000 B\n$/);
});

test("a copy that stops advancing is a stall", async () => {
  assert.deepEqual(await watch(() => 5), { end: "stalled", printed: "  1 moving\n  partition 7 on node-4: 5 B\n" });
});

test("a copy that keeps restarting is a stall", async () => {
  assert.equal((await watch((ms) => ms % 30_000)).end, "stalled");
});

/** Drains a node that is empty after a minute. */
function drain(stateAt: (ms: number) => string): Promise<void> {
  let time = 0;
  const respond = async () => ({
    status: 200,
    body: { nodes: [{ name: "node-1", state: stateAt(time), copies: time < 60_000 ? 1 : 0 }] },
  });
  return drainNode(
    {
      now: () => time,
      wait: async (ms) => (time += ms),
      print: () => undefined,
      line: (words) => words,
      canAdd: false,
      status: async () => ({ partitions: [] }),
    },
    { request: respond, check: respond, listReplicas: respond },
    { name: "node-1", force: false, dryRun: false },
  );
}

test("a drain continues when a poll reads a cluster map that does not have it yet", async () => {
  await assert.doesNotReject(drain((ms) => (ms < 2_000 || ms === 20_000 ? "up" : "draining")));
});

test("a drain fails when the node stays in service", async () => {
  await assert.rejects(
    drain((ms) => (ms < 2_000 ? "draining" : "up")),
    /ended by another command/,
  );
});
