// Judges each action of an incident by what the clients measured before and after it. The kind of an action and the
// causes of the faults have no say in that. Actions that overlap are measured together.
import { figuresOf, type Figures } from "@azimuth/runs/measures/phases.ts";
import { causes } from "../causes.ts";
import { calmMs, maskingMs, observedUntil, talliesIn } from "../client-impact.ts";
import { compareClients, differInLatency, hadBegun, type Difference } from "./compare-clients.ts";
import type { Action, HiddenFault, IncidentRecord } from "../incident-record.ts";
import { processesAt } from "../places.ts";

export interface ActionEffect {
  readonly action: Action;
  readonly outcome: Judgment | "refused" | "failed" | "waiting";
  /** The other actions that the measurement includes. */
  readonly others: readonly Action[];
  /** Absent for an action that was not executed, unless the clients were served worse after it. */
  readonly measured?: Measurement;
}

export type Judgment = "helped" | "harmed" | "no measurable effect" | "cannot tell";

export interface Measurement {
  readonly before: Period;
  /** The period that shows the change. */
  readonly after: Period;
  readonly change: Difference["change"] | undefined;
  /** Present if the clients were served worse at first, and then better than before. */
  readonly later?: Period;
  /** The reason why the figures say nothing certain about the action. */
  readonly doubt:
    | "too few attempts"
    | "fault began"
    | "fault ended"
    | "incident ended"
    | "earlier trend"
    | "variation"
    | undefined;
}

export interface Period extends Span, Figures {}

interface Span {
  readonly from: number;
  readonly to: number;
}

/** Actions whose effects cannot be told apart, and the time in which they were at work. */
interface Group {
  readonly actions: Action[];
  readonly from: number;
  to: number;
}

/** The longest periods before an action and after it has finished, and the lengths of their last parts. */
const periods = { beforeMs: 40_000, latestMs: 5_000, afterMs: 60_000, lastMs: 20_000 } as const;
/** An agent's clock may differ, and the console may notice the end of a fault only at its next poll. */
const noticeMs = 2_000;

export function judgeActions(record: IncidentRecord): readonly ActionEffect[] {
  const groups = groupsOf(record);
  const measurements = new Map(groups.map((group) => [group, measure(record, group, groups)]));
  return record.actions.map((action): ActionEffect => {
    if (action.isRefused) return { action, outcome: "refused", others: [] };
    const group = groups.find(({ actions }) => actions.includes(action));
    const idleHarm = group?.from === action.at ? undefined : harmWhileIdle(record, action, groups);
    if (idleHarm !== undefined) return { action, outcome: judgmentOf(idleHarm), others: [], measured: idleHarm };
    if (group === undefined) return { action, outcome: action.error === null ? "waiting" : "failed", others: [] };
    const measured = measurements.get(group) as Measurement;
    const others = group.actions.filter((other) => other !== action);
    if (action.waitsFor !== undefined && measured.change === undefined)
      return { action, outcome: "waiting", others, measured };
    const outcome = others.length > 0 && measured.change !== undefined ? "cannot tell" : judgmentOf(measured);
    return { action, outcome, others, measured };
  });
}

/** Judges all the actions of a measurement together. */
export function judgmentOf({ change, doubt }: Measurement): Judgment {
  if (doubt !== undefined) return "cannot tell";
  return change === undefined ? "no measurable effect" : change === "better" ? "helped" : "harmed";
}

/** Returns whether the clients were served better in the end because of an action, or of those that overlap it. */
export function hasHelped({ measured }: ActionEffect): boolean {
  if (measured === undefined || measured.doubt !== undefined) return false;
  return measured.change === "better" || measured.later !== undefined;
}

/** Returns whether an action itself has ended a fault. */
export function hasEndedFault({ places }: IncidentRecord, action: Action, fault: HiddenFault): boolean {
  const { name, place, at, ended, error } = action;
  if (error !== null || fault.ended === null || at < fault.began) return false;
  if (fault.ended < at - noticeMs || fault.ended > (ended ?? Infinity) + noticeMs) return false;
  if (causes[fault.cause].scope === "table") return name === "pause-job" && fault.ended >= at;
  const restarted = name === "restart" ? processesAt(places, place ?? "") : [];
  return fault.where.some((each) => processesAt(places, each).some((process) => restarted.includes(process)));
}

