// Tests the capacity model with the files of a production table: its template or description, and CloudWatch's metrics.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExperimentError } from "@azimuth/experiments/plan/experiment-error.ts";
import { refuse } from "../src/experiments/experiment-files.ts";
import { plan, predictUnthrottled } from "./capacity-files.ts";

const json = (value: unknown) => JSON.stringify(value, null, 2);
const keyOf = (AttributeName: string) => [{ AttributeName, KeyType: "HASH" }];
const ProvisionedThroughput = { ReadCapacityUnits: 20, WriteCapacityUnits: 20 };
const index = { IndexName: "ByUser", KeySchema: keyOf("user"), Projection: { ProjectionType: "ALL" } };
const AttributeDefinitions = ["id", "user"].map((AttributeName) => ({ AttributeName, AttributeType: "S" }));
const keys = { KeySchema: keyOf("id"), AttributeDefinitions };
const definition = { ...keys, ProvisionedThroughput, GlobalSecondaryIndexes: [{ ...index, ProvisionedThroughput }] };
const bounds = { MinCapacity: 20, MaxCapacity: 20_000 };
const tracking = { TargetTrackingScalingPolicyConfiguration: { TargetValue: 70 } };
const dimension = (suffix: string) => `dynamodb:${suffix ? "index" : "table"}:WriteCapacityUnits`;
const suffixes = ["", "/index/ByUser"];
const ramp = "keys: { id: unique, user: unique }\nload: { put: { 0s: 10, 61min: 150 } }";

function templateOf(idOf: (suffix: string) => unknown, { table = {}, target = {}, policy = {}, isLinked = true } = {}) {
  const scaling = suffixes.flatMap((suffix, at) => {
    const units = { ResourceId: idOf(suffix), ScalableDimension: dimension(suffix) };
    const link = isLinked ? { ScalingTargetId: { Ref: `Target${at}` } } : units;
    const Properties = { ...units, ...bounds, RoleARN: { "Fn::GetAtt": ["Role", "Arn"] }, ...target };
    return [
      [`Target${at}`, { Type: "AWS::ApplicationAutoScaling::ScalableTarget", Properties }],
      [
        `Policy${at}`,
        { Type: "AWS::ApplicationAutoScaling::ScalingPolicy", Properties: { ...link, ...tracking, ...policy } },
      ],
    ];
  });
  const Orders = { Type: "AWS::DynamoDB::Table", Properties: { ...definition, ...table } };
  return { Resources: { Orders, ...Object.fromEntries(scaling) } };
}

const joined = (suffix: string) => ({ "Fn::Join": ["", ["table/", { Ref: "Orders" }, suffix]] });
const withTemplate = (template: object, load = ramp) =>
  predictUnthrottled(`table: { file: t.json, itemSize: 1KB }\n${load}`, { "t.json": json(template) });
const writes = { WriteProvisionedThroughputSettings: { WriteCapacityAutoScalingSettings: { ...bounds, ...tracking } } };
const Replicas = ["us-east-1", "eu-west-1"].map((Region) => ({
  Region,
  ReadProvisionedThroughputSettings: { ReadCapacityUnits: 5 },
}));
const globalTable = {
  Type: "AWS::DynamoDB::GlobalTable",
  Properties: { ...keys, ...writes, Replicas, GlobalSecondaryIndexes: [{ ...index, ...writes }] },
};

for (const [name, template] of Object.entries({
  "the CDK's template": templateOf(joined),
  "a template with Fn::Sub": templateOf((suffix) => ({ "Fn::Sub": `table/\${Orders}${suffix}` }), {
    table: { TableName: "prod" },
  }),
  "policies that name their table": templateOf((suffix) => `table/prod${suffix}`, {
    table: { TableName: "prod" },
    isLinked: false,
  }),
  "a table named after its stack": templateOf(joined, { table: { TableName: { Ref: "AWS::StackName" } } }),
  "a maximum above the quota": templateOf(joined, { target: { MaxCapacity: "80000" } }),
  "a serverless.yml": { service: "shop", resources: templateOf(joined) },
  "a global table": { Resources: { Orders: globalTable } },
})) {
  test(`auto scaling is read from ${name}`, async () => {
    const { verdict, point } = await withTemplate(template);
    assert.deepEqual([verdict, point.warnings, point.regions], ["clear", [], name === "a global table" ? 2 : 1]);
  });
}

