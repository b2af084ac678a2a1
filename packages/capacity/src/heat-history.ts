// Records what each partition of the cluster served in the last three hours: in steps of ten seconds, and of a minute
// for older data. Nodes count since their start and report their counts every half second (cluster's node-report.ts).
// Each node that receives the reports keeps a history of all nodes, so losing one node loses nothing.
//
// A partition has one span for each range that it had: a split ends its span and begins those of both halves. So
// traffic before a split belongs to the range of that time, and the spans show when splits happened.
import type { Clock } from "@azimuth/foundation/clock.ts";

/** Units read, units written, requests that exceeded the capacity, and how many of those were throttled. */
export type Served = readonly [readUnits: number, writeUnits: number, tooMany: number, refused: number];

/** A partition's range of tokens (partition key hashes). */
export interface HeatRange {
  readonly partition: number;
  /** The id of a table or a global index. */
  readonly tableId: number;
  readonly firstToken: string;
  readonly lastToken: string;
  /** The version of the range, which each split raises. */
  readonly epoch: number;
}

/** The range that a partition had for a while. Times are in milliseconds since 1970. */
export interface HeatSpan extends Omit<HeatRange, "tableId"> {
  /** When the span began; null if that was before this history began. */
  readonly since: number | null;
  /** When the span ended; null if the partition still has the range. */
  readonly until: number | null;
  readonly cells: readonly HeatCell[];
  /** The partition's part of each partition key that it shares with a neighbour, as key values. */
  readonly keyRange?: string | undefined;
  /** The condition on the sort key with which the range begins, if it begins within a partition key. */
  readonly firstKey?: string | undefined;
}

/** The traffic in one time step: its start, its length and its counts. */
export type HeatCell = readonly [from: number, ms: number, ...served: Served];

export interface ServedReport {
  readonly node: number;
  /** Identifies the node's process; within a session, `sequence` rises. */
  readonly session: string;
  readonly sequence: number;
  /** Each replica's counts since it was opened; absent if it has served nothing. */
  readonly groups: readonly { readonly group: number; readonly served?: Served }[];
}

interface Span {
  readonly range: HeatRange;
  readonly since: number | null;
  until: number | null;
  /** The counts, by step number since 1970. */
  cells: Map<number, Served>;
}

interface Reporter {
  readonly session: string;
  readonly sequence: number;
  readonly heardAt: number;
  readonly servedByGroup: Map<number, Served>;
  /** The groups of the last report, if all their traffic was added. */
  readonly counted: ServedReport["groups"];
}

const stepMs = 10_000;
const stepsPerMinute = 6;
const fineSteps = 15 * stepsPerMinute;
const keptSteps = 180 * stepsPerMinute;
/** The limit on cells, about 15 MB. Above it, the oldest are dropped. */
const cellsMax = 100_000;
/** Traffic during a longer gap between reports cannot be assigned to a step. */
const silenceMsMax = 5_000;
/** A process that has sent at most this many reports has just begun to count. */
const youngSequenceMax = 20;
const nothing: Served = [0, 0, 0, 0];

export class HeatHistory {
  readonly #clock: Pick<Clock, "now" | "wallNow">;
  /** The spans of each partition; the last one is the current range. */
  readonly #spans = new Map<number, Span[]>();
  readonly #reporters = new Map<number, Reporter>();
  #hasStarted = false;
  #minute = 0;

  constructor(clock: Pick<Clock, "now" | "wallNow">) {
    this.#clock = clock;
  }

