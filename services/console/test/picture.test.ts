// Tests the view model that the page derives from one response of /api/now.
import assert from "node:assert/strict";
import { test } from "node:test";
import { missingCopyProblems } from "@azimuth/operator/status/healing.ts";
import type { Fault } from "@azimuth/faults/fault.ts";
import { serializeFault } from "@azimuth/faults/legacy-names.ts";
import type { OutsideFault } from "@azimuth/faults/outside-fault.ts";
import type { ClusterStatus, NodeState, PartitionView, ReplicaView } from "@azimuth/operator/cluster-status.ts";
import { filterTables, pictureOf, rateText } from "../page/cluster/picture.ts";
import { linksOf, processState, zoneState } from "../page/cluster/topology.ts";

function partition(group: number, table: string | null, leader: string | null, items = 10): PartitionView {
  return {
    group,
    table,
    leader,
    items,
    firstToken: "0000000000000000",
    lastToken: "ffffffffffffffff",
    term: 1,
    commit: 1,
    bytes: items * 100,
    splitting: null,
    quorum: leader !== null,
    voters: 3,
    replicas: [],
  };
}

function now(partitions: readonly PartitionView[], states: readonly NodeState[] = ["running", "running", "running"]) {
  const process = (name: string, zone: string | null, state: NodeState) => ({
    name,
    zone,
    kind: "",
    state,
    since: 0,
    pid: 1,
    controllable: true,
    problem: null,
    cutOffFrom: [],
    isCut: false,
  });
  const nodes = states.map((state, index) => ({
    ...process(`node-${index + 1}`, `az-${index + 1}`, state),
    number: index + 1,
    revision: 1,
    replicas: 1,
    leading: partitions.filter(({ leader }) => leader === `node-${index + 1}`).length,
    logBytes: 1,
    isDraining: false,
  }));
  const seen = {
    at: 0,
    cluster: "test",
    endpoint: null,
    nodes,
    others: [],
    tables: [],
    partitions,
    problems: [],
    routers: [{ ...process("router-1", null, "running"), endpoint: null, region: null, revision: 1 }],
    zones: nodes.map(({ name, zone, state }) => ({
      name: zone ?? "",
      state: state === "running" ? "up" : "down",
      nodes: [name],
      cutOffFrom: [],
    })),
  } satisfies ClusterStatus;
  return { status: seen, faults: [], seenFaults: [], outsideFaults: [], events: [], traffic: [], drill: null };
}

const shop = [
  partition(0, null, "node-1"),
  partition(1, "Orders", "node-1"),
  partition(2, "Orders", "node-2"),
  partition(3, "Orders/ByCustomer", "node-2", 7),
  partition(4, "Carts", "node-3"),
];

test("partitions are grouped by table, with those of the table's indexes, whose items are not counted twice", () => {
  const { tables } = pictureOf(now(shop));
  assert.deepEqual(
    tables.map(({ name, partitions, items, isControl }) => [name, partitions.length, items, isControl]),
    [
      ["control plane", 1, 10, true],
      ["Orders", 3, 20, false],
      ["Carts", 1, 10, false],
    ],
  );
  assert.deepEqual(
    tables[1]?.partitions.map(({ index }) => index),
    [null, null, "ByCustomer"],
  );
});

test("header, groups and ring agree when two of three zones are down", () => {
  const without = shop.map((one) => ({ ...one, leader: null, quorum: false }));
  const { summary, tables, zones, accentOf } = pictureOf(now(without, ["running", "killed", "killed"]));
  assert.deepEqual(summary, {
    text: "1 of 3 nodes are running; 5 of 5 partitions (1 internal) have no leader.",
    severity: "bad",
  });
  assert.equal(
    tables.reduce((sum, { leaderless }) => sum + leaderless, 0),
    5,
  );
  assert.ok(tables.every(({ partitions }) => partitions.every(({ accent }) => accent === accentOf(null))));
  assert.deepEqual(
    zones.map(({ state }) => state),
    ["up", "down", "down"],
  );
});

test("the header warns while a node is down, although all partitions are led", () => {
  const { summary } = pictureOf(now(shop.slice(0, 1), ["running", "killed", "running"]));
  const text = "2 of 3 nodes are running; the one internal partition has a leader, and 1 lacks a current copy.";
  assert.deepEqual(summary, { text, severity: "warn" });
});

test("a filter keeps tables by name, and of the others the partitions by index, leader or number", () => {
  const { tables } = pictureOf(now([...shop, partition(5, "Lost", null)]));
  const found = (text: string) =>
    filterTables(tables, text).map(
      ({ name, partitions, isPart }) =>
        `${name}:${partitions.map(({ group }) => group).join()}${isPart ? " in part" : ""}`,
    );
  assert.equal(found("").length, 4);
  assert.deepEqual(found(" order "), ["Orders:1,2,3"]);
  assert.deepEqual(found("bycust"), ["Orders:3 in part"]);
  assert.deepEqual(found("node-2"), ["Orders:2,3 in part"]);
  assert.deepEqual(found("4"), ["Carts:4 in part"]);
  assert.deepEqual(found("none"), ["Lost:5 in part"]);
  assert.deepEqual(found("nothing like it"), []);
});

test("a zone that returns is catching up until it has what was committed at the previous poll", () => {
  const withApplied = (commit: number, ...applied: readonly number[]): PartitionView => ({
    ...partition(1, "Orders", "node-1"),
    commit,
    replicas: applied.map((index, at) => ({ node: `node-${at + 1}`, role: "follower", applied: index }) as ReplicaView),
  });
  const earlier = now([withApplied(100, 100, 100)]).status;
  const pictureWith = (applied: number) => pictureOf(now([withApplied(130, 130, 120, applied)]), earlier);
  assert.deepEqual(
    pictureWith(40).zones.map(({ catchUp }) => catchUp),
    [null, null, { current: 0, replicas: 1, entries: 90 }],
  );
  assert.match(pictureWith(40).summary.text, /1 lacks a current copy\.$/);
  assert.deepEqual([pictureWith(100).zones[2]?.catchUp, pictureWith(100).summary.severity], [null, "good"]);
});

