// Sentences and tables that the text, HTML and JUnit reports of a fault search share.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { countText, shortListText } from "@azimuth/foundation/text/words.ts";
import { reviewed } from "../compare/tolerances.ts";
import type {
  ExploreAttempt,
  ExploreCall,
  ExploreCallOutcome,
  ExploreFinding,
  ExploreReport,
  ExploreSite,
} from "../explore-types.ts";
import { notCompared } from "../search/evaluation.ts";
import { gapsOf } from "./gaps.ts";

export interface ReportOptions {
  /** Returns the command line that replays the run with this id. */
  readonly replayCommand: (id: string) => string;
}

const placesShown = 5;

/** The reasons of the faults that a stopped search did not reach. */
export const stopReasons = { budget: "the budget ran out", other: "the search ended early" } as const;

/** The reasons of the faults that were injected before a failure, which a stopped search did not confirm. */
export const unconfirmedReasons = {
  cause: "it probably caused a failure, which was not confirmed",
  other: "its test had a failure, which was not confirmed",
} as const;

export const suspectsTitle = "Suspected bugs: the search stopped before it could confirm them";

export const uncheckedTitle = "Faults that were not planned, or could not have shown a difference";

/** Returns one sentence for each reason why call sites were not checked for faults. */
export function uncheckedLines({ sites }: ExploreReport): readonly string[] {
  const all = sites.flatMap((site) => (site.unchecked ?? []).map((fault) => ({ ...fault, site })));
  return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, own]) => {
    const places = [...new Set(own.map(({ site }) => site))].map((site) => siteName(site, sites));
    return `${[...new Set(own.map(({ kind }) => kind))].join(", ")} at ${entriesText(places)}: ${reason}`;
  });
}

/** Returns the first entries, and the number of the others. */
export function entriesText(entries: readonly string[], shown = placesShown): string {
  return shortListText(entries, shown);
}

export function isUnconfirmed({ reason }: Pick<ExploreAttempt, "reason">): boolean {
  return reason === unconfirmedReasons.cause || reason === unconfirmedReasons.other;
}

/** Returns the probable causes of the unconfirmed failures, once for each call site and fault, with a replay id. */
export function suspectsOf({ coverage }: Pick<ExploreReport, "coverage">): readonly { text: string; id: string }[] {
  const all = coverage.flatMap(({ call, attempts }) =>
    attempts
      .filter(({ reason }) => reason === unconfirmedReasons.cause)
      .map((attempt) => ({ text: suspectText(attemptName(attempt), call), id: attempt.id })),
  );
  return [...Map.groupBy(all, ({ text }) => text).values()].flatMap((same) => same.slice(0, 1));
}

/** For example "conflict at PutItem on Orders (src/orders.ts:88)". */
function suspectText(fault: string, { title, site }: ExploreCall): string {
  return `${fault} at ${title}${placeText(site) && ` (${placeText(site)})`}`;
}

export function attemptsOf({ coverage }: ExploreReport): readonly ExploreAttempt[] {
  return coverage.flatMap(({ attempts }) => attempts);
}

/** For example "1 violation, 2 differences" or "No violation and no difference in 15 of 606 faults (2%)". */
export function resultText(report: ExploreReport): string {
  const { faultCounts, outcome } = report;
  const isPartial = outcome !== "error" && faultCounts.tried < faultCounts.planned && !isComplete(report);
  const gaps = outcome === "passed" && !isUncompared(report) ? gapsOf(report) : [];
  const end = gaps.length === 0 ? "" : `, with gaps (${gaps.join("; ")})`;
  return `${outcomeText(report)}${isPartial ? ` in ${coverageText(faultCounts)}` : ""}${end}`;
}

export function coverageText({ tried, planned }: ExploreReport["faultCounts"]): string {
  return `${tried} of ${countText(planned, "fault")} (${Math.floor((100 * tried) / planned)}%)`;
}

export function toleranceLines({ tolerances }: ExploreReport, shown = Infinity): readonly string[] {
  const listed = (all: readonly string[]): string =>
    [...all.slice(0, shown), ...(all.length > shown ? ["…"] : [])].join("; ");
  return tolerances
    .filter(({ name }) => !reviewed.includes(name))
    .map(
      ({ name, description, subjects }) =>
        `${name}: ${description}${subjects.length === 0 ? "" : ` (${listed(subjects)})`}`,
    );
}

