// Tests what a partition meters and throttles.
import assert from "node:assert/strict";
import { test } from "node:test";
import { IndexPressure } from "@azimuth/capacity/index-pressure.ts";
import { partitionCeiling, PartitionMeter } from "@azimuth/capacity/partition-meter.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { WriteCommand } from "@azimuth/operations/operation.ts";
import { unitsOf } from "../src/capacity/consumption.ts";
import { meterBatch, withCharges } from "../src/capacity/index-charges.ts";
import { SharedReads } from "../src/capacity/shared-reads.ts";
import { PartitionBench } from "./partition-bench.ts";

/** A partition that may serve one write unit per second, or three read units. */
function busyBench(enforced: boolean): PartitionBench {
  return new PartitionBench({
    capacity: {
      random: createSeededRandom("admission"),
      ceiling: { readUnits: 3, writeUnits: 1 },
      heatWindowMs: 10_000,
      isEnforced: () => enforced,
    },
  });
}

function put(bench: PartitionBench, id: string, attempt = 0, length = 1) {
  const answer = bench.send(
    "PutItem",
    { Item: { id: { S: id }, v: { S: "x".repeat(length) } } },
    { token: `${id}-${attempt}`, attempt },
  );
  bench.settle();
  bench.apply();
  return answer;
}

test("an enforced partition throttles the excess, with the reason, but never a retry", () => {
  const bench = busyBench(true);
  assert.equal(put(bench, "a").refusal(), undefined);
  const { reply } = put(bench, "b");
  assert.deepEqual(reply?.status === "ok" && reply.outcome.refused?.reasons, [
    { reason: "TableWriteKeyRangeThroughputExceeded", resource: "table/users" },
  ]);
  assert.equal(put(bench, "c", 1).refusal(), undefined);
  bench.now = 2100;
  assert.equal(put(bench, "d").refusal(), undefined);
  const { writesOver, refused } = bench.partition.metered;
  assert.deepEqual({ writesOver, refused }, { writesOver: 2, refused: 1 });
});

test("a partition that only counts admits everything and reports what it would have throttled", () => {
  const bench = busyBench(false);
  for (const id of ["a", "b", "c"]) assert.equal(put(bench, id).refusal(), undefined);
  put(bench, "d", 0, 3000);
  const read = bench.send("GetItem", { Key: { id: { S: "d" } }, ConsistentRead: true });
  bench.settle();
  assert.equal(read.status(), "ok");
  assert.deepEqual(bench.partition.metered, { readUnits: 1, writeUnits: 6, readsOver: 0, writesOver: 3, refused: 0 });
});

/** Puts 100 units in each of 30 requests within one second, into an on-demand table that has one partition. */
function excessOf(enforced: boolean, idOf: (number: number) => string): number {
  const random = createSeededRandom("admission");
  const capacity = { random, ceiling: partitionCeiling, heatWindowMs: 60_000, isEnforced: () => enforced };
  const bench = new PartitionBench({ capacity });
  bench.table = { ...bench.table!, billingMode: "PAY_PER_REQUEST" };
  bench.partition.splitPoint(Infinity);
  for (let number = 0; number < 30; number++, bench.now += 33) {
    bench.send("PutItem", { Item: { id: { S: idOf(number) }, v: { S: "x".repeat(102_000) } } }, { token: `${number}` });
    bench.settle();
    bench.apply();
  }
  return bench.partition.metered.writesOver;
}

test("without enforcement, the excess is counted by the four partitions that DynamoDB gives an on-demand table", () => {
  const spread = (number: number): string => `user-${number}`;
  assert.deepEqual([excessOf(false, spread), excessOf(false, () => "hot"), excessOf(true, spread)], [0, 10, 10]);
});

test("an index partition that stands for four has a buffer for each", () => {
  const pauseOf = (firstBytes: readonly number[]): number => {
    const deps = { clock: new ManualClock(), random: createSeededRandom("index"), heatWindowMs: 60_000 };
    const meter = new PartitionMeter(deps, partitionCeiling);
    meter.divideInto(4);
    const changes = firstBytes.map((byte) => ({
      index: 1,
      ordinal: 0,
      token: "0",
      key: Uint8Array.of(byte, 0),
      value: null,
    }));
    return meterBatch(meter, changes, { units: 12_000, unitsOver: 0, writesOver: 0, refused: 0 });
  };
  assert.deepEqual([pauseOf([0x00, 0x40, 0x80, 0xff]), pauseOf([0x00, 0x10, 0x20, 0x3f])], [0, 2000]);
});

test("a partition is charged for its item and the local indexes, not for the global ones", () => {
  const command = { kind: "write", operation: "PutItem" } as WriteCommand;
  const indexUnits = { local: { near: 3, late: 1 }, global: { byName: 5 } };
  assert.equal(unitsOf(command, { units: 2, indexUnits }), 6);
});

test("the charges for a deleted index are dropped", () => {
  const pressure = new IndexPressure();
  for (const indexId of [8, 9]) {
    pressure.consumed(indexId, 4, false);
    pressure.pause(indexId, 10 * indexId, indexId);
    pressure.exceeded(true);
  }
  pressure.keepOnly([{ indexId: 9 }]);
  assert.deepEqual(pressure.takeCharge(8, 80, 1), { units: 0, unitsOver: 0, writesOver: 0, refused: 0 });
  assert.deepEqual(pressure.takeCharge(9, 90, 1), { units: 4, unitsOver: 0, writesOver: 1, refused: 1 });
});

