// Tests the CloudWatch API in the three protocols in which AWS tools speak it.
import assert from "node:assert/strict";
import { handleServiceRequest } from "@azimuth/aws-protocol/service-request.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import type { ClusterMap } from "@azimuth/cluster/map/cluster-map.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { loggedCounts, type InsightDeps, type Insights, type KeyUse } from "../src/cloudwatch/insight-rules.ts";
import { test } from "node:test";
import { cbor, dateToTag } from "@smithy/core/cbor";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import type { Alarms } from "../src/cloudwatch/alarms.ts";
import { queryCall } from "@azimuth/aws-protocol/query-call.ts";
import { cloudWatchApi } from "../src/cloudwatch/cloudwatch.ts";
import * as members from "../src/cloudwatch/input.ts";
import { pageOf } from "../src/cloudwatch/metric-data.ts";
import { checkedStatistic, periodOf } from "../src/cloudwatch/points.ts";
import type { ServiceRequest } from "@azimuth/aws-protocol/aws-service.ts";
import { minuteAt, type Minute } from "../src/metrics/minute-series.ts";
import type { Sample } from "../src/metrics/samples.ts";

const clock = new ManualClock();
/** The start of an hour before the tests' current time. */
const start = Math.floor(clock.wallNow() / 3_600_000) * 3_600_000 - 3_600_000;
const first = minuteAt(start);
const sample = (sum: number, count = 1): Sample => ({ sum, count, minimum: sum / count, maximum: sum / count });

/** Reads of 60, 120 and 240 units in three minutes, and throttles in the second of them. */
const minutes = new Map<number, Minute>([
  [first, new Map([["ConsumedReadCapacityUnits/Orders//", sample(60, 2)]])],
  [
    first + 1,
    new Map([
      ["ConsumedReadCapacityUnits/Orders//", sample(120)],
      ["ReadThrottleEvents/Orders//", sample(3, 3)],
    ]),
  ],
  [first + 2, new Map([["ConsumedReadCapacityUnits/Orders//", sample(240)]])],
  [first + 170, new Map([["UserErrors///", sample(1)]])],
]);

const table = {
  tableId: 7,
  name: "Orders",
  createdAt: 5,
  insights: [
    { mode: "ACCESSED_AND_THROTTLED_KEYS", since: 1 },
    { index: "ByDay", mode: "THROTTLED_KEYS", since: 1 },
  ],
  indexes: [{ name: "ByDay", key: { partition: [{ name: "Day", type: "S" }], sort: [{ name: "Id", type: "S" }] } }],
  key: { partition: { name: "Id", type: "S" }, sort: undefined },
} as unknown as TableDefinition;
const use = (key: string, minute: number, isThrottled = false): KeyUse => ({
  key: [key],
  at: start + minute * 60_000,
  isThrottled,
});
/** Accesses to 120 keys, in another hour. */
const manyUses = Array.from({ length: 120 }, (_, number) => use(`key-${number}`, 600));
const others = { StartTime: start / 1000 + 36_000, EndTime: start / 1000 + 36_600 };
const logged: InsightDeps = {
  follower: { map: () => ({ tables: [table] }) as unknown as ClusterMap },
  recorder: {
    newest: 0,
    keyUses: () => [use("a", 0), use("b", 0), use("b", 0, true), use("b", 1), use("a", 99), ...manyUses],
  },
};
const insights: Insights = {
  ...logged,
  counts: async (rule, from, to) => loggedCounts(logged, rule).filter(({ at }) => at >= from && at < to),
};

function send(request: Pick<ServiceRequest, "headers" | "body"> & { readonly path?: string }) {
  const metrics = {
    minutes: async (from: number, to: number) => new Map([...minutes].filter(([at]) => at >= from && at <= to)),
  };
  const authenticate = (_request: ServiceRequest, service: string): void => assert.equal(service, "monitoring");
  const deps = { awsServices: [cloudWatchApi({ clock, metrics, alarms: {} as Alarms, insights })], authenticate };
  return handleServiceRequest(
    { ...deps, log: silentLogger },
    { id: "1", method: "POST", path: "/", query: "", ...request },
  );
}

