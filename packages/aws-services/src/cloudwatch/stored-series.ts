// The metrics of the whole cluster: this router's from memory, merged with those that all routers have stored in the
// table $metrics. Once that table exists, each router stores every completed minute, starting with the last three
// hours. They expire after fifteen days, like CloudWatch's one-minute data. A router that shuts down also stores
// the unfinished minute, which a crash loses.
import { logJobFailure } from "@azimuth/consumers/job-failure.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { textOf } from "@azimuth/consumers/state-table.ts";
import type { MetricsTable } from "./metrics-table.ts";
import { minuteMs, type Minute, type MinuteSeries } from "../metrics/minute-series.ts";
import { addSamples, type Sample } from "../metrics/samples.ts";
import { isState, seriesNamed } from "../metrics/series.ts";

export interface StoredSeriesDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly series: MinuteSeries;
  readonly table: Pick<MetricsTable, "table" | "make" | "put" | "read">;
  readonly router: string;
}

const minutesPerHour = 60;
const retentionSeconds = 15 * 86_400;
/** The maximum characters of samples in one item, which is limited to 400 KB. */
export const charactersMax = 300_000;
const hoursAtOnce = 8;
/** How long a shutdown waits for the last minute to be stored, which needs a quorum. */
const lastStoreMsMax = 1000;

/** A sample as it is stored. `spread` is its histogram. */
type Packed = readonly [sum: number, count: number, minimum: number, maximum: number, spread?: readonly number[]];

export class StoredSeries {
  readonly #deps: StoredSeriesDeps;
  /** Distinguishes this process's minutes from those of earlier processes with the same router name. */
  readonly #process: string;
  #storedUntil = 0;
  #isStoring = false;

  constructor(deps: StoredSeriesDeps) {
    this.#deps = deps;
    this.#process = `${deps.router}/${deps.clock.wallNow().toString(36)}`;
    deps.series.onClose((closed) => {
      // After a clock that was ahead is corrected, the minutes are earlier than those stored last.
      this.#storedUntil = Math.min(this.#storedUntil, closed - 1);
      void this.store();
    });
  }

  /** Stores the completed minutes not yet stored, if the table exists. A failure is retried a minute later. */
  async store(): Promise<void> {
    const { series, table } = this.#deps;
    if (this.#isStoring || table.table === undefined) return;
    this.#isStoring = true;
    await this.#storeUntil(series.present - 1);
    this.#isStoring = false;
  }

  /** Stores the unfinished minute too, for a router that is about to exit. */
  storeAll(): Promise<void> | undefined {
    const { clock, series, table } = this.#deps;
    if (table.table === undefined) return undefined;
    return new Promise((resolve) => {
      const timer = clock.after(lastStoreMsMax, resolve);
      void this.#storeUntil(series.present).then(() => {
        timer.cancel();
        resolve();
      });
    });
  }

  async #storeUntil(last: number): Promise<void> {
    const { series, log } = this.#deps;
    try {
      const minutes = series.minutes(this.#storedUntil + 1, last);
      for (const [minute, samples] of [...minutes].toSorted(([left], [right]) => left - right)) {
        await this.#write(minute, samples);
        this.#storedUntil = minute;
      }
    } catch (error) {
      logJobFailure(log, error, { source: "metrics", warning: "metrics could not be stored" });
    }
  }

  async #write(minute: number, samples: Minute): Promise<void> {
    const { table } = this.#deps;
    const expires = expiryOf(minute);
    for (const [part, text] of partsOf(samples).entries()) {
      await table.put(hourOf(minute), `${minute}/${this.#process}/${part}`, { samples: { S: text }, expires });
    }
  }

  /** Returns the minutes of all routers. The first call creates the table. */
  async minutes(first: number, last: number): Promise<ReadonlyMap<number, Minute>> {
    const { series, table } = this.#deps;
    if (table.table === undefined) {
      await table.make();
      void this.store();
    }
    const found = new Map<number, Map<string, Sample>>();
    const own = series.minutes(first, last);
    for (const [minute, samples] of own) found.set(minute, new Map(samples));
    for (const item of await readHours(table, { prefix: "", first, last, present: series.present })) {
      const [name = "", ...process] = textOf(item, "at").split("/");
      const minute = Number(name);
      const isOwn = process.slice(0, 2).join("/") === this.#process && own.has(minute);
      if (minute >= first && minute <= last && !isOwn) add(found, minute, textOf(item, "samples"));
    }
    return found;
  }
}

interface Hours {
  /** The start of their partition keys. */
  readonly prefix: string;
  readonly first: number;
  readonly last: number;
  readonly present: number;
}

/** Returns the items of the hours that contain the minutes from `first` to `last`. */
export async function readHours(table: StoredSeriesDeps["table"], { prefix, first, last, present }: Hours) {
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
  return pages.flat();
}

export function hourOf(minute: number): string {
  return `hour/${Math.floor(minute / minutesPerHour)}`;
}

export function expiryOf(minute: number): { readonly N: string } {
  return { N: String(Math.floor((minute * minuteMs) / 1000) + retentionSeconds) };
}

function partsOf(samples: Minute): readonly string[] {
  const parts: string[][] = [];
  let free = 0;
  for (const [name, { sum, count, minimum, maximum, spread }] of samples) {
    const plain = [sum, count, minimum, maximum] as const;
    const packed: Packed = spread === undefined ? plain : [...plain, spread];
    const text = `${JSON.stringify(name)}:${JSON.stringify(packed)}`;
    if (text.length > free) {
      parts.push([]);
      free = charactersMax;
    }
    parts.at(-1)!.push(text);
    free -= text.length + 1;
  }
  return parts.map((texts) => `{${texts.join(",")}}`);
}

function add(found: Map<number, Map<string, Sample>>, minute: number, text: string): void {
  let samples = found.get(minute);
  if (samples === undefined) found.set(minute, (samples = new Map()));
  for (const [name, packed] of Object.entries(JSON.parse(text) as Record<string, Packed>)) {
    const [sum, count, minimum, maximum, spread] = packed;
    const sample = { sum, count, minimum, maximum, ...(spread === undefined ? {} : { spread }) };
    const before = samples.get(name);
    if (before === undefined) samples.set(name, sample);
    else if (!isState(seriesNamed(name).metric)) samples.set(name, addSamples([before, sample]));
  }
}
