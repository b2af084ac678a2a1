// The cards of zones and processes, with the buttons that stop, start and cut them off.
import { act } from "./actions.js";
import { element } from "./dom.js";
import { ageText, bytesText } from "./words.js";

/** @typedef {ReturnType<typeof import("./picture.js").pictureOf>} Picture */

const actionsFor = {
  running: ["kill", "pause", "restart"],
  silent: ["kill", "pause", "restart"],
  paused: ["resume", "kill", "restart"],
  killed: ["restart"],
  stopped: ["restart"],
  exited: ["restart"],
  unreachable: [],
};
const severityOf = { running: "good", paused: "warn", silent: "warn", stopped: "warn" };
const labels = { kill: "Kill", pause: "Pause", restart: "Restart" };

/** @param {Picture} picture */
export function zoneCards({ zones, at }) {
  return zones.map((zone) => zoneCard(zone, at));
}

/** @param {Picture} picture */
export function processCards({ processes, at }) {
  return processes.map((one) => processCard(one, at));
}

/** @param {Picture["zones"][number]} zone @param {number} at */
function zoneCard(zone, at) {
  const severity = { up: "good", degraded: "warn" }[zone.state] ?? "bad";
  const controllable = zone.members.filter((node) => node.controllable);
  const possible = new Set(controllable.flatMap((node) => actionsFor[node.state]));
  // One button for both; a single process is cut off by `npx azimuth cut`.
  const isCut = zone.members.some((node) => node.isCut);
  const offered = { ...labels, ...(isCut ? { heal: "Heal" } : { cut: "Cut off" }) };
  if (controllable.length > 0) possible.add(isCut ? "heal" : "cut");
  // A partition of the real network cannot be healed from here.
  const byWhom = isCut ? "" : " by a real network partition";
  return element("article", { key: zone.name, class: `zone ${zone.state.replace(" ", "-")}`, accent: zone.accent },
    element("div", { class: "zone-head" },
      element("h3", {}, zone.name),
      element("span", { class: `state ${severity}` }, zone.state),
      buttons(zone.name, possible, offered)),
    zone.state !== "cut off" ? null
      : element("p", { class: "problem" }, `Cut off from ${zone.cutOffFrom.join(", ")}${byWhom}`),
    ...zone.members.map((node) => processCard(node, at)));
}

/** @param {any} one a ProcessView, NodeView or RouterView @param {number} at */
function processCard(one, at) {
  const facts = [["for", one.since === null ? null : ageText(at - one.since)], ["pid", one.pid]];
  if (one.replicas !== undefined && one.state === "running") {
    facts.push(["replicas", one.replicas], ["leads", one.leading], ["log", bytesText(one.logBytes)]);
  }
  if (one.kind === "request-router") facts.push(["map", one.revision]);
  const isCutOff = one.state === "running" && one.cutOffFrom.length > 0;
  const isEmptied = one.state === "running" && one.isDraining === true;
  const shown = isCutOff ? "cut off" : isEmptied ? "draining" : one.isStarting ? "starting" : one.state;
  const severity = isCutOff ? "bad" : isEmptied ? "warn" : severityOf[one.state] ?? "bad";
  const possible = new Set(one.controllable ? actionsFor[one.state] : []);
  return element("article", { key: one.name, class: "process" },
    element("div", { class: "process-head" },
      element("strong", {}, one.name),
      element("span", { class: `state ${severity}` }, shown)),
    element("dl", {}, ...facts.filter(([, value]) => value !== null)
      .map(([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, String(value))))),
    one.problem === null || one.isStarting || ["killed", "paused", "stopped"].includes(one.state)
      ? null : element("p", { class: "problem" }, one.problem),
    // The console serves this page, so it could not be restarted from here.
    one.kind === "console" ? null : buttons(one.name, possible, labels));
}

/** @param {string} target @param {Set<string>} possible @param {Record<string, string>} offered */
function buttons(target, possible, offered) {
  // Resume replaces Pause in the same position, so that it keeps the focus.
  const shown = Object.entries(offered).map(([action, label]) =>
    (action === "pause" && possible.has("resume") ? ["resume", "Resume"] : [action, label]));
  return element("div", { class: "buttons" }, ...shown.map(([action, label]) =>
    element("button", {
      type: "button",
      class: action,
      disabled: !possible.has(action),
      "aria-label": `${label} ${target}`,
      onclick: () => act(action, { target }, `${label} ${target}`,
        action === "kill" ? `[aria-label="${CSS.escape(`Restart ${target}`)}"]` : undefined),
    }, label)));
}
