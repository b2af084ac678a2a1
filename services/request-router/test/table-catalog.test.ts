// Tests the answers about tables that the router does not know: if it cannot ask the control plane, it must
// not say that they do not exist.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ensureSystemTable } from "@azimuth/cluster/client/ensure-table.ts";
import type { ControlClient, ControlResult } from "@azimuth/cluster/control/control-client.ts";
import { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ControlPlan } from "@azimuth/operations/plan.ts";
import type { PipelineDeps } from "../src/pipeline-deps.ts";
import { createTableCatalog, type TableCatalog } from "@azimuth/cluster/client/table-catalog.ts";
import { executeControl } from "../src/table-requests.ts";

const context = { trace: "trace", deadline: 5000 };

function catalogThatHears(answer: ControlResult, asked: unknown[] = []): TableCatalog {
  const controlClient = {
    send: (command: unknown, _options: unknown, done: (answer: ControlResult) => void) => (asked.push(command), done(answer)),
  } as unknown as ControlClient;
  const clock = { now: () => 0 } as unknown as Clock;
  return createTableCatalog({ clock, follower: new MapFollower(), controlClient, refreshMap: (done) => done(), tableWaitMs: 0 });
}

test("a table that nobody could be asked about is not denied", async () => {
  const catalog = catalogThatHears({ status: "unavailable", reason: "nobody leads", mayHaveHappened: false });
  await assert.rejects(catalog.prepare(["users"], context), { type: "InternalServerError" });
});

test("a table that the control plane does not know is denied", async () => {
  const refused = { type: "ResourceNotFoundException", message: "no" };
  const catalog = catalogThatHears({ status: "ok", outcome: { refused } });
  await catalog.prepare(["users"], context);
  assert.equal(catalog.find("users"), undefined);
});

test("a request that names thousands of tables costs the control plane no more than a valid one", async () => {
  const asked: unknown[] = [];
  await catalogThatHears({ status: "ok", outcome: {} }, asked).prepare(Array.from({ length: 20_000 }, (_, at) => `t${at}`), context);
  assert.equal(asked.length, 100);
});

const users: TableDefinition = {
  tableId: 1,
  uuid: "00000000-0000-4000-8000-000000000000",
  name: "users",
  status: "DELETING",
  attributes: [{ name: "id", type: "S" }],
  key: { partition: { name: "id", type: "S" }, sort: undefined },
  billingMode: "PAY_PER_REQUEST",
  throughput: { readUnits: 0, writeUnits: 0 },
  createdAt: 0,
  deletionProtection: false,
  tableClass: "STANDARD",
  tags: {},
};

function followerOf(revision: number, table: TableDefinition, follower = new MapFollower()): MapFollower {
  follower.applyDelta({
    clusterId: "c", revision, since: 0, full: true, nextTable: 9, nextPartition: 1, control: undefined, nodes: [], tables: [table],
    partitions: [], credentials: [], deleted: { nodes: [], tables: [], partitions: [], credentials: [] },
  });
  return follower;
}

test("a table that is being deleted may have been made anew: the control plane is asked, and its map awaited", async () => {
  const follower = followerOf(1, users);
  const anew: TableDefinition = { ...users, tableId: 2, status: "ACTIVE" };
  let asked = 0;
  const controlClient = {
    send: (_command: unknown, _options: unknown, done: (answer: ControlResult) => void) => {
      asked++;
      done({ status: "ok", outcome: { table: anew } });
    },
  } as unknown as ControlClient;
  const clock = { now: () => 0, after: (_delay: number, run: () => void) => run() } as unknown as Clock;
  const refreshMap = (done: () => void): void => {
    followerOf(2, anew, follower);
    done();
  };
  const catalog = createTableCatalog({ clock, follower, controlClient, refreshMap, tableWaitMs: 0 });
  await catalog.prepare(["users"], context);
  assert.equal(asked, 1);
  assert.equal(catalog.find("users")?.tableId, 2);
});

/** A router that has `known` in its map, which stays as it is, while the control plane has `actual`. */
function catalogWithOldMap(known: TableDefinition, actual: TableDefinition) {
  const time = { now: 0 };
  const clock = {
    now: () => time.now,
    after(delay: number, run: () => void) {
      time.now += delay;
      run();
    },
  } as unknown as Clock;
  const controlClient = {
    send: (_command: unknown, _options: unknown, done: (answer: ControlResult) => void) =>
      done({ status: "ok", outcome: { table: actual } }),
  } as unknown as ControlClient;
  const deps = { clock, controlClient, refreshMap: (done: () => void) => done() };
  return { time, deps, catalog: createTableCatalog({ ...deps, follower: followerOf(1, known), tableWaitMs: 0 }) };
}

test("a table whose map does not come is not denied, and one whose index does not come is used without it", async () => {
  const active: TableDefinition = { ...users, status: "ACTIVE" };
  const late = catalogWithOldMap(users, { ...active, tableId: 2 });
  await assert.rejects(late.catalog.prepare(["users"], context), { type: "InternalServerError", message: /did not come in time/ });
  assert.equal(late.time.now, 2000);
  const indexes = [{ name: "ByDate", status: "ACTIVE" }] as unknown as NonNullable<TableDefinition["indexes"]>;
  const other = catalogWithOldMap(active, { ...active, indexes });
  await other.catalog.prepare(["users"], context, "ByDate");
  assert.equal(other.time.now, 2000);
});

test("a table of the cluster's own that does not come up in time is an error", async () => {
  const { time, deps, catalog } = catalogWithOldMap(users, { ...users, name: "$own", status: "CREATING" });
  const wanted = { definition: { ...users, name: "$own" } };
  await assert.rejects(ensureSystemTable({ ...deps, catalog }, wanted, context), { status: 500, message: /\$own is not ready/ });
  assert.equal(time.now, context.deadline);
});

test("whether a change of a table took effect is said to be unknown only if it may have", async () => {
  const tell = async (operation: "DescribeTable" | "DeleteTable", mayHaveHappened: boolean): Promise<string> => {
    const answer: ControlResult = { status: "unavailable", reason: "nobody leads", mayHaveHappened };
    const controlClient: ControlClient = { send: (_command, _options, done) => done(answer) };
    const deps = { parseContext: {}, clock: { now: () => 0 }, controlClient } as unknown as PipelineDeps;
    const plan: ControlPlan = { kind: "control", command: { operation, name: "users" }, reply: () => "" };
    const asked = { trace: "", deadline: 1000, requestToken: new Uint8Array(), firstAttempt: 0 };
    return executeControl(deps, plan, asked).catch((error: Error) => error.message);
  };
  const unknown = /could not be told in time whether this request took effect/;
  assert.match(await tell("DeleteTable", true), unknown);
  for (const answer of [tell("DeleteTable", false), tell("DescribeTable", true)]) assert.doesNotMatch(await answer, unknown);
});
