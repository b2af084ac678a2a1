// Reads `variants` and `repeat` of a drill file. A variant's service, traffic, cluster, load `kv` and steps list only
// what differs from the drill's, a step from that at the same position, and are validated as a whole.
import { templateProblem } from "@azimuth/harness/environment/variable-templates.ts";
import { readCluster } from "@azimuth/runs/cluster/cluster-settings.ts";
import { DrillFileError, Fields, readCommandLine } from "@azimuth/runs/file/yaml-fields.ts";
import { loadNamedIn } from "@azimuth/runs/loads/all-loads.ts";
import { repeatMax } from "@azimuth/runs/sweep/plan-runs.ts";
import { readVariants, searchRepeatMax, writtenText } from "@azimuth/runs/sweep/vary-fields.ts";
import { isMap, YAMLMap, type LineCounter } from "yaml";
import type { Drill, Variant } from "../drill.ts";
import type { Schedule } from "./node-step-fields.ts";

/** The readers of the fields that a variant shares with a drill. */
export interface SharedReaders {
  readLoad(fields: Fields): Drill["load"];
  readService(fields: Fields): Drill["service"];
  readTraffic(fields: Fields): Drill["traffic"];
  readSteps(list: readonly Fields[]): Schedule;
}

export function readVariantFields(
  drill: Fields,
  lines: LineCounter,
  readers: SharedReaders,
): Pick<Drill, "variants" | "repeat"> {
  const isSearch = drill.list("steps").some((step) => isMap(step) && step.get("fault") === "random");
  const repeat = drill.whole("repeat", 1, isSearch ? searchRepeatMax : repeatMax);
  if (drill.node("variants") === undefined) return { repeat };
  return { variants: readVariants(drill, (fields, name) => readVariant(name, fields, drill, lines, readers)), repeat };
}

function readVariant(name: string, fields: Fields, drill: Fields, lines: LineCounter, readers: SharedReaders): Variant {
  const steps = drill.list("steps");
  const changed = (name: string): Fields | undefined =>
    fields.node(name) === undefined
      ? undefined
      : withChanges((drill.node(name) ?? new YAMLMap()) as YAMLMap, fields.node(name), name, lines);
  const [env, ownLoad, run] = [fields.nested("env"), fields.nested("load"), readCommandLine(fields, "run")];
  const [changes, service, traffic] = [fields.list("steps"), changed("service"), changed("traffic")];
  const cluster = changed("cluster");
  const load = changesOptions(drill.nested("load"), ownLoad) ? changed("load") : ownLoad;
  fields.end();
  if (service !== undefined && drill.node("services") !== undefined) {
    throw fields.error("service", 'a variant cannot change "services", but its "env" applies to all of them');
  }
  if (load !== undefined && run !== undefined) throw fields.error("run", 'a variant has "load" or "run", not both');
  if (changes.length > steps.length) {
    throw fields.error("steps", `a variant changes steps by position, but there is no step ${changes.length}`);
  }
  const changedStep = (step: unknown, position: number): Fields =>
    withChanges(step as YAMLMap, changes[position], "a step", lines);
  try {
    return {
      name,
      ...(env && { env: readVariables(env) }),
      ...(load && { load: readers.readLoad(load) }),
      ...(run && { run }),
      ...(service && { service: readers.readService(service) }),
      ...(traffic && { traffic: readers.readTraffic(traffic) }),
      ...(changes.length > 0 && readers.readSteps(steps.map(changedStep))),
      ...(cluster && { cluster: readCluster(cluster) }),
    };
  } catch (error) {
    if (!(error instanceof DrillFileError)) throw error;
    // The drill's own steps are valid, so an error that names the line of one is the variant's.
    const isOwn = error.line >= fields.line && error.line <= lastLineOf(fields, lines);
    throw new DrillFileError(isOwn ? error.line : fields.line, `in the variant ${name}, ${error.message}`);
  }
}

/** Returns whether a variant's load only changes single fields of the drill's. */
function changesOptions(base: Fields | undefined, own: Fields | undefined): boolean {
  const [usual, named] = [base, own].map((fields) => fields && loadNamedIn(fields));
  return usual?.options !== undefined && (named ?? usual) === usual;
}

function lastLineOf(fields: Fields, lines: LineCounter): number {
  return Math.max(...fields.names().map((name) => lines.linePos((fields.node(name)?.range?.[1] ?? 1) - 1).line));
}

function withChanges(base: YAMLMap, change: unknown, what: string, lines: LineCounter): Fields {
  if (change === undefined) return new Fields(base, what, lines);
  const changed = new Fields(change, what, lines);
  const merged = mergedMap(base, (change as YAMLMap).clone() as YAMLMap);
  const [params, ownParams] = [base.get("params"), changed.node("params")];
  if (isMap(params) && isMap(ownParams)) merged.set("params", mergedMap(params, ownParams));
  return new Fields(merged, what, lines, changed.line);
}

function mergedMap(base: YAMLMap, change: YAMLMap): YAMLMap {
  const names = change.items.map(({ key }) => `${key}`);
  const merged = new YAMLMap();
  merged.items = [...change.items, ...base.items.filter(({ key }) => !names.includes(`${key}`))];
  return merged;
}

export function readVariables(fields: Fields): readonly string[] {
  return fields.names().map((name) => {
    const value = writtenText(fields.node(name));
    if (!/^[^\s={}\0]+$/.test(name)) throw fields.error(name, `${JSON.stringify(name)} cannot name a variable`);
    if (value === undefined || value.includes("\0")) {
      throw fields.error(name, `${name} must be a string or a number; quote a value that begins with { or [`);
    }
    const problem = templateProblem(`${name}=${value}`);
    if (problem !== undefined) throw fields.error(name, problem.replace("--env", "env"));
    return `${name}=${value}`;
  });
}
