// The part of the HTML report that shows each call site in its source code, with the faults that it survived, failed or
// never received.
import { joined, markup, type Content } from "@azimuth/foundation/text/markup.ts";
import { countText } from "@azimuth/foundation/text/words.ts";
import type { ExploreReport, ExploreSite } from "../explore-types.ts";
import { hasVerdict } from "./gaps.ts";
import { placeText, sitesText } from "./wording.ts";

const sitesMax = 1_000;
const unplanned = "No fault was planned here, because no passing test makes a call to which one applies.";
const siteWords = {
  findings: "findings",
  noted: "notes",
  untried: "not tried",
  "partly-tried": "partly tried",
  survived: "survived",
};
const faultWords = {
  passed: "survived",
  "clean-failure": "failed cleanly",
  "set-aside": "set aside",
  untested: "not checked",
  violation: "violation",
  difference: "difference",
};

export const sitesStyle = `
  .source { background: var(--panel); border-radius: .35rem; padding: .4rem 0; margin: .5rem 0; tab-size: 4; }
  .source div { display: grid; grid-template-columns: 3.5rem minmax(0, 1fr); gap: .75rem; }
  .source div > :first-child { text-align: right; user-select: none; }
  .source .here { background: var(--mark); font-weight: 700; }
  .site { border-bottom: 1px solid var(--line); padding-bottom: .4rem; }
  .tag.findings { border-color: var(--amber); border-width: 2px; font-weight: 650; }
  .tag.survived { color: var(--green); border-color: var(--green); }
  .tag.untried, .tag.partly-tried { border-style: dashed; color: var(--quiet); }
`;

export function sitesHtml(report: ExploreReport): Content {
  const { sites } = report;
  if (sites.length === 0) return "";
  const files = [...Map.groupBy(sites.slice(0, sitesMax), ({ file }) => file)].map(
    ([file, own]) =>
      markup`<h3>${file === null ? "Calls whose line is unknown" : markup`<code>${file}</code>`}</h3>
${own.map(siteHtml)}`,
  );
  const more = sites.length > sitesMax ? ` The first ${sitesMax} are shown; the JSON report has all.` : "";
  return markup`<h2>Call sites</h2>\n<p>${sitesText(report)}.${more}</p>\n${files}`;
}

function siteHtml(site: ExploreSite): Content {
  const { title, details, calls, faults, unchecked = [], result } = site;
  const tags = faults.map((fault) => [
    markup`<span class="tag ${fault.result}" title="${fault.reason ?? ""}">`,
    markup`${fault.kind}: ${faultWords[hasVerdict(fault) ? fault.result : "untested"]}</span>`,
  ]);
  const others = unchecked.map(({ kind, reason }) => markup`<li>${kind}: ${reason}</li>`);
  return markup`<details class="site"${result === "findings" ? markup` open` : ""}>
<summary><span class="tag ${result}">${siteWords[result]}</span> <code>${placeText(site)}</code>
${title} <span class="quiet">${countText(calls, "call")}</span></summary>
${sourceHtml(site) || markup`<pre>${details.join("\n")}</pre>`}
<p>${tags.length === 0 ? unplanned : joined(tags, " ")}</p>
${others.length === 0 ? "" : markup`<ul class="quiet">${others}</ul>`}
</details>`;
}

export function sourceHtml({ source, line }: ExploreSite): Content {
  if (source === null) return "";
  const rows = source.lines.map((text, at) => {
    const number = source.firstLine + at;
    return markup`<div${number === line ? markup` class="here"` : ""}><code>${number}</code><code>${text}</code></div>`;
  });
  return markup`<div class="source">${rows}</div>`;
}
