// Writes the verdict of a drill as one HTML file that needs no other: no script, font or picture from elsewhere. So
// it can be mailed, kept by continuous integration, and shown by the console.
import type { DrillVerdict } from "../drill-verdict.ts";
import { durationText } from "../file/duration.ts";
import { groupFindings } from "../findings/group-findings.ts";
import type { Finding } from "../findings/finding.ts";
import type { AssertionResult } from "../verdict/assertions.ts";
import type { Latency } from "../verdict/call-stats.ts";
import { escaped } from "./escape.ts";
import { htmlPage } from "./html-page.ts";
import { findingSvg } from "./finding-svg.ts";
import { recoveryText, timesText, touchedText } from "./report-wording.ts";
import { timelineSvg } from "./timeline-svg.ts";

const examplesMax = 3;
const warningsHeading = "<h2>Warnings</h2>\n<p>These look suspicious, but the traffic does not prove any damage.</p>";
const outcomes = { passed: "passed", failed: "failed", none: "no verdict" } as const;

export function reportHtml(verdict: DrillVerdict): string {
  const { drill, seed, outcome, why, times, findings, warnings, notes } = verdict;
  return htmlPage({ title: `${drill.name}: ${outcomes[outcome]}` }, `<header>
<h1>${escaped(drill.name)} <span class="outcome ${outcome}">${outcomes[outcome]}</span></h1>
<p>${escaped(drill.description)}</p>
${why === null ? "" : `<p class="why">${escaped(why)}</p>`}
<p class="quiet">${new Date(times.began).toISOString().slice(0, 19).replace("T", " ")} UTC,
${durationText(times.ended - times.began)}${drill.load === undefined ? ", the application's own load"
    : `, load ${escaped(drill.load.name)} at ${drill.load.perSecond} actions/s`}, seed ${seed}</p>
</header>
<main>
${assertionsPart(verdict)}
${trafficPart(verdict)}
${faultsPart(verdict)}
${findingsPart("<h2>Findings</h2>", findings)}
${findingsPart(warningsHeading, warnings)}
${guaranteesPart(verdict)}
${applicationPart(verdict)}
${notes.length === 0 ? "" : `<h2>Notes</h2>\n${listOf(notes.map(escaped))}`}
</main>`);
}

function trafficPart(verdict: DrillVerdict): string {
  const { stats, times } = verdict;
  const { calls, failed, retried, outages, recoveryMs } = stats;
  const facts = [
    [String(calls), "calls"], [String(failed), "failed after retries"], [String(retried), "retried"],
    [outages[0] === undefined ? "none" : durationText(outages[0].ms), "longest outage"],
    [recoveryMs === null ? "–" : durationText(recoveryMs), "to recover"],
  ] as const;
  return `<h2>Application traffic</h2>
<dl class="facts">${facts.map(([value, name]) => `<div><dt>${name}</dt><dd>${value}</dd></div>`).join("")}</dl>
${recoveryMs === null ? `<p class="bad">${escaped(recoveryText(verdict).join(" "))}</p>` : ""}
<figure>${timelineSvg(verdict)}
<figcaption><span class="key answered">completed</span> <span class="key retries">retried</span>
<span class="key failed">failed after retries</span> <span class="key median">p50</span>
<span class="key p99">p99</span></figcaption></figure>
<div class="scroll"><table><thead><tr><th></th><th>calls</th><th>p50</th><th>p99</th><th>max</th></tr></thead>
<tbody>${(["before", "during", "after"] as const).map((time) => latencyRow(time, stats[time])).join("")}</tbody>
</table></div>
${outages.length === 0 ? "" : listOf(outages.map(({ table, ms, since }) =>
    `${escaped(table)} was unavailable for ${durationText(ms)}, ` +
      `${durationText(since - times.began)} after the start.`))}`;
}

function latencyRow(name: string, { calls, medianMs, p99Ms, longestMs }: Latency): string {
  const cells = [medianMs, p99Ms, longestMs].map((ms) => `<td>${ms === null ? "–" : durationText(ms)}</td>`).join("");
  return `<tr><th scope="row">${name}</th><td>${calls}</td>${cells}</tr>`;
}

function faultsPart({ faults }: DrillVerdict): string {
  if (faults.length === 0) return "";
  const lines = faults.map((each) =>
    `${each.touched === 0 ? mark("untested") : ""}${escaped(each.fault)}: ${touchedText(each)}`);
  return `<h2>Faults</h2>\n${listOf(lines, "results")}`;
}

function findingsPart(heading: string, findings: readonly Finding[]): string {
  if (findings.length === 0) return "";
  return `${heading}\n${groupFindings(findings).map(({ title, members }) => {
    const more = members.length - examplesMax;
    return `<h3>${escaped(title)} <span class="quiet">${timesText(members.length)}</span></h3>
<p><strong>Fix:</strong> ${escaped(members[0].fix)}</p>
${members.slice(0, examplesMax).map(findingPart).join("\n")}
${more > 0 ? `<p class="quiet">and ${more} more, in the JSON report</p>` : ""}`;
  }).join("\n")}`;
}

function applicationPart({ application }: DrillVerdict): string {
  if (application === null) return "";
  const output = application.output === "" ? "<p>It printed nothing.</p>" : `<pre>${escaped(application.output)}</pre>`;
  return `<h2>Output of ${escaped(application.command)}</h2>\n${output}`;
}

function mark(result: AssertionResult["result"] | "held" | "violated"): string {
  const classes = { passed: "good", held: "good", failed: "bad", violated: "bad", untested: "open" };
  return `<span class="${classes[result]}">${result}</span> `;
}

function findingPart(finding: Finding, at: number): string {
  const rows = finding.requests.map(({ what, end, began, ended, client, requestId }) =>
    `<tr><td>${new Date(began).toISOString().slice(11, 23)}</td><td>${durationText(ended - began)}</td>` +
    `<td>${escaped(what)}</td><td>${escaped(end)}</td><td>${escaped(client)}</td><td>${escaped(requestId)}</td></tr>`);
  return `<details${at === 0 ? " open" : ""}><summary>${escaped(finding.message)}</summary>
${picture(findingSvg(finding), finding.message)}
<div class="wide"><table><thead>
<tr><th>began</th><th>duration</th><th>request</th><th>result</th><th>client</th><th>request id</th></tr>
</thead><tbody>${rows.join("")}</tbody></table></div></details>`;
}

function guaranteesPart({ guarantees }: DrillVerdict): string {
  if (guarantees.length === 0) return "";
  const lines = guarantees.map(({ name, result, message, pictures }) => {
    const proofs = pictures.map((svg) => picture(svg, message)).join("\n");
    return `${mark(result === "unknown" ? "untested" : result)}${escaped(name)}: ${escaped(message)}${proofs}`;
  });
  return `<h2>Database guarantees</h2>\n${listOf(lines, "results")}`;
}

function assertionsPart({ assertions }: DrillVerdict): string {
  if (assertions.length === 0) return "";
  const lines = assertions.map(({ name, result, actual }) => `${mark(result)}${escaped(name)}: ${escaped(actual)}`);
  return `<h2>Assertions</h2>\n${listOf(lines, "results")}`;
}

function listOf(lines: readonly string[], kind = "plain"): string {
  return `<ul class="${kind}">${lines.map((line) => `<li>${line}</li>`).join("")}</ul>`;
}

/** Embeds an SVG as an image, because the styles of an inline SVG would affect the page. */
function picture(svg: string, alternative: string): string {
  const data = Buffer.from(svg).toString("base64");
  return `<img src="data:image/svg+xml;base64,${data}" alt="${escaped(alternative)}">`;
}
