// The arithmetic of the timeline: its bars, the lanes of its faults, and its zoom. Lengths assume a font size of 16
// pixels, so the timeline scales with the font. Nothing here changes the page.
import type { LiveFault } from "@azimuth/drills/run/service/live-report.ts";
import type { OutsideFault } from "@azimuth/faults/outside-fault.ts";
import type { SeenFault } from "../../src/event-log.ts";
import type { TrafficSecond } from "../../src/traffic-line.ts";

export type Second = Pick<
  TrafficSecond,
  "from" | "answered" | "failed" | "retries" | "medianMs" | "p99Ms" | "longestMs"
>;
export type ShownFault = SeenFault | OutsideFault | LiveFault;
export type Layout = ReturnType<typeof layoutOf>;

export interface Period {
  readonly from: number;
  readonly to: number;
}

export interface History {
  readonly seconds: readonly Second[];
  readonly users?: readonly Second[];
  readonly faults: readonly ShownFault[];
}

export const left = 50;
export const laneHeight = 18;
const lanesMax = 4;
const letterWidth = 7.4;
const barWidthMin = 3;
const barSeconds = [1, 2, 5, 10, 15, 30, 60];

export function layoutOf({ seconds, users = [], faults }: History, { from, to }: Period, width: number) {
  const scale = (width - left) / (to - from);
  const x = (time: number) => Math.round((left + scale * (Math.min(to, Math.max(from, time)) - from)) * 10) / 10;
  const timeAt = (place: number) => Math.min(to, Math.max(from, from + (place - left) / scale));
  const stepMs = 1000 * (barSeconds.find((count) => count * 1000 * scale >= barWidthMin) ?? 60);
  const [shown = [], shownUsers = []] = [seconds, users].map((all) =>
    all.filter((one) => one.from >= from && one.from < to),
  );
  const [bars = [], userBars = []] = [shown, shownUsers].map((all) =>
    [...Map.groupBy(all, (second) => Math.floor(second.from / stepMs) * stepMs)].map(([start, members]) => ({
      from: start,
      to: start + stepMs,
      ...sumOf(members),
    })),
  );
  const within = faults.filter(({ since, ended }) => since < to && (ended ?? to) > from);
  return {
    from,
    to,
    width,
    stepMs,
    x,
    timeAt,
    seconds: shown,
    users: shownUsers,
    bars,
    userBars,
    bands: bandsOf(within, x, width),
  };
}

/** Sums seconds. Percentiles cannot be summed, so the p99 is the worst second's and the p50 the median second's. */
export function sumOf(seconds: readonly Second[]) {
  const sum = (field: "answered" | "failed" | "retries") => seconds.reduce((total, one) => total + one[field], 0);
  const sorted = (field: "medianMs" | "p99Ms" | "longestMs") =>
    seconds.flatMap((one) => one[field] ?? []).toSorted((one, other) => one - other);
  const medians = sorted("medianMs");
  return {
    answered: sum("answered"),
    failed: sum("failed"),
    retries: sum("retries"),
    medianMs: medians[Math.floor(medians.length / 2)] ?? null,
    p99Ms: sorted("p99Ms").at(-1) ?? null,
    longestMs: sorted("longestMs").at(-1) ?? null,
  };
}

/**
 * Gives each fault the first lane with room for its bar and its label, newest first. A fault for which no lane has room
 * gets the lane -1, and is only shaded.
 */
function bandsOf(faults: readonly ShownFault[], x: (time: number) => number, width: number) {
  const lettersMax = Math.floor((width - left) / letterWidth);
  /** The leftmost position that each lane has used. */
  const used = Array.from({ length: lanesMax }, () => Infinity);
  return faults
    .toSorted((one, other) => other.since - one.since)
    .map((fault) => {
      const { sentence, since, ended } = fault;
      const [start, end] = [x(since), Math.max(x(since) + 2, x(ended ?? Infinity))];
      const label = sentence.length > lettersMax ? `${sentence.slice(0, lettersMax - 1)}…` : sentence;
      const labelWidth = label.length * letterWidth;
      // A label begins with its bar, or ends with it if there is no room to the right.
      const isLeftward = start + labelWidth > width;
      const labelStart = isLeftward ? Math.min(start, Math.max(left, end - labelWidth)) : start;
      const right = Math.max(end, labelStart + labelWidth);
      const lane = used.findIndex((edge) => right + 4 <= edge);
      if (lane !== -1) used[lane] = labelStart;
      return { fault, start, end, label, labelStart, right, isLeftward, lane };
    });
}

/** Returns the period of a given length around a time, moved so that it lies within the limits. */
export function periodAround({ middle, spanMs }: { middle: number; spanMs: number }, limits: Period): Period {
  const to = Math.min(limits.to, Math.max(limits.from + spanMs, Math.round((middle + spanMs / 2) / 1000) * 1000));
  return { from: to - spanMs, to };
}
