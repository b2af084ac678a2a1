// The Incident page, and the banner that leads to it from the other pages. The console runs the incident and keeps
// its state (src/incident), so all visitors share one, and a reload loses nothing.
import { act } from "./actions.js";
import { byId, element, patch } from "./dom.js";
import { showDebriefs } from "./incident-debrief.js";
import { currentRoute, linkTo } from "./route.js";
import { isGuest, showMessage } from "./server.js";
import { showSignals } from "./signals.js";
import { clockText, durationText } from "./words.js";

/** @typedef {import("../src/incident/incident-view.ts").RunningView} RunningView */
/** @typedef {import("../src/incident/incident-view.ts").Choice} Choice */
/** @typedef {import("./picture.js").Picture} Picture */

const fileBytesMax = 32 * 1024;
/** The name of the selected choice in each form, which decides the places that the form offers. */
const chosen = { answer: "", mitigate: "" };

/** @param {Picture} picture */
export function drawIncidentBanner({ isMystery }) {
  document.body.classList.toggle("is-mystery", isMystery);
  const { page, name } = currentRoute();
  byId("incident-banner").hidden = !isMystery || (page === "incident" && name === "");
}

/** @param {Picture} picture */
export function drawIncident(picture) {
  const { incident, isMystery } = picture;
  // The running incident and the debrief replace each other, and both have their main parts at the top.
  if (byId("incident-start").hidden !== isMystery) scrollTo(0, 0);
  byId("incident-start").hidden = isMystery;
  byId("incident-start").onsubmit = start;
  byId("incident-begin").disabled = incident.state === "healing";
  byId("incident-running").hidden = !isMystery || currentRoute().name !== "";
  void showDebriefs(incident);
  if (incident.state !== "running") {
    Object.assign(chosen, { answer: "", mitigate: "" });
    return patch(byId("incident-controls"));
  }
  void showSignals(byId("incident-signals"), incident);
  const redraw = () => drawIncident(picture);
  patch(
    byId("incident-controls"),
    ...statusParts(incident, picture.at),
    ...diagnosisParts(incident, redraw),
    ...mitigationParts(incident, redraw),
    ...hintParts(incident),
  );
}

/** Returns the step that the player needs next, whose button is the filled one. @param {RunningView} incident */
function nextStep({ declarations, answers, actions, areClientsAffected }) {
  if (declarations.length + answers.length + actions.length === 0) return "declare";
  if (answers.length === 0 || isGuest()) return "answer";
  return areClientsAffected ? "mitigate" : "end";
}

/** @param {SubmitEvent} event */
async function start(event) {
  event.preventDefault();
  const seed = byId("incident-seed").value;
  /** @type {File | undefined} */
  const file = byId("incident-file").files[0];
  if (file?.size > fileBytesMax) return showMessage(`The file of an incident has at most ${fileBytesMax / 1024} KB.`);
  const text = await file?.arrayBuffer().then(decode, () => null);
  if (text === null) return showMessage(`${file.name} cannot be read, or has changed: choose it again.`);
  const body = { seed: seed === "" ? undefined : Number(seed), document: text };
  location.hash = linkTo("incident");
  if (await act("incident", body, "Start", "#incident-declare")) byId("incident-start").reset();
}

/** Windows PowerShell writes UTF-16 with a byte order mark. @param {ArrayBuffer} bytes */
function decode(bytes) {
  const encoding = { 0xff: "utf-16le", 0xfe: "utf-16be" }[new Uint8Array(bytes)[0]];
  return new TextDecoder(encoding ?? "utf-8").decode(bytes);
}

/** @param {RunningView} incident @param {number} now */
function statusParts(incident, now) {
  const { seed, began, clients, declarations } = incident;
  const button = (/** @type {string} */ step, /** @type {() => unknown} */ onclick, /** @type {string} */ text) =>
    element(
      "button",
      { id: `incident-${step}`, type: "button", class: nextStep(incident) === step && "solid", onclick },
      text,
    );
  const declare = () => act("incident/declare", {}, "Report");
  const end = () => act("incident/end", {}, "End", "#incident-begin");
  return [
    element("h2", {}, "You are on call"),
    element("p", { class: "quiet" }, `The incident with the seed ${seed} began ${durationText(now - began)} ago.`),
    element("p", { id: "incident-clients" }, clients),
    element(
      "div",
      { class: "buttons" },
      button("declare", declare, "I see a problem"),
      button("end", end, "End and debrief"),
    ),
    element(
      "p",
      { class: "quiet", role: "status" },
      declarations.length === 0 ? "" : `A problem was reported at ${clockText(Math.max(...declarations))}.`,
    ),
  ];
}

