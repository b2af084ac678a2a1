// Writes the result of `azimuth drill all` as one HTML page.
import { durationText } from "@azimuth/harness/duration.ts";
import { escaped } from "@azimuth/harness/report/escape.ts";
import { htmlPage, listHtml } from "@azimuth/harness/report/html-page.ts";
import { outcomes, reportParts } from "../report/report-html.ts";
import { timelineStyle } from "../report/timeline-html.ts";
import { usersStyle } from "../users/report/users-html.ts";
import {
  cellsOf, columns, detailsOf, limitsOf, needsOf, needText, stateOf, tallyOf, warningsOfAll, type AllResult,
} from "./all-wording.ts";
import type { ScenarioResult } from "./scenario-result.ts";

const tones =
  { passed: "good", accepted: "good", known: "open", failed: "bad", none: "open", untested: "quiet" } as const;

const style = `${timelineStyle}${usersStyle}
  .scenarios td, .scenarios th { text-align: left; }
  .scenarios td:last-child { white-space: normal; }
  .details { display: grid; grid-template-columns: max-content 1fr; gap: .35em 1em; }
  .details dt { font-weight: 600; }
  .details dd { margin: 0; overflow-wrap: anywhere; }
`;

export function allHtml(all: AllResult): string {
  const { outcome, began, ended, seed, scenarios } = all;
  const rows = scenarios.map((result, position) => {
    const [title = "", ...cells] = cellsOf(result).map(escaped);
    const name = result.verdict === undefined ? title : `<a href="#scenario-${position + 1}">${title}</a>`;
    return `<tr><th scope="row">${name}</th>${cells.map((cell, at) =>
      `<td${at === cells.length - 1 ? ` class="${tones[stateOf(result)]}"` : ""}>${cell}</td>`).join("")}</tr>`;
  });
  const [needs, warnings] = [needsOf(all).map(needText), warningsOfAll(all)];
  const isOpen = (result: ScenarioResult): boolean => stateOf(result) === "failed" || stateOf(result) === "none";
  const parts = (select: (result: ScenarioResult) => boolean): string => scenarios
    .map((result, position) => (select(result) ? scenarioHtml(all, result, `scenario-${position + 1}`) : "")).join("");
  return htmlPage({ title: `All scenarios: ${outcomes[outcome].toLowerCase()}`, style }, `<header>
<h1>All scenarios</h1>
<p class="quiet">${new Date(began).toISOString().slice(0, 19).replace("T", " ")} UTC, ${durationText(ended - began)},
seed ${seed}</p>
</header>
<main>
<section class="summary ${outcome}">
<h2><span class="outcome">${outcomes[outcome]}</span></h2>
<p class="why">${tallyOf(all)}.</p>
<div class="wide" role="region" aria-label="Scenarios" tabindex="0"><table class="scenarios">
<thead><tr>${columns.map((name) => `<th scope="col">${name}</th>`).join("")}</tr></thead>
<tbody>${rows.join("\n")}</tbody></table></div>
</section>
${parts(isOpen)}
${needs.length === 0 ? "" : `<h2>Which routes need which service</h2>\n${listHtml(needs)}`}
${warnings.length === 0 ? "" : `<h2>Warnings</h2>\n${listHtml(warnings)}`}
<h2>Not tested, and assumed</h2>
${listHtml(limitsOf(all))}
${parts((result) => !isOpen(result))}
</main>`);
}

/** A scenario that passed shows only its summary, because its own report has the rest. */
function scenarioHtml(all: AllResult, result: ScenarioResult, id: string): string {
  const { verdict, title } = result;
  if (verdict === undefined) return "";
  const { summary, evidence } = reportParts(verdict);
  // The ids of each report must stay unique within this page.
  const own = (html: string): string => html.replaceAll(/(<[^<>]* (?:id="|href="#)|url\(#)/g, `$1${id}-`);
  const heading = `<h2 id="${id}">${escaped(title)}</h2>\n`;
  if (verdict.outcome === "passed") return `${heading}${summary.replaceAll(/<\/?a\b[^>]*>|<p>The <a.*/g, "")}\n`;
  const lines = detailsOf(all, result).map(([label, text]) =>
    `<dt>${label}</dt><dd>${label === "Repeat" ? `<code>${escaped(text)}</code>` : escaped(text)}</dd>`);
  return `${heading}<section class="card"><dl class="details">${lines.join("\n")}</dl></section>
<details><summary>The evidence</summary>${own(evidence)}</details>\n`;
}
