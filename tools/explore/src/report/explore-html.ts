// Writes the report of a fault search as one HTML file that needs no other. It begins with the result and a list of
// what was found. Findings with the same outcome share a card, which shows the first of them as a sequence diagram.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { joined, markup, type Content } from "@azimuth/foundation/text/markup.ts";
import { countText } from "@azimuth/foundation/text/words.ts";
import { htmlPage, resultsHtml, type ResultLine } from "@azimuth/harness/report/html-page.ts";
import { sequenceHtml, type SequenceMessage } from "@azimuth/harness/report/sequence-html.ts";
import { solutionCommand } from "@azimuth/harness/exercise-catalog.ts";
import type { ExploreAttempt, ExploreCall, ExploreFinding, ExploreReport } from "../explore-types.ts";
import { partialSearch } from "./partial-search.ts";
import { raceHtml, raceStyle } from "./race-report.ts";
import { reviewLines, reviewTitle } from "./review.ts";
import { sitesHtml, sitesStyle, sourceHtml } from "./sites-html.ts";
import {
  absentText,
  arrowOf,
  attemptName,
  completeLines,
  effortText,
  faultsText,
  placeText,
  reasonsFor,
  resultText,
  shownItems,
  suspectsOf,
  suspectsTitle,
  toleranceLines,
  uncheckedLines,
  uncheckedTitle,
  type ReportOptions,
} from "./wording.ts";
import { assumptionText } from "./assumptions.ts";
import { exerciseFor } from "./solutions.ts";

type Group = readonly [ExploreFinding, ...ExploreFinding[]];
type CardOptions = ReportOptions & Pick<ExploreReport, "sites">;

const rowsMax = 500;
const openLinesMax = 8;
/** A call with more attempts is drawn with its first ones and its last. */
const attemptsShown = 3;
const style = `${sitesStyle}${raceStyle}
  dd details { margin: 0; }
  .item + .item { margin-top: .5rem; }
  .call code, .item code { display: block; }
  table { width: 100%; table-layout: fixed; }
  td { vertical-align: top; overflow-wrap: anywhere; }
  .tag { display: inline-block; border: 1px solid var(--line); border-radius: 1em; padding: 0 .6em; margin: .1em; }
  .tag { font-size: .9rem; }
  .tag.violation { color: var(--red); border-color: var(--red); font-weight: 650; }
  .tag.difference { border-color: var(--amber); border-width: 2px; font-weight: 650; }
  .tag.untested { border-style: dashed; color: var(--quiet); }
  .results li { grid-template-columns: 6.5rem minmax(0, 1fr); }
`;
const outcomeClasses = { passed: "passed", violations: "failed", differences: "differences", error: "none" } as const;

export function exploreHtml(report: ExploreReport, options: ReportOptions): string {
  const { command, outcome, error, findings, masked, notes, sites, suite, commandMs, overheadMs } = report;
  const groups = groupsOf(findings);
  const leftOut = suite?.leftOut.map(({ test, reason }) => `${test}: ${reason}`) ?? [];
  const partial = partialSearch(report);
  const cards = groups.map((group, position) => groupHtml(group, position, { ...options, sites }));
  return htmlPage(
    { title: `Fault search: ${resultText(report)}`, style },
    markup`<header>
<h1>Fault search</h1>
<p><code>${command}</code></p>
<p class="quiet">${effortText(report)}. Your commands took ${durationText(commandMs)}; resets, snapshots and
comparisons took ${durationText(overheadMs)}. ${completeLines(report).join(" ")}</p>
</header>
<main>
<section class="summary ${outcomeClasses[outcome]}">
<h2><span class="outcome">${resultText(report)}</span></h2>
${pre(error)}${resultsHtml(groups.map(summaryLine))}
</section>
${cards.length === 0 ? "" : markup`<h2>Findings</h2>\n${cards}`}
${listHtml(
  suspectsTitle,
  suspectsOf(report).map(({ text, id }) => `${text}: ${options.replayCommand(id)}`),
)}
${partial ? listHtml(partial.title, partial.lines) : ""}
${listHtml(reviewTitle, reviewLines(report))}
${sitesHtml(report)}
${suite ? listHtml("Tests that were left out", leftOut) : coverageHtml(report)}
${listHtml("Tolerances that applied", toleranceLines(report))}
${listHtml("Masked, because clean runs differ there", masked)}
${listHtml("Set aside", reasonsFor(report, "set-aside"))}
${listHtml("Untested", reasonsFor(report, "untested"))}
${listHtml(uncheckedTitle, uncheckedLines(report))}
${listHtml(
  "Notes",
  notes.filter((note) => !partial?.lines.includes(note)),
)}
</main>`,
  );
}