async function sendForm(form: Readonly<Record<string, string>>): Promise<string> {
  const headers = { "content-type": "application/x-www-form-urlencoded; charset=utf-8" };
  const body = Buffer.from(new URLSearchParams({ Version: "2010-08-01", ...form }).toString());
  return String((await send({ headers, body }))?.body);
}

async function sendJson(operation: string, input: object) {
  const headers = {
    "x-amz-target": `GraniteServiceVersion20100801.${operation}`,
    "content-type": "application/x-amz-json-1.0",
  };
  const response = await send({ headers, body: Buffer.from(JSON.stringify(input)) });
  return { ...JSON.parse(String(response?.body)), headers: response?.headers };
}

const span = { StartTime: start / 1000, EndTime: start / 1000 + 600 };
const statOf = (MetricName: string, Stat = "Sum", Period = 60): object => ({
  MetricStat: {
    Metric: { Namespace: "AWS/DynamoDB", MetricName, Dimensions: [{ Name: "TableName", Value: "Orders" }] },
    Stat,
    Period,
  },
});

test("the query protocol lists metrics and gives statistics as XML", async () => {
  assert.equal(
    await sendForm({
      Action: "ListMetrics",
      MetricName: "ReadThrottleEvents",
      "Dimensions.member.1.Name": "TableName",
    }),
    '<ListMetricsResponse xmlns="http://monitoring.amazonaws.com/doc/2010-08-01/"><ListMetricsResult><Metrics><member>' +
      "<Namespace>AWS/DynamoDB</Namespace><MetricName>ReadThrottleEvents</MetricName><Dimensions><member><Name>TableName</Name>" +
      "<Value>Orders</Value></member></Dimensions></member></Metrics></ListMetricsResult>" +
      "<ResponseMetadata><RequestId>1</RequestId></ResponseMetadata></ListMetricsResponse>\n",
  );
  const statistics = await sendForm({
    Action: "GetMetricStatistics",
    Namespace: "AWS/DynamoDB",
    MetricName: "ConsumedReadCapacityUnits",
    "Dimensions.member.1.Name": "TableName",
    "Dimensions.member.1.Value": "Orders",
    Period: "120",
    StartTime: new Date(start).toISOString(),
    EndTime: new Date(start + 600_000).toISOString(),
    "Statistics.member.1": "Sum",
    "Statistics.member.2": "SampleCount",
  });
  assert.deepEqual(statistics.match(/<Timestamp>.*?<\/SampleCount>/g), [
    `<Timestamp>${new Date(start).toISOString()}</Timestamp><Sum>180</Sum><SampleCount>3</SampleCount>`,
    `<Timestamp>${new Date(start + 120_000).toISOString()}</Timestamp><Sum>240</Sum><SampleCount>1</SampleCount>`,
  ]);
  const refused = await sendForm({ Action: "GetMetricStatistics", Namespace: "AWS/<Dyn>", MetricName: "x" });
  assert.match(refused, /<Error><Type>Sender<\/Type><Code>MissingParameter<\/Code><Message>The parameter StartTime/);
});

test("today's SDKs get CBOR with timestamps, and errors with the code of the older protocol", async () => {
  const path = "/service/GraniteServiceVersion20100801/operation/GetMetricData";
  const input = {
    StartTime: dateToTag(new Date(start)),
    EndTime: dateToTag(new Date(start + 600_000)),
    MetricDataQueries: [{ Id: "m1", ...statOf("ConsumedReadCapacityUnits", "Average") }],
  };
  const response = await send({ path, headers: {}, body: Buffer.from(cbor.serialize(input)) });
  assert.deepEqual(response?.headers, ["smithy-protocol", "rpc-v2-cbor"]);
  const {
    MetricDataResults: [result],
  } = cbor.deserialize(response?.body as Buffer);
  assert.deepEqual([result.Label, result.Values], ["ConsumedReadCapacityUnits", [240, 120, 30]]);
  assert.equal(Number(result.Timestamps[2].value ?? result.Timestamps[2]), start / 1000);
  const unreadable = await send({ path, headers: {}, body: Buffer.from([0xff]) });
  assert.equal(cbor.deserialize(unreadable?.body as Buffer).__type, "SerializationException");
  const refused = await sendJson("GetMetricStatistics", { Namespace: "AWS/DynamoDB", MetricName: "x" });
  assert.deepEqual(
    [refused.__type, refused.headers],
    ["MissingRequiredParameterException", ["x-amzn-query-error", "MissingParameter;Sender"]],
  );
});

