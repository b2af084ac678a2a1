// Sentences and tables that the text, HTML and JUnit reports of a fault search share.
import { durationText } from "@azimuth/harness/duration.ts";
import { reviewed } from "../compare/tolerances.ts";
import type {
  ExploreAttempt, ExploreCall, ExploreCallOutcome, ExploreFinding, ExploreReport,
} from "../explore-types.ts";
import { notCompared } from "../search/evaluation.ts";

export interface ReportOptions {
  /** Returns the command line that replays the run with this id. */
  readonly replayCommand: (id: string) => string;
}

/** The reasons of the faults that a stopped search did not reach. */
export const stopReasons = { budget: "the budget ran out", other: "the search ended early" } as const;

export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

export function attemptsOf({ coverage }: ExploreReport): readonly ExploreAttempt[] {
  return coverage.flatMap(({ attempts }) => attempts);
}

/** For example "1 violation, 2 differences" or "No violation and no difference in 15 of 606 faults (2%)". */
export function resultText(report: ExploreReport): string {
  const { faultCounts, outcome } = report;
  const isPartial = outcome !== "error" && faultCounts.tried < faultCounts.planned;
  return `${outcomeText(report)}${isPartial ? ` in ${coverageText(faultCounts)}` : ""}`;
}

export function coverageText({ tried, planned }: ExploreReport["faultCounts"]): string {
  return `${tried} of ${plural(planned, "fault")} (${Math.floor((100 * tried) / planned)}%)`;
}

export function toleranceLines({ tolerances }: ExploreReport, shown = Infinity): readonly string[] {
  const listed = (all: readonly string[]): string =>
    [...all.slice(0, shown), ...(all.length > shown ? ["…"] : [])].join("; ");
  return tolerances.filter(({ name }) => !reviewed.includes(name)).map(({ name, description, subjects }) =>
    `${name}: ${description}${subjects.length === 0 ? "" : ` (${listed(subjects)})`}`);
}

function outcomeText(report: ExploreReport): string {
  const { findings, outcome } = report;
  if (outcome === "error") return "No result";
  if (attemptsOf(report).some(({ reason }) => reason === notCompared)) return "The check passed";
  const open = findings.filter(({ isAccepted }) => !isAccepted);
  const accepted = findings.length > open.length ? ` (${findings.length - open.length} accepted)` : "";
  if (open.length === 0) return `No violation and no ${accepted === "" ? "" : "new "}difference${accepted}`;
  const counts = (["violation", "difference"] as const)
    .map((level) => plural(open.filter((finding) => finding.level === level).length, level));
  return `${counts.join(", ")}${accepted}`;
}

/** For example "12 faults tried at 3 of 3 calls, in 19 runs and 14 s". */
export function effortText(report: ExploreReport): string {
  const { coverage, runs, durationMs, stopped } = report;
  const isTried = ({ result }: ExploreAttempt): boolean => result !== "untested";
  const { tried, planned } = report.faultCounts;
  const calls = coverage.filter((each) => each.attempts.some(isTried)).length;
  const untested = tried === planned ? "" : `; ${planned - tried} untested`;
  const end = stopped === null ? "" : stopped === "budget" ? "; the budget ran out" : "; interrupted";
  if (report.suite !== undefined && stopped === null && tried < planned && report.sites.every(isFullyTried)) {
    return `${plural(runs, "run")} in ${durationText(durationMs)}; the others are at further calls of the same ` +
      "lines, which may still fail, and --budget tries them";
  }
  return `${plural(tried, "fault")} tried at ${calls} of ${plural(coverage.length, "call")}, ` +
    `in ${plural(runs, "run")} and ${durationText(durationMs)}${untested}${end}`;
}

function isFullyTried({ faults }: ExploreReport["sites"][number]): boolean {
  return faults.every(({ result }) => result !== "untested");
}

/** The search of a suite knows only the items that a test writes, so an item that it lacks may exist unchanged. */
export function absentText({ tests }: ExploreFinding): string {
  return tests === undefined ? "no item" : "no such item among the test's writes";
}

/** An item that only one of two runs deleted is absent from both, so its row would show no difference. */
export function shownItems({ items }: ExploreFinding): ExploreFinding["items"] {
  const telling = items.filter(({ expected, found }) => expected !== null || found !== null);
  return telling.length > 0 ? telling : items;
}

export function faultsText({ faults }: Pick<ExploreFinding, "faults">): string {
  return faults.length === 0 ? "no fault" : faults.map(({ kind, call }) => `${kind} at ${call.title}`).join(", then ");
}

/** For example "src/orders.ts:88", or "" if the line is unknown. */
export function placeText(site: ExploreCall["site"]): string {
  return site === undefined || site.file === null ? "" : `${site.file}:${site.line}`;
}

/** For example "41 call sites: 38 survived every fault, 2 have findings, 1 was not tried". */
export function sitesText({ sites }: ExploreReport): string {
  const phrases = {
    survived: ["survived every fault", "survived every fault"], findings: ["has findings", "have findings"],
    noted: ["has only notes", "have only notes"],
    "partly-tried": ["was partly tried", "were partly tried"], untried: ["was not tried", "were not tried"],
  };
  const parts = Object.entries(phrases).flatMap(([name, [one, many]]) => {
    const { length } = sites.filter(({ result }) => result === name);
    return length === 0 ? [] : [`${length} ${length === 1 ? one : many}`];
  });
  return `${plural(sites.length, "call site")}${parts.length === 0 ? "" : `: ${parts.join(", ")}`}`;
}

/** Returns the kind of arrow for an attempt in a sequence diagram. */
export function arrowOf(outcome: ExploreCallOutcome = "ok"): "response" | "error" | "lost" {
  return ({ ok: "response", rejected: "error", error: "error", lost: "lost" } as const)[outcome];
}

export function attemptName({ faults }: ExploreAttempt): string {
  return faults.length === 0 ? "no fault" : faults.join("+");
}

/** Returns one sentence for each reason why attempts have this result, with the faults concerned. */
export function reasonsFor(report: ExploreReport, result: "set-aside" | "untested"): readonly string[] {
  // The section about a partial search has the faults that it did not reach.
  const explained: readonly unknown[] = report.stopped === null ? [] : Object.values(stopReasons);
  const own = report.coverage.flatMap(({ call, attempts }) => attempts
    .filter((attempt) => attempt.result === result && !explained.includes(attempt.reason))
    .map((attempt) => ({ call, attempt })));
  return [...Map.groupBy(own, ({ attempt }) => attempt.reason)].map(([reason, [first, ...more]]) => {
    const others = more.length === 0 ? "" : ` and ${more.length} more`;
    const place = (report.suite && placeText(first?.call.site)) || `call ${first?.call.number}`;
    return `${attemptName(first?.attempt as ExploreAttempt)} at ${place}${others}: ${reason}`;
  });
}
