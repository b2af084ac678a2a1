// Creates and deletes global secondary indexes of a live table, and makes the first partitions of tables and indexes.
//
//   create → CREATING (partitions placed; the table UPDATING)
//          --allocated--> CREATING, backfilling (the table ACTIVE) --built--> ACTIVE
//   delete → DELETING (partitions out of the cluster map; the table UPDATING) --gone--> nothing
//
// Base partitions maintain an index from when they know of it, and backfill it once it is in that state. One index of a
// table is made or deleted at a time. Each such change raises the table's `indexVersion` (model/table.ts).
import { assert } from "@azimuth/foundation/assert.ts";
import type { IndexDefinition, IndexKeySchema, KeyAttribute, NewIndex, TableDefinition } from "@azimuth/model/table.ts";
import { firstToken, lastToken, splitTokenRange } from "@azimuth/placement/token.ts";
import { problemOfIndex, stillInUse } from "./busy-table.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { invalidParameterText } from "@azimuth/model/exceptions.ts";
import {
  globalIndexesMax,
  projectedAttributesMax,
  vectorIndexesMax,
  type IndexUpdate,
} from "@azimuth/model/table-commands.ts";
import type { IndexEventCommand } from "@azimuth/cluster/control/commands.ts";
import { putMeta, putPartition, putTable, type ClusterMeta, type ControlEffect } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { indexNotFound } from "./capacity.ts";
import { ignored, refused, type ControlDecision, type DecisionContext } from "./decision.ts";
import { vectorProblem } from "./vectors.ts";
import {
  initialPartitionCount,
  partitionsPerTableMax,
  type CapacitySettings,
} from "@azimuth/capacity/partition-count.ts";
import { createPlacer, type Placer } from "./placer.ts";
import { newReplicaId } from "@azimuth/cluster/map/replica-fate.ts";

const initialConfigEpoch = 0;

const onlineIndexLimit =
  "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously per table";

/** Returns `indexes` in state CREATING, with ids from `firstId` on. */
export function withIds(indexes: readonly NewIndex[], firstId: number): readonly IndexDefinition[] {
  return indexes.map((index, position) => ({
    ...index,
    indexId: firstId + position,
    status: "CREATING",
    backfilling: false,
  }));
}

export interface PartitionHints extends CapacitySettings {
  /** The id of a table or a global index. */
  readonly id: number;
  /** Overrides the rule in partition-count.ts. */
  readonly count?: number | undefined;
}

/** Creates the first partitions of a table or an index, numbered from `firstPartition` on. */
export function newPartitions(placer: Placer, hints: PartitionHints, firstPartition: number): readonly ControlEffect[] {
  const count = hints.count ?? initialPartitionCount(hints);
  assert(count >= 1 && count <= partitionsPerTableMax, `a table cannot start with ${count} partitions`);
  return splitTokenRange(firstToken, lastToken, count).map((range, position) => {
    const nodes = placer.place(hints.id, range.first);
    const voters = nodes.map((node) => newReplicaId(initialConfigEpoch, node.number));
    return putPartition({
      partition: firstPartition + position,
      tableId: hints.id,
      firstToken: range.first,
      lastToken: range.last,
      epoch: 1,
      configEpoch: initialConfigEpoch,
      voters,
      learners: [],
      bootstrap: voters,
      replacing: undefined,
    });
  });
}

/** Takes the partitions of a table or an index out of the cluster map, and remembers them until no node has any. */
export function dropPartitions(
  state: ControlState,
  id: number,
  alsoOf: readonly number[] = [],
): readonly ControlEffect[] {
  const records = [id, ...alsoOf].flatMap((each) => state.partitionsOf(each));
  const partitions = records.map(({ partition }) => partition);
  // A split in progress may have created replicas of a partition that has no record yet.
  const pendingChildren = records.flatMap(({ splitting }) => (splitting === undefined ? [] : [splitting.child]));
  const value = { tableId: id, partitions: [...partitions, ...pendingChildren], voters: records.flatMap(memberships) };
  return [
    { kind: "put", record: "dropping", id: String(id), value },
    ...partitions.map((partition): ControlEffect => ({ kind: "delete", record: "partition", id: String(partition) })),
  ];
}

/** Returns the voters that a partition or its split child may have: as recorded, and after the pending replacement. */
function memberships({ voters, replacing }: PartitionRecord): readonly (readonly number[])[] {
  if (replacing === undefined) return [voters];
  const { remove, add } = replacing;
  return [voters, [...voters.filter((voter) => voter !== remove), ...(add === 0 ? [] : [add])]];
}

