// Tests of an experiment's outcome and reports, on short runs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineLoad } from "@azimuth/runs/loads/load.ts";
import { outageOf } from "@azimuth/runs/measures/write-outage.ts";
import { valueText } from "@azimuth/runs/measures/units.ts";
import { measureAxis, variableAxis } from "../src/report/axes.ts";
import { differenceTable, withCheck } from "../src/report/real-results.ts";
import { spreadTexts, summarize } from "../src/report/results.ts";
import { runsCsv, seriesCsv } from "../src/report/results-csv.ts";
import { resultsHtml } from "../src/report/results-html.ts";
import { abortedRun, judgeRun } from "../src/run/judge-run.ts";
import { performRun } from "../src/run/perform-run.ts";
import { plan, simulate } from "./simulate.ts";

const source = `
description: <script>alert(1)</script>
load: { kv: 30 }
steady: 1s
recovery: 0s
repeat: 2
variants: [{ name: "=1+1, <img>" }, { name: other }]
vary: { cluster.zoneLatency: [500us] }`;
const experiment = plan(source);
const point = experiment.points[0]!;
const record = await performRun(point, 1);
const run = { point: 0, repeat: 1, seed: 1, ...judgeRun(point, record) };

test("a violated invariant of the load fails a run, and an unchecked one leaves it without a verdict", () => {
  const outcomes = [
    {},
    { passed: false },
    { passed: false, problems: ["A key was lost."] },
    { passed: false, isUntested: true },
  ].map((change) => judgeRun(point, { ...record, audit: { ...record.audit!, ...change } }).outcome);
  assert.deepEqual(outcomes, ["passed", "failed", "failed", "none"]);
});

for (const [reason, text, summary] of [
  ["only reads", "load: { kv: 20, reads: 100% }", /^0 of 1 run passed/],
  ["sends no request", "load: { kv: 0.01 }", /^0 of 1 run passed/],
  [
    "loses all items",
    "load: { kv: 20 }\ncluster: { zones: 1, replicas: 1 }\nsteps: [{ node: lose, target: az-1 }]\nassertions: [destroyedItems: 99]",
    /destroyed \d+ items/,
  ],
] as const) {
  test(`a run that ${reason} has no verdict`, async () => {
    const results = await simulate(`${text}\nsteady: 1s\nrecovery: 0s`);
    assert.equal(results.outcome, "none");
    assert.match(results.problems.join(), /no acknowledged write to read back/);
    assert.equal(results.problems.join().includes("destroyed every written item"), reason === "loses all items");
    assert.match(results.summary, summary);
  });
}

test("an assertion is checked, and does not pass without requests", () => {
  const limited = (msMax: number) => ({ ...point, assertions: [{ kind: "latency" as const, percentile: 99, msMax }] });
  assert.equal(judgeRun(limited(1), record).outcome, "failed");
  assert.equal(judgeRun(limited(100), record).outcome, "passed");
  assert.equal(judgeRun(limited(100), { ...record, requests: [] }).outcome, "none");
  const requests = (["completed", "error"] as const).map((outcome) => ({
    ...record.requests[0]!,
    attempts: [{ ...record.requests[0]!.attempts[0]!, outcome }],
  }));
  const outcomes = [49, 50].map(
    (percentMax) =>
      judgeRun({ ...point, assertions: [{ kind: "errors", percentMax }] }, { ...record, requests }).outcome,
  );
  assert.deepEqual(outcomes, ["failed", "passed"]);
});

test("an interrupted experiment has its finished runs and no verdict, and shows missing values as missing", () => {
  const results = summarize(experiment, [run, { point: 0, repeat: 2, seed: 2, ...abortedRun("no memory") }]);
  assert.equal(results.outcome, "none");
  assert.match(results.problems.join(), /stopped after 2 of 4 runs.*no memory.*seed 2/);
  assert.deepEqual(
    results.points.map((each) => spreadTexts("availabilityPercent", each)),
    [
      ["100%", "1 of 2 runs"],
      ["–", ""],
    ],
  );
  assert.doesNotMatch(resultsHtml(results, source), /NaN|undefined|Infinity/);
});

