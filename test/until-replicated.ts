// Waits until a real cluster has recovered from a fault or an operation, by the status that a user would read.
import assert from "node:assert/strict";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { eventually, type WaitOptions } from "./wait.ts";

/** Waits until every partition has a leader and three current replicas. */
export function untilReplicated(
  readStatus: () => ClusterStatus | Promise<ClusterStatus>,
  options?: WaitOptions,
): Promise<void> {
  return eventually(async () => {
    const { partitions } = await readStatus();
    assert.ok(partitions.length > 0);
    assert.deepEqual(
      partitions.filter(({ leader, replicas, impaired }) => leader === null || replicas.length !== 3 || impaired),
      [],
    );
  }, options);
}
