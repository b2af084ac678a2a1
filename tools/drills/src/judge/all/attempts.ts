// Decides whether a scenario runs again, and what its attempts show together. Wrong data counts in any attempt, because
// no delay excuses it. A problem that rests on timing counts only if two attempts of the run have shown it, and nothing
// else counts in an attempt on an overloaded machine.
import { busyPercentMax } from "@azimuth/zonal-service/machine-load.ts";
import { countsUnderOverload, ruleOf } from "../../rules/apply-rules.ts";
import type { DrillProblem } from "../../rules/drill-problem.ts";
import { briefDelayShareMax, starvedStartSecondsMin } from "../../spec/thresholds.ts";
import type { CallsResult } from "../calls/calls-result.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import { mergeByKey } from "../problems/merge-problems.ts";

export type RepeatReason = "overload" | "start" | "timing" | "relapse" | "rarity";

export interface Attempt {
  readonly verdict: DrillVerdict;
  /** Why it does not settle its scenario. */
  readonly reason: RepeatReason | undefined;
}

export interface AttemptContext {
  /** The verdicts of all attempts of the run so far. */
  readonly all: readonly DrillVerdict[];
  /** Whether a problem is accepted, or was found by the scenario `calls` or by the run that is being rechecked. */
  isKnown(key: string): boolean;
}

export function findRepeatReason(verdict: DrillVerdict, context: AttemptContext): RepeatReason | undefined {
  if (wasOverloaded(verdict)) return "overload";
  if (verdict.faults.length === 0) return "start";
  if (verdict.problems?.some((problem) => !counts(problem, verdict, context))) return "timing";
  return hasRelapsed(verdict) ? "relapse" : undefined;
}

/** Returns the verdict of the last attempt, with exactly those problems of all attempts that count. */
export function concludeAttempts(attempts: readonly Attempt[], context: AttemptContext): DrillVerdict {
  const last = (attempts.at(-1) as Attempt).verdict;
  const problems = mergeByKey(
    attempts.flatMap(({ verdict }) => verdict.problems?.filter((problem) => counts(problem, verdict, context)) ?? []),
  ).map((problem) =>
    last.problems?.some(({ key }) => key === problem.key)
      ? problem
      : { ...problem, summary: `${problem.summary} This occurred in an earlier attempt of the scenario.` },
  );
  const { limitedBy, gap: ownGap, lacksOnlyFault, ...rest } = last;
  const gap = last.why === null || lacksOnlyFault ? ownGap : { message: last.why, ...(limitedBy && { limitedBy }) };
  if (problems.length > 0) return { ...rest, outcome: "failed", why: null, problems, ...(gap && { gap }) };
  const [doubtful] = last.problems ?? [];
  if (doubtful === undefined) return last;
  const why = gap?.message ?? `Only the last attempt showed this, which may be chance: ${doubtful.title}.`;
  return { ...rest, outcome: "none", why, problems, ...(gap?.limitedBy && { limitedBy: gap.limitedBy }) };
}

/** A brief delay that excuses one check leaves the attempt valid if it has failed another that the delay does not. */
export function wasOverloaded({ limitedBy, gap, problems = [], users, times }: DrillVerdict): boolean {
  const isBrief =
    users !== undefined &&
    (users.machine.busyPercent ?? 0) < busyPercentMax &&
    (users.ownDelayMs ?? 0) < briefDelayShareMax * (times.ended - times.began);
  const wasLateInTraffic = problems.map(ruleOf).some((rule) => rule?.needsRecurrence && !rule.showsAfterTraffic);
  return (limitedBy ?? gap?.limitedBy) === "machine" && !(isBrief && wasLateInTraffic);
}

function counts({ key, kind }: DrillProblem, verdict: DrillVerdict, context: AttemptContext): boolean {
  if (countsUnderOverload({ kind })) return true;
  if (wasOverloaded(verdict)) return false;
  return (
    !ruleOf({ kind })?.needsRecurrence ||
    context.isKnown(key) ||
    context.all.some(
      (other) => other !== verdict && !wasOverloaded(other) && other.problems?.some((each) => each.key === key),
    )
  );
}

/** A scenario ends as soon as users seem to have recovered, and the requests then in progress may contradict that. */
function hasRelapsed({ assertions, users }: DrillVerdict): boolean {
  return (
    users?.recoveryMs === null &&
    assertions.some(({ kind, result }) => kind === "userRecovery" && result === "untested")
  );
}

export function hasFailedStart({ gap, routes }: CallsResult): boolean {
  return gap !== undefined && routes.length === 0;
}

/** The scenario `calls` confirms its findings itself, so only a lack of time is a reason to repeat it. */
export function findCallsRepeatReason(calls: CallsResult): RepeatReason | undefined {
  const { gap, durationMs } = calls;
  if (gap?.limitedBy === "application") return undefined;
  if (hasFailedStart(calls)) return durationMs >= 1_000 * starvedStartSecondsMin ? "start" : undefined;
  return gap?.limitedBy === "machine" ? "overload" : undefined;
}

export function concludeCallsAttempts(first: CallsResult, second: CallsResult): CallsResult {
  return {
    ...second,
    problems: mergeByKey([...second.problems, ...first.problems]),
    warnings: [`Its first attempt had no verdict. ${first.gap?.message}`, ...second.warnings],
  };
}