test("expressions calculate with the series of other queries", async () => {
  const resultOf = async (Expression: string) => {
    const queries = [
      { Id: "reads", ReturnData: false, ...statOf("ConsumedReadCapacityUnits") },
      { Id: "throttles", ReturnData: false, ...statOf("ReadThrottleEvents") },
      { Id: "e", Expression },
    ];
    const { message, MetricDataResults } = await sendJson("GetMetricData", {
      ...span,
      ScanBy: "TimestampAscending",
      MetricDataQueries: queries,
    });
    return message ?? MetricDataResults[0].Values.slice(0, 3);
  };
  assert.match(await resultOf(`${"(".repeat(50)}reads${")".repeat(50)}`), /nested too deeply/);
  assert.deepEqual(await resultOf("reads / PERIOD(reads)"), [1, 2, 4]);
  assert.deepEqual(await resultOf("throttles / reads * 100"), [0, 2.5, 0], "a missing point counts as 0");
  for (const [expression, values] of [
    ["reads + throttles", [60, 123, 240]],
    ["reads / throttles", [40]],
    ["AVG([reads, throttles])", [30, 61.5, 120]],
    ["reads > 100 AND FILL(throttles, 0) < 1", [0, 0, 1]],
    ["reads == 60 || throttles != 0", [1, 1, 0]],
    ["IF(reads > 100, throttles)", [3, 0]],
    ["IF(reads < 100, 1, throttles)", [1, 3]],
    ["IF(0, reads)", []],
    ["SUM(METRICS())", [60, 123, 240]],
    ['SUM(METRICS("thrott") * 2)', [6]],
    ["reads / METRIC_COUNT(METRICS())", [30, 60, 120]],
    ["FILL(throttles, REPEAT)", [3, 3, 3]],
    ["FILL(throttles, reads)", [60, 3, 240]],
    ["FILL(IF(reads != 120, reads), LINEAR)", [60, 150, 240]],
    ["RATE(reads)", [1, 2]],
    ["DIFF(reads)", [60, 120]],
    ["RUNNING_SUM(reads)", [60, 180, 420]],
    ["ABS(CEIL(-reads / 50))", [1, 2, 4]],
    ["TIME_SERIES(1.5e1)", [15, 15, 15]],
    ["DATAPOINT_COUNT(METRICS())", [1, 2, 1]],
    ["STDDEV([reads, reads * 3])", [60, 120, 240]],
    ["LAST(METRICS())", [3]],
  ] as const)
    assert.deepEqual(await resultOf(expression), values, expression);
  assert.deepEqual(await resultOf("-(FILL(throttles, 0) - 2 ^ 3)"), [8, 5, 8]);
  assert.deepEqual(await resultOf("SUM([reads, throttles])"), [60, 123, 240]);
  assert.deepEqual(await resultOf("reads / AVG(reads) * 7"), [3, 6, 12]);
  assert.deepEqual(await resultOf("MIN([reads, throttles])"), [60, 3, 240]);
  assert.deepEqual(await resultOf("MAX([reads, FILL(throttles, 100)])"), [100, 120, 240]);
  assert.deepEqual(await resultOf("reads - MIN(reads) - MAX(reads) / 2"), [-120, -60, 60]);
  assert.deepEqual(await resultOf("reads * 0 + 2 ^ 3 ^ 2 / 2"), [256, 256, 256]);
  assert.deepEqual(await resultOf("1 / (reads - 60)"), [1 / 60, 1 / 180]);
  assert.deepEqual(await resultOf(`${"(".repeat(49)}reads${")".repeat(49)}`), [60, 120, 240]);
  for (const [expression, message] of [
    ["ANOMALY_DETECTION_BAND(reads)", /^The function ANOMALY_DETECTION_BAND: not supported/],
    ["SUM(reads, reads)", /SUM has other arguments/],
    ["FILL(reads)", /FILL has other arguments/],
    ["AVG()", /AVG has other arguments/],
    ["(reads", /"\)" is missing/],
    ["[reads] + [reads]", /at most one list/],
    ["SUM([reads, 1])", /time series only/],
    ["SUM(reads)", /must give a time series/],
    ["reads +", /ends too early/],
    ["e + 1", /depends on itself/],
    ["reads reads", /not expected/],
    ["other", /no query with the id other/],
    ["reads $", /"\$" is not understood/],
    [`${"(".repeat(900)}reads`, /nested too deeply/],
    ["-".repeat(2000), /the limit is 50 levels/],
    [`reads${" + 1".repeat(511)}`, /at most 2048 characters/],
  ] as const)
    assert.match(await resultOf(expression), message);
});

