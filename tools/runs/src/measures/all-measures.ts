// The table of all measures. Their names are the columns of CSV files, and the values of `measures` and the names of
// assertions in a file.
import { suggestName } from "../file/suggest-name.ts";
import { readText, type Fields } from "../file/yaml-fields.ts";
import { capacityMeasures } from "./capacity-measures.ts";
import { clusterMeasures } from "./cluster-measures.ts";
import { placementMeasures } from "./placement-measures.ts";
import { requestMeasures } from "./request-measures.ts";
import { verdictMeasures } from "./verdict-measures.ts";
import type { Measure } from "./measure.ts";
import { isScriptMeasure, scriptMeasure, type ScriptMeasureName } from "./script-measures.ts";

export const measures = {
  ...requestMeasures,
  ...clusterMeasures,
  ...verdictMeasures,
  ...placementMeasures,
  ...capacityMeasures,
};

export type MeasureName = keyof typeof measures | ScriptMeasureName;

export function measureOf(name: MeasureName): Measure {
  return isScriptMeasure(name) ? scriptMeasure(name) : measures[name];
}

/** `known` are the measures of the file's model. Only a cluster can run a script. */
export function isKnownMeasure(name: string, known: readonly MeasureName[]): name is MeasureName {
  return known.includes(name as MeasureName) || (known === measureNames && isScriptMeasure(name));
}

/** The measures of a real or simulated cluster. */
export const measureNames = (Object.keys(measures) as MeasureName[]).filter((name) => "of" in measureOf(name));
export const capacityMeasureNames = Object.keys(capacityMeasures) as readonly MeasureName[];

/** Reads the field `measures` of a file. `known` are the measures of its model. */
export function readMeasures(fields: Fields, known: readonly MeasureName[]): readonly MeasureName[] | undefined {
  const names = fields.read("measures", "a list of names, such as [p99Ms]", (value) =>
    Array.isArray(value) && value.length > 0 && value.every(readText) ? (value as MeasureName[]) : undefined,
  );
  const unknown = names?.find((name) => !isKnownMeasure(name, known));
  if (unknown === undefined) return names && [...new Set(names)];
  const hint = suggestName(unknown, known) ?? `there are ${known.join(", ")}`;
  throw fields.error("measures", `there is no measure "${unknown}"; ${hint}`);
}