function groupsOf({ actions }: IncidentRecord): readonly Group[] {
  const spans = actions
    .filter(({ error, waitsFor, movedUntil }) => error === null && (waitsFor === undefined || movedUntil !== undefined))
    .map((action) => {
      const from = action.resumed ?? action.at;
      return { action, from, to: Math.max(from, action.ended ?? Infinity, action.movedUntil ?? 0) };
    })
    .sort((one, other) => one.from - other.from);
  const groups: Group[] = [];
  for (const { action, from, to } of spans) {
    const last = groups.at(-1);
    if (last === undefined || from >= last.to + calmMs) {
      groups.push({ actions: [action], from, to });
    } else {
      last.actions.push(action);
      last.to = Math.max(last.to, to);
    }
  }
  return groups;
}

/** An action that waits or has failed may have begun nevertheless. Another action at work would explain any harm. */
function harmWhileIdle(record: IncidentRecord, action: Action, groups: readonly Group[]): Measurement | undefined {
  const { at, error, waitsFor, resumed } = action;
  const wasIdle = error !== null || waitsFor !== undefined || resumed !== undefined;
  if (!wasIdle || groups.some(({ from, to }) => from <= at && at < to + calmMs)) return undefined;
  const measured = measure(record, { actions: [action], from: at, to: at }, groups);
  return judgmentOf(measured) === "harmed" ? measured : undefined;
}

function measure(record: IncidentRecord, group: Group, groups: readonly Group[]): Measurement {
  const { from, to, actions } = group;
  const onsets = record.faults.map(({ began }) => began);
  const ends = record.faults
    .filter((fault) => !actions.some((action) => hasEndedFault(record, action, fault)))
    .flatMap(({ ended }) => ended ?? []);
  const changes = [...onsets, ...ends, ...groups.filter((other) => other !== group).map((other) => other.from)];
  const settled = to + calmMs;
  const observedTo = observedUntil(record);
  const next = changes.filter((at) => at > from && (at >= settled || groups.some((other) => other.from === at)));
  const until = Math.min(observedTo, to + periods.afterMs, ...next);
  // The first seconds of a fault differ from the later ones, whatever anybody does.
  const masked = onsets.filter((at) => at <= from).map((at) => Math.min(at + maskingMs, from - calmMs));
  const before = {
    from: Math.max(from - periods.beforeMs, ...masked, ...changes.filter((at) => at <= from)),
    to: from,
  };
  const { hadChanged, ...compared } = comparePeriods(record, before, { until, finished: to });
  const isNear = (marginMs: number) => (at: number) => at > from - marginMs && at < settled;
  const doubts = [
    [ends.some(isNear(calmMs)), "fault ended"],
    [onsets.some(isNear(maskingMs)), "fault began"],
    // Harm counts as soon as it shows.
    [observedTo < settled && compared.change !== "worse", "incident ended"],
    [compared.before.hasTooFewRequests || compared.after.hasTooFewRequests, "too few attempts"],
    [hadChanged, "earlier trend"],
    [compared.change === undefined && differInLatency(compared.before, compared.after), "variation"],
  ] as const;
  return { ...compared, doubt: doubts.find(([applies]) => applies)?.[1] };
}

/** Harm may be brief or late, so it is sought in several periods. Help must last until the end of the last one. */
function comparePeriods(
  { seconds }: IncidentRecord,
  before: Span,
  { until, finished }: { readonly until: number; readonly finished: number },
): Omit<Measurement, "doubt"> & { readonly hadChanged: boolean } {
  const tallies = ({ from, to }: Span) => talliesIn(seconds, from, to);
  const periodOf = (span: Span): Period => ({ ...span, ...figuresOf(tallies(span)) });
  const compare = (span: Span) => ({ span, difference: compareClients(tallies(before), tallies(span)) });
  const from = before.to;
  const whole = compare({ from, to: until });
  const first = [calmMs, periods.lastMs].map((ms) => compare({ from, to: Math.min(until, from + ms) }));
  const lastFrom = Math.max(from, until - periods.lastMs, Math.min(until - calmMs, finished + calmMs / 2));
  const last = compare({ from: lastFrom, to: until });
  const harm = [...first, whole, last].find(({ difference }) => difference?.change === "worse");
  const help = last.difference?.change === "better" ? last : undefined;
  const { span, difference } = harm ?? help ?? { span: whole.span, difference: undefined };
  const latest = periodOf({ from: Math.max(before.from, from - periods.latestMs), to: from });
  const figures = { before: periodOf(before), after: periodOf(span) };
  return {
    ...figures,
    change: difference?.change,
    ...(harm && help && { later: periodOf(help.span) }),
    hadChanged: difference !== undefined && hadBegun(difference, { ...figures, latest }),
  };
}