test("a zone that is late with its response is unknown, until a refusal or an outside fault shows that it is down", () => {
  const { status, ...rest } = now(shop, ["running", "unreachable", "running"]);
  const stateWith = (problem: string, outsideFaults: readonly OutsideFault[] = []) => {
    const picture = pictureOf({
      ...rest,
      outsideFaults,
      status: { ...status, nodes: status.nodes.map((node) => ({ ...node, problem })) },
    });
    return zoneState(picture.zones[1]!);
  };
  const fault = {
    id: "1",
    cause: "no-response",
    processes: ["node-2"],
    sentence: "",
    since: 0,
    ended: null,
    hasRestarted: false,
  } as const;
  assert.deepEqual(
    [stateWith("timeout"), stateWith("ECONNREFUSED"), stateWith("timeout", [fault])],
    ["unknown", "down", "down"],
  );
});

test("a process that runs and does not listen yet is starting, for a minute", () => {
  const { status, ...rest } = now(shop, ["silent", "silent", "running"]);
  const isStarting = (at: number, problem: string) => {
    const nodes = status.nodes.map((node) => ({ ...node, problem: node.state === "silent" ? problem : null }));
    const { zones } = pictureOf({ ...rest, status: { ...status, at, nodes } });
    return zones.flatMap(({ members }) => members.map((node) => node.isStarting));
  };
  assert.deepEqual(isStarting(5_000, "ECONNREFUSED"), [true, true, false]);
  assert.deepEqual(isStarting(90_000, "ECONNREFUSED"), [false, false, false]);
  assert.deepEqual(isStarting(5_000, "timeout"), [false, false, false]);
});

test("a process that refuses connections is not called silent", () => {
  const { status, ...rest } = now(shop, ["silent", "killed", "running"]);
  const nodes = status.nodes.map((node) => ({ ...node, problem: node.state === "running" ? null : "ECONNREFUSED" }));
  const statesAt = (at: number) =>
    pictureOf({ ...rest, status: { ...status, at, nodes } }).zones.flatMap(({ members }) => members.map(processState));
  assert.deepEqual(statesAt(90_000), ["refuses", "killed", "running"]);
  assert.equal(statesAt(5_000)[0], "starting");
});

test("a link is cut, impaired or down according to the faults and the processes at its ends", () => {
  const brokenBy = (fault: Fault, processes: readonly string[] = [], states?: readonly NodeState[]) => {
    const faults = [{ id: "1", fault: serializeFault(fault), processes, since: 0, until: null, sentence: "" }];
    return linksOf(pictureOf({ ...now(shop, states), faults }))
      .filter(({ state }) => state !== "up")
      .map(({ ends, state }) => `${ends[0].name}/${ends[1].name} ${state}`);
  };
  assert.deepEqual(brokenBy({ kind: "cut", target: "az-3", from: "node-1" }), ["az-1/az-3 cut"]);
  assert.deepEqual(brokenBy({ kind: "cut", target: "az-3", from: "az-1", oneWay: true }), ["az-1/az-3 impaired"]);
  assert.deepEqual(brokenBy({ kind: "loss", target: "router-1", from: "az-2", percent: 5 }), [
    "the routers/az-2 impaired",
  ]);
  assert.deepEqual(brokenBy({ kind: "cut", target: "leader of Carts" }, ["node-3"]), [
    "the routers/az-3 cut",
    "az-1/az-3 cut",
    "az-2/az-3 cut",
  ]);
  assert.deepEqual(brokenBy({ kind: "kill", target: "az-1" }, ["node-1"], ["killed", "running", "running"]), [
    "the routers/az-1 down",
    "az-1/az-2 down",
    "az-1/az-3 down",
  ]);
});

test("a zone whose nodes are all paused is shown as paused, not as down", () => {
  const picture = pictureOf(now(shop, ["paused", "killed", "running"]));
  assert.deepEqual(
    picture.zones.map((zone) => zoneState(zone)),
    ["paused", "down", "up"],
  );
});

test("the copies that a node lacks while it is down or cut off are no problem beside the diagram", () => {
  const seen = now(shop);
  for (const state of ["down", "cut off"] as const) {
    const partitions = seen.status.partitions.map((each) => ({
      ...each,
      impaired: [{ node: "node-3", state, behind: null }],
    }));
    const problems = missingCopyProblems({ ...seen.status, partitions });
    assert.equal(problems.length, 1);
    assert.deepEqual(pictureOf({ ...seen, status: { ...seen.status, problems } }).problems, []);
  }
});

test("a silent agent is listed as a problem only if the diagram does not show its process as unreachable", () => {
  const seen = now(shop, ["running", "unreachable", "running"]);
  const problems = ["node-1:7300", "node-2:7300"].map(
    (agent) => `The agent at ${agent} does not respond: ECONNREFUSED.`,
  );
  assert.deepEqual(pictureOf({ ...seen, status: { ...seen.status, problems } }).problems, problems.slice(0, 1));
});

test("the rate of requests omits the seconds whose records have not been read", () => {
  const seconds = [7, 7, 2, 0, 0].map((answered, index) => ({ from: index * 1_000, answered, failed: 0 }));
  assert.deepEqual(
    [0, 2_300, 5_000].map((readAt) => rateText(seconds, readAt)),
    ["–", "7", "3.2"],
  );
});
