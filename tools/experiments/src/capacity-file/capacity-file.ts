// Reads a file with `model: capacity` (docs/reference/capacity-model.md). Each combination of `vary` and `variants` is
// written into a copy of the file, which is then read as a whole. The files that it names are not opened here.
import { settingTable } from "@azimuth/runs/cluster/setting-table.ts";
import { suggestName } from "@azimuth/runs/file/suggest-name.ts";
import { quantity } from "@azimuth/runs/file/quantity-fields.ts";
import { capacityMeasureNames, readMeasures, type MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import { readBound, refuseUnusedBounds, type Bound } from "@azimuth/runs/measures/bounds.ts";
import { repeatMax } from "@azimuth/runs/sweep/plan-runs.ts";
import { readVariants, variedCopies, type PathCheck } from "@azimuth/runs/sweep/vary-fields.ts";
import { Fields, readText } from "@azimuth/runs/file/yaml-fields.ts";
import { seedMax } from "@azimuth/faults/catalog.ts";
import { dynamoDbLimits } from "@azimuth/simulation/capacity-model/limits.ts";
import type { Attributes, ModelLimits } from "@azimuth/simulation/capacity-model/types.ts";
import { isMap, isSeq, Pair, YAMLMap, YAMLSeq, type LineCounter } from "yaml";
import { dateMs } from "../capacity-plan/written-times.ts";
import { namesFault, noFaults, refuseFaults } from "./fault-fields.ts";
import { readKeys, readShards } from "./key-fields.ts";
import { readLoads, type Loads } from "./load-fields.ts";
import { readTable, unitsMax, type TableSpec } from "./table-fields.ts";

export interface CapacityFile {
  readonly name: string;
  readonly description: string;
  readonly seed: number | undefined;
  readonly repeat: number | undefined;
  readonly measures: readonly MeasureName[] | undefined;
  readonly assertions: readonly Bound[];
  readonly variables: readonly string[];
  readonly points: readonly PointSpec[];
}

export interface PointSpec extends Loads {
  readonly values: readonly string[];
  readonly table: TableSpec;
  readonly keys: Attributes;
  readonly shards: ReadonlyMap<string, number>;
  readonly limits: ModelLimits;
  readonly seconds: number | undefined;
  /** The time at which the run begins, in milliseconds since 1970. Only scheduled scaling depends on it. */
  readonly startMs: number | undefined;
}

export const daysMax = 7;
/** The fields that can differ between the points. */
const parts = ["table", "keys", "shards", "load", "cluster", "duration", "start"];
/** The paths at which a variant changes single fields. Any other value, such as a ramp, is replaced as a whole. */
const mergedPath = /^(\/(table(\/indexes(\/[^/]+)?)?|keys|shards|cluster|load(\/\d+)?))?$/;
const aliases = new Map([["steady", "duration"]]);

/** Throws a DrillFileError. */
export function readCapacityFile(root: YAMLMap, lines: LineCounter): CapacityFile {
  const fieldsOf = (node: unknown): Fields => new Fields(node, "the capacity model", lines).withAliases(aliases);
  const fields = fieldsOf(root);
  const head = {
    name: fields.require("name", "a string", readText),
    description: fields.read("description", "a string", readText) ?? "",
    seed: fields.whole("seed", 0, seedMax),
    repeat: fields.whole("repeat", 1, repeatMax),
    measures: readMeasures(fields, capacityMeasureNames),
    assertions: fields.list("assertions").map((node) => readAssertion(fields.member(node, "an assertion"))),
  };
  checkNames(fields, ["model", "vary", "variants"]);
  const variants = !root.has("variants")
    ? undefined
    : readVariants(fields, (own, name, node) => {
        checkNames(own, []);
        return { name, node };
      });
  const vary = fields.nested("vary");
  const { varied, copies } =
    vary !== undefined
      ? variedCopies(vary, root, problemOfPath)
      : { varied: variants ? ["variant"] : [], copies: [{ texts: [], copy: root }] };
  const points = copies.flatMap(
    ({ texts, copy }) =>
      variants?.map(({ name, node }) => readPoint(fieldsOf(merged(copy, node, "")), [...texts, name])) ??
      readPoint(fieldsOf(copy), texts),
  );
  refuseUnusedBounds(fields, head.assertions, { variables: varied, points });
  return { ...head, variables: varied, points };
}

function readAssertion(fields: Fields): Bound {
  const bound = readBound(fields, capacityMeasureNames);
  if (bound !== undefined) return bound;
  const [name = ""] = fields.names();
  const hint = suggestName(name, capacityMeasureNames) ?? `expected one of ${capacityMeasureNames.join(", ")}`;
  throw fields.error(name, `unknown assertion "${name}"; ${hint}`);
}

function checkNames(fields: Fields, further: readonly string[]): void {
  refuseFaults(fields);
  for (const name of [...parts, ...further]) fields.node(name);
  fields.end();
}

const problemOfPath: PathCheck = (path, root) => {
  if (namesFault(String(path[0]))) return noFaults;
  if (!parts.includes(String(path[0]))) return "name a field such as table.warmWrites, shards.status or load.put";
  for (let depth = 1; depth < path.length; depth++) {
    const [parent, name] = [root.getIn(path.slice(0, depth), true), path.slice(0, depth).join(".")];
    if (isSeq(parent) && (!parent.has(path[depth]) || depth === path.length - 1)) {
      return `${name} is a list; give a position from 0 and a field, such as load.0.put`;
    }
    if (parent !== undefined && !isMap(parent) && !isSeq(parent)) return `${name} has no fields`;
  }
  return undefined;
};

function merged(base: unknown, change: unknown, path: string): unknown {
  if (change === undefined) return base;
  if (!mergedPath.test(path)) return change;
  if (base !== undefined && (isSeq(base) || isSeq(change))) {
    const [old = [], own = []] = [base, change].map((node) => (isSeq(node) ? node.items : [node]));
    const length = Math.max(old.length, own.length);
    const items = Array.from({ length }, (_, at) => merged(old[at], own[at], `${path}/${at}`));
    return Object.assign(new YAMLSeq(), { items });
  }
  if (!isMap(base) || !isMap(change)) return change;
  const own = change.items.map(({ key, value }) => new Pair(key, merged(base.get(key, true), value, `${path}/${key}`)));
  const items = [...own, ...base.items.filter(({ key }) => !change.has(key))];
  return Object.assign(new YAMLMap(), { items, range: change.range });
}

function readPoint(fields: Fields, values: readonly string[]): PointSpec {
  const part = (name: string): Fields => fields.nested(name) ?? fields.member(new YAMLMap(), name);
  const ms = quantity("time", "1s", `${daysMax}d`)(fields, "duration");
  return {
    values,
    table: readTable(part("table")),
    keys: readKeys(part("keys")),
    shards: readShards(part("shards")),
    ...readLoads(fields),
    limits: readLimits(part("cluster")),
    seconds: ms && Math.round(ms / 1_000),
    startMs: fields.read("start", "a date and a time, such as 2026-11-03T07:00:00Z", (value) =>
      typeof value === "string" && /^\d{4}-/.test(value) ? dateMs(value) : undefined,
    ),
  };
}

function readLimits(fields: Fields): ModelLimits {
  refuseFaults(fields);
  const usual = dynamoDbLimits;
  const shared = (name: "partitionReads" | "partitionWrites" | "splitSize" | "splitAfter") =>
    settingTable[name].read(fields, name);
  const inUnits = (ms: number | undefined, unitMs: number) => ms && Math.round(ms / unitMs);
  const limits = {
    ...usual,
    ceiling: {
      readUnits: shared("partitionReads") ?? usual.ceiling.readUnits,
      writeUnits: shared("partitionWrites") ?? usual.ceiling.writeUnits,
    },
    partitionBytes: shared("splitSize") ?? usual.partitionBytes,
    heatSeconds: inUnits(shared("splitAfter"), 1_000) ?? usual.heatSeconds,
    tableQuota: fields.whole("tableQuota", 1, unitsMax) ?? usual.tableQuota,
    burstSeconds: inUnits(quantity("time", "1s", "1h")(fields, "burst"), 1_000) ?? usual.burstSeconds,
    indexBufferSeconds: inUnits(quantity("time", "1s", "1h")(fields, "indexBuffer"), 1_000) ?? usual.indexBufferSeconds,
    peakFactor: fields.whole("peakFactor", 1, 10) ?? usual.peakFactor,
    peakMinutes: inUnits(quantity("time", "1min", "2h")(fields, "peakAfter"), 60_000) ?? usual.peakMinutes,
    scalingDelayMinutes:
      inUnits(quantity("time", "0s", "1h")(fields, "scalingDelay"), 60_000) ?? usual.scalingDelayMinutes,
    maximumBurstSeconds:
      inUnits(quantity("time", "1s", "1h")(fields, "maximumBurst"), 1_000) ?? usual.maximumBurstSeconds,
  };
  fields.end();
  return limits;
}