export function decideIndexUpdate(
  state: ControlState,
  table: TableDefinition,
  update: Exclude<IndexUpdate, { kind: "change" }>,
  context: DecisionContext,
): ControlDecision {
  const { indexes = [] } = table;
  const isBusy = indexes.some((index) => index.kind === "global" && index.status !== "ACTIVE");
  const name = update.kind === "create" ? update.index.name : update.name;
  const named = indexes.find((index) => index.name === name);
  if (named?.status === "DELETING") {
    return refused("ResourceInUseException", `${stillInUse}${problemOfIndex(table, named)}`);
  }
  switch (update.kind) {
    case "create":
      if (isBusy) return refused("LimitExceededException", onlineIndexLimit);
      return createIndex(state, table, update, context);
    case "delete":
      return deleteIndex(state, table, { name, isVector: update.isVector === true }, isBusy);
  }
}

function createIndex(
  state: ControlState,
  table: TableDefinition,
  { index, attributes }: Extract<IndexUpdate, { kind: "create" }>,
  { options, now, spaceOf }: DecisionContext,
): ControlDecision {
  const { meta } = state;
  assert(meta !== undefined, "indexes are made in a control plane that has been set up");
  const refusal = refusalOfIndex(table, index);
  if (refusal !== undefined) return refusal;
  const indexes = table.indexes ?? [];
  const isVector = index.vector !== undefined;
  const [created] = withIds([isVector ? { ...index, addedAt: now } : index], meta.nextTable);
  assert(created !== undefined, "an index was asked for");
  const known = new Set(table.attributes.map(({ name }) => name));
  const next: TableDefinition = {
    ...table,
    status: "UPDATING",
    attributes: [...table.attributes, ...attributes.filter(({ name }) => !known.has(name))],
    indexes: [...indexes, created],
    indexVersion: (table.indexVersion ?? 0) + 1,
  };
  const { billingMode } = table;
  const partitions = newPartitions(
    createPlacer(state, options, spaceOf),
    { ...created, id: created.indexId, billingMode, count: options.partitionsPerTable },
    meta.nextPartition,
  );
  const counters: ClusterMeta = {
    ...meta,
    nextTable: meta.nextTable + 1,
    nextPartition: meta.nextPartition + partitions.length,
  };
  return { effects: [putMeta(counters), putTable(next), ...partitions], outcome: { table: next } };
}

/** Returns why the table cannot have this index besides its others; undefined if it can. */
export function refusalOfIndex(table: TableDefinition, index: NewIndex): ControlDecision | undefined {
  const indexes = table.indexes ?? [];
  if (indexes.some((each) => each.name === index.name)) {
    return refused("ValidationException", "Attempting to create an index which already exists");
  }
  const isVector = index.vector !== undefined;
  const countMax = isVector ? vectorIndexesMax : globalIndexesMax;
  const alike = indexes.filter((each) => each.kind === "global" && (each.vector !== undefined) === isVector);
  if (alike.length >= countMax) {
    return refused(
      "LimitExceededException",
      `Subscriber limit exceeded: Number of ${isVector ? "vector" : "global"} ` +
        `secondary indexes exceeds per-table limit of ${countMax}`,
    );
  }
  const problem =
    vectorProblem(table, index.vector) ??
    redefinitionOf(table, index) ??
    problemWithProjections([...indexes, index]) ??
    problemWithUnits(table, index);
  return problem === undefined ? undefined : refused("ValidationException", invalidParameterText + problem);
}

/** Returns an error if a key attribute has another type in the table's key or in another index. */
function redefinitionOf(table: TableDefinition, { key }: NewIndex): string | undefined {
  const { partition, sort } = table.key;
  const existing = [
    ...elementsOf({ partition: [partition], sort: sort === undefined ? [] : [sort] }),
    ...(table.indexes ?? []).flatMap((index) => elementsOf(index.key)),
  ];
  for (const element of elementsOf(key)) {
    const other = existing.find(({ name, type }) => name === element.name && type !== element.type);
    if (other === undefined) continue;
    return (
      "Attributes cannot be redefined. " +
      "Please check that your attribute has the same type as previously defined. " +
      `Existing schema: ${schemaText(other)} New schema: ${schemaText(element)}`
    );
  }
  return undefined;
}

interface KeyElement extends KeyAttribute {
  readonly role: "HASH" | "RANGE";
}

function elementsOf({ partition, sort }: IndexKeySchema): readonly KeyElement[] {
  return [
    ...partition.map((attribute) => ({ ...attribute, role: "HASH" as const })),
    ...sort.map((attribute) => ({ ...attribute, role: "RANGE" as const })),
  ];
}

function schemaText({ name, type, role }: KeyElement): string {
  return `Schema:[SchemaElement: key{${name}:${type}:${role}}]`;
}

