// Tests the answer of a report and its statistics on constructed runs, and how often it claims a difference in noise.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import { never } from "@azimuth/runs/measures/measure.ts";
import { answerOf } from "../src/report/answer/answer.ts";
import { measurePlot } from "../src/report/plots.ts";
import { spreadTexts, summarize, type FinishedRun } from "../src/report/results.ts";
import { runsCsv } from "../src/report/results-csv.ts";
import { resultsHtml } from "../src/report/results-html.ts";
import { chartOf } from "../src/report/series.ts";
import { abortedRun } from "../src/run/judge-run.ts";
import { plan } from "./simulate.ts";

type Values = readonly (readonly (number | null)[])[];

const passed = { ...abortedRun(""), outcome: "passed" as const, problems: [] };
const runsOf = (values: Values, name: MeasureName) => values.flatMap((own, point) => own.map((value, at): FinishedRun => ({
  ...passed, point, repeat: at + 1, seed: at + 1,
  measures: { [name]: value === never ? null : value }, never: value === never ? [name] : [],
})));

function resultsOf(vary: string, values: Values, name: MeasureName = "recoveryMs", more: Partial<FinishedRun> = {}) {
  const experiment = plan(`load: { kv: 1 }\nmeasures: [${name}]\nrepeat: ${values[0]?.length}\n${vary && `vary: { ${vary} }`}`);
  return summarize(experiment, runsOf(values, name).map((run) => ({ ...run, ...more })));
}

const around = (...centres: number[]) => centres.map((centre) => [0.99 * centre, centre, 1.01 * centre]);
const rates = "load.kv: [1, 2, 3, 4]";

for (const [values, predicate] of [
  [around(10, 20, 30, 40), "rises from 10 ms to 40 ms"],
  [around(10, 10, 10, 90), "stays at 10 ms up to 3 and then rises to 90 ms"],
  [around(0, 0, 40, 90), "stays at 0 ms up to 2 and then rises through 40 ms at 3 to 90 ms"],
  [around(90, 40, 10, 10), "falls from 90 ms to 10 ms at 3 requests per second and then stays there"],
  [around(50, 10, 30, 90), "falls from 50 ms to 10 ms at 2 and then rises to 90 ms"],
  [around(10, 50, 90, 10), "rises from 10 ms to 90 ms at 3 and then falls to 10 ms"],
  [around(10, 90, 20, 80), "rises and falls between 10 ms at 1 and 90 ms at 2"],
  [around(10, 20, never, never),
    "rises from 10 ms at 1 to 20 ms at 2, but at 3 and 4 requests per second it had not ended when the run did"],
  [[...around(never), [5, 10, 20], [6, 11, 19], [7, 12, 22]],
    "is 10–12 ms at 2, 3 and 4 requests per second, but at 1 request per second it had not ended when the run did"],
  [[[9], [8], [7], [5]], "ranges from 9 ms at 1 to 5 ms at 4; each value rests on a single run, so the spread is unknown"],
  [around(0, 0, 0, 0), "is 0 ms throughout"],
  [[[5, 10, 20], [6, 11, 19], [4, 12, 22], [7, 13, 18]], "has medians of 10–13 ms, which differ only within the spread of the runs"],
  [[[5, 8, 9], [6, 11, 19], [4, 12, 22], [10, 13, 18]], "ranges from 8 ms at 1 to 13 ms at 4, which may be chance"],
  [[[5], [9], [7], [8]],
    "has a minimum of 5 ms at 1 and a maximum of 9 ms at 2; each value rests on a single run, so the spread is unknown"],
  [[[null, null, null], ...around(10, 20, 30)], "rises from 10 ms at 2 to 30 ms at 4; it has no value in 3 of 12 runs"],
] as const) {
  test(`a curve ${predicate}`, () =>
    assert.equal(resultsOf(rates, values).answer, `From 1 to 4 requests per second, the time to recover ${predicate}.`));
}

test("the share of a fault has its unit wherever an answer names it", () => {
  const answerFor = (step: number) => summarize(plan(`load: { kv: 1 }\nmeasures: [recoveryMs]\nrepeat: 3
steps: [{ fault: loss, target: az-1, percent: 1, for: 1s }, { fault: loss, target: az-2, percent: 1, for: 1s }]
vary: { steps.${step}.percent: [5, 40, 80] }`), runsOf(around(10, 90, 30), "recoveryMs")).answer;
  const predicate = "the time to recover rises from 10 ms to 90 ms at 40% and then falls to 30 ms.";
  assert.equal(answerFor(0), `From a fault rate of 5% to 80%, ${predicate}`);
  assert.equal(answerFor(1), `From a fault rate of 5% in step 2 to 80%, ${predicate}`);
});

