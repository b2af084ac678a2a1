// Tests the comparison of variants: their fields in a drill file, the plan of the runs, and above all that a winner is
// named only with evidence.
import assert from "node:assert/strict";
import { test } from "node:test";
import { noUsage, type TableOrIndexUsage } from "@azimuth/operator/capacity-report.ts";
import { planRuns } from "@azimuth/runs/sweep/plan-runs.ts";
import { compareVariants, type Comparison } from "../src/judge/compare/comparison.ts";
import { rankingHtml } from "../src/report/compare/comparison-html.ts";
import { comparisonJunit } from "../src/report/compare/comparison-junit.ts";
import { summarizeRun, type RunSummary } from "../src/judge/compare/run-summary.ts";
import { readSavedReport } from "../src/judge/compare/saved-report.ts";
import { drillOfVariant, repeatOf, sweepOf, variantsOf, type Drill } from "../src/spec/drill.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";
import { consumedBetween } from "../src/evidence/consumed-capacity.ts";
import { key, request, start } from "./fixtures.ts";
import { lostUpdate, verdictOf } from "./sample-verdict.ts";

const head = `name: test
run: ./app
steps:
  - { fault: kill, target: az-2, for: 5s }
  - { fault: responses, effect: lost, percent: 10, for: 10s }
`;

function drillOf(text: string): Drill {
  const read = readDrillFile(text);
  assert.ok(read.kind === "drill", JSON.stringify(read));
  return read.drill;
}

const sample = summarizeRun(verdictOf(lostUpdate));
const runsWith = (...all: readonly RunSummary["values"][]): readonly RunSummary[] =>
  all.map((values) => ({ ...sample, values }));
const thrice = (values: RunSummary["values"]): readonly RunSummary[] => runsWith(values, values, values);
const p99 = (...all: readonly number[]): readonly RunSummary[] => runsWith(...all.map((p99Ms) => ({ p99Ms })));
const compare = (...all: readonly (readonly RunSummary[])[]): Comparison =>
  compareVariants({
    name: "test",
    description: "",
    variants: all.map((runs, at) => ({ name: "ABC".charAt(at), runs })),
  });

test("a variant changes the variables, the application or single fields of the steps", () => {
  const drill = drillOf(
    `${head}variants:
  - name: 1.0
  - { name: tuned, env: { RATE: 1.50, CODE: 007, URL: "{endpoint}", EMPTY: "" }, steps: [{}, { percent: 60, for: 2s }] }
  - { name: built-in, load: { shop: 5 } }`.replaceAll("\n", "\r\n"),
  );
  const [plain, tuned, builtIn] = variantsOf(drill).map((variant) => drillOfVariant(drill, variant));
  assert.deepEqual(plain, { ...drillOf(head), name: "test: 1.0" });
  assert.deepEqual(tuned?.env, ["RATE=1.50", "CODE=007", "URL={endpoint}", "EMPTY="]);
  assert.deepEqual(tuned?.steps, drillOf(head.replace("percent: 10, for: 10s", "percent: 60, for: 2s")).steps);
  assert.deepEqual([builtIn?.run, builtIn?.load], [undefined, { name: "shop", perSecond: 5 }]);
});

test("an invalid variant is reported with its own line", () => {
  const second = (fields: string): string => `variants:\n  - name: a\n  - { ${fields} }`;
  for (const [text, expected] of [
    ["repeat: 2.5", /^6: repeat must be a whole number from 1 to 50/],
    ["variants: [{ name: a }]", /^6: a drill has 2 to 8 variants, not 1$/],
    ["variants: { a: {}, b: {} }", /^6: variants must be a list/],
    [second("name: a"), /^8: two variants have the name "a"$/],
    [second("run: x"), /^8: a variant needs "name"/],
    [second("name: b, setup: x"), /^8: unknown field "setup" in a variant/],
    [second("name: b, run: x, load: { shop: 1 }"), /^8: a variant has "load" or "run", not both$/],
    [second("name: b, env: [A=1]"), /^8: env must have fields/],
    [second("name: b, env: { A: [1] }"), /^8: in the variant b, A must be a string or a number/],
    [second('name: b, env: { A: "{url}" }'), /^8: in the variant b, env knows .* but not \{url\}$/],
    [second("name: b, steps: [{}, {}, {}]"), /^8: .* there is no step 3$/],
    [second("name: b, steps: [{}, { percent: 200 }]"), /^8: in the variant b, .*percent/],
    [second("name: b, steps: [{ for: 60min }]"), /a drill lasts an hour at most$/],
  ] as const) {
    const read = readDrillFile(`${head}${text}`);
    assert.match(read.kind === "error" ? `${read.line}: ${read.message}` : "accepted", expected);
  }
});

