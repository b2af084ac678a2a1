// Tests when the space of deleted items is reclaimed on a disk that is nearly full.
import assert from "node:assert/strict";
import { test } from "node:test";
import { firstToken, lastToken } from "@azimuth/placement/token.ts";
import type { Partition } from "@azimuth/partition/partition.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import { partitionRange } from "@azimuth/storage/keys/item-key.ts";
import type { DiskStatus, SpaceLevel } from "../src/disk-guard.ts";
import { createReclaimer } from "../src/reclaimer.ts";

/** A node with partitions of these bytes, each of a table with the partition's number. */
function nodeWith(bytesByPartition: Record<number, number>) {
  const compacted: number[] = [];
  const underWay: (() => void)[] = [];
  const engine = {
    compact(start: Uint8Array, _end: Uint8Array, done: () => void) {
      const isStart = (id: string): boolean =>
        Buffer.compare(partitionRange(Number(id), firstToken, lastToken).start, start) === 0;
      compacted.push(...["1", "2"].filter(isStart).map(Number));
      underWay.push(done);
    },
  } as unknown as Engine;
  const partitions = (): Partition[] => Object.entries(bytesByPartition).map(([id, bytes]) => ({
    descriptor: { partition: Number(id), tableId: Number(id), firstToken, lastToken, epoch: 1 }, statistics: { bytes },
  }) as unknown as Partition);
  const looked = createReclaimer(engine, partitions);
  const look = (room: SpaceLevel, times = 1): void => {
    const status: DiskStatus = { room, freeBytes: 1000, totalBytes: 10_000, reserveBytes: 1000 };
    for (let each = 0; each < times; each++) looked(status);
  };
  return { bytesByPartition, compacted, look, finish: () => underWay.shift()?.() };
}

test("a partition that has lost much is compacted while room is short, once, and one after the other", () => {
  const { bytesByPartition, compacted, look, finish } = nodeWith({ 1: 900, 2: 900 });
  look("enough");
  Object.assign(bytesByPartition, { 1: 400, 2: 300 });
  look("enough", 3);
  assert.deepEqual(compacted, []);
  look("short", 3);
  assert.deepEqual(compacted, [1]);
  finish();
  look("short", 3);
  finish();
  look("short", 3);
  assert.deepEqual(compacted, [1, 2]);
});

test("nothing is compacted that has lost little, or of which more is left than there is room for", () => {
  const { bytesByPartition, compacted, look } = nodeWith({ 1: 400, 2: 5000 });
  look("enough");
  Object.assign(bytesByPartition, { 1: 390, 2: 2000 });
  look("spent", 10);
  assert.deepEqual(compacted, []);
});

test("what a deleted table held is compacted whatever that was, a little later", () => {
  const { bytesByPartition, compacted, look } = nodeWith({ 1: 5000, 2: 10 });
  look("short");
  delete bytesByPartition[1];
  look("short");
  assert.deepEqual(compacted, []);
  look("short", 10);
  assert.deepEqual(compacted, [1]);
});
