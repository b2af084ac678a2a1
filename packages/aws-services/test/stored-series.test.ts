// Tests that the metrics from before the first CloudWatch request survive the restarts of routers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { encryptStore } from "@azimuth/archive/encrypted-store.ts";
import { createMemoryObjectStore } from "@azimuth/archive/memory-object-store.ts";
import { readWhole, StoreProblem, type ObjectStore } from "@azimuth/archive/object-store.ts";
import { utf8 } from "@azimuth/foundation/bytes.ts";
import { silentLogger as log } from "@azimuth/foundation/logger.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { ArchivedMinutes, objectsMax } from "../src/cloudwatch/archived-minutes.ts";
import { getMetricData } from "../src/cloudwatch/metric-data.ts";
import { MetricsTable } from "../src/cloudwatch/metrics-table.ts";
import { StoredSeries } from "../src/cloudwatch/stored-series.ts";
import { MinuteSeries } from "../src/metrics/minute-series.ts";
import { SystemTableNodes } from "./system-table-nodes.ts";

const reads = "ConsumedReadCapacityUnits/Orders//";

function clusterWith(store: ObjectStore | undefined, id = "one") {
  const nodes = new SystemTableNodes();
  const { clock } = nodes;
  const table = new MetricsTable(nodes.deps());
  const startRouter = (router = "router-1") => {
    clock.advance(1);
    const series = new MinuteSeries(clock);
    const archived = store && new ArchivedMinutes({ store, log, clusterId: () => id });
    const stored = new StoredSeries({ clock, table, series, log, router, archived, keepsMetrics: true });
    series.start();
    return {
      count: (units: number, name = reads) => series.tally(name).add(units),
      crash: () => series.stop(),
      stop: async () => (await stored.storeAll(), series.stop()),
      /** Returns the status of a query for the minutes from `first` to `last` before the current one. */
      async status(first: number, last = 0) {
        const Metric = { Namespace: "AWS/DynamoDB", MetricName: "ConsumedReadCapacityUnits" };
        const response = await getMetricData(stored, {
          MetricDataQueries: [{ Id: "m1", MetricStat: { Metric, Stat: "Sum", Period: 60 } }],
          StartTime: (series.present - first) * 60,
          EndTime: (series.present - last + 1) * 60,
        });
        return (response as { MetricDataResults: Record<string, unknown>[] }).MetricDataResults[0]!;
      },
      async total() {
        const minutes = await stored.minutes(series.present - 1000, series.present);
        return [...minutes.values()].reduce((sum, samples) => sum + (samples.get(reads)?.sum ?? 0), 0);
      },
    };
  };
  const pass = async (milliseconds: number): Promise<void> => {
    clock.advance(milliseconds);
    for (let turn = 0; turn < 20; turn++) await setImmediate();
  };
  return { table, startRouter, pass, passMinute: () => pass(60_000) };
}

async function objectsIn(store: ObjectStore): Promise<number> {
  const keys = [];
  for await (const { key } of store.list("")) keys.push(key);
  return keys.length;
}

for (const hasArchive of [true, false]) {
  test(`metrics survive a crash and a stop before the first query, ${hasArchive ? "with" : "without"} an archive`, async () => {
    const store = createMemoryObjectStore();
    const { table, startRouter, passMinute } = clusterWith(hasArchive ? store : undefined);
    const [first, other] = [startRouter(), startRouter("router-2")];
    first.count(1);
    other.count(10);
    await passMinute();
    first.crash();
    const second = startRouter();
    second.count(100);
    await second.stop();
    assert.equal(table.table === undefined, hasArchive);
    assert.deepEqual(await Promise.all([startRouter().total(), other.total()]), [111, 111]);
    await passMinute();
    assert.deepEqual([await startRouter().total(), await objectsIn(store)], [111, 0]);
  });

  test(`an idle cluster stores nothing, ${hasArchive ? "with" : "without"} an archive`, async () => {
    const store = createMemoryObjectStore();
    const { table, startRouter, passMinute } = clusterWith(hasArchive ? store : undefined);
    const router = startRouter();
    router.count(5, "ProvisionedReadCapacityUnits/Orders//");
    await passMinute();
    await router.stop();
    assert.deepEqual([table.table, await objectsIn(store)], [undefined, 0]);
  });
}

for (const hasTable of [true, false]) {
  test(`a minute that a crashed router has lost is partial, ${hasTable ? "after" : "before"} the first query`, async () => {
    const { startRouter, pass, passMinute } = clusterWith(createMemoryObjectStore());
    const [crashing, stopping, idle, other] = ["1", "2", "3", "4"].map((number) => startRouter(`router-${number}`));
    if (hasTable) await other!.total();
    for (const router of [crashing!, stopping!, other!]) router.count(1);
    await pass(1);
    await passMinute();
    for (const router of [crashing!, stopping!, other!]) router.count(1);
    await pass(1);
    crashing!.crash();
    idle!.crash();
    await stopping!.stop();
    await passMinute();
    other!.count(1);
    await pass(1);
    const results = [
      await other!.status(2, 2),
      await other!.status(1, 1),
      await other!.status(0),
      await other!.status(2),
    ];
    assert.deepEqual(
      results.map(({ StatusCode }) => StatusCode),
      ["Complete", "PartialData", "Complete", "PartialData"],
    );
    assert.match(
      JSON.stringify(results[1]!["Messages"]),
      /"Value":"The data lack the minute [\d:TZ.-]+ of router-1\. /,
    );
    assert.equal(await other!.total(), 6);
  });
}