test("the variants alternate, and share the seed of each repeat", () => {
  const order = (text: string, seed: number): string =>
    planRuns({ ...sweepOf(drillOf(`${head}${text}`)), repeat: repeatOf(drillOf(`${head}${text}`)), seed })
      .map((run) => `${"ABC".charAt(run.point)}${run.seed}`)
      .join(" ");
  assert.equal(order("variants: [name: a, name: b]", 1), "A1 B1 B2 A2 A3 B3 B4 A4 A5 B5");
  assert.equal(order("variants: [name: a, name: b, name: c]\nrepeat: 2", 7), "A7 B7 C7 C8 B8 A8");
  assert.equal(order("repeat: 2", 2 ** 32 - 1), "A4294967295 A0");
});

test("a winner needs three runs, and a gap that is wide and matters", () => {
  assert.equal(compare(p99(900, 1_000, 1_100), p99(7_000, 8_000, 7_500)).summary, "A is better than B in p99 latency.");
  assert.equal(compare(p99(7_000, 8_000, 7_500), p99(900, 1_000, 1_100)).winner, "B");
  assert.match(compare(p99(900), p99(8_000)).summary, /^A winner needs at least 3 runs .* A has 1\./);
  for (const [one, other] of [
    [p99(900, 1_000), p99(7_000, 8_000, 7_500)],
    [p99(900, 1_000, 7_100), p99(7_000, 8_000, 7_500)],
    [p99(5, 5, 5), p99(50, 50, 50)],
    [p99(8_000, 8_000, 8_000), p99(8_500, 8_500, 8_500)],
    [p99(1_000, 2_000, 3_000), p99(4_000, 5_000, 6_000)],
  ] as const) {
    const { winner, measures: compared } = compare(one, other);
    assert.deepEqual([winner, compared.filter((measure) => measure.winner !== null)], [null, []]);
  }
  assert.equal(compare(p99(1_000, 2_000, 2_000, 2_000, 3_000), p99(4_000, 5_000, 5_000, 5_000, 6_000)).winner, "A");
});

test("results decide before costs, and a trade-off has no winner", () => {
  const waiting = thrice({ p99Ms: 8_000, failedPercent: 0, amplification: 1 });
  const retrying = compare(thrice({ p99Ms: 600, failedPercent: 0, amplification: 2 }), waiting);
  assert.deepEqual(
    [retrying.winner, retrying.summary],
    ["A", "A is better than B in p99 latency, and worse in retry amplification."],
  );
  const failing = compare(thrice({ p99Ms: 600, failedPercent: 20, amplification: 1 }), waiting);
  assert.deepEqual(
    [failing.winner, failing.summary],
    [null, "A is better than B in p99 latency, and worse in failed calls."],
  );
  const usual = thrice({ completedCalls: 500, writeUnits: 1_000 });
  assert.equal(compare(thrice({ completedCalls: 500, writeUnits: 500 }), usual).winner, "A");
  assert.equal(compare(thrice({ completedCalls: 250, writeUnits: 500 }), usual).winner, null);
});

test("among three variants the winner beats both others", () => {
  const [fast, slow] = [p99(100, 100, 100), p99(5_000, 5_000, 5_000)];
  assert.equal(compare(slow, fast, slow).winner, "B");
  const { winner, summary } = compare(slow, fast, fast);
  assert.deepEqual([winner, summary], [null, "B is better than A in p99 latency. C is better than A in p99 latency."]);
});

test("a run without a verdict is no evidence, and a lower bound cannot win", () => {
  const untested = p99(10, 10, 10).map((run, at) =>
    at > 0 ? run : { ...run, outcome: "none" as const, why: "Untested." },
  );
  const comparison = compare(untested, p99(5_000, 5_000, 5_000));
  assert.deepEqual(
    [comparison.winner, comparison.notes[0]],
    [null, "A, 1 of 3 runs: No verdict, so not measured. Untested."],
  );
  assert.match(comparisonJunit(comparison), /tests="6".*name="A, run 1".*Untested\./s);
  const unrecovered = thrice({ recoveryMs: 3_000 }).map((run) => ({ ...run, lowerBounds: ["recoveryMs" as const] }));
  assert.equal(compare(unrecovered, thrice({ recoveryMs: 9_000 })).winner, null);
  assert.equal(compare(unrecovered, thrice({ recoveryMs: 0 })).winner, "B");
});

test("an application that stops has an outage until the end, and has not recovered", () => {
  const verdict = verdictOf([0, 100, 200, 300, 400].map((at) => request(at, "GetItem", key())));
  const faults = [{ fault: "a fault", processes: [], began: start + 500, ended: start + 2_500, touched: 1 }];
  const { values, lowerBounds } = summarizeRun({ ...verdict, faults });
  assert.deepEqual(lowerBounds, ["outageMs", "recoveryMs"]);
  assert.ok((values.outageMs ?? 0) >= 3_500 && values.recoveryMs === 1_500, JSON.stringify(values));
});

test("drills differ by what they do, and not by their names, seeds or the order of their fields", () => {
  const runOf = (text: string): readonly RunSummary[] => [
    summarizeRun({ ...verdictOf(lostUpdate), drill: drillOf(text) }),
  ];
  const differences = (text: string) => compare(runOf(head), runOf(text)).differences;
  const reordered = head.replace("effect: lost, percent: 10", "percent: 10, effect: lost");
  assert.deepEqual(differences(reordered.replace("test", "other\nseed: 5")), []);
  assert.deepEqual(differences(head.replace("10,", "20,").replace("./app", "./new")), ["application", "faults"]);
  const stricter = compare(runOf(head), runOf(`${head}assertions: [errors: 0%]`));
  assert.deepEqual(stricter.measures.find(({ name }) => name === "failedChecks")?.ranges, [null, null]);
});

