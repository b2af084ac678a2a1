// Tests how a node forwards an operator's action on a node, and the replica counts that it reports.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { encodeBody } from "@azimuth/rpc/body-codec.ts";
import { createControlClient, type ControlResult } from "@azimuth/cluster/control/control-client.ts";
import { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { replicaIdOf } from "@azimuth/replication/host-api.ts";
import { requestNodeAction, copiesOfNodes, nodeRequestIn } from "../src/node-request.ts";

test("a request names a node and an action, by the parameter action or its older name", () => {
  const read = (text: string) => nodeRequestIn(new URLSearchParams(text));
  assert.deepEqual(read("name=node-2&action=drain"), { name: "node-2", action: "drain" });
  assert.deepEqual(read("name=node-2&wish=drain"), { name: "node-2", action: "drain" });
  for (const text of ["", "name=node-2", "action=drain", "name=&action=drain", "name=node-2&action=delete"]) {
    assert.equal(read(text), undefined, text);
  }
});

test("the control plane's response is passed on, and so is its absence", () => {
  const ask = (answer: ControlResult) => {
    let told: unknown;
    requestNodeAction(
      { controlClient: { send: (_command, _options, done) => done(answer) }, random: { bytes: randomBytes } },
      { name: "node-2", action: "drain" },
      (given) => {
        told = [given.status, ...Object.values(given.json)];
      },
    );
    return told;
  };
  const node = { number: 2, name: "node-2", zone: "b", endpoint: "x:1", incarnation: "i", state: "draining" } as const;
  assert.deepEqual(ask({ status: "ok", outcome: { node } }), [200, "node-2", "draining", false]);
  assert.deepEqual(ask({ status: "ok", outcome: { node, ignored: true } }), [200, "node-2", "draining", true]);
  const refusal = (type: string) => ask({ status: "ok", outcome: { refused: { type, message: "No." } } });
  assert.deepEqual(
    [refusal("NodeNotFound"), refusal("NodeNeeded")],
    [
      [404, "No."],
      [409, "No."],
    ],
  );
  assert.deepEqual(ask({ status: "unavailable", reason: "no leader", mayHaveHappened: false }), [
    503,
    "The control plane does not respond: no leader. The action may have been applied.",
  ]);
});

test("copies are counted by the map, also those that are coming and going", () => {
  const follower = new MapFollower();
  const record = {
    partition: 1,
    tableId: 1,
    firstToken: "0".repeat(16),
    lastToken: "f".repeat(16),
    epoch: 0,
    configEpoch: 1,
    voters: [replicaIdOf(0, 1)],
    learners: [replicaIdOf(1, 2)],
    bootstrap: [],
    replacing: { remove: replicaIdOf(0, 1), add: replicaIdOf(1, 2) },
  };
  const node = (number: number) =>
    ({ number, name: `node-${number}`, zone: "a", endpoint: "x:1", incarnation: "i", state: "up" }) as const;
  follower.applyDelta({
    clusterId: "c",
    since: 0,
    revision: 1,
    full: true,
    nextTable: 2,
    nextPartition: 2,
    control: { ...record, partition: 0, learners: [], replacing: undefined },
    nodes: [node(1), node(2), { ...node(3), retired: true }],
    tables: [],
    partitions: [record],
    credentials: [],
    deleted: { nodes: [], tables: [], partitions: [], credentials: [] },
  });
  assert.deepEqual(
    copiesOfNodes(follower).map(({ name, copies, moving, holdsControl }) => [name, copies, moving, holdsControl]),
    [
      ["node-1", 2, 1, true],
      ["node-2", 1, 1, false],
    ],
  );
});

test("a removal is retried with one token when the last known leader is gone", () => {
  const tokens: string[] = [];
  const requester = {
    request(target: string, { requestToken }: { requestToken: Uint8Array }, _: unknown, done: (it: unknown) => void) {
      tokens.push(Buffer.from(requestToken).toString("hex"));
      const body = encodeBody({ node: { number: 4, name: "node-4", zone: "az-1", state: "draining" } });
      done(target === "node-2" ? { kind: "unreachable" } : { kind: "response", status: "ok", body });
    },
  };
  const controlClient = createControlClient({
    clock: { now: () => 0, after: (_: number, callback: () => void) => callback() } as never,
    requester: requester as never,
    candidates: () => ["node-2", "node-3"],
    nameOfNode: () => undefined,
  });
  const statuses: number[] = [];
  const deps = { controlClient, random: { bytes: randomBytes } };
  requestNodeAction(deps, { name: "node-4", action: "remove" }, ({ status }) => statuses.push(status));
  assert.deepEqual(statuses, [200]);
  assert.match(tokens.join(" "), /^([\da-f]{32}) \1$/);
});
