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
import { abortedRun } from "../src/run/judge-run.ts";
import { plan } from "./simulate.ts";

type Values = readonly (readonly (number | null)[])[];

const passed = { ...abortedRun(""), outcome: "passed" as const, problems: [] };
const runsOf = (values: Values, name: MeasureName) =>
  values.flatMap((own, point) =>
    own.map((value, at): FinishedRun => ({
      ...passed,
      point,
      repeat: at + 1,
      seed: at + 1,
      measures: { [name]: value === never ? null : value },
      never: value === never ? [name] : [],
    })),
  );

function resultsOf(vary: string, values: Values, name: MeasureName = "recoveryMs", more: Partial<FinishedRun> = {}) {
  const experiment = plan(
    `load: { kv: 1 }\nmeasures: [${name}]\nrepeat: ${values[0]?.length}\n${vary && `vary: { ${vary} }`}`,
  );
  return summarize(
    experiment,
    runsOf(values, name).map((run) => ({ ...run, ...more })),
  );
}

const around = (...centres: number[]) => centres.map((centre) => [0.99 * centre, centre, 1.01 * centre]);
const rates = "load.kv: [1, 2, 3, 4]";

for (const [values, predicate, note] of [
  [around(10, 20, 30, 40), "rises from 10 ms to 40 ms."],
  [around(10, 10, 10, 90), "stays at 10 ms up to 3 and then rises to 90 ms."],
  [around(0, 0, 40, 90), "stays at 0 ms up to 2 and then rises through 40 ms at 3 to 90 ms."],
  [around(90, 40, 10, 10), "falls from 90 ms to 10 ms at 3 requests per second and beyond."],
  [around(50, 10, 30, 90), "falls from 50 ms to 10 ms at 2 and then rises to 90 ms."],
  [around(10, 50, 90, 10), "rises from 10 ms to 90 ms at 3 and then falls to 10 ms."],
  [around(10, 90, 20, 80), "varies between 10 ms at 1 and 90 ms at 2."],
  [
    around(10, 20, never, never),
    "rises from 10 ms at 1 to 20 ms at 2, and at 3 and 4 requests per second had not ended when the run did.",
  ],
  [
    [[9], [8], [7], [5]],
    "falls from 9 ms to 5 ms. These differences may be chance.",
    "With only one run of each setting, the spread is unknown.",
  ],
  [
    [[9, 9], [8, 8], [7], [4]],
    "falls from 9 ms to 4 ms. These differences may be chance.",
    "With only one or two runs of each setting, the spread is unknown.",
  ],
  [
    [
      [5, 8, 9],
      [6, 11, 19],
      [4, 12, 22],
      [10, 13, 18],
    ],
    "rises from 8 ms to 13 ms. These differences may be chance.",
  ],
  [
    [[null, null, null], ...around(10, 20, 30)],
    "rises from 10 ms at 2 to 30 ms at 4.",
    "The time to recover has no value with 1 request per second.",
  ],
] satisfies [Values, string, string?][]) {
  test(`a curve ${predicate}`, () => {
    const { answer, answerNote } = resultsOf(rates, values);
    assert.deepEqual([answer, answerNote], [`From 1 to 4 requests per second, the time to recover ${predicate}`, note]);
  });
}

test("the answer of a stopped experiment ends at the last value that has run", () => {
  assert.match(resultsOf(rates, around(10, 20, 30)).answer ?? "", /^From 1 to 3 requests per second, .* 30 ms at 3\.$/);
});

/** Answers a file from the central values of each measure at its points. */
function answerFor(file: string, centres: Partial<Record<MeasureName, number[]>>, failing: number[] = []) {
  const experiment = plan(`${file}${file.includes("load:") ? "" : "\nload: { kv: 1 }"}\nrepeat: 3`);
  const runs = experiment.points.flatMap((_, point) =>
    [0.999, 1, 1.001].map((factor, at): FinishedRun => ({
      ...passed,
      point,
      repeat: at + 1,
      seed: at + 1,
      ...(failing.includes(point) && { outcome: "failed" }),
      measures: Object.fromEntries(Object.entries(centres).map(([name, all]) => [name, factor * all![point]!])),
    })),
  );
  const { answer, answerNote } = summarize(experiment, runs);
  return [answer, answerNote].filter(Boolean).join("\n");
}

