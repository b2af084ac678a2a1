// Tests the check against a baseline: how often it raises an alarm on seeded nights, and when it cannot tell.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { checkBaseline } from "../src/judge/compare/baseline.ts";
import { compareVariants } from "../src/judge/compare/comparison.ts";
import { readSavedReport } from "../src/judge/compare/saved-report.ts";
import { summarizeRun, type RunSummary } from "../src/judge/compare/run-summary.ts";
import type { VariantRuns } from "../src/judge/compare/variant-runs.ts";
import { overloadNoteStart } from "../src/measure/overload.ts";
import { comparisonJunit } from "../src/report/compare/comparison-junit.ts";
import { baselineLines, headlineText } from "../src/report/compare/comparison-wording.ts";
import { lostUpdate, verdictOf } from "./sample-verdict.ts";

const sample: RunSummary = { ...summarizeRun(verdictOf(lostUpdate)), outcome: "passed", failures: [], lowerBounds: [] };
const runsOf = (all: readonly RunSummary["values"][]) => all.map((values) => ({ ...sample, values }));
const p99 = (...all: readonly number[]) => runsOf(all.map((p99Ms) => ({ p99Ms })));
const check = (runs: readonly RunSummary[], ...baselines: readonly (readonly RunSummary[])[]) =>
  checkBaseline(
    { name: "a", runs },
    baselines.map((each) => ({ name: "a", runs: each })),
  );

interface Model {
  readonly p99Ms: number;
  /** The standard deviation of the logarithm of the p99 between runs. */
  readonly p99Noise: number;
  readonly failedPercent: number;
  /** Whether a run has a failover only if a leader happens to be in the zone of the fault. */
  readonly hasFailovers?: boolean;
}

const usual: Model = { p99Ms: 1_100, p99Noise: 0.08, failedPercent: 0.2 };
/** A job of five drills. The p99 of a fast one depends on a few stalls of the machine. */
const job: readonly Model[] = [
  usual,
  { p99Ms: 400, p99Noise: 0.15, failedPercent: 2 },
  { p99Ms: 60, p99Noise: 0.6, failedPercent: 0.2, hasFailovers: true },
  { p99Ms: 700, p99Noise: 0.3, failedPercent: 0, hasFailovers: true },
  { p99Ms: 5_000, p99Noise: 0.05, failedPercent: 10 },
];

/** Returns three runs of 500 calls. The machine of each night has a speed of its own, and failures come in bursts. */
function nightOf(random: Random, { p99Ms, p99Noise, failedPercent, hasFailovers }: Model): readonly RunSummary[] {
  const factor = (deviation: number): number =>
    Math.exp(deviation * Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next()));
  const machine = factor(0.07);
  return runsOf(
    [1, 2, 3].map(() => {
      const chance = (failedPercent / 100) * factor(0.2);
      const failed = Array.from({ length: 500 }).filter(() => random.chance(chance)).length;
      const hasFailover = hasFailovers === true && random.chance(0.5);
      return {
        failedPercent: failed / 5,
        p50Ms: 8 * machine * factor(0.3),
        p99Ms: p99Ms * machine * factor(p99Noise),
        outageMs: hasFailover ? 700 * machine * factor(0.2) : 0,
        recoveryMs: hasFailover ? 1_000 * random.next() : 0,
        findings: 0,
        failedChecks: 0,
        writeUnits: (400 * factor(0.05)) / machine,
      };
    }),
  );
}

function countOf(pairs: number, label: string, isHit: (random: Random) => boolean): number {
  return Array.from({ length: pairs }, (_, pair) => isHit(createSeededRandom(`${label} ${pair}`))).filter(Boolean)
    .length;
}

test("identical nights of five drills raise an alarm at most once in 20 pairs, and in 2% of 400", (context) => {
  const hasAlarm = (random: Random): boolean =>
    job.some((model) => check(nightOf(random, model), nightOf(random, model)).result === "failed");
  const [few, many] = [countOf(20, "same", hasAlarm), countOf(400, "same", hasAlarm)];
  context.diagnostic(`${few} of 20, ${many} of 400`);
  assert.ok(few <= 1 && many <= 8, `${few} of 20, ${many} of 400`);
});