/** Groups a script's findings that have the same outcome and fix. Violations come first, accepted findings last. */
function groupsOf(findings: readonly ExploreFinding[]): readonly Group[] {
  const rank = ({ level, isAccepted }: ExploreFinding): number => (isAccepted ? 2 : level === "violation" ? 0 : 1);
  const sorted = findings.toSorted((one, other) => rank(one) - rank(other));
  const byOutcome = Map.groupBy(
    sorted,
    ({ level, isAccepted, summary, items, lines, checkOutput, fix, tests, race, key }) =>
      JSON.stringify([level, isAccepted, summary, items, lines, checkOutput, fix, (tests ?? race) && key]),
  );
  return [...byOutcome.values()].map(([first, ...others]) => [first as ExploreFinding, ...others]);
}

function summaryLine([finding, ...others]: Group, position: number): ResultLine {
  const { level, isAccepted, summary } = finding;
  const more = others.length === 0 ? "" : ` (and ${countText(others.length, "other fault")})`;
  return {
    label: isAccepted ? "accepted" : level,
    tone: isAccepted ? "quiet" : level === "violation" ? "bad" : "open",
    html: markup`<a href="#finding-${position + 1}">${headOf(finding)}</a>${more}: ${summary}`,
  };
}

function headOf(finding: ExploreFinding): string {
  return [placeText(finding.faults.at(-1)?.call.site), faultsText(finding)].filter(Boolean).join(": ");
}

function groupHtml([finding, ...others]: Group, position: number, { replayCommand, sites }: CardOptions): Content {
  const { tests = [], stack = [], race } = finding;
  const site = sites.find(({ id }) => id === finding.faults.at(-1)?.call.site?.id);
  const { level, isAccepted, summary, faults, following, followingCount, items, itemCount, lines } = finding;
  const more = (count: number, noun: string): Content =>
    count > 0 ? markup`<p class="quiet">and ${countText(count, `more ${noun}`)}</p>` : "";
  const pair = (expected: readonly string[], found: readonly string[]): readonly Content[] => [
    ...expected.map((text) => markup`<code class="good">expected ${text}</code>`),
    ...found.map((text) => markup`<code class="bad">found    ${text}</code>`),
  ];
  const absent = absentText(finding);
  const printed = pair(lines.expected, lines.found);
  const exercise = exerciseFor(finding);
  const rows: readonly (readonly [string, Content])[] = [
    ...faults.map(
      ({ kind, description, call }) =>
        ["Fault", markup`<strong>${kind}</strong> at call ${call.number}: ${description}`] as const,
    ),
    ["Read", race === undefined ? "" : markup`<code>${placeText(race.read.site)}</code>${callHtml(race.read)}`],
    ["Tests", outputHtml(tests.join("\n"))],
    ["Stack", outputHtml(stack.map((frame) => `${frame.file}:${frame.line}  ${frame.function ?? ""}`).join("\n"))],
    [
      "Items",
      [
        shownItems(finding).map(
          ({ table, expected, found }) =>
            markup`<div class="item">${table}${pair([expected ?? absent], [found ?? absent])}</div>`,
        ),
        more(itemCount - items.length, "item"),
      ],
    ],
    ["Printed", printed.length === 0 ? "" : markup`<div class="item">${printed}</div>`],
    ["Output", outputHtml(finding.output)],
    ["Check", outputHtml(finding.checkOutput)],
    ["Assumes", assumptionText(finding)],
    ["Example", exercise === undefined ? "" : pre(solutionCommand(exercise))],
    ["Replay", pre(replayCommand(finding.id))],
    ["Similar", pre(finding.sameEffect.join("\n"))],
    [
      "Same outcome",
      others.map((other) => markup`<div class="item">${faultsText(other)}${pre(replayCommand(other.id))}</div>`),
    ],
  ];
  const pairs = rows
    .filter(([, html]) => String(markup`${html}`) !== "")
    .map(([name, html]) => markup`<dt>${name}</dt><dd>${html}</dd>`);
  const messages = messagesOf(finding);
  const diagram = race ? raceHtml(race) : messages.length === 0 ? "" : sequenceHtml(messages);
  return markup`<section class="card" id="finding-${position + 1}">
<h3><span class="tag ${level}">${isAccepted ? "accepted " : ""}${level}</span> ${headOf(finding)}</h3>
<p>${summary}</p>
${site === undefined ? "" : sourceHtml(site)}<p class="fix"><strong>Fix:</strong> ${finding.fix}</p>
${diagram}${more(followingCount - following.length, "call")}
<dl class="pairs">${pairs}</dl>
</section>`;
}

