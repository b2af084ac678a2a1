// Whatever in a file of `--tables` could define, name, change or fill a table is applied, or is reported with its line.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, sep } from "node:path";
import { test } from "node:test";
import { createTables, type SendRequest } from "../src/tables/create-tables.ts";
import { plainTable } from "../src/tables/plain-tables.ts";
import { readTableFiles, type TableFileOptions } from "../src/tables/real-table-files.ts";
import { parseDocument, plainValue } from "../src/templates/document.ts";

type Input = Record<string, unknown>;

const KeySchema = [{ AttributeName: "id", KeyType: "HASH" }];
const key = { KeySchema, AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }] };
const table = (TableName?: string, more: object = {}) => ({
  Type: "AWS::DynamoDB::Table",
  Properties: { TableName, ...key, ...more },
});
const stack = (Resources: object): string => JSON.stringify({ Resources });

/** Writes the files and reads `paths`, by default the first file. Objects are written as JSON. */
async function read(
  files: Record<string, string | object>,
  options: TableFileOptions = {},
  paths = Object.keys(files).slice(0, 1),
) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-tables-"));
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), typeof content === "string" ? content : JSON.stringify(content));
    }
    const warnings: string[] = [];
    const notify = (warning: string): number =>
      warnings.push(warning.replaceAll(folder + sep, "").replaceAll(sep, "/"));
    const tables = await readTableFiles(
      paths.map((path) => join(folder, path)),
      { environment: {}, ...options, notify },
    );
    const inputs = tables.flatMap(({ requests }) => requests.map(({ input }) => input as Input));
    return { names: tables.map(({ name }) => name), inputs, items: inputs.flatMap(({ Item }) => Item ?? []), warnings };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("only the stacks, stages and nested stacks of the CDK's manifest count", async () => {
  const artifacts = {
    Now: { type: "aws:cloudformation:stack", properties: { templateFile: "Now.template.json" } },
    "Now.assets": { type: "cdk:asset-manifest", properties: { file: "Now.assets.json" } },
    Test: { type: "cdk:cloud-assembly", properties: { directoryName: "assembly-Test" } },
  };
  const Nested = { Type: "AWS::CloudFormation::Stack", Metadata: { "aws:asset:path": "NowA.nested.template.json" } };
  const { names, warnings } = await read(
    {
      "out/manifest.json": { artifacts },
      "out/Now.assets.json": { files: { a: { source: { path: "NowA.nested.template.json" } } } },
      "out/Now.template.json": stack({ A: table("orders"), Nested }),
      "out/Before.template.json": stack({ A: table("removed") }),
      "out/NowA.nested.template.json": stack({ A: table("nested") }),
      "out/NowB.nested.template.json": stack({ A: table("stale") }),
      "out/assembly-Test/A.template.json": stack({ A: table("staged") }),
      "out/assembly-Old/A.template.json": stack({ A: table("old") }),
    },
    {},
    ["out"],
  );
  assert.deepEqual([names, warnings], [["orders", "nested", "staged"], []]);
});

test("unnamed tables with one logical ID in two stacks are two tables", async () => {
  const files = {
    "out/Orders.template.json": stack({ Table0A: table() }),
    "out/Users.template.json": stack({ Table0A: table() }),
  };
  const { names, warnings } = await read(files, {}, ["out", "out/Orders.template.json"]);
  assert.deepEqual(names, ["Table0A", "Table0A-2"]);
  assert.match(warnings.join(), /^out\/Users.template.json:1: out\/Orders.* --parameter Table0A-2=NAME$/);
  assert.partialDeepStrictEqual(
    await read(files, { parameters: { Table0A: "orders", "Table0A-2": "users" } }, ["out"]),
    { names: ["orders", "users"] },
  );
});

test("AWS::Include adds resources and properties from local files", async () => {
  const include = (Location: string) => ({ "Fn::Transform": { Name: "AWS::Include", Parameters: { Location } } });
  const { names, warnings } = await read({
    "t.json": stack({
      A: { Type: "AWS::DynamoDB::Table", Properties: { ...key, ...include("name.yaml") } },
      ...include("./a/more.json"),
    }),
    "name.yaml": "TableName: orders",
    "a/more.json": { Users: table("users") },
  });
  assert.deepEqual([names, warnings], [["orders", "users"], []]);
});

