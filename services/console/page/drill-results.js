// The problems that a drill has found, and its table of scenarios, for the Cluster page and the Drills page. The
// evidence of a problem is in the drill's report.
import { element } from "./dom.js";
import { icon } from "./icon.js";
import { linkTo } from "./route.js";

/** @typedef {import("../src/drill-view.ts").DrillView & { hasReport?: boolean }} Drill */
/** @typedef {import("../src/drill-results.ts").ProblemView} Problem */
/** @typedef {import("../src/drill-results.ts").DrillResults["scenarios"][number]} Scenario */

/** @type {Record<Scenario["state"], [words: string, icon: keyof typeof import("./marks.js").icons, tone: string]>} */
const markByState = {
  waiting: ["waiting", "waiting", "muted"],
  running: ["running", "fault", "current"],
  passed: ["passed", "up", "good"],
  failed: ["failed", "down", "bad"],
  known: ["no other problem", "warning", "muted"],
  accepted: ["accepted", "up", "muted"],
  none: ["no verdict", "warning", "warn"],
  untested: ["not tested", "warning", "muted"],
};

/** Returns the headline, with the service's name. @param {Drill} drill @param {...(Node | null)} links */
export function resultsHead({ id, outcome, results, hasReport }, ...links) {
  const { service, headline, problems, capacity = [] } = results;
  const isBad = outcome === "failed" || problems.some(({ isAccepted }) => !isAccepted);
  const tone = isBad ? "bad" : outcome === "passed" ? "good" : outcome === "none" ? "warn" : "";
  return element(
    "div",
    { key: "head", class: "results-head" },
    element(
      "div",
      { role: "status" },
      element("h2", {}, service === "" ? null : `${service}: `, element("span", { class: tone }, headline)),
      ...capacity.map((line) => element("p", { class: "warn" }, line)),
    ),
    ...links,
    hasReport ? element("a", { key: "report", href: `api/drills/report/${id}`, target: "_blank" }, "Report") : null,
  );
}

/**
 * A brief list has only each place and fix. `checkOf` returns what tries a problem again.
 * @param {Drill} drill @param {{ isBrief?: boolean, checkOf?: (problem: Problem) => Node | null }} options
 */
export function problemList({ id, results: { problems, omitted }, hasReport }, { isBrief, checkOf }) {
  if (problems.length + omitted === 0) return null;
  const items = problems.map((problem) => {
    const { key, number, title, severity, place, summary, occurrence, fix, isAccepted } = problem;
    const kind = isAccepted ? "is-accepted" : severity === "index lag" && "is-lag";
    return element(
      "li",
      { key, "data-number": number, tabindex: "-1", class: kind },
      element(
        "div",
        { class: "line" },
        element("h3", {}, `${number}. ${title}`),
        isBrief && !isAccepted ? null : element("span", { class: "severity" }, isAccepted ? "accepted" : severity),
      ),
      element(
        "div",
        { class: "line" },
        element("code", { class: "place" }, place),
        hasReport
          ? element(
              "a",
              {
                key: "evidence",
                href: evidenceLink(id, number),
                target: "_blank",
                "aria-label": `Evidence of problem ${number}`,
              },
              "Evidence",
            )
          : null,
        checkOf?.(problem) ?? null,
      ),
      isBrief ? null : element("p", {}, ...withCode(summary), " ", element("span", { class: "muted" }, occurrence)),
      element("p", { class: "fix" }, element("strong", {}, "Fix"), " ", ...withCode(fix)),
    );
  });
  return element(
    "ol",
    { key: "problems", class: "drill-problems", "aria-label": "Problems" },
    ...items,
    omitted === 0 ? null : element("li", { key: "omitted" }, `The report has ${omitted} more.`),
  );
}

/** @param {string} id @param {number} number */
function evidenceLink(id, number) {
  return `api/drills/report/${id}#evidence-${number}`;
}

/** Marks what a text has between backticks as code. @param {string} text */
function withCode(text) {
  return text.split(/`([^`]+)`/).map((part, position) => (position % 2 === 0 ? part : element("code", {}, part)));
}

/** @param {Drill} drill */
export function scenarioTable(drill) {
  const { scenarios } = drill.results;
  if (scenarios.length === 0) return null;
  return element(
    "table",
    { key: "scenarios", class: "scenarios" },
    element(
      "thead",
      {},
      element("tr", {}, ...["Scenario", "Result", "Problems"].map((name) => element("th", { scope: "col" }, name))),
    ),
    element("tbody", {}, ...scenarios.map((scenario) => scenarioRow(drill, scenario))),
  );
}

/** @param {Drill} drill @param {Scenario} scenario */
function scenarioRow(drill, { title, state: sent, problems, reason }) {
  // A command that was killed has sent no last state.
  const state = drill.outcome !== null && (sent === "waiting" || sent === "running") ? "untested" : sent;
  const [words, mark, tone] = markByState[state];
  return element(
    "tr",
    { "aria-current": state === "running" && "step" },
    element("th", { scope: "row" }, title, reason === "" ? null : element("div", { class: "muted" }, reason)),
    element("td", { class: tone }, icon(mark), " ", words),
    element("td", {}, ...problems.map((number) => problemLink(drill, number))),
  );
}

/** @param {Drill} drill @param {number} number */
function problemLink({ id, results }, number) {
  const onclick = (/** @type {any} */ event) => {
    event.preventDefault();
    event.target.closest(".drill-results").querySelector(`[data-number="${number}"]`).focus();
  };
  const title = results.problems.find((each) => each.number === number)?.title;
  const target =
    title === undefined
      ? { href: evidenceLink(id, number), target: "_blank" }
      : { href: linkTo("drills", id), title, onclick };
  return element("a", { ...target, "aria-label": `Problem ${number}` }, String(number));
}
