// Tests that the capacity model's verdict accounts for scheduled scaling and for what its files leave out, and that an
// omission which cannot change the verdict leaves the answer plain.
import assert from "node:assert/strict";
import { test } from "node:test";
import { actionTimesOf } from "@azimuth/experiments/capacity-scaling/action-times.ts";
import { plan, predict, predictUnthrottled } from "./capacity-files.ts";

const json = JSON.stringify;
const keyOf = (AttributeName: string) => [{ AttributeName, KeyType: "HASH" }];
const attributes = (...names: string[]) => names.map((AttributeName) => ({ AttributeName, AttributeType: "S" }));
const units = (count: unknown) => ({ ReadCapacityUnits: count, WriteCapacityUnits: count });
const definition = { KeySchema: keyOf("id"), AttributeDefinitions: attributes("id"), ProvisionedThroughput: units(10) };
const tableOf = (more = {}) => ({ Type: "AWS::DynamoDB::Table", Properties: { ...definition, ...more } });
const writeUnits = { ResourceId: "table/Orders", ScalableDimension: "dynamodb:table:WriteCapacityUnits" };
const bounds = { ...writeUnits, MinCapacity: 10, MaxCapacity: 900 };
const policy = { ...writeUnits, TargetTrackingScalingPolicyConfiguration: { TargetValue: 50 } };
const daily = (hour: number, ScalableTargetAction: object) => ({
  Schedule: `cron(0 ${hour} * * ? *)`,
  ScalableTargetAction,
});
const nightlyCap = [daily(22, { MaxCapacity: 40 }), daily(6, { MaxCapacity: 900 })];
const morningFloor = [daily(8, { MinCapacity: 600 }), daily(18, { MinCapacity: 10 })];
const step = "load: { put: { 0s: 5, 10min: 5, 601s: 500, 20min: 500 } }";
const steady = (rate: number, duration = "10min") => `load: { put: ${rate} }\nduration: ${duration}`;

const ask = (file: object, rest: string, table = "", files = {}) =>
  predictUnthrottled(
    `table: { file: t.json, itemSize: 1KB, existing: true, ${table} }\nkeys: { id: unique }\n${rest}`,
    {
      "t.json": json(file),
      ...files,
    },
  );

function scheduled(ScheduledActions: unknown, { hasPolicy = true, target = {}, table = {} } = {}) {
  const Target = {
    Type: "AWS::ApplicationAutoScaling::ScalableTarget",
    Properties: { ...bounds, ScheduledActions, ...target },
  };
  const Policy = { Type: "AWS::ApplicationAutoScaling::ScalingPolicy", Properties: policy };
  return { Resources: { Orders: tableOf(table), Target, ...(hasPolicy && { Policy }) } };
}

test("a constant load for a whole day meets the schedule's lowest maximum", async () => {
  const { verdict, text, measures } = await ask(scheduled(nightlyCap), steady(80, "1d"));
  assert.equal(verdict, "throttled");
  assert.match(text, /^From hour 16.* maximum of 40 write units a second and needs 80\.$/m);
  // Half of the writes are throttled for eight hours.
  assert.ok(Math.abs(measures.throttledPercent! - 100 / 6) < 0.5, text);
});

test("without a start, a schedule is a condition only if its bounds give different verdicts", async () => {
  const capped = await ask(scheduled(nightlyCap), steady(80));
  assert.match(
    capped.text,
    /^Throttles if the load comes while the schedule keeps the write units of the table between 10 and 40\. Give "start"/,
  );
  assert.match(
    (await ask(scheduled(morningFloor), step)).text,
    /^Throttles if the schedule has not raised .* 600 and 900\. Give "start"/,
  );
  for (const [file, rate, table, verdict] of [
    [scheduled(nightlyCap), 30, "", "clear"],
    [scheduled(morningFloor), 80, "", "clear"],
    [scheduled(morningFloor), 3_000, "", "throttled"],
    [scheduled(nightlyCap), 80, "writeUnits: 100", "clear"],
    [scheduled(nightlyCap), 80, "mode: on-demand", "clear"],
    [scheduled(nightlyCap, { target: { SuspendedState: { ScheduledScalingSuspended: true } } }), 80, "", "clear"],
  ] as const)
    assert.equal((await ask(file, steady(rate), table)).verdict, verdict, `${rate} ${table}`);
});

