// Decides which deviations from the steady state are findings. More damage never gives a better result: missing data
// needs no fault to explain it, and a deviation that also occurs without a fault does not excuse those that follow one.
import type { Timed } from "../../evidence/drill-times.ts";
import { explainedShareMin, overdueLagFactor } from "../../spec/thresholds.ts";
import type { CheckContext, Symptom } from "./check-context.ts";
import { explainDeviation, type Deviating } from "./describe-items.ts";
import { hasFailedWrite, wasRejected } from "./irregular-items.ts";
import type { ItemState, Route } from "./item-states.ts";
import type { ItemWrite } from "./item-writes.ts";
import { concentrationTestOf, runsOf, runsUnderFaults, type Run } from "./runs.ts";
import { firstOf, isOwnItem, type Trace } from "./traces.ts";

export interface Judged {
  readonly level: Symptom["level"];
  readonly member: Deviating;
  /** Present for a warning that may be damage, and so prevents a pass. */
  readonly isUndecided?: true;
}

export interface Comparison {
  readonly context: CheckContext;
  readonly route: Route;
  /** The requests after the steady state. */
  readonly states: readonly ItemState[];
  hasUnusualResponse(trace: Trace): boolean;
}

/** `all` have the same type of deviation, in the same table and attribute. */
export function judgeDeviations(comparison: Comparison, all: readonly Deviating[]): readonly Judged[] {
  const { type } = (all[0] as Deviating).deviation;
  if (type === "duplicated") return judgeDuplicates(comparison, all);
  return type === "changed" ? judgeChanges(comparison, all) : judgeMissing(comparison, all);
}

function judgeMissing(comparison: Comparison, all: readonly Deviating[]): readonly Judged[] {
  const { context, route, hasUnusualResponse } = comparison;
  // Later requests may do the work, so the last ones before the end of the traffic prove nothing.
  const isDue = ({ trace, deviation }: Deviating): boolean =>
    deviation.type === "lost" || trace.last.ended + overdueLagFactor * route.lagMs < context.times.ended;
  const due = runsOf(all).flatMap(({ first, members }) => (isDue(first) ? members : []));
  // The service may have declined such a request on purpose, or its items may have a key that was not recognized.
  const hasFewerValues = ({ values }: Trace): boolean => values.length < route.normal.trace.values.length;
  const isOpenToDoubt = (member: Deviating): boolean =>
    !hasFailedWrite(member.trace) &&
    (isUnusuallyShared(member, route) ||
      [wasRejected, hasUnusualResponse, hasFewerValues].some((is) => is(member.trace)));
  const doubtful = new Set(due.filter(isOpenToDoubt));
  for (const member of underFaults(comparison, [...doubtful]).flatMap((run) => run.members)) doubtful.delete(member);
  return due.map((member) =>
    doubtful.has(member) ? { level: "warning", member, isUndecided: true } : { level: "error", member },
  );
}

function judgeDuplicates(comparison: Comparison, all: readonly Deviating[]): readonly Judged[] {
  const isExplained = explainedTestOf(comparison, all);
  const impaired = underFaults(comparison, all).flatMap((run) => run.members);
  const isProven =
    impaired.some(isExplained) || concentrationTestOf(comparison.states, isExplained)(all).result === "certain";
  return all.map((member) => {
    if (mayBeRepeated(member)) return { level: "warning", member };
    if (isProven) return { level: "error", member };
    return { level: "warning", member, ...(!isUnusuallyShared(member, comparison.route) && { isUndecided: true }) };
  });
}

/** Whether it wrote an item that other requests overwrite, whereas a normal request has its items to itself. */
function isUnusuallyShared({ trace, deviation: { table } }: Deviating, { normal }: Route): boolean {
  const { items = [], own = [] } = normal.stateByTable.get(table) ?? {};
  const written = [...trace.items.values()].filter(({ writes }) => writes[0]?.table === table);
  return own.length === items.length && written.some((item) => !isOwnItem(trace, item));
}

/** A value may change with the date or the leader, so it counts only where something in its request explains it. */
function judgeChanges(comparison: Comparison, all: readonly Deviating[]): readonly Judged[] {
  const isExplained = explainedTestOf(comparison, all);
  const accuse = (member: Deviating): Judged => ({ level: mayBeRepeated(member) ? "warning" : "error", member });
  const runs = underFaults(comparison, all);
  const members = runs.flatMap((run) => run.members);
  if (members.length > 0 && members.filter(isExplained).length >= explainedShareMin * members.length) {
    return members.map(accuse);
  }
  // Each value is judged by itself, so that a second cause of changes does not hide the first.
  const byValue = Map.groupBy(all, ({ deviation }) => deviation.found);
  const concentrationOf = concentrationTestOf(comparison.states, isExplained);
  const judged = [...byValue.values()].flatMap((own): Judged[] => {
    const starts = runsOf(own).map(({ first }) => first);
    const { result, exposed } = concentrationOf(starts, byValue.size);
    if (result === "certain") return exposed.map(accuse);
    return result === "none"
      ? []
      : exposed.map((member) => ({ level: "warning", member, ...(!mayBeRepeated(member) && { isUndecided: true }) }));
  });
  if (judged.length === 0) {
    const { table, path } = (all[0] as Deviating).deviation;
    const name = runs.some(({ isLasting }) => isLasting) ? "lasting-change" : "varies-anyway";
    comparison.context.tolerate(name, `${table}.${path}`);
  }
  return judged;
}

/** Only an idempotent request promises that its user may repeat it. */
function mayBeRepeated({ trace: { last } }: Deviating): boolean {
  return last.attempt > 1 && last.isIdempotent !== true;
}

/** Returns a test for whether a request's own history would explain this deviation. */
function explainedTestOf({ context, route }: Comparison, all: readonly Deviating[]): (state: ItemState) => boolean {
  const { deviation } = all[0] as Deviating;
  return ({ trace }) => explainDeviation(context, route, { trace, deviation }) !== undefined;
}

function underFaults({ context, route }: Comparison, members: readonly Deviating[]): readonly Run<Deviating>[] {
  return runsUnderFaults(runsOf(members), (first) => context.impairments.isCalm(spanOf(first, route)));
}

/**
 * Returns the time in which a deviation arose. That of an item that was stored and is gone is the write that removed
 * it.
 */
function spanOf({ trace, deviation }: Deviating, { lagMs }: Route): Timed {
  const removal =
    deviation.type !== "lost"
      ? undefined
      : [...trace.items.values()].flatMap(({ writes, lastWriteByTrace }) => {
          const own = lastWriteByTrace.get(trace) as ItemWrite;
          if (own.table !== deviation.table || !own.isApplied) return [];
          return own.isDelete ? own : (writes.find(({ isApplied, began }) => isApplied && began > own.began) ?? []);
        })[0];
  return (
    removal ?? {
      began: firstOf(trace).began,
      ended: Math.max(trace.last.ended + lagMs, trace.writes.at(-1)?.ended ?? 0),
    }
  );
}