function problemWithProjections(indexes: readonly Pick<NewIndex, "projection">[]): string | undefined {
  const count = indexes.reduce(
    (sum, { projection }) => sum + (projection.kind === "INCLUDE" ? projection.attributes.length : 0),
    0,
  );
  if (count <= projectedAttributesMax) return undefined;
  return `Number of attributes in all Projections exceeds the limit of ${projectedAttributesMax}`;
}

function problemWithUnits({ billingMode }: TableDefinition, { name, throughput }: NewIndex): string | undefined {
  const hasUnits = throughput.readUnits > 0;
  if (billingMode === "PROVISIONED" && !hasUnits) {
    return `Both ReadCapacityUnits and WriteCapacityUnits must be specified for index: ${name}`;
  }
  if (billingMode === "PAY_PER_REQUEST" && hasUnits) {
    return (
      `Neither ReadCapacityUnits nor WriteCapacityUnits can be specified for index: ${name} ` +
      "when BillingMode is PAY_PER_REQUEST"
    );
  }
  return undefined;
}

function deleteIndex(
  state: ControlState,
  table: TableDefinition,
  { name, isVector }: { name: string; isVector: boolean },
  isBusy: boolean,
): ControlDecision {
  const index = table.indexes?.find((each) => each.name === name && (each.vector !== undefined) === isVector);
  if (index === undefined) return { effects: [], outcome: { refused: indexNotFound(name, table.name) } };
  if (index.kind === "local") {
    return refused("ValidationException", `Cannot delete an index that is not a GlobalSecondaryIndex: ${name}`);
  }
  // An index may be deleted during its backfill, but not while its partitions are being created.
  const isFilling = index.status === "CREATING" && index.backfilling;
  if (index.status === "CREATING" && !isFilling) {
    return refused(
      "ResourceInUseException",
      stillInUse +
        "Index creation is in resource allocation phase. Retry deletion during backfilling phase or when the index " +
        `is active. Table: ${table.name} Index: ${name}`,
    );
  }
  if (isBusy && !isFilling) return refused("LimitExceededException", onlineIndexLimit);
  const deleting = withIndex(table, { ...index, status: "DELETING", backfilling: false });
  const next: TableDefinition = {
    ...deleting,
    status: "UPDATING",
    indexVersion: (table.indexVersion ?? 0) + 1,
    ...(table.insights && { insights: table.insights.filter((each) => each.index !== name) }),
  };
  return { effects: [putTable(next), ...dropPartitions(state, index.indexId)], outcome: { table: next } };
}

export function decideIndexEvent(state: ControlState, { tableId, indexId, event }: IndexEventCommand): ControlDecision {
  const table = state.tables.get(tableId);
  const index = table?.indexes?.find((each) => each.indexId === indexId);
  if (table === undefined || index === undefined || table.status === "CREATING" || table.status === "DELETING") {
    return ignored;
  }
  const isAwaited =
    event === "gone"
      ? index.status === "DELETING"
      : index.status === "CREATING" && index.backfilling === (event === "built");
  if (!isAwaited) return ignored;
  switch (event) {
    case "allocated":
      return changed({ ...withIndex(table, { ...index, backfilling: true }), status: "ACTIVE" });
    case "built":
      return changed(withIndex(table, { ...index, status: "ACTIVE", backfilling: false }));
    case "gone": {
      const rest = (table.indexes ?? []).filter((each) => each !== index);
      const next: TableDefinition = {
        ...table,
        indexes: rest,
        attributes: attributesInUse(table, rest),
        status: table.status === "UPDATING" ? "ACTIVE" : table.status,
      };
      return changed(next, [{ kind: "delete", record: "dropping", id: String(indexId) }]);
    }
  }
}

function changed(table: TableDefinition, effects: readonly ControlEffect[] = []): ControlDecision {
  return { effects: [putTable(table), ...effects], outcome: { table } };
}

function withIndex(table: TableDefinition, index: IndexDefinition): TableDefinition {
  const indexes = (table.indexes ?? []).map((each) => (each.indexId === index.indexId ? index : each));
  return { ...table, indexes };
}

/** Drops the attribute definitions that only a deleted index needed. */
function attributesInUse(table: TableDefinition, indexes: readonly IndexDefinition[]): TableDefinition["attributes"] {
  const { partition, sort } = table.key;
  const used = new Set([
    partition.name,
    sort?.name,
    ...indexes
      .flatMap(({ key, vector }) => [...key.partition, ...key.sort, ...(vector?.schema ?? [])])
      .map(({ name }) => name),
  ]);
  return table.attributes.filter(({ name }) => used.has(name));
}
