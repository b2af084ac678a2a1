// Checks the runs of a drill against those of an earlier night. A regression is a difference by the rule of every
// comparison, with its wider gaps, in what users saw or in a result of the calls. Costs do not count, because a faster
// application also consumes more. The check passes only if it could have failed.
//
// A job replaces its baseline after every night that passes. So that this hides no regression, the report carries the
// runs of earlier baselines, and the next night is checked against those too.
import { countText, listText } from "@azimuth/foundation/text/words.ts";
import type { MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import { differenceTest, isWidelyBelow, runsMin, type Sample } from "@azimuth/runs/sweep/differences.ts";
import { overloadNoteStart } from "../../measure/overload.ts";
import { rankedNames, ranking, type RankedName } from "./ranking.ts";
import { differingConditions, withoutOutsideFaults, type RunSummary } from "./run-summary.ts";
import {
  begunCallsAmong,
  measuredRuns,
  rangeOfSample,
  rangeText,
  sampleOfRuns,
  unseenWaitsText,
  type VariantRuns,
} from "./variant-runs.ts";

export interface BaselineCheck {
  readonly variant: string;
  /** "failed" is a regression, and "untested" means that the runs cannot tell. */
  readonly result: "passed" | "failed" | "untested";
  /** Present if it has passed, although a measure is worse by a narrow gap that is unlikely to be chance. */
  readonly isSlightlyWorse?: true;
  /** The evidence or the reason, in sentences. */
  readonly actual: string;
  /** The first baseline, and one than which this night may be worse. A regression has none, so it can be accepted. */
  readonly earlier?: VariantRuns["earlier"];
}

interface Finding extends Pick<BaselineCheck, "result"> {
  readonly isSlightlyWorse: boolean;
  readonly sentences: readonly string[];
  readonly mayBeWorse: boolean;
}

interface Change {
  readonly kind: "worse" | "maybe worse" | "slightly worse" | "better" | "same" | "unmeasured";
  /** A clause with the values of both sides. */
  readonly text: string;
}

const earlierMax = 2;
const checkedNames = rankedNames.filter((name) => ["users", "result"].includes(ranking[name].role));

/** `candidates` are the baseline's series of the same name. Several drills can share one. */
export function checkBaseline(own: VariantRuns, candidates: readonly VariantRuns[]): BaselineCheck {
  const runs = measuredRuns(own);
  // A crash or an overload in one run is no change of the drill, and must not disable the check.
  const differences = (other: VariantRuns) =>
    differingConditions([...runs, ...measuredRuns(other)].map(withoutOutsideFaults));
  const [baseline] = candidates.toSorted((one, other) => differences(one).length - differences(other).length);
  const conclude = (result: BaselineCheck["result"], ...sentences: readonly string[]): BaselineCheck => ({
    variant: own.name,
    result,
    actual: [...sentences, ...omission("this job", own), ...omission("the baseline", baseline)].join(" "),
  });
  if (runs.length < runsMin) return conclude("untested", fewRunsText("this job", runs));
  if (baseline === undefined) return conclude("untested", "The baseline has no report of this drill.");
  const [earlier, changed] = [measuredRuns(baseline), differences(baseline)];
  if (changed.length > 0) {
    return conclude("untested", `The runs and those of the baseline differ in their ${listText(changed)}.`);
  }
  if (earlier.length < runsMin) return conclude("untested", fewRunsText("the baseline", earlier));
  const older = (baseline.earlier ?? []).filter((each) => differences({ ...baseline, runs: each }).length === 0);
  const latest = compareNights(runs, earlier, "the baseline");
  const others = older.map((each) => compareNights(runs, each, `an earlier baseline, of ${dayOf(each)}`));
  const withResult = (result: Finding["result"]) => [latest, ...others].find((each) => each.result === result);
  const { result, sentences, isSlightlyWorse } = withResult("failed") ?? withResult("untested") ?? latest;
  if (result === "failed") return conclude(result, ...sentences);
  const findings = [...others, latest];
  const kept = [...older, earlier].filter((_runs, position) => position === 0 || findings[position]?.mayBeWorse);
  return {
    ...conclude(result, ...sentences),
    ...(result === "passed" && isSlightlyWorse && { isSlightlyWorse }),
    earlier: kept.slice(0, earlierMax).map(withoutTimelines),
  };
}

function compareNights(runs: readonly RunSummary[], earlier: readonly RunSummary[], side: string): Finding {
  const changes = checkedNames.flatMap((name) => changeOf(name, earlier, runs) ?? []);
  const ofKind = (...kinds: readonly Change["kind"][]) => changes.filter(({ kind }) => kinds.includes(kind));
  const sentence = (kind: Change["kind"], start: string): readonly string[] =>
    ofKind(kind).length === 0
      ? []
      : [
          `${start}: ${ofKind(kind)
            .map(({ text }) => text)
            .join("; ")}.`,
        ];
  const compared = changes.length - ofKind("unmeasured").length;
  const beganFewer = beganFewerCalls(runs, earlier);
  const isOpen = compared === 0 || beganFewer || ofKind("maybe worse", "unmeasured").length > 0;
  const sentences = [
    ...sentence("worse", "Worse"),
    ...sentence("maybe worse", "Worse, but the runs vary too much to rule out chance"),
    ...sentence("slightly worse", "Worse by less than a wide gap"),
    ...sentence("unmeasured", "Not comparable"),
    ...sentence("better", "Better"),
    `The check compared ${countText(compared, "measure")} of ${runs.length} runs with ${earlier.length} of ${side}.`,
    ...(beganFewer ? [`The program began fewer calls during the faults. ${unseenWaitsText}`] : []),
    ...overloadText(runs, earlier),
    ...(differingConditions([...runs, ...earlier]).length > 0 ? ["The runs had different outside faults."] : []),
  ];
  const result = ofKind("worse").length > 0 ? "failed" : isOpen ? "untested" : "passed";
  const isSlightlyWorse = ofKind("slightly worse").length > 0;
  return { result, sentences, isSlightlyWorse, mayBeWorse: beganFewer || ofKind("maybe worse").length > 0 };
}

/** Calls that wait inside the client are in no measure, so such runs cannot show that nothing has become worse. */
function beganFewerCalls(runs: readonly RunSummary[], earlier: readonly RunSummary[]): boolean {
  const begunIn = begunCallsAmong([...runs, ...earlier]);
  const [own, usual] = [begunIn(runs), begunIn(earlier)];
  return isWidelyBelow("completedCalls", own, usual) && differenceTest("completedCalls", [own, usual])(own, usual);
}

function dayOf([run]: readonly RunSummary[]): string {
  return new Date(run?.times.began ?? 0).toJSON()?.slice(0, 10);
}

function withoutTimelines(runs: readonly RunSummary[]): readonly RunSummary[] {
  return runs.map(({ users: _users, report: _report, ...run }) => ({ ...run, timeline: [] }));
}

/** Returns undefined for a measure that the drill does not have. */
function changeOf(name: RankedName, earlier: readonly RunSummary[], runs: readonly RunSummary[]): Change | undefined {
  const { measure, label } = ranking[name];
  const [before, after] = [sampleOfRuns(earlier, name), sampleOfRuns(runs, name)];
  if (before.runs.length + after.runs.length === 0) return undefined;
  const text = `${label} from ${rangeText(name, rangeOfSample(before))} to ${rangeText(name, rangeOfSample(after))}`;
  if (Math.min(before.runs.length, after.runs.length) < runsMin) {
    return { kind: "unmeasured", text: `${label}, which fewer than ${runsMin} runs of one side have` };
  }
  const isBelow = differenceTest(measure, [before, after]);
  if (isWidelyBelow(measure, before, after)) {
    return { kind: isBelow(before, after) || isBestRunWorse(measure, before, after) ? "worse" : "maybe worse", text };
  }
  if (isWidelyBelow(measure, after, before) && isBelow(after, before)) return { kind: "better", text };
  // The true value of a lower bound may be any higher one.
  const isOpen = after.isLowerBound || isWidelyBelow(measure, { ...before, isLowerBound: false }, after);
  return { kind: isOpen ? "unmeasured" : isBelow(before, after) ? "slightly worse" : "same", text };
}

/** A run with far more damage than the others makes them vary, which must not turn a regression into chance. */
function isBestRunWorse(measure: MeasureName, before: Sample, after: Sample): boolean {
  const levelled = (sample: Sample, choose: (...values: number[]) => number): Sample => {
    const value = choose(...sample.runs.map((run) => run.value));
    return { ...sample, runs: sample.runs.map((run) => ({ ...run, value })) };
  };
  const best = levelled(after, Math.min);
  const isApart = isWidelyBelow(measure, levelled(before, Math.max), best);
  return isApart && differenceTest(measure, [before, best])(before, best);
}

function fewRunsText(side: string, runs: readonly RunSummary[]): string {
  const count = runs.length || "none";
  return `Each side needs ${runsMin} runs with a verdict (--repeat ${runsMin}), and ${side} has ${count}.`;
}

/** An overload excuses no regression, because the application may cause it, but the reader must know of it. */
function overloadText(...sides: readonly (readonly RunSummary[])[]): readonly string[] {
  const [own, earlier] = sides.map(
    (runs) => runs.filter(({ notes }) => notes.some((note) => note.startsWith(overloadNoteStart))).length,
  );
  return own || earlier ? [`The machine was overloaded in ${own} of the former and ${earlier} of the latter.`] : [];
}

function omission(side: string, series: VariantRuns | undefined): readonly string[] {
  const count = series === undefined ? 0 : series.runs.length - measuredRuns(series).length;
  return count === 0 ? [] : [`The check omits ${countText(count, "run")} of ${side} without a verdict.`];
}