test("fixed units give a plain alarm only if the file would show auto scaling", async () => {
  const ofUnknownTable = templateOf((suffix) => `table/Other${suffix}`);
  const { Orders } = ofUnknownTable.Resources;
  const twoTables = { "t.json": json({ Resources: { ...ofUnknownTable.Resources, Other: Orders } }) };
  assert.equal(
    (await predictUnthrottled(`table: { file: t.json, name: Orders }\n${ramp}`, twoTables)).verdict,
    "throttled",
  );
  for (const file of [
    { Table: { TableName: "Orders", ...definition } },
    templateOf(joined, { target: { MaxCapacity: { "Fn::ImportValue": "max" } } }),
    { service: "shop", plugins: ["serverless-dynamodb-autoscaling"], resources: { Resources: { Orders } } },
    ofUnknownTable,
  ])
    assert.match((await withTemplate(file)).text, /^Throttles if .* no auto scaling\. Give table.scaling/);
});

test("a policy can disable or postpone scaling in", async () => {
  for (const [setting, units] of [
    [{}, 20],
    [{ DisableScaleIn: true }, 900],
    [{ ScaleInCooldown: 7_200 }, 100],
  ] as const) {
    const policy = { TargetTrackingScalingPolicyConfiguration: { TargetValue: 70, ...setting } };
    const table = { ProvisionedThroughput: { ...ProvisionedThroughput, WriteCapacityUnits: 900 } };
    const { series } = await withTemplate(
      templateOf(joined, { table, policy }),
      "load: { put: { 20min: 70, 21min: 1, 61min: 1 } }",
    );
    assert.equal(series.at(-1)!.resources[0]!.provisioned!.writeUnits, units);
  }
});

const metric = "ConsumedWriteCapacityUnits";
const timeAt = (minute: number) => new Date(Date.UTC(2026, 10, 3, 9, minute)).toISOString().replace(".000Z", "+00:00");
type Sums = readonly (readonly [minute: number, sum: number])[];
const consoleCsv = (sums: Sums, label = metric, id = "m1") =>
  [
    `\ufeffId,${id}`,
    "StatusCode,Complete",
    "Messages,",
    `Full label,${label}`,
    `Label,${label}`,
    ...sums.map(([minute, sum]) => `${timeAt(minute).slice(0, 19).replace("T", " ").replaceAll("-", "/")},${sum}`),
  ].join("\r\n");
const statistics = (sums: Sums) =>
  json({ Label: metric, Datapoints: sums.map(([at, Sum]) => ({ Timestamp: timeAt(at), Sum })).reverse() });
const result = (Id: string, Label: string, sums: Sums) => ({
  Id,
  Label,
  Timestamps: sums.map(([minute]) => timeAt(minute)),
  Values: sums.map(([, sum]) => sum),
});

async function pointsOf(text: string, load = "put: m.txt") {
  const { input } = await plan(`table: { itemSize: 3KB }\nload: { ${load} }`, { "m.txt": text });
  return input.traffic[0]!.rate.map(({ second, perSecond }) => `${second / 60}:${perSecond}`).join(" ");
}

