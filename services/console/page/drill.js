// Starts a drill and shows its progress and verdict. In a manual drill, the user starts a load, injects faults with any
// button on the page, and asks for the verdict.
import { act } from "./actions.js";
import { element } from "./dom.js";
import { durationText } from "./words.js";

/** @typedef {import("../src/drill-manager.ts").DrillView} DrillView */
/** @typedef {{ drills: { name: string, description: string }[], loads: string[] }} Offer */

const outcomes = {
  passed: ["good", "Passed"],
  failed: ["bad", "Failed"],
  none: ["warn", "No verdict"],
};
const startButton = "#drill .start button";
const customers = { shop: "a shop with 20 customers/s", counter: "a counter", bank: "a bank" };

/** @param {ReturnType<typeof import("./picture.js").pictureOf>} picture @param {Offer} offer */
export function drillPart({ drill, faults, at }, offer) {
  if (drill === null) return [startForm(offer)];
  if (drill.outcome === null) return [running(drill, at, faults.length > 0)];
  const [tone, words] = outcomes[drill.outcome];
  return [
    element("div", { key: "verdict", class: `verdict ${tone}`, role: "status" },
      element("h3", {}, `${drill.name}: ${words.toLowerCase()}`),
      element("ul", {}, ...drill.findings.map((finding) =>
        element("li", { class: finding.tone }, finding.sentence))),
      element("p", {}, element("a", { href: "api/drills/report", target: "_blank" }, "Open the full report"))),
    startForm(offer),
  ];
}

/** @param {Offer} offer */
function startForm({ drills, loads }) {
  const options = [
    ...loads.map((name) => element("option", { key: name, value: `load ${name}` }, customers[name] ?? name)),
    element("option", { key: "own", value: "own" }, "my own application"),
  ];
  return element("form", { key: "start", class: "fields start", onsubmit: start },
    element("label", {}, element("span", {}, "Workload for a manual drill"),
      element("select", { name: "what" }, ...options,
        drills.length === 0 ? null : element("optgroup", { label: "Or run a built-in drill" },
          ...drills.map(({ name, description }) =>
            element("option", { key: name, value: `drill ${name}`, title: description }, name))))),
    element("button", { type: "submit", class: "primary" }, "Start"));
}

/** @param {any} event */
function start(event) {
  event.preventDefault();
  const [kind, name] = String(new FormData(event.target).get("what")).split(" ");
  const isReady = kind === "drill";
  const next = `#drill [data-key=${isReady ? "stop" : "check"}]`;
  void act("drills", isReady ? { name } : { load: name ?? null }, "Start", next);
}

/** @param {DrillView} drill @param {number} now @param {boolean} isBroken */
function running(drill, now, isBroken) {
  const { isByHand, phase, load, until, began } = drill;
  const mayBreak = isByHand && (phase === "steady" || phase === "faults");
  const traffic = load === null ? "Your application's requests are being recorded." : `The load "${load}" is running.`;
  const advice = isBroken ? "Watch the effect, then heal the faults to get the verdict."
    : "Now inject a fault: press Kill beside a zone.";
  const sentence = mayBreak ? `${traffic} ${advice}` : drill.sentence;
  const rest = until === null || until < now ? null
    : element("span", { class: "quiet" }, `${durationText(until - now)} left`);
  return element("div", { key: "running", class: "drill" },
    element("p", { role: "status" }, element("strong", {}, `${drill.name}. `), sentence),
    until === null ? null : element("progress", {
      max: String(until - began), value: String(Math.min(until, now) - began), "aria-label": drill.name,
    }),
    rest,
    element("div", { class: "buttons" },
      mayBreak ? element("button", {
        key: "check", type: "button", class: "primary",
        onclick: () => act("drills/check", {}, "Heal and check", startButton),
      }, "Heal and check") : null,
      element("button", {
        key: "stop", type: "button", onclick: () => act("drills/stop", {}, "Stop", startButton),
      }, "Stop")));
}
