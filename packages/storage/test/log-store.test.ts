// Tests of the log store without faults: appending, reading back, compaction, snapshots and removed replicas.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ByteWriter, utf8 } from "@azimuth/foundation/bytes.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { ConfigState, Entry } from "@azimuth/raft/types.ts";
import { createLogStore, type LogStoreOptions } from "../src/create-log-store.ts";
import type { AppendFile, Files } from "../src/files.ts";
import { encodeFrame } from "../src/log-format.ts";
import { readEntries } from "../src/log-read.ts";
import type { GroupLog, GroupWrite, LogStore } from "../src/log-store.ts";
import { Tombstones } from "../src/log-tombstones.ts";
import { createSimulatedDisk, type SimulatedDisk } from "../src/simulated-files.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";

const config: ConfigState = {
  voters: [1, 2, 3],
  votersOutgoing: [],
  learners: [4],
  learnersNext: [],
  autoLeave: false,
};

class Subject {
  readonly clock: ManualClock = new ManualClock();
  readonly disk: SimulatedDisk = createSimulatedDisk({ clock: this.clock });
  readonly options: Partial<LogStoreOptions>;
  /** The length of each read from a segment. */
  reads: number[] = [];
  store: LogStore;

  constructor(options: Partial<LogStoreOptions> = {}) {
    this.options = options;
    this.store = this.open();
  }

  open(): LogStore {
    const onFatal = (error: Error): never => {
      throw error;
    };
    const disk = this.disk.open(onFatal);
    const watched = (file: AppendFile): AppendFile =>
      Object.assign(Object.create(file), {
        read: (offset: number, length: number) => (this.reads.push(length), file.read(offset, length)),
      });
    const files: Files = {
      ...disk,
      create: (...what) => watched(disk.create(...what)),
      open: (name) => watched(disk.open(name)),
    };
    this.store = createLogStore({ files, log: silentLogger, onFatal, ...this.options });
    return this.store;
  }

  append(...writes: readonly GroupWrite[]): void {
    let done = false;
    this.store.append(writes, () => (done = true));
    this.clock.runAll();
    assert.ok(done, "the append did not complete");
  }

  group(id: number): GroupLog {
    const group = this.store.group(id);
    assert.ok(group, `there is no group ${id}`);
    return group;
  }

  crash(seed: number): LogStore {
    this.disk.crash(createSeededRandom(seed));
    return this.open();
  }
}

function entry(index: number, term: number, text = `entry ${index} of term ${term}`): Entry {
  return { index, term, kind: index % 7 === 0 ? "config" : "normal", data: utf8(text) };
}

function entries(first: number, last: number, term: number): Entry[] {
  return Array.from({ length: last - first + 1 }, (_, i) => entry(first + i, term));
}

function read(group: GroupLog): readonly Entry[] {
  return group.lastIndex() < group.firstIndex() ? [] : group.entries(group.firstIndex(), group.lastIndex() + 1, 1e9);
}

function describe(group: GroupLog): unknown {
  const { replica, hardState, snapshot, bytes } = group;
  const all = read(group).map(({ index, term, kind, data }) => `${index}/${term} ${kind} ${Buffer.from(data)}`);
  return { replica, hardState, snapshot, bytes, start: group.start(), last: group.lastIndex(), all };
}

test("what was appended is read back, before and after a restart and a crash", () => {
  const subject = new Subject();
  const snapshot = { index: 4, term: 2, config };
  subject.append(
    {
      group: 1,
      create: { replica: 11 },
      snapshot,
      entries: entries(5, 9, 2),
      hardState: { term: 2, vote: 1, commit: 7 },
    },
    { group: 2, create: { replica: 21 } },
  );
  subject.append({ group: 1, entries: entries(10, 11, 3), hardState: { term: 3, vote: 0, commit: 9 } });
  const expected = describe(subject.group(1));
  assert.deepEqual(subject.group(1).hardState, { term: 3, vote: 0, commit: 9 });
  assert.deepEqual(subject.group(1).snapshot, snapshot);
  assert.deepEqual(
    [4, 5, 9, 10, 11, 12].map((index) => subject.group(1).term(index)),
    [2, 2, 2, 3, 3, undefined],
  );
  subject.store.close();
  subject.open();
  assert.deepEqual(describe(subject.group(1)), expected);
  subject.crash(1);
  assert.deepEqual(describe(subject.group(1)), expected);
  assert.deepEqual(
    subject.store.groups().map(({ group }) => group),
    [1, 2],
  );
  assert.deepEqual(subject.store.corrupted, []);
});