for (const [name, worse] of [
  ["a doubled p99", { ...usual, p99Ms: 2 * usual.p99Ms }],
  ["a rise of failures from 0.2% to 5%", { ...usual, failedPercent: 5 }],
] as const) {
  test(`${name} is a regression in 95% of the nights with three runs each, and its reverse never is`, (context) => {
    const found = countOf(
      200,
      name,
      (random) => check(nightOf(random, worse), nightOf(random, usual)).result === "failed",
    );
    context.diagnostic(`${found} of 200`);
    assert.ok(found >= 190, `${found} of 200`);
    assert.equal(
      countOf(20, name, (random) => check(nightOf(random, usual), nightOf(random, worse)).result === "failed"),
      0,
    );
  });
}

/** Runs nights as the manual's job does: the report of each night that has passed replaces the baseline. */
function checkNights(...nights: readonly (readonly RunSummary[])[]) {
  let saved: readonly VariantRuns[] = [];
  return nights.map((own, night) => {
    const runs = own.map((run) => ({ ...run, times: { ...run.times, began: night * 86_400_000 } }));
    const variant = { name: "a", runs };
    const checked = checkBaseline(variant, saved);
    const report = compareVariants({ name: "a", description: "", variants: [variant], baseline: [checked] });
    const read = readSavedReport(JSON.stringify(report));
    if (report.outcome === "passed") saved = read.kind === "comparison" ? read.variants : assert.fail(read.kind);
    return checked;
  });
}
const resultsOfNights = (...nights: readonly (readonly RunSummary[])[]) =>
  checkNights(...nights).map(({ result }) => result);
const around = (ms: number) => p99(0.98 * ms, ms, 1.02 * ms);

test("a slow decline is a regression once it is wide, although no night is much worse than the one before", () => {
  const nights = checkNights(...[1_000, 1_200, 1_400, 1_650, 1_650].map(around));
  assert.deepEqual(
    nights.map(({ result }) => result),
    ["untested", "passed", "passed", "failed", "failed"],
  );
  assert.match(nights[3]!.actual, /^Worse: p99 latency from 1 s .* with 3 of an earlier baseline, of 1970-01-01\.$/);
});

test("a night that may be worse by chance does not hide the regression from the next", () => {
  const [doubtful, slow] = [p99(1_000, 3_000, 9_000), around(3_000)];
  assert.deepEqual(resultsOfNights(around(1_000), doubtful, slow), ["untested", "untested", "failed"]);
  assert.deepEqual(resultsOfNights(slow, around(1_000), doubtful, doubtful, slow).slice(1), [
    "passed",
    "untested",
    "untested",
    "failed",
  ]);
});

test("a changed drill begins a new baseline, and a report keeps at most two earlier ones", () => {
  const changed = around(3_000).map((run) => ({ ...run, conditions: { ...run.conditions, faults: "1" } }));
  assert.deepEqual(resultsOfNights(around(1_000), around(1_000), changed, changed).slice(2), ["untested", "passed"]);
  const nights = checkNights(...[1, 2, 4, 8, 16].map((factor) => p99(100, 1_000 * factor, 90_000)));
  assert.deepEqual(
    nights.map(({ earlier = [] }) => earlier.length),
    [0, 1, 2, 2, 2],
  );
});

test("in a series of identical nights of five drills, at most one in 20 raises an alarm", (context) => {
  const alarms = Array.from({ length: 20 }, (_, series) => {
    const random = createSeededRandom(`series ${series}`);
    const results = job.map((model) => resultsOfNights(...Array.from({ length: 11 }, () => nightOf(random, model))));
    return results[0]!.filter((_result, night) => results.some((each) => each[night] === "failed")).length;
  }).reduce((sum, count) => sum + count);
  context.diagnostic(`${alarms} of 200`);
  assert.ok(alarms <= 10, `${alarms} of 200`);
});

