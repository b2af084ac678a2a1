// Tests what `azimuth cost` computes and prints, against sums done by hand from DynamoDB's prices.
import assert from "node:assert/strict";
import { test } from "node:test";
import { noUsage, type TableOrIndexUsage } from "@azimuth/operator/capacity-report.ts";
import type { PartitionView } from "@azimuth/operator/cluster-status.ts";
import { costReport } from "@azimuth/operator/cost/cost-report.ts";
import { costText } from "../src/cost/cost-text.ts";

const hourMs = 3_600_000;
const now = 100 * hourMs;

/** Ten hours with 4 million reads and 2 million writes, of which 1 million each in the last hour. */
const orders: TableOrIndexUsage = {
  table: "Orders",
  since: now - 9.5 * hourMs,
  sinceStart: { ...noUsage(), readUnits: 4e6, writeUnits: 2e6 },
  lastHour: { ...noUsage(), readUnits: 1e6, writeUnits: 1e6 },
  lastMinute: { readUnits: 0, writeUnits: 0 },
  busiestMinute: { readUnits: 700, writeUnits: 70 },
};
const partitionOf = (table: string, bytes: number): PartitionView => ({ table, bytes, items: 0 }) as PartitionView;

test("costs are those of the requests, or of the capacity for the busiest minute, and of the storage", () => {
  const partitions = [
    partitionOf("Orders", 2 ** 30),
    partitionOf("Orders", 3 * 2 ** 30),
    partitionOf("Other", 2 ** 40),
  ];
  const {
    tables: [cost],
  } = costReport({ tables: [orders], problems: [] }, partitions, now);
  assert.deepEqual(cost?.capacity, { readUnits: 1000, writeUnits: 100 });
  const near = (actual: number | undefined, expected: number): void =>
    assert.ok(Math.abs((actual ?? 0) - expected) < 1e-9, `${actual}, not ${expected}`);
  near(cost.soFar.STANDARD.onDemand, 4 * 0.125 + 2 * 0.625);
  near(cost.soFar.STANDARD.provisioned, 10 * (1000 * 0.00013 + 100 * 0.00065));
  near(cost.soFar.STANDARD_INFREQUENT_ACCESS.onDemand, 4 * 0.155 + 2 * 0.78);
  near(cost.month.STANDARD.storage, 4 * 0.25);
  near(cost.month.STANDARD.onDemand, 730 * 0.75 + 1);
  near(cost.month.STANDARD_INFREQUENT_ACCESS.provisioned, 730 * (1000 * 0.00016 + 100 * 0.00081) + 0.4);
});

test("a table that was first used half an hour ago is extrapolated from that time", () => {
  const young = { ...orders, since: now - hourMs / 2, sinceStart: orders.lastHour };
  const {
    tables: [cost],
  } = costReport({ tables: [young], problems: [] }, [], now);
  assert.equal(cost?.month.STANDARD.onDemand, 2 * 730 * 0.75);
  assert.match(costText(costReport({ tables: [young], problems: [] }, [], now)), /since a table's first request/);
});

test("the text has both tables with their sums, and names the price list", () => {
  const tables = [orders, { ...orders, index: "ByDate", sinceStart: { ...noUsage(), writeUnits: 100 } }];
  const text = costText(costReport({ tables, problems: ["router-2 does not respond."] }, [], now));
  const rows = text.split("\n").map((line) => line.split(/ {2,}/));
  assert.deepEqual(
    [rows[0], rows[3], rows[4], rows[5]],
    [
      ["US dollars on DynamoDB in us-east-1, at the prices of 2026-09-11"],
      ["Orders", "1.75", "1.95", "2.18", "2.41"],
      ["Orders/ByDate", "0.000063", "1.95", "0.000078", "2.41"],
      ["all", "1.75", "3.90", "2.18", "4.82"],
    ],
  );
  assert.match(text, /router-2 does not respond\.\n$/);
  assert.equal(costText({ ...costReport({ tables: [], problems: [] }, [], now) }), "No table has been used yet.\n");
});