test("a new log has lost nothing", () => {
  const subject = new Subject();
  assert.equal(subject.store.lostRecords, undefined);
  assert.equal(subject.open().lostRecords, undefined);
});

test("nothing is seen of an append before its callback", () => {
  const subject = new Subject();
  subject.append({ group: 1, create: { replica: 1 } });
  subject.store.append(
    [
      { group: 1, entries: entries(1, 3, 1) },
      { group: 2, create: { replica: 2 } },
    ],
    () => undefined,
  );
  assert.equal(subject.group(1).lastIndex(), 0);
  assert.equal(subject.store.group(2), undefined);
  assert.throws(() => subject.store.append([], () => undefined), /in flight/);
  subject.clock.runAll();
  assert.equal(subject.group(1).lastIndex(), 3);
});

test("appending at an index removes everything at or above it", () => {
  const subject = new Subject();
  subject.append({ group: 1, create: { replica: 1 }, entries: entries(1, 10, 1) });
  subject.append({ group: 1, entries: entries(6, 7, 2) });
  assert.deepEqual(
    read(subject.group(1)).map(({ index, term }) => [index, term]),
    [
      [1, 1],
      [2, 1],
      [3, 1],
      [4, 1],
      [5, 1],
      [6, 2],
      [7, 2],
    ],
  );
  subject.append({ group: 1, entries: entries(8, 9, 2) }, { group: 1, entries: entries(7, 8, 3) });
  const expected = describe(subject.group(1));
  assert.equal(subject.group(1).lastIndex(), 8);
  assert.equal(subject.group(1).term(7), 3);
  subject.crash(1);
  assert.deepEqual(describe(subject.group(1)), expected);
});

test("entries come at least one at a time and then as many as fit", () => {
  const subject = new Subject();
  const all = Array.from({ length: 5 }, (_, i) => entry(i + 1, 1, "x".repeat(100)));
  subject.append({ group: 1, create: { replica: 1 }, entries: all });
  const indexes = (low: number, high: number, bytes: number): number[] =>
    subject
      .group(1)
      .entries(low, high, bytes)
      .map(({ index }) => index);
  assert.deepEqual(indexes(2, 6, 0), [2]);
  assert.deepEqual(indexes(2, 6, 299), [2, 3]);
  assert.deepEqual(indexes(2, 6, 300), [2, 3, 4]);
  assert.deepEqual(indexes(2, 4, 1000), [2, 3]);
  assert.throws(() => indexes(0, 3, 1), /no entries/);
  assert.throws(() => indexes(3, 7, 1), /no entries/);
});

test("compaction moves the start and keeps the configuration", () => {
  const subject = new Subject();
  subject.append({
    group: 1,
    create: { replica: 1 },
    snapshot: { index: 0, term: 0, config },
    entries: entries(1, 10, 1),
  });
  subject.append({ group: 1, compact: { index: 6, term: 1 } });
  assert.deepEqual(subject.group(1).start(), { index: 6, term: 1 });
  assert.deepEqual(
    [subject.group(1).firstIndex(), subject.group(1).term(6), subject.group(1).term(5)],
    [7, 1, undefined],
  );
  assert.deepEqual(subject.group(1).snapshot?.config, config);
  subject.append({ group: 1, entries: entries(11, 12, 2), compact: { index: 12, term: 2 } });
  assert.equal(subject.group(1).bytes, 0);
  subject.append({ group: 1, compact: { index: 3, term: 1 } });
  const expected = describe(subject.group(1));
  subject.crash(1);
  assert.deepEqual(describe(subject.group(1)), expected);
  assert.throws(() => subject.store.append([{ group: 1, compact: { index: 13, term: 2 } }], () => undefined), /beyond/);
});

