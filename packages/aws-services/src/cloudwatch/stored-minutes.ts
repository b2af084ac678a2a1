// The items of the table $metrics that hold one minute of one router process. Their partition key ends in the hour,
// and their sort key begins with MINUTE/ROUTER/START. They expire after 15 days, like CloudWatch's one-minute data.
import { textOf, type Attributes } from "@azimuth/consumers/state-table.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { minuteMs } from "../metrics/minute-series.ts";
import type { MetricsTable } from "./metrics-table.ts";

/** The maximum characters of data in one item, which is limited to 400 KB. */
export const charactersMax = 300_000;
const minutesPerHour = 60;
const retentionSeconds = 15 * 86_400;
const hoursAtOnce = 8;

export interface StoredMinute {
  readonly minute: number;
  readonly process: string;
  readonly item: Attributes;
}

interface Range {
  /** The start of the partition keys. */
  readonly prefix: string;
  readonly first: number;
  readonly last: number;
  readonly present: number;
}

/** Returns the items of the minutes from `first` to `last`. */
export async function readMinutes(
  table: Pick<MetricsTable, "read">,
  { prefix, first, last, present }: Range,
): Promise<readonly StoredMinute[]> {
  // Nothing older than the retention period exists.
  const from = Math.max(first, present - retentionSeconds / 60);
  const hours: string[] = [];
  for (let minute = from - (from % minutesPerHour); minute <= Math.min(last, present); minute += minutesPerHour) {
    hours.push(`${prefix}${hourOf(minute)}`);
  }
  const pages = [];
  for (let at = 0; at < hours.length; at += hoursAtOnce) {
    pages.push(...(await Promise.all(hours.slice(at, at + hoursAtOnce).map((hour) => table.read(hour)))));
  }
  return pages.flat().flatMap((item) => {
    const [number, router, start] = textOf(item, "at").split("/");
    const minute = Number(number);
    return minute >= first && minute <= last ? [{ minute, process: `${router}/${start}`, item }] : [];
  });
}

/** Writes an item. `part` numbers the items of a minute that needs several. */
export function putMinute(
  table: Pick<MetricsTable, "put">,
  { minute, process, item }: StoredMinute,
  { prefix = "", part }: { readonly prefix?: string; readonly part?: number },
): Promise<void> {
  const at = [minute, process, ...(part === undefined ? [] : [part])].join("/");
  const expires = { N: String(Math.floor((minute * minuteMs) / 1000) + retentionSeconds) };
  return table.put(`${prefix}${hourOf(minute)}`, at, { ...item, expires });
}

/** Returns a name that distinguishes this process from earlier ones with the same router name. */
export function processNameOf({ router, clock }: { readonly router: string; readonly clock: Clock }): string {
  return `${router}/${clock.wallNow().toString(36)}`;
}

function hourOf(minute: number): string {
  return `hour/${Math.floor(minute / minutesPerHour)}`;
}
