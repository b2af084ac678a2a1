// Tests that a router meters the capacity that tables consume, and throttles the excess.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ControlClient } from "@azimuth/cluster/control/control-client.ts";
import type { DispatchContext, Dispatcher, DispatchResult } from "@azimuth/cluster/delivery/dispatch.ts";
import { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Outcome, WriteCommand } from "@azimuth/operations/operation.ts";
import { TableAdmission } from "../src/capacity/table-admission.ts";
import { deletedKept, TableUsage } from "../src/capacity/table-usage.ts";

const index = { indexId: 8, name: "ByDate", kind: "global", throughput: { readUnits: 10, writeUnits: 2 } };
const orders = {
  tableId: 7,
  name: "Orders",
  billingMode: "PROVISIONED",
  throughput: { readUnits: 10, writeUnits: 10 },
  tags: {},
  indexes: [index],
} as unknown as TableDefinition;

/** `responds` says whether the control plane responds. */
function admissionBench(table: TableDefinition, outcome: Outcome, responds = true) {
  const clock = new ManualClock();
  const follower = new MapFollower();
  follower.applyDelta({
    clusterId: "c",
    since: 0,
    revision: 1,
    full: true,
    nextTable: 9,
    nextPartition: 8,
    control: undefined as never,
    nodes: [],
    tables: [table],
    partitions: [],
    credentials: [],
    deleted: { nodes: [], tables: [], partitions: [], credentials: [] },
  });
  const drawn: unknown[] = [];
  const controlClient: ControlClient = {
    send(command, _options, done) {
      drawn.push(command);
      if (responds) done({ status: "ok", outcome: { grants: [0, 0, 0] } });
    },
  };
  const admission = new TableAdmission({ clock, follower, controlClient, router: "router-1", enforcement: "enforce" });
  const ok: DispatchResult = { kind: "ok", outcome, answeredBy: undefined, lastToken: "ffffffffffffffff" };
  const inner: Dispatcher = { write: (_command, _context, done) => done(ok), read: (_c, _t, _x, done) => done(ok) };
  const write = (firstAttempt = 0): Outcome["refused"] => {
    const results: DispatchResult[] = [];
    const command = {
      kind: "write",
      operation: "PutItem",
      tableId: 7,
      position: { token: "5", key: new Uint8Array(0) },
    };
    const context = { firstAttempt } as DispatchContext;
    admission.before(inner).write(command as WriteCommand, context, (result) => results.push(result));
    return results[0]?.kind === "ok" ? results[0].outcome.refused : undefined;
  };
  return { clock, admission, write, drawn };
}

test("a router admits half a second of a table's capacity, then asks for more at once, and throttles the excess", () => {
  const { clock, admission, write, drawn } = admissionBench({ ...orders, indexes: [] }, { units: 2 });
  admission.start();
  clock.advance(1000);
  assert.deepEqual(drawn, [], "nobody asked for anything");
  for (let count = 0; count < 3; count++) assert.equal(write(), undefined);
  assert.equal(write()?.type, "ProvisionedThroughputExceededException");
  assert.equal(write(1), undefined, "a retry may have been applied before");
  clock.advance(500);
  assert.deepEqual(drawn, [
    {
      operation: "DrawCapacity",
      router: "router-1",
      draws: [{ tableId: 7, owner: 7, direction: "write", left: -6, used: 6, wanted: 6, isFirst: true }],
    },
    {
      operation: "DrawCapacity",
      router: "router-1",
      draws: [{ tableId: 7, owner: 7, direction: "write", left: 0, used: 2, wanted: 4 }],
    },
  ]);
  const [usage] = admission.usage();
  assert.deepEqual(usage?.sinceStart, {
    readUnits: 0,
    writeUnits: 8,
    throttled: { TableWriteProvisionedThroughputExceeded: 1 },
    over: { TableWriteProvisionedThroughputExceeded: 1 },
  });
  admission.stop();
});

test("a router asks for more capacity only after the control plane has responded", () => {
  for (const [responds, count] of [
    [true, 2],
    [false, 1],
  ] as const) {
    const { clock, admission, write, drawn } = admissionBench({ ...orders, indexes: [] }, { units: 1 }, responds);
    admission.start();
    for (let round = 0; round < 2; round++) {
      write();
      clock.advance(500);
    }
    assert.equal(drawn.length, count);
  }
});

