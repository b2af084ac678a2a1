// Tests that the routers' periodic work continues after a clock that was ahead has been corrected.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { SystemTable } from "@azimuth/cluster/client/system-table.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { StoredSeries } from "../src/cloudwatch/stored-series.ts";
import { MinuteSeries } from "../src/metrics/minute-series.ts";
import { MinuteClaim } from "../src/minute-claim.ts";
import { SystemTableNodes } from "./system-table-nodes.ts";

async function start() {
  const nodes = new SystemTableNodes();
  const table = new SystemTable(
    { ...nodes.deps(), parseContext: { region: "eu-west-1", accountId: "1" } },
    { name: "$test" },
  );
  await table.make();
  return { clock: nodes.clock, table };
}

test("a task that runs once a minute, such as the evaluation of alarms, resumes", async () => {
  const { table } = await start();
  const claim = new MinuteClaim(table, "task");
  const runs = [];
  for (const minute of [10, 10, 9, 490, 11, 12, 13, 13, 14]) runs.push(await claim.isFirst(minute));
  assert.deepEqual(runs, [true, false, false, true, false, false, true, false, true]);
});

test("a router whose clock is behind does not repeat that task", async () => {
  const { table } = await start();
  const [correct, behind] = [new MinuteClaim(table, "task"), new MinuteClaim(table, "task")];
  for (let minute = 100; minute < 105; minute++) {
    assert.deepEqual([await correct.isFirst(minute), await behind.isFirst(minute - 60)], [true, false]);
  }
});

test("a router's later metrics reach the other routers", async () => {
  const { clock, table } = await start();
  const correct = clock.wallNow.bind(clock);
  const series = new MinuteSeries(clock);
  void new StoredSeries({ clock, table, series, log: silentLogger, router: "router-1" });
  series.start();
  for (const hours of [8, 8, 8, 0, 0, 0]) {
    clock.wallNow = () => correct() + hours * 3_600_000;
    series.tally("ConsumedReadCapacityUnits/Orders//").add(1);
    clock.advance(60_000);
    for (let turn = 0; turn < 20; turn++) await setImmediate();
  }
  const other = new StoredSeries({
    clock,
    table,
    series: new MinuteSeries(clock),
    log: silentLogger,
    router: "router-2",
  });
  const last = series.present - 1;
  assert.deepEqual([...(await other.minutes(last, last)).keys()], [last]);
});