test("a check names the measures that changed, and a cost or a narrow gap is no regression", () => {
  const [fast, slow] = [p99(1_000, 1_100, 1_200), p99(2_400, 2_500, 2_600)];
  assert.deepEqual(check(slow, fast), {
    variant: "a",
    result: "failed",
    actual:
      "Worse: p99 latency from 1.1 s (1 s to 1.2 s) to 2.5 s (2.4 s to 2.6 s). " +
      "The check compared 1 measure of 3 runs with 3 of the baseline.",
  });
  assert.match(`${check(fast, slow).result} ${check(fast, slow).actual}`, /^passed Better: p99 latency from 2\.5 s/);
  assert.equal(check(p99(1_400, 1_401, 1_402), p99(1_000, 1_001, 1_002)).result, "passed");
  const overloaded = slow.map((run) => ({ ...run, notes: [`${overloadNoteStart} the times are unreliable.`] }));
  assert.match(check(overloaded, fast).actual, /^Worse: .* overloaded in 3 of the former and 0 of the latter\.$/);
  const costing = (writeUnits: number) => runsOf([1, 2, 3].map(() => ({ p99Ms: 5, writeUnits })));
  assert.equal(check(costing(900), costing(100)).result, "passed");
});

test("a narrow gap that is unlikely to be chance is named as such", () => {
  const lineOf = (runs: readonly RunSummary[]) =>
    baselineLines({ variants: [], baseline: [check(runs, p99(1_000, 1_001, 1_002))] } as never)[0]!;
  assert.match(lineOf(p99(1_400, 1_401, 1_402)), /^Baseline: slightly worse\. Worse by less than a wide gap: p99 /);
  assert.match(lineOf(p99(1_010, 1_011, 1_012)), /^Baseline: no regression\. The check compared/);
});

test("runs that are worse than those of a regression are a regression too, however much they vary", () => {
  const failing = (...all: readonly number[]) => runsOf(all.map((failedPercent) => ({ failedPercent })));
  for (const runs of [failing(5, 5, 5), failing(5, 30, 100), failing(5, 5, 100)]) {
    assert.equal(check(runs, failing(0.2, 0, 0.4)).result, "failed");
  }
  for (const runs of [p99(2_400, 2_500, 2_600), p99(2_400, 2_500, 60_000)]) {
    assert.equal(check(runs, p99(1_000, 1_100, 1_200)).result, "failed");
  }
});

test("an outside fault in one run of either night does not hide a regression", () => {
  const verdict = verdictOf(lostUpdate);
  const outside = { ...verdict.faults[0]!, fault: "node-1 crashed", outside: {} as never };
  const { conditions } = summarizeRun({ ...verdict, faults: [...verdict.faults, outside] });
  assert.notEqual(conditions.faults, sample.conditions.faults);
  const withCrash = (runs: readonly RunSummary[]) => runs.with(0, { ...runs[0]!, conditions });
  const [fast, slow] = [p99(1_000, 1_100, 1_200), p99(2_400, 2_500, 2_600)];
  for (const { result, actual } of [check(withCrash(slow), fast), check(slow, withCrash(fast))]) {
    assert.equal(result, "failed");
    assert.match(actual, /The runs had different outside faults\.$/);
  }
});