/** Returns the attempts of the calls from the first fault on, in the order in which the calls began. */
function messagesOf({ faults, following }: ExploreFinding): readonly SequenceMessage[] {
  const callByNumber = new Map([...faults.map(({ call }) => call), ...following].map((call) => [call.number, call]));
  const calls = [...callByNumber.values()].toSorted((one, other) => one.number - other.number);
  return calls.flatMap(({ number, title, details, attempts, outcomes }) =>
    attempts.flatMap((result, position) => {
      if (position >= attemptsShown - 1 && position < attempts.length - 1) return [];
      const injected = faults.filter(({ call }) => call.number === number).map(({ kind }) => ["fault", kind] as const);
      const request =
        position === 0
          ? { margin: `call ${number}`, title, terms: [...details.map((detail) => ["", detail] as const), ...injected] }
          : { margin: "", title: `${title}, attempt ${position + 1}`, terms: [] };
      const kind = arrowOf(outcomes?.[position]);
      return [
        { ...request, side: "left", kind: "request" },
        { margin: "", side: "left", kind, title: result, terms: [] },
      ] as const;
    }),
  );
}

/** Collapses a long output. */
function outputHtml(text: string | null): Content {
  const { length } = (text ?? "").split("\n");
  return length <= openLinesMax ? pre(text) : markup`<details><summary>${length} lines</summary>${pre(text)}</details>`;
}

function pre(text: string | null): Content {
  return text === null || text === "" ? "" : markup`<pre>${text}</pre>`;
}

function callHtml({ number, title, details, attempts }: ExploreCall): Content {
  const outcome = markup`<span class="quiet">→ ${attempts.join("; retry: ")}</span>`;
  const code = details.map((detail) => markup`<code>${detail}</code>`);
  return markup`<div class="call">${number}. ${title} ${outcome}${code}</div>`;
}

function coverageHtml({ coverage }: ExploreReport): Content {
  if (coverage.length === 0) return "";
  const tag = (attempt: ExploreAttempt): Content => {
    const { result, reason, id } = attempt;
    const word = result === "passed" ? "" : `: ${result.replace("-", " ")}`;
    return markup`<span class="tag ${result}" title="${reason ?? id}">${attemptName(attempt)}${word}</span>`;
  };
  const rows = coverage
    .slice(0, rowsMax)
    .map(({ call, attempts }) => markup`<tr><td>${callHtml(call)}</td><td>${joined(attempts.map(tag), " ")}</td></tr>`);
  return markup`<h2>Calls and faults</h2>
<table><thead><tr><th>call in a clean run</th><th>faults</th></tr></thead>
<tbody>${rows}</tbody></table>
${coverage.length > rowsMax ? markup`<p>${coverage.length - rowsMax} more calls are in the JSON report.</p>` : ""}`;
}

function listHtml(title: string, lines: readonly string[]): Content {
  if (lines.length === 0) return "";
  return markup`<h2>${title}</h2>\n<ul>${lines.map((line) => markup`<li>${line}</li>`)}</ul>`;
}
