// Fills the file system of a real RocksDB, and lets each kind of call meet it. The error must name a full disk, the
// database must stay in place, and what was flushed must be there once there is space.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import type RocksDB from "rocksdb-native";
import { classifyFailure } from "../src/classify-failure.ts";
import { markIfDamaged, setAsideIfDamaged } from "../src/damage/real-damaged-database.ts";
import type { Engine } from "../src/engine.ts";
import { loadRocksDb } from "../src/rocksdb-binding.ts";
import { close, collect, flush, get, put, write } from "./engine-helpers.ts";
import { addFile, compact, everything, FailingDatabase, keys, writeKeys } from "./failing-database.ts";
import { mountDisk } from "../../../test/cluster/small-disk.ts";

interface Bench {
  readonly database: FailingDatabase;
  /** Takes all free space except `leftBytes`. */
  fill(leftBytes?: number): void;
  /** Leaves the disk with much free space. */
  free(): void;
}

/** The disk is too small for RocksDB's preallocations, which would hide that it is full. */
async function createBench(context: TestContext, isEncrypted: boolean): Promise<Bench | undefined> {
  const disk = mountDisk(context, "3m");
  if (disk === undefined) return undefined;
  const database = new FailingDatabase(disk, isEncrypted);
  await database.succeed(addFile);
  const filler = join(disk, "filler");
  return {
    database,
    fill(leftBytes = 0) {
      assert.throws(() => fs.appendFileSync(filler, Buffer.alloc(4 << 20)), { code: "ENOSPC" });
      fs.truncateSync(filler, fs.statSync(filler).size - leftBytes);
    },
    free() {
      fs.rmSync(filler);
      assert.equal(spawnSync("mount", ["-o", "remount,size=200m", disk]).status, 0);
    },
  };
}

async function assertWhole(engine: Engine): Promise<void> {
  assert.equal((await collect(engine, everything)).length, keys.length);
  assert.equal(await get(engine, keys[0]!), "v".repeat(200));
}

async function assertFullAndKept({ database, free }: Bench, error: Error): Promise<void> {
  const { kind, reason } = classifyFailure(error);
  assert.equal(kind, "full", reason);
  free();
  markIfDamaged(database.directory, error);
  assert.equal(setAsideIfDamaged(database.directory), undefined);
  await database.succeed(async (engine) => {
    await assertWhole(engine);
    await addFile(engine);
  });
}

const failingCalls: Readonly<Record<string, (engine: Engine, bench: Bench) => Promise<unknown>>> = {
  "a write": async (engine, { fill }) => {
    fill();
    await writeKeys(engine);
  },
  "a flush": async (engine, { fill }) => {
    await writeKeys(engine);
    fill();
    await flush(engine);
  },
  closing: async (engine, { fill }) => {
    await writeKeys(engine);
    fill();
    await close(engine);
  },
};

for (const isEncrypted of [false, true]) {
  const mode = isEncrypted ? "with encryption" : "without encryption";

  test(`${mode}, opening reports a full disk`, async (context) => {
    const bench = await createBench(context, isEncrypted);
    if (bench === undefined) return;
    bench.fill();
    await assertFullAndKept(bench, await bench.database.fail());
  });

  for (const [name, call] of Object.entries(failingCalls)) {
    test(`${mode}, ${name} reports a full disk`, async (context) => {
      const bench = await createBench(context, isEncrypted);
      if (bench === undefined) return;
      await assertFullAndKept(bench, await bench.database.fail((engine) => call(engine, bench)));
    });
  }

  test(`${mode}, reads and iterators work on a full disk`, async (context) => {
    const bench = await createBench(context, isEncrypted);
    await bench?.database.succeed(async (engine) => {
      bench.fill();
      await assertWhole(engine);
    });
  });

  test(`${mode}, requested compactions end without effect until there is space`, async (context) => {
    const bench = await createBench(context, isEncrypted);
    await bench?.database.succeed(async (engine) => {
      await addFile(engine);
      bench.fill(32 << 10);
      for (let count = 0; count < 3; count++) await compact(engine);
      await assertWhole(engine);
      await write(engine, put(keys[1]!, "new"));
      const oldest = bench.database.file(/\.sst$/);
      bench.free();
      await compact(engine);
      await close(engine);
      assert.ok(!fs.existsSync(oldest));
    });
  });

  test(`${mode}, a background compaction without space is not taken for damage`, async (context) => {
    const bench = await createBench(context, isEncrypted);
    if (bench === undefined) return;
    const ready = context.mock.method((await loadRocksDb()).default.prototype, "ready");
    const error = await bench.database.fail(async (engine) => {
      await addFile(engine);
      await addFile(engine);
      await write(engine, put(keys[1]!, "new"));
      // The fourth file fits, and the output of the compaction that it starts does not.
      bench.fill(32 << 10);
      await flush(engine);
      const native = ready.mock.calls.at(-1)!.this as RocksDB;
      while ((await native.getProperty("rocksdb.background-errors")) === "0") await assertWhole(engine);
      await compact(engine);
      await assertWhole(engine);
      await addFile(engine);
    });
    await assertFullAndKept(bench, error);
  });
}
