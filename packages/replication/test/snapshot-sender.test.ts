// Tests the snapshot sender alone, with a fake Raft group that only records its calls.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BackgroundScheduler } from "@azimuth/foundation/background/scheduler.ts";
import { utf8 } from "@azimuth/foundation/bytes.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { emptyConfig } from "@azimuth/raft/membership/configuration.ts";
import type { Message } from "@azimuth/raft/types.ts";
import type { SnapshotReplyMessage } from "@azimuth/rpc/messages.ts";
import type { EngineSnapshot } from "@azimuth/storage/engine.ts";
import { appliedKey, encodeAppliedState } from "@azimuth/storage/keys/applied-key.ts";
import { createMemoryEngine } from "@azimuth/storage/memory-engine.ts";
import type { Group } from "../src/group.ts";
import { replicaIdOf } from "../src/host-api.ts";
import { newCounters, type HostContext } from "../src/host-context.ts";
import { defaultReplicationLimits } from "../src/limits.ts";
import { SnapshotSender } from "../src/snapshot-sender.ts";
import { VirtualClock } from "./virtual-clock.ts";

test("a snapshot requested while one of an earlier incarnation ends is reported as failed, so that it is requested again", () => {
  const clock = new VirtualClock();
  const reports: boolean[] = [];
  const group = {
    id: 7,
    replica: replicaIdOf(0, 1),
    incarnation: 0,
    closed: false,
    leads: true,
    machine: { ranges: () => [] },
    raft: { term: 3, reportSnapshot: (_replica: number, installed: boolean) => void reports.push(installed) },
  };
  const sender = new SnapshotSender({
    node: 1,
    clock,
    awake: clock,
    background: new BackgroundScheduler(clock),
    random: createSeededRandom(1),
    log: silentLogger,
    engine: createMemoryEngine({ clock }),
    limits: defaultReplicationLimits,
    groups: new Map(),
    counters: newCounters(),
    send: () => {},
    touch: () => {},
    wake: () => {},
  } as unknown as HostContext);
  const message = { type: "snapshot", to: replicaIdOf(0, 2), term: 3 } as Message;
  sender.start(group as unknown as Group, message);
  group.incarnation++;
  sender.start(group as unknown as Group, message);
  sender.sweep();
  clock.advance(2 * defaultReplicationLimits.snapshotRetryMs);
  assert.deepEqual(reports, [false]);
});

test("an aborted snapshot leaves nothing open in the engine", () => {
  const clock = new VirtualClock();
  const engine = createMemoryEngine({ clock });
  const [from, to] = [replicaIdOf(0, 1), replicaIdOf(0, 2)];
  const applied = encodeAppliedState({ index: 5, term: 3, config: { ...emptyConfig, voters: [from, to] } });
  engine.write(
    [
      { kind: "put", key: appliedKey(7), value: applied },
      { kind: "put", key: utf8("x"), value: utf8("1") },
    ],
    () => {},
  );
  clock.advance(1);
  let open = 0;
  const opened = <Opened extends { close(): void }>(one: Opened): Opened => {
    open++;
    return { ...one, close: () => void open-- };
  };
  const snapshot = (): EngineSnapshot => {
    const whole = engine.snapshot();
    return opened({ ...whole, iterate: (range) => opened(whole.iterate(range)) });
  };
  const range = { start: utf8("x"), end: utf8("y") };
  const sent: { readonly stream: number; readonly pairs: readonly unknown[] }[] = [];
  const sender = new SnapshotSender({
    node: 1,
    clock,
    awake: clock,
    background: new BackgroundScheduler(clock),
    random: createSeededRandom(1),
    log: silentLogger,
    engine: { ...engine, snapshot },
    limits: { ...defaultReplicationLimits, snapshotWindowChunks: 1 },
    snapshotBytesOf: () => 1,
    groups: new Map(),
    counters: newCounters(),
    send: (_node: number, chunk: (typeof sent)[number]) => sent.push(chunk),
    touch: () => {},
    wake: () => {},
  } as unknown as HostContext);
  const group = {
    id: 7,
    replica: from,
    incarnation: 0,
    leads: true,
    raft: { term: 3, progress: () => [] },
    log: { firstIndex: () => 6 },
    healingByReplica: new Map(),
    machine: { stateIn: (_reader: object, done: (state: object) => void) => done({ ranges: [range], extent: "" }) },
  };
  sender.start(group as unknown as Group, { type: "snapshot", to, term: 3 } as Message);
  clock.advance(1);
  const reply = (status: SnapshotReplyMessage["status"]): void =>
    sender.reply({
      kind: "snapshot-reply",
      group: 7,
      from: to,
      to: from,
      stream: sent[0]!.stream,
      sequence: 0,
      status,
    });
  reply("continue");
  clock.advance(1);
  assert.deepEqual([sent.map(({ pairs }) => pairs.length), open], [[0, 1], 2]);
  reply("refused");
  assert.equal(open, 0);
});

test("a snapshot that is aborted between two reads of its state machine is closed after the last", () => {
  const clock = new VirtualClock();
  const engine = createMemoryEngine({ clock });
  const [from, to] = [replicaIdOf(0, 1), replicaIdOf(0, 2)];
  const applied = encodeAppliedState({ index: 5, term: 3, config: { ...emptyConfig, voters: [from, to] } });
  engine.write([{ kind: "put", key: appliedKey(7), value: applied }], () => {});
  clock.advance(1);
  const snapshot = engine.snapshot();
  const sender = new SnapshotSender({
    node: 1,
    clock,
    awake: clock,
    background: new BackgroundScheduler(clock),
    random: createSeededRandom(1),
    log: silentLogger,
    engine: { snapshot: () => snapshot },
    limits: defaultReplicationLimits,
    counters: newCounters(),
    send: () => assert.fail("a chunk was sent"),
  } as unknown as HostContext);
  const stateIn = (reader: EngineSnapshot, done: (state: object) => void): void => {
    reader.get([utf8("x")], () => reader.get([utf8("y")], () => done({ ranges: [], extent: "" })));
    sender.sweep(2);
  };
  const group = { id: 7, replica: from, incarnation: 0, leads: true, raft: { term: 3 }, machine: { stateIn } };
  sender.start(group as unknown as Group, { type: "snapshot", to, term: 3 } as Message);
  clock.advance(1);
  assert.throws(() => snapshot.get([utf8("x")], () => {}), /closed/);
});
