// Tests the archive of an encrypted cluster in a bucket that it shares with others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { encryptStore } from "../src/encrypted-store.ts";
import { createMemoryObjectStore } from "../src/memory-object-store.ts";
import { readWhole } from "../src/object-store.ts";
import { withOwners } from "../src/owners.ts";

test("only the cluster's own objects are converted, once, and they open only with its key", async () => {
  const random = createSeededRandom("archive");
  const key = random.bytes(32);
  const objectOf = (table: number): string => `0000000${table}-0000-4000-8000-000000000000/0000000002/items/1`;
  const [old, recent, foreign] = [objectOf(1), objectOf(2), objectOf(3)];
  const bucket = createMemoryObjectStore();
  const store = encryptStore(bucket, { keyOf: () => key, isComplete: () => false, random });
  await withOwners(bucket, () => "ours").put(old, utf8("item"));
  await withOwners(store, () => "ours").put(recent, utf8("item"));
  await withOwners(bucket, () => "theirs").put(foreign, utf8("item"));
  const photo = "00000004-0000-4000-8000-000000000000/photo.jpg";
  for (const name of ["exports/file", photo]) await bucket.put(name, utf8("item"));
  assert.deepEqual([await store.encryptArchive("ours"), await store.encryptArchive("ours")], [1, 0]);
  for (const name of [old, recent, foreign, "exports/file", photo]) {
    assert.equal(fromUtf8((await readWhole(store, name))!), "item");
    assert.equal(Buffer.from((await readWhole(bucket, name))!).includes("item"), name !== old && name !== recent, name);
  }
  const withKey = (other?: Uint8Array) => encryptStore(bucket, { keyOf: () => other, isComplete: () => false, random });
  await assert.rejects(withKey(undefined).get(old), /--key-file is missing/);
  await assert.rejects(withKey(random.bytes(32)).get(old), /another key/);
});

test("once the conversion is complete, no unsealed object of a table is read or written", async () => {
  const random = createSeededRandom("complete");
  const [key, bucket, name] = [
    random.bytes(32),
    createMemoryObjectStore(),
    "00000001-0000-4000-8000-000000000000/0000000002/items/1",
  ];
  let isComplete = false;
  const store = encryptStore(bucket, { keyOf: () => key, isComplete: () => isComplete, random });
  await withOwners(bucket, () => "ours").put(name, utf8("item"));
  assert.equal(fromUtf8((await readWhole(store, name))!), "item");
  isComplete = true;
  await assert.rejects(store.get(name), { code: "AccessDenied", message: /is not encrypted/ });
  assert.equal(fromUtf8((await readWhole(store, `owners/${name.split("/")[0]}`))!), "ours");
  const keyless = encryptStore(bucket, { keyOf: () => undefined, isComplete: () => true, random });
  await assert.rejects(keyless.put(name, utf8("item")), /--key-file is missing/);
});
