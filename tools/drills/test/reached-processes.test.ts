// Tests that a fault of a node or a router counts only the requests that depend on that process.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { replicaPlacesOf } from "../src/evidence/replica-places.ts";
import { countTouched } from "../src/measure/fault-effects.ts";
import { reachTestOf } from "../src/measure/reached-processes.ts";
import { key, request, start, tables } from "./fixtures.ts";
import { cluster, drillOf, kill } from "./mock-cluster.ts";

const named = (kind: string, numbers: readonly number[]) => numbers.map((number) => `${kind}-${number}`);
const partition = (group: number, table: string | null, numbers: readonly number[], more = {}) => ({
  group,
  table,
  voters: 3,
  replicas: named("node", numbers).map((node) => ({ node })),
  ...more,
});
const statusOf = (...partitions: readonly object[]) =>
  ({
    nodes: named("node", [1, 2, 3, 4, 5, 6, 7, 8]).map((name) => ({ name })),
    routers: named("router", [1, 2]).map((name) => ({ name })),
    partitions,
  }) as unknown as ClusterStatus;

test("a drill whose fault meets a process that no request needs has no verdict", async () => {
  const readStatus = async () => statusOf(partition(1, "Things", [1, 2, 3]));
  for (const [target, outcome] of Object.entries({
    "node-1": "passed",
    "node-4": "none",
    "router-1": "passed",
    "router-2": "none",
  })) {
    const { run } = cluster({ processes: [target], more: { readStatus } });
    // This client shows no retries, so `errors` would be untested after the kill of its router.
    const verdict = await run({ ...drillOf({ atMs: 0, fault: kill(target, 1_000) }), assertions: [] });
    const hasNote = verdict.notes.some((note) => note.startsWith(`No request needed ${target} `));
    assert.deepEqual([verdict.outcome, hasNote], [outcome, outcome === "none"], target);
  }
});

test("a request reaches the nodes of its partitions, of the indexes that it writes, and of the ledger", () => {
  const status = statusOf(
    partition(0, null, [1, 2, 8]),
    partition(1, "Things", [1, 2, 3]),
    partition(2, "Things", [1, 2], { impaired: [{ node: "node-4" }] }),
    partition(3, "Things/by-owner", [1, 2, 5]),
    partition(4, "$transactions", [1, 2, 6]),
    partition(5, "Others", [1, 2]),
  );
  const reachedBy = (own: RequestRecord, later = status): readonly number[] =>
    [3, 4, 5, 6, 7, 8].filter((number) =>
      reachTestOf(
        { processes: [`node-${number}`], began: start },
        { requests: [own], replicas: replicaPlacesOf([status, later]) },
      )(own),
    );
  const on = (operation: string, number: number) =>
    request(0, operation, key(), { partitions: [{ table: "Things", partition: number }] });
  assert.deepEqual(reachedBy(on("GetItem", 1)), [3]);
  assert.deepEqual(reachedBy(on("GetItem", 2)), [4]);
  assert.deepEqual(reachedBy(on("PutItem", 1)), [3, 5]);
  assert.deepEqual(reachedBy(on("TransactWriteItems", 1)), [3, 5, 6]);
  assert.deepEqual(reachedBy(request(0, "Scan", {})), [3, 4, 5]);
  assert.deepEqual(reachedBy(request(0, "ListTables", {}, { tables: [] })), [8]);
  assert.deepEqual(reachedBy(on("GetItem", 1), statusOf(partition(1, "Things", [1, 2, 7]))), [3, 7]);
  for (const unknown of [
    reachedBy(on("GetItem", 5)),
    reachedBy(on("GetItem", 9)),
    reachedBy(on("GetItem", 1), statusOf()),
  ]) {
    assert.equal(unknown.length, 6);
  }
});

test("a random node that holds nothing is a valid sample only in a measurement", () => {
  const times = { began: start, ended: start + 100, until: start + 100 };
  const fault = { fault: "", spec: kill("1 random node", 100), processes: ["node-4"], ...times };
  const replicas = replicaPlacesOf([statusOf(partition(1, "Things", [1, 2, 3]))]);
  const evidence = { requests: [request(0, "GetItem", key())], tables, replicas };
  assert.deepEqual(
    [true, false].map((isMeasurement) => countTouched(fault, { ...evidence, isMeasurement })),
    [1, 0],
  );
});