test("a snapshot replaces all entries, and a reset keeps only term and vote", () => {
  const subject = new Subject();
  subject.append({
    group: 1,
    create: { replica: 1 },
    entries: entries(1, 10, 1),
    hardState: { term: 4, vote: 2, commit: 8 },
  });
  const snapshot = { index: 50, term: 3, config };
  subject.append({ group: 1, snapshot, entries: entries(51, 52, 4) });
  assert.deepEqual([subject.group(1).firstIndex(), subject.group(1).lastIndex()], [51, 52]);
  subject.append({ group: 1, reset: true });
  assert.deepEqual(subject.group(1).hardState, { term: 4, vote: 2, commit: 0 });
  assert.equal(subject.group(1).snapshot, undefined);
  assert.deepEqual([subject.group(1).firstIndex(), subject.group(1).lastIndex()], [1, 0]);
  subject.append({ group: 1, reset: true, snapshot: { index: 5, term: 3, config }, entries: entries(6, 6, 4) });
  const expected = describe(subject.group(1));
  subject.crash(1);
  assert.deepEqual(describe(subject.group(1)), expected);
});

test("a removed replica is gone, stays known as removed, and may be followed by a new one", () => {
  const subject = new Subject({ segmentBytes: 200 });
  subject.append(
    { group: 1, create: { replica: 11 }, entries: entries(1, 5, 1) },
    { group: 2, create: { replica: 2 } },
  );
  subject.append(
    { group: 1, remove: { replica: 11 } },
    { group: 1, create: { replica: 12 }, entries: entries(1, 1, 9) },
  );
  subject.append({ group: 1, remove: { replica: 12 } });
  assert.throws(
    () => subject.store.append([{ group: 1, create: { replica: 11 } }], () => undefined),
    /must not return/,
  );
  subject.open();
  // Enough rolling that the segments with the removals are deleted.
  for (let i = 1; i <= 40; i++) subject.append({ group: 2, entries: entries(i, i, 1), compact: { index: i, term: 1 } });
  assert.ok(!subject.disk.names().includes("log-000000000001"));
  subject.crash(2);
  assert.equal(subject.store.group(1), undefined);
  assert.deepEqual(
    [11, 12, 13].map((replica) => subject.store.wasRemoved(1, replica)),
    [true, true, false],
  );
  subject.append({ group: 1, create: { replica: 13 } });
  assert.equal(subject.group(1).replica, 13);
});

test("of a long history of removed replicas all are known, and the list stays short", () => {
  const removed = new Tombstones();
  for (let replica = 1; replica <= 1000; replica++) removed.add(7, replica * 4096 + 1);
  for (const replica of [1, 500, 984, 985, 1000]) assert.ok(removed.has(7, replica * 4096 + 1));
  assert.equal(removed.has(7, 1001 * 4096 + 1), false);
  const writer = new ByteWriter();
  removed.write(writer);
  assert.ok(writer.length < 100, `${writer.length} bytes`);
});

test("the replicas of deleted groups stay removed without their tombstones, whichever segments are left", () => {
  const subject = new Subject({ segmentBytes: 200 });
  subject.append({ group: 3, create: { replica: 11 } }, { group: 4, create: { replica: 11 } });
  subject.append({ group: 4, remove: { replica: 11 } });
  assert.throws(() => subject.store.compactTombstones({ below: 5, except: new Set([4]) }), /3 is still in the log/);
  for (let group = 5; group < 300; group++) {
    subject.append({ group, create: { replica: 11 } });
    subject.append({ group, remove: { replica: 11 } });
    if (group % 10 === 0) subject.store.compactTombstones({ below: group + 1, except: new Set([3, 4]) });
    if (group % 7 === 0) subject.crash(group);
    for (let removed = 4; removed <= group; removed++) assert.ok(subject.store.wasRemoved(removed, 11), `${removed}`);
    assert.ok(subject.store.tombstoneCount <= 21, `${subject.store.tombstoneCount} tombstones after group ${group}`);
  }
  // A stale list brings no group back.
  subject.store.compactTombstones({ below: 8, except: new Set([3, 4, 6]) });
  const wasRemoved = (group: number): boolean => subject.store.wasRemoved(group, 12);
  assert.deepEqual([3, 4, 6, 280, 300].map(wasRemoved), [false, false, true, true, false]);
  assert.equal(subject.group(3).replica, 11);
});