test("a start settles a schedule, also one without a policy", async () => {
  const fixed = [daily(8, { MinCapacity: 600, MaxCapacity: 600 }), daily(18, { MinCapacity: 10, MaxCapacity: 10 })];
  for (const file of [scheduled(morningFloor), scheduled(fixed, { hasPolicy: false })]) {
    for (const [time, verdict] of [
      ["07:55", "clear"],
      ["12:00", "clear"],
      ["07:00", "throttled"],
      ["08:30+02:00", "throttled"],
    ]) {
      assert.equal((await ask(file, `${step}\nstart: 2026-11-03T${time}`)).verdict, verdict, time);
    }
  }
  await assert.rejects(ask(scheduled(fixed), `${step}\nstart: morning`), /start.*a date and a time/);
});

test("an action runs at the times of its expression, in its time zone", () => {
  const timesOf = (schedule: string, more = {}) => {
    const action = {
      schedule,
      timeZone: "UTC",
      startMs: undefined,
      endMs: undefined,
      minUnits: 1,
      maxUnits: 1,
      ...more,
    };
    return actionTimesOf(action)
      ?.around(Date.UTC(2026, 9, 31), Date.UTC(2026, 10, 2, 23))
      .map((ms) => new Date(ms).toISOString().slice(5, 16))
      .join(" ");
  };
  // 31 October 2026 is a Saturday, and New York's summer time ends on the next day.
  assert.equal(timesOf("cron(30 6 ? * MON-FRI *)"), "10-30T06:30 11-02T06:30");
  assert.equal(timesOf("cron(0 9 ? * 7-1 *)", { timeZone: "America/New_York" }), "10-25T13:00 10-31T13:00 11-01T14:00");
  assert.equal(timesOf("cron(0/30 4 1 JAN,NOV ? 2026)"), "01-01T04:30 11-01T04:00 11-01T04:30");
  assert.equal(
    timesOf("cron(0 9 * * ? *)", { startMs: Date.UTC(2026, 10, 1), endMs: Date.UTC(2026, 10, 2) }),
    "11-01T00:00 11-01T09:00",
  );
  assert.equal(timesOf("at(2026-11-01T12:00:00)", { timeZone: "Asia/Kolkata" }), "11-01T06:30");
  for (const schedule of ["rate(2 hours)", "cron(0 9 * * ?)", "cron(0 25 * * ? *)", "at(noon)"]) {
    assert.equal(timesOf(schedule), undefined, schedule);
  }
  assert.equal(timesOf("cron(0 9 * * ? *)", { timeZone: "Nowhere" }), undefined);
});

test("the answer names a schedule that the model cannot read", async () => {
  for (const [action, name] of [
    [daily(25, { MaxCapacity: 40 }), '"cron(0 25 * * ? *)"'],
    [{ ...daily(9, { MaxCapacity: 40 }), Timezone: "Nowhere" }, '"cron(0 9 * * ? *)" in the time zone "Nowhere"'],
  ] as const) {
    const { point } = await ask(scheduled([...morningFloor, action]), steady(80));
    assert.ok(
      point.inferred.join(" ").includes(`because ${name} is invalid or not supported.`),
      point.inferred.join(" "),
    );
  }
});

const consumed = "ConsumedWriteCapacityUnits";
const timeAt = (minute: number) => new Date(Date.UTC(2026, 10, 3, 8, minute)).toISOString();
const minutes = Array.from({ length: 20 }, (_, minute) => minute);
const statistics = (Label: unknown, rateAt: (minute: number) => number) =>
  json({ Label, Datapoints: minutes.map((minute) => ({ Timestamp: timeAt(minute), Sum: 60 * rateAt(minute) })) });
const described = (more = {}) => ({
  Table: { TableName: "Orders", ...definition, ItemCount: 1e6, TableSizeBytes: 1e9, ...more },
});

