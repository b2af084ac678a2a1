// Draws the timeline of a drill for its HTML report: the faults as bars, and below them the completed, retried and
// failed calls and their latency. The picture takes its colours from the page.
import type { DrillVerdict } from "../drill-verdict.ts";
import { durationText } from "../file/duration.ts";
import type { TimeBucket } from "../verdict/time-buckets.ts";
import { escaped } from "./escape.ts";

const width = 1_000;
const left = 76;
const right = 16;
const faultHeight = 24;
const callsHeight = 110;
const latencyHeight = 130;
const gap = 34;
const labelWidth = 7;
/** The ticks of the logarithmic latency axis. */
const latencyMarksMs = [1, 10, 100, 1_000, 10_000];
const timeMarksMs = [1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 300_000, 600_000];
const timeMarksMax = 12;
const barLabels = { answered: "completed", retries: "retried", failed: "failed after retries" };

export function timelineSvg(verdict: DrillVerdict): string {
  const { times, timeline, faults } = verdict;
  const duration = Math.max(1, times.ended - times.began);
  const x = (time: number): number =>
    round(left + ((width - left - right) * Math.min(1, Math.max(0, (time - times.began) / duration))));
  const callsTop = 20 + Math.max(1, faults.length) * faultHeight + gap / 2;
  const latencyTop = callsTop + callsHeight + gap;
  const bottom = latencyTop + latencyHeight;
  return [
    `<svg class="timeline" viewBox="0 0 ${width} ${bottom + 40}" role="img" aria-label="${escaped(inWords(verdict))}">`,
    ...faults.map(({ began, ended }) =>
      `<rect class="shade" x="${x(began)}" y="8" width="${span(x(began), x(ended))}" height="${bottom - 8}"/>`),
    text("name", 0, 26, "faults"),
    ...faults.flatMap(({ fault, began, ended }, at) =>
      faultBar(fault, { from: x(began), to: x(ended), y: 10 + at * faultHeight })),
    ...callBars(timeline, x, callsTop),
    ...latencyLines(timeline, x, latencyTop),
    ...timeMarks(duration, (ms) => x(times.began + ms), bottom),
    "</svg>",
  ].join("\n");
}

function inWords({ stats, faults }: DrillVerdict): string {
  return `Timeline: ${faults.map(({ fault }) => fault).join(", ") || "no fault"}; ${stats.calls} calls, ` +
    `${stats.failed} failed, ${stats.retried} retried.`;
}

interface Bar {
  readonly from: number;
  readonly to: number;
  readonly y: number;
}

/** Draws a fault. Its label is inside the bar if it fits, and otherwise beside it. */
function faultBar(fault: string, { from, to, y }: Bar): readonly string[] {
  const needed = fault.length * labelWidth + 12;
  const isInside = to - from > needed;
  const [at, anchor] = isInside ? [from + 6, "start"] : to + needed < width ? [to + 6, "start"] : [from - 6, "end"];
  const kind = isInside ? "inside" : "label";
  return [
    `<rect class="fault" x="${from}" y="${y}" width="${span(from, to)}" height="18" rx="3"/>`,
    `<text class="${kind}" x="${at}" y="${y + 13}" text-anchor="${anchor}">${escaped(fault)}</text>`,
  ];
}

function callBars(timeline: readonly TimeBucket[], x: (time: number) => number, top: number): readonly string[] {
  const most = Math.max(1, ...timeline.map(({ answered, failed, retries }) => answered + failed + retries));
  const height = (count: number): number => round((callsHeight * count) / most);
  const bottom = top + callsHeight;
  return [
    text("name", 0, top + 12, "calls"),
    ...timeline.flatMap((bucket, at) => {
      const from = x(bucket.from);
      const next = timeline[at + 1];
      const wide = Math.max(1, (next === undefined ? width - right : x(next.from)) - from - 0.6);
      let y = bottom;
      return (["answered", "retries", "failed"] as const).filter((kind) => bucket[kind] > 0).map((kind) => {
        y -= height(bucket[kind]);
        const title = `${bucket[kind]} ${barLabels[kind]}`;
        return `<rect class="${kind}" x="${from}" y="${round(y)}" width="${round(wide)}" ` +
          `height="${height(bucket[kind])}"><title>${title}</title></rect>`;
      });
    }),
    line("axis", left, bottom, width - right, bottom),
  ];
}

function latencyLines(timeline: readonly TimeBucket[], x: (time: number) => number, top: number): readonly string[] {
  const all = timeline.flatMap(({ p99Ms }) => p99Ms ?? []);
  const highest = latencyMarksMs.find((mark) => mark >= Math.max(10, ...all)) ?? 100_000;
  const y = (ms: number): number =>
    round(top + latencyHeight * (1 - Math.log10(Math.max(1, ms)) / Math.log10(highest)));
  const path = (member: "medianMs" | "p99Ms"): string => {
    let isDrawing = false;
    return timeline.map((bucket) => {
      const ms = bucket[member];
      const step = ms === null ? "" : `${isDrawing ? "L" : "M"}${x(bucket.from)} ${y(ms)}`;
      isDrawing = ms !== null;
      return step;
    }).join("");
  };
  return [
    // The title is above the topmost tick, because a tick may be anywhere below that.
    text("name", 0, top - 12, "latency"),
    ...latencyMarksMs.filter((mark) => mark <= highest).flatMap((mark) => [
      line("grid", left, y(mark), width - right, y(mark)),
      `<text class="mark" x="${left - 6}" y="${y(mark) + 4}" text-anchor="end">${durationText(mark)}</text>`,
    ]),
    `<path class="p99" d="${path("p99Ms")}"/>`, `<path class="median" d="${path("medianMs")}"/>`,
  ];
}

function timeMarks(duration: number, x: (ms: number) => number, bottom: number): readonly string[] {
  const every = timeMarksMs.find((mark) => duration / mark <= timeMarksMax) ?? 1_800_000;
  return Array.from({ length: Math.floor(duration / every) + 1 }, (_, number) => {
    const at = x(number * every);
    const time = durationText(number * every);
    return `<text class="mark" x="${at}" y="${bottom + 20}" text-anchor="middle">${time}</text>`;
  });
}

function span(from: number, to: number): number {
  return round(Math.max(2, to - from));
}

function text(kind: string, x: number, y: number, words: string): string {
  return `<text class="${kind}" x="${x}" y="${y}">${words}</text>`;
}

function line(kind: string, x1: number, y1: number, x2: number, y2: number): string {
  return `<line class="${kind}" x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}"/>`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
