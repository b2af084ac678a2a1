// Turns a file with `model: capacity` into an experiment. It reads the files that the experiment names, each once, and
// finds everything that makes it impossible or too large before the first run.
import type { TableClass } from "@azimuth/capacity/cost.ts";
import { sumOf } from "@azimuth/runs/measures/arithmetic.ts";
import type { Bound } from "@azimuth/runs/measures/bounds.ts";
import { valueText } from "@azimuth/runs/measures/units.ts";
import { appliesTo } from "@azimuth/runs/sweep/plan-runs.ts";
import { estimateModel } from "@azimuth/simulation/capacity-model/estimate.ts";
import { directionOf } from "@azimuth/simulation/capacity-model/source.ts";
import type { ModelInput, ModelLimits } from "@azimuth/simulation/capacity-model/types.ts";
import { daysMax, type CapacityFile, type PointSpec } from "../capacity-file/capacity-file.ts";
import { checkCapacityFields } from "../capacity-file/unused-fields.ts";
import { withScalingFiles } from "../capacity-scaling/scaling-files.ts";
import { scalingReadings } from "../capacity-scaling/scaling-readings.ts";
import type { AnyPoint, Experiment } from "../plan/experiment.ts";
import { ExperimentError } from "../plan/experiment-error.ts";
import { checkExperimentSize } from "../plan/limits.ts";
import { earlierTrafficOf } from "./earlier-traffic.ts";
import { favourableReadings } from "./favourable-readings.ts";
import { heavierReadings, type HeavierReadings } from "./heavier-readings.ts";
import type { InputFiles } from "./input-files.ts";
import { attributesOf, itemKeysOf } from "./item-keys.ts";
import { keyLines } from "./key-assumptions.ts";
import { modelTableOf } from "./model-table.ts";
import { planLoad, withShards } from "./model-traffic.ts";
import { checkMetrics, missingInputsOf, type Premise } from "./missing-inputs.ts";
import { alignedRates, readRateFile, type Rate } from "./rate-file.ts";
import { withReading, type Alternative, type Reading, type UnfavourableReading } from "./readings.ts";
import { readSample } from "./sample.ts";
import { tableLines, tableWarnings } from "./table-assumptions.ts";
import { changedDesign, readDesign, type Design } from "./table-design.ts";
import { unfavourableReadings } from "./unfavourable-readings.ts";

export interface CapacityPoint extends AnyPoint {
  readonly input: ModelInput & { readonly limits: ModelLimits };
  readonly tableClass: TableClass;
  readonly regions: number;
  readonly unfavourable: readonly UnfavourableReading[];
  readonly favourable: readonly Alternative[];
  readonly heavier: HeavierReadings;
  /** The reading in which the table already has its load, if that is possible but not assumed. */
  readonly asExisting: Reading | undefined;
  readonly premises: readonly Premise[];
  /** The longest period over which a rate is an average. The model's own step is a second. */
  readonly averagedSeconds: number;
  /** Sentences on what the experiment does not give, and was inferred from the sample or assumed. */
  readonly inferred: readonly string[];
  readonly warnings: readonly string[];
  readonly assertions?: readonly Bound[];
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
    const assertions = file.assertions.filter((bound) => appliesTo(bound, file.variables, point.values));
    points.push({ ...(await planPoint(point, design, once)), assertions });
  }
  checkIndexNames(file, designs);
  checkKeyNames(file, points);
  checkCapacityFields(file, points);
  const { name, description, variables, measures, repeat = 1, seed = 1 } = file;
  const experiment = { name, description, variables, repeat, seed, measures, points };
  const { memoryBytes } = estimateModelCost(experiment);
  if (memoryBytes > workerBytes.max) {
    throw new ExperimentError(
      `the partitions of a run need about ${valueText("bytes", memoryBytes)} of memory, and ` +
        `the limit is ${valueText("bytes", workerBytes.max)}; use less data or load, or larger partitions`,
    );
  }
  checkExperimentSize(experiment, repeat * sumOf(points.map(({ input }) => estimateModel(input).cpuSeconds)));
  checkReportSize(experiment);
  return experiment;
}

export function estimateModelCost({ points, repeat }: Experiment<CapacityPoint>) {
  const estimates = points.map(({ input, unfavourable, heavier, asExisting }) => {
    const { cpuSeconds, memoryBytes } = estimateModel(input);
    const readings = [...unfavourable, ...heavier.alternatives, ...heavier.sizes.slice(0, 1), asExisting];
    return { memoryBytes, cpuSeconds: cpuSeconds * (1 + readings.filter(Boolean).length) };
  });
  return {
    cpuSeconds: repeat * sumOf(estimates.map(({ cpuSeconds }) => cpuSeconds)),
    memoryBytes: workerBytes.idle + Math.max(...estimates.map(({ memoryBytes }) => memoryBytes)),
  };
}

async function designOf({ table: spec }: PointSpec, once: ReadOnce): Promise<Design> {
  const { file, scalingFiles } = spec;
  const design = changedDesign(
    spec,
    file === undefined
      ? undefined
      : await once([file, spec.name, spec.parameters], (files) => readDesign(file, spec, files)),
  );
  if (scalingFiles === undefined) return design;
  if (scalingFiles.length === 0) return { ...design, facts: { ...design.facts, scaling: [], isScalingKnown: true } };
  return once([scalingFiles, design], async (files) => withScalingFiles(design, scalingFiles, files));
}

