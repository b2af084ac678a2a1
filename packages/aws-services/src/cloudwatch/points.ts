// Aggregates the per-minute samples of one series into data points of a longer period.
import { minuteAt, minuteMs, type Minute } from "../metrics/minute-series.ts";
import { addSamples, isStatistic, statisticOf, type Sample } from "../metrics/samples.ts";
import { cloudWatchError } from "./errors.ts";

/** The metrics of the whole cluster. */
export interface MetricsSource {
  /** Returns the minutes from `first` to `last` that have data. */
  minutes(first: number, last: number): Promise<Minutes>;
}

export interface Minutes extends ReadonlyMap<number, Minute> {
  /** The minutes in which a router had traffic that they lack. */
  readonly gaps?: readonly { readonly minute: number; readonly router: string }[];
}

/** Values by the start time of their period in milliseconds, ascending. */
export type Points = ReadonlyMap<number, number>;

export interface Span {
  readonly start: number;
  /** The end of the span, exclusive. */
  readonly end: number;
}

export interface Period {
  readonly periodMs: number;
  /** The time to which periods are aligned. */
  readonly origin: number;
}

/** Validates a period and converts it to milliseconds. The minimum is a minute, the resolution of the data. */
export function periodOf(seconds: number): number {
  if ([1, 5, 10, 20, 30].includes(seconds)) return minuteMs;
  if (seconds >= 60 && seconds % 60 === 0 && seconds <= 86_400 * 15) return seconds * 1000;
  throw cloudWatchError(
    "InvalidParameterValue",
    "The parameter Period must be 1, 5, 10, 20, 30 or a multiple of 60 seconds, and at most 15 days.",
  );
}

export function checkedStatistic(name: string): string {
  if (isStatistic(name)) return name;
  throw cloudWatchError(
    "InvalidParameterValue",
    `The statistic ${name} is not one of SampleCount, Average, Sum, Minimum, Maximum and p0 to p100.`,
  );
}

export async function minutesIn(source: MetricsSource, { start, end }: Span): Promise<ReadonlyMap<number, Minute>> {
  if (start >= end) {
    throw cloudWatchError("ValidationError", "The parameter StartTime must be less than the parameter EndTime.");
  }
  return source.minutes(minuteAt(start), minuteAt(end - 1));
}

export function samplesBy(
  minutes: ReadonlyMap<number, Minute>,
  series: string,
  { periodMs, origin }: Period,
): ReadonlyMap<number, Sample> {
  const groups = new Map<number, Sample[]>();
  for (const minute of [...minutes.keys()].toSorted((left, right) => left - right)) {
    const sample = minutes.get(minute)?.get(series);
    if (sample === undefined) continue;
    const time = origin + Math.floor((minute * minuteMs - origin) / periodMs) * periodMs;
    const group = groups.get(time);
    if (group === undefined) groups.set(time, [sample]);
    else group.push(sample);
  }
  return new Map(Array.from(groups, ([time, samples]) => [time, addSamples(samples)]));
}

export function pointsOf(samples: ReadonlyMap<number, Sample>, statistic: string): Points {
  return new Map(
    [...samples].flatMap(([time, sample]) => {
      const value = statisticOf(sample, statistic);
      return value === undefined ? [] : [[time, value] as const];
    }),
  );
}
