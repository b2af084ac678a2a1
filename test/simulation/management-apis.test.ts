// The management APIs on a cluster with two routers, which get the cluster map late: every request sees the
// writes before it, concurrent changes of one resource all hold, and what Terraform sets is returned.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { SmallCluster } from "./small-cluster.ts";

const cluster = new SmallCluster("management", { routers: 2, partitionsPerTable: 1 });
const { world } = cluster;
world.functions.serve("copy", () => null);
await world.advance(5000);

const routerOf = (number: number) => world.routers.get(`router-${number}`)!.life!;

// Followers of the control plane learn of a change long after a router has its response.
for (const from of world.nodes.keys())
  for (const to of world.nodes.keys()) if (from !== to) world.network.slow(from, to, () => 20);

async function send(router: number, method: string, url: string, input?: object, target?: string) {
  const [path = "", query = ""] = url.split("?");
  const headers = target === undefined ? {} : { "x-amz-target": target };
  const request = {
    id: "request",
    method,
    path,
    query,
    headers,
    body: Buffer.from(input ? JSON.stringify(input) : ""),
  };
  const { status, body } = await new Promise<HttpResponse>((resolve) =>
    routerOf(router).clock.run(() => resolve(routerOf(router).router.handleOther(request)!)),
  );
  if (status >= 300) throw new Error(`${status} ${String(body)}`);
  return JSON.parse(String(body) || "{}");
}

const service = (prefix: string) => (router: number, operation: string, input: object) =>
  send(router, "POST", "/", input, `${prefix}.${operation}`);
const [scaling, cloudWatch, kinesis] = [
  "AnyScaleFrontendService",
  "GraniteServiceVersion20100801",
  "Kinesis_20131202",
].map(service) as [ReturnType<typeof service>, ReturnType<typeof service>, ReturnType<typeof service>];

async function dynamoDb(router: number, operation: string, input: object) {
  const { status, body } = await world.request(`router-${router}`, operation, input, {});
  assert.equal(status, 200, body);
  return JSON.parse(body);
}

async function newTable(TableName: string, more: object) {
  await dynamoDb(1, "CreateTable", {
    TableName,
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    ...more,
  });
  return (await dynamoDb(1, "DescribeTable", { TableName })).Table;
}

function scenario(name: string, work: () => Promise<void>): void {
  test(name, async () => {
    const result = await cluster.within(work().catch((error: Error) => error));
    if (result !== undefined) throw result;
  });
}

