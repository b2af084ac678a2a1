// Tests that no all-clear of the capacity model rests on an assumed item size, past, update or unit of a file.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hash, jsonLines, plan, predictUnthrottled } from "./capacity-files.ts";

const metric = "ConsumedWriteCapacityUnits";
const times = ["2026-11-03T09:00:00Z", "2026-11-03T09:01:00Z"];
const sums = {
  "w.json": JSON.stringify({ Label: metric, Datapoints: times.map((Timestamp) => ({ Timestamp, Sum: 60 * 3_000 })) }),
};
const definition = {
  TableName: "Orders",
  KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
  AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
};

function described(meanBytes: number, more = {}) {
  const contents = {
    ItemCount: 1e7,
    TableSizeBytes: 1e7 * meanBytes,
    BillingModeSummary: { BillingMode: "PAY_PER_REQUEST" },
  };
  return { "t.json": JSON.stringify({ Table: { ...definition, ...contents, ...more } }) };
}

const ask = (table: string, load: string, keys = "id: unique", files = {}) =>
  predictUnthrottled(
    `table: { ${table} }\nload: ${load}\nkeys: { ${keys} }\ncluster: { burst: 1s }\nduration: 2min`,
    files,
  );

test("without a size, an all-clear names a size up to which it holds", async () => {
  for (const [table, load, keys, kilobytes] of [
    ["writeUnits: 1000", "{ put: 900 }", "id: unique", 1],
    ["key: id", "{ put: 900 }", "id: unique", 4],
    ["key: id", "{ put: 400 }", "", 2],
    ["readUnits: 100", "{ get: 40 }", "", 16],
    ["readUnits: 100", "{ query: 10, items: 30 }", "", 2],
  ] as const) {
    const { verdict, text } = await ask(table, load, keys);
    assert.equal(
      text,
      `No request is throttled if an item has at most ${kilobytes} KB. Give table.itemSize to settle this.`,
    );
    assert.equal(verdict, "conditional");
    assert.equal((await ask(`${table}, itemSize: ${kilobytes}KB`, load, keys)).verdict, "clear");
    assert.notEqual((await ask(`${table}, itemSize: ${2 * kilobytes}KB`, load, keys)).verdict, "clear");
  }
  assert.equal((await ask("", "{ put: 2 }")).verdict, "clear");
  assert.equal((await ask("existing: true", "{ put: w.json }", "", sums)).verdict, "clear");
  assert.match(
    (await ask("readUnits: 100", "{ query: 20, items: 100 }")).text,
    /^Throttles if each item has about 1 KB/,
  );
});

test("a mean size only bounds the units", async () => {
  for (const [meanBytes, rate, lead] of [
    [1_000, 500, /^No request is throttled\.$/],
    [1_000, 800, /^Throttles if the items differ in size/],
    [1_100, 800, /^Throttles if each item has about/],
    [1_100, 1_000, /^From the start/],
  ] as const) {
    assert.match(
      (await ask("file: t.json, writeUnits: 1000", `{ put: ${rate} }`, "id: unique", described(meanBytes))).text,
      lead,
    );
  }
});

test("an index with a list of attributes may have most of a large item", async () => {
  const of = (index: string) =>
    ask(`itemSize: 5KB, writeUnits: 600, indexes: { I: { key: a, writeUnits: 200, ${index} } }`, "{ put: 100 }");
  assert.deepEqual((await of("projection: [text]")).dependsOn, ["table.indexes.I.itemSize"]);
  for (const index of ["projection: [text], itemSize: 1KB", "projection: KEYS_ONLY"])
    assert.equal((await of(index)).verdict, "clear");
});

test("a table with items may not have had its load", async () => {
  const { text, measures } = await ask("size: 20GB, itemSize: 1KB", "{ put: 16000 }");
  assert.match(text, /^Throttles if the load is new to the table\. Give table.existing/);
  assert.deepEqual([measures.throttledPercent, Math.round(measures.possibleThrottledPercent!)], [0, 75]);
  const warm = described(1_000, { WarmThroughput: { ReadUnitsPerSecond: 12_000, WriteUnitsPerSecond: 4_000 } });
  const step = await ask("file: t.json, itemSize: 1KB", "{ put: { 0s: 4000, 1min: 8000 } }", "id: unique", warm);
  assert.deepEqual([step.verdict, step.dependsOn], ["conditional", ["table.existing"]]);
});

test("a table has not had what `scale` adds to its consumed units", async () => {
  const scaled = "writeUnits: { min: 5, max: 40000, target: 50% }";
  for (const [table, scale, percent] of [
    ["", 2, 0],
    ["", 3, 33],
    ["", 10, 80],
    [scaled, 4, 50],
  ]) {
    const { measures } = await ask(`${table}`, `{ put: w.json, scale: ${scale} }`, "id: unique", sums);
    assert.ok(Math.abs(measures.throttledPercent! - Number(percent)) < 2, `${scale}: ${measures.throttledPercent}`);
  }
});