test("an expression that gives a list has a result for each series, and the work of a request is bounded", async () => {
  const reads = { Id: "q0", ReturnData: false, ...statOf("ConsumedReadCapacityUnits") };
  const ask = (queries: readonly object[], times = span) =>
    sendJson("GetMetricData", { ...times, MetricDataQueries: [reads, ...queries] });
  const { MetricDataResults } = await ask([{ Id: "all", Label: "Twice", Expression: "[q0, q0] * 2" }]);
  assert.deepEqual(
    MetricDataResults.map(({ Label }: { readonly Label: string }) => Label),
    Array(2).fill("Twice ConsumedReadCapacityUnits"),
  );
  const filled = await ask([{ Id: "e", Expression: "FILL(q0, 0)" }], { ...span, EndTime: 4e9 });
  assert.match(filled.message, /at most 100800 data points/);
  const days = (count: number) => ({ StartTime: 0, EndTime: count * 86_400 });
  assert.match(
    (await ask([{ Id: "e", Expression: "TIME_SERIES(1)" }], days(300))).message,
    /at most 100800 data points, and this one has 432000/,
  );
  const many = Array.from({ length: 20 }, (_, at) => ({ Id: `e${at}`, Expression: "TIME_SERIES(1)" }));
  assert.match((await ask(many, days(30))).message, /at most 1000000 data points, intermediate/);
  const chain = Array.from({ length: 499 }, (_, at) => ({
    Id: `q${499 - at}`,
    ReturnData: at === 0,
    Expression: `${"(".repeat(45)}q${498 - at}${")".repeat(45)}`,
  }));
  assert.deepEqual((await ask(chain)).MetricDataResults[0].Values, [240, 120, 60]);
});

test("FILL gives a value for each period of the time that was asked for", async () => {
  const MetricDataQueries = [
    { Id: "throttles", ReturnData: false, ...statOf("ReadThrottleEvents") },
    { Id: "all", Expression: "FILL(throttles, 7)" },
    { Id: "sum", Expression: "FILL(SUM([throttles]), 7)" },
  ];
  const { MetricDataResults } = await sendJson("GetMetricData", {
    ...span,
    ScanBy: "TimestampAscending",
    MetricDataQueries,
  });
  const expected = [7, 3, 7, 7, 7, 7, 7, 7, 7, 7];
  assert.deepEqual(
    MetricDataResults.map(({ Values }: { readonly Values: object }) => Values),
    [expected, expected],
  );
});

test("the query protocol marks server errors as Receiver, and accepts names of at most twelve parts", async () => {
  const callWith = (name: string) =>
    queryCall(
      {
        id: "1",
        method: "POST",
        path: "/",
        query: "",
        headers: { "content-type": "application/x-www-form-urlencoded" },
        body: Buffer.from(`Action=ListMetrics&Version=1&${name}=x`),
      },
      { version: "1", namespace: "n" },
    );
  const call = callWith("a.b");
  const blame = async (status: number) =>
    /<Type>(.*)<\/Type>/.exec(String((await call?.reject(new DynamoDbException("E", "", status)))?.body))?.[1];
  assert.deepEqual(await Promise.all([400, 499, 500, 503].map(blame)), ["Sender", "Sender", "Receiver", "Receiver"]);
  const deepest = Array.from({ length: 12 }, (_, at) => `p${at}`).join(".");
  assert.equal(typeof callWith(deepest)?.input, "object");
  assert.match(String(callWith(`${deepest}.more`)?.input), /limit of 12 levels/);
});

