// Tests that the zone which a drill takes away leads a partition in use, however the earlier drills have left it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { placeLeader } from "../src/run/timed/place-leader.ts";
import type { StepFault } from "../src/spec/drill.ts";
import { key, request } from "./fixtures.ts";

const nodes = [1, 2, 3].map((number) => ({ name: `node-${number}`, zone: `az-${number}`, number }));
/** The application uses partition 2 twice and partition 1 once, and does not use partition 3. */
const requests = [1, 2, 2].map((partition) =>
  request(partition, "GetItem", key(), { partitions: [{ table: "Things", partition }] }),
);

async function place(fault: StepFault, leaders: readonly number[], isAccepted = true) {
  const clock = new ManualClock();
  const replicas = nodes.map(({ name }) => ({ node: name }));
  const partitions = leaders.map((number, at) => ({ group: at + 1, leader: `node-${number}`, replicas }));
  let note: string | undefined | null = null;
  void placeLeader(
    {
      clock,
      readStatus: async () => ({ nodes, partitions }) as unknown as ClusterStatus,
      async moveLeader({ partition, to }) {
        if (isAccepted) partitions[partition - 1]!.leader = `node-${to}`;
        return true;
      },
    },
    fault,
    { requests, ending: new Ending() },
  ).then((result) => (note = result));
  while (note === null) await turn(clock.advance(100));
  return [partitions.map(({ leader }) => leader.at(-1)).join(), note];
}

test("a zone that leads no partition in use gets the busiest one, and otherwise nothing moves", async () => {
  assert.deepEqual(await place({ kind: "kill", target: "az-2" }, [1, 3, 2]), ["1,2,2", undefined]);
  assert.deepEqual(await place({ kind: "kill", target: "az-2" }, [2, 3, 1]), ["2,3,1", undefined]);
  assert.deepEqual(await place({ kind: "kill", target: "node-2" }, [1, 3, 2]), ["1,3,2", undefined]);
  assert.deepEqual(await place({ kind: "delay", target: "az-2", ms: 50 }, [1, 3, 2]), ["1,3,2", undefined]);
});

test("the verdict says so if the zone cannot be given a partition", async () => {
  const [, note] = await place({ kind: "kill", target: "az-2" }, [1, 3, 2], false);
  assert.match(String(note), /^az-2 led none of the partitions in use/);
});