test("a forecast in units was not served, and an added index has had no traffic", async () => {
  const forecast = await ask("", "{ put: f.csv, counts: units }", "id: unique", {
    "f.csv": "minutes,units\n0,100\n1,8000",
  });
  assert.deepEqual([forecast.verdict, forecast.measures.finalThrottledPercent], ["throttled", 50]);
  const table = "file: t.json, indexes: { I: { key: [a, b], items: 100% } }";
  const { causes } = await ask(table, "{ put: w.json }", "a: constant, b: unique", { ...sums, ...described(1_000) });
  assert.partialDeepStrictEqual(causes, [{ kind: "hot-key", index: "I", limitUnits: 1_000 }]);
});

test("values that may be per second are not silently divided by their period", async () => {
  const sheet = (label: string) => [`time,${label}`, ...times.map((time) => `${time},3000`)].join("\n");
  const data = (Id: string, Label: string) =>
    JSON.stringify({ MetricDataResults: [{ Id, Label, Timestamps: times, Values: [3e3, 3e3] }] });
  for (const [text, verdict, more = ""] of [
    [sheet(`${metric} per second`), "throttled"],
    [sheet(`${metric} (units/s)`), "throttled"],
    [data("e1", metric), "throttled"],
    [sheet(metric), "conditional"],
    [data("rate", "rate"), "conditional"],
    [sheet("Consumed Write Capacity Units Sum"), "clear"],
    [`time,${metric} Sum\n46329.375,3000\n46329.375694,3000`, "clear"],
    [sheet(`${metric} Sum`), "clear"],
    [sheet(metric), "clear", "statistic: Sum"],
    [data("m1", metric), "clear", "statistic: Sum"],
  ])
    assert.equal(
      (await ask("writeUnits: 100, itemSize: 1KB", `{ put: m.txt, ${more} }`, "", { "m.txt": text })).verdict,
      verdict,
      text,
    );
});

test("consumed units prove nothing about a typed key or a template", async () => {
  const Orders = { Type: "AWS::DynamoDB::Table", Properties: { ...definition, BillingMode: "PAY_PER_REQUEST" } };
  const files = { ...sums, ...described(1_000), "stack.json": JSON.stringify({ Resources: { Orders } }) };
  const of = (table: string, keys = "") => ask(table, "{ put: w.json }", keys, files);
  for (const table of ["key: id", "file: stack.json"]) {
    assert.partialDeepStrictEqual(await of(table), {
      verdict: "conditional",
      dependsOn: ["keys.id", "table.existing"],
    });
    assert.equal((await of(table, "id: unique")).verdict, "clear");
    assert.equal((await of(`${table}, existing: true`)).verdict, "clear");
  }
  assert.equal((await of("file: t.json")).verdict, "clear");
  assert.match(
    (await of("key: [a, b]", "a: constant, b: unique")).text,
    /^Throttles if the load is new to the table\. Give/,
  );
});

test("an update may move index entries, also if that matters only with a hot key", async () => {
  const of = (changes: string, keys = "status: constant, at: rising") =>
    ask("itemSize: 1KB, indexes: { I: { key: [status, at] } }", `{ update: 900, ${changes} }`, keys);
  for (const changes of ["", "changes: [Status]"]) {
    assert.match((await of(changes)).text, /^Throttles if the updates change the key of an index\.[^]*needs 1,800/);
  }
  assert.match((await of("changes: [Status]")).point.warnings.join(), /the key attribute is spelt status/);
  assert.match(
    (await of("", "")).text,
    /^Throttles if the updates change the key of an index and one `status` gets the writes/,
  );
  assert.equal((await of("changes: [note]")).verdict, "clear");
});

test("the sample of a bulk load proves nothing about other puts", async () => {
  const files = { "s.jsonl": jsonLines(Array.from({ length: 400 }, (_, n) => ({ a: hash(n), b: hash(-n) }))) };
  const of = (load: string) => ask("key: [a, b], sample: s.jsonl", load, "", files);
  assert.equal((await of("{ put: 2000, total: 1000000 }")).verdict, "clear");
  assert.equal((await of("[{ put: 10, total: 100 }, { put: 2000 }]")).verdict, "conditional");
});

test("a part of a template and a nested stack get advice that applies to an experiment", async () => {
  const Orders = { Type: "AWS::DynamoDB::Table", Properties: { ...definition, BillingMode: "PAY_PER_REQUEST" } };
  const of = (file: object) => plan("table: { file: t.json }\nload: { put: 1 }", { "t.json": JSON.stringify(file) });
  await assert.rejects(of({ Orders }), /name the serverless.yml or the template that includes it/);
  const { warnings } = await of({ Resources: { Orders, Inner: { Type: "AWS::CloudFormation::Stack" } } });
  assert.match(warnings.join(), /name its file as table.file/);
});