test("the user's text stays text in the HTML and the CSV, and a value with a unit becomes a number", () => {
  const results = summarize(experiment, [run]);
  assert.doesNotMatch(resultsHtml(results, source), /<script|<img/);
  const [head, row] = runsCsv(results).split("\n");
  assert.match(head!, /^cluster\.zoneLatency,variant,repeat,seed,outcome,availabilityPercent,/);
  assert.ok(row!.startsWith(`0.5,"'=1+1, <img>",1,1,passed,100,`), row);
  assert.equal(seriesCsv(results).trim().split("\n").length, 1 + run.series.length);
  assert.equal(
    run.series.reduce((sum, { succeeded }) => sum + succeeded, 0),
    record.requests.length,
  );
});

test("an outage spans failures and waits, but not the idle time after them", () => {
  const outage = (...requests: [number, number, boolean][]) =>
    outageOf(requests.map(([began, ended, hasSucceeded]) => ({ ...record.requests[0]!, began, ended, hasSucceeded })));
  assert.equal(outage([0, 100, false], [300, 400, false], [5_000, 5_003, true]), 400);
  assert.equal(outage([0, 100, false], [50, 700, true]), 700);
  assert.equal(outage([200, 203, true], [0, 1_000, true]), 203);
});

test("an axis contains its values, and no failure is rounded to 100%", () => {
  for (const [unit, values] of [
    ["ms", [0.4, 9_000]],
    ["ms", [0, 0]],
    ["percent", [99.97, 100]],
    ["bytes", [5e9]],
  ] as const) {
    const axis = measureAxis(unit, values);
    for (const value of values)
      assert.ok(axis.place(value) > -1e-6 && axis.place(value) < 1 + 1e-6, `${unit} ${value}`);
  }
  assert.equal(
    variableAxis({ name: "x", texts: ["1", "10", "100"], numbers: [1, 10, 100] })
      .place(1)
      .toFixed(3),
    "0.500",
  );
  assert.equal(valueText("percent", 99.999), "99.99%");
});

test("a timeline says when it counts only the first events", () => {
  const events = [{ atMs: 1, kind: "election", sentence: "node-1 leads" }];
  assert.match(
    resultsHtml(summarize(experiment, [{ ...run, events, omittedEvents: 5 }]), ""),
    /election among the first 1: 1/,
  );
});

test("plots and tables name their variables in words", () => {
  const varied = plan(
    "load: { kv: 30 }\nsteps: [{ fault: kill, target: az-1, for: 1s }]\n" +
      "vary: { load.kv: [10, 20], steps.0.fault: [kill, pause] }",
  );
  const html = resultsHtml(summarize(varied, [run]), "");
  for (const text of [">Requests per second</text>", ">Fault of step 1:</span>", ">fault of step 1</th>"]) {
    assert.ok(html.includes(text), text);
  }
  assert.equal(html.match(/.{0,40}(steps\.0|load\.kv)/)?.[0], undefined);
  assert.match(html, /<figcaption>The plot shows the /);
  assert.doesNotMatch(html, /<figcaption>[^<]*[a-z\d](Ms|Percent)\b/);
  for (const [name, title] of [
    ["table.indexes.ByStatus.writeUnits", "Write units of index ByStatus"],
    ["keys.customerId", "Key customerId"],
    ["load.0.put", "Puts per second of load 1"],
    ["load.rate.20s", "Actions per second at 20s"],
    ["load.params.afterMs", "afterMs"],
  ] as const)
    assert.equal(variableAxis({ name, texts: ["1"], numbers: [1] }).title, title);
});