test("a mark that could not be stored is stored later in its minute", async () => {
  const store = createMemoryObjectStore();
  let isDown = true;
  const put: ObjectStore["put"] = (...given) =>
    isDown ? Promise.reject(new StoreProblem("Unavailable", "down")) : store.put(...given);
  const { startRouter, pass } = clusterWith({ ...store, put });
  const router = startRouter();
  router.count(1);
  await pass(1);
  isDown = false;
  await pass(5000);
  router.crash();
  assert.equal((await startRouter().status(1))["StatusCode"], "PartialData");
});

test("the archive holds a limited number of minutes, which then move to the table", async () => {
  const store = createMemoryObjectStore();
  const { startRouter, passMinute } = clusterWith(store);
  const router = startRouter();
  for (let minute = 0; minute < objectsMax + 30; minute++) {
    router.count(1);
    await passMinute();
    assert.ok((await objectsIn(store)) <= objectsMax);
  }
  assert.equal(await objectsIn(store), 0);
  await router.stop();
  assert.equal(await startRouter().total(), objectsMax + 30);
});

test("a failing archive delays minutes, and neither a damaged file nor another cluster's changes the result", async () => {
  const store = createMemoryObjectStore();
  const foreign = clusterWith(store, "other").startRouter();
  foreign.count(1000);
  await foreign.stop();
  await store.put("metrics/one/1-router-1-a.json", utf8('[{"minute":'));
  let isDown = true;
  const put: ObjectStore["put"] = (...given) =>
    isDown ? Promise.reject(new StoreProblem("Unavailable", "down")) : store.put(...given);
  const { startRouter, passMinute } = clusterWith({ ...store, put });
  const router = startRouter();
  router.count(1);
  await passMinute();
  isDown = false;
  await passMinute();
  router.crash();
  assert.deepEqual([await startRouter().total(), await objectsIn(store)], [1, 1]);
});

/** A bucket, and the archives in it of processes with a key. */
function encryptedBucket() {
  const [bucket, random] = [createMemoryObjectStore(), createSeededRandom("metrics")];
  const clusterKey = random.bytes(32);
  return {
    bucket,
    open: ({ key = clusterKey, isComplete = true } = {}) =>
      encryptStore(bucket, { keyOf: () => key, isComplete: () => isComplete, random }),
    async clustersNamingTables(): Promise<readonly (string | undefined)[]> {
      const clusters = [];
      for await (const { key } of bucket.list("")) {
        if (Buffer.from((await readWhole(bucket, key))!).includes("Orders")) clusters.push(key.split("/")[1]);
      }
      return clusters;
    },
  };
}

async function archiveUnits(store: ObjectStore, units: number, { id = "one", router = "router-1" } = {}) {
  const started = clusterWith(store, id).startRouter(router);
  started.count(units);
  await started.stop();
}

test("the metrics of an encrypted cluster name no table in the archive", async () => {
  const { bucket, open, clustersNamingTables } = encryptedBucket();
  await archiveUnits(open(), 5);
  assert.deepEqual([await objectsIn(bucket), await clustersNamingTables()], [1, []]);
  assert.deepEqual([await clusterWith(open()).startRouter("router-2").total(), await objectsIn(bucket)], [5, 0]);
});

test("the conversion of an archive encrypts the cluster's earlier metrics, and not those of another", async () => {
  const { bucket, open, clustersNamingTables } = encryptedBucket();
  await archiveUnits(bucket, 5);
  await archiveUnits(bucket, 1000, { id: "one2" });
  assert.deepEqual(await clustersNamingTables(), ["one", "one2"]);
  assert.equal(await open({ isComplete: false }).encryptArchive("one"), 1);
  assert.deepEqual(await clustersNamingTables(), ["one2"]);
  assert.equal(await clusterWith(open()).startRouter("router-2").total(), 5);
});

test("metrics that are not encrypted with the cluster key are neither read nor deleted, and delay no others", async () => {
  const { bucket, open } = encryptedBucket();
  await archiveUnits(bucket, 100, { router: "router-1" });
  await archiveUnits(open({ key: new Uint8Array(32) }), 1000, { router: "router-2" });
  for (let number = 10; number < 30; number++) await archiveUnits(open(), 1, { router: `router-3${number}` });
  assert.deepEqual([await clusterWith(open()).startRouter("router-4").total(), await objectsIn(bucket)], [20, 2]);
});