  /** Called with all ranges of the cluster map whenever it has changed. */
  setRanges(ranges: readonly HeatRange[]): void {
    const now = this.#clock.wallNow();
    for (const { partition, tableId, firstToken, lastToken, epoch } of ranges) {
      const spans = this.#spans.get(partition) ?? [];
      const last = spans.at(-1);
      if (last !== undefined && last.range.epoch >= epoch) continue;
      if (last !== undefined) last.until = now;
      const range = { partition, tableId, firstToken, lastToken, epoch };
      const since = this.#hasStarted ? now : null;
      this.#spans.set(partition, [...spans, { range, since, until: null, cells: new Map() }]);
    }
    // A partition disappears from the map only when its table is deleted.
    if (this.#spans.size > ranges.length) {
      const present = new Set(ranges.map(({ partition }) => partition));
      for (const partition of this.#spans.keys()) if (!present.has(partition)) this.#spans.delete(partition);
    }
    this.#hasStarted = true;
  }

  record({ node, session, sequence, groups }: ServedReport): void {
    const now = this.#clock.now();
    const before = this.#reporters.get(node);
    const isSame = before?.session === session;
    if (isSame && before.sequence >= sequence) return;
    const isKnown = isSame && now - before.heardAt <= silenceMsMax;
    const servedByGroup = isKnown ? before.servedByGroup : new Map<number, Served>();
    const unseen = isKnown || (!isSame && sequence <= youngSequenceMax) ? nothing : undefined;
    let counted = groups;
    // The reports of an idle replica are the same object (cluster's report-changes.ts).
    for (const { group, served } of groups.filter((each, at) => !isKnown || each !== before.counted[at])) {
      if (served === undefined) continue;
      const last = servedByGroup.get(group) ?? unseen;
      const hasChanged = last !== undefined && served.some((count, position) => count !== last[position]);
      // The traffic of a partition that is not in the map yet is added once it is.
      if (!hasChanged || this.#add(group, last, served)) servedByGroup.set(group, served);
      else counted = [];
    }
    // A node may report a deleted partition for a while, so `setRanges` cannot drop its counts.
    if (servedByGroup.size > groups.length + this.#spans.size) {
      const reported = new Set(groups.map(({ group }) => group));
      for (const group of servedByGroup.keys()) {
        if (!reported.has(group) && !this.#spans.has(group)) servedByGroup.delete(group);
      }
    }
    this.#reporters.set(node, { session, sequence, heardAt: now, servedByGroup, counted });
  }

  /** Returns the spans of a table or an index, unordered. */
  of(tableId: number): readonly HeatSpan[] {
    this.#prune();
    const fineFrom = this.#fineFrom();
    return [...this.#spans.values()]
      .flat()
      .filter(({ range }) => range.tableId === tableId)
      .map(({ range: { tableId: _table, ...range }, since, until, cells }) => ({
        ...range,
        since,
        until,
        cells: Array.from(cells, ([step, served]): HeatCell => [
          step * stepMs,
          step < fineFrom ? stepsPerMinute * stepMs : stepMs,
          ...served,
        ]),
      }));
  }

  /** Returns the tables and indexes with traffic: first by requests over capacity, then by units. */
  used(): readonly number[] {
    const sums = new Map<number, Served>();
    for (const {
      range: { tableId },
      cells,
    } of [...this.#spans.values()].flat()) {
      for (const served of cells.values()) sums.set(tableId, sum(sums.get(tableId) ?? nothing, served));
    }
    return [...sums]
      .toSorted(([, one], [, other]) => other[2] - one[2] || other[0] + other[1] - one[0] - one[1])
      .map(([tableId]) => tableId);
  }

  /** Adds new traffic to the current step. Returns false if the partition's range is unknown. */
  #add(partition: number, last: Served, served: Served): boolean {
    const span = this.#spans.get(partition)?.at(-1);
    if (span === undefined) return false;
    this.#prune();
    // A reopened replica counts from zero.
    const wasReopened = served.some((count, position) => count < last[position]!);
    const added = wasReopened
      ? served
      : (served.map((count, position) => count - last[position]!) as unknown as Served);
    const step = Math.floor(this.#clock.wallNow() / stepMs);
    span.cells.set(step, sum(span.cells.get(step) ?? nothing, added));
    return true;
  }

  #fineFrom(): number {
    return this.#minute * stepsPerMinute - fineSteps;
  }

  /** Once a minute, merges old steps into minutes and drops cells that are too old or too many. */
  #prune(): void {
    const minute = Math.floor(this.#clock.wallNow() / (stepsPerMinute * stepMs));
    if (minute === this.#minute) return;
    this.#minute = minute;
    const fineFrom = this.#fineFrom();
    let oldest = minute * stepsPerMinute - keptSteps;
    while (this.#keepFrom(oldest, fineFrom) > cellsMax) oldest += fineSteps;
  }

  /** Merges and drops cells, and returns how many are left. */
  #keepFrom(oldest: number, fineFrom: number): number {
    let count = 0;
    for (const [partition, spans] of this.#spans) {
      for (const span of spans) {
        const kept = new Map<number, Served>();
        for (const [step, served] of span.cells) {
          const at = step < fineFrom ? step - (step % stepsPerMinute) : step;
          if (at >= oldest) kept.set(at, sum(kept.get(at) ?? nothing, served));
        }
        span.cells = kept;
        count += kept.size;
      }
      this.#spans.set(
        partition,
        spans.filter(({ until }) => until === null || until >= oldest * stepMs),
      );
    }
    return count;
  }
}

function sum(one: Served, other: Served): Served {
  return [one[0] + other[0], one[1] + other[1], one[2] + other[2], one[3] + other[3]];
}
