// The metrics of the whole cluster: this router's from memory, merged with those that all routers have stored in the
// table $metrics. Each router stores every completed minute. A router that shuts down also stores the unfinished
// minute. A crash loses it, so a router marks each minute at its first traffic, and a mark without data is a gap.
//
// Until the table exists, the minutes go to the archive (archived-minutes.ts). The table is created by the first query,
// or when the archive has no room for more, or at once if there is no archive. Gauges alone cause none of this, so an
// idle cluster writes nothing.
import { StoreProblem } from "@azimuth/archive/object-store.ts";
import { logJobFailure } from "@azimuth/consumers/job-failure.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { textOf } from "@azimuth/consumers/state-table.ts";
import type { MetricsTable } from "./metrics-table.ts";
import type { Minute, MinuteSeries } from "../metrics/minute-series.ts";
import { addSamples, type Sample } from "../metrics/samples.ts";
import { isState, seriesNamed } from "../metrics/series.ts";
import type { ArchivedMinutes, PackedMinute } from "./archived-minutes.ts";
import type { Minutes } from "./points.ts";
import { charactersMax, processNameOf, putMinute, readMinutes } from "./stored-minutes.ts";

export interface StoredSeriesDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly series: MinuteSeries;
  readonly table: Pick<MetricsTable, "table" | "make" | "put" | "read">;
  readonly router: string;
  /** Whether minutes are stored before the first query. The simulator, whose runs end, does without. */
  readonly keepsMetrics?: boolean | undefined;
  readonly archived?: ArchivedMinutes | undefined;
}

/** How long a shutdown waits for the last minute to be stored, which needs a quorum. */
const lastStoreMsMax = 1000;
const markRetryMs = 2000;
const noSamples = "{}";

/** A sample as it is stored. `spread` is its histogram. */
type Packed = readonly [sum: number, count: number, minimum: number, maximum: number, spread?: readonly number[]];

export class StoredSeries {
  readonly #deps: StoredSeriesDeps;
  readonly #process: string;
  #storedUntil = 0;
  #isStoring = false;
  #markedMinute: number | undefined;
  #markTimer: Timer | undefined;

  constructor(deps: StoredSeriesDeps) {
    this.#deps = deps;
    this.#process = processNameOf(deps);
    deps.series.onClose((closed) => {
      // After a clock that was ahead is corrected, the minutes are earlier than those stored last.
      this.#storedUntil = Math.min(this.#storedUntil, closed - 1);
      void this.store();
    });
    deps.series.onOpen((name) => {
      const { series, table, keepsMetrics } = deps;
      if (this.#markedMinute === series.present || isState(seriesNamed(name).metric)) return;
      if (table.table === undefined && keepsMetrics !== true) return;
      this.#markedMinute = series.present;
      this.#markAfter(0, series.present);
    });
  }

  /** Marks the current minute outside the request that has opened it, and retries while the minute lasts. */
  #markAfter(delayMs: number, minute: number): void {
    const { clock, series } = this.#deps;
    this.#markTimer = clock.after(delayMs, async () => {
      if (minute !== series.present || (await this.#mark(minute))) return;
      if (this.#markTimer !== undefined) this.#markAfter(markRetryMs, minute);
    });
  }

  /** Returns whether the mark is stored. It does not create the table. */
  async #mark(minute: number): Promise<boolean> {
    const { table, archived } = this.#deps;
    const mark = { minute, process: this.#process, parts: [] };
    try {
      if (table.table === undefined) return (await archived?.add([mark])) === true;
      await this.#write(mark);
      return true;
    } catch (error) {
      this.#logFailure(error);
      return false;
    }
  }

  /** Stores the completed minutes not yet stored. A failure is retried a minute later. */
  async store(): Promise<void> {
    if (this.#isStoring || !this.#hasWork(this.#deps.series.present - 1)) return;
    this.#isStoring = true;
    await this.#storeUntil(this.#deps.series.present - 1);
    await this.#moveArchived();
    this.#isStoring = false;
  }

  /** Stores the unfinished minute too, for a router that is about to exit. */
  storeAll(): Promise<void> | undefined {
    const { clock, series } = this.#deps;
    this.#markTimer?.cancel();
    this.#markTimer = undefined;
    if (!this.#hasWork(series.present)) return undefined;
    return new Promise((resolve) => {
      const timer = clock.after(lastStoreMsMax, resolve);
      void this.#storeUntil(series.present).then(() => {
        timer.cancel();
        resolve();
      });
    });
  }

  #hasWork(last: number): boolean {
    const { series, table, keepsMetrics } = this.#deps;
    if (table.table !== undefined) return true;
    return keepsMetrics === true && [...series.minutes(this.#storedUntil + 1, last).values()].some(hasTraffic);
  }

  async #storeUntil(last: number): Promise<void> {
    const { series, table, archived } = this.#deps;
    try {
      const minutes = [...series.minutes(this.#storedUntil + 1, last)]
        .toSorted(([left], [right]) => left - right)
        .map(([minute, samples]) => ({ minute, process: this.#process, parts: partsOf(samples) }));
      if (table.table === undefined) {
        if (await archived?.add(minutes)) return void (this.#storedUntil = last);
        await table.make();
      }
      for (const packed of minutes) {
        await this.#write(packed);
        this.#storedUntil = packed.minute;
      }
    } catch (error) {
      this.#logFailure(error);
    }
  }

  async #moveArchived(): Promise<void> {
    const { table, archived } = this.#deps;
    if (table.table === undefined) return;
    await archived?.moveTo((packed) => this.#write(packed)).catch((error: unknown) => this.#logFailure(error));
  }

  async #write({ minute, process, parts }: PackedMinute): Promise<void> {
    // Earlier versions read a mark as a minute without samples.
    if (parts.length === 0)
      await putMinute(this.#deps.table, { minute, process, item: { samples: { S: noSamples } } }, {});
    for (const [part, text] of parts.entries()) {
      await putMinute(this.#deps.table, { minute, process, item: { samples: { S: text } } }, { part });
    }
  }

  #logFailure(error: unknown): void {
    const warning = "metrics could not be stored";
    if (error instanceof StoreProblem) this.#deps.log.warn(warning, { error: error.message });
    else logJobFailure(this.#deps.log, error, { source: "metrics", warning });
  }

  /** Returns the minutes of all routers. The first call creates the table. */
  async minutes(first: number, last: number): Promise<Minutes> {
    const { series, table } = this.#deps;
    if (table.table === undefined) {
      await table.make();
      void this.store();
    }
    await this.#moveArchived();
    const found = new Map<number, Map<string, Sample>>();
    const own = series.minutes(first, last);
    for (const [minute, samples] of own) found.set(minute, new Map(samples));
    const stored = await readMinutes(table, { prefix: "", first, last, present: series.present });
    const others = stored.filter(({ minute, process }) => process !== this.#process || !own.has(minute));
    const data = others.filter(({ item }) => textOf(item, "samples") !== noSamples);
    for (const { minute, item } of data) add(found, minute, textOf(item, "samples"));
    const complete = new Set(data.map(({ minute, process }) => `${minute}/${process}`));
    const gaps = others
      .filter(({ minute, process }) => !complete.has(`${minute}/${process}`))
      .map(({ minute, process }) => ({ minute, router: process.split("/")[0]! }));
    return Object.assign(found, { gaps });
  }
}

function hasTraffic(samples: Minute): boolean {
  return [...samples.keys()].some((name) => !isState(seriesNamed(name).metric));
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