test("an answer sorts numbers, ranks categories, and has a clause for each series", () => {
  assert.equal(resultsOf("cluster.replicas: [3, 1], cluster.loadShedding: [true, false]", around(10, 90, 10, 30)).answer,
    "From 1 to 3 replicas and with load shedding on, the time to recover is 10 ms throughout; " +
    "with load shedding off, it rises from 30 ms to 90 ms.");
  assert.equal(resultsOf("cluster.placement: [ring, balanced]", around(90, 10)).answer,
    'The time to recover is lowest with the placement "balanced" at 10 ms, and highest with the placement "ring" at 90 ms.');
  assert.equal(resultsOf("", [[null]]).answer, "The time to recover has no value, because no run recorded it.");
});

test("a series without values is not the lowest of many", () => {
  const atEachRate = [[null, null, null], ...around(10, 20, 30)];
  const { answer } = resultsOf("load.kv: [1, 2], load.retries: [0, 1, 2, 3]", [...atEachRate, ...atEachRate]);
  assert.match(answer!, /is 10 ms throughout; .* is 30 ms throughout; the plot has the other series/);
});

test("a time that never ended is ranked, drawn and exported", () => {
  const results = resultsOf("", [[934, never, never]]);
  assert.equal(results.answer, "The time to recover had typically not ended when the run did; it had not ended in 2 of 3 runs.");
  assert.deepEqual(spreadTexts("recoveryMs", results.points[0]!), ["never", "from 930 ms, never in 2 of 3 runs"]);
  assert.match(JSON.stringify(results), /"min":934,"median":null,"mean":null,"max":null,"never":2/);
  assert.match(runsCsv(results), /,never,atLeast,fewSamples,growing\n[^]*,recoveryMs,,,\n$/);
  assert.match(resultsHtml(results, ""), />never<\/text>[^]*<title>never, seed 2/);
  assert.doesNotMatch(resultsHtml(results, "") + resultsHtml(resultsOf("", [[never]]), ""), /NaN|Infinity/);
  assert.equal(resultsOf("", [[1, 5, never]]).points[0]?.spreads.recoveryMs?.median, 5);
});

test("a share of runs has its interval", () => {
  const results = resultsOf("", [Array.from({ length: 12 }, (_, at) => (at < 7 ? 100 : 0))], "quorumLossPercent");
  assert.equal(results.answer, "The share of runs that lost a quorum is 58%, with a 95% confidence interval of 32–81%.");
  assert.deepEqual(spreadTexts("quorumLossPercent", results.points[0]!), ["58%", "32–81%"]);
  assert.match(resultsHtml(results, ""), /<path class="interval"/);
});

test("too few samples and a growing queue are marked in the answer, the table, the plot and the CSV file", () => {
  const results = resultsOf("", [[5, 5]], "p99Ms", { samples: { p99Ms: 299 }, growing: ["p99Ms"] });
  assert.match(results.answer!, /a queue was still growing in 2 of 2 runs; the value rests on too few samples/);
  assert.equal(spreadTexts("p99Ms", results.points[0]!)[1], "only 299 samples, queue still growing");
  assert.match(resultsHtml(results, ""), />\?↑<\/text>/);
  assert.match(runsCsv(results), /,p99Ms,p99Ms\n$/);
  assert.equal(resultsOf("", [[5, 5]], "p99Ms", { samples: { p99Ms: 300 } }).answer, "The p99 latency is 5 ms in all 2 runs.");
});

test("the answer and its plot come first, unless a run has failed", () => {
  const partsOf = (more: Partial<FinishedRun>) =>
    resultsHtml(resultsOf("", [[5]], "p99Ms", more), "").match(/(?<=class=")(answer|plot|summary \w+)(?=")/g);
  assert.deepEqual(partsOf({}), ["answer", "plot", "summary passed"]);
  assert.deepEqual(partsOf({ outcome: "failed", problems: ["A key was lost."] }), ["summary failed", "answer", "plot"]);
});

test("runs with the same seed are paired", () => {
  const answer = (...values: number[][]) => resultsOf("load.kv: [1, 2]", values).answer!;
  const [low, high] = [[100, 200, 300, 400, 500], [121, 239, 362, 478, 603]];
  assert.match(answer(low, high), /rises from 300 ms to 360 ms/);
  assert.match(answer(low, high.toReversed()), /only within the spread/);
  assert.match(answer([10, 20, 30, 40, 50, 60, 70, 80], [11, 21, 31, 49, 59, 61, 71, 800]), /rises/);
});