test("what only AWS can execute gets a warning with its line", async () => {
  for (const [line, expected] of [
    ["  Fn::Transform: { Name: AWS::Include, Parameters: { Location: 's3://bucket/more.yaml' } }", /Fn::Transform/],
    ["  Fn::Transform: { Name: AWS::Include, Parameters: { Location: absent.yaml } }", /Fn::Transform/],
    ["  B: { Fn::Transform: { Name: MakeTable } }", /Fn::Transform/],
    ["Transform: [AWS::Serverless-2016-10-31, Count]", /the transform Count/],
    ["  B: { Type: My::Shop::Tables::MODULE }", /the module/],
    ["  B: { Type: AWS::Serverless::Application, Properties: { Location: b.yaml } }", /the nested stack B/],
    ["  B: { Type: Custom::Seed, Properties: { Table: !Ref Orders } }", /the custom resource B/],
    ['  B: { Type: Custom::AWS, Properties: { Create: \'{"service":"DynamoDB"}\' } }', /the custom resource B/],
    [`  B: ${JSON.stringify(table("users", { ImportSourceSpecification: {} }))}`, /ImportSourceSpecification/],
    ["  B: { Type: Custom::LogRetention, Properties: { Days: 1 } }", undefined],
  ] as const) {
    const { warnings } = await read({ "t.yaml": `Resources:\n  Orders: ${JSON.stringify(table("orders"))}\n${line}` });
    assert.equal(warnings.length, expected === undefined ? 0 : 1, line);
    if (expected !== undefined) assert.match(warnings[0]!, new RegExp(`^t.yaml:3: .*${expected.source}`));
  }
});

test("a global table gets the class and the on-demand limits of its replica", async () => {
  const index = { IndexName: "byId", KeySchema, Projection: { ProjectionType: "ALL" } };
  const reads = (MaxReadRequestUnits: number) => ({ ReadOnDemandThroughputSettings: { MaxReadRequestUnits } });
  const writes = (MaxWriteRequestUnits: number) => ({ WriteOnDemandThroughputSettings: { MaxWriteRequestUnits } });
  const withRegion = (Region: unknown) => ({
    "t.json": stack({
      A: {
        Type: "AWS::DynamoDB::GlobalTable",
        Properties: {
          ...key,
          BillingMode: "PAY_PER_REQUEST",
          ...writes(2),
          GlobalSecondaryIndexes: [{ ...index, ...writes(4) }],
          Replicas: [
            { Region: "eu-west-1" },
            {
              Region,
              TableClass: "STANDARD_INFREQUENT_ACCESS",
              ...reads(1),
              GlobalSecondaryIndexes: [{ IndexName: "byId", ...reads(3) }],
            },
          ],
        },
      },
    }),
  });
  assert.deepEqual((await read(withRegion("us-east-1"))).inputs, [
    {
      TableName: "A",
      ...key,
      BillingMode: "PAY_PER_REQUEST",
      TableClass: "STANDARD_INFREQUENT_ACCESS",
      OnDemandThroughput: { MaxReadRequestUnits: 1, MaxWriteRequestUnits: 2 },
      GlobalSecondaryIndexes: [{ ...index, OnDemandThroughput: { MaxReadRequestUnits: 3, MaxWriteRequestUnits: 4 } }],
    },
  ]);
  assert.match(
    (await read(withRegion({ Ref: "Other" }))).warnings.join(),
    /^t.json:1: .* not applied: .*--parameter Other=VALUE$/,
  );
});

test("a parameter that no file has gets a warning", async () => {
  const Parameters = { Stage: { Default: "dev" }, Memory: { Default: 1 } };
  const files = {
    "t.json": { Parameters, Resources: { A: table(undefined, { TableName: { "Fn::Sub": "orders-${Stage}" } }) } },
  };
  assert.deepEqual((await read(files, { parameters: { stage: "test", Memory: "2", other: "" } })).warnings, [
    "--parameter stage affects no table; did you mean Stage?",
    "--parameter other affects no table",
  ]);
});

test("U+FFFD is a valid character of an item", async () => {
  const config = `module.exports = { tables: [{ TableName: "notes", ...${JSON.stringify(key)}, data: [{ id: "caf\\ufffd" }] }] };`;
  assert.deepEqual((await read({ "c.cjs": config })).items, [{ id: { S: "caf\ufffd" } }]);
});

