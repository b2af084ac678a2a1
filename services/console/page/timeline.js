// The timeline of the application's traffic: calls per second, their latency, and the faults behind them. Lengths
// assume a font size of 16 pixels, so the timeline scales with the font.
import { element } from "./dom.js";
import { clockText, msText, plural } from "./words.js";

/** @typedef {import("../src/traffic-line.ts").TrafficSecond} Second */
/** @typedef {import("../src/event-log.ts").SeenFault} SeenFault */

const left = 52;
const laneHeight = 20;
const lanesMax = 4;
const callsHeight = 76;
const latencyHeight = 76;
const gap = 22;
const marksMs = [1, 10, 100, 1000, 10000, 100000];

/** Builds the headline figures for the most recent traffic. @param {readonly Second[]} seconds */
export function trafficNumbers(seconds) {
  const last = seconds.slice(-5);
  const sum = (/** @type {"answered" | "failed"} */ field) => last.reduce((total, one) => total + one[field], 0);
  const longest = Math.max(...last.map(({ p99Ms }) => p99Ms ?? 0));
  const minute = seconds.slice(-60);
  const failed = minute.reduce((total, one) => total + one.failed, 0);
  const retries = minute.reduce((total, one) => total + one.retries, 0);
  const calls = (sum("answered") + sum("failed")) / Math.max(1, last.length);
  const number = (/** @type {string} */ value, /** @type {string} */ label, /** @type {string} */ kind) =>
    element("div", { class: kind }, element("dt", {}, label), element("dd", {}, value));
  return [
    number(String(Number(calls.toFixed(calls < 10 ? 1 : 0))), "requests/s", ""),
    number(longest === 0 ? "–" : msText(longest), "p99 latency", ""),
    number(String(failed), "failed, last minute", failed > 0 ? "bad" : ""),
    number(String(retries), "retried, last minute", retries > 0 ? "warn" : ""),
  ];
}

/**
 * @param {readonly Second[]} seconds @param {readonly SeenFault[]} faults @param {number} width
 * @returns {{ height: number, label: string, shapes: any[] }}
 */
export function timeline(seconds, faults, width) {
  const from = seconds[0].from;
  const to = seconds.at(-1).from + 1000;
  const x = (/** @type {number} */ time) =>
    round(left + (width - left) * Math.min(1, Math.max(0, (time - from) / (to - from))));
  const shown = faults.slice(-lanesMax);
  const callsTop = 6 + Math.max(1, shown.length) * laneHeight;
  const latencyTop = callsTop + callsHeight + gap;
  const bottom = latencyTop + latencyHeight;
  const sum = (/** @type {"answered" | "failed" | "retries"} */ field) =>
    seconds.reduce((total, one) => total + one[field], 0);
  return {
    height: bottom + 20,
    label: `The last ${Math.round((to - from) / 60000)} minutes: ${plural(sum("answered"), "call")} succeeded, ` +
      `${sum("failed")} failed, ${sum("retries")} retried; ${plural(faults.length, "fault")}.`,
    shapes: [
      ...shown.flatMap((fault, lane) => faultShapes(fault, { x, lane, bottom, width })),
      ...callShapes(seconds, x, callsTop),
      ...latencyShapes(seconds, { x, top: latencyTop, width }),
      ...timeShapes({ from, to, x, bottom }),
    ],
  };
}

/** @param {SeenFault} fault */
function faultShapes({ sentence, since, ended }, { x, lane, bottom, width }) {
  const [start, end] = [x(since), Math.max(x(since) + 2, x(ended ?? Infinity))];
  const y = 2 + lane * laneHeight;
  const needed = sentence.length * 7 + 10;
  const isRight = start + needed < width;
  const key = `${sentence} ${since}`;
  return [
    element("rect", { key: `${key} shade`, class: "shade", x: start, y, width: end - start, height: bottom - y }),
    element("rect", { key: `${key} bar`, class: "bar", x: start, y, width: end - start, height: 3 }),
    element("text", {
      key: `${key} name`, class: "fault-name", x: isRight ? start + 4 : width - 4, y: y + 15,
      "text-anchor": isRight ? "start" : "end",
    }, sentence),
  ];
}