const loss = "steps: [{ fault: loss, target: az-1, percent: 1, for: 1s }]";
const abc = "variants: [name: a, name: b, name: c]";

for (const [subject, file, centres, answer, failing] of [
  [
    "joins equal series, omits minor changes, and gives a price that the file does not list",
    `${loss}\n${abc}\nvary: { steps.0.percent: [5, 80] }\nmeasures: [attemptsPerRequest]`,
    { attemptsPerRequest: [1.05, 1.08, 1.04, 2.9, 1.04, 1.02], availabilityPercent: [90, 90, 90, 56, 23, 22] },
    'From a fault rate of 5% to 80%, the number of attempts per request rises from 1.05 to 2.9 with "a", but stays at 1.02–1.08 with ' +
      '"b" and "c". However, at a fault rate of 80%, the availability is 22–23% with "b" and "c", against 56% with "a".',
  ],
  [
    "ranks variants, and gives a price only to those that pay it",
    `${abc}\nmeasures: [p99Ms, crossZoneBytes]`,
    { p99Ms: [90, 10, 10], crossZoneBytes: [100, 100, 300] },
    'The p99 latency is lowest with "b" and "c", at 10 ms, against 90 ms with "a". ' +
      'However, the traffic between zones is 300 B with "c", against 100 B with "a".',
  ],
  [
    "begins with the highest value if that is the best",
    `${abc}\nmeasures: [availabilityPercent]`,
    { availabilityPercent: [20, 90, 50] },
    'The availability is highest with "b", at 90%, against 50% with "c" and 20% with "a".',
  ],
  [
    "turns to another measure if the first does not differ",
    `${abc}\nmeasures: [p50Ms, p99Ms]`,
    { p50Ms: [10, 10.2, 10.4], p99Ms: [20, 20, 80] },
    "The p50 latency is 10–10.4 ms in every case, without a clear difference. " +
      'The p99 latency is lowest with "a" and "b", at 20 ms, against 80 ms with "c".',
  ],
  [
    "says that the second measure does not change",
    "vary: { load.retries: [0, 3] }\nmeasures: [p50Ms, elections]",
    { p50Ms: [10, 90], elections: [0, 0] },
    "From 0 to 3 retries, the p50 latency rises from 10 ms to 90 ms. Meanwhile, the number of elections stays at 0.",
  ],
  [
    "says that series do not differ",
    "vary: { load.kv: [9, 1], cluster.replicas: [3, 5] }\nmeasures: [p50Ms]",
    { p50Ms: [90, 91, 10, 10] },
    "From 1 to 9 requests per second, the p50 latency rises from 10 ms to 90–91 ms, with no clear difference between 3 and 5 replicas.",
  ],
  [
    "ranks categories for each value of a switch",
    `${abc}\nvary: { cluster.loadShedding: [true, false] }\nmeasures: [p50Ms]`,
    { p50Ms: [10, 10, 10, 10, 50, 50] },
    'With load shedding off, the p50 latency is lowest with "a", at 10 ms, against 50 ms with ' +
      '"b" and "c". With load shedding on, it is 10 ms in every case.',
  ],
  [
    "says when it omits series",
    "vary: { load.kv: [1, 2], load.retries: [0, 1, 2, 3] }\nmeasures: [p50Ms]",
    { p50Ms: [10, 20, 30, 40, 10, 20, 30, 40] },
    "From 1 to 2 requests per second, the p50 latency stays at 40 ms with 3 retries, and " +
      "at 10 ms with 0 retries.\nThe plot has the other series.",
  ],
  [
    "names the protections that are off",
    "cluster: { loadShedding: false, maskGrayFailures: false }\nmeasures: [p50Ms]",
    { p50Ms: [0] },
    "With the cluster's masking of gray failures and load shedding off, the p50 latency is 0 ms in all 3 runs.",
  ],
  [
    "names the variant that lacks a protection",
    "variants: [name: a, { name: b, cluster: { loadShedding: false } }]\nmeasures: [p50Ms]",
    { p50Ms: [10, 90] },
    'The p50 latency is lowest with "a", at 10 ms, against 90 ms with "b". ' +
      'The file switches load shedding off in "b".',
  ],
  [
    "compares each variant without a protection with the one that has it",
    "variants: [name: a, { name: b, cluster: { preVote: false } }, { name: c, load: { kv: 2 } }, " +
      "{ name: d, load: { kv: 2 }, cluster: { checkQuorum: false } }]\nmeasures: [p50Ms]",
    { p50Ms: [10, 90, 50, 50] },
    'With "a", switching off pre-vote raises the p50 latency from 10 ms to 90 ms. ' +
      'With "c", switching off check-quorum does not clearly change it (50 ms).',
  ],
  [
    "does not ascribe a difference to a protection if the load differs too",
    "variants: [name: a, { name: b, cluster: { preVote: false } }, { name: c, load: { kv: 2 }, cluster: { preVote: false } }]\n" +
      "measures: [p50Ms]",
    { p50Ms: [10, 90, 90] },
    'The p50 latency is lowest with "a", at 10 ms, against 90 ms with "b" and "c". The file switches pre-vote off in "b" and "c".',
  ],
  [
    "gives each curve a sentence if one has several parts",
    "vary: { load.kv: [1, 2, 3], load.retries: [0, 3] }\nmeasures: [p50Ms, p99Ms]",
    { p50Ms: [10, 10, 10, 10, 10, 90], p99Ms: [20, 20, 20, 20, 20, 200] },
    "From 1 to 3 requests per second, the p50 latency with 3 retries stays at 10 ms up to 2 and then rises to 90 ms. " +
      "With 0 retries, it stays at 10 ms.",
  ],
  [
    "sets a latency during faults against the steady state",
    "vary: { load.retries: [0, 3] }\nmeasures: [p50Ms, faultP99Ms]",
    { p50Ms: [10, 90], faultP99Ms: [200, 200], steadyP99Ms: [4, 4] },
    "From 0 to 3 retries, the p50 latency rises from 10 ms to 90 ms. " +
      "Meanwhile, the p99 latency during faults stays at 200 ms, against 4 ms in the steady state.",
  ],
  [
    "says that nothing can be throttled",
    "measures: [throttledPercent]",
    { throttledPercent: [0] },
    "With the cluster's limits of capacity off, the share of throttled requests is 0% in all 3 runs.",
  ],
  [
    "begins with the failed runs",
    `${abc}\nmeasures: [p50Ms]`,
    { p50Ms: [10, 90, 90] },
    'With "a", 3 of 3 runs failed a check, and no other run did. ' +
      'The p50 latency is lowest with "a", at 10 ms, against 90 ms with "b" and "c".',
    [0],
  ],
] satisfies [string, string, Parameters<typeof answerFor>[1], string, number[]?][]) {
  test(`an answer ${subject}`, () => assert.equal(answerFor(file, centres, failing), answer));
}

