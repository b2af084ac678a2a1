// Tests what `azimuth capacity` prints.
import assert from "node:assert/strict";
import { test } from "node:test";
import { noUsage, type TableOrIndexUsage } from "@azimuth/operator/capacity-report.ts";
import { capacityText } from "../src/capacity/capacity-text.ts";

const quiet: TableOrIndexUsage = {
  table: "Orders",
  since: 0,
  busiestMinute: { readUnits: 1, writeUnits: 20 },
  sinceStart: { ...noUsage(), readUnits: 12.5, writeUnits: 90 },
  lastHour: { ...noUsage(), writeUnits: 90 },
  lastMinute: { readUnits: 0.25, writeUnits: 14.6 },
};

test("a report says what was used, and that nothing was throttled", () => {
  assert.equal(capacityText({ tables: [], keys: [], partitions: [], problems: [] }), "No table has been used yet.\n");
  const text = capacityText({ tables: [quiet], keys: [], partitions: [], problems: [] });
  assert.match(
    text,
    /^TABLE .*\nOrders +0\.3 +15 +0 +90 +12\.5 +90\n\nNothing was throttled, nor would it have been\.\n$/,
  );
});

test("a report says what was throttled, and what would have been", () => {
  const { lastHour } = quiet;
  const tables: readonly TableOrIndexUsage[] = [
    { ...quiet, lastHour: { ...lastHour, over: { TableWriteKeyRangeThroughputExceeded: 512 } } },
    { ...quiet, index: "ByDate", lastHour: { ...lastHour, throttled: { IndexWriteProvisionedThroughputExceeded: 1 } } },
  ];
  const partitions = [
    { partition: 7, table: "Orders", readUnits: 1, writeUnits: 2, refused: 0, readsOver: 3, writesOver: 4 },
  ];
  const keys = [{ table: "Orders", key: '{"Id":{"S":"user-17"}}', requests: 1840, throttled: 512 }];
  assert.deepEqual(
    capacityText({ tables, keys, partitions, problems: ["node-2 is away."] })
      .split("\n")
      .slice(4),
    [
      "Orders would have been throttled 512 times in the last hour: one partition exceeded its limit " +
        "(TableWriteKeyRangeThroughputExceeded).",
      "Orders/ByDate was throttled once in the last hour: the provisioned throughput was exceeded " +
        "(IndexWriteProvisionedThroughputExceeded).",
      "Partition 7 of Orders exceeded its limit 7 times since its start.",
      "node-2 is away.",
      "",
      "TABLE   HOT KEY                 REQUESTS  THROTTLED",
      'Orders  {"Id":{"S":"user-17"}}  1840      512',
      "The keys are counted among the requests that are still in the routers' request logs.",
      "",
    ],
  );
});