test("requests for other services are not claimed", () => {
  const form = { "content-type": "application/x-www-form-urlencoded" };
  const body = Buffer.from("Action=GetCallerIdentity&Version=2011-06-15");
  assert.equal(send({ headers: form, body }), undefined);
  assert.equal(send({ headers: { "x-amz-target": "DynamoDB_20120810.GetItem" }, body: Buffer.from("{}") }), undefined);
});

test("periods are whole minutes up to fifteen days, or short ones that show each minute", () => {
  assert.deepEqual([1, 5, 10, 20, 30, 60, 120, 1_296_000].map(periodOf), [
    ...Array(6).fill(60_000),
    120_000,
    1_296_000_000,
  ]);
  for (const seconds of [-60, 0, 2, 59, 90, 1_296_060])
    assert.throws(() => periodOf(seconds), /Period must be/, String(seconds));
  for (const name of ["SampleCount", "p0", "p99.9", "p100"]) assert.equal(checkedStatistic(name), name);
  for (const name of ["Median", "p", "p101", "p100.5"])
    assert.throws(() => checkedStatistic(name), /is not one of/, name);
});

test("a request for statistics is for 1,440 points at most, and says which", async () => {
  const ask = (change: object) =>
    sendJson("GetMetricStatistics", {
      ...span,
      Namespace: "AWS/DynamoDB",
      MetricName: "ConsumedReadCapacityUnits",
      Dimensions: [{ Name: "TableName", Value: "Orders" }],
      Period: 60,
      Statistics: ["Sum"],
      ...change,
    });
  const countOf = async (change: object): Promise<number> => (await ask(change)).Datapoints.length;
  assert.equal(await countOf({ EndTime: span.StartTime + 1440 * 60 }), 3);
  assert.match((await ask({ EndTime: span.StartTime + 1441 * 60 })).message, /more than 1440 datapoints/);
  assert.equal(await countOf({ EndTime: span.StartTime + 60 }), 1);
  assert.match((await ask({ EndTime: span.StartTime })).message, /StartTime must be less/);
  assert.match((await ask({ Statistics: [] })).message, /At least one of/);
  assert.deepEqual(
    [
      await countOf({ Namespace: "AWS/EC2" }),
      await countOf({ Dimensions: [] }),
      await countOf({
        Dimensions: [
          { Name: "TableName", Value: "Orders" },
          { Name: "Colour", Value: "red" },
        ],
      }),
    ],
    [0, 0, 0],
  );
  const {
    Datapoints: [point],
  } = await ask({ Statistics: [], ExtendedStatistics: ["p100"] });
  assert.deepEqual(point, { Timestamp: span.StartTime, Unit: "Count", ExtendedStatistics: { p100: 30 } });
});

test("a request for data has 1 to 500 queries with ids of their own", async () => {
  const ask = async (count: number, idOf = (number: number) => `m${number}`) => {
    const MetricDataQueries = Array.from({ length: count }, (_, number) => ({
      Id: idOf(number),
      ...statOf("UserErrors"),
    }));
    const { message, MetricDataResults } = await sendJson("GetMetricData", { ...span, MetricDataQueries });
    return message ?? MetricDataResults.length;
  };
  assert.equal(await ask(500), 500);
  for (const count of [0, 501]) assert.match(await ask(count), /1 to 500/);
  assert.match(await ask(2, () => "m"), /must be unique/);
});

test("metrics are listed by namespace, name and dimensions", async () => {
  const countOf = async (wanted: object): Promise<number> => (await sendJson("ListMetrics", wanted)).Metrics.length;
  for (const [wanted, count] of [
    [{}, 2],
    [{ Namespace: "AWS/EC2" }, 0],
    [{ MetricName: "ReadThrottleEvents" }, 1],
    [{ Dimensions: [{ Name: "TableName" }] }, 2],
    [{ Dimensions: [{ Name: "TableName", Value: "Other" }] }, 0],
    [{ NextToken: "1" }, 1],
  ] as const)
    assert.equal(await countOf(wanted), count, JSON.stringify(wanted));
  for (const NextToken of ["-1", "x"])
    assert.match((await sendJson("ListMetrics", { NextToken })).message, /next token is invalid/);
});

