// Tests CloudWatch's API with several routers on a simulated cluster: metrics are combined, survive restarts, and are
// stored only after the first query.
import assert from "node:assert/strict";
import { test } from "node:test";
import { within } from "../src/checks/within.ts";
import { type SmallCluster, startSmallCluster } from "./small-cluster.ts";

const minuteMs = 60_000;
const routers = ["router-1", "router-2"] as const;

/** Returns the router's response to a CloudWatch request, as JSON. */
async function ask({ world }: SmallCluster, router: string, operation: string, input: object) {
  const life = world.routers.get(router)?.life;
  assert.ok(life !== undefined);
  const headers = { "x-amz-target": `GraniteServiceVersion20100801.${operation}` };
  const response = new Promise<string>((resolve, reject) =>
    life.clock.run(() => {
      const body = Buffer.from(JSON.stringify(input));
      life.router
        .handleOther({ id: "1", method: "POST", path: "/", query: "", headers, body })
        ?.then((reply) => resolve(String(reply.body)), reject);
    }),
  );
  return JSON.parse(await within(world, 20_000, response, "no response"));
}

async function write({ world }: SmallCluster, router: string, count: number): Promise<void> {
  for (let number = 0; number < count; number++) {
    const put = world.request(
      router,
      "PutItem",
      { TableName: "things", Item: { id: { S: `${router}-${number}` } } },
      {},
    );
    assert.equal((await within(world, 20_000, put, "no response")).status, 200);
  }
}

async function sleepMinutes({ world }: SmallCluster, minutes: number): Promise<void> {
  await world.advance(world.time.now() + minutes * minuteMs);
}

const things = {
  Namespace: "AWS/DynamoDB",
  MetricName: "ConsumedWriteCapacityUnits",
  Dimensions: [{ Name: "TableName", Value: "things" }],
};

async function unitsSince(cluster: SmallCluster, router: string, start: number): Promise<number> {
  const { Datapoints } = await ask(cluster, router, "GetMetricStatistics", {
    ...things,
    Period: 86_400,
    Statistics: ["Sum"],
    StartTime: start / 1000,
    EndTime: cluster.world.wallNow() / 1000 + 60,
  });
  return Datapoints.reduce((sum: number, { Sum }: { readonly Sum: number }) => sum + Sum, 0);
}

test("metrics combine all routers, survive restarts, and are stored only after the first query", async () => {
  const cluster = await startSmallCluster(undefined, { routers: 2 });
  const hasTable = (): boolean => cluster.operator.map().tables.some(({ name }) => name === "$metrics");
  await sleepMinutes(cluster, 1);
  const start = cluster.world.wallNow();
  for (const [place, router] of routers.entries()) await write(cluster, router, 5 + place);
  await sleepMinutes(cluster, 2);
  assert.equal(hasTable(), false);
  await ask(cluster, "router-1", "ListMetrics", {});
  await sleepMinutes(cluster, 2);
  assert.equal(hasTable(), true);
  for (const router of routers) assert.equal(await unitsSince(cluster, router, start), 11, router);
  cluster.world.crashRouter("router-1");
  cluster.world.startRouter("router-1");
  await sleepMinutes(cluster, 1);
  for (const router of routers) assert.equal(await unitsSince(cluster, router, start), 11, `${router} after a restart`);
});

test("a router that shuts down stores its unfinished minute, and waits only briefly without a quorum", async () => {
  const cluster = await startSmallCluster(undefined, { routers: 2 });
  const { world } = cluster;
  const shutDown = async (router: string): Promise<void> => {
    const life = world.routers.get(router)!.life!;
    await within(
      world,
      1500,
      new Promise<void>((resolve) => life.clock.run(() => life.router.stop(resolve))),
      "no exit",
    );
    world.crashRouter(router);
  };
  await ask(cluster, "router-1", "ListMetrics", {});
  await world.advance(world.time.now() + minuteMs - (world.wallNow() % minuteMs) + 5000);
  const start = world.wallNow() - minuteMs;
  const before = await unitsSince(cluster, "router-2", start);
  await write(cluster, "router-1", 7);
  await shutDown("router-1");
  assert.equal(await unitsSince(cluster, "router-2", start), before + 7);
  await write(cluster, "router-2", 1);
  for (const node of ["node-1", "node-2"]) world.crashNode(node);
  await shutDown("router-2");
});

