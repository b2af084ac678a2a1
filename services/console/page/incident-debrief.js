// The debrief of a mystery incident: the grades, the times, each fault and action, and the timeline. The page shows the
// latest one, or the one in its link, #incident/ID, and lists all that the console keeps.
import { byId, element, patch } from "./dom.js";
import { outcomes } from "./drill.js";
import { currentRoute, linkTo } from "./route.js";
import { get } from "./server.js";
import { clockText } from "./words.js";

/** @typedef {import("../src/incident/incident-view.ts").IncidentView} IncidentView */
/** @typedef {import("../src/incident/incident-view.ts").EndedView} EndedView */
/** @typedef {import("../src/incident/debrief-archive.ts").ListedDebrief} ListedDebrief */

const toneByGrade = { correct: "good", wrong: "bad" };
const toneByEffect = { helped: "good", harmed: "bad" };

/** The latest response for a debrief that a link names. @type {{ id: string, view?: EndedView, error?: string }} */
let linked = { id: "" };

/** @param {IncidentView} latest */
export async function showDebriefs(latest) {
  const { name: id } = currentRoute();
  drawDebrief(latest);
  if (id !== "") {
    const response = await get(`incident/debriefs/${encodeURIComponent(id)}`).then(
      (view) => ({ view }),
      (error) => ({ error: error.message }),
    );
    if (currentRoute().name !== id) return;
    linked = { id, ...response };
    drawDebrief(latest);
  }
  if (latest.state === "running") return;
  // The header says if the console does not respond, and the next poll tries again.
  await get("incident/debriefs").then(
    ({ debriefs }) => drawList(debriefs),
    () => undefined,
  );
}

function drawDebrief(/** @type {IncidentView} */ latest) {
  const { name: id } = currentRoute();
  const [view, error] = id === "" ? [latest] : id === linked.id ? [linked.view, linked.error] : [];
  const parts =
    error !== undefined
      ? [element("p", { class: "problem", role: "alert" }, error)]
      : view !== undefined && "debrief" in view
        ? debriefParts(view)
        : [];
  byId("incident-debrief").hidden = parts.length === 0;
  patch(byId("incident-debrief"), ...parts);
}

function drawList(/** @type {ListedDebrief[]} */ debriefs) {
  byId("incident-list").hidden = debriefs.length === 0;
  patch(
    byId("incident-list"),
    element("h2", {}, "Debriefs"),
    element(
      "ul",
      {},
      ...debriefs.map(({ id, began, name, seed, grade, mitigation }) =>
        element(
          "li",
          { key: id },
          element("a", { href: linkTo("incident", id) }, `${name}, seed ${seed}`),
          element("span", { class: "quiet" }, ` ${new Date(began).toLocaleString("en-GB")} · diagnosis: ${grade}`),
          mitigation && element("span", { class: "quiet" }, ` · mitigation: ${mitigation}`),
        ),
      ),
    ),
  );
}

/** @param {EndedView} view */
function debriefParts({ id, state, debrief, report }) {
  const { name, description, seed, grade, check, notes, times, faults, timeline } = debrief;
  const { mitigation, actions = [], phases = [] } = debrief;
  const summary = element(
    "div",
    {},
    element("h2", {}, `Debrief: ${name}, seed ${seed}`),
    element("p", { id: "incident-grade", class: toneByGrade[grade] ?? "warn", role: "status" }, `Diagnosis: ${grade}`),
    mitigation &&
      element(
        "p",
        { id: "incident-mitigation", class: toneByEffect[mitigation] ?? "quiet" },
        `Mitigation: ${mitigation}`,
      ),
    element("p", { id: "incident-check", class: outcomes[check.outcome ?? "none"].tone, role: "status" }, check.text),
    ...[description, ...notes].map((text) => element("p", {}, text)),
    element("dl", {}, ...times.flatMap(({ label, text }) => [element("dt", {}, label), element("dd", {}, text)])),
    ...faults.flatMap(({ title, sentences }) => [
      element("h3", {}, title),
      ...sentences.map((text) => element("p", {}, text)),
    ]),
    ...actions.flatMap(({ title, outcome, sentences }) => [
      element("h3", {}, `${title}: `, element("span", { class: toneByEffect[outcome] ?? "quiet" }, outcome)),
      element("p", {}, sentences.join(" ")),
    ]),
    state === "healing" ? element("p", { class: "warn" }, "The cluster is being healed and checked.") : null,
    element(
      "p",
      { key: "links", class: "links" },
      element("a", { href: linkTo("incident", id) }, "Link to this debrief"),
      element("a", { href: `api/incident/debriefs/${id}.md`, download: `incident-${seed}.md` }, "Download the debrief"),
      report && element("a", { href: `api/drills/report/${report}`, target: "_blank" }, "Open the drill's report"),
    ),
  );
  const entries = timeline.map(({ at, text }) =>
    element("li", {}, element("span", { class: "quiet" }, clockText(at)), " ", text),
  );
  const phaseParts = [element("h3", {}, "Phases"), element("ol", {}, ...phases.map((text) => element("li", {}, text)))];
  return [
    summary,
    element(
      "div",
      {},
      ...(phases.length === 0 ? [] : phaseParts),
      element("h3", {}, "Timeline"),
      element("ol", {}, ...entries),
    ),
  ];
}