test("a replay follows the scheduled actions from the time of its metrics", async () => {
  const files = {
    "a.json": json({ ScalableTargets: [bounds] }),
    "b.json": json({ ScalingPolicies: [policy] }),
    "w.json": statistics(consumed, (minute) => (minute < 10 ? 5 : 500)),
  };
  const of = (list: object, scaling = "a.json, b.json, c.json") =>
    ask(described(), "load: { put: w.json }", `scaling: [${scaling}]`, { ...files, "c.json": json(list) });
  const ScheduledActions = morningFloor.map((action) => ({ ...writeUnits, ...action }));
  assert.equal((await of({ ScheduledActions })).verdict, "clear");
  assert.equal((await of({ ScheduledActions: [] })).verdict, "throttled");
  assert.match(
    (await of({}, "a.json, b.json")).text,
    /^Throttles if auto scaling has no schedule\. Give .*describe-scheduled-actions/,
  );
  assert.deepEqual((await of({ ScalableTargets: [], NextToken: "2" }, "b.json, c.json")).dependsOn, ["table.scaling"]);
  await assert.rejects(of({ ScheduledActions, NextToken: "2" }), /lacks a page of scheduled actions/);
});

test("auto scaling that is suspended or unreadable can still lower the units", async () => {
  const table = { ProvisionedThroughput: units(900) };
  const late = "load: { put: { 0s: 5, 30min: 5, 1801s: 500, 40min: 500 } }";
  const suspended = scheduled([], { table, target: { SuspendedState: { DynamicScalingOutSuspended: true } } });
  assert.equal((await ask(suspended, late)).verdict, "throttled");
  const unreadable = scheduled([], { table, target: { MinCapacity: { "Fn::ImportValue": "min" } } });
  assert.match((await ask(unreadable, late)).text, /^Throttles if auto scaling lowers the table file's units/);
  assert.equal((await ask(unreadable, steady(500))).verdict, "clear");
});

const replay = (text: string, load = "", writes = 500) =>
  predictUnthrottled(`table: { writeUnits: ${writes}, itemSize: 1KB }\nload: { put: m.txt, statistic: Sum, ${load} }`, {
    "m.txt": text,
  });

test("a metric that lacks a page gets no plain all-clear, and a plain alarm", async () => {
  const page = (StatusCode: string | undefined, from = 0) => ({
    Id: "w",
    Label: consumed,
    StatusCode,
    Timestamps: [timeAt(from), timeAt(from + 1)],
    Values: [6_000, 6_000],
  });
  const sheet = (status: string) =>
    `Id,m1\nStatusCode,${status}\nLabel,${consumed}\n${timeAt(0)},6000\n${timeAt(1)},6000`;
  const data = (MetricDataResults: object[], NextToken?: string) => json({ MetricDataResults, NextToken });
  for (const text of [
    data([page("PartialData")], "2"),
    data([page("InternalError")]),
    data([page(undefined)], "2"),
    sheet("PartialData"),
  ]) {
    assert.partialDeepStrictEqual(await replay(text), { verdict: "conditional", dependsOn: ["all pages of m.txt"] });
    assert.equal((await replay(text, "", 5)).verdict, "throttled");
  }
  for (const text of [
    data([page("PartialData", 2), page("Complete")]),
    data([page("Complete")], "2"),
    sheet("Complete"),
  ]) {
    assert.equal((await replay(text)).verdict, "clear");
  }
});

test("a metric that is not the traffic is refused, unless it adds to a load or the load says how to read it", async () => {
  for (const label of [
    "ProvisionedWriteCapacityUnits",
    "AccountMaxWrites",
    "OnDemandMaxWriteRequestUnits",
    "SuccessfulRequestLatency",
  ]) {
    await assert.rejects(
      replay(statistics(label, () => 1)),
      new RegExp(`${label} does not measure traffic; download ${consumed}`),
    );
  }
  assert.equal(
    (
      await replay(
        statistics("ProvisionedWriteCapacityUnits", () => 50),
        "counts: units, per: 1s",
      )
    ).verdict,
    "throttled",
  );
  const throttles = statistics("WriteThrottleEvents", () => 1);
  await assert.rejects(replay(throttles), /WriteThrottleEvents does not count all writes/);
  assert.equal((await replay(throttles, "counts: requests")).verdict, "clear");
  assert.equal((await plan("load: [{ put: 5 }, { put: m.txt }]", { "m.txt": throttles })).input.traffic.length, 2);
});

test("consumed units with different starts stay aligned, unless their times do not overlap", async () => {
  const from = (first: number) =>
    json({ Label: consumed, Datapoints: [0, 1].map((at) => ({ Timestamp: timeAt(first + at), Sum: 60 * 400 })) });
  const of = (first: number) =>
    predictUnthrottled(
      "table: { writeUnits: 500, itemSize: 1KB }\ncluster: { burst: 1s }\nload: [{ put: b.json }, { put: a.json }]",
      {
        "a.json": statistics(consumed, (minute) => (minute < 10 ? 400 : 10)),
        "b.json": from(first),
      },
    );
  const startOf = ({ point }: Awaited<ReturnType<typeof of>>) =>
    point.input.traffic[0]!.rate.find(({ perSecond }) => perSecond > 0)!.second;
  const [later, nextDay] = [await of(15), await of(24 * 60)];
  assert.deepEqual([startOf(later), later.verdict], [900, "clear"]);
  assert.deepEqual([startOf(nextDay), nextDay.verdict], [0, "throttled"]);
});

test("consumed units are idle after their last data point, even if it is the only one", async () => {
  const verdictOf = async (...busyMinutes: number[]) => {
    const Datapoints = busyMinutes.map((minute) => ({ Timestamp: timeAt(minute), Sum: 60 * 400 }));
    const { verdict } = await predictUnthrottled(
      "table: { writeUnits: 500, itemSize: 1KB }\ncluster: { burst: 1s }\n" +
        "load: [{ put: b.json, per: 1min }, { put: a.json }]",
      {
        "a.json": statistics(consumed, (minute) => (minute < 10 ? 10 : 400)),
        "b.json": json({ Label: consumed, Datapoints }),
      },
    );
    return verdict;
  };
  assert.deepEqual([await verdictOf(0, 1), await verdictOf(2, 3), await verdictOf(2)], ["clear", "clear", "clear"]);
  assert.deepEqual([await verdictOf(9, 10), await verdictOf(15)], ["throttled", "throttled"]);
});

test("a label that is not a string gets one sentence", async () => {
  const deep = "[".repeat(50_000) + "]".repeat(50_000);
  await assert.rejects(
    replay(statistics("X", () => 1).replace('"X"', deep)),
    /m.txt: it is nested deeper than the limit of 32 levels/,
  );
  await assert.rejects(replay(statistics({ toString: 1 }, () => 1)), /m.txt: its Label is not a string/);
});

test("more than the recorded reads depends on the reads of each global index", async () => {
  const index = { IndexName: "ByUser", KeySchema: keyOf("user"), Projection: { ProjectionType: "ALL" } };
  const file = described({
    AttributeDefinitions: attributes("id", "user"),
    ProvisionedThroughput: units(900),
    GlobalSecondaryIndexes: [{ ...index, ProvisionedThroughput: units(200), ItemCount: 1e6, IndexSizeBytes: 1e9 }],
  });
  const files = { "r.json": statistics("ConsumedReadCapacityUnits", () => 150) };
  const of = (loads: string, table = "") => ask(file, `load: [${loads}]`, `scaling: [], ${table}`, files);
  const [recorded, doubled] = ["{ get: r.json }", "{ get: r.json, scale: 2 }"];
  assert.equal(
    (await of(doubled)).text,
    "No request is throttled if the reads of the index ByUser need at most 200 units a second. " +
      "Give a load that queries ByUser to settle this.\n" +
      "This holds for averages over 60 s, which are all that the rates show. A shorter burst may be throttled.",
  );
  assert.equal((await of(recorded, "indexes: { ByUser: { readUnits: 50 } }")).verdict, "conditional");
  assert.match((await of(recorded)).point.inferred.join("\n"), /no reads of the index ByUser/);
  for (const [loads, verdict] of [
    [recorded, "clear"],
    ["{ get: 300 }", "clear"],
    [`${doubled}, { query: 0, index: ByUser }`, "clear"],
    [`${doubled}, { query: r.json, index: ByUser, scale: 2 }`, "throttled"],
    ["{ get: r.json, scale: 20 }", "throttled"],
  ])
    assert.equal((await of(loads!)).verdict, verdict, loads);
});

test("a duration is a condition only if it ends before the peak", async () => {
  const of = (ramp: string) =>
    predictUnthrottled(`table: { writeUnits: 50, itemSize: 1KB }\nload: { put: { ${ramp} } }\nduration: 1min`, {});
  assert.match(
    (await of("0s: 5, 1h: 500")).text,
    /^No request is throttled if the load ends after .*, before its peak/,
  );
  for (const ramp of ["0s: 40, 1h: 5", "0s: 5, 1min: 40, 1h: 40", "10min: 40, 1h: 5"])
    assert.equal((await of(ramp)).verdict, "clear");
});

test("a part of a template that is not applied is a condition only if it can reach the table", async () => {
  const Orders = tableOf();
  const Properties = { Parameters: { table: { Ref: "Orders" } } };
  const call = (action: string) => ({
    Type: "Custom::AWS",
    Properties: { Create: json({ action, parameters: { TableName: "Orders" } }) },
  });
  const ifElse = (path: string) => ({
    service: "shop",
    custom: { serverlessIfElse: [{ If: "true", Set: { [path]: 1 } }] },
    resources: { Resources: { Orders } },
  });
  const [both, plain] = [
    ["conditional", "conditional"],
    ["clear", "throttled"],
  ];
  for (const [file, verdicts] of [
    [{ Transform: "Defaults", Resources: { Orders } }, both],
    [{ Transform: "AWS::Serverless-2016-10-31", Resources: { Orders } }, plain],
    [{ Resources: { Orders, Inner: { Type: "AWS::CloudFormation::Stack", Properties } } }, ["clear", "conditional"]],
    [{ Resources: { Orders, Inner: { Type: "AWS::CloudFormation::Stack" } } }, plain],
    [{ Resources: { Orders, Call: call("updateTable") } }, both],
    [{ Resources: { Orders, Call: call("putItem") } }, plain],
    [ifElse("resources.Resources.Orders.Properties.BillingMode"), both],
    [ifElse("provider.timeout"), plain],
    [ifElse("resources.Resources.Orders.DeletionPolicy"), plain],
    [ifElse("resources.Resources.Orders.Properties.Tags.0"), plain],
  ] as const) {
    assert.deepEqual(
      [(await ask(file, steady(5))).verdict, (await ask(file, steady(500))).verdict],
      verdicts,
      json(file),
    );
  }
});

test("an unreadable maximum concerns only an all-clear, and an unreadable warm throughput only an alarm", async () => {
  const imported = { "Fn::ImportValue": "units" };
  const verdictsOf = async (more: object) => {
    const Properties = { ...definition, BillingMode: "PAY_PER_REQUEST", Replicas: [{ Region: "us-east-1" }], ...more };
    const file = { Resources: { Orders: { Type: "AWS::DynamoDB::GlobalTable", Properties } } };
    const head = "table: { file: t.json, itemSize: 1KB }\nkeys: { id: unique }";
    const of = async (rate: number) =>
      (await predictUnthrottled(`${head}\n${steady(rate, "1min")}`, { "t.json": json(file) })).verdict;
    return [await of(100), await of(9_000)];
  };
  assert.deepEqual(await verdictsOf({ WriteOnDemandThroughputSettings: { MaxWriteRequestUnits: imported } }), [
    "conditional",
    "throttled",
  ]);
  assert.deepEqual(await verdictsOf({ WarmThroughput: { WriteUnitsPerSecond: imported } }), ["clear", "conditional"]);
});

test("an ignored value of a parameter is a condition only if it gives another table", async () => {
  const Orders = tableOf({
    TableName: "${env:ORDERS_NAME, 'dev'}",
    ProvisionedThroughput: units("${env:ORDERS_UNITS, 10}"),
  });
  const service = { service: "shop", resources: { Resources: { Orders } } };
  const of = async (dotenv: string, table = "") => (await ask(service, steady(5), table, { ".env": dotenv })).dependsOn;
  assert.deepEqual(await of("ORDERS_UNITS=1"), ["table.parameters.ORDERS_UNITS"]);
  assert.deepEqual(await of("ORDERS_UNITS=1", "parameters: { ORDERS_UNITS: 20 }"), []);
  assert.deepEqual(await of("ORDERS_NAME=prod\nORDERS_UNITS=10"), []);
  const Parameters = { Units: { Type: "Number", Default: 10 } };
  const template = { Parameters, Resources: { Orders: tableOf({ ProvisionedThroughput: units({ Ref: "Units" }) }) } };
  assert.deepEqual((await ask(template, steady(5), "parameters: { units: 1 }")).dependsOn, ["table.parameters.Units"]);
});

test("units that an earlier action has raised remain only if no policy lowers them", async () => {
  const of = (file: object, rest: string) =>
    predictUnthrottled(`table: { file: t.json, itemSize: 1KB, existing: false }\nkeys: { id: unique }\n${rest}`, {
      "t.json": json(file),
    });
  const early = `${steady(500)}\nstart: 2026-11-03T07:00`;
  assert.equal((await of(scheduled(morningFloor), early)).verdict, "throttled");
  assert.equal((await of(scheduled(morningFloor, { hasPolicy: false }), early)).verdict, "clear");
  assert.deepEqual((await of(scheduled(morningFloor), steady(500, "1d"))).dependsOn, ['"start"']);
});

test("a schedule that ended years ago leaves the bounds of its last action", async () => {
  const period = { StartTime: "2023-01-01T00:00:00Z", EndTime: "2024-01-01T00:00:00Z" };
  const file = scheduled(nightlyCap.map((action) => ({ ...action, ...period })));
  assert.equal((await ask(file, `${steady(80)}\nstart: 2026-11-03T12:00`)).verdict, "throttled");
});

test("the listed bounds replace those of an action that ended before the metrics", async () => {
  const once = (day: string, MinCapacity: number) => ({
    ...writeUnits,
    Schedule: `at(${day}T00:00:00)`,
    ScalableTargetAction: { MinCapacity },
  });
  const of = async (...ScheduledActions: object[]) =>
    (
      await ask(described(), "load: { put: w.json, scale: 2 }", "scaling: [a.json]", {
        "a.json": json({ ScalableTargets: [bounds], ScalingPolicies: [policy], ScheduledActions }),
        "w.json": statistics(consumed, (minute) => (minute < 10 ? 2 : 250)),
      })
    ).verdict;
  assert.equal(await of(once("2025-11-28", 600)), "throttled");
  assert.equal(await of(once("2026-11-02", 600), once("2026-11-04", 10)), "clear");
});

test("a schedule with too many times is bounded instead of followed", async () => {
  const scheduleOf = async (count: number) => {
    const actions = Array.from({ length: count }, (_, at) => ({
      Schedule: "cron(* * * * ? *)",
      ScalableTargetAction: { MinCapacity: 10 + at },
    }));
    const files = { "t.json": json(scheduled(actions)) };
    const point = await plan(`table: { file: t.json }\n${steady(5, "1h")}\nstart: 2026-11-03T07:00`, files);
    return point.input.table.autoScaling?.write?.schedule;
  };
  assert.equal((await scheduleOf(2))?.at(-1)?.second, 3_600);
  assert.equal(await scheduleOf(20), undefined);
});

test("throttle events add to the consumed units at their own times", async () => {
  const Datapoints = [10, 11].map((minute) => ({ Timestamp: timeAt(minute), Sum: 6_000 }));
  const events = json({ Label: "WriteThrottleEvents", Datapoints });
  const files = { "w.json": statistics(consumed, (minute) => (minute < 5 ? 400 : 100)), "e.json": events };
  for (const counts of ["", ", counts: requests"]) {
    const { verdict, measures } = await predictUnthrottled(
      `table: { writeUnits: 410, itemSize: 1KB }\ncluster: { burst: 1s }\nload: [{ put: w.json }, { put: e.json${counts} }]`,
      files,
    );
    assert.equal(verdict, "clear");
    assert.equal(Math.round(measures.servedPerSecond!), (5 * 400 + 15 * 100 + 2 * 100) / 20);
  }
});

const askReplay = (file: object, loads: string, files: object, table = "") =>
  predict(`table: { file: t.json, itemSize: 1KB, scaling: [], ${table} }\nkeys: { id: unique }\nload: [${loads}]`, {
    "t.json": json(file),
    ...files,
  });
const eventsOf = (Label: string, ...busyMinutes: number[]) =>
  json({ Label, Datapoints: busyMinutes.map((minute) => ({ Timestamp: timeAt(minute), Sum: 60 })) });

test("consumed units get a plain all-clear only with the throttle events of their direction", async () => {
  const files = {
    "w.json": statistics(consumed, () => 5),
    "r.json": statistics("ConsumedReadCapacityUnits", () => 5),
    "we.json": eventsOf("WriteThrottleEvents"),
    "ie.json": eventsOf("WriteThrottleEvents"),
    "re.json": statistics("ReadThrottleEvents", () => 0),
  };
  const of = (loads: string, file = described()) => askReplay(file, loads, files);
  assert.match(
    (await of("{ put: w.json }")).text,
    /^No request is throttled if the table throttled no writes in the recorded period\. Give .*WriteThrottleEvents/,
  );
  const writes = "{ put: w.json }, { put: we.json }";
  for (const [loads, verdict] of [
    [writes, "clear"],
    ["{ put: w.json }, { put: re.json }", "conditional"],
    [`${writes}, { get: r.json }`, "conditional"],
    [`${writes}, { get: r.json }, { get: re.json }`, "clear"],
    ["{ put: w.json, scale: 20 }", "throttled"],
  ] as const)
    assert.equal((await of(loads)).verdict, verdict, loads);
  const index = { IndexName: "ByUser", KeySchema: keyOf("user"), Projection: { ProjectionType: "ALL" } };
  const indexed = described({
    AttributeDefinitions: attributes("id", "user"),
    GlobalSecondaryIndexes: [{ ...index, ProvisionedThroughput: units(200), ItemCount: 1e6, IndexSizeBytes: 1e9 }],
  });
  assert.equal((await of(writes, indexed)).verdict, "conditional");
  assert.equal((await of(`${writes}, { put: ie.json }`, indexed)).verdict, "clear");
});

test("throttle events that lie far apart do not lengthen the replay", async () => {
  const files = { "w.json": statistics(consumed, () => 5), "e.json": eventsOf("WriteThrottleEvents", 1, 18) };
  const { measures } = await askReplay(described(), "{ put: w.json }, { put: e.json, per: 1min }", files);
  assert.equal(measures.servedPerSecond!.toFixed(2), "5.10");
});

test("throttle events that the run does not reproduce leave its all-clear conditional", async () => {
  const files = { "w.json": statistics(consumed, () => 5), "e.json": eventsOf("WriteThrottleEvents", 10) };
  const of = (table: string) => askReplay(described(), "{ put: w.json }, { put: e.json, per: 1min }", files, table);
  const { text, measures } = await of("");
  assert.match(text, /^No request is throttled if the cause of the throttle events in e\.json is gone/);
  assert.equal(measures.servedPerSecond!.toFixed(2), "5.05");
  assert.equal((await of("writeUnits: 100")).verdict, "clear");
});

test("a capacity field that no variant applies is refused by name", async () => {
  const planWith = (table: string, rest = "") => plan(`table: { key: [id, at], ${table} }\n${steady(80)}\n${rest}`, {});
  for (const [table, message] of [
    ["mode: on-demand, writeUnits: 5", /table\.writeUnits has no effect, because the table is on demand/],
    ["writeUnits: 100, maxWrites: 5", /table\.maxWrites has no effect, because the table is provisioned/],
    ["writeUnits: 100, indexes: { ByA: { key: [a], maxReads: 5 } }", /table\.indexes\.ByA\.maxReads has no effect/],
    ["indexes: { ByA: { key: [id, a], local: true, warmWrites: 9000 } }", /ByA\.warmWrites .* a local index/],
  ] as const) {
    await assert.rejects(planWith(table), message);
  }
  await planWith("writeUnits: 100, maxWrites: 5", "vary: { table.mode: [provisioned, on-demand] }");
});
