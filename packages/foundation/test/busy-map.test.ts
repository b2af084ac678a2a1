// Tests of the Map for short-lived entries: it behaves like a Map, and deleted entries do not fill the heap.
import assert from "node:assert/strict";
import { test } from "node:test";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { BusyMap } from "@azimuth/foundation/busy-map.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";

test("it has the entries that a Map has, in the same order", () => {
  for (const keys of [2, 30, 500]) {
    const random = createSeededRandom(keys);
    const [busy, plain] = [new BusyMap<number, number>(), new Map<number, number>()];
    for (let step = 0; step < 20_000; step++) {
      const [key, draw] = [random.integer(keys), random.next()];
      for (const map of [busy, plain]) {
        if (draw < 0.0002) map.clear();
        else if (draw < 0.5) map.delete(key);
        else map.set(key, step);
      }
      assert.deepEqual([busy.get(key), busy.size], [plain.get(key), plain.size], `seed ${keys}, step ${step}`);
      if (step % 100 === 0) assert.deepEqual([...busy], [...plain], `seed ${keys}, step ${step}`);
    }
  }
});

test("a loop over it leaves out what is deleted, replaced or added on the way", () => {
  const map = new BusyMap<string, number>();
  for (const key of "abcd") map.set(key, 1);
  const seen = [];
  for (const [key] of map) {
    seen.push(key);
    map.delete("b");
    map.set("c", 2);
    map.set("e", 1);
  }
  assert.deepEqual(seen, ["a", "d"]);
});

test("deleted entries do not reach the old generation of the heap, as those of a Map do", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const oldBytes = () => getHeapSpaceStatistics().find((space) => space.space_name === "old_space")!.space_used_size;
  const growthWith = (map: Map<number, unknown> | BusyMap<number, unknown>) => {
    for (let id = 0; id < 50; id++) map.set(id, [id]);
    collect();
    collect();
    const before = oldBytes();
    for (let id = 50; id < 50_000; id++) {
      map.set(id, [id]);
      map.delete(id - 50);
      if (id % 1000 === 0) collect({ type: "minor" });
    }
    return oldBytes() - before;
  };
  const [busy, plain] = [growthWith(new BusyMap()), growthWith(new Map())];
  assert.ok(busy < plain / 10, `${busy} bytes against ${plain}`);
});
