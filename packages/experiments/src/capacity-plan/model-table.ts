// Builds the model's table. A value in the experiment has precedence over the table file and the sample.
import type { Direction } from "@azimuth/capacity/partition-meter.ts";
import type { NewIndex } from "@azimuth/model/table.ts";
import type { ModelIndex, ModelResource, ModelTable } from "@azimuth/simulation/capacity-model/types.ts";
import type { PointSpec } from "../capacity-file/capacity-file.ts";
import type { Provisioning, ResourceSpec } from "../capacity-file/table-fields.ts";
import { ExperimentError } from "../plan/experiment-error.ts";
import type { Sample, Sizes } from "./sample.ts";
import { keyAttributesOf, type Design } from "./table-design.ts";

const itemBytesDefault = 1_024;
/** The largest entry that is assumed for each projection, without a sample. */
const entryBytesMax = { KEYS_ONLY: 100, INCLUDE: 1_024, ALL: Infinity };

export function modelTableOf(point: PointSpec, design: Design, sample: Sample | undefined): ModelTable {
  const { table: spec, kv } = point;
  const givenBytes = spec.itemBytes ?? kv?.itemBytes;
  const size = sizeOf(givenBytes, sample?.table, itemBytesDefault);
  const indexOf = (index: NewIndex): ModelIndex => {
    const { name, kind, key, projection } = index;
    const [own, sampled] = [spec.indexes.get(name) ?? undefined, sample?.sizesByIndex.get(name)];
    if (kind === "local" && (own?.read ?? own?.write)) {
      throw new ExperimentError(`the local index ${name} uses the table's capacity, and has no units of its own`);
    }
    const entryBytes = own?.itemBytes ?? (projection.kind === "ALL" ? givenBytes : undefined);
    return {
      name, kind, partitionKey: key.partition.map((part) => part.name), sortKey: key.sort.map((part) => part.name),
      ...sizeOf(entryBytes, sampled, Math.min(size.itemBytes, entryBytesMax[projection.kind])),
      itemShare: own?.itemPercent === undefined ? shareOf(index, point, sample) : own.itemPercent / 100,
      ...(kind === "global" && capacityOf(point, design, index, own)),
    };
  };
  const { partition, sort } = design.key;
  return {
    name: design.name, partitionKey: [partition.name], sortKey: sort ? [sort.name] : [], bytes: spec.bytes, ...size,
    billingMode: isProvisioned(point, design) ? "PROVISIONED" : "PAY_PER_REQUEST",
    ...capacityOf(point, design, design, spec), indexes: design.indexes.map(indexOf),
  };
}

function sizeOf(given: number | undefined, sampled: Sizes | undefined, assumed: number) {
  if (given !== undefined || sampled === undefined) return { itemBytes: Math.round(given ?? assumed) };
  return { itemBytes: sampled.itemBytes, itemUnits: sampled.itemUnits };
}

/** An attribute that `keys` describes and the sample lacks is taken to be in every item. */
function shareOf(index: NewIndex, { keys }: PointSpec, sample: Sample | undefined): number {
  if (sample === undefined) return 1;
  const columns = keyAttributesOf(index).flatMap(({ name }) => {
    const column = sample.columnByName.get(name) ?? [];
    return Object.hasOwn(keys, name) && !column.some(Boolean) ? [] : [column];
  });
  const { items } = sample.table;
  return (columns[0]?.filter((_, at) => columns.every((column) => column[at])).length ?? items) / items;
}

function isProvisioned({ table }: PointSpec, { billingMode }: Design): boolean {
  if (table.mode !== undefined) return table.mode === "provisioned";
  return billingMode === "PROVISIONED" || [table, ...table.indexes.values()].some((spec) => spec?.read ?? spec?.write);
}

function capacityOf(
  point: PointSpec, design: Design, defined: Design | NewIndex, spec: ResourceSpec | undefined,
): Partial<ModelResource> {
  const { table, limits } = point;
  const common = {
    warmThroughput: { ...defined.warmThroughput, ...table.warm, ...spec?.warm }, partitions: spec?.partitions,
  };
  if (!isProvisioned(point, design)) {
    const onDemandMaximum = { ...defined.onDemandMaximum, ...spec?.maximum };
    return { ...common, onDemandMaximum, previousPeak: { ...table.peak, ...spec?.peak } };
  }
  const provisioningOf = (direction: Direction): Provisioning => {
    const field = `${direction}Units` as const;
    const inFile = ({ throughput }: Design | NewIndex): Provisioning | undefined =>
      (throughput[field] > 0 ? { units: throughput[field] } : undefined);
    const found = spec?.[direction] ?? inFile(defined) ?? table[direction] ?? inFile(design);
    if (found === undefined && usedDirections(point, design, defined).has(direction)) {
      throw new ExperimentError(`a provisioned table with this load needs table.${field}`);
    }
    if ((found?.scaling?.maxUnits ?? found?.units ?? 0) > limits.tableQuota) {
      throw new ExperimentError(
        `the ${field} of ${defined.name} exceed the quota of ${limits.tableQuota}; raise cluster.tableQuota`);
    }
    return found ?? { units: 1 };
  };
  const [read, write] = [provisioningOf("read"), provisioningOf("write")];
  return {
    ...common, throughput: { readUnits: read.units, writeUnits: write.units },
    autoScaling: { ...(read.scaling && { read: read.scaling }), ...(write.scaling && { write: write.scaling }) },
  };
}

/** Returns the fields of the units that the loads use, and that only the table file gives. */
export function unitsFromFile(point: PointSpec, design: Design): readonly string[] {
  if (!isProvisioned(point, design)) return [];
  const fieldsOf = (defined: Design | NewIndex, spec: ResourceSpec | null | undefined, path: string): string[] =>
    [...usedDirections(point, design, defined)]
      .filter((direction) => spec?.[direction] === undefined && defined.throughput[`${direction}Units`] > 0)
      .map((direction) => `${path}.${direction}Units`);
  const ofIndexes = design.indexes.filter(({ kind }) => kind === "global")
    .flatMap((index) => fieldsOf(index, point.table.indexes.get(index.name), `table.indexes.${index.name}`));
  return [...fieldsOf(design, point.table, "table"), ...ofIndexes];
}

/** Returns the directions in which the loads use the capacity of the table or of a global index. */
function usedDirections({ loads }: PointSpec, design: Design, defined: Design | NewIndex): ReadonlySet<Direction> {
  return new Set(loads.flatMap(({ operation, index }): Direction[] => {
    if (operation === "put" || operation === "update") return ["write"];
    const owner = design.indexes.find(({ name, kind }) => name === index && kind === "global") ?? design;
    return owner === defined ? ["read"] : [];
  }));
}
