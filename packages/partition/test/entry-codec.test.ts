// Tests the bytes of a partition's log entries, which older and newer versions must be able to read.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { decodeEntry, encodeEntry, type PartitionEntry } from "../src/entry-codec.ts";

const bytes = (maxLength: number) => fc.uint8Array({ maxLength });
const effect = fc.oneof(
  fc.record({ kind: fc.constant("put" as const), key: bytes(40), value: bytes(200) }),
  fc.record({ kind: fc.constant("delete" as const), key: bytes(40) }),
);
const record = fc.record({
  requestToken: fc.uint8Array({ minLength: 16, maxLength: 16 }),
  token: fc.uint8Array({ minLength: 8, maxLength: 8 }).map((raw) => Buffer.from(raw).toString("hex")),
  outcome: bytes(100),
  isRetry: fc.boolean(),
});
const localDelta = fc.record({
  indexId: fc.nat(),
  items: fc.integer({ min: -1, max: 1 }),
  bytes: fc.integer({ min: -(2 ** 30), max: 2 ** 30 }),
});
const entry = fc.record({
  epoch: fc.nat(),
  generation: fc.nat(),
  expires: fc.boolean(),
  itemCountDelta: fc.integer({ min: -1000, max: 1000 }),
  itemBytesDelta: fc.integer({ min: -(2 ** 30), max: 2 ** 30 }),
  record: fc.option(record, { nil: undefined }),
  localDeltas: fc.option(fc.array(localDelta, { minLength: 1, maxLength: 3 }), { nil: undefined }),
  effects: fc.array(effect, { maxLength: 5 }),
});

/** Buffers and arrays of the same bytes are the same here. */
function plain(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (_, each: unknown) =>
      each instanceof Uint8Array ? Buffer.from(each).toString("hex") : each,
    ),
    (_, each: unknown) =>
      typeof each === "object" && each !== null && "type" in each && each.type === "Buffer"
        ? Buffer.from((each as unknown as { data: number[] }).data).toString("hex")
        : each,
  );
}

test("an entry comes back from its bytes as it was", () => {
  fc.assert(
    fc.property(entry, (original) => {
      const decoded = decodeEntry(encodeEntry(original as PartitionEntry));
      assert.deepEqual(plain(decoded), plain(original));
    }),
  );
});

const text = (characters: string) => Buffer.from(characters);
const empty = { expires: false, itemCountDelta: 0, itemBytesDelta: 0, record: undefined, effects: [] };

/** As commit 27aa73f has written them. */
const written: readonly { readonly what: string; readonly entry: PartitionEntry; readonly hex: string }[] = [
  {
    what: "a retried write with changes of both kinds of indexes",
    entry: {
      epoch: 3,
      generation: 2,
      expires: false,
      itemCountDelta: 1,
      itemBytesDelta: 9,
      record: {
        requestToken: text("sixteen bytes ok"),
        token: "00112233aabbccdd",
        outcome: text("out"),
        isRetry: true,
      },
      indexWork: {
        indexVersion: 1,
        removed: 0,
        built: [8],
        changes: [
          { indexId: 8, token: "8899aabbccddeeff", key: text("new"), value: text("v") },
          { indexId: 8, token: "8899aabbccddeeff", key: text("old"), value: undefined },
        ],
      },
      localDeltas: [{ indexId: 9, items: 1, bytes: 5 }],
      effects: [
        { kind: "put", key: text("key"), value: text("value") },
        { kind: "delete", key: text("gone") },
      ],
    },
    hex:
      "01031b028000000100000100000000097369787465656e206279746573206f6b00112233aabbccdd036f757401000108" +
      "02088899aabbccddeeff01036e65770176088899aabbccddeeff02036f6c640109800000010000010000000005" +
      "0201036b65790576616c75650204676f6e65",
  },
  {
    what: "a split",
    entry: {
      ...empty,
      epoch: 300,
      generation: 0,
      split: {
        child: 12,
        at: "8000000000000000",
        voters: [4097, 4098],
        preparedAt: 77,
        items: 4,
        bytes: 200,
        localIndexes: [{ indexId: 9, items: 4, bytes: 90 }],
      },
      effects: [{ kind: "put", key: text("mark"), value: text("m") }],
    },
    hex: "01ac0220008000000000000100000000000c800000000000000002812082204d04c8010109045a0101046d61726b016d",
  },
  {
    what: "the change of an item that a stream tells of",
    entry: {
      ...empty,
      epoch: 1,
      generation: 2,
      streamWork: { kind: "change", stream: 3, time: 300, existed: true, isExpiry: false, before: text("old") },
      effects: [{ kind: "put", key: text("key"), value: text("new") }],
    },
    hex: "01018001028000000000000100000000000103ac0205036f6c640101036b6579036e6577",
  },
  {
    what: "the end of old records",
    entry: { ...empty, epoch: 1, generation: 5, expires: true },
    hex: "0101040580000000000001000000000000",
  },
];

test("entries have the bytes that they had in the first format, and are read from them", () => {
  for (const { what, entry: original, hex } of written) {
    assert.equal(Buffer.from(encodeEntry(original)).toString("hex"), hex, what);
    assert.deepEqual(plain(decodeEntry(Buffer.from(hex, "hex"))), plain(original), what);
  }
});

/** The same entry with a byte of further flags behind the first one. */
function withExtensions(entry: Uint8Array, extensions: number): Buffer {
  const flagsAt = 2;
  const extended = Buffer.from([...entry.subarray(0, flagsAt + 1), extensions, ...entry.subarray(flagsAt + 1)]);
  extended[flagsAt] = (extended[flagsAt] as number) | 128;
  return extended;
}

test("an entry may have further flags, and one with a flag that is not known is rejected", () => {
  const original = { ...empty, epoch: 1, generation: 2, effects: [{ kind: "delete" as const, key: text("gone") }] };
  const entry = encodeEntry(original);
  assert.deepEqual(plain(decodeEntry(withExtensions(entry, 0))), plain(original));
  assert.throws(() => decodeEntry(withExtensions(entry, 64)), /written by a newer version of Azimuth/);
  const unknown = Buffer.from(entry);
  unknown[2] = 64;
  assert.throws(() => decodeEntry(unknown), /written by a newer version of Azimuth/);
});

test("an entry with bytes left over or of another version is rejected", () => {
  const encoded = encodeEntry({
    epoch: 1,
    generation: 2,
    expires: false,
    itemCountDelta: 0,
    itemBytesDelta: 0,
    record: undefined,
    effects: [],
  });
  assert.throws(() => decodeEntry(Buffer.concat([encoded, Buffer.of(0)])), /left over/);
  const other = Buffer.from(encoded);
  other[0] = 99;
  assert.throws(() => decodeEntry(other), /version/);
});
