// The usage of tables and global indexes through this router, per minute for the last hour: capacity units, throttled
// requests, and requests that enforcement would have throttled, by DynamoDB's throttling reasons.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Direction } from "@azimuth/capacity/partition-meter.ts";
import { addUsage, noUsage, type Usage, type TableOrIndexUsage } from "@azimuth/operator/capacity-report.ts";
import { minuteAt, minuteMs } from "@azimuth/aws-services/metrics/minute-series.ts";
import type { UnitsMeter } from "../metrics/request-meter.ts";

const minutesKept = 60;
/** The number of deleted tables and indexes whose usage is kept, and of new ones after which the others are dropped. */
export const deletedKept = 500;

interface UsageHistory {
  readonly table: string;
  readonly index: string | undefined;
  readonly since: number;
  readonly total: Usage;
  /** The usage by minute number since 1970. */
  readonly minutes: Map<number, Usage>;
}

export class TableUsage {
  readonly #clock: Clock;
  readonly #meter: UnitsMeter | undefined;
  readonly #historyByName = new Map<string, UsageHistory>();
  #addedSinceDrop = 0;

  /** `meter` receives the same events. */
  constructor(clock: Clock, meter?: UnitsMeter) {
    this.#clock = clock;
    this.#meter = meter;
  }

  consumed(table: string, index: string | undefined, direction: Direction, units: number): void {
    this.#meter?.consumed(table, index, direction, units);
    for (const usage of this.#countersOf(table, index)) {
      if (direction === "read") usage.readUnits += units;
      else usage.writeUnits += units;
    }
  }

  /** Counts a request beyond a limit. `kind` is "over" if it was served anyway. */
  exceeded(table: string, index: string | undefined, kind: "throttled" | "over", reason: string): void {
    if (kind === "throttled") this.#meter?.throttled(table, index, reason);
    for (const usage of this.#countersOf(table, index)) usage[kind][reason] = (usage[kind][reason] ?? 0) + 1;
  }

  /** Returns the usage in name order, and drops that of tables for which `exists` is false. */
  all(exists: (table: string) => boolean): readonly TableOrIndexUsage[] {
    for (const [name, { table }] of this.#historyByName) if (!exists(table)) this.#historyByName.delete(name);
    const minute = this.#minute();
    const elapsedShare = this.#clock.wallNow() / minuteMs - minute;
    return [...this.#historyByName]
      .toSorted(([left], [right]) => (left < right ? -1 : 1))
      .map(([, history]) => {
        const { table, index, since, total, minutes } = history;
        dropOldMinutes(minutes, minute);
        const [before, now] = [minutes.get(minute - 1) ?? noUsage(), minutes.get(minute) ?? noUsage()];
        const perSecond = (direction: "readUnits" | "writeUnits"): number =>
          (before[direction] * (1 - elapsedShare) + now[direction]) / 60;
        return {
          table,
          ...(index === undefined ? {} : { index }),
          since,
          sinceStart: total,
          lastHour: [...minutes.values()].reduce(addUsage, noUsage()),
          lastMinute: { readUnits: perSecond("readUnits"), writeUnits: perSecond("writeUnits") },
          busiestMinute: {
            readUnits: Math.max(0, ...Array.from(minutes.values(), ({ readUnits }) => readUnits)) / 60,
            writeUnits: Math.max(0, ...Array.from(minutes.values(), ({ writeUnits }) => writeUnits)) / 60,
          },
        };
      });
  }

  /** Drops the usage of deleted tables and indexes other than the newest, if enough were added since the last time. */
  maybeDropDeleted(exists: (table: string, index: string | undefined) => boolean): void {
    if (this.#addedSinceDrop < deletedKept) return;
    this.#addedSinceDrop = 0;
    const deleted = [...this.#historyByName].filter(([, { table, index }]) => !exists(table, index));
    for (const [name] of deleted.slice(0, -deletedKept)) this.#historyByName.delete(name);
  }

  #minute(): number {
    return minuteAt(this.#clock.wallNow());
  }

  /** Returns the two counters that an event is added to: the total, and that of the current minute. */
  #countersOf(table: string, index: string | undefined): readonly [Usage, Usage] {
    const name = index === undefined ? table : `${table} ${index}`;
    let history = this.#historyByName.get(name);
    if (history === undefined) {
      history = { table, index, since: this.#clock.wallNow(), total: noUsage(), minutes: new Map() };
      this.#historyByName.set(name, history);
      this.#addedSinceDrop++;
    }
    const minute = this.#minute();
    let usage = history.minutes.get(minute);
    if (usage === undefined) {
      dropOldMinutes(history.minutes, minute);
      history.minutes.set(minute, (usage = noUsage()));
    }
    return [history.total, usage];
  }
}

function dropOldMinutes(minutes: Map<number, Usage>, now: number): void {
  for (const minute of minutes.keys()) if (minute <= now - minutesKept) minutes.delete(minute);
}