async function planPoint(point: PointSpec, design: Design, once: ReadOnce): Promise<CapacityPoint> {
  const { table: spec, shards, limits, values } = point;
  const { sample: sampleFile } = spec;
  const sample =
    sampleFile === undefined
      ? undefined
      : await once([sampleFile, design], (files) => readSample(sampleFile, files.rows(sampleFile, design), design));
  const table = modelTableOf(point, design, sample);
  const plan = { point, design, table, ...itemKeysOf(point, design, table, sample) };
  const read: Rate[] = [];
  for (const load of point.loads) {
    const [given, direction] = [load.rate, directionOf(load)];
    const rate = !("file" in given)
      ? { points: given }
      : await once([given.file, given, direction], (files) => readRateFile(files.text(given.file), given, direction));
    read.push(rate);
  }
  const rates = alignedRates(read);
  const loads = point.loads.flatMap((load, at) => planLoad(load, rates[at]!, plan));
  checkMetrics(point.loads, rates);
  const { seconds, lastSecond } = lengthOf(point, rates);
  const periodSeconds = intervalsSeconds.find((length) => seconds / length <= intervalsMax);
  const attributes = withShards(attributesOf(plan.keys), shards);
  const traffic = loads.map((load) => load.traffic);
  const past = earlierTrafficOf(loads, plan);
  const scaling = scalingReadings(loads, plan, seconds);
  const missing = missingInputsOf(loads, rates, plan, seconds);
  const given = { table, attributes, traffic, seconds, periodSeconds, limits };
  const input = withReading(given, { ...past.assumed, capacity: scaling.assumed });
  return {
    values,
    input,
    tableClass: design.tableClass,
    regions: spec.regions ?? design.facts.regions,
    unfavourable: unfavourableReadings(loads, plan),
    favourable: [...favourableReadings(loads, plan), ...scaling.higher],
    heavier: heavierReadings(loads, plan, past, scaling.lower),
    asExisting: past.older,
    premises: missing.premises,
    averagedSeconds: Math.max(1, ...rates.map(({ averagedSeconds = 1 }) => averagedSeconds)),
    inferred: [
      ...keyLines(plan),
      ...tableLines(plan, input),
      ...scaling.inferred,
      ...rates.flatMap(({ inferred }) => inferred ?? []),
      ...missing.inferred,
    ],
    warnings: [
      ...design.warnings,
      ...(sample?.warnings ?? []),
      ...tableWarnings(plan),
      ...(lastSecond > seconds ? ['The "duration" ends before the last point of a rate.'] : []),
    ],
  };
}

/** Returns the length of the run, and the time of the last point or row of a rate. */
function lengthOf(point: PointSpec, rates: readonly Rate[]): { seconds: number; lastSecond: number } {
  const secondsMax = daysMax * 86_400;
  const endOf = ({ points }: Rate): number => Math.ceil(points.at(-1)?.second ?? 0);
  const lastSecond = Math.max(...rates.map((rate) => endOf(rate) - (rate.stepSeconds ?? 0)));
  if (point.seconds !== undefined) return { seconds: point.seconds, lastSecond };
  if (lastSecond > secondsMax) throw new ExperimentError(`a run lasts ${daysMax} days at most; give a "duration"`);
  return { seconds: Math.min(secondsMax, Math.max(...rates.map(endOf))) || secondsDefault, lastSecond };
}

/** An index that is left out, but that no table file or variant has, is probably misspelt. */
function checkIndexNames(file: CapacityFile, designs: readonly Design[]): void {
  const known = new Set(
    designs.flatMap((design) => [...design.indexNamesInFile, ...design.indexes.map(({ name }) => name)]),
  );
  const unknown = file.points.flatMap(({ table }) => [...table.indexes.keys()]).find((name) => !known.has(name));
  if (unknown === undefined) return;
  const names = [...known].join(", ") || "none";
  throw new ExperimentError(`the table has no index ${unknown} to leave out; it has ${names}`);
}

/** A name that is a key in no variant is probably misspelt. */
function checkKeyNames(file: CapacityFile, points: readonly CapacityPoint[]): void {
  const known = new Set(points.flatMap(({ input }) => Object.keys(input.attributes)));
  const unknown = file.points
    .flatMap((point) => [point, ...point.loads])
    .flatMap(({ keys = {} }) => Object.keys(keys))
    .concat(file.points.flatMap(({ shards }) => [...shards.keys()]))
    .find((name) => !known.has(name));
  if (unknown === undefined) return;
  throw new ExperimentError(`${unknown} is in no key of the table or its indexes, which have ${[...known].join(", ")}`);
}

function checkReportSize({ points, repeat }: Experiment<CapacityPoint>): void {
  const intervals =
    repeat *
    sumOf(
      points.map(
        ({
          input: {
            seconds,
            periodSeconds = 60,
            table: { indexes = [] },
          },
        }) => Math.ceil(seconds / periodSeconds) * (1 + indexes.filter(({ kind }) => kind === "global").length),
      ),
    );
  if (intervals <= reportIntervalsMax) return;
  throw new ExperimentError(
    `the reports would have ${intervals} intervals of tables and indexes, and the limit is ` +
      `${reportIntervalsMax}; use fewer runs or indexes`,
  );
}