test("real variants are ranked, because their points do not show all that differs", () => {
  const points = [{}, { preVote: false }, { checkQuorum: false }].map((cluster, at) => ({
    values: ["abc"[at]!],
    cluster,
  }));
  const { answer } = answerOf({
    variables: ["variant"],
    points,
    runs: runsOf(around(10, 50, 90), "p50Ms"),
    measures: ["p50Ms"],
  });
  assert.match(answer, /^The p50 latency is lowest with "a"/);
});

test("a higher cost is a price only if each served request costs more", () => {
  const answer = (cost: number) =>
    answerOf(
      {
        variables: ["variant"],
        points: [{ values: ["a"] }, { values: ["b"] }],
        measures: ["throttledPercent", "costDollars"],
        runs: [
          { throttledPercent: 50, servedPerSecond: 100, costDollars: 5 },
          { throttledPercent: 0, servedPerSecond: 200, costDollars: cost },
        ].map((measures, point) => ({ ...passed, point, repeat: 1, seed: 1, measures })),
      },
      { isCalculated: true },
    ).answer;
  assert.doesNotMatch(answer(10), /However/);
  assert.match(answer(15), /However, the cost is 15.00 USD with "b", against 5.00 USD with "a"/);
});

test("an answer claims no difference within the spread, and gives the reason for a missing value", () => {
  assert.equal(
    resultsOf(rates, [
      [5, 10, 20],
      [6, 11, 19],
      [4, 12, 22],
      [7, 13, 18],
    ]).answer,
    "The time to recover is 10–13 ms in every case, without a clear difference.",
  );
  assert.equal(resultsOf("", [[null]]).answer, "The time to recover has no value, because no run recorded it.");
});

