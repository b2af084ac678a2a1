// Tests which requests count as evidence that a fault was tested, for every fault of the catalog.
import assert from "node:assert/strict";
import { test } from "node:test";
import { catalogEntries } from "@azimuth/faults/catalog.ts";
import type { FaultProperties } from "@azimuth/faults/fault-definition.ts";
import { propertiesOf } from "@azimuth/faults/fault-properties.ts";
import { serializeEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { LoggedFault } from "../src/evidence/logged-fault.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import { countTouched, countUnanswered } from "../src/measure/fault-effects.ts";
import { findStarvedCalls } from "../src/measure/overload.ts";
import { OwnDelay } from "../src/measure/own-delay.ts";
import type { StepFault } from "../src/spec/drill.ts";
import { key, request, start, tables } from "./fixtures.ts";

const requests = {
  put: request(10, "PutItem", { Item: key("a").Key }),
  insert: request(20, "ExecuteStatement", { Statement: "INSERT INTO Things VALUE {'id': 'a'}" }),
  invalid: request(30, "PutItem", {}, { status: 400, error: "ValidationException" }),
  get: request(40, "GetItem", key("a")),
  consistent: request(50, "GetItem", { ...key("a"), ConsistentRead: true }),
  select: request(60, "ExecuteStatement", { Statement: "SELECT * FROM Things" }),
  index: request(70, "Query", { IndexName: "by-owner" }),
  describe: request(80, "DescribeTable", {}),
};
type Name = keyof typeof requests;
const names = Object.keys(requests) as readonly Name[];

/** The requests that test a fault if each is the drill's only one. */
const testedBy: Readonly<Record<FaultProperties["affects"], readonly Name[]>> = {
  all: names,
  reads: ["get", "consistent", "select", "index"],
  writes: ["put", "insert"],
  "eventual-reads": ["get", "select", "index"],
  "global-tables": ["put", "insert", "consistent"],
  "index-reads": [],
  selected: [],
  impaired: [],
};

function logged(spec: object): LoggedFault {
  return { fault: "", spec: spec as StepFault, processes: [], began: start, ended: start + 100, until: start + 100 };
}

function count(spec: object, some: readonly RequestRecord[], ...others: readonly object[]): number {
  const faults = [spec, ...others].map(logged);
  return countTouched(logged(spec), { requests: some, tables, faults, isGlobal: () => true });
}

for (const { name: kind, affects, example } of catalogEntries) {
  test(`only these requests test ${kind} by themselves: ${testedBy[affects].join(", ") || "none"}`, () => {
    const testing = names.filter((name) => count({ kind, ...example }, [requests[name]]) > 0);
    assert.deepEqual(testing, testedBy[affects]);
    assert.equal(count({ kind, ...example }, [request(500, "PutItem", {}), request(600, "GetItem", key("a"))]), 0);
  });
}

test("no request tests a step of an unknown kind, or a fault of a service", () => {
  for (const kind of ["meteor", "terminate", "refuse"]) {
    assert.equal(count({ kind, target: "node-1" }, Object.values(requests)), 0, kind);
  }
  assert.equal(countUnanswered(logged({ kind: "meteor" }), callsOf([requests.put])), 0);
});

test("a read that fails tests neither stale reads nor an index lag", () => {
  const failed = { ...requests.index, status: 500, error: "InternalServerError" };
  for (const fault of [{ kind: "stale-reads" }, { kind: "index-lag", ms: 500 }]) {
    assert.deepEqual([count(fault, [requests.put, requests.index]), count(fault, [requests.put, failed])], [1, 0]);
  }
});

test("a selecting fault counts the requests that got its effect", () => {
  for (const { name: kind, example } of catalogEntries.filter(({ affects }) => affects === "selected")) {
    const selected = request(5, "UpdateItem", key("a"), serializeEffect(String(example["effect"])));
    assert.equal(count({ kind, ...example }, [selected, ...Object.values(requests)]), 1, kind);
  }
});

test("a lag counts the reads that follow a write, and an index lag only those of a global index", () => {
  const { put, invalid, get, index } = requests;
  const ofStatement = request(90, "ExecuteStatement", { Statement: 'SELECT * FROM "Things"."by-owner"' });
  const lag = { kind: "index-lag", ms: 500 };
  assert.equal(count(lag, [put, get, requests.select, index, ofStatement]), 2);
  assert.equal(count(lag, [invalid, index, request(95, "PutItem", {})]), 0);
  assert.equal(count({ kind: "replication-lag", ms: 500 }, [put, get]), 2);
});

test("paused masking is tested only by the requests that another fault affects", () => {
  const both = [requests.put, requests.get];
  const others = [
    { kind: "slow-disk", target: "node-1", ms: 50 },
    { kind: "shift", target: "az-1" },
  ];
  assert.deepEqual(
    others.map((other) => count({ kind: "pause-masking" }, both, other)),
    [1, 0],
  );
});

test("a changed value is tested by a read of its item, however late, and a damaged file by any request", () => {
  const corrupt = { kind: "corrupt", target: "node-1", table: "Things" };
  const later = [request(900, "GetItem", key("b")), request(950, "Scan", {})];
  assert.equal(count({ ...corrupt, key: "b" }, [requests.get, ...later]), 2);
  assert.equal(count({ ...corrupt, table: "Others" }, [requests.get]), 0);
  assert.equal(count({ kind: "corrupt", target: "node-1", part: "log" }, [requests.put]), 1);
});

test("a call without a response tests only the faults that can affect it", () => {
  const calls = callsOf([{ ...requests.get, status: 0 }]);
  const faults = [
    { kind: "kill", target: "az-1" },
    { kind: "slow-disk", target: "az-1", ms: 50 },
    { kind: "endpoint", effect: "silent", table: "Others" },
  ];
  assert.deepEqual(
    faults.map((spec) => countUnanswered(logged(spec), calls)),
    [1, 0, 0],
  );
});

test("a busy machine, and not the loss of one node, explains a slow call long after any outage began", () => {
  const calls = callsOf([request(20_000, "PutItem", {}, { ended: start + 22_000 })]);
  const machine = {
    periods: [{ began: start, ended: start + 40_000 }],
    clause: "",
    note: undefined,
    stalled: new OwnDelay([]),
  };
  const isExcused = (spec: object): boolean =>
    findStarvedCalls(calls, [{ ...logged({ ...spec, target: "node-1" }), ended: start + 40_000 }], machine).length > 0;
  for (const { name: kind } of catalogEntries) if (propertiesOf({ kind }).outage) assert.ok(isExcused({ kind }), kind);
  assert.equal(isExcused({ kind: "delay", ms: 2_000 }), false);
});

test("a fault whose parameters make it do nothing affects no request, with or without a ramp", () => {
  const all = [...Object.values(requests), request(5, "GetItem", key("a"), serializeEffect("late"))];
  for (const { name: kind, example, parameters } of catalogEntries) {
    for (const strength of ["ms", "percent"].filter((name) => parameters[name]?.required)) {
      const fault = { kind, ...example, rampUpMs: 50 };
      assert.ok(count(fault, all) > 0, kind);
      assert.equal(count({ ...fault, [strength]: 0 }, all), 0, kind);
      assert.equal(countUnanswered(logged({ ...fault, [strength]: 0 }), callsOf(all)), 0, kind);
    }
  }
  const late = { kind: "responses", effect: "late", ms: 0 };
  const lost = request(5, "GetItem", key("a"), serializeEffect("lost"));
  assert.deepEqual(
    [count(late, all), count({ ...late, jitterMs: 5 }, all), count({ ...late, effect: "lost" }, [lost])],
    [0, 1, 1],
  );
  assert.equal(count({ kind: "delay", target: "az-1", ms: 0, jitterMs: 5 }, all), all.length);
});
