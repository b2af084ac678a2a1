// Turns a file with `model: capacity` into an experiment. It reads the files that the experiment names, each once, and
// finds everything that makes it impossible or too large before the first run.
import type { TableClass } from "@azimuth/capacity/cost.ts";
import { estimateModel } from "@azimuth/simulation/capacity-model/estimate.ts";
import type { ModelInput, ModelLimits, ModelTable, Traffic } from "@azimuth/simulation/capacity-model/types.ts";
import { daysMax, type CapacityFile, type PointSpec } from "../capacity-file/capacity-file.ts";
import { capacityMeasureNames, valueText } from "../measures.ts";
import type { AnyPoint, Experiment } from "../plan/experiment.ts";
import { ExperimentError } from "../plan/experiment-error.ts";
import { checkExperimentSize } from "../plan/limits.ts";
import { checkMeasures } from "../plan/plan-experiment.ts";
import { sumOf } from "../run/measure-run.ts";
import { inferKey, type Inference } from "./infer-key.ts";
import type { InputFiles } from "./input-files.ts";
import { sizeLines } from "./input-text.ts";
import { keyLines } from "./key-assumptions.ts";
import { modelTableOf, unitsFromFile } from "./model-table.ts";
import { trafficOf, withShards } from "./model-traffic.ts";
import { readRateFile } from "./rate-file.ts";
import { readSample, type Sample } from "./sample.ts";
import { changedDesign, readDesign, type Design } from "./table-design.ts";

export interface CapacityPoint extends AnyPoint {
  readonly input: ModelInput & { readonly limits: ModelLimits };
  readonly tableClass: TableClass;
  /** Sentences on what the experiment does not give, and was inferred from the sample or assumed. */
  readonly inferred: readonly string[];
  readonly warnings: readonly string[];
}

/** Calls `read` once for each different key, which begins with the name of a file. */
type ReadOnce = <Value>(key: readonly unknown[], read: (files: InputFiles) => Promise<Value>) => Promise<Value>;

/** The lengths of an interval. Each divides an hour, which is the unit of provisioned cost. */
const intervalsSeconds = [10, 60, 300, 600, 1_800, 3_600];
const intervalsMax = 360;
/** The intervals of all tables and global indexes in all runs. Each takes about 300 bytes of the JSON report. */
const reportIntervalsMax = 500_000;
const secondsDefault = 3_600;
const workerBytes = { idle: 300 * 2 ** 20, max: 2 * 2 ** 30 };

/** Throws an ExperimentError. */
export async function planCapacity(file: CapacityFile, files?: InputFiles): Promise<Experiment<CapacityPoint>> {
  const readByKey = new Map<string, Promise<unknown>>();
  const once: ReadOnce = (key, read) => {
    if (files === undefined) throw new ExperimentError(`only the command \`azimuth simulate\` can read ${key[0]}`);
    const text = JSON.stringify(key);
    if (!readByKey.has(text)) readByKey.set(text, read(files));
    return readByKey.get(text) as ReturnType<typeof read>;
  };
  const points: CapacityPoint[] = [];
  const designs: Design[] = [];
  for (const point of file.points) {
    const design = await designOf(point, once);
    designs.push(design);
    points.push(await planPoint(point, design, once));
  }
  checkIndexNames(file, designs);
  checkKeyNames(file, points);
  const { name, description, variables, repeat = 1, seed = 1 } = file;
  const measures = file.measures && checkMeasures(file.measures, capacityMeasureNames);
  const experiment = { name, description, variables, repeat, seed, measures, points };
  const { cpuSeconds, memoryBytes } = estimateModelCost(experiment);
  if (memoryBytes > workerBytes.max) {
    throw new ExperimentError(`the partitions of a run need about ${valueText("bytes", memoryBytes)} of memory, and ` +
      `the limit is ${valueText("bytes", workerBytes.max)}; use less data or load, or larger partitions`);
  }
  checkExperimentSize(experiment, cpuSeconds);
  checkReportSize(experiment);
  return experiment;
}

export function estimateModelCost({ points, repeat }: Experiment<CapacityPoint>) {
  const estimates = points.map(({ input }) => estimateModel(input));
  return {
    cpuSeconds: repeat * sumOf(estimates.map(({ cpuSeconds }) => cpuSeconds)),
    memoryBytes: workerBytes.idle + Math.max(...estimates.map(({ memoryBytes }) => memoryBytes)),
  };
}

async function designOf({ table: spec }: PointSpec, once: ReadOnce): Promise<Design> {
  const { file } = spec;
  return changedDesign(spec, file === undefined ? undefined
    : await once([file, spec.name, spec.parameters], (files) => readDesign(file, spec, files)));
}

