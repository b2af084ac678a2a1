// Tests how long a reset or a restore waits for replicas and indexes, with scripted statuses on virtual time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { awaitReplicas } from "../src/control/await-cluster.ts";

type Lag = (elapsedMs: number) => { readonly entries?: number; readonly indexBacklog?: number };

/** Returns the whole seconds that the wait took, or its error. */
async function waited(lagAt: Lag, hasFaults = false): Promise<number | string> {
  const clock = new ManualClock();
  const start = clock.now();
  const status = async () => {
    const { entries = 0, indexBacklog = 0 } = lagAt(clock.now() - start);
    const partitions = [
      { group: 1, table: "Orders", commit: 9, indexBacklog, replicas: [{ applied: 9 }, { applied: 9 - entries }] },
      { group: 2, table: "Orders/ByDay", commit: 1, replicas: [{ applied: 1 }] },
    ];
    return { partitions } as unknown as ClusterStatus;
  };
  let result: number | string | undefined;
  void awaitReplicas({ clock, status }, async () => hasFaults).then(
    () => (result = Math.floor((clock.now() - start) / 1000)),
    ({ message }: Error) => (result = message),
  );
  while (result === undefined) {
    await new Promise(setImmediate);
    clock.advance(25);
  }
  return result;
}

test("a reset waits for a replica or an index that needs ten seconds", async () => {
  assert.equal(await waited((ms) => ({ entries: ms < 10_000 ? 4 : 0 })), 10);
  assert.equal(await waited((ms) => ({ indexBacklog: ms < 10_000 ? 4 : 0 })), 10);
});

test("a reset fails if a replica or an index stays behind", async () => {
  const error = "Reads may still return the earlier items after 30 s";
  assert.equal(await waited(() => ({ entries: 4 })), `${error}: a replica of Orders is behind.`);
  assert.equal(await waited(() => ({ indexBacklog: 4 })), `${error}: an index of Orders is behind.`);
});

test("the lag of a fault, or of an application that keeps writing, is awaited for three seconds", async () => {
  assert.equal(await waited(() => ({ entries: 4 }), true), 3);
  assert.equal(await waited((ms) => ({ indexBacklog: 1 + (ms % 1000) })), 3);
});
