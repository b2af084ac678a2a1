// Tests on a real cluster that a zone which has just failed repeatedly still gets a leadership before a drill's fault.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { adminDepsOfCluster } from "@azimuth/drills/run/cluster-deps.ts";
import { placeLeader } from "@azimuth/drills/run/timed/place-leader.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { createClient, createTable } from "../cluster/load.ts";
import { startTestCluster } from "../cluster/test-cluster.ts";
import { eventually } from "../wait.ts";

/** The peers notice an absence of a second, and after a second one avoid the node for twice the time in between. */
const absentMs = 2_000;
const presentMs = 5_000;

test("a zone that the cluster avoids as unstable is given the partition in use", async (context) => {
  const cluster = await startTestCluster({ partitionsPerTable: 1, singleProcess: true });
  context.after(() => cluster.stop());
  await createTable(createClient(cluster.endpoint), "Visits");
  const partitionOf = async () => (await cluster.overview()).partitions.find(({ table }) => table === "Visits")!;
  for (const afterMs of [presentMs, 1_000]) {
    await cluster.act("pause", "az-2");
    await wait(absentMs);
    await eventually(async () => assert.match(String((await partitionOf()).leader), /^node-[13]$/));
    await cluster.act("resume", "az-2");
    await wait(afterMs);
  }
  await cluster.caughtUp();
  await eventually(async () => assert.ok((await cluster.overview()).nodes.every(({ degraded }) => !degraded)));
  const [clock, random, fetchJson] = [createRealClock(), createRealRandom(), createFetchJson(cluster.cluster.tls)];
  const deps = adminDepsOfCluster({ clock, random, fetchJson, runCommand: undefined }, cluster.cluster);
  const partitions = [{ table: "Visits", partition: (await partitionOf()).group }];
  const requests = [{ client: "app", partitions } as unknown as RequestRecord];
  const note = await placeLeader(deps, { kind: "kill", target: "az-2" }, { requests, ending: new Ending() });
  assert.deepEqual([note, (await partitionOf()).leader], [undefined, "node-2"]);
});
