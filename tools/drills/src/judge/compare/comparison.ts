// Compares the runs of several variants: the range of each measure, its winner, and the winner of the whole comparison.
// A run without a verdict lacks evidence, so it is listed but not measured.
import { listText } from "@azimuth/foundation/text/words.ts";
import { differenceTest, runsMin, type Sample } from "@azimuth/runs/sweep/differences.ts";
import type { Range } from "@azimuth/runs/sweep/ranges.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import type { BaselineCheck } from "./baseline.ts";
import { rankedNames, ranking, type RankedName } from "./ranking.ts";
import { differingConditions, type Condition } from "./run-summary.ts";
import {
  begunCallsAmong,
  isMeasuredRun,
  measuredRuns,
  outcomesText,
  rangeOfSample,
  sampleOfRuns,
  unseenWaitsText,
  type VariantRuns,
} from "./variant-runs.ts";

export interface ComparisonInput {
  readonly name: string;
  readonly description: string;
  readonly variants: readonly VariantRuns[];
  /** The reason why there can be no winner, if the caller knows one. */
  readonly why?: string | undefined;
  /** Present if the runs were compared with those of a baseline: a check for each variant. */
  readonly baseline?: readonly BaselineCheck[] | undefined;
}

/** The result, which is also the JSON report. */
export interface Comparison extends Omit<ComparisonInput, "why"> {
  readonly version: 1;
  readonly kind: "comparison";
  /** The worst outcome of the runs and of the checks against a baseline. It does not depend on the winner. */
  readonly outcome: DrillVerdict["outcome"];
  /** The name of the variant that beats every other. */
  readonly winner: string | null;
  /** The conclusion, in a sentence or two. */
  readonly summary: string;
  readonly measures: readonly ComparedMeasure[];
  /** The conditions that were not the same in all runs. */
  readonly differences: readonly Condition[];
  readonly notes: readonly string[];
}

export interface ComparedMeasure {
  readonly name: RankedName;
  /** The range of each variant, in their order; null if none of its runs has the measure. */
  readonly ranges: readonly (Range | null)[];
  /** The name of the variant that lies clearly below all others. */
  readonly winner: string | null;
}

interface Ranked extends VariantRuns {
  readonly samples: Readonly<Record<RankedName, Sample>>;
  isBelow(name: RankedName, other: Ranked): boolean;
  /** Returns whether the faults lowered its rate of calls clearly more, so that calls may have waited unseen. */
  beganFewerCalls(other: VariantRuns): boolean;
}

export function compareVariants(input: ComparisonInput): Comparison {
  const { name, description, variants, why, baseline } = input;
  const runs = variants.flatMap((variant) => variant.runs);
  const differences = differingConditions(runs);
  // A drill with fewer assertions is not better for failing fewer.
  const ranked = rankedOf(variants, differences.includes("assertions"));
  const reason = why ?? whyUndecidable(ranked);
  const best = (isBetter: (one: Ranked, other: Ranked) => boolean): Ranked | undefined =>
    reason === undefined
      ? ranked.find((one) => ranked.every((other) => one === other || isBetter(one, other)))
      : undefined;
  const winner = best(beats);
  const hasUsers = runs.some(({ users }) => users !== undefined);
  return {
    version: 1,
    kind: "comparison",
    name,
    description,
    outcome: outcomeOf(input),
    winner: winner?.name ?? null,
    summary: reason ?? (winner === undefined ? describeTie(ranked) : describeWin(winner, ranked)),
    measures: rankedNames
      .filter((measure) => hasUsers || ranking[measure].role !== "users")
      .map((measure) => ({
        name: measure,
        ranges: ranked.map(({ samples }) => rangeOfSample(samples[measure])),
        winner: best((one, other) => winsIn(measure, one, other))?.name ?? null,
      })),
    differences,
    notes: variants.flatMap(notesOf),
    ...(baseline && { baseline }),
    variants,
  };
}

function outcomeOf({ variants, why, baseline = [] }: ComparisonInput): Comparison["outcome"] {
  const outcomes = variants.flatMap(({ runs }) => runs.map(({ outcome }) => outcome));
  if (why !== undefined && variants.length > 1) return "none";
  if (outcomes.includes("failed") || baseline.some(({ result }) => result === "failed")) return "failed";
  // A baseline that cannot be used is replaced by these runs. Too few of them would disable the check for ever.
  const lacksRuns = baseline.length > 0 && variants.some(({ runs }) => runs.length < runsMin);
  return why !== undefined || outcomes.includes("none") || lacksRuns ? "none" : "passed";
}

