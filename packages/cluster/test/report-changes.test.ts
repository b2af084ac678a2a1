// Tests that a delta report is expanded to the full report, and only from the report on which it is based.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { GroupReport, NodeReport } from "@azimuth/cluster/control/node-report.ts";
import { ReportDeltaDecoder, ReportDeltaEncoder } from "@azimuth/cluster/control/report-changes.ts";

const group = (id: number, applied = 1): GroupReport => ({
  group: id,
  replica: 1,
  role: "leader",
  leader: 1,
  term: 2,
  applied,
  lastIndex: applied,
  initialised: true,
  progress: [{ replica: 2, match: applied, active: true }],
  corrupted: false,
  items: 0,
  bytes: 0,
  voters: [1, 2],
  learners: [],
  joint: false,
});
const report = (sequence: number, ...groups: readonly GroupReport[]): NodeReport => ({
  node: 1,
  incarnation: "disk",
  session: "first",
  sequence,
  groups,
});
const idle = [1, 2, 3, 4, 5, 6, 7].map((id) => group(id));

test("only the changes since the last full report are sent, and the receiver restores the rest", () => {
  const thinner = new ReportDeltaEncoder();
  const first = thinner.thin(report(1, ...idle, group(8)));
  assert.equal(first.groups.length, 8);
  const completer = new ReportDeltaDecoder();
  assert.equal(completer.complete(first), first);
  for (const applied of [5, 6]) {
    const whole = report(applied, ...idle, group(8, applied));
    const sent = thinner.thin(whole);
    assert.deepEqual(sent.groups, [group(8, applied)]);
    assert.deepEqual(completer.complete(sent), whole);
  }
  const quiet = thinner.thin(report(7, ...idle, group(8)));
  assert.deepEqual(quiet.groups, []);
  assert.deepEqual(completer.complete(quiet), report(7, ...idle, group(8)));
});

test("a full report is sent when a replica is added, removed or moved, after many changes, and periodically", () => {
  const isWhole = (...groups: readonly GroupReport[]): boolean => {
    const thinner = new ReportDeltaEncoder();
    thinner.thin(report(1, ...idle));
    return thinner.thin(report(2, ...groups)).since === undefined;
  };
  assert.equal(isWhole(...idle), false);
  assert.equal(isWhole(...idle, group(8)), true);
  assert.equal(isWhole(...idle.slice(1)), true);
  assert.equal(isWhole(...idle.slice(1), group(8)), true);
  assert.equal(isWhole(...idle.slice(3), group(1, 2), group(2, 2), group(3, 2)), true);
  const thinner = new ReportDeltaEncoder();
  const told = Array.from({ length: 43 }, (_, sequence) => thinner.thin(report(sequence, ...idle)));
  assert.deepEqual(
    told.flatMap(({ since, sequence }) => (since === undefined ? [sequence] : [])),
    [0, 21, 42],
  );
});

test("a delta report without its base is unusable", () => {
  const thinner = new ReportDeltaEncoder();
  const first = thinner.thin(report(1, ...idle));
  const changes = thinner.thin(report(2, ...idle));
  for (const other of [
    { ...first, node: 2 },
    { ...first, sequence: 0 },
    { ...first, session: "second" },
  ]) {
    const completer = new ReportDeltaDecoder();
    completer.complete(other);
    assert.equal(completer.complete(changes), undefined);
    completer.complete(first);
    assert.deepEqual(completer.complete(changes), report(2, ...idle));
  }
  thinner.forget();
  assert.equal(thinner.thin(report(3, ...idle)).since, undefined);
});

const many = Array.from({ length: 100 }, (_, id) => group(id));

test("a node with many replicas repeats no full report, and no change forever", () => {
  const thinner = new ReportDeltaEncoder();
  const listedAmong = (from: number, groups: readonly GroupReport[]): number =>
    Array.from({ length: 500 }, (_, at) => thinner.thin(report(from + at, ...groups))).flatMap((sent) => sent.groups)
      .length;
  assert.equal(listedAmong(1, many), many.length);
  assert.equal(listedAmong(501, many.with(7, group(7, 2))), 64);
});

test("the deltas of a node that keeps getting new replicas do not grow with those that it has", () => {
  const [thinner, completer] = [new ReportDeltaEncoder(), new ReportDeltaDecoder()];
  const held = [...many];
  completer.complete(thinner.thin(report(1, ...held)));
  for (let id = held.length; id < 400; id++) {
    held.push(group(id));
    const sent = thinner.thin(report(id, ...held));
    assert.ok(sent.groups.length <= 11, `${sent.groups.length} of ${held.length} replicas were listed`);
    assert.deepEqual(completer.complete(sent), report(id, ...held));
  }
});

test("a delta that adds or removes a replica has a `since` that a receiver of 0.7 cannot match", () => {
  const thinner = new ReportDeltaEncoder();
  thinner.thin(report(1, ...many));
  const { groups, since, turnover } = thinner.thin(report(2, ...many.slice(1), group(100)));
  assert.deepEqual(
    { groups, since, turnover },
    { groups: [group(100)], since: 0, turnover: { since: 1, removed: [0] } },
  );
});

test("whatever changes and whichever reports are lost, a completed report has the sender's replicas", () => {
  const step = fc.record({ id: fc.nat(120), applied: fc.nat(3), isLost: fc.boolean() });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: "max" }), (steps) => {
      const [thinner, completer] = [new ReportDeltaEncoder(), new ReportDeltaDecoder()];
      const held = new Map(many.map((each) => [each.group, each]));
      for (const [at, { id, applied, isLost }] of steps.entries()) {
        if (applied === 0) held.delete(id);
        else held.set(id, group(id, applied));
        const sent = thinner.thin(report(at + 1, ...held.values()));
        if (isLost) continue;
        const received = completer.complete(sent);
        if (received === undefined) thinner.forget();
        else
          assert.deepEqual(
            [received.groups.length, new Map(received.groups.map((each) => [each.group, each]))],
            [held.size, held],
          );
      }
    }),
    { numRuns: 30 },
  );
});
