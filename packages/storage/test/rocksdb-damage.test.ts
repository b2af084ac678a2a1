// Damages the files of a real RocksDB, and lets each kind of call find the damage. The database must fail, and be set
// aside at the next start. Errors of another kind must leave it in place.
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test, type TestContext } from "node:test";
import { classifyFailure } from "../src/classify-failure.ts";
import { databasesSetAside, markIfDamaged, setAsideIfDamaged } from "../src/damage/real-damaged-database.ts";
import type { Engine } from "../src/engine.ts";
import { collect, deleteRange, flush, getMany, put, write } from "./engine-helpers.ts";
import { addFile, compact, everything, FailingDatabase, keys, writeKeys } from "./failing-database.ts";

const [table, manifest, current] = [/\.sst$/, /^MANIFEST-/, /^CURRENT$/];

async function createDatabase(context: TestContext, isEncrypted: boolean): Promise<FailingDatabase> {
  const folder = fs.mkdtempSync(join(tmpdir(), "azimuth-damage-"));
  context.after(() => fs.rmSync(folder, { recursive: true }));
  const database = new FailingDatabase(folder, isEncrypted);
  await database.succeed(addFile);
  return database;
}

function invert(path: string, offsetOf: (bytes: number) => number): void {
  const content = fs.readFileSync(path);
  const offset = Math.floor(offsetOf(content.length));
  content.writeUInt8(content.readUInt8(offset) ^ 0xff, offset);
  fs.writeFileSync(path, content);
}

const invertMiddle = (path: string): void => invert(path, (bytes) => bytes / 2);
const cutInHalf = (path: string): void => fs.truncateSync(path, fs.statSync(path).size >> 1);
const fillWithZeros = (path: string): void => fs.writeFileSync(path, Buffer.alloc(fs.statSync(path).size));

/** Asserts that the error leads to an empty database that works, and returns the clause that says why. */
async function assertSetAside(database: FailingDatabase, error: Error): Promise<string | undefined> {
  const { kind, reason } = classifyFailure(error);
  assert.equal(kind, "damaged", reason);
  markIfDamaged(database.directory, error);
  const clause = setAsideIfDamaged(database.directory);
  assert.notDeepEqual(databasesSetAside(database.directory), []);
  await database.succeed(async (engine) => {
    assert.deepEqual(await collect(engine, everything), []);
    await addFile(engine);
  });
  return clause;
}

/** Adds files until RocksDB starts a compaction, at the fourth. */
async function startCompaction(engine: Engine): Promise<void> {
  for (let files = 1; files < 4; files++) await addFile(engine);
}

/** Repeats a call until it fails, which leaves its promise pending. */
async function repeat(call: () => Promise<unknown>): Promise<void> {
  for (let count = 0; count < 1_000_000; count++) await call();
}

const damageAtOpening: readonly (readonly [what: string, file: RegExp, damage: (path: string) => void])[] = [
  ["a missing table file", table, fs.rmSync],
  ["a truncated table file", table, cutInHalf],
  ["a table file of zeros", table, fillWithZeros],
  ["a changed footer", table, (path) => invert(path, (bytes) => bytes - 1)],
  ["a missing manifest", manifest, fs.rmSync],
  ["a manifest of zeros", manifest, fillWithZeros],
  ["a changed manifest", manifest, (path) => invert(path, () => 0)],
  ["a truncated CURRENT", current, cutInHalf],
  ["a changed CURRENT", current, (path) => invert(path, () => 0)],
];

const readAll = (engine: Engine) =>
  getMany(
    engine,
    keys.map((key) => Buffer.from(key)),
  );

const finders: Readonly<Record<string, (engine: Engine) => Promise<unknown>>> = {
  "a read": readAll,
  "an iterator": (engine) => collect(engine, everything),
  "a reverse iterator": (engine) => collect(engine, { ...everything, reverse: true }),
  "an iterator of a snapshot": async (engine) => {
    const snapshot = engine.snapshot();
    const pairs = collect(snapshot, everything);
    snapshot.close();
    await pairs;
  },
  "a requested compaction": async (engine) => {
    await addFile(engine);
    await compact(engine);
  },
  "a write after a background compaction": async (engine) => {
    await startCompaction(engine);
    await repeat(() => write(engine, put("k", "v")));
  },
  "a flush after a background compaction": async (engine) => {
    await startCompaction(engine);
    await repeat(() => flush(engine));
  },
};

for (const isEncrypted of [false, true]) {
  const mode = isEncrypted ? "with encryption" : "without encryption";

  for (const [what, file, damage] of damageAtOpening) {
    test(`${mode}, opening finds ${what}, and the database is set aside`, async (context) => {
      const database = await createDatabase(context, isEncrypted);
      damage(database.file(file));
      await assertSetAside(database, await database.fail());
    });
  }

  for (const [finder, find] of Object.entries(finders)) {
    test(`${mode}, ${finder} reports a changed block, and the database is set aside`, async (context) => {
      const database = await createDatabase(context, isEncrypted);
      const path = database.file(table);
      invertMiddle(path);
      const clause = await assertSetAside(database, await database.fail(find));
      assert.equal(clause, `RocksDB found damage in its file ${basename(path)}`);
    });

    test(`${mode}, ${finder} reports a file that was truncated while it was open`, async (context) => {
      const database = await createDatabase(context, isEncrypted);
      const error = await database.fail((engine) => {
        cutInHalf(database.file(table));
        return find(engine);
      });
      await assertSetAside(database, error);
    });
  }

  test(`${mode}, a reverse iterator that starts in a changed block fails, and is not empty`, async (context) => {
    const database = await createDatabase(context, isEncrypted);
    invertMiddle(database.file(table));
    const end = Buffer.from(keys[keys.length / 2]!);
    const error = await database.fail((engine) => collect(engine, { ...everything, end, reverse: true }));
    await assertSetAside(database, error);
  });

  test(`${mode}, the compaction of deleted data reports a changed block without a further call`, async (context) => {
    const database = await createDatabase(context, isEncrypted);
    const { clock } = database;
    database.clock = { ...clock, after: (_delayMs, callback) => clock.after(0, callback) };
    const error = await database.fail(async (engine) => {
      await writeKeys(engine, 8000);
      await flush(engine);
      invertMiddle(database.file(table));
      await write(engine, deleteRange(keys[0]!, keys[200]!));
      await new Promise(() => {});
    });
    await assertSetAside(database, error);
  });

  test(`${mode}, a database in use is not set aside`, async (context) => {
    const database = await createDatabase(context, isEncrypted);
    await database.succeed(async () => {
      const error = await database.fail();
      assert.equal(classifyFailure(error).kind, "locked");
      markIfDamaged(database.directory, error);
    });
    assert.equal(setAsideIfDamaged(database.directory), undefined);
  });

  test(`${mode}, a file that the system cannot open is not taken for a damaged one`, async (context) => {
    const database = await createDatabase(context, isEncrypted);
    const path = database.file(table);
    fs.rmSync(path);
    fs.symlinkSync(path, path, "junction");
    const error = await database.fail();
    assert.equal(classifyFailure(error).kind, "unknown", error.message);
    markIfDamaged(database.directory, error);
    assert.equal(setAsideIfDamaged(database.directory), undefined);
  });
}

test("damage that is found while the data is being encrypted sets the database aside", async (context) => {
  const database = await createDatabase(context, false);
  invertMiddle(database.file(table));
  database.isEncrypted = true;
  await assertSetAside(database, await database.fail());
});