test("an answer names all tied variants", () => {
  const points = [..."abcde"].map((name) => ({ values: [name] }));
  const runs = runsOf(around(10, 90, 90, 90, 90), "p50Ms");
  assert.match(answerOf(chartOf({ variables: ["variant"], points, runs }, "p50Ms")),
    /highest with "b", "c", "d" and "e", which do not clearly differ, at 90 ms/);
});

test("the name of a script's parameter is not read as a noun", () => {
  const sweep = { points: [{ values: ["1"] }, { values: ["5"] }], runs: runsOf(around(10, 90), "p50Ms") };
  for (const name of ["afterMs", "shards", "Limit"]) {
    assert.equal(answerOf(chartOf({ ...sweep, variables: [`load.params.${name}`] }, "p50Ms")),
      `From ${name} = 1 to 5, the p50 latency rises from 10 ms to 90 ms.`);
  }
});

test("a sweep over the load says where the busiest node saturates, if its points enclose that rate", () => {
  const answer = (...percents: number[]) => resultsOf("load.kv: [20, 45, 90]", around(...percents), "busiestNodePercent").answer!;
  assert.match(answer(27, 60, 100), /saturates at about 75 requests per second/);
  assert.doesNotMatch(answer(10, 22, 45) + answer(100, 100, 100) + answer(10, 22, 100), /saturates/);
});

test("a measure without a value has a reason and no plot", () => {
  const results = resultsOf("", [[null]], "recoveryMs", { measures: { recoveryMs: null, elections: 1 } });
  assert.match(results.answer!, /because no request followed the end of a temporary fault/);
  assert.doesNotMatch(resultsHtml(results, ""), /class="plot"/);
});

test("a proportional measure is a straight line, and a steep one keeps its low values apart", () => {
  for (const name of ["p50Ms", "stalePercent"] as const) {
    for (const numbers of [[1, 10, 50], [1, 2, 8]]) {
      const { x, y } = measurePlot(resultsOf(`load.kv: [${numbers}]`, around(...numbers), name), name);
      const slopeTo = (at: number) => (y.place(numbers[at]!) - y.place(1)) / (x.place(at) - x.place(0));
      assert.equal(slopeTo(1).toFixed(6), slopeTo(2).toFixed(6));
    }
  }
  const { y } = measurePlot(resultsOf(rates, around(50, 90, 180, 7_000)), "recoveryMs");
  assert.ok(y.place(180) - y.place(50) > 0.1);
});

const trials = 200;

/** Returns the share of the answers that claim a difference between the points. */
function claimRate(name: MeasureName, size: { points: number; repeat: number }, draw: (next: () => number, point: number) => number) {
  const random = createSeededRandom(1);
  const points = Array.from({ length: size.points }, (_, at) => ({ values: [String(at)] }));
  return Array.from({ length: trials }).filter(() => {
    const runs = runsOf(points.map((_, at) => Array.from({ length: size.repeat }, () => draw(() => random.next(), at))), name);
    const answer = answerOf(chartOf({ variables: ["load.kv"], points, runs }, name));
    return /rises|falls|lowest|(ranges| but )(?!.*may be chance)/.test(answer);
  }).length / trials;
}

for (const [noise, name, twoRunsMax, draw] of [
  ["uniform", "p50Ms", 0.05, (next) => 500 + 450 * next()],
  ["exponential", "p50Ms", 0.05, (next) => -Math.log(1 - next())],
  ["heavy-tailed", "p50Ms", 0.05, (next) => 1 / (1 - next())],
  ["binary", "quorumLossPercent", 0.05, (next) => (next() < 0.4 ? 100 : 0)],
  ["bimodal", "recoveryMs", 0.2, (next) => (next() < 0.5 ? never : 900 + 100 * next())],
] satisfies [string, MeasureName, number, (next: () => number) => number][]) {
  test(`an answer rarely claims a difference in ${noise} noise`, (context) => {
    for (const [points, repeat] of [[2, 2], [5, 2], [2, 3], [8, 3], [4, 5], [4, 8], [3, 12]] as const) {
      const rate = claimRate(name, { points, repeat }, draw);
      context.diagnostic(`${points} points of ${repeat} runs: ${rate}`);
      assert.ok(rate < (repeat === 2 ? twoRunsMax : 0.05), `${rate} with ${points} points of ${repeat} runs`);
    }
  });
}

test("five runs show that a random timeout has doubled", () =>
  assert.ok(claimRate("p50Ms", { points: 2, repeat: 5 }, (next, point) => (1 + point) * (500 + 450 * next())) > 0.95));
