// Writes findings and the summary of a fault search for a terminal.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { countText, visible } from "@azimuth/foundation/text/words.ts";
import { padded, widestOf } from "@azimuth/harness/report/columns.ts";
import { painter } from "@azimuth/harness/report/terminal-colours.ts";
import { solutionCommand } from "@azimuth/harness/exercise-catalog.ts";
import type { ExploreAttempt, ExploreCall, ExploreFinding, ExploreReport } from "../explore-types.ts";
import { assumptionText } from "./assumptions.ts";
import { outputExcerpt } from "./output-excerpt.ts";
import { partialSearch } from "./partial-search.ts";
import { raceSections } from "./race-report.ts";
import { reviewLines, reviewTitle } from "./review.ts";
import { hasVerdict } from "./gaps.ts";
import {
  absentText,
  attemptName,
  completeLines,
  effortText,
  faultsText,
  placeText,
  reasonsFor,
  resultText,
  shownItems,
  sitesText,
  suspectsOf,
  suspectsTitle,
  toleranceLines,
  uncheckedLines,
  uncheckedTitle,
  type ReportOptions,
} from "./wording.ts";
import { exerciseFor } from "./solutions.ts";

export interface TextOptions extends ReportOptions {
  readonly colour: boolean;
}

const labelWidth = 10;
const lineWidth = 110;
const rowsShown = 20;
const reasonsShown = 8;
const framesShown = 6;
const testCallsShown = 3;
const marks: Readonly<Record<ExploreAttempt["result"], string>> = {
  violation: "!",
  difference: "~",
  passed: "",
  "clean-failure": "",
  "set-aside": "*",
  untested: "?",
};

export function findingText(finding: ExploreFinding, { colour, replayCommand }: TextOptions): string {
  const paint = painter(colour);
  const { level, summary, faults, following, followingCount, items, itemCount, lines, checkOutput } = finding;
  const head = paint(level.toUpperCase(), level === "violation" ? "red" : "yellow");
  const output = outputExcerpt(finding.output, finding.symptom === "command-failed" ? 30 : 6);
  const more = (count: number, shown: number): readonly string[] =>
    count > shown ? [`and ${count - shown} more`] : [];
  const { tests, stack = [], race } = finding;
  const call = faults.at(-1)?.call;
  const siteFrame = stack.findIndex(({ file, line }) => file === call?.site?.file && line === call.site.line);
  const firstFrame = Math.max(0, siteFrame - 2);
  const subject = tests === undefined ? "" : `${placeText(call?.site)}  ${call?.title}`.trim();
  const others = tests !== undefined && tests.length > 1 ? ` (and ${tests.length - 1} more)` : "";
  const exercise = exerciseFor(finding);
  const shown = tests === undefined ? following : following.slice(0, testCallsShown);
  const sections: readonly (readonly [string, readonly string[]])[] = [
    ["Effect", tests === undefined ? [] : race ? wrapped(summary) : [summary]],
    ["Test", tests?.slice(0, 1).map((test) => `${visible(test)}${others}`) ?? []],
    ...faults.flatMap(
      ({ kind, description, call: faulty }) =>
        [
          ["Fault", wrapped(`${kind}: ${description}`)],
          ["Call", race ? [] : callLines(faulty)],
        ] as const,
    ),
    ...(race && call
      ? ([["Read", placedLines(race.read)], ["Write", placedLines(call)], ...raceSections(race)] as const)
      : []),
    [faults.length === 0 ? "Calls" : "Then", [...shown.flatMap(callLines), ...more(followingCount, shown.length)]],
    [
      "Items",
      [
        ...shownItems(finding).flatMap(({ table, expected, found }) => [
          `${table}  ${paint(`expected ${expected ?? absentText(finding)}`, "green")}`,
          `${" ".repeat(table.length)}  ${paint(`found    ${found ?? absentText(finding)}`, "red")}`,
        ]),
        ...more(itemCount, items.length),
      ],
    ],
    [
      "Printed",
      [
        ...lines.expected.map((line) => paint(`expected ${line}`, "green")),
        ...lines.found.map((line) => paint(`found    ${line}`, "red")),
      ],
    ],
    ["Output", finding.symptom === "output-differs" ? [] : output],
    ["Check", outputExcerpt(checkOutput ?? "", 8)],
    [
      "Stack",
      stack
        .slice(firstFrame, firstFrame + framesShown)
        .map((frame) => `${frame.file}:${frame.line}  ${frame.function ?? ""}`),
    ],
    ["Fix", wrapped(finding.fix)],
    ["Assumes", wrapped(assumptionText(finding))],
    ["Example", exercise === undefined ? [] : [solutionCommand(exercise)]],
    ["Replay", [replayCommand(finding.id)]],
  ];
  const body = sections.flatMap(([label, own]) =>
    own.map((line, at) =>
      `  ${at === 0 ? paint(label.padEnd(labelWidth - 2), "bold") : " ".repeat(labelWidth - 2)} ${line}`.trimEnd(),
    ),
  );
  return `${[`${head}  ${subject || summary}`, ...body].join("\n")}\n`;
}