test("real runs are drawn on the simulated curve, with their differences and what they could not measure", () => {
  const at = (p50Ms: number) => ({ ...run, measures: { p50Ms } });
  const simulated = summarize({ ...experiment, repeat: 1, measures: ["p50Ms", "movedBytes"] }, [
    at(30),
    { ...at(5), point: 1 },
  ]);
  const real = { ...at(40), unmeasured: { movedBytes: "simulated machines" }, report: "a/run-1.html" };
  const checked = withCheck(simulated, { limitations: [], runs: [real] });
  assert.deepEqual(differenceTable(checked)[1]?.slice(2), ["p50 latency", "40 ms", "30 ms", "-25%"]);
  assert.deepEqual(checked.check?.limitations, [
    "movedBytes was not measured in 1 run, because it needs simulated machines.",
  ]);
  assert.match(
    resultsHtml(checked, source),
    /href="\.\/a\/run-1\.html"[^>]*><title>real: 40 ms, seed 1<\/title><path class="real"/,
  );
  assert.doesNotMatch(resultsHtml(checked, source), /<img|NaN/);
  const outcomes = [
    { runs: [real] },
    { runs: [{ ...real, outcome: "failed" as const }] },
    { runs: [], why: "Stopped." },
  ].map((runs) => withCheck(simulated, { limitations: [], ...runs }).outcome);
  assert.deepEqual(outcomes, ["passed", "failed", "none"]);
});

test("a simulation finds the bug of a new load that counts a retried write twice", async () => {
  const update = { UpdateExpression: "ADD hits :one", ExpressionAttributeValues: { ":one": { N: "1" } } };
  defineLoad({
    name: "hits",
    tables: { Hits: ["page"] },
    create: () => ({
      act: async (client) =>
        void (await client.call("UpdateItem", { TableName: "Hits", Key: { page: { S: "a" } }, ...update })),
      audit: async () => ({ passed: true, message: "" }),
    }),
  });
  const planned = plan(
    "steady: 1s\nrecovery: 0s\nassertions: [findings: 0]\nsteps: [{ fault: responses, effect: lost, nth: 2, for: 1s }]",
  );
  const own = { ...planned.points[0]!, load: { name: "hits", perSecond: 10 } };
  assert.deepEqual(judgeRun(own, await performRun(own, 1)).assertions, [
    { name: "no findings", result: "failed", actual: "1 found" },
  ]);
  const ranged = {
    ...own,
    assertions: plan("load: { kv: 1 }\nassertions: [findings: { max: 0 }]").points[0]!.assertions,
  };
  const results = [];
  for (const each of [ranged, { ...ranged, faults: [] }, { ...ranged, faults: [], load: undefined }]) {
    results.push(judgeRun(each, await performRun(each, 1)).assertions[0]?.result);
  }
  assert.deepEqual(results, ["failed", "passed", "untested"]);
});

test("a range of the amplification is untested if no request failed", async () => {
  const { runs } = await simulate(`load: { kv: 20 }\nsteady: 1s\nrecovery: 1s\nassertions: [amplification: { max: 9 }]
steps: [{ fault: endpoint, effect: unavailable, optional: true, for: 1s }]
variants: [{ name: a, steps: [{ key: absent }] }, { name: b }]`);
  assert.deepEqual(
    runs.map(({ assertions }) => assertions[0]?.result),
    ["untested", "passed"],
  );
});

test("a legend shows a character that would reverse its text or control a terminal as an escape", () => {
  const text = source.replace("name: other", 'name: "a\u202eb\\x9bc"').replace("[500us]", "[500us, 1ms]");
  const html = resultsHtml(summarize(plan(text), [run, { ...run, point: 1 }]), text);
  assert.match(html, /<p class="legend">.*a\\u202eb\\u009bc/);
  assert.doesNotMatch(html, /[\u202e\u009b]/);
});

test("a pass says which recorded values and which failures of a script it does not count", () => {
  const asserted = plan(
    `load: { script: a.mjs }\nsteps: [{ fault: kill, target: node-1, for: 1s }]\nassertions: [script.stale.sum: 0]`,
  );
  const notesWith = (at: number): string => {
    const values = [{ name: "stale", value: 1, at: record.times.measuredFrom + at }];
    return judgeRun({ ...point, assertions: asserted.points[0]!.assertions }, { ...record, values }).notes.join();
  };
  assert.match(notesWith(-1), /script.stale.sum leaves out the values that were recorded before the first step/);
  assert.doesNotMatch(notesWith(0), /leaves out/);
  for (const hasCheck of [true, false]) {
    assert.match(summarize(experiment, [{ ...run, hasCheck }]).summary, /only prints does not count/);
  }
});