test("a list has a token for more only when there is more", () => {
  const items = [{ a: 1 }, { a: 2 }, { a: 3 }, { a: 4 }];
  assert.deepEqual(pageOf("Items", items, 2, {}), { Items: items.slice(0, 2), NextToken: "2" });
  assert.deepEqual(pageOf("Items", items, 2, { NextToken: "2" }), { Items: items.slice(2) });
});

test("members are accepted as strings or in their own type, and rejected in any other", () => {
  const { textIn, numberIn, flagIn, timeIn, textsIn, structuresIn, structureIn } = members;
  const when = new Date(1_700_000_000_500);
  for (const [read, value, expected] of [
    [textIn, "a", "a"],
    [numberIn, "1.5", 1.5],
    [numberIn, 2, 2],
    [flagIn, "true", true],
    [flagIn, "false", false],
    [flagIn, true, true],
    [timeIn, 1_700_000_000.5, +when],
    [timeIn, "1700000000.5", +when],
    [timeIn, when, +when],
    [timeIn, when.toISOString(), +when],
    [textsIn, ["a"], ["a"]],
    [structuresIn, [{}], [{}]],
    [structureIn, {}, {}],
  ] as const)
    assert.deepEqual(read({ it: value }, "it"), expected, `${read.name} of ${String(value)}`);
  for (const read of [textIn, numberIn, flagIn, timeIn]) {
    for (const nothing of [undefined, null, ""]) assert.equal(read({ it: nothing }, "it"), undefined, read.name);
  }
  for (const [read, value] of [
    [textIn, 1],
    [numberIn, "x"],
    [numberIn, true],
    [flagIn, "yes"],
    [flagIn, 1],
    [timeIn, "soon"],
    [timeIn, {}],
    [textsIn, "a"],
    [textsIn, [1]],
    [structuresIn, ["a"]],
    [structuresIn, [null]],
    [structureIn, []],
    [structureIn, "a"],
  ] as const)
    assert.throws(
      () => read({ it: value }, "it"),
      /^\w*: The parameter it must be/,
      `${read.name} of ${String(value)}`,
    );
});

test("Contributor Insights rules report the most accessed or most throttled keys in a time range", async () => {
  const { InsightRules } = await sendJson("DescribeInsightRules", {});
  assert.deepEqual(
    InsightRules.map(({ Name }: { readonly Name: string }) => Name),
    ["PKC-Orders", "PKT-Orders", "PKT-Orders-ByDay", "SKT-Orders-ByDay"].map(
      (rule) => `DynamoDBContributorInsights-${rule}-5`,
    ),
  );
  const accessed = await sendJson("GetInsightRuleReport", { RuleName: InsightRules[0].Name, Period: 60, ...span });
  assert.deepEqual([accessed.KeyLabels, accessed.AggregateValue, accessed.ApproximateUniqueCount], [["Id"], 4, 2]);
  assert.deepEqual(accessed.Contributors[0], {
    Keys: ["b"],
    ApproximateAggregateValue: 3,
    Datapoints: [
      { Timestamp: start / 1000, ApproximateValue: 2 },
      { Timestamp: start / 1000 + 60, ApproximateValue: 1 },
    ],
  });
  const countOf = async (change: object): Promise<number> =>
    (await sendJson("GetInsightRuleReport", { RuleName: InsightRules[0].Name, Period: 60, ...others, ...change }))
      .Contributors.length;
  assert.deepEqual(
    [await countOf({}), await countOf({ MaxContributorCount: 11 }), await countOf({ MaxContributorCount: 200 })],
    [10, 11, 100],
  );
  const throttled = await sendJson("GetInsightRuleReport", { RuleName: InsightRules[1].Name, Period: 60, ...span });
  assert.deepEqual([throttled.AggregateValue, throttled.Contributors[0].Keys], [1, ["b"]]);
  assert.equal(
    (await sendJson("GetInsightRuleReport", { RuleName: "none", Period: 60, ...span })).__type.split("#").at(-1),
    "ResourceNotFoundException",
  );
});

test("the report of a global index is refused, because the request log has only the keys of its table", async () => {
  const RuleName = "DynamoDBContributorInsights-PKT-Orders-ByDay-5";
  const { message } = await sendJson("GetInsightRuleReport", { RuleName, Period: 60, ...span });
  assert.match(message, /^The report of a global index: not supported .* --heat Orders\/ByDay/);
});
