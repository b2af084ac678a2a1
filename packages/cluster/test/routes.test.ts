// Tests which address of a node is used when the command line and the cluster map disagree.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { Routes } from "@azimuth/cluster/map/routes.ts";

const members = [
  { name: "node-1", zone: "az-1", endpoint: "new:1" },
  { name: "node-2", zone: "az-2", endpoint: "new:2" },
];

function record(number: number, endpoint: string): NodeRecord {
  return { number, name: `node-${number}`, zone: "az-1", endpoint, incarnation: "", state: "up" };
}

/** `reachable` lists the endpoints at which the right process listens. */
function setUp(...reachable: readonly string[]) {
  const routes = new Map<string, string>();
  const transport = {
    setRoute: (peer: string, endpoint: string) => void routes.set(peer, endpoint),
    isConnected: (peer: string) => reachable.includes(routes.get(peer) ?? ""),
  };
  return { book: new Routes(transport, members), routes };
}

test("a map from before the cluster's last start does not redirect to its old addresses", () => {
  const { book, routes } = setUp("new:1", "new:2");
  book.follow([record(1, "old:1"), record(2, "old:2"), record(3, "old:3")]);
  for (let failure = 0; failure < 10; failure++) book.peerDown("node-1");
  assert.deepEqual(
    [...routes],
    [
      ["node-1", "new:1"],
      ["node-2", "new:2"],
      ["node-3", "old:3"],
    ],
  );
});

test("a node that has moved since this process was started is found where the map says", () => {
  const { book, routes } = setUp("moved:1");
  book.follow([record(1, "moved:1")]);
  for (let failure = 0; failure < 10; failure++) book.peerDown("node-1");
  assert.equal(routes.get("node-1"), "moved:1");
  book.follow([record(1, "again:1")]);
  assert.equal(routes.get("node-1"), "again:1");
});

test("a removed node is no longer dialed, until a node of its name joins", () => {
  const { book, routes } = setUp();
  book.follow([record(1, "old:1"), record(3, "old:3"), record(4, "old:4")]);
  book.follow([record(4, "old:4")]);
  for (let failure = 0; failure < 10; failure++) book.peerDown("node-1");
  assert.deepEqual(Object.fromEntries(routes), { "node-1": "", "node-2": "new:2", "node-3": "", "node-4": "old:4" });
  book.follow([record(1, "new:1"), record(3, "again:3"), record(4, "old:4")]);
  assert.deepEqual([routes.get("node-1"), routes.get("node-3")], ["new:1", "again:3"]);
});