test("a comparison shows each variant's variables as text, and notes a latency of few calls", () => {
  const runOf = (env: readonly string[]) => [
    summarizeRun({ ...verdictOf(lostUpdate), drill: { ...drillOf(head), env } }),
  ];
  const comparison = compare(runOf([]), runOf(["LIMIT=<b>"]));
  assert.match(
    String(rankingHtml(comparison)),
    /differ in their environment\. A has no variables\. B has \S+LIMIT=&\S+b&/,
  );
  assert.ok(
    comparison.notes.includes("A, 1 of 1 run: The latency is that of fewer than 20 calls."),
    comparison.notes.join(),
  );
});

test("the timelines of a comparison have the same axes", () => {
  const slow = verdictOf([request(100, "GetItem", key(), { ended: start + 3_000 })]);
  const longer = { ...sample, times: { ...sample.times, ended: start + 9_000 } };
  const [, ...figures] = String(rankingHtml(compare([summarizeRun(slow)], [longer]))).split(
    '<figure class="timeline">',
  );
  const [one, other] = figures.map((figure) => figure.match(/<text.*?<\/text>/g)?.join() ?? "");
  assert.equal(one, other);
  assert.match(one ?? "", />10 s<.*>9 s</);
});

test("a saved report is read back, and a damaged one names its member", () => {
  const saved = verdictOf(lostUpdate);
  assert.deepEqual(readSavedReport(JSON.stringify(saved)), { kind: "run", name: "test", run: sample });
  const reasonFor = (report: unknown): string => {
    const read = readSavedReport(JSON.stringify(report));
    return read.kind === "invalid" ? read.reason : read.kind;
  };
  assert.equal(reasonFor(compare([sample], [sample])), "comparison");
  assert.match(reasonFor([]), /is not the report of a drill/);
  assert.match(reasonFor({ ...saved, version: 2 }), /cannot read/);
  assert.match(reasonFor({ ...saved, seed: "<script>" }), /no valid seed$/);
  assert.match(reasonFor({ ...saved, timeline: [null] }), /no valid timeline\[0\]$/);
  assert.match(reasonFor(compare(p99(-1), [])), /no valid variants\[0\]\.runs\[0\]\.values$/);
});

test("consumed capacity is the growth of the counters, and is unknown if one began anew", () => {
  const counter = (table: string, since: number, writeUnits: number) =>
    ({ table, since, sinceStart: { ...noUsage(), writeUnits } }) as TableOrIndexUsage;
  assert.deepEqual(consumedBetween([counter("A", 1, 10)], [counter("A", 1, 25), counter("B", 2, 5)]), {
    readUnits: 0,
    writeUnits: 20,
  });
  assert.equal(consumedBetween([counter("A", 1, 10)], [counter("A", 2, 25)]), undefined);
  assert.equal(consumedBetween([], undefined), undefined);
});

test("a program that began fewer calls during the faults does not win, because they may have waited in its client", () => {
  const verdict = verdictOf(lostUpdate);
  const faults = [{ fault: "throttling", processes: [], began: start, ended: start, touched: 1 }];
  const runsOf = (p99Ms: number, calls: number, { faultMs = 10_000, steady = 200, load = verdict.drill.load } = {}) => {
    const run = summarizeRun({
      ...verdict,
      faults,
      drill: { ...verdict.drill, load },
      times: {
        began: start,
        faultsBegan: start + 10_000,
        faultsEnded: start + 10_000 + faultMs,
        ended: start + 30_000,
      },
      stats: {
        ...verdict.stats,
        before: { ...verdict.stats.before, calls: steady },
        during: { ...verdict.stats.during, calls },
      },
    });
    return [1, 2, 3].map((seed) => ({ ...run, seed, values: { p99Ms } }));
  };
  const queued = compare(runsOf(100, 60), runsOf(5_000, 200));
  assert.deepEqual([queued.winner, queued.measures.filter(({ winner }) => winner !== null)], [null, []]);
  assert.match(
    queued.summary,
    /^A is better than B in p99 latency\. Its rate of calls fell more, .* drill it as a service/,
  );
  assert.equal(compare(runsOf(100, 195), runsOf(5_000, 200)).winner, "A");
  assert.equal(compare(runsOf(100, 200), runsOf(5_000, 60)).winner, "A");
  assert.equal(compare(runsOf(100, 60, { faultMs: 3_000 }), runsOf(5_000, 200)).winner, "A");
  assert.equal(compare(runsOf(100, 100, { steady: 100 }), runsOf(5_000, 200)).winner, "A", "it needs fewer calls");
  const load = { name: "shop", perSecond: 6 } as const;
  assert.equal(compare(runsOf(100, 60, { load }), runsOf(5_000, 200)).winner, "A");
});
