// Tests that the upload of a first snapshot continues after an interruption, and yields the same objects.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeItems } from "@azimuth/archive/archive-format.ts";
import { createMemoryObjectStore } from "@azimuth/archive/memory-object-store.ts";
import { readWhole, StoreProblem, type ObjectStore } from "@azimuth/archive/object-store.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import { PartitionBench, table } from "./partition-bench.ts";

const ids = Array.from({ length: 70 }, (_, at) => `item-${at}`);
const large = "x".repeat(300_000);

async function follow(bench: PartitionBench): Promise<void> {
  for (let turn = 0; turn < 250; turn++) {
    bench.partition.followTable();
    await new Promise((resolve) => void setImmediate(resolve));
    bench.settle();
    bench.apply();
  }
}

function write(bench: PartitionBench, id: string, value: string | undefined): void {
  if (value === undefined) bench.send("DeleteItem", { Key: { id: { S: id } } });
  else bench.send("PutItem", { Item: { id: { S: id }, value: { S: value } } });
  bench.settle();
  bench.apply();
}

/** Archives `ids`, with a failure at the third piece. Returns the numbers of the pieces in the order of their uploads. */
async function uploadsAfter(interruption: (store: ObjectStore, keys: string[]) => Promise<void>): Promise<number[]> {
  const inner = createMemoryObjectStore();
  const keys: string[] = [];
  let piecesMax = 2;
  const put: ObjectStore["put"] = async (key, content) => {
    const isPiece = /items\/.*\/\d+-/.test(key);
    if (isPiece && keys.length >= piecesMax) throw new StoreProblem("Unavailable", "away");
    if (isPiece) keys.push(key);
    await inner.put(key, content);
  };
  const bench = new PartitionBench({ archive: { store: { ...inner, put }, failed() {}, archived() {} } });
  for (const id of ids) write(bench, id, large);
  bench.table = { ...table, archiving: { number: 1, isOn: true, through: 0 } };
  await follow(bench);
  assert.equal(bench.partition.archived?.from, undefined);

  const random = createSeededRandom(1);
  for (const id of [...ids, ...ids]) write(bench, id, random.chance(0.5) ? undefined : "changed");
  for (const id of ids) write(bench, `later-${id}`, "new");
  await interruption(inner, keys);
  piecesMax = Infinity;
  bench.now += 60_000;
  bench.loseLeadership();
  bench.lead(3);
  await follow(bench);
  assert.notEqual(bench.partition.archived?.from, undefined);

  const found: string[] = [];
  for (const key of new Set(keys)) {
    for (const { value } of decodeItems(key, (await readWhole(inner, key))!)) {
      const item = decodeItem(value);
      found.push(item.get("value")?.value === large ? String(item.get("id")?.value) : "a later version");
    }
  }
  assert.deepEqual(found.sort(), ids.toSorted());
  assert.deepEqual([bench.reads.open, bench.deps.background.jobs()], [0, []]);
  return keys.map((key) => Number(/(\d+)-\w+$/.exec(key)![1]));
}

test("a new leader uploads only the missing pieces, with the items as they were when the period opened", async () => {
  assert.deepEqual(await uploadsAfter(async () => {}), [0, 1, 2]);
});

test("an upload begins again at a missing piece, and from the start if the last piece is damaged", async () => {
  assert.deepEqual(await uploadsAfter((store, [first]) => store.delete(first!)), [0, 1, 0, 1, 2]);
  assert.deepEqual(await uploadsAfter((store, [, last]) => store.put(last!, Buffer.of(1))), [0, 1, 0, 1, 2]);
});