test("a report of Contributor Insights names a key by its values, as CloudWatch does", async () => {
  const cluster = await startSmallCluster(undefined, { routers: 1 });
  const input = { TableName: "things", ContributorInsightsAction: "ENABLE" };
  await within(
    cluster.world,
    20_000,
    cluster.world.request("router-1", "UpdateContributorInsights", input, {}),
    "no response",
  );
  for (const count of [1, 2]) await write(cluster, "router-1", count);
  const [{ Name: RuleName }] = (await ask(cluster, "router-1", "DescribeInsightRules", {})).InsightRules;
  const { KeyLabels, Contributors } = await ask(cluster, "router-1", "GetInsightRuleReport", { RuleName, Period: 60 });
  assert.deepEqual([KeyLabels, Contributors[0].Keys], [["id"], ["router-1-0"]]);
});

test("a report of Contributor Insights counts each request of every router once, also after a restart", async () => {
  const cluster = await startSmallCluster(undefined, { routers: 2 });
  const input = { TableName: "things", ContributorInsightsAction: "ENABLE" };
  const enabling = cluster.world.request("router-1", "UpdateContributorInsights", input, {});
  await within(cluster.world, 20_000, enabling, "no response");
  const [{ Name: RuleName }] = (await ask(cluster, "router-1", "DescribeInsightRules", {})).InsightRules;
  // The cluster's first items were written in an earlier minute.
  await sleepMinutes(cluster, 1);
  const StartTime = cluster.world.wallNow() / 1000;
  const totalsAt = async (router: string) => {
    const { AggregateValue, Contributors } = await ask(cluster, router, "GetInsightRuleReport", {
      RuleName,
      Period: 60,
      StartTime,
    });
    return [AggregateValue, Contributors[0].Keys, Contributors[0].ApproximateAggregateValue];
  };
  await write(cluster, "router-1", 2);
  for (const count of [1, 2, 3]) await write(cluster, "router-2", count);
  await sleepMinutes(cluster, 2);
  for (const router of routers) assert.deepEqual(await totalsAt(router), [8, ["router-2-0"], 3], router);
  await write(cluster, "router-2", 1);
  assert.deepEqual(await totalsAt("router-2"), [9, ["router-2-0"], 4]);
  await sleepMinutes(cluster, 2);
  cluster.world.crashRouter("router-2");
  cluster.world.startRouter("router-2");
  await sleepMinutes(cluster, 1);
  for (const router of routers) assert.deepEqual(await totalsAt(router), [9, ["router-2-0"], 4], router);
});

test("an alarm is evaluated each minute by one router, and every router reports its state", async () => {
  const cluster = await startSmallCluster(undefined, { routers: 2 });
  await sleepMinutes(cluster, 2);
  const alarm = {
    ...things,
    AlarmName: "busy",
    Statistic: "Sum",
    Period: 60,
    EvaluationPeriods: 1,
    Threshold: 3,
    ComparisonOperator: "GreaterThanThreshold",
    TreatMissingData: "notBreaching",
  };
  assert.deepEqual(await ask(cluster, "router-1", "PutMetricAlarm", alarm), {});
  const stateAt = async (router: string): Promise<string> =>
    (await ask(cluster, router, "DescribeAlarms", {})).MetricAlarms[0].StateValue;
  assert.equal(await stateAt("router-1"), "INSUFFICIENT_DATA");
  await sleepMinutes(cluster, 3);
  assert.equal(await stateAt("router-2"), "OK");
  for (const router of routers) await write(cluster, router, 2);
  await sleepMinutes(cluster, 1.2);
  assert.equal(await stateAt("router-2"), "ALARM");
  await sleepMinutes(cluster, 2);
  const { AlarmHistoryItems } = await ask(cluster, "router-1", "DescribeAlarmHistory", { AlarmName: "busy" });
  assert.deepEqual(
    AlarmHistoryItems.map(({ HistorySummary }: { readonly HistorySummary: string }) => HistorySummary),
    [
      "Alarm updated from ALARM to OK",
      "Alarm updated from OK to ALARM",
      "Alarm updated from INSUFFICIENT_DATA to OK",
      'Alarm "busy" created',
    ],
  );
  const query = { Id: "m", MetricStat: { Metric: things, Stat: "Sum", Period: 60 } };
  const asText = { ...query, MetricStat: { ...query.MetricStat, Period: "60" } };
  const { Period: _period, Statistic: _statistic, MetricName: _name, ...rest } = alarm;
  assert.deepEqual(
    await ask(cluster, "router-1", "PutMetricAlarm", { ...rest, AlarmName: "form", Metrics: [asText] }),
    {},
  );
  const { MetricAlarms } = await ask(cluster, "router-1", "DescribeAlarms", { AlarmNames: ["form"] });
  assert.deepEqual(MetricAlarms[0].Metrics, [query], "numbers that came as text are numbers");
  assert.deepEqual(await ask(cluster, "router-2", "DeleteAlarms", { AlarmNames: ["busy"] }), {});
  assert.equal((await ask(cluster, "router-1", "DeleteAlarms", { AlarmNames: ["busy"] })).__type, "ResourceNotFound");
});