test("a check that could not have failed does not pass", () => {
  const three = p99(1_000, 1_100, 1_200);
  const changed = (member: string) =>
    three.map((run) => ({ ...run, conditions: { ...run.conditions, [member]: "1" } }));
  const unjudged = { ...sample, outcome: "none" as const, values: { p99Ms: 9_000 } };
  const unended = three.map((run) => ({ ...run, lowerBounds: ["p99Ms" as const] }));
  for (const [{ result, actual }, expected] of [
    [check(three), /^The baseline has no report of this drill\.$/],
    [check(p99(9_000, 9_000), three), /and this job has 2\.$/],
    [check(three, p99(10)), /and the baseline has 1\.$/],
    [
      check(three, [...p99(10, 10), unjudged]),
      /baseline has 2\. The check omits 1 run of the baseline without a verdict/,
    ],
    [check(three, changed("application")), /differ in their application\.$/],
    [check(three, changed("cluster")), /differ in their cluster\.$/],
    [check(p99(1_000, 3_000, 9_000), three), /^Worse, but the runs vary too much to rule out chance: p99/],
    [check(three, runsOf([{}, {}, {}])), /^Not comparable: p99 latency, which fewer than 3 runs/],
    [check(unended, three), /^Not comparable: p99 latency from .* > 1\.2 s/],
    [check(p99(5_000, 5_000, 5_000), unended), /^Not comparable/],
  ] as const) {
    assert.match(actual, expected);
    assert.equal(result, "untested", actual);
  }
  assert.match(
    check([...three, unjudged], three).actual,
    /3 runs with 3 of the baseline\. The check omits 1 run of this job/,
  );
  assert.equal(check(p99(5_000, 5_000, 5_000), changed("faults"), three).result, "failed");
});

test("a repeated drill ends with its outcome, and its JUnit file has the assertions and the baseline", () => {
  const three = p99(1_000, 1_100, 1_200);
  const reportOf = (runs: readonly RunSummary[], ...baselines: readonly (readonly RunSummary[])[]) =>
    compareVariants({
      name: "a",
      description: "",
      variants: [{ name: "a", runs }],
      baseline: [check(runs, ...baselines)],
    });
  const reports = [
    reportOf(three, three),
    reportOf(three),
    reportOf(p99(1), three),
    reportOf(three, p99(9, 9, 9)),
  ] as const;
  assert.deepEqual(reports.map(headlineText), ["passed", "passed", "no verdict", "FAILED"]);
  const [same, first, short, regressed] = reports.map((each) => comparisonJunit(each));
  assert.match(same!, /failures="0" skipped="0".*name="no regression against the baseline"\/>/s);
  assert.match(first!, /failures="0" skipped="1".*<skipped message="Cannot tell\. The baseline has no report/s);
  assert.match(short!, /name="verdict"><failure message="Baseline: cannot tell/);
  assert.match(regressed!, /failures="1".*against the baseline"><failure message="Worse: p99 latency/s);
  const runs = [
    [{ name: "x" }, { name: "y" }],
    [
      { name: "x", failure: "2 s" },
      { name: "y", skipped: "no calls" },
    ],
  ];
  assert.match(
    comparisonJunit(reports[0], [runs]),
    /name="x"><failure message="run 2: 2 s">.*\n.*name="y"><skipped message="run 2: no calls"/,
  );
});

test("a winner does not hide a regression", () => {
  const variants = [
    { name: "a", runs: p99(2_400, 2_450, 2_500) },
    { name: "b", runs: p99(9_000, 9_100, 9_200) },
  ];
  const input = { name: "x", description: "", variants };
  const baseline = [check(variants[0]!.runs, p99(1_000, 1_050, 1_100))];
  assert.equal(headlineText(compareVariants(input)), "Winner: a");
  assert.equal(headlineText(compareVariants({ ...input, baseline })), "FAILED");
});

test("a program that now queues its calls during the faults does not pass for its better latency", () => {
  const night = (p99Ms: number, calls: number, usualCalls = 200) =>
    p99(p99Ms, p99Ms, p99Ms).map((run) => ({ ...run, begun: { calls, usual: usualCalls } }));
  const queued = check(night(100, 60), night(5_000, 200));
  assert.equal(queued.result, "untested");
  assert.match(queued.actual, /began fewer calls during the faults\. .* drill it as a service/);
  assert.equal(check(night(100, 180), night(5_000, 200)).result, "passed");
  assert.equal(check(night(100, 100, 100), night(5_000, 200)).result, "passed", "it needs fewer calls");
  assert.equal(check(night(5_000, 60), night(100, 200)).result, "failed");
});
