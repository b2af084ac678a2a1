// Computes all measures from the record of a run, and says why one has no value.
import { rounded, type ModelRecord } from "../record/model-record.ts";
import type { RecordedRequest } from "../record/recorded-request.ts";
import { evidenceTexts, type Evidence, type RunRecord, type Schedule } from "../record/run-record.ts";
import { capacityMeasureNames, measureNames, measureOf, type MeasureName } from "./all-measures.ts";
import { begunIn, roundedValue } from "./arithmetic.ts";
import { isQueueGrowing } from "./growing-queue.ts";
import { never, type PeriodName } from "./measure.ts";
import { valueText } from "./units.ts";
import { scriptMeasureNames } from "./script-measures.ts";

export interface Measured {
  /** A value is null if the measure does not apply to the run, or is in `never` or `unmeasured`. */
  readonly measures: Readonly<Partial<Record<MeasureName, number | null>>>;
  /** The times whose end had not come when the run ended. */
  readonly never: readonly MeasureName[];
  /** The measures whose true value may be higher. */
  readonly atLeast: readonly MeasureName[];
  /** The evidence that the run lacks, for each measure that it cannot compute. */
  readonly unmeasured: Readonly<Partial<Record<MeasureName, string>>>;
  /** The number of requests behind each share and percentile. */
  readonly samples?: Readonly<Partial<Record<MeasureName, number>>>;
  /** The measures that depend on the length of the run, because requests were still piling up at its end. */
  readonly growing?: readonly MeasureName[];
  readonly groups?: readonly Group[];
}

/** The actions of a script that have one label, or whose clients are in one zone. */
export interface Group {
  readonly by: "label" | "zone";
  readonly name: string;
  readonly measured: Measured;
}

/** The measures of a run that ended early. */
export const nothingMeasured: Measured = fromValues(measureNames.map((name) => [name, null]));

export function measureRecord(record: RunRecord, round = roundedValue): Measured {
  const { times, steps, rate, requests = [], values, by = "label" } = record;
  const names = [...measureNames, ...scriptMeasureNames(values)];
  const whole = measureEach(names, record, round);
  if (requests.every((request) => request[by] === undefined)) return whole;
  const ofGroups = [
    ...measureNames.filter((name) => measureOf(name).needs.join() === "requests"),
    ...scriptMeasureNames(values?.filter((value) => value[by] !== undefined)),
  ];
  // The values of `check` have no label either, but they belong to no client.
  const ofClients = values?.filter(({ zone }) => zone !== undefined);
  const groups = [...Map.groupBy(requests, (request) => request[by])].map(([name, own]) => {
    const part = { times, steps, rate, requests: own, values: ofClients?.filter((value) => value[by] === name) };
    return { by, name: name ?? "no label", measured: measureEach(ofGroups, part, round) };
  });
  return { ...whole, groups };
}

function measureEach(names: readonly MeasureName[], record: RunRecord, round: typeof roundedValue): Measured {
  const requestsByPeriod = divideRequests(record);
  const unmeasured: Partial<Record<MeasureName, string>> = {};
  const atLeast: MeasureName[] = [];
  const samples: Partial<Record<MeasureName, number>> = {};
  const growing: MeasureName[] = [];
  const isGrowing = isQueueGrowing(record.requests ?? [], record.times);
  const values = names.map((name) => {
    const measure = measureOf(name);
    const missing = measure.needs.findLast((evidence) => record[evidence] === undefined);
    if (missing !== undefined) {
      unmeasured[name] = evidenceTexts[missing];
      return [name, null] as const;
    }
    const own = { ...record, requests: requestsByPeriod[measure.period] } as Schedule & Evidence;
    if (measure.isLowerBound?.(own)) atLeast.push(name);
    const count = measure.samplesOf?.(own) ?? 0;
    if (count > 0) samples[name] = count;
    const value = round(measure.of?.(own) ?? null);
    if (value !== null && isGrowing && dependsOnFinalQueue(name, own)) growing.push(name);
    return [name, value] as const;
  });
  return { ...fromValues(values), atLeast, unmeasured, samples, growing };
}

/** Returns whether it is a latency, availability or recovery of a period whose requests outlasted the load. */
function dependsOnFinalQueue(name: MeasureName, record: Schedule & Evidence): boolean {
  const { percentile, unit, isHigherBetter } = measureOf(name);
  const isAvailability = unit === "percent" && isHigherBetter;
  if (percentile === undefined && !isAvailability && name !== "recoveryMs") return false;
  return record.requests.some(({ ended }) => ended > record.times.loadEnded);
}

export function measureModelRecord(record: ModelRecord): Measured {
  return fromValues(
    capacityMeasureNames.map((name) => {
      const value = measureOf(name).ofModel?.(record) ?? null;
      return [name, value === null ? null : rounded(value)];
    }),
  );
}

export function divideRequests(record: RunRecord): Record<PeriodName, readonly RecordedRequest[]> {
  const { requests = [], times, steps } = record;
  return {
    steady: requests.filter(({ ended }) => ended < times.measuredFrom),
    measured: requests.filter(({ ended }) => ended >= times.measuredFrom),
    faults: begunIn(
      requests,
      steps.filter(({ isFault }) => isFault),
    ),
    run: requests,
    end: [],
  };
}

/** JSON has no infinity, so `never` becomes a list of names. */
function fromValues(values: readonly (readonly [MeasureName, number | null])[]): Measured {
  return {
    measures: Object.fromEntries(values.map(([name, value]) => [name, Number.isFinite(value) ? value : null])),
    never: values.filter(([, value]) => value === never).map(([name]) => name),
    atLeast: [],
    unmeasured: {},
  };
}

/** Returns a run's value, which is `never` for a time that did not end. */
export function valueIn(run: Measured, name: MeasureName): number | null {
  return run.never.includes(name) ? never : (run.measures[name] ?? null);
}

/** Returns a measure's value with its unit, or a clause on why it has none. */
export function measuredText(name: MeasureName, run: Partial<Measured>): string {
  const [value, lacking] = [run.measures?.[name] ?? null, run.unmeasured?.[name]];
  if (lacking !== undefined) return `its measurement needs ${lacking}`;
  if (run.never?.includes(name)) return "it had not ended with the run";
  if (value === null) return "it has no value in this run";
  return `${run.atLeast?.includes(name) ? "at least " : ""}${valueText(measureOf(name).unit, value)}`;
}

/** Returns only the measures of a run, which may have none. */
export function measuredOf(run: Partial<Measured>): Measured {
  const all = { ...nothingMeasured, ...run };
  const { atLeast, unmeasured, samples = {}, growing = [], groups } = all;
  return { measures: all.measures, never: all.never, atLeast, unmeasured, samples, growing, ...(groups && { groups }) };
}
