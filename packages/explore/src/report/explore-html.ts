// Writes the report of a search as one HTML file that needs no other.
import { escaped } from "@azimuth/drills/report/escape.ts";
import { htmlPage } from "@azimuth/drills/report/html-page.ts";
import { durationText } from "@azimuth/drills/file/duration.ts";
import type { ExploreAttempt, ExploreCall, ExploreFinding, ExploreReport } from "../explore-types.ts";
import { attemptName, effortText, faultsText, reasonsFor, resultText, type ReportOptions } from "./wording.ts";

const rowsMax = 500;
const style = `
  code, pre { font: .9rem/1.45 ui-monospace, Menlo, Consolas, monospace; overflow-wrap: anywhere; }
  pre { white-space: pre-wrap; margin: 0; }
  .outcome.differences { background: var(--orange); color: #141a22; }
  .outcome { white-space: nowrap; }
  summary { font-weight: 600; }
  .finding dl { display: grid; grid-template-columns: 5rem minmax(0, 1fr); gap: .6rem 1rem; margin: 1rem 0 0; }
  .finding dt { color: var(--quiet); }
  .finding dd { margin: 0; }
  @media (max-width: 40rem) { .finding dl { display: block; } .finding dt { margin-top: .6rem; } }
  .call + .call, .item + .item { margin-top: .5rem; }
  .call code, .item code { display: block; }
  td { vertical-align: top; }
  td:first-child { width: 50%; min-width: 14rem; }
  .tag { display: inline-block; border: 1px solid var(--line); border-radius: 1em; padding: 0 .6em; margin: .1em; }
  .tag { font-size: .9rem; }
  .tag.violation { color: var(--red); border-color: var(--red); font-weight: 650; }
  .tag.difference { border-color: var(--orange); border-width: 2px; font-weight: 650; }
  .tag.untested { border-style: dashed; color: var(--quiet); }
`;
const outcomeClasses = { passed: "passed", violations: "failed", differences: "differences", error: "none" } as const;

export function exploreHtml(report: ExploreReport, options: ReportOptions): string {
  const { command, outcome, error, findings, masked, notes, commandMs, overheadMs } = report;
  return htmlPage({ title: `Fault search: ${resultText(report)}`, style }, `<header>
<h1>Fault search <span class="outcome ${outcomeClasses[outcome]}">${escaped(resultText(report))}</span></h1>
<p><code>${escaped(command)}</code></p>
<p class="quiet">${escaped(effortText(report))}. Your commands took ${durationText(commandMs)}; resets, snapshots and
comparisons took ${durationText(overheadMs)}.</p>
${error === null ? "" : `<pre>${escaped(error)}</pre>`}
</header>
<main>
${findings.length === 0 ? "" : `<h2>Findings</h2>\n${findings.map((each) => findingHtml(each, options)).join("\n")}`}
${coverageHtml(report)}
${listHtml("Masked, because clean runs differ there", masked)}
${listHtml("Set aside", reasonsFor(report, "set-aside"))}
${listHtml("Untested", reasonsFor(report, "untested"))}
${listHtml("Notes", notes)}
</main>`);
}

function findingHtml(finding: ExploreFinding, { replayCommand }: ReportOptions): string {
  const { level, isAccepted, summary, faults, following, followingCount, items, itemCount, lines } = finding;
  const more = (count: number, shown: number): string => (count > shown ? `<p>and ${count - shown} more</p>` : "");
  const pre = (text: string | null): string => (text === null || text === "" ? "" : `<pre>${escaped(text)}</pre>`);
  const pair = (expected: readonly string[], found: readonly string[]): string => [
    ...expected.map((text) => `<code class="good">expected ${escaped(text)}</code>`),
    ...found.map((text) => `<code class="bad">found ${escaped(text)}</code>`),
  ].join("");
  const printed = pair(lines.expected, lines.found);
  const rows: readonly (readonly [string, string])[] = [
    ...faults.flatMap(({ kind, description, call }) =>
      [["Fault", `<strong>${kind}</strong>: ${escaped(description)}`], ["Call", callHtml(call)]] as const),
    [faults.length === 0 ? "Calls" : "Then", following.map(callHtml).join("") + more(followingCount, following.length)],
    ["Items", items.map(({ table, expected, found }) =>
      `<div class="item">${escaped(table)}${pair([expected ?? "no item"], [found ?? "no item"])}</div>`).join("") +
      more(itemCount, items.length)],
    ["Printed", printed === "" ? "" : `<div class="item">${printed}</div>`],
    ["Output", pre(finding.output)], ["Check", pre(finding.checkOutput)], ["Fix", escaped(finding.fix)],
    ["Replay", pre(replayCommand(finding.id))], ["Similar", pre(finding.sameEffect.join("\n"))],
  ];
  return `<details class="finding"${isAccepted ? "" : " open"}>
<summary><span class="tag ${level}">${isAccepted ? "accepted " : ""}${level}</span>
${escaped(faultsText(finding))}</summary>
<p>${escaped(summary)}</p>
<dl>${rows.filter(([, html]) => html !== "").map(([name, html]) => `<dt>${name}</dt><dd>${html}</dd>`).join("\n")}</dl>
</details>`;
}

function callHtml({ number, title, details, attempts }: ExploreCall): string {
  const outcome = `<span class="quiet">→ ${escaped(attempts.join("; retry: "))}</span>`;
  const code = details.map((detail) => `<code>${escaped(detail)}</code>`).join("");
  return `<div class="call">${number}. ${escaped(title)} ${outcome}${code}</div>`;
}

function coverageHtml({ coverage }: ExploreReport): string {
  if (coverage.length === 0) return "";
  const tag = (attempt: ExploreAttempt): string => {
    const { result, reason, id } = attempt;
    const word = result === "passed" ? "" : `: ${result.replace("-", " ")}`;
    return `<span class="tag ${result}" title="${escaped(reason ?? id)}">${attemptName(attempt)}${word}</span>`;
  };
  const rows = coverage.slice(0, rowsMax).map(({ call, attempts }) =>
    `<tr><td>${callHtml(call)}</td><td>${attempts.map(tag).join(" ")}</td></tr>`);
  return `<h2>Calls and faults</h2>
<div class="scroll"><table><thead><tr><th>call in a clean run</th><th>faults</th></tr></thead>
<tbody>${rows.join("\n")}</tbody></table></div>
${coverage.length > rowsMax ? `<p>${coverage.length - rowsMax} more calls are in the JSON report.</p>` : ""}`;
}

function listHtml(title: string, lines: readonly string[]): string {
  if (lines.length === 0) return "";
  return `<h2>${title}</h2>\n<ul>${lines.map((line) => `<li>${escaped(line)}</li>`).join("")}</ul>`;
}