test("the log is written byte by byte as earlier versions wrote and read it", () => {
  const subject = new Subject();
  subject.append(
    {
      group: 1,
      create: { replica: 300 },
      snapshot: { index: 5, term: 2, config },
      entries: [entry(6, 3, "a"), entry(7, 3, "b")],
    },
    { group: 2, create: { replica: 9 }, hardState: { term: 4, vote: 9, commit: 0 } },
  );
  subject.append({ group: 1, compact: { index: 6, term: 3 } }, { group: 2, remove: { replica: 9 } });
  const content = Buffer.from(subject.disk.content("log-000000000001") as Uint8Array);
  assert.deepEqual(content.toString("hex").match(/.{1,64}/g), [
    "415a534d000000010000000000000001000000000000000100000001002d5f96",
    "90415a465200000002000000000000000100000000000000010000001f815386",
    "5c00000000000000020000000ab139fe3a2d1731f105ac020000000502050502",
    "030102030001040000000206030001610301016201090409000000000000415a",
    "46520000000200000000000000020000000000000001000000155bd6dfea0000",
    "00000000000200000009d7b027030ae6d18804ac020000000603070502030102",
    "03000104000000020900000000000000",
  ]);
});

test("a snapshot may lie any distance ahead, and the log is opened as fast", () => {
  const subject = new Subject();
  const far = 2 ** 40;
  subject.append({ group: 1, create: { replica: 1 }, entries: entries(1, 10, 1) });
  subject.append({ group: 1, snapshot: { index: far, term: 1, config }, entries: entries(far + 1, far + 2, 1) });
  subject.crash(1);
  assert.deepEqual(
    read(subject.group(1)).map(({ index }) => index),
    [far + 1, far + 2],
  );
});

test("a snapshot may leave out a single entry behind the log's end", () => {
  const subject = new Subject();
  subject.append({ group: 1, create: { replica: 1 }, entries: entries(1, 10, 1) });
  subject.append({ group: 1, snapshot: { index: 11, term: 1, config }, entries: entries(12, 13, 1) });
  const expected = describe(subject.group(1));
  assert.deepEqual([subject.group(1).firstIndex(), subject.group(1).lastIndex()], [12, 13]);
  subject.crash(1);
  assert.deepEqual(describe(subject.group(1)), expected);
});

test("several writes of one append follow each other", () => {
  const subject = new Subject();
  subject.append({ group: 1, create: { replica: 1 }, entries: entries(1, 4, 1) });
  const writes = [
    [5, 7, 1],
    [8, 9, 1],
    [10, 10, 1],
    [9, 11, 2],
  ] as const;
  subject.append(...writes.map(([first, last, term]) => ({ group: 1, entries: entries(first, last, term) })));
  const terms = [1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 2];
  assert.deepEqual(
    read(subject.group(1)).map(({ index, term }) => [index, term]),
    terms.map((term, at) => [at + 1, term]),
  );
});

test("a log that continues behind a gap is damaged", () => {
  const subject = new Subject();
  subject.append({ group: 1, create: { replica: 1 }, entries: entries(1, 2, 1) });
  const section = {
    group: 1,
    replica: 1,
    created: false,
    tombstones: undefined,
    removed: false,
    corrupted: undefined,
    hardState: { term: 1, vote: 0, commit: 0 },
    start: { index: 0, term: 0 },
    snapshot: undefined,
    keptLast: 2,
  };
  const file = subject.disk.open(assert.fail).open(subject.disk.names()[0]!);
  file.appendSynced(encodeFrame(2, [{ section, entries: entries(4, 5, 1) }]).parts, () => {});
  subject.clock.runAll();
  assert.deepEqual(subject.open().corrupted, [{ group: 1, reason: "entry 3 is missing" }]);
});

test("a write of no entries leaves those there are", () => {
  const subject = new Subject();
  subject.append({ group: 1, create: { replica: 1 }, entries: entries(1, 3, 1) });
  subject.append({ group: 1, entries: [], hardState: { term: 1, vote: 1, commit: 2 } });
  assert.equal(read(subject.group(1)).length, 3);
});

test("writes that contradict the log are rejected", () => {
  const subject = new Subject();
  subject.append({ group: 1, create: { replica: 1 }, entries: entries(1, 3, 1), compact: { index: 2, term: 1 } });
  const refused: readonly [GroupWrite, RegExp][] = [
    [{ group: 2, entries: entries(1, 1, 1) }, /no group/],
    [{ group: 1, create: { replica: 2 } }, /exists/],
    [{ group: 1, entries: entries(5, 5, 1) }, /gap/],
    [{ group: 1, entries: entries(2, 2, 1) }, /gap/],
    [{ group: 1, entries: [entry(4, 1), entry(6, 1)] }, /follow each other/],
    [{ group: 1, remove: { replica: 7 } }, /no replica/],
    [{ group: 3, create: { replica: 1 }, remove: { replica: 1 } }, /created and removed/],
  ];
  for (const [write, message] of refused) {
    const fresh = subject.open();
    assert.throws(() => fresh.append([write], () => undefined), message);
  }
  const sameAgain: readonly GroupWrite[] = [
    { group: 1, remove: { replica: 1 } },
    { group: 1, create: { replica: 1 } },
  ];
  const fresh = subject.open();
  assert.throws(() => fresh.append(sameAgain, () => undefined), /must not return/);
});

