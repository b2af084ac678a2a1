// Tests that a long range read keeps its view of the data, but not RocksDB's obsolete files.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@azimuth/foundation/bytes.ts";
import { asTexts, drain, flush, next, put, write } from "./engine-helpers.ts";
import { openBench } from "./rocksdb-bench.ts";

const range = { start: utf8("a"), end: utf8("z") };
/** Every second key is the direct successor of the one before. */
const keys = Array.from({ length: 100 }, (_, at) => [`k${100 + at}`, `k${100 + at}\0`]).flat();

for (const isEncrypted of [false, true])
  for (const reverse of [false, true])
    for (const isStalled of [false, true]) {
      const kind = `${isStalled ? "stalled" : "busy"} ${reverse ? "reverse" : "forward"} read${isEncrypted ? " with encryption" : ""}`;
      test(`a ${kind} releases obsolete files, and returns each pair of its snapshot once`, async (context) => {
        const { engine, files, fireTimers, settle } = await openBench(context, { isEncrypted });
        await write(engine, ...keys.map((key) => put(key, "old")));
        await flush(engine);
        const [obsolete = ""] = files();
        const snapshot = engine.snapshot();
        const iterator = snapshot.iterate({ ...range, reverse });
        const seen = [...asTexts(await next(iterator, 1))];
        snapshot.close();
        await write(engine, ...keys.flatMap((key) => [put(key, "new"), put(`${key}+`, "new")]));
        await new Promise<void>((done) => engine.compact(range.start, range.end, done));
        assert.ok(files().includes(obsolete));
        for (let chunks = isStalled ? 0 : 9; chunks > 0; chunks--) {
          const chunk = next(iterator, 20);
          fireTimers();
          seen.push(...asTexts(await chunk));
        }
        await settle();
        assert.ok(!files().includes(obsolete));
        seen.push(...asTexts(await drain(iterator)));
        assert.deepEqual(
          reverse ? seen.toReversed() : seen,
          keys.map((key) => `${key}=old`),
        );
      });
    }

test("a first chunk is large only if the caller knows the size of the pairs and expects many", async (context) => {
  const { engine } = await openBench(context);
  await write(engine, ...keys.map((key) => put(key, "old")));
  const counts: number[] = [];
  for (const [pairBytes, expectedPairs] of [
    [10, 32],
    [0, 128],
    [10, 128],
    [1024, 128],
  ] as const) {
    const iterator = engine.iterate({ ...range, pairBytes, expectedPairs });
    counts.push((await next(iterator, 4096)).length);
    iterator.close();
  }
  assert.deepEqual(counts, [32, 32, 128, 4]);
});
