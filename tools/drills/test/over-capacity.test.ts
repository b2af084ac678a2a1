// Tests that a verdict reports the capacity that its own load exceeded, whichever processes restart meanwhile.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CapacityReport } from "@azimuth/operator/capacity-report.ts";
import { findOverCapacity } from "../src/evidence/over-capacity.ts";
import { partitionReport, provisioned, readingOf, tableReport } from "./capacity-readings.ts";

const excessOf = (...readings: readonly Record<string, CapacityReport>[]) => findOverCapacity(readings.map(readingOf));
const countOf = (...readings: readonly Record<string, CapacityReport>[]) => excessOf(...readings)[0]?.count;

test("only the excess during the drill counts, summed over the routers", () => {
  const before = { a: tableReport(70), b: tableReport(5) };
  assert.deepEqual(excessOf(before, before), []);
  assert.deepEqual(excessOf(before, { a: tableReport(80), b: tableReport(7) }), [
    { table: "Things", reason: provisioned, count: 12 },
  ]);
});

test("a process that restarts, or that does not respond at first, adds nothing from before the drill", () => {
  assert.equal(countOf({ a: tableReport(70) }, { a: tableReport(80) }, { a: tableReport(3) }), 13);
  assert.equal(countOf({ a: tableReport(70) }, {}, { a: tableReport(72) }), 2);
  assert.equal(countOf({}, { a: tableReport(70) }, { a: tableReport(71) }), 1);
});

test("a partition's excess counts for its table or index", () => {
  const at = (readsOver: number) => ({ node: partitionReport({ table: "Things/ByDate", readsOver }) });
  assert.deepEqual(excessOf(at(1), at(5)), [
    { table: "Things", index: "ByDate", reason: "IndexReadKeyRangeThroughputExceeded", count: 4 },
  ]);
});

test("a table whose limits were enforced is not reported", () => {
  assert.deepEqual(excessOf({ a: tableReport(0) }, { a: tableReport(2, 90) }), []);
  assert.deepEqual(excessOf({ a: partitionReport({}) }, { a: partitionReport({ writesOver: 9, refused: 8 }) }), []);
});
