// Tests what a node remembers of the traffic of all partitions.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { HeatHistory, type HeatRange, type Served } from "../src/heat-history.ts";

const whole: HeatRange = { partition: 1, tableId: 5, firstToken: "00", lastToken: "ff", epoch: 1 };
const halves: readonly HeatRange[] = [
  { ...whole, lastToken: "7f", epoch: 2 },
  { ...whole, partition: 2, firstToken: "80", epoch: 2 },
];

function historyBench() {
  const clock = new ManualClock();
  // Advance to the beginning of a minute.
  clock.advance(60_000 - (clock.wallNow() % 60_000));
  const begun = clock.wallNow();
  const history = new HeatHistory(clock);
  history.setRanges([whole]);
  let sequence = 0;
  /** Reports a node's write units so far, and its requests over capacity. */
  const record = (writes: Readonly<Record<number, number>>, tooMany = 0, session = "a"): void => {
    const groups = Object.entries(writes).map(([group, units]) => ({
      group: Number(group),
      served: [0, units, tooMany, 0] satisfies Served,
    }));
    history.record({ node: 1, session, sequence: ++sequence, groups });
  };
  /** Seconds since the beginning, length and units written of each cell, by partition and epoch. */
  const cells = () =>
    Object.fromEntries(
      history
        .of(5)
        .map(({ partition, epoch, cells: all }) => [
          `${partition}/${epoch}`,
          all.map(([from, ms, , written]) => [(from - begun) / 1000, ms / 1000, written]),
        ]),
    );
  return { clock, history, record, cells, restart: () => (sequence = 0) };
}

test("a node's counts for deleted partitions are dropped, and those for existing ones are kept", () => {
  const { history, record, cells } = historyBench();
  record({ 1: 5 });
  for (let partition = 2; partition < 10; partition++) {
    history.setRanges([whole, { ...whole, partition }]);
    record({ [partition]: 7 });
  }
  // Numbers are never reused, but that shows whether the earlier count is still subtracted.
  history.setRanges([whole, { ...whole, partition: 2 }]);
  record({ 1: 6, 2: 10 });
  assert.deepEqual(cells(), { "1/1": [[0, 10, 6]], "2/1": [[0, 10, 10]] });
});

test("what was served is the difference of two reports, in the ten seconds of the later one", () => {
  const { clock, record, cells } = historyBench();
  record({ 1: 5 });
  clock.advance(4000);
  record({ 1: 12 });
  clock.advance(4000);
  record({ 1: 12 });
  clock.advance(4000);
  record({ 1: 20 });
  assert.deepEqual(cells(), {
    "1/1": [
      [0, 10, 12],
      [10, 10, 8],
    ],
  });
});

test("a split ends the old span and begins one for each half, and no traffic is lost", () => {
  const { clock, history, record, cells } = historyBench();
  record({ 1: 5 });
  clock.advance(2000);
  record({ 1: 6, 2: 3 });
  clock.advance(1000);
  history.setRanges(halves);
  record({ 1: 8, 2: 7 });
  assert.deepEqual(cells(), { "1/1": [[0, 10, 6]], "1/2": [[0, 10, 2]], "2/2": [[0, 10, 7]] });
  const [before, parent, child] = history.of(5);
  assert.equal(before?.since, null);
  assert.equal(before?.until, clock.wallNow());
  assert.deepEqual([parent?.since, child?.since, parent?.until], [clock.wallNow(), clock.wallNow(), null]);
});

test("a restarted process counts from zero, and traffic during a long gap in reports is left out", () => {
  const { clock, record, cells, restart } = historyBench();
  record({ 1: 100 });
  clock.advance(60_000);
  record({ 1: 5000 });
  assert.deepEqual(cells(), { "1/1": [[0, 10, 100]] });
  clock.advance(1000);
  record({ 1: 5001 });
  restart();
  clock.advance(60_000);
  record({ 1: 7 }, 0, "b");
  assert.deepEqual(cells(), {
    "1/1": [
      [0, 10, 100],
      [60, 10, 1],
      [120, 10, 7],
    ],
  });
});

test("old steps become minutes, and after three hours they are forgotten", () => {
  const { clock, record, cells } = historyBench();
  for (let count = 1; count <= 12; count++) {
    record({ 1: count });
    clock.advance(5000);
    record({});
    clock.advance(5000);
  }
  assert.equal(cells()["1/1"]?.length, 12);
  clock.advance(15 * 60_000);
  assert.deepEqual(cells()["1/1"], [
    [0, 60, 6],
    [60, 60, 6],
  ]);
  clock.advance(165 * 60_000);
  assert.deepEqual(cells()["1/1"], []);
});

test("the table with the most requests over capacity comes first, and a deleted one is forgotten", () => {
  const { history, record } = historyBench();
  history.setRanges([whole, { ...whole, partition: 9, tableId: 6 }]);
  record({ 1: 50 });
  record({ 1: 50, 9: 2 }, 1);
  record({ 9: 3 }, 4);
  assert.deepEqual(history.used(), [6, 5]);
  history.setRanges([whole]);
  assert.deepEqual(history.used(), [5]);
});