test("CloudWatch's sums are steps of units in every format, and a missing period is idle", async () => {
  const sums: Sums = [
    [0, 9_000],
    [5, 90_000],
    [15, 900],
  ];
  const pages = [
    result("r", "ConsumedReadCapacityUnits", [[0, 1]]),
    result("w", metric, sums.slice(1)),
    result("w", metric, [sums[0]!]),
  ];
  for (const [text, load] of [
    [consoleCsv(sums)],
    [consoleCsv(sums), "put: m.txt, per: 5min"],
    [consoleCsv([...sums, [10, NaN]]).replace("NaN", "")],
    [statistics(sums)],
    [`\ufeff${json({ MetricDataResults: pages })}`],
    [
      `${metric}\n${sums
        .map(([minute, sum]) => `DATAPOINTS\t${sum}.0\t${timeAt(minute)}\tCount`)
        .reverse()
        .join("\n")}`,
    ],
    [
      consoleCsv(
        sums.map(([minute, sum]) => [minute, sum / 300]),
        "Consumed",
        "e1",
      ),
      "put: m.txt, counts: units",
    ],
    [
      consoleCsv(
        sums.map(([minute, sum]) => [minute, sum / 3]),
        "RequestCount",
      ),
    ],
    [
      consoleCsv(
        sums.map(([minute, sum]) => [minute, sum / 6]),
        "ConsumedReadCapacityUnits",
      ),
      "get: m.txt",
    ],
  ])
    assert.equal(await pointsOf(text!, load), "0:10 5:10 5:100 10:100 10:0 15:0 15:1 20:1", text);
  assert.equal(await pointsOf("t,r\n0s,1\n1min,\n2min,3"), "0:1 2:3");
});

test("a metric that is not the load's sums is refused", async () => {
  const sums: Sums = [
    [0, 1],
    [1, 1],
  ];
  for (const [text, message] of [
    [statistics(sums).replaceAll("Sum", "Average"), /--statistics Sum/],
    [consoleCsv(sums, `${metric} Average`), /statistic Sum/],
    [consoleCsv(sums, `${metric} SampleCount`), /statistic Sum/],
    [statistics(sums).replace("Write", "Read"), /it has read units, but the load writes/],
    [statistics([]), /no data points/],
    [statistics([[0, 1]]), /give it in "per"/],
    ["{", /not valid JSON/],
    ["{}", /not the output of/],
    [statistics([[0, -1]]), /0 or more/],
    [json({ MetricDataResults: [result("a", "x", sums), result("b", "y", sums)] }), /"column" must be one of "a", "b"/],
  ] as const)
    await assert.rejects(pointsOf(text), message);
});

test("a metric that may be an Average or a SampleCount gets no plain all-clear", async () => {
  const of = (text: string, load = "") =>
    predictUnthrottled(`table: { writeUnits: 500 }\nload: { put: m.txt, ${load} }`, { "m.txt": text });
  const data = (sums: Sums) => json({ MetricDataResults: [result("m1", metric, sums)] });
  const small: Sums = [
    [0, 2],
    [1, 2],
  ];
  for (const format of [data, consoleCsv]) {
    for (const load of ["", "per: 1min", "counts: units"]) {
      const text =
        'No request is throttled if m.txt has the statistic Sum. Give the load\'s "statistic" to settle this.\n' +
        "This holds for averages over 60 s, which are all that the rates show. A shorter burst may be throttled.";
      assert.partialDeepStrictEqual(await of(format(small), load), { verdict: "conditional", text });
    }
    assert.equal((await of(format(small), "statistic: Sum")).verdict, "clear");
    assert.equal((await of(format([...small, [2, 12_000]]))).verdict, "conditional");
  }
  assert.equal((await of(statistics(small))).verdict, "clear");
  await assert.rejects(of(data(small), "statistic: Average"), /statistic.*Sum/);
});

