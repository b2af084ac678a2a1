// Tests how `azimuth add-node` and `azimuth drain` tell a long copy from a stall, on a virtual clock.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PartitionView } from "@azimuth/operator/cluster-status.ts";
import { watchReplicas } from "../src/nodes/drain-node.ts";

/** Watches a move that ends after five minutes. */
async function watch(copiedAt: (ms: number) => number): Promise<{ readonly end: string; readonly printed: string }> {
  let [time, printed] = [0, ""];
  const respond = async () => ({ status: 200, body: {} });
  const end = await watchReplicas({
    now: () => time, wait: async (ms) => (time += ms), print: (text) => (printed += text), line: (words) => words,
    async status() {
      const healing = { source: "snapshot", copiedBytes: copiedAt(time), text: `${copiedAt(time)} B` };
      return { partitions: [{ group: 7, replicas: [], impaired: [{ node: "node-4", healing }] } as unknown as PartitionView] };
    },
  }, { request: respond, listReplicas: respond }, () => (time < 300_000 ? "1 moving" : undefined));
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