function outcomeText(report: ExploreReport): string {
  const { findings, outcome } = report;
  if (outcome === "error") return "No result";
  if (isUncompared(report)) return "The check passed";
  if (findings.length + report.faultCounts.planned === 0) return "No call was selected";
  const open = findings.filter(({ isAccepted }) => !isAccepted);
  const accepted = findings.length > open.length ? ` (${findings.length - open.length} accepted)` : "";
  if (open.length === 0) return `No violation and no ${accepted === "" ? "" : "new "}difference${accepted}`;
  const counts = (["violation", "difference"] as const).map((level) =>
    countText(open.filter((finding) => finding.level === level).length, level),
  );
  return `${counts.join(", ")}${accepted}`;
}

function isUncompared(report: ExploreReport): boolean {
  return attemptsOf(report).some(({ reason }) => reason === notCompared);
}

/** For example "12 faults tried at 3 of 3 calls, in 19 runs and 14 s". */
export function effortText(report: ExploreReport): string {
  const { coverage, runs, durationMs, stopped } = report;
  const isTried = ({ result }: ExploreAttempt): boolean => result !== "untested";
  const { tried, planned } = report.faultCounts;
  const calls = coverage.filter((each) => each.attempts.some(isTried)).length;
  const untested = tried === planned || isComplete(report) ? "" : `; ${planned - tried} untested`;
  const end = stopped === null ? "" : stopped === "budget" ? "; the budget ran out" : "; interrupted";
  return (
    `${countText(tried, "fault")} tried at ${calls} of ${countText(coverage.length, "call")}, ` +
    `in ${countText(runs, "run")} and ${durationText(durationMs)}${untested}${end}`
  );
}

/** Returns the sentences about a complete search that has left out further calls, and otherwise none. */
export function completeLines(report: ExploreReport): readonly string[] {
  const { tried, planned } = report.faultCounts;
  return tried === planned || !isComplete(report)
    ? []
    : [
        "The search is complete: every call site received each of its planned faults, " +
          "unless a finding made one needless.",
        `It left out ${countText(planned - tried, "fault")} at further calls from the same lines, ` +
          "which may still fail; --budget tries more.",
      ];
}

/** Tells whether the search of a suite ended by itself, and has tried each kind of fault at every call site. */
function isComplete({ suite, stopped, error, sites }: ExploreReport): boolean {
  return (
    suite !== undefined &&
    stopped === null &&
    error === null &&
    sites.every(({ faults }) => faults.length > 0 && faults.every(({ result }) => result !== "untested"))
  );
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

/** Returns the line of a call site, with its operation if another of `sites` has the same line. */
export function siteName(site: ExploreSite, sites: readonly ExploreSite[]): string {
  const place = placeText(site);
  const isShared = sites.some((other) => other !== site && placeText(other) === place);
  return place === "" || isShared ? `${place} ${site.title}`.trim() : place;
}

/** For example "41 call sites: 38 survived the faults that were tried, 2 have findings, 1 was not tried". */
export function sitesText({ sites }: ExploreReport): string {
  const phrases = {
    survived: ["survived the faults that were tried", "survived the faults that were tried"],
    findings: ["has findings", "have findings"],
    noted: ["has only notes", "have only notes"],
    "partly-tried": ["was partly tried", "were partly tried"],
    untried: ["was not tried", "were not tried"],
  };
  const parts = Object.entries(phrases).flatMap(([name, [one, many]]) => {
    const { length } = sites.filter(({ result }) => result === name);
    return length === 0 ? [] : [`${length} ${length === 1 ? one : many}`];
  });
  return `${countText(sites.length, "call site")}${parts.length === 0 ? "" : `: ${parts.join(", ")}`}`;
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
  const explained: readonly unknown[] =
    report.stopped === null ? [] : [...Object.values(stopReasons), ...Object.values(unconfirmedReasons)];
  const own = report.coverage.flatMap(({ call, attempts }) =>
    attempts
      .filter((attempt) => attempt.result === result && !explained.includes(attempt.reason))
      .map((attempt) => ({ call, attempt })),
  );
  return [...Map.groupBy(own, ({ attempt }) => attempt.reason)].map(([reason, [first, ...more]]) => {
    const others = more.length === 0 ? "" : ` and ${more.length} more`;
    const place = (report.suite && placeText(first?.call.site)) || `call ${first?.call.number}`;
    return `${attemptName(first?.attempt as ExploreAttempt)} at ${place}${others}: ${reason}`;
  });
}