/** @param {readonly Second[]} seconds @param {(time: number) => number} x @param {number} top */
function callShapes(seconds, x, top) {
  const most = niceAbove(Math.max(1, ...seconds.map(({ answered, failed, retries }) => answered + failed + retries)));
  const bottom = top + callsHeight;
  const paths = { answered: "", retries: "", failed: "" };
  for (const second of seconds) {
    const [start, end] = [x(second.from), x(second.from + 1000)];
    let y = bottom;
    for (const kind of /** @type {const} */ (["answered", "retries", "failed"])) {
      if (second[kind] === 0) continue;
      // A minimum height keeps one failure among thousands visible.
      const height = Math.max(kind === "answered" ? 1 : 4, (callsHeight * second[kind]) / most);
      paths[kind] += `M${start} ${round(y)}V${round(y - height)}H${round(end - 0.5)}V${round(y)}Z`;
      y -= height;
    }
  }
  return [
    element("text", { key: "calls", class: "mark", x: left - 6, y: top + 9, "text-anchor": "end" }, `${most}/s`),
    element("line", { key: "axis", class: "axis", x1: left, y1: bottom, x2: x(Infinity), y2: bottom }),
    ...Object.entries(paths).map(([kind, d]) => element("path", { key: kind, class: kind, d })),
  ];
}

/** @param {readonly Second[]} seconds @param {{ x: (time: number) => number, top: number, width: number }} place */
function latencyShapes(seconds, { x, top, width }) {
  const highest = marksMs.find((mark) => mark >= Math.max(100, ...seconds.map(({ longestMs }) => longestMs ?? 0)))
    ?? marksMs.at(-1);
  const y = (/** @type {number} */ ms) =>
    round(top + latencyHeight * (1 - Math.log10(Math.min(highest, Math.max(1, ms))) / Math.log10(highest)));
  const path = (/** @type {"medianMs" | "p99Ms"} */ field) => {
    let isDrawing = false;
    return seconds.map((second) => {
      const value = second[field];
      // An isolated second is drawn as a short dash.
      const start = `${isDrawing ? "L" : "M"}${x(second.from)}`;
      const step = value === null ? "" : `${start} ${y(value)}H${x(second.from + 1000)}`;
      isDrawing = value !== null;
      return step;
    }).join("");
  };
  return [
    ...marksMs.filter((mark) => mark <= highest).flatMap((mark) => [
      element("line", { key: `line ${mark}`, class: "grid", x1: left, y1: y(mark), x2: width, y2: y(mark) }),
      element("text", { key: `mark ${mark}`, class: "mark", x: left - 6, y: y(mark) + 4, "text-anchor": "end" },
        msText(mark)),
    ]),
    element("path", { key: "p99", class: "p99", d: path("p99Ms") }),
    element("path", { key: "median", class: "median", d: path("medianMs") }),
  ];
}

function timeShapes({ from, to, x, bottom }) {
  const every = x(from + 30000) - x(from) < 70 ? 60000 : 30000;
  const first = Math.ceil(from / every) * every;
  return Array.from({ length: Math.floor((to - first) / every) + 1 }, (_, at) => first + at * every)
    .filter((time) => x(time) > left + 24 && x(time) < x(to) - 24)
    .map((time) => element("text", {
      key: String(time), class: "mark", x: x(time), y: bottom + 15, "text-anchor": "middle",
    }, clockText(time)));
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
function niceAbove(/** @type {number} */ value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map((step) => step * power).find((step) => step >= value);
}

function round(/** @type {number} */ value) {
  return Math.round(value * 10) / 10;
}