test("any results have an answer of at most two complete sentences", () => {
  const random = createSeededRandom("answers");
  const pick = <Each>(...all: Each[]): Each => all[random.integer(all.length)]!;
  const fields: [string, string[]][] = [
    ["variant", ["a", "b", "c"]],
    ["load.kv", ["9", "1", "4"]],
    ["cluster.loadShedding", ["true", "false"]],
    ["load.retries", ["2"]],
    ["steps.1.for", ["1s", "2s", "3s", "4s", "5s", "6s"]],
    ["steps.0.fault", [..."uvwxyz"]],
  ];
  const measures: MeasureName[] = ["recoveryMs", "availabilityPercent", "script.size"];
  for (let trial = 0; trial < 400; trial++) {
    const varied = [...new Set([pick(...fields), pick(...fields)])];
    const points = varied[0]![1]
      .flatMap((one) => varied[1]?.[1].map((other) => [one, other]) ?? [[one]])
      .map((values) => ({ values }));
    const [repeat, noise] = [pick(1, 2, 3, 5), pick(0, 0.01, 1)];
    const runs = points.flatMap((_, point) => {
      const centres = measures.map(() => pick(null, 0, 10, 10, 11, 40, 45));
      const unended = pick<MeasureName[]>([], [], [], ["recoveryMs"]);
      const outcome = trial % 4 === 0 ? pick("passed", "passed", "failed", "none") : "passed";
      return Array.from(
        { length: repeat },
        (__, seed) =>
          ({
            ...passed,
            point,
            seed,
            repeat: seed + 1,
            outcome,
            never: unended,
            measures: Object.fromEntries(
              measures.map((name, at) => [name, centres[at] && centres[at] * (1 + noise * random.next())]),
            ),
          }) as FinishedRun,
      );
    });
    const { answer } = answerOf({
      variables: varied.map(([name]) => name),
      points,
      runs,
      measures: measures.slice(pick(0, 1, 2)),
    });
    assert.match(answer, /^([A-Z\d]([^.]|\.\d)+\. ?){1,2}$/);
    assert.doesNotMatch(answer, /undefined|NaN|Infinity|never|  | ,|,,|with [.,;]/);
    if (repeat < 3 && /rises|falls|lowest|highest|against/.test(answer)) assert.match(answer, /may be chance/);
  }
});

test("a time that never ended is ranked, drawn and exported", () => {
  const results = resultsOf("", [[934, never, never]]);
  assert.equal(results.answer, "The time to recover had typically not ended when the run did.");
  assert.deepEqual(spreadTexts("recoveryMs", results.points[0]!), ["never", "from 930 ms, never in 2 of 3 runs"]);
  assert.match(JSON.stringify(results), /"min":934,"median":null,"mean":null,"max":null,"never":2/);
  assert.match(runsCsv(results), /,never,atLeast,fewSamples,growing\n[^]*,recoveryMs,,,\n$/);
  assert.match(resultsHtml(results, ""), />never<\/text>[^]*<title>never, seed 2/);
  assert.doesNotMatch(resultsHtml(results, "") + resultsHtml(resultsOf("", [[never]]), ""), /NaN|Infinity/);
  assert.equal(resultsOf("", [[1, 5, never]]).points[0]?.spreads.recoveryMs?.median, 5);
});

test("a share of runs has its interval", () => {
  const results = resultsOf("", [Array.from({ length: 12 }, (_, at) => (at < 7 ? 100 : 0))], "quorumLossPercent");
  assert.equal(
    results.answer,
    "The share of runs that lost a quorum is 58%, with a 95% confidence interval of 32–81%.",
  );
  assert.deepEqual(spreadTexts("quorumLossPercent", results.points[0]!), ["58%", "32–81%"]);
  assert.match(resultsHtml(results, ""), /<path class="interval"/);
});