export function summaryText(report: ExploreReport, { colour, replayCommand }: TextOptions): string {
  const paint = painter(colour);
  const section = (title: string, lines: readonly string[], shown = Infinity): readonly string[] => {
    const more = lines.length > shown ? [`and ${lines.length - shown} more, in the report`] : [];
    return lines.length === 0 ? [] : [paint(title, "bold"), ...[...lines.slice(0, shown), ...more].map(indented), ""];
  };
  const { findings, notes, outcome, suite } = report;
  const partial = partialSearch(report);
  const effort = partial
    ? `${countText(report.runs, "run")} in ${durationText(report.durationMs)}`
    : effortText(report);
  const tone = ({ passed: "green", violations: "red", differences: "yellow", error: "yellow" } as const)[outcome];
  return [
    ...section(
      suite
        ? "Call sites and faults (! violation, ~ difference, * noted, ? untested, otherwise survived)"
        : "Calls and faults (! violation, ~ difference, ? untested)",
      suite ? siteLines(report) : coverageLines(report),
      rowsShown,
    ),
    ...section(
      "Tests that were left out",
      suite?.leftOut.map(({ test, reason }) => `${visible(test)}: ${reason}`) ?? [],
      reasonsShown,
    ),
    ...section("Tolerances that applied", toleranceLines(report, reasonsShown).flatMap(wrapped)),
    ...section("Set aside", suite ? [] : reasonsFor(report, "set-aside"), reasonsShown),
    ...section("Untested", reasonsFor(report, "untested"), reasonsShown),
    ...section(uncheckedTitle, uncheckedLines(report).flatMap(wrapped)),
    ...section("Notes", notes.filter((note) => !partial?.lines.includes(note)).flatMap(wrapped)),
    ...section(reviewTitle, reviewLines(report), rowsShown),
    ...section(
      "Findings",
      findings.map((finding) => {
        const same =
          finding.sameEffect.length === 0 ? "" : ` (and ${countText(finding.sameEffect.length, "similar run")})`;
        const level = (finding.isAccepted ? "accepted" : finding.level).padEnd(10);
        const text = `${faultsText(finding)}${suite ? `: ${finding.summary}` : same}`;
        return [level, placeText(finding.faults.at(-1)?.call.site), text].filter(Boolean).join("  ");
      }),
    ),
    ...section(
      suspectsTitle,
      suspectsOf(report).map(({ text, id }) => `${text}\n    ${replayCommand(id)}`),
      rowsShown,
    ),
    ...(partial ? section(partial.title, partial.lines.flatMap(wrapped)) : []),
    ...completeLines(report),
    ...(suite ? [`${sitesText(report)}.`] : []),
    `${paint(resultText(report), tone)}: ${effort}.\n`,
  ].join("\n");
}

function siteLines({ sites }: ExploreReport): readonly string[] {
  const ordered = sites.toSorted(
    (one, other) => Number(one.result === "survived") - Number(other.result === "survived"),
  );
  const names = ordered.map((site) => `${placeText(site)}  ${site.title}`.trim());
  const width = Math.min(64, widestOf(names));
  return ordered.map(
    ({ faults }, at) =>
      `${padded(names[at] ?? "", width)}  ${
        faults.map((fault) => `${fault.kind}${marks[hasVerdict(fault) ? fault.result : "untested"]}`).join(", ") || "?"
      }`,
  );
}

/** In a long run, the calls of one title share a row. */
function coverageLines({ coverage }: ExploreReport): readonly string[] {
  const rows: { first: ExploreCall; last: ExploreCall; attempts: ExploreAttempt[] }[] = [];
  for (const { call, attempts } of coverage) {
    const row = coverage.length > rowsShown ? rows.find(({ first }) => first.title === call.title) : undefined;
    if (row === undefined) rows.push({ first: call, last: call, attempts: [...attempts] });
    else Object.assign(row, { last: call, attempts: [...row.attempts, ...attempts] });
  }
  const names = rows.map(
    ({ first, last }) => `${first.number}${last === first ? "" : `…${last.number}`}. ${first.title}`,
  );
  const width = Math.min(48, widestOf(names));
  return rows.map(({ attempts }, at) => {
    const singles = Map.groupBy(attempts, (attempt) => (attempt.faults.length > 1 ? "pairs" : attemptName(attempt)));
    const faults = [...singles].map(([name, own]) => {
      const worst = (["violation", "difference"] as const).find((result) => own.some((each) => each.result === result));
      return `${name}${marks[worst ?? (own.some(hasVerdict) ? "passed" : "untested")]}`;
    });
    return `${padded(names[at] ?? "", width)}  ${faults.join(", ")}`;
  });
}

function callLines({ number, title, details, attempts }: ExploreCall): readonly string[] {
  const outcome = `→ ${attempts.join("; retry: ")}`;
  const line = [`${number}. ${title}`, ...details, outcome].join(" ");
  return line.length <= lineWidth - labelWidth
    ? [line]
    : [`${number}. ${title}`, ...[...details, outcome].map((each) => `   ${each}`)];
}

function placedLines({ site, title, details }: ExploreCall): readonly string[] {
  return [`${placeText(site)}  ${title}`.trim(), ...details.map((detail) => `   ${detail}`)];
}

function indented(line: string): string {
  return `  ${line}`.trimEnd();
}

function wrapped(text: string): readonly string[] {
  return text.match(new RegExp(`\\S.{0,${lineWidth - labelWidth}}(?= |$)|\\S+`, "g")) ?? [];
}