function rankedOf(variants: readonly VariantRuns[], omitsAssertions: boolean): readonly Ranked[] {
  const sampleOf = (variant: VariantRuns, name: RankedName): Sample =>
    sampleOfRuns(omitsAssertions && name === "failedChecks" ? [] : measuredRuns(variant), name);
  const byName = <Value>(valueOf: (name: RankedName) => Value) =>
    Object.fromEntries(rankedNames.map((name) => [name, valueOf(name)])) as Record<RankedName, Value>;
  const tests = byName((name) =>
    differenceTest(
      ranking[name].measure,
      variants.map((each) => sampleOf(each, name)),
    ),
  );
  const begunIn = begunCallsAmong(variants.flatMap(measuredRuns));
  const begunOf = (variant: VariantRuns): Sample => begunIn(measuredRuns(variant));
  const isFewer = differenceTest("completedCalls", variants.map(begunOf));
  return variants.map((variant): Ranked => {
    const samples = byName((name) => sampleOf(variant, name));
    return {
      ...variant,
      samples,
      isBelow: (name, other) => tests[name](samples[name], other.samples[name]),
      beganFewerCalls: (other) => isFewer(begunOf(variant), begunOf(other)),
    };
  });
}

function whyUndecidable(variants: readonly VariantRuns[]): string | undefined {
  if (variants.length < 2) return `Runs: ${outcomesText(variants[0] ?? { runs: [] })}.`;
  const few = variants.find((variant) => measuredRuns(variant).length < runsMin);
  return (
    few &&
    `A winner needs at least ${runsMin} runs with a verdict of each variant, and ${few.name} has ` +
      `${measuredRuns(few).length || "none"}. Fewer runs cannot tell a difference from chance.`
  );
}

/** Returns the ranked measures in which `one` is clearly better. */
function advantagesOf(one: Ranked, other: Ranked): readonly RankedName[] {
  return rankedNames.filter((name) => ranking[name].role !== "context" && one.isBelow(name, other));
}

function winsIn(name: RankedName, one: Ranked, other: Ranked): boolean {
  return advantagesOf(one, other).includes(name) && !(ranking[name].role === "result" && one.beganFewerCalls(other));
}

/**
 * What users saw decides, and between equals the results of the calls. Costs do so only between equal results, and not
 * for a variant that did less work.
 */
function beats(one: Ranked, other: Ranked): boolean {
  const [gains, losses] = [advantagesOf(one, other), advantagesOf(other, one)];
  // A variant that fails or loses more requests may well be faster with the rest, and make fewer failing calls.
  for (const isDecisive of [isAboutFailures, (name: RankedName) => ranking[name].role === "users"]) {
    if ([...gains, ...losses].some(isDecisive)) return !losses.some(isDecisive);
  }
  const isResult = (name: RankedName): boolean => ranking[name].role === "result";
  if (losses.some(isResult) || one.beganFewerCalls(other)) return false;
  return gains.some(isResult) || (gains.length > 0 && losses.length === 0 && !one.isBelow("completedCalls", other));
}

function isAboutFailures(name: RankedName): boolean {
  return name === "userFailedPercent" || name === "lostRequests";
}

function describeWin(winner: Ranked, all: readonly Ranked[]): string {
  return all
    .filter((other) => other !== winner)
    .map((other) => describePair(winner, other))
    .join(" ");
}

function describeTie(all: readonly Ranked[]): string {
  const pairs = all.flatMap((one, position) => all.slice(position + 1).map((other) => [one, other] as const));
  const sentences = pairs.flatMap(([one, other]) => {
    const isReversed = beats(other, one) || advantagesOf(one, other).length === 0;
    const [first, second] = isReversed ? [other, one] : [one, other];
    return advantagesOf(first, second).length === 0 ? [] : [describePair(first, second)];
  });
  return sentences.join(" ") || "In every measure the ranges overlap, or are too close to rule out chance.";
}

function describePair(one: Ranked, other: Ranked): string {
  const losses = advantagesOf(other, one);
  const fewer = one.beganFewerCalls(other)
    ? ` ${unseenWaitsText}`
    : one.isBelow("completedCalls", other)
      ? " It completed fewer calls."
      : "";
  return (
    `${one.name} is better than ${other.name} in ${labelsText(advantagesOf(one, other))}` +
    `${losses.length === 0 ? "" : `, and worse in ${labelsText(losses)}`}.${fewer}`
  );
}

function labelsText(names: readonly RankedName[]): string {
  return listText(names.map((name) => ranking[name].label));
}

function notesOf(variant: VariantRuns): readonly string[] {
  const { name, runs } = variant;
  const measured = measuredRuns(variant);
  const counted = (texts: readonly string[]): readonly string[] =>
    [...Map.groupBy(texts, (text) => text)].map(
      ([text, { length }]) => `${name}, ${length} of ${runs.length} ${runs.length === 1 ? "run" : "runs"}: ${text}`,
    );
  return counted([
    ...runs
      .filter(({ outcome }) => outcome === "none")
      .map((run) => `No verdict${isMeasuredRun(run) ? "" : ", so not measured"}. ${run.why}`),
    ...measured
      .filter(({ values }) => values.readUnits === undefined)
      .map(
        () =>
          "The consumed capacity is unknown: a router lost its counts, as it does when a fault takes it down, " +
          "or an earlier version wrote the report.",
      ),
    ...measured.flatMap(({ notes }) => notes),
  ]);
}