test("too few samples and a growing queue are marked in the answer, the table, the plot and the CSV file", () => {
  const results = resultsOf("", [[5, 5]], "p99Ms", { samples: { p99Ms: 299 }, growing: ["p99Ms"] });
  assert.match(results.answer!, /is roughly 5 ms/);
  assert.match(resultsHtml(results, ""), /class="answer">[^<]*<\/p><p[^>]*>A queue was still growing in 2 of 2 runs/);
  assert.equal(spreadTexts("p99Ms", results.points[0]!)[1], "only 299 samples, queue still growing");
  assert.match(resultsHtml(results, ""), />\?\*<\/text>/);
  assert.match(runsCsv(results), /,p99Ms,p99Ms\n$/);
  assert.equal(
    resultsOf("", [[5, 5, 5]], "p99Ms", { samples: { p99Ms: 300 } }).answer,
    "The p99 latency is 5 ms in all 3 runs.",
  );
});

test("the answer and its plot come first, unless a run has failed", () => {
  const partsOf = (more: Partial<FinishedRun>) =>
    resultsHtml(resultsOf("", [[5]], "p99Ms", more), "").match(/(?<=class=")(answer|plot|summary \w+)(?=")/g);
  assert.deepEqual(partsOf({}), ["answer", "plot", "summary passed"]);
  assert.deepEqual(partsOf({ outcome: "failed", problems: ["A key was lost."] }), ["summary failed", "answer", "plot"]);
});

test("runs with the same seed are paired", () => {
  const answer = (...values: number[][]) => resultsOf("load.kv: [1, 2]", values).answer!;
  const [low, high] = [
    [100, 200, 300, 400, 500],
    [121, 239, 362, 478, 603],
  ];
  assert.match(answer(low, high), /rises from 300 ms to 360 ms\.$/);
  assert.match(answer(low, high.toReversed()), /without a clear difference/);
  assert.match(
    answer([10, 20, 30, 40, 50, 60, 70, 80, 90], [11, 21, 31, 49, 59, 61, 71, 81, 900]),
    /rises from 50 ms to 59 ms\.$/,
  );
});

test("the name of a script's parameter is not read as a noun", () => {
  const sweep = { points: [{ values: ["1"] }, { values: ["5"] }], runs: runsOf(around(10, 90), "p50Ms") };
  for (const name of ["afterMs", "shards", "Limit"]) {
    assert.equal(
      answerOf({ ...sweep, variables: [`load.params.${name}`], measures: ["p50Ms"] }).answer,
      `From ${name} = 1 to 5, the p50 latency rises from 10 ms to 90 ms.`,
    );
  }
});

test("a sweep over the load says where the busiest node saturates, if its points enclose that rate", () => {
  const answer = (...percents: number[]) =>
    resultsOf("load.kv: [20, 45, 90]", around(...percents), "busiestNodePercent").answer!;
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
    for (const numbers of [
      [1, 10, 50],
      [1, 2, 8],
    ]) {
      const { x, y } = measurePlot(resultsOf(`load.kv: [${numbers}]`, around(...numbers), name), name);
      const slopeTo = (at: number) => (y.place(numbers[at]!) - y.place(1)) / (x.place(at) - x.place(0));
      assert.equal(slopeTo(1).toFixed(6), slopeTo(2).toFixed(6));
    }
  }
  const { y } = measurePlot(resultsOf(rates, around(50, 90, 180, 7_000)), "recoveryMs");
  assert.ok(y.place(180) - y.place(50) > 0.1);
});