/** @param {RunningView} incident @param {() => void} redraw */
function diagnosisParts(incident, redraw) {
  const { causes, answers } = incident;
  return [
    element("h3", {}, "Diagnose"),
    element("p", { class: "quiet" }, "Add an answer for each fault. The debrief grades them."),
    choiceForm("answer", causes, { label: "Kind", button: "Add answer", redraw, incident }),
    element(
      "ul",
      { id: "incident-answers", "aria-live": "polite" },
      ...answers.map(({ cause, where, text }) =>
        element(
          "li",
          { key: text },
          text,
          " ",
          element(
            "button",
            {
              type: "button",
              "aria-label": `Withdraw ${text}`,
              onclick: () => act("incident/withdraw", { name: cause, where }, "Withdraw", "#incident-answer button"),
            },
            "Withdraw",
          ),
        ),
      ),
    ),
  ];
}

/** @param {RunningView} incident @param {() => void} redraw */
function mitigationParts(incident, redraw) {
  const { mitigations, actions } = incident;
  return [
    element("h3", {}, "Mitigate"),
    element(
      "p",
      { class: "quiet" },
      isGuest()
        ? "A guest cannot change the cluster. Tell its operator what to do."
        : "Apply one action at a time. Clients have recovered after ten seconds without failed or slow attempts.",
    ),
    isGuest() ? null : choiceForm("mitigate", mitigations, { label: "Action", button: "Apply", redraw, incident }),
    element(
      "ul",
      { id: "incident-actions", "aria-live": "polite" },
      ...actions.map(({ at, text, ended, error, isRefused, waitsFor }) =>
        error !== null
          ? element(
              "li",
              { class: "bad" },
              `${clockText(at)} ${text} ${isRefused ? "was refused" : "failed"}: ${error}`,
            )
          : waitsFor !== undefined
            ? element("li", { class: "warn" }, `${clockText(at)} ${text} is waiting: ${waitsFor}`)
            : element("li", {}, `${clockText(at)} ${text}: `, ended === null ? "in progress" : "applied"),
      ),
    ),
  ];
}

/** @param {RunningView} incident */
function hintParts({ hints }) {
  return [
    element("h3", {}, "Hints"),
    element("button", { type: "button", onclick: () => act("incident/hint", {}, "Hint") }, "Get a hint"),
    element("ol", { id: "incident-hints", "aria-live": "polite" }, ...hints.map(({ text }) => element("li", {}, text))),
  ];
}

/**
 * Builds a form with a choice and as many places as that choice needs.
 * @param {keyof typeof chosen} action @param {readonly Choice[]} choices
 * @param {{ label: string, button: string, redraw: () => void, incident: RunningView }} options
 */
function choiceForm(action, choices, { label, button, redraw, incident }) {
  const { placeCount = 0, places = [] } = choices.find(({ name }) => name === chosen[action]) ?? {};
  const onchange = (/** @type {any} */ event) => {
    chosen[action] = event.target.value;
    redraw();
  };
  const onsubmit = (/** @type {any} */ event) => {
    event.preventDefault();
    void act(`incident/${action}`, { name: chosen[action], where: new FormData(event.target).getAll("where") }, button);
  };
  const placeOptions = places.map((name) => ({ name, label: name }));
  return element(
    "form",
    { id: `incident-${action}`, class: "fields", onsubmit },
    select(label, { name: "name", onchange }, choices),
    ...["Place", "Other end"].slice(0, placeCount).map((title) => select(title, { name: "where" }, placeOptions)),
    element("button", { key: "submit", type: "submit", class: nextStep(incident) === action && "solid" }, button),
  );
}

/**
 * @param {string} title @param {object} attributes
 * @param {readonly Pick<Choice, "name" | "label" | "unmetNeed">[]} options
 */
function select(title, attributes, options) {
  return element(
    "label",
    { key: title },
    element("span", {}, title),
    element(
      "select",
      { ...attributes, required: true },
      element("option", { key: "", value: "" }, "Choose…"),
      ...options.map(({ name, label, unmetNeed }) =>
        element(
          "option",
          { key: name, value: name, disabled: unmetNeed !== undefined },
          unmetNeed === undefined ? label : `${label} (${unmetNeed})`,
        ),
      ),
    ),
  );
}
