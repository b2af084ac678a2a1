// The dialog of a region, a zone or a process: its facts, the buttons that stop and start it, and the form for
// every other fault. Without a target it has only the form. It closes before it acts, so that the effect is visible.
import { act, restartWhenSafe } from "./actions.js";
import { byId, element, patch } from "./dom.js";
import { faultForm } from "./faults.js";
import { stateLabel } from "./icon.js";
import { isGuest, showMessage } from "./server.js";
import { processState, zoneState } from "./topology.js";
import { ageText, bytesText } from "./words.js";

/** @typedef {import("./picture.js").Picture} Picture */
/** @typedef {Picture["processes"][number]} Process */

const actionsFor = {
  running: ["kill", "pause", "restart"],
  silent: ["kill", "pause", "restart"],
  paused: ["resume", "kill", "restart"],
  killed: ["restart"],
  stopped: ["restart"],
  exited: ["restart"],
  unreachable: [],
};
const labels = { kill: "Kill", pause: "Pause", resume: "Resume", restart: "Restart", cut: "Cut off", heal: "Heal" };

const state = {
  /** The zone or process, or empty for none. */
  target: "",
  /** The kind of fault that the form is for. */
  kind: "delay",
  /** @type {Picture | undefined} */
  picture: undefined,
  /** The fault catalog. @type {readonly import("./faults.js").Kind[]} */
  kinds: [],
  /** Why the fault in the form was not injected. */
  refusal: "",
};

/** Opens the dialog for a zone or a process, or for no target if the name is empty. */
export function openTarget(/** @type {string} */ target) {
  Object.assign(state, { target, refusal: "" });
  draw();
  byId("target").showModal();
}

/**
 * Injects the form's fault. If that fails, the dialog returns with the reason and with what the user has typed.
 * @param {object} fault @param {string} title
 */
async function inject(fault, title) {
  const { target } = state;
  const dialog = byId("target");
  dialog.close();
  state.refusal = "";
  draw();
  const reply = await act("faults", fault, title);
  const hasUserLeft = dialog.open || state.target !== target || dialog.closest("[hidden]") !== null;
  if (reply !== undefined || hasUserLeft) return;
  state.refusal = byId("message").textContent;
  showMessage("");
  dialog.showModal();
  draw();
}

/** @param {Picture} picture @param {typeof state.kinds} kinds */
export function updateTarget(picture, kinds) {
  Object.assign(state, { picture, kinds });
  if (byId("target").open) draw();
}

/** Returns the actions that apply to at least one of the processes. @param {readonly Process[]} members */
export function possibleActions(members) {
  const controllable = members.filter((one) => one.controllable);
  const network = controllable.length === 0 ? [] : [members.some((one) => one.isCut) ? "heal" : "cut"];
  return new Set([...controllable.flatMap((one) => actionsFor[one.state]), ...network]);
}

/** Builds the button of an action. @param {string} action @param {string} target @param {Set<string>} possible */
export function actionButton(action, target, possible) {
  const name = `${labels[action]} ${target}`;
  return element(
    "button",
    {
      type: "button",
      class: action,
      disabled: !possible.has(action),
      "aria-label": name,
      onclick: () => {
        byId("target").close();
        void (action === "restart" ? restartWhenSafe(target, name) : act(action, { target }, name));
      },
    },
    labels[action],
  );
}

function draw() {
  const { picture, target } = state;
  const region = picture.regions.find(({ name }) => name === target);
  const local = picture.regions.find(({ name }) => target.startsWith(`${name}/`))?.picture ?? picture;
  const zone = local.zones.find(({ name }) => name === target);
  const process = [...local.zones.flatMap(({ members }) => members), ...local.processes].find(
    ({ name }) => name === target,
  );
  const members = region?.members ?? zone?.members ?? (process === undefined ? [] : [process]);
  const shown = region?.state ?? (zone === undefined ? process && processState(process) : zoneState(zone));
  const hasRegions = region !== undefined || (target === "" && picture.regions.length > 0);
  const kinds = state.kinds
    .filter(({ category }) => hasRegions || category !== "Replication")
    .filter(
      ({ eligible }) =>
        members.length === 0 || eligible === "any" || members.some(({ kind }) => eligible.some((one) => one === kind)),
    );
  const chosen = kinds.some(({ name }) => name === state.kind) ? state.kind : kinds[0]?.name;
  // The console serves this page, so it could not be restarted from here. An incident has its own actions.
  const isFixed = process?.kind === "console" || picture.isMystery || isGuest();
  const close = () => byId("target").close();
  const choose = (/** @type {string} */ kind) => {
    Object.assign(state, { kind, refusal: "" });
    draw();
  };
  patch(
    byId("target"),
    element(
      "div",
      { key: target, class: "dialog-body" },
      element(
        "div",
        { class: "card-head" },
        element("h2", { id: "target-title" }, target === "" ? "Inject a fault" : target),
        shown === undefined ? null : stateLabel(shown),
        element("button", { type: "button", class: "close", onclick: close }, "Close"),
      ),
      process === undefined ? null : facts(process, picture.at),
      process?.problem ? element("p", { key: "problem", class: "problem" }, process.problem) : null,
      members.length === 0 || isFixed ? null : buttons(target, possibleActions(members)),
      isFixed ? null : faultForm(picture, { kinds, chosen, target, choose, inject }),
      state.refusal ? element("p", { key: "refusal", class: "problem", role: "alert" }, state.refusal) : null,
    ),
  );
}

/** @param {any} one a ProcessView, NodeView or RouterView @param {number} at */
function facts(one, at) {
  const all = [
    ["for", one.since === null ? null : ageText(at - one.since)],
    ["pid", one.pid],
  ];
  if (one.replicas !== undefined && one.state === "running") {
    all.push(["replicas", one.replicas], ["leads", one.leading], ["log", bytesText(one.logBytes)]);
  }
  if (one.kind === "request-router") all.push(["map", one.revision]);
  if (one.cutOffFrom.length > 0) all.push(["cut off from", one.cutOffFrom.join(", ")]);
  return element(
    "dl",
    {},
    ...all
      .filter(([, value]) => value !== null)
      .map(([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, String(value)))),
  );
}

/** @param {string} target @param {Set<string>} possible */
function buttons(target, possible) {
  const [pause, cut] = [possible.has("resume") ? "resume" : "pause", possible.has("heal") ? "heal" : "cut"];
  return element(
    "div",
    { key: "buttons", class: "buttons" },
    ...["kill", pause, "restart", cut].map((action) => actionButton(action, target, possible)),
  );
}
