// The measures of the values that a script records. `script.NAME` is their mean, and `script.NAME.p99` and the like are
// other statistics of them.
import type { RecordedValue, RunRecord } from "../record/run-record.ts";
import { meanOf, percentOf, sumOf } from "./arithmetic.ts";
import { defineMeasure, type Measure } from "./measure.ts";
import { percentileOf } from "./percentile.ts";

export type ScriptMeasureName = `script.${string}`;

interface Statistic extends Partial<Pick<Measure, "unit" | "percentile">> {
  readonly noun: string;
  of(values: readonly number[]): number | null;
}

const ranked = (noun: string, percentile: number): Statistic => ({
  noun,
  percentile,
  of: (values) => percentileOf(values, percentile) ?? null,
});

const statisticBySuffix: Readonly<Record<string, Statistic>> = {
  "": { noun: "mean", of: meanOf },
  ".percent": { noun: "share", unit: "percent", of: (values) => percentOf(values, (value) => value > 0) },
  ".sum": { noun: "sum", of: sumOf },
  ".count": { noun: "count", of: ({ length }) => length },
  ".p50": ranked("median", 50),
  ".p90": ranked("p90", 90),
  ".p99": ranked("p99", 99),
  ".max": ranked("maximum", 100),
};

export const scriptMeasurePattern = /^script\.([\p{L}\p{N}_-]{1,40})(\.(?:percent|sum|count|p50|p90|p99|max))?$/u;

export function isScriptMeasure(name: string): name is ScriptMeasureName {
  return scriptMeasurePattern.test(name);
}

export function scriptMeasure(measure: ScriptMeasureName): Measure {
  const [, name, suffix = ""] = scriptMeasurePattern.exec(measure) ?? [];
  const { noun, of, unit = "number", percentile } = statisticBySuffix[suffix] as Statistic;
  const own = (values: readonly RecordedValue[], from: number): readonly number[] =>
    values.filter((each) => each.name === name && each.at >= from).map(({ value }) => value);
  return defineMeasure({
    label: `${noun} of ${name}`,
    unit,
    percentile,
    period: "measured",
    needs: ["values"],
    meaning: `the ${noun} of the ${unit === "percent" ? "true " : ""}values that the script recorded as ${name}`,
    of: ({ values, times }) => of(own(values, times.measuredFrom)),
    samplesOf: ({ values, times }) => own(values, times.measuredFrom).length,
    doubtOf: ({ values, times }) =>
      own(values, times.measuredFrom).length === 0
        ? `the script recorded no ${name} after the steady state`
        : undefined,
  });
}

/** Returns a note for each of the asserted measures that leaves out values of the steady state. */
export function steadyValueNotes(
  asserted: readonly string[],
  { values = [], times }: Pick<RunRecord, "values"> & { readonly times: Pick<RunRecord["times"], "measuredFrom"> },
): readonly string[] {
  const early = new Set(values.filter(({ at }) => at < times.measuredFrom).map(({ name }) => name));
  return [...new Set(asserted)]
    .filter((measure) => early.has(scriptMeasurePattern.exec(measure)?.[1] ?? ""))
    .map((measure) => `The assertion on ${measure} leaves out the values that were recorded before the first step.`);
}

/** Returns every statistic of each recorded name. */
export function scriptMeasureNames(values: readonly RecordedValue[] = []): readonly ScriptMeasureName[] {
  return [...new Set(values.map(({ name }) => name))]
    .sort()
    .flatMap((name) => Object.keys(statisticBySuffix).map((suffix) => `script.${name}${suffix}` as const));
}