test("sums with gaps between all of them may be those of single minutes", async () => {
  const job = statistics([
    [0, 540_000],
    [20, 540_000],
  ]);
  const of = (table: string, load = "") =>
    predictUnthrottled(`table: { existing: true, ${table} }\nload: { put: m.json, ${load} }`, { "m.json": job });
  assert.match((await of("writeUnits: 500")).text, /^Throttles if each sum .* one minute\. Give the load's "per"/);
  assert.equal((await of("writeUnits: 500", "per: 1min")).verdict, "throttled");
  assert.equal((await of("writeUnits: 500", "per: 20min")).verdict, "clear");
  assert.equal((await of("mode: on-demand")).verdict, "clear");
  assert.equal(await pointsOf(job, "put: m.txt, per: 1min"), "0:3000 1:3000 1:0 20:0 20:3000 21:3000");
});

test("two weeks of metrics need a duration, and one week does not", async () => {
  const days = (count: number) => ({
    "m.csv": consoleCsv(Array.from({ length: 24 * count + 1 }, (_, hour) => [60 * hour, 5])),
  });
  assert.equal((await plan("load: { put: m.csv }\nduration: 1d", days(14))).input.seconds, 86_400);
  assert.equal((await plan("load: { put: m.csv }", days(7))).input.seconds, 7 * 86_400);
  await assert.rejects(plan("load: { put: m.csv }", days(14)), /give a "duration"/);
});

test("a healthy table replays without an alarm, but more than its traffic depends on its keys", async () => {
  const units = suffixes.map((suffix) => ({
    ResourceId: `table/Orders${suffix}`,
    ScalableDimension: dimension(suffix),
  }));
  const GlobalSecondaryIndexes = [{ ...index, ProvisionedThroughput, IndexSizeBytes: 5e8, ItemCount: 1e6 }];
  const files = {
    "t.json": json({
      Table: { TableName: "Orders", ...definition, GlobalSecondaryIndexes, TableSizeBytes: 1e10, ItemCount: 4e6 },
    }),
    "a.json": json({ ScalableTargets: units.map((each) => ({ ...each, ...bounds })) }),
    "b.json": json({ ScalingPolicies: units.map((each) => ({ ...each, ...tracking })) }),
    "m.json": statistics(
      Array.from({ length: 90 }, (_, minute) => [minute, 60 * (6_000 + 3_000 * Math.sin(minute / 20))]),
    ),
  };
  const replay = (table: string, load = "") =>
    predictUnthrottled(`table: { file: t.json, ${table} }\nload: { put: m.json, ${load} }`, files);
  const {
    answer,
    point: {
      input: { table },
    },
    series,
  } = await replay("scaling: [a.json, b.json]");
  const averaged =
    "This holds for averages over 60 s, which are all that the rates show. A shorter burst may be throttled.";
  assert.deepEqual(
    [answer, series[0]!.resources[0]!.consumed.writeUnits],
    [["No request is throttled.", averaged], 6_000],
  );
  assert.partialDeepStrictEqual(table, {
    bytes: 1e10,
    itemBytes: 2_500,
    indexes: [{ itemBytes: 500, itemShare: 0.25 }],
  });
  assert.equal((await replay("mode: on-demand")).verdict, "clear");
  assert.equal((await replay("mode: on-demand", "scale: 1.5")).verdict, "conditional");
  assert.deepEqual([(await replay("")).verdict, (await replay("scaling: []")).verdict], ["conditional", "throttled"]);
  await assert.rejects(replay("scaling: a.json"), /needs the output of .*describe-scaling-policies/);
});

test("Terraform and a Workbench model get the capacity model's advice", async () => {
  for (const [file, text] of [
    ["main.tf", "resource {}"],
    ["model.json", json({ DataModel: [] })],
  ] as const) {
    await assert.rejects(
      plan(`table: { file: ${file} }\nload: { put: 1 }`, { [file]: text }),
      /describe-table` as table.file/,
    );
  }
});

test("a refusal has no escape codes", () => {
  assert.throws(() => refuse("a.yaml", new ExperimentError("\u001b[31m is in no key")), /a.yaml: \\u001b\[31m/);
});