test("all plots of a report have the same horizontal axis", () => {
  const experiment = plan("load: { kv: 1 }\nvary: { load.clients: [1, 2, 1000] }");
  const runs = [1, 2, 4].map((value, point) => ({
    ...passed,
    point,
    repeat: 1,
    seed: 1,
    measures: { p50Ms: 5, attemptsPerRequest: value, servedPerSecond: 100 - 20 * value },
  }));
  const placesOf = (name: MeasureName, xAxis?: MeasureName) => {
    const { x, lines } = measurePlot(summarize({ ...experiment, measures: [name], xAxis }, runs), name);
    return [x.title, ...lines[0]!.values.map((value) => x.place(value.x).toFixed(2))];
  };
  for (const name of ["p50Ms", "attemptsPerRequest"] as const) {
    assert.deepEqual(placesOf(name), ["Clients, logarithmic", "0.06", "0.15", "0.94"]);
    assert.deepEqual(placesOf(name, "servedPerSecond"), ["Served per second", "1.00", "0.75", "0.25"]);
  }
  assert.throws(() => plan("xAxis: served"), /xAxis must be the name of a measure/);
  assert.throws(() => plan("xAxis: p50Ms\nmeasures: [p50Ms]"), /xAxis needs another measure/);
});

const trials = 200;

/** Returns the share of the answers that claim a difference between the points. */
function claimRate(
  name: MeasureName,
  size: { points: number; repeat: number },
  draw: (next: () => number, point: number) => number,
) {
  const random = createSeededRandom(1);
  const points = Array.from({ length: size.points }, (_, at) => ({ values: [String(at)] }));
  return (
    Array.from({ length: trials }).filter(() => {
      const runs = runsOf(
        points.map((_, at) => Array.from({ length: size.repeat }, () => draw(() => random.next(), at))),
        name,
      );
      const { answer } = answerOf({ variables: ["load.kv"], points, runs, measures: [name] });
      return /rises|falls|varies|, and at /.test(answer) && !answer.includes("chance");
    }).length / trials
  );
}

for (const [noise, name, draw] of [
  ["uniform", "p50Ms", (next) => 500 + 450 * next()],
  ["exponential", "p50Ms", (next) => -Math.log(1 - next())],
  ["heavy-tailed", "p50Ms", (next) => 1 / (1 - next())],
  ["binary", "quorumLossPercent", (next) => (next() < 0.4 ? 100 : 0)],
  ["bimodal", "recoveryMs", (next) => (next() < 0.5 ? never : 900 + 100 * next())],
] satisfies [string, MeasureName, (next: () => number) => number][]) {
  test(`an answer rarely claims a difference in ${noise} noise`, (context) => {
    for (const [points, repeat] of [
      [2, 2],
      [5, 2],
      [2, 3],
      [8, 3],
      [4, 5],
      [4, 8],
      [3, 12],
    ] as const) {
      const rate = claimRate(name, { points, repeat }, draw);
      context.diagnostic(`${points} points of ${repeat} runs: ${rate}`);
      assert.ok(rate < 0.05, `${rate} with ${points} points of ${repeat} runs`);
    }
  });
}

test("five runs show that a random timeout has doubled", () =>
  assert.ok(claimRate("p50Ms", { points: 2, repeat: 5 }, (next, point) => (1 + point) * (500 + 450 * next())) > 0.95));

test("reports call a varied percent a fault rate only if it is one", () => {
  const step = (fault: string) => `steps: [{ fault: ${fault}, target: node-1, percent: 1, for: 1s }]`;
  for (const [file, label, phrase] of [
    [`${step("clock-drift")}\nvary: { steps.0.percent: [5, 80] }`, "lock drift (%) of step 1", "a clock drift of 5%"],
    [`${step("loss")}\nvary: { steps.0.percent: [5, 80] }`, "ault rate (%) of step 1", "a fault rate of 5%"],
    [
      `${step("loss")}\nvary: { steps.0.percent: [5, 80], steps.0.fault: [loss, clock-drift] }`,
      "ercentage of step 1",
      "a percentage of 5%",
    ],
  ] as const) {
    const experiment = plan(`${file}\nload: { kv: 1 }\nmeasures: [p99Ms]\nrepeat: 3`);
    const values = experiment.points.map(({ values: [percent] }) =>
      [0, 1, 2].map((noise) => 10 * Number(percent) + noise),
    );
    const page = resultsHtml(summarize(experiment, runsOf(values, "p99Ms")), "");
    assert.deepEqual([page.includes(label), page.includes(phrase)], [true, true], file);
    assert.equal(/fault rate/i.test(page), phrase.includes("fault rate"), file);
  }
});
