// The simulated runs of the verdict matrix, and the means to plant damage in their records. Each run has a load on six
// keys in three partitions, a steady state of 3 s, and steps in the next 3 s.
import { needsRouterLog } from "@azimuth/drills/judge/judge-record.ts";
import { judgeRun } from "@azimuth/experiments/run/judge-run.ts";
import { performRun } from "@azimuth/experiments/run/perform-run.ts";
import type { RunResult, SimulatedRun } from "@azimuth/experiments/run/run-result.ts";
import type { PeriodName } from "@azimuth/runs/measures/measure.ts";
import type { RecordedAttempt, RecordedRequest } from "@azimuth/runs/record/recorded-request.ts";
import { plan } from "../../tools/experiments/test/simulate.ts";
import type { Cell, Expected, Judged, Offered } from "./matrix.ts";

export interface Base {
  readonly text: string;
  readonly record: SimulatedRun;
}

async function simulated(cluster: string, load: string, rest: string): Promise<Base> {
  const text =
    `cluster: { partitions: 3, ${cluster} }\nload: { kv: 36, keys: 6, itemSize: 64B, ${load} }\n` +
    `steady: 3s\n${rest}\n`;
  return { text, record: await performRun(plan(`${text}assertions: [{ findings: 0 }]`).points[0]!, 1) };
}

export const faulty = await simulated(
  "",
  "",
  `recovery: 4s
steps:
  - { at: 0s, fault: responses, effect: InternalServerError, percent: 10, for: 3s }
  - { at: 0s, fault: kill, target: 1 random node, for: 500ms }`,
);
export const silent = await simulated(
  "",
  "timeout: 200ms",
  "recovery: 4s\nsteps: [{ fault: endpoint, effect: silent, percent: 10, for: 3s }]",
);
export const healing = await simulated(
  "nodesPerZone: 2, tableSize: 30MB, failureTimeout: 3s, snapshotRate: 5MB/s",
  "",
  "recovery: 9s\nsteps: [{ node: lose, target: leader of Items }]",
);

export type Damage = (record: SimulatedRun, cell: Cell) => SimulatedRun;

export interface Row extends Pick<Offered, "cells" | "expected"> {
  readonly base?: Base;
  /** Changes the record of every cell, and of the undamaged run. */
  readonly prepare?: (record: SimulatedRun) => SimulatedRun;
  readonly damage: Damage;
  readonly secondBug: Damage;
}

/** `assertion` is a member of a file's `assertions`. */
export function rowOf(assertion: string, row: Row): Offered {
  const { base = faulty, prepare = (record) => record, damage, secondBug, cells, expected } = row;
  const point = plan(`${base.text}assertions: [{ ${assertion} }]`).points[0]!;
  // A run reads the routers' logs only for an assertion that needs them.
  const { routerLog } = base.record;
  const own = point.assertions.some(needsRouterLog) ? routerLog : { ...routerLog, requests: [], gaps: [] };
  const whole = prepare({ ...base.record, routerLog: own });
  return {
    cells,
    expected,
    async run(cell) {
      const first = cell === undefined ? whole : damage(whole, cell);
      return judgedOf(judgeRun(point, cell?.company === "second bug" ? secondBug(first, cell) : first));
    },
  };
}

export function judgedOf({ outcome, assertions: [own] }: Pick<RunResult, "outcome" | "assertions">): Judged {
  return { outcome, result: own?.result, detail: own?.actual };
}

/** Returns the period of a cell. What begins "before" also ends before the steps. */
export function periodOf({ times: { began, measuredFrom, loadEnded } }: SimulatedRun, { time }: Pick<Cell, "time">) {
  const [from, until] = {
    before: [began, measuredFrom - 700],
    during: [measuredFrom, measuredFrom + 3_000],
    after: [measuredFrom + 3_000, loadEnded],
    always: [began, loadEnded],
  }[time] as [number, number];
  return { from, until, has: (at: number) => from <= at && at < until };
}

/** The key `drill-kv-3` shares its partition with two others. */
export function hasKey(record: SimulatedRun, { extent }: Pick<Cell, "extent">, key: string): boolean {
  const partitionOf = (text: string) => record.routerLog.partitionOf({ table: "Items", key: text });
  if (extent === "key") return key === "drill-kv-3";
  return extent === "all" || partitionOf(key) === partitionOf("drill-kv-3");
}

export function isSelected(record: SimulatedRun, cell: Omit<Cell, "company">, request: RecordedRequest): boolean {
  return periodOf(record, cell).has(request.began) && request.items.some(({ key }) => hasKey(record, cell, key));
}

type Change = (request: RecordedRequest) => RecordedRequest | readonly RecordedRequest[];

/** Changes the requests of the cell, or those that `selects` chooses. */
export function changing(change: Change, selects = isSelected): Damage {
  return (record, cell) => ({
    ...record,
    requests: record.requests
      .flatMap((request) => (selects(record, cell, request) ? change(request) : request))
      .sort((one, other) => one.ended - other.ended),
  });
}

/** Gives a request these attempts, each with its duration. */
export function attempting(...list: readonly (readonly [RecordedAttempt["outcome"], number])[]): Change {
  return (request) => {
    let ended = request.began;
    const attempts = list.map(([outcome, ms]) => ({ outcome, began: ended, ended: (ended += ms) }));
    return { ...request, attempts, ended, hasSucceeded: list.at(-1)?.[0] === "completed" };
  };
}

export const fails = attempting(["error", 1]);
export const isSlow = attempting(["completed", 600]);

export function inSteadyState(record: SimulatedRun, _cell: unknown, request: RecordedRequest): boolean {
  return isSelected(record, { extent: "all", time: "before" }, request);
}

/** Fails about every tenth request, as random errors do. */
export const randomErrors = changing(fails, (_record, _cell, { began }) => Math.floor(began * 1_000) % 10 === 0);

/** The seconds of each time that each period of the manual covers. */
const secondsByPeriod = {
  steady: { before: 2.3, during: 0, after: 0, always: 3 },
  measured: { before: 0, during: 3, after: 4, always: 7 },
  faults: { before: 0, during: 3, after: 0, always: 3 },
  run: { before: 2.3, during: 3, after: 4, always: 10 },
} satisfies Partial<Record<PeriodName, Record<Cell["time"], number>>>;

export type Covered = keyof typeof secondsByPeriod;

/** Expects a failure if the damaged share of a period's requests is clearly above the tolerated one. */
export function failsIn(period: Covered, toleratedPercent = 0): (cell: Cell) => Expected {
  const seconds = secondsByPeriod[period];
  return ({ extent, time, company }) => {
    const percent = ({ key: 100 / 6, partition: 50, all: 100 }[extent] * seconds[time]) / seconds.always;
    if (percent === 0) return company === "alone" ? "passed" : "any";
    return percent > 1.5 * toleratedPercent ? "failed" : "any";
  };
}

/** For a second bug that hides the damage, so that the run may be unable to judge it. */
export function hidden(expected: (cell: Cell) => Expected): (cell: Cell) => Expected {
  return (cell) => (cell.company === "second bug" && expected(cell) === "failed" ? "not passed" : expected(cell));
}