test("an index's units are divided among its partitions by the size of their changes, and charged once", () => {
  const pressure = new IndexPressure();
  const batch = (partition: number, indexId: number, bytes: number) =>
    [
      partition,
      {
        indexId,
        source: 1,
        changes: [{ index: 1, ordinal: 0, token: "5", key: new Uint8Array(0), value: new Uint8Array(bytes) }],
      },
    ] as const;
  const charges = () =>
    withCharges(pressure, [batch(2, 8, 10), batch(3, 8, 3000), batch(4, 9, 10)]).map(([, { charge }]) => [
      charge?.units,
      charge?.unitsOver,
      charge?.refused,
    ]);
  pressure.consumed(8, 4, false);
  pressure.consumed(9, 1, true);
  pressure.pause(8, 3, 100);
  pressure.pause(9, 4, 50);
  assert.deepEqual(
    [99, 100].map((now) => pressure.fullIndex({ now: () => now })),
    [8, undefined],
  );
  pressure.exceeded(true);
  assert.deepEqual(charges(), [
    [1, 0, 0],
    [3, 0, 1],
    [0, 1, 0],
  ]);
  assert.deepEqual(
    charges(),
    [
      [0, 0, 0],
      [0, 0, 0],
      [0, 0, 0],
    ],
    "a repeated batch or a backfill costs nothing",
  );
});

test("any number of busy replicas serve 4,500 eventually consistent read units per second together", () => {
  for (const length of [1, 2, 3, 5, 7]) {
    const clock = new ManualClock();
    const replicas = Array.from({ length }, () => {
      const meter = new PartitionMeter(
        { clock, random: createSeededRandom("reads"), heatWindowMs: 10_000 },
        partitionCeiling,
      );
      return { meter, reads: new SharedReads(clock, meter) };
    });
    const totals = Array.from({ length: 4 }, () => {
      for (const { meter, reads } of replicas) reads.add(meter.limitOf("eventual-read"));
      clock.advance(1000);
      const rates = replicas.map(({ reads }) => reads.measure()!);
      for (const [node, rate] of rates.entries())
        for (const { reads } of replicas.toSpliced(node, 1)) reads.received(node, rate);
      return Math.round(rates.reduce((sum, rate) => sum + rate));
    });
    assert.deepEqual(totals.slice(1), [4500, 4500, 4500], `${length} replicas`);
  }
});

test("an idle minute without measurements does not lower the rate of the reads after it", () => {
  const clock = new ManualClock();
  const meter = new PartitionMeter(
    { clock, random: createSeededRandom("reads"), heatWindowMs: 10_000 },
    partitionCeiling,
  );
  const reads = new SharedReads(clock, meter);
  clock.advance(60_000);
  reads.add(2000);
  assert.equal(reads.isIdle, false);
  clock.advance(1000);
  assert.deepEqual([reads.measure(), reads.isIdle], [2000, true]);
  reads.received(2, 1000);
  assert.equal(reads.isIdle, false, "another replica's rate must expire");
});

test("a failed condition is charged for the item that is there", () => {
  const bench = busyBench(false);
  put(bench, "a", 0, 4000);
  const answer = bench.send("PutItem", { Item: { id: { S: "a" } }, ConditionExpression: "attribute_not_exists(id)" });
  bench.settle();
  assert.equal(answer.refusal(), "ConditionalCheckFailedException");
  assert.equal(bench.partition.metered.writeUnits, 8);
});

test("a partition that has long been too busy is to be split between its keys, and once it is split no more", () => {
  const bench = busyBench(false);
  for (let second = 0; second < 12; second++) {
    bench.now = second * 1000;
    put(bench, `user-${second % 4}`);
  }
  const at = bench.partition.splitPoint(Infinity) as string;
  assert.match(at, /^[0-9a-f]{16}$/);
  assert.ok(bench.partition.split({ child: 2, at }));
  bench.settle();
  bench.apply();
  assert.ok(bench.partition.descriptor.lastToken < at, "it was split there");
  assert.equal(bench.partition.splitPoint(Infinity), undefined, "what was hot is elsewhere now");
});

test("a table's tags replace the cluster's limits until they are removed, and invalid ones have no effect", () => {
  const bench = busyBench(false);
  const splitsWithin = (seconds: number, tags: Record<string, string>): boolean => {
    bench.table = { ...bench.table!, tags };
    bench.partition.splitPoint(Infinity);
    for (let second = 0; second < seconds; second++, bench.now += 1000) put(bench, `user-${bench.now}`);
    return bench.partition.splitPoint(Infinity) !== undefined;
  };
  assert.equal(splitsWithin(4, { "azimuth:heat-seconds": "3" }), true);
  assert.equal(splitsWithin(4, {}), false);
  assert.equal(splitsWithin(12, { "azimuth:partition-units": "30/10" }), false);
  assert.equal(splitsWithin(12, { "azimuth:partition-units": "30/0", "azimuth:heat-seconds": "never" }), true);
});

test("a table's tag lowers the size at which its partitions split", () => {
  const bench = busyBench(false);
  for (const id of ["a", "b", "c", "d"]) put(bench, id, 0, 300_000);
  const splits = ["2", "1"].map((megabytes) => {
    bench.table = { ...bench.table!, tags: { "azimuth:partition-mb": megabytes } };
    bench.partition.splitPoint(Infinity);
    bench.settle();
    return bench.partition.splitPoint(Infinity) !== undefined;
  });
  assert.deepEqual(splits, [false, true]);
});