test("an index that is out of write capacity throttles its table, and the reason names it", () => {
  const { admission, write } = admissionBench(orders, { units: 1, indexUnits: { local: {}, global: { ByDate: 1 } } });
  assert.equal(write(), undefined);
  const refused = write();
  assert.deepEqual(refused?.reasons, [
    { reason: "IndexWriteProvisionedThroughputExceeded", resource: "table/Orders/index/ByDate" },
  ]);
  assert.match(refused?.message ?? "", /global secondary indexes/);
  assert.deepEqual(
    admission.usage().map(({ table, index: name, sinceStart }) => [table, name, sinceStart.writeUnits]),
    [
      ["Orders", undefined, 1],
      ["Orders", "ByDate", 1],
    ],
  );
});

test("a table whose capacity is only metered is never throttled", () => {
  const counted = { ...orders, indexes: [], tags: { "azimuth:capacity": "count" } };
  const { admission, write } = admissionBench(counted, { units: 5 });
  for (let count = 0; count < 4; count++) assert.equal(write(), undefined);
  assert.deepEqual(admission.usage()[0]?.lastHour.over, { TableWriteProvisionedThroughputExceeded: 3 });
});

test("a command that a partition throttles is counted as throttled and consumes nothing", () => {
  const reasons = [{ reason: "IndexWriteKeyRangeThroughputExceeded", resource: "table/Orders/index/ByDate" }];
  const refused = { type: "ThrottlingException", message: "too much", reasons };
  const { admission, write } = admissionBench(orders, { refused, units: 5 });
  assert.deepEqual(write(), refused);
  const [usage, ...others] = admission.usage();
  assert.deepEqual([usage?.index, others], ["ByDate", []]);
  assert.deepEqual(usage?.sinceStart, {
    readUnits: 0,
    writeUnits: 0,
    throttled: { IndexWriteKeyRangeThroughputExceeded: 1 },
    over: {},
  });
});

test("an index that is no longer in the router's map consumes nothing", () => {
  const { admission, write } = admissionBench(orders, {
    units: 1,
    indexUnits: { local: {}, global: { Gone: 1, ByDate: 1 } },
  });
  write();
  assert.deepEqual(
    admission.usage().map(({ index: name }) => name),
    [undefined, "ByDate"],
  );
});

test("only the newest deleted tables and indexes keep their usage", () => {
  const usage = new TableUsage(new ManualClock());
  usage.consumed("Orders", undefined, "write", 1);
  for (let number = 0; number < 3 * deletedKept; number++) {
    usage.consumed(`table-${number}`, undefined, "write", 1);
    usage.consumed("Orders", `index-${number}`, "write", 1);
    usage.maybeDropDeleted((table, index) => table === "Orders" && index === undefined);
  }
  const names = usage.all(() => true).map(({ table, index }) => index ?? table);
  assert.equal(names.length, deletedKept + 1);
  assert.ok(names.includes("Orders") && names.includes(`index-${3 * deletedKept - 1}`));
});

test("a table's usage is kept per minute for an hour, and in total until the table is deleted", () => {
  const clock = new ManualClock();
  const usage = new TableUsage(clock);
  const seen = () =>
    usage
      .all(() => true)
      .map(({ sinceStart, lastHour, lastMinute }) => [
        sinceStart.writeUnits,
        lastHour.writeUnits,
        lastMinute.writeUnits,
      ]);
  clock.advance(60_000 - (clock.wallNow() % 60_000));
  usage.consumed("Orders", undefined, "write", 60);
  assert.deepEqual(seen(), [[60, 60, 1]]);
  clock.advance(75_000);
  assert.deepEqual(seen(), [[60, 60, 0.75]]);
  clock.advance(45_000);
  clock.advance(57 * 60_000);
  assert.deepEqual(seen(), [[60, 60, 0]]);
  clock.advance(60_000);
  assert.deepEqual(seen(), [[60, 0, 0]]);
  assert.deepEqual(
    usage.all(() => false),
    [],
  );
  assert.deepEqual(seen(), []);
  for (const name of ["b", "c", "a"]) usage.consumed(name, undefined, "read", 1);
  assert.deepEqual(
    usage.all(() => true).map(({ table }) => table),
    ["a", "b", "c"],
  );
});