async function planPoint(point: PointSpec, design: Design, once: ReadOnce): Promise<CapacityPoint> {
  const { table: spec, shards, limits, values } = point;
  const { sample: sampleFile } = spec;
  const sample = sampleFile === undefined ? undefined
    : await once([sampleFile, design], (files) => readSample(sampleFile, files.rows(sampleFile, design), design));
  const table = modelTableOf(point, design, sample);
  const traffic: Traffic[] = [];
  for (const load of point.loads) {
    const { rate } = load;
    const ramp = !("file" in rate) ? rate
      : await once([rate.file, rate], (files) => readRateFile(files.text(rate.file), rate));
    traffic.push(trafficOf(load, ramp, { design, table, shards }));
  }
  const keys = design.attributes.map(({ name }) => ({ name, ...keyOf(name, point, design, sample) }));
  const attributes = withShards(Object.fromEntries(keys.map(({ name, distribution }) => [name, distribution])), shards);
  const lastSecond = Math.ceil(Math.max(...traffic.map(({ rate }) => rate.at(-1)?.second ?? 0)));
  const { seconds = lastSecond || secondsDefault } = point;
  if (seconds > daysMax * 86_400) throw new ExperimentError(`a run lasts ${daysMax} days at most; give a "duration"`);
  const periodSeconds = intervalsSeconds.find((length) => seconds / length <= intervalsMax);
  return {
    values, tableClass: design.tableClass, input: { table, attributes, traffic, seconds, periodSeconds, limits },
    inferred: [
      ...keyLines(keys, table, traffic),
      ...(sample !== undefined || (spec.itemBytes ?? point.kv?.itemBytes) === undefined ? sizeLines(table) : []),
    ],
    warnings: [
      ...design.warnings, ...sample?.warnings ?? [], ...tableWarnings(point, design, table),
      ...(lastSecond > seconds ? ['The "duration" ends before the last point of a rate.'] : []),
    ],
  };
}

/** The reason is empty if the experiment itself gives the values. */
function keyOf(name: string, { keys, kv, loads }: PointSpec, design: Design, sample: Sample | undefined): Inference {
  const ofKv = name === design.key.partition.name ? kv : undefined;
  const given = new Map(Object.entries(keys)).get(name) ?? (ofKv?.hasKeys ? ofKv.keys : undefined);
  if (given !== undefined) return { distribution: given, reason: "" };
  const isBulkLoad = loads.some((load) => load.operation === "put" && (load.totalBytes ?? load.totalRequests));
  return (sample && inferKey(name, sample, design, isBulkLoad)) ??
    { distribution: ofKv?.keys ?? { kind: "unique" }, reason: 'neither "keys" nor a sample describes it' };
}

function tableWarnings(point: PointSpec, design: Design, { indexes = [] }: ModelTable): readonly string[] {
  const fields = unitsFromFile(point, design).join(", ");
  return [
    ...indexes.filter(({ itemShare }) => itemShare === 0)
      .map(({ name }) => `No item has the keys of the index ${name}, so the result says nothing about its writes.`),
    ...(fields === "" ? [] : [`Auto scaling is not read from a table file; give it in ${fields}.`]),
  ];
}

/** An index that is left out, but that no table file or variant has, is probably misspelt. */
function checkIndexNames(file: CapacityFile, designs: readonly Design[]): void {
  const known = new Set(designs.flatMap((design) =>
    [...design.indexNamesInFile, ...design.indexes.map(({ name }) => name)]));
  const unknown = file.points.flatMap(({ table }) => [...table.indexes.keys()]).find((name) => !known.has(name));
  if (unknown === undefined) return;
  const names = [...known].join(", ") || "none";
  throw new ExperimentError(`the table has no index ${unknown} to leave out; it has ${names}`);
}

/** A name that is a key in no variant is probably misspelt. */
function checkKeyNames(file: CapacityFile, points: readonly CapacityPoint[]): void {
  const known = new Set(points.flatMap(({ input }) => Object.keys(input.attributes)));
  const unknown = file.points.flatMap((point) => [point, ...point.loads]).flatMap(({ keys = {} }) => Object.keys(keys))
    .concat(file.points.flatMap(({ shards }) => [...shards.keys()]))
    .find((name) => !known.has(name));
  if (unknown === undefined) return;
  throw new ExperimentError(`${unknown} is in no key of the table or its indexes, which have ${[...known].join(", ")}`);
}

function checkReportSize({ points, repeat }: Experiment<CapacityPoint>): void {
  const intervals = repeat * sumOf(points.map(({ input: { seconds, periodSeconds = 60, table: { indexes = [] } } }) =>
    Math.ceil(seconds / periodSeconds) * (1 + indexes.filter(({ kind }) => kind === "global").length)));
  if (intervals <= reportIntervalsMax) return;
  throw new ExperimentError(`the reports would have ${intervals} intervals of tables and indexes, and the limit is ` +
    `${reportIntervalsMax}; use fewer runs or indexes`);
}