test("entries beyond the cache are read from their files", () => {
  const subject = new Subject({ cacheBytes: 2000, segmentBytes: 4000 });
  subject.append({ group: 1, create: { replica: 1 } });
  for (let i = 1; i <= 200; i++) subject.append({ group: 1, entries: [entry(i, 1, `${i}-${"y".repeat(100)}`)] });
  for (const low of [1, 50, 199]) {
    const found = subject.group(1).entries(low, 201, 1e9);
    assert.deepEqual(
      found.map(({ data }) => Buffer.from(data).toString().split("-")[0]),
      found.map(({ index }) => `${index}`),
    );
  }
  const offset = Buffer.from(subject.disk.content("log-000000000001") as Uint8Array).indexOf("5-yyy");
  subject.disk.flipByte("log-000000000001", offset + 3);
  assert.throws(() => subject.group(1).entries(1, 100, 1e9), /checksum/);
});

test("entries that are adjacent take one read of up to 256 KB, also at a restart", () => {
  const subject = new Subject({ cacheBytes: 2000 });
  const all = Array.from({ length: 300 }, (_, at) => entry(at + 1, 1, `${at}`.padEnd(at === 7 ? 0 : 1000, "y")));
  subject.append({ group: 1, create: { replica: 1 } });
  for (let at = 0; at < 300; at += 100) subject.append({ group: 1, entries: all.slice(at, at + 100) });
  assert.deepEqual(read(subject.group(1)), all);
  assert.deepEqual(
    subject.reads.map((bytes) => Math.round(bytes / 10_000)),
    [26, 4],
  );
  subject.reads = [];
  subject.crash(1);
  assert.equal(subject.reads.length, 3, "one more reads the whole segment");
  assert.deepEqual(read(subject.group(1)), all);
});

test("a read leaves out what other groups wrote between two entries, and names the entry that is damaged", () => {
  const subject = new Subject({ cacheBytes: 10 });
  subject.append({ group: 1, create: { replica: 1 } }, { group: 2, create: { replica: 2 } });
  for (let i = 1; i <= 3; i++) {
    subject.append(
      { group: 1, entries: entries(2 * i - 1, 2 * i, 1) },
      { group: 2, entries: [entry(i, 1, "x".repeat(300))] },
    );
  }
  assert.deepEqual(read(subject.group(1)), entries(1, 6, 1));
  assert.deepEqual(subject.reads, [37, 37, 37]);
  subject.disk.flipByte(
    "log-000000000001",
    Buffer.from(subject.disk.content("log-000000000001")!).indexOf("entry 4 of"),
  );
  assert.throws(() => subject.group(1).entries(2, 7, 1e9), /entry 4 of group 1 does not match its checksum/);
});

test("entries are read each from its own place, in whatever order and segments they lie", () => {
  const segmentOf = (text: string) => ({
    file: { read: (at: number, length: number) => utf8(text.slice(at, at + length)) },
  });
  const [one, other] = [segmentOf("abcdefgh"), segmentOf("ABCDEFGH")];
  const places = (
    [
      [one, 4, 2],
      [one, 0, 2],
      [other, 2, 0],
      [other, 2, 2],
      [one, 4, 1],
      [one, 6, 5],
    ] as const
  ).map(([segment, offset, length]) => ({ segment, offset, length }));
  const found: string[] = [];
  readEntries(places, (_, data) => found.push(Buffer.from(data).toString()));
  assert.deepEqual(found, ["ef", "ab", "", "CD", "e", "gh"]);
});

