// Writes the verdict of a drill as lines for a terminal, in colour if it can show them.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { countText, timesText, visible } from "@azimuth/foundation/text/words.ts";
import { lastLines } from "@azimuth/harness/programs/program.ts";
import { alignedRows } from "@azimuth/harness/report/columns.ts";
import { painter } from "@azimuth/harness/report/terminal-colours.ts";
import type { DrillVerdict } from "../judge/drill-verdict.ts";
import {
  about,
  describeOpenChecks,
  describeRefusedRoutes,
  describeTemplateGaps,
  describeUnlimitedCrashes,
} from "../judge/open-checks.ts";
import type { Latency } from "../measure/calls/call-stats.ts";
import type { Finding } from "../measure/findings/finding.ts";
import { groupFindings } from "../measure/findings/group-findings.ts";
import { resilienceText, resilienceTitle } from "../measure/resilience/resilience.ts";
import { phaseTable } from "./phases-wording.ts";
import { problemLines, problemsHeadline } from "./problems/problem-text.ts";
import { regionsSections } from "./regions/regions-text.ts";
import {
  actualText,
  capacityLines,
  faultLists,
  measureLines,
  outageLines,
  recoveryText,
  scopeLines,
  touchedText,
  trafficTitle,
} from "./report-wording.ts";
import { solutionOf } from "./solutions.ts";
import { usersSections, usersSummaryText } from "./users/users-text.ts";

export interface TextOptions {
  readonly colour: boolean;
}

const groupsShown = 10;
const phasesShown = 10;
const outputLines = 15;

export function verdictText(verdict: DrillVerdict, { colour }: TextOptions): string {
  const paint = painter(colour);
  const marks = {
    passed: paint("passed  ", "green"),
    failed: paint("FAILED  ", "red"),
    untested: paint("untested", "yellow"),
  };
  const { stats, findings, warnings, guarantees, assertions, notes, application } = verdict;
  const { outcome, why, drill, seed, problems = [] } = verdict;
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [`\n${paint(title, "bold")}`, ...lines.map((line) => `  ${line}`)];
  const findingLines = (all: readonly Finding[], tone: "red" | "yellow"): readonly string[] => {
    const groups = groupFindings(all);
    return [
      ...groups
        .slice(0, groupsShown)
        .flatMap(({ title, members: [first, ...more] }) => [
          `${paint(visible(title), tone)}, ${timesText(more.length + 1)}`,
          `  ${visible(first.message)}`,
          `  Fix: ${visible(first.fix)}`,
          `  Example: ${solutionOf(first)}`,
        ]),
      ...(groups.length > groupsShown ? [`and ${groups.length - groupsShown} more, in the report`] : []),
    ];
  };
  const guaranteeMarks = {
    held: paint("held    ", "green"),
    violated: paint("VIOLATED", "red"),
    unknown: marks.untested,
  };
  const output = typeof application?.exitedAt === "number" ? lastLines(application.output, outputLines) : "";
  const summary = [...scopeLines(verdict), ...usersSummaryText(verdict, paint)];
  const lines = [
    ...section(
      problemsHeadline(problems),
      problems.flatMap((problem, position) => problemLines({ ...problem, number: position + 1 }, { colour })),
    ),
    ...(summary.length === 0 ? [] : ["", ...summary]),
    ...usersSections(verdict).flatMap(([title, own]) => section(title, own)),
    ...section(trafficTitle(verdict), stats.calls === 0 ? [] : trafficLines(verdict)),
    ...section("Phases", phaseLines(verdict)),
    ...section(resilienceTitle, resilienceText(verdict.resilience).map(visible)),
    ...section("Last output of the application", output === "" ? [] : output.split("\n").map(visibleLines)),
    ...faultLists(verdict).flatMap(([title, faults]) =>
      section(
        title,
        faults.map((each) => `${each.touched === 0 ? `${marks.untested} ` : ""}${each.fault}: ${touchedText(each)}`),
      ),
    ),
    ...regionsSections(verdict.regions).flatMap(([title, own]) => section(title, own)),
    ...section("Findings", findingLines(findings, "red")),
    ...section("Warnings (suspicious, but the traffic does not prove any damage)", findingLines(warnings, "yellow")),
    ...section(
      "Database guarantees",
      guarantees.map((each) => `${guaranteeMarks[each.result]} ${each.name}: ${visible(each.message)}`),
    ),
    ...section("Measures", measureLines(verdict)),
    ...section(
      "Assertions",
      assertions.map((each) => `${marks[each.result]} ${visibleLines(`${each.name}: ${actualText(each)}`)}`),
    ),
    ...section("Capacity", capacityLines(verdict).map(visible)),
    ...section("Notes", notes.map(visibleLines)),
  ];
  const ends = {
    passed: paint("passed", "green"),
    failed: paint("FAILED", "red"),
    none: paint("no verdict", "yellow"),
  };
  const seen = stats.calls === 0 && !verdict.users?.requests ? [] : lines;
  const rest = why !== null ? `. ${why}` : outcome === "passed" ? gapsText(verdict) : "";
  const end = `${drill.name}: ${ends[outcome]}${visibleLines(rest)}`;
  return `${[...seen, "", `Seed: ${seed}`, end].join("\n")}\n`;
}

function gapsText(verdict: DrillVerdict): string {
  const { missingEvidence, users: { routes = [] } = {} } = verdict;
  const open = routes.filter(({ state }) => state === "exposed" || state === "missed").map(({ route }) => route);
  const gaps = [
    ...(missingEvidence === undefined ? [] : [`The scenario lacks evidence: ${missingEvidence}.`]),
    ...describeRefusedRoutes([verdict]),
    ...about(open, (names) => `The results of ${names} were not checked.`),
    ...describeOpenChecks([verdict]),
    ...describeUnlimitedCrashes(verdict),
    ...describeTemplateGaps(verdict),
  ];
  return gaps.length === 0 ? "" : `, with gaps. ${gaps.join(" ")}`;
}

/** Escapes control characters, but keeps the lines and tabs of a program's output. */
export function visibleLines(text: string): string {
  return text.replaceAll("\r\n", "\n").replaceAll(/[^\n\t]+/g, visible);
}

function trafficLines(verdict: DrillVerdict): readonly string[] {
  const { calls, failed, awaitingRetry, retried, before, during, after } = verdict.stats;
  const table = (name: string, { calls: count, medianMs, p99Ms, longestMs }: Latency): string =>
    `${name.padEnd(8)}${String(count).padStart(7)} ${[medianMs, p99Ms, longestMs].map(padded).join("")}`;
  return [
    `${calls} calls: ${failed} failed after retries, ${retried} retried.`,
    ...(awaitingRetry ? [`The SDK may still have been about to retry ${countText(awaitingRetry, "call")}.`] : []),
    ...outageLines(verdict),
    ...recoveryText(verdict),
    `${"".padEnd(8)}${"calls".padStart(7)} ${["p50", "p99", "max"].map((name) => name.padStart(9)).join("")}`,
    table("before", before),
    table("during", during),
    table("after", after),
  ];
}

function phaseLines(verdict: DrillVerdict): readonly string[] {
  const { columns, rows, notes } = phaseTable(verdict, phasesShown);
  if (rows.length === 0) return [];
  const starts = ["begins with", ...rows.map(({ start }) => visible(start))];
  return [
    ...alignedRows([columns, ...rows.map(({ cells }) => cells)], 1).map((line, at) => `${line}  ${starts[at]}`),
    ...notes,
  ];
}

function padded(ms: number | null): string {
  return (ms === null ? "-" : durationText(ms)).padStart(9);
}