test("quoted texts and bracketed lists may continue without indentation, as PyYAML allows", () => {
  const text =
    "A:\n  B: \"one\ntwo\"\n  C: !Join [\n  '-', [a, 'b\nc']\n  ]\n  D: |\n    \"open\n  E: 'it''s\nhere'\n  F: last\n";
  const root = parseDocument("t.yaml", text);
  assert.deepEqual(plainValue(root), {
    A: { B: "one two", C: { "Fn::Join": ["-", ["a", "b c"]] }, D: '"open\n', E: "it's here", F: "last" },
  });
  assert.throws(() => parseDocument("t.yaml", 'A:\n  B: "one\n  C: "two"\n'), /t.yaml:2: this is not valid YAML/);
});

test("the message for a file of Terraform or NoSQL Workbench names what serves it", async () => {
  await assert.rejects(read({ "main.tf": 'resource "aws_dynamodb_table" "a" {\n}' }), /guides\/features.md#terraform/);
  await assert.rejects(read({ "infra/main.tf": "" }, {}, ["infra"]), /guides\/features.md#terraform/);
  await assert.rejects(read({ "model.json": { ModelName: "shop", DataModel: [] } }), /azimuth import/);
});

const service = (rest: string, name = "orders"): string =>
  `service: shop\nresources:\n  Resources: { Orders: ${JSON.stringify(table(name, { TableClass: "STANDARD" }))} }\n${rest}`;

test("the extensions of a serverless.yml replace properties", async () => {
  const extension =
    "  extensions: { Orders: { Properties: { TableName: other, StreamSpecification: { StreamViewType: NEW_IMAGE } } } }";
  assert.deepEqual((await read({ "serverless.yml": service(extension) })).inputs, [
    {
      TableName: "other",
      ...key,
      BillingMode: "PAY_PER_REQUEST",
      TableClass: "STANDARD",
      StreamSpecification: { StreamEnabled: true, StreamViewType: "NEW_IMAGE" },
    },
  ]);
});

test("a variable that a .env file sets gets a warning, unless it has a value", async () => {
  const files = {
    "serverless.yml": service("useDotenv: false", "${env:ORDERS, 'fallback'}"),
    ".env.dev": "A=1\nexport ORDERS=local",
  };
  assert.deepEqual((await read(files)).warnings, [
    "serverless.yml:3: .env.dev sets ORDERS, but is not read; use --parameter ORDERS=VALUE",
  ]);
  for (const options of [{ parameters: { ORDERS: "given" } }, { environment: { ORDERS: "given" } }]) {
    const { names, warnings } = await read(files, options);
    assert.deepEqual([names, warnings], [["given"], []]);
  }
});

test("with useDotenv, a variable comes from the stage's .env file, or else from .env", async () => {
  const files = {
    "serverless.yml": service("useDotenv: true", "${env:ORDERS, 'fallback'}"),
    ".env": "\ufeffORDERS=first\r\nORDERS=common # a comment\r\n",
    ".env.test": "export ORDERS='staged'",
    ".env.other": 'ORDERS: colon\nNOTE="two lines\nORDERS=quoted"',
  };
  for (const [parameters, name] of [
    [{}, "common"],
    [{ stage: "test" }, "staged"],
    [{ stage: "other" }, "colon"],
    [{ ORDERS: "given" }, "given"],
  ] as const) {
    const { names, warnings } = await read(files, { parameters });
    assert.deepEqual([names, warnings], [[name], []]);
  }
});

test("the numbers of initial items keep their digits, or are refused", async () => {
  const [whole, decimal] = ["12345678901234567890", "0.12345678901234567890123"];
  const item = `{"id": "a", "n": ${whole}, "in": {"list": [${decimal}]}}`;
  const expected = [{ id: { S: "a" }, n: { N: whole }, in: { M: { list: { L: [{ N: decimal }] } } } }];
  const definition = (data: string): string =>
    JSON.stringify({ TableName: "orders", ...key }).replace(/}$/, `, "data": [${data}]}`);
  assert.deepEqual((await read({ "tables.json": definition(item) })).items, expected);
  const seeding =
    "plugins: [serverless-dynamodb]\ncustom: { dynamodb: { start: { seed: true }, " +
    "seed: { all: { sources: [{ table: orders, sources: [seed.json] }] } } } }";
  assert.deepEqual((await read({ "serverless.yml": service(seeding, "orders"), "seed.json": item })).items, expected);
  const forms = (
    await read({
      "tables.yaml": definition(`{ id: a, n: [+${whole}, .5, 1., -007, 0, 0xFFFFFFFFFFFFFFFFF, 1.5E+40] }`),
    })
  ).items;
  const numbers = [whole, "0.5", "1", "-7", "0", "295147905179352825855", "1.5E+40"];
  assert.deepEqual(forms, [{ id: { S: "a" }, n: { L: numbers.map((N) => ({ N })) } }]);
  const scripted = (n: unknown) =>
    plainTable({ file: "f.js", line: 0 }, { TableName: "orders", ...key, data: [{ n }] }).requests[1]?.input;
  assert.deepEqual(scripted(BigInt(whole)), { TableName: "orders", Item: { n: { N: whole } } });
  assert.deepEqual(scripted(1e21), { TableName: "orders", Item: { n: { N: "1e+21" } } });
  assert.throws(() => scripted(Number(whole)), /may have lost digits; write it as a BigInt/);
});

test("tags, deletion protection and point-in-time recovery are read, and a value that only AWS knows gets a warning", async () => {
  const Tags = [
    { Key: "cost", Value: 7 },
    { Key: "stack", Value: { Ref: "AWS::StackName" } },
  ];
  const settings = { Tags, DeletionProtectionEnabled: "true" };
  const { inputs, warnings } = await read({
    "template.json": stack({
      A: table("plain", { ...settings, ResourcePolicy: {} }),
      B: {
        ...table("global", { BillingMode: "PAY_PER_REQUEST", Replicas: [{ Region: "us-east-1", ...settings }] }),
        Type: "AWS::DynamoDB::GlobalTable",
      },
      C: { Type: "AWS::Serverless::SimpleTable", Properties: { Tags: { cost: 7 } } },
    }),
  });
  const cost = [{ Key: "cost", Value: "7" }];
  assert.deepEqual(
    inputs.map((input) => [input["Tags"], input["DeletionProtectionEnabled"]]),
    [
      [cost, true],
      [cost, true],
      [cost, undefined],
    ],
  );
  assert.match(
    warnings.join("\n"),
    /^template.json:1: ResourcePolicy is not applied.*\n.*a tag is not applied: .*AWS::StackName[^\n]*$/,
  );
});

test("the seeds of serverless-dynamodb are loaded, or get a warning", async () => {
  const seeded = (settings: string) =>
    read({
      "serverless.yml": service(`plugins: [serverless-dynamodb]\ncustom:\n  dynamodb:\n    ${settings}\n    seed:
      base: { sources: [{ table: orders, sources: [./a.json], rawsources: [raw.json] }] }
      broken: { sources: [{ table: users }, { table: orders, sources: [absent.json, a.js] }] }`),
      "a.json": [{ id: "a", bytes: Buffer.from("a") }],
      "raw.json": { id: { S: "b" } },
      "a.js": "module.exports = [];",
    });
  const base = await seeded("start: { seed: base }");
  assert.deepEqual([base.items, base.warnings], [[{ id: { S: "a" }, bytes: { B: "YQ==" } }, { id: { S: "b" } }], []]);
  const all = await seeded("start: { seed: true }");
  assert.deepEqual(all.items, base.items);
  assert.match(
    all.warnings.join("\n"),
    /^serverless.yml:10: .* no table users\nabsent.json: .* no such file\nserverless.yml:10: .* a.js is not/,
  );
  for (const settings of ["start: {}", "start: { seed: true }\n    stages: [local]"]) {
    const { items, warnings } = await seeded(settings);
    assert.deepEqual(items, []);
    assert.match(warnings.join(), /^serverless.yml:\d+: a seed is not loaded/);
  }
});

test("the settings of other plugins that create or fill tables get a warning", async () => {
  const rest =
    "custom: { additionalStacks: { a: {} } }\nconstructs: { main: { type: database/dynamodb-single-table } }";
  assert.match(
    (await read({ "serverless.yml": service(rest) })).warnings.join("\n"),
    /^serverless.yml:4: custom.additionalStacks is not applied.*\nserverless.yml:5: the table of the construct main/,
  );
});

test("items are written concurrently, in their order for each key, and each counts as progress", async () => {
  const data = Array.from({ length: 40 }, (_, version) => ({ id: `item-${version % 8}`, version }));
  const versionById = new Map<string, string>();
  let [inFlight, inFlightMax, progress] = [0, 0, ""];
  const send: SendRequest = async (operation, input) => {
    if (operation !== "PutItem") return { TableNames: [] };
    const { id, version } = (input as { Item: { id: { S: string }; version: { N: string } } }).Item;
    inFlightMax = Math.max(inFlightMax, ++inFlight);
    for (let turn = Number(version.N); turn < 40; turn++) await undefined;
    inFlight--;
    return versionById.set(id.S, version.N);
  };
  await createTables([plainTable({ file: "f", line: 0 }, { TableName: "orders", ...key, data })], send, {
    concurrency: 4,
    onProgress: (counts) => void (progress = JSON.stringify(counts)),
  });
  assert.deepEqual(
    [inFlightMax, [...versionById.values()].sort()],
    [4, data.slice(32).map(({ version }) => String(version))],
  );
  assert.equal(progress, '{"tables":1,"tablesDue":1,"items":40,"itemsDue":40}');
});

test("warm throughput and Contributor Insights get a warning, and so do replicas if the cluster has regions", async () => {
  const Replicas = [{ Region: "us-east-1" }, { Region: "us-west-2" }];
  const files = {
    "template.json": stack({
      A: table("plain", { WarmThroughput: {}, ContributorInsightsSpecification: { Enabled: true } }),
      B: { ...table("global", { BillingMode: "PAY_PER_REQUEST", Replicas }), Type: "AWS::DynamoDB::GlobalTable" },
    }),
  };
  const unapplied = async (options: TableFileOptions) =>
    (await read(files, options)).warnings.map((warning) => /(\w+) is not applied/.exec(warning)?.[1]);
  assert.deepEqual(await unapplied({}), ["WarmThroughput", "ContributorInsightsSpecification"]);
  assert.equal((await unapplied({ hasRegions: true })).at(-1), "Replicas");
});

test("encryption and a table's auto scaling get a warning, and a setting that is turned off gets none", async () => {
  const unapplied = async (Resources: object, options: TableFileOptions = {}) => {
    const Conditions = { Never: { "Fn::Equals": ["a", "b"] } };
    const { warnings } = await read({ "template.json": { Conditions, Resources } }, options);
    return warnings.map((warning) => /: (.+) is not applied; set it through the API$/.exec(warning)?.[1]);
  };
  const switched = (Enabled: unknown) => ({
    A: table("plain", { SSESpecification: { SSEEnabled: Enabled }, ContributorInsightsSpecification: { Enabled } }),
  });
  for (const on of [true, { "Fn::ImportValue": "flag" }]) {
    assert.deepEqual(await unapplied(switched(on)), ["SSESpecification", "ContributorInsightsSpecification"]);
  }
  for (const off of [false, "false"]) assert.deepEqual(await unapplied(switched(off)), []);
  assert.deepEqual(await unapplied({ A: table("plain", { SSESpecification: { Ref: "AWS::NoValue" } }) }), []);
  const target = (ScalableDimension: string, Condition?: string) => ({
    Type: "AWS::ApplicationAutoScaling::ScalableTarget",
    Condition,
    Properties: { ScalableDimension, ResourceId: "table/plain" },
  });
  const scaled = {
    A: table("plain"),
    Reads: target("dynamodb:table:ReadCapacityUnits"),
    Writes: target("dynamodb:table:WriteCapacityUnits", "Never"),
    Tasks: target("ecs:service:DesiredCount"),
  };
  assert.deepEqual(await unapplied(scaled), ["the auto scaling of Reads"]);
  const global = table("global", {
    WriteProvisionedThroughputSettings: { WriteCapacityAutoScalingSettings: { MinCapacity: 2 } },
    Replicas: [{ Region: "us-east-1", ReadProvisionedThroughputSettings: { ReadCapacityUnits: 1 } }],
  });
  assert.deepEqual(await unapplied({ B: { ...global, Type: "AWS::DynamoDB::GlobalTable" } }), [
    "the auto scaling of B",
  ]);
});