test("deleted entries take no cache space from live ones", () => {
  const subject = new Subject({ cacheBytes: 2000 });
  subject.append({ group: 1, create: { replica: 1 } });
  subject.append({ group: 2, create: { replica: 1 }, entries: [entry(1, 1, "0-yyy")] });
  const offsetOf = (text: string): number =>
    Buffer.from(subject.disk.content("log-000000000001") as Uint8Array).indexOf(text);
  for (let i = 1; i <= 50; i++) {
    const compact = i > 10 ? { index: i - 10, term: 1 } : undefined;
    subject.append({ group: 1, entries: [entry(i, 1, `${i}-${"y".repeat(100)}`)], ...(compact && { compact }) });
  }
  for (const i of [0, ...Array.from({ length: 10 }, (_, at) => 41 + at)]) {
    subject.disk.flipByte("log-000000000001", offsetOf(`${i}-yyy`));
  }
  const found = [1, 2].map((group) => read(subject.group(group)).length);
  assert.deepEqual(found, [10, 1], "no file is read, or its damage would be found");
});

test("short entries leave the cache after some dozen appends, though it is not full", () => {
  const subject = new Subject({ cacheBytes: 1 << 20 });
  subject.append({ group: 1, create: { replica: 1 } });
  for (let i = 1; i <= 600; i++) subject.append({ group: 1, entries: [entry(i, 1, `<${i}>`)] });
  const content = Buffer.from(subject.disk.content("log-000000000001") as Uint8Array);
  for (const text of ["<530>", "<560>"]) subject.disk.flipByte("log-000000000001", content.indexOf(text));
  assert.equal(subject.group(1).entries(550, 601, 1e9).length, 51);
  assert.throws(() => subject.group(1).entries(530, 531, 1e9), /checksum/);
});

test("segments are deleted once nothing in them is needed", () => {
  const subject = new Subject({ segmentBytes: 2000 });
  subject.append({ group: 1, create: { replica: 1 } });
  for (let i = 1; i <= 300; i++) {
    const compact = i > 10 ? { index: i - 10, term: 1 } : undefined;
    subject.append({ group: 1, entries: entries(i, i, 1), ...(compact && { compact }) });
    assert.ok(subject.store.stats().segments <= 3);
  }
  assert.equal(subject.disk.names().length, subject.store.stats().segments);
  const expected = describe(subject.group(1));
  subject.crash(3);
  assert.deepEqual(describe(subject.group(1)), expected);
});

test("idle groups do not keep old segments forever", () => {
  const subject = new Subject({ segmentBytes: 4000 });
  const idle = Array.from({ length: 5 }, (_, i): GroupWrite => {
    const snapshot = { index: 100, term: 1, config };
    return { group: 10 + i, create: { replica: 10 + i }, snapshot, entries: entries(101, 110, 2) };
  });
  subject.append({ group: 1, create: { replica: 1 } }, ...idle);
  const expected = idle.map(({ group }) => describe(subject.group(group)));
  for (let i = 1; i <= 1000; i++)
    subject.append({ group: 1, entries: entries(i, i, 1), compact: { index: i, term: 1 } });
  assert.ok(subject.store.stats().bytes < 30_000, `${subject.store.stats().bytes} bytes are in use`);
  assert.ok(!subject.disk.names().includes("log-000000000001"));
  assert.deepEqual(
    idle.map(({ group }) => describe(subject.group(group))),
    expected,
  );
  subject.crash(4);
  assert.deepEqual(
    idle.map(({ group }) => describe(subject.group(group))),
    expected,
  );
});

test("a log takes no more of the disk than twice what is live and a few segments", () => {
  const subject = new Subject({ segmentBytes: 1000 });
  const live = Array.from({ length: 40 }, (_, at) => entry(at + 1, 1, "x".repeat(500)));
  subject.append({ group: 2, create: { replica: 2 }, entries: live }, { group: 1, create: { replica: 1 } });
  let most = 0;
  for (let i = 1; i <= 400; i++) {
    subject.append({ group: 1, entries: [entry(i, 1, "y".repeat(400))], compact: { index: i, term: 1 } });
    most = Math.max(most, subject.store.stats().bytes);
  }
  assert.ok(most > 30_000 && most < 2 * 20_000 + 6 * 1000, `${most} bytes`);
});

test("the log continues after any number of restarts, clean or not", () => {
  const subject = new Subject({ segmentBytes: 500 });
  subject.append({ group: 1, create: { replica: 1 } });
  for (let i = 1; i <= 30; i++) {
    subject.append({ group: 1, entries: entries(i, i, 1) });
    if (i % 3 === 0) subject.store.close();
    if (i % 3 !== 1) subject.crash(i);
    assert.deepEqual(subject.store.corrupted, []);
  }
  assert.equal(read(subject.group(1)).length, 30);
});