const provisioned = { ProvisionedThroughput: { ReadCapacityUnits: 5, WriteCapacityUnits: 5 } };
const onDemand = { BillingMode: "PAY_PER_REQUEST" };
const withStream = { ...onDemand, StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" } };
const targetOf = (table: string) => ({
  ServiceNamespace: "dynamodb",
  ResourceId: `table/${table}`,
  ScalableDimension: "dynamodb:table:ReadCapacityUnits",
});
const tracking = {
  PolicyName: "reads",
  PolicyType: "TargetTrackingScaling",
  TargetTrackingScalingPolicyConfiguration: {
    TargetValue: 70,
    PredefinedMetricSpecification: { PredefinedMetricType: "DynamoDBReadCapacityUtilization" },
  },
};

scenario("a scaling policy survives a new maximum, in either order and at the same time", async () => {
  await newTable("scaled", provisioned);
  const target = targetOf("scaled");
  for (let round = 0; round < 12; round++) {
    const [one, other] = round % 2 === 0 ? [1, 2] : [2, 1];
    await scaling(one, "RegisterScalableTarget", { ...target, MinCapacity: 5, MaxCapacity: 10 });
    const put = scaling(other, "PutScalingPolicy", { ...target, ...tracking });
    if (round % 3 > 0) await put;
    await Promise.all([put, scaling(one, "RegisterScalableTarget", { ...target, MaxCapacity: 20 + round })]);
    assert.equal((await scaling(other, "DescribeScalableTargets", target)).ScalableTargets[0].MaxCapacity, 20 + round);
    assert.equal((await scaling(one, "DescribeScalingPolicies", target)).ScalingPolicies.length, 1);
    await scaling(one, "DeregisterScalableTarget", target);
    assert.deepEqual((await scaling(other, "DescribeScalableTargets", target)).ScalableTargets, []);
  }
});

scenario("a scalable target keeps its tags, and an on-demand table cannot have one", async () => {
  await Promise.all([newTable("tagged", provisioned), newTable("on-demand", onDemand)]);
  const bounds = { MinCapacity: 5, MaxCapacity: 10 };
  const { ScalableTargetARN: ResourceARN } = await scaling(1, "RegisterScalableTarget", {
    ...targetOf("tagged"),
    ...bounds,
    Tags: { a: "1", b: "2" },
  });
  await Promise.all([
    scaling(1, "TagResource", { ResourceARN, Tags: { c: "3" } }),
    scaling(2, "UntagResource", { ResourceARN, TagKeys: ["a"] }),
    scaling(2, "RegisterScalableTarget", { ...targetOf("tagged"), MaxCapacity: 11 }),
  ]);
  assert.deepEqual((await scaling(2, "ListTagsForResource", { ResourceARN })).Tags, { b: "2", c: "3" });
  await assert.rejects(
    scaling(1, "ListTagsForResource", { ResourceARN: `${ResourceARN}0` }),
    /404 .*ResourceNotFoundException/,
  );
  await assert.rejects(
    scaling(1, "RegisterScalableTarget", { ...targetOf("on-demand"), ...bounds }),
    /PAY_PER_REQUEST table mode is not/,
  );
});

scenario("concurrent changes of an alarm's settings, state and tags all hold", async () => {
  const alarm = {
    AlarmName: "busy",
    Namespace: "AWS/DynamoDB",
    MetricName: "UserErrors",
    Statistic: "Sum",
    Period: 60,
    EvaluationPeriods: 1,
    Threshold: 1,
    ComparisonOperator: "GreaterThanThreshold",
  };
  await cloudWatch(1, "PutMetricAlarm", { ...alarm, Tags: [{ Key: "a", Value: "1" }] });
  const ResourceARN = "arn:aws:cloudwatch:us-east-1:000000000000:alarm:busy";
  await Promise.all([
    cloudWatch(1, "PutMetricAlarm", { ...alarm, Threshold: 2 }),
    cloudWatch(2, "SetAlarmState", { AlarmName: "busy", StateValue: "ALARM", StateReason: "a test" }),
    cloudWatch(1, "TagResource", { ResourceARN, Tags: [{ Key: "b", Value: "2" }] }),
    cloudWatch(2, "UntagResource", { ResourceARN, TagKeys: ["a"] }),
  ]);
  await cloudWatch(1, "DisableAlarmActions", { AlarmNames: ["busy"] });
  const [{ Threshold, StateValue, ActionsEnabled }] = (await cloudWatch(2, "DescribeAlarms", {})).MetricAlarms;
  assert.deepEqual([Threshold, StateValue, ActionsEnabled], [2, "ALARM", false]);
  assert.deepEqual((await cloudWatch(1, "ListTagsForResource", { ResourceARN })).Tags, [{ Key: "b", Value: "2" }]);
});

scenario("a mapping may call an alias, is found through the other router at once, and keeps its tags", async () => {
  const { LatestStreamArn: EventSourceArn } = await newTable("streamed", withStream);
  const path = "/2015-03-31/event-source-mappings";
  const create = (FunctionName: string, more = {}) =>
    send(1, "POST", path, { FunctionName, EventSourceArn, StartingPosition: "TRIM_HORIZON", ...more });
  const { UUID, EventSourceMappingArn } = await create("copy:live", { Tags: { a: "1", b: "2" } });
  const arn = "arn:aws:lambda:us-east-1:000000000000:function:copy";
  assert.equal((await send(2, "GET", `${path}/${UUID}`)).FunctionArn, `${arn}:live`);
  assert.equal((await create(`${arn}:7`)).FunctionArn, `${arn}:7`);
  await assert.rejects(create("000000000000:function:copy:live"), /409 .*already exists/);
  assert.equal((await send(2, "GET", `${path}?FunctionName=copy:live`)).EventSourceMappings.length, 1);
  const tags = `/2017-03-31/tags/${encodeURIComponent(EventSourceMappingArn)}`;
  await Promise.all([
    send(1, "POST", tags, { Tags: { c: "3" } }),
    send(2, "DELETE", `${tags}?tagKeys=a&tagKeys=b`),
    send(2, "PUT", `${path}/${UUID}`, { BatchSize: 7 }),
  ]);
  assert.deepEqual(
    [(await send(1, "GET", tags)).Tags, (await send(1, "GET", `${path}/${UUID}`)).BatchSize],
    [{ c: "3" }, 7],
  );
});

const mappingsPath = "/2015-03-31/event-source-mappings";

/** Asserts that exactly one of the calls succeeds, and that exactly one mapping calls the function afterwards. */
async function assertOneWins(FunctionName: string, calls: readonly Promise<{ UUID: string }>[]): Promise<void> {
  const results = await Promise.allSettled(calls);
  const winners = results.flatMap((result) => (result.status === "fulfilled" ? result.value.UUID : []));
  assert.equal(winners.length, 1);
  for (const result of results) {
    if (result.status === "rejected")
      assert.match(result.reason.message, new RegExp(`^409 .*already exists.* UUID ${winners[0]}`));
  }
  const { EventSourceMappings } = await send(2, "GET", `${mappingsPath}?FunctionName=${FunctionName}`);
  assert.deepEqual(
    EventSourceMappings.map(({ UUID }: { UUID: string }) => UUID),
    winners,
  );
}

for (const routers of [
  [1, 1],
  [1, 2],
  [2, 1, 2, 1],
]) {
  scenario(
    `one of several identical concurrent CreateEventSourceMapping calls succeeds, on routers ${routers}`,
    async () => {
      const name = `race${routers.join("")}`;
      const { LatestStreamArn: EventSourceArn } = await newTable(name, withStream);
      for (const StartingPosition of ["TRIM_HORIZON", "LATEST"]) {
        const FunctionName = `copy:${name}${StartingPosition}`;
        await assertOneWins(
          FunctionName,
          routers.map((router) =>
            send(router, "POST", mappingsPath, { FunctionName, EventSourceArn, StartingPosition }),
          ),
        );
      }
    },
  );
}

scenario("concurrent updates cannot give two mappings the same stream and function", async () => {
  const { LatestStreamArn: EventSourceArn } = await newTable("renamed", withStream);
  const mappings = await Promise.all(
    ["copy:one", "copy:two"].map((FunctionName) =>
      send(1, "POST", mappingsPath, { FunctionName, EventSourceArn, StartingPosition: "TRIM_HORIZON" }),
    ),
  );
  const FunctionName = "copy:same";
  await assertOneWins(
    FunctionName,
    mappings.map(({ UUID }, at) => send(at + 1, "PUT", `${mappingsPath}/${UUID}`, { FunctionName })),
  );
});

scenario(
  "a router that pauses at any point of CreateEventSourceMapping neither blocks nor duplicates the mapping",
  async () => {
    const { LatestStreamArn: EventSourceArn } = await newTable("paused", withStream);
    for (let afterMs = 0, isFinished = false; !isFinished; afterMs += 15) {
      const input = {
        FunctionName: `copy:paused${afterMs}`,
        EventSourceArn,
        StartingPosition: "TRIM_HORIZON",
        Enabled: false,
      };
      const first = send(1, "POST", mappingsPath, input);
      const isDone = first.then(
        () => true,
        () => true,
      );
      isFinished = await Promise.race([isDone, world.sleep(afterMs).then(() => false)]);
      world.pause("router-1");
      const second = send(2, "POST", mappingsPath, input);
      await Promise.allSettled([second]);
      world.resume("router-1");
      await assertOneWins(input.FunctionName, [first, second]);
    }
  },
);

scenario("new streams and insights are listed through the other router at once", async () => {
  await newTable("listed", withStream);
  assert.match(JSON.stringify(await dynamoDb(2, "ListStreams", {})), /table\/listed\/stream/);
  await dynamoDb(1, "UpdateContributorInsights", { TableName: "listed", ContributorInsightsAction: "ENABLE" });
  assert.equal((await dynamoDb(2, "ListContributorInsights", {})).ContributorInsightsSummaries.length, 1);
  await dynamoDb(1, "UpdateContributorInsights", { TableName: "listed", ContributorInsightsAction: "DISABLE" });
  assert.deepEqual((await cloudWatch(2, "DescribeInsightRules", {})).InsightRules, []);
});

scenario("Contributor Insights counts a request once, however often it is asked", async () => {
  const { TableName } = await newTable("counted", onDemand);
  await dynamoDb(1, "UpdateContributorInsights", { TableName, ContributorInsightsAction: "ENABLE" });
  const [{ Name: RuleName }] = (await cloudWatch(1, "DescribeInsightRules", {})).InsightRules;
  for (const expected of [1, 2, 3]) {
    await dynamoDb(1, "PutItem", { TableName, Item: { id: { S: "hot" } } });
    const range = { StartTime: 0, EndTime: 4e9, Period: 60 };
    assert.equal((await cloudWatch(1, "GetInsightRuleReport", { RuleName, ...range })).AggregateValue, expected);
  }
  await dynamoDb(1, "UpdateContributorInsights", { TableName, ContributorInsightsAction: "DISABLE" });
});

scenario("a Kinesis stream keeps its shard-level metrics", async () => {
  const StreamName = "monitored";
  await kinesis(1, "CreateStream", { StreamName, ShardCount: 1 });
  const enabled = await kinesis(2, "EnableEnhancedMonitoring", {
    StreamName,
    ShardLevelMetrics: ["IncomingBytes", "OutgoingBytes"],
  });
  assert.deepEqual(
    [enabled.CurrentShardLevelMetrics, enabled.DesiredShardLevelMetrics],
    [[], ["IncomingBytes", "OutgoingBytes"]],
  );
  await kinesis(1, "DisableEnhancedMonitoring", { StreamName, ShardLevelMetrics: ["IncomingBytes"] });
  const { StreamDescriptionSummary } = await kinesis(2, "DescribeStreamSummary", { StreamName });
  assert.deepEqual(StreamDescriptionSummary.EnhancedMonitoring, [{ ShardLevelMetrics: ["OutgoingBytes"] }]);
  await assert.rejects(
    kinesis(1, "EnableEnhancedMonitoring", { StreamName, ShardLevelMetrics: ["Other"] }),
    /ValidationException/,
  );
});
