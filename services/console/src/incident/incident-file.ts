// Reads the file of a mystery incident: a drill file with the optional field `mystery`.
import { isCatalogFault, withStartTimes, type Drill } from "@azimuth/drills/spec/drill.ts";
import { readDrillRoot } from "@azimuth/drills/spec/file/drill-file.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { quantity } from "@azimuth/runs/file/quantity-fields.ts";
import { DrillFileError, Fields, readBoolean } from "@azimuth/runs/file/yaml-fields.ts";
import { readYamlFile } from "@azimuth/runs/file/yaml-file.ts";
import { refusalOf, refusalWithoutService } from "../control/drill-document.ts";
import { causeOf, diagnosableFaults, type CauseName } from "./causes.ts";
import { writeUnitsMax, type JobLoad } from "./incident-table.ts";

export interface IncidentFile {
  readonly drill: Drill;
  /** The longest random wait between the steady state and the steps. */
  readonly withinMs: number;
  /** Whether the cluster may mask gray failures during the incident. */
  readonly isMasking: boolean;
  /** The author's hints, which come before those of the causes. */
  readonly hints: readonly string[];
  readonly steps: readonly IncidentStep[];
}

export type IncidentStep = { readonly cause: CauseName; readonly atMs: number; readonly forMs: number } & (
  | { readonly kind: "fault"; readonly fault: FaultSpec }
  | { readonly kind: "surge"; readonly load: JobLoad }
);

const withinMsDefault = 20_000;
/** The drill keeps every request in memory, for its checks. */
const surgeMegabytesMax = 150;
/** The console itself sends the load, and this is more than it can send or a cluster can store. */
const loadMegabytesPerSecondMax = 100;
const stepsMax = 4;
const lengthMinutesMax = 45;

/** Returns the incident, or a sentence that says what is wrong with its file. */
export async function readIncidentFile(text: string): Promise<IncidentFile | string> {
  const read = readYamlFile(text, (root, lines): IncidentFile => {
    const fields = new Fields(root, "a drill", lines);
    const mystery = fields.nested("mystery");
    root.delete("mystery");
    return readIncident(readDrillRoot(root, lines), fields, mystery);
  });
  if ("kind" in read) return `Line ${read.line}: ${read.message}.`;
  return (await refusalOf(read.drill)) ?? refusalWithoutService(read.drill) ?? read;
}

function readIncident(drill: Drill, fields: Fields, mystery: Fields | undefined): IncidentFile {
  if (drill.load === undefined || drill.load.script !== undefined) {
    throw fields.error("load", 'an incident needs a built-in "load", such as { kv: 6 }');
  }
  if (drill.load.perSecond * (drill.load.kv?.itemBytes ?? 0) > loadMegabytesPerSecondMax * 2 ** 20) {
    throw fields.error("load", `the load of an incident has at most ${loadMegabytesPerSecondMax} MB of items a second`);
  }
  const steps = withStartTimes(drill.steps).map(({ fault, atMs, endMs, ...conditions }, index): IncidentStep => {
    const line = fields.lineOf(fields.list("steps")[index]);
    if (conditions.needsRegions || conditions.needsInstances || conditions.replaces) {
      throw new DrillFileError(line, 'a step of an incident has no "if" or "replace"');
    }
    const cause = isCatalogFault(fault) ? causeOf(fault) : undefined;
    if (cause === undefined) throw new DrillFileError(line, `the fault of an incident must be ${diagnosableFaults}`);
    return { kind: "fault", fault: fault as FaultSpec, cause, atMs, forMs: endMs - atMs };
  });
  const surge = mystery?.nested("surge");
  if (surge !== undefined) steps.push(readSurge(surge));
  const withinMs = (mystery && quantity("time", "0s", "10min")(mystery, "within")) ?? withinMsDefault;
  const hints = mystery?.read("hints", "a list of sentences", readSentences) ?? [];
  const isMasking = mystery?.read("masking", "true or false", readBoolean) ?? true;
  mystery?.end();
  if (steps.length === 0 || steps.length > stepsMax) {
    throw fields.error("steps", `an incident has 1 to ${stepsMax} steps, including a surge`);
  }
  if (steps.some(({ atMs, forMs }) => drill.steadyMs + withinMs + atMs + forMs > lengthMinutesMax * 60_000)) {
    throw fields.error("steps", `an incident lasts ${lengthMinutesMax} minutes at most`);
  }
  return { drill, withinMs, isMasking, hints, steps };
}

function readSurge(fields: Fields): IncidentStep {
  const perSecond = fields.whole("writes", 1, 100);
  const keys = fields.whole("keys", 1, 10_000);
  const itemBytes = Math.round(quantity("size", "64B", "32KB")(fields, "itemSize") ?? 1_024);
  const atMs = quantity("time", "0s", "60min")(fields, "at") ?? 0;
  const forMs = quantity("time", "1s", "60min")(fields, "for");
  fields.end();
  if (perSecond === undefined || keys === undefined || forMs === undefined) {
    throw new DrillFileError(fields.line, 'a surge needs "writes" per second, "keys" and "for"');
  }
  if (perSecond * itemBytes * (forMs / 1_000) > surgeMegabytesMax * 2 ** 20) {
    throw new DrillFileError(fields.line, `a surge writes ${surgeMegabytesMax} MB at most`);
  }
  const step = { kind: "surge", atMs, forMs, load: { perSecond, keys, itemBytes } } as const;
  const units = perSecond * Math.ceil(itemBytes / 1_024);
  if (units / keys > writeUnitsMax.partition) return { ...step, cause: "hot-key" };
  if (units > writeUnitsMax.table) return { ...step, cause: "overload" };
  throw new DrillFileError(
    fields.line,
    `a surge must exceed ${writeUnitsMax.partition} write units per second for ` +
      `one key, or ${writeUnitsMax.table} in all; this one has ${units} in all`,
  );
}

function readSentences(value: unknown): readonly string[] | undefined {
  return Array.isArray(value) && value.every((each) => typeof each === "string") ? value : undefined;
}
