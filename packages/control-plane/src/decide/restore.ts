// Decides on a restore: makes a new table like the source, which then loads its items from the source's archive in the
// object store (packages/partition, archiving/restorer.ts). A restore to a point in time takes the table's current
// settings; a restore from a backup takes those of that time. As on DynamoDB, the new table has no tags, stream, time
// to live, auto scaling, table class, deletion protection or point-in-time recovery of its own.
import { pointAt, pointFrom, timeOfDayAt } from "@azimuth/model/archives/archive-time.ts";
import { disputeAt } from "@azimuth/model/archives/clock-disputes.ts";
import { invalidParameterText } from "@azimuth/model/exceptions.ts";
import {
  earliestOf,
  indexShape,
  type FindRestoreSourceCommand,
  type RestoreOverrides,
  type RestoreSource,
  type RestoreTableCommand,
} from "@azimuth/model/backup.ts";
import { onDemandOnly, type NewTable } from "@azimuth/model/table-commands.ts";
import { isBeingRestored, type IndexDefinition, type NewIndex, type TableDefinition } from "@azimuth/model/table.ts";
import { putMeta, putTable } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { latestTimeOf } from "./archives/latest-time.ts";
import { backupArnOf, ignored, refused, timeText, type ControlDecision, type DecisionContext } from "./decision.ts";
import { partitionsPerTableMax } from "@azimuth/capacity/partition-count.ts";
import { backupNotFound, findBackup, noArchive, recoveryDisabled, withArchivedThrough } from "./recovery.ts";
import { decideCreateTable, decideDeleteTable, newUuid } from "./table.ts";

const failedRestoresMax = 20;

export function decideRestoreTable(
  state: ControlState,
  command: RestoreTableCommand,
  context: DecisionContext,
): ControlDecision {
  const { source, target, overrides } = command;
  if (!context.options.hasArchive) return noArchive;
  const found = remoteSource(command, context) ?? localSource(state, source, context);
  if ("effects" in found) return found;
  const keyRefusal = command.refusalByKey?.[found.table.encryptionKey ?? ""];
  if (keyRefusal !== undefined) return refused(keyRefusal.type, keyRefusal.message);
  const existing = state.tableByName(target);
  if (existing !== undefined) return nameTaken(existing, context);
  const definition = definitionOf(found, target, overrides);
  if (typeof definition === "string") return refused("ValidationException", `${invalidParameterText}${definition}`);
  const capacityProblem = indexCapacityProblem(definition, overrides);
  if (capacityProblem !== undefined) return refused("ValidationException", capacityProblem);
  const partitions = found.partitions > 1 ? { partitions: Math.min(found.partitions, partitionsPerTableMax) } : {};
  const created = decideCreateTable(state, { operation: "CreateTable", definition, ...partitions }, context);
  if (created.effects.length === 0 || found.restored.isReady || found.restored.remote !== undefined) return created;
  const archived = putTable(withArchivedThrough(found.table, found.restored.time));
  return { ...created, effects: [...created.effects, archived] };
}

export function decideFindRestoreSource(
  state: ControlState,
  { source }: FindRestoreSourceCommand,
  context: DecisionContext,
): ControlDecision {
  const found = localSource(state, source, context);
  if ("effects" in found) return found;
  const { table, restored } = found;
  const effects = restored.isReady ? [] : [putTable(withArchivedThrough(table, restored.time))];
  return { effects, outcome: { restoreSource: found } };
}

function localSource(
  state: ControlState,
  source: RestoreTableCommand["source"],
  context: DecisionContext,
): RestoreSource | ControlDecision {
  return "backup" in source ? backupSource(state, source) : pointInTimeSource(state, source, context);
}

/** The copy of another region's objects gets a new UUID, because the regions may share a bucket. */
function remoteSource(
  { found, sourceRegion: region }: RestoreTableCommand,
  { random }: DecisionContext,
): RestoreSource | undefined {
  if (found === undefined || region === undefined) return undefined;
  const remote = { region, uuid: found.restored.source };
  return { ...found, restored: { ...found.restored, source: newUuid(random), remote, isReady: false } };
}

/** Deletes the table of a restore that cannot proceed, and keeps the reason for DescribeTable. */
export function decideRestoreFailed(
  state: ControlState,
  { tableId, reason }: { readonly tableId: number; readonly reason: string },
  context: DecisionContext,
): ControlDecision {
  const table = state.tables.get(tableId);
  if (table?.status !== "CREATING" || table.restored?.isDone !== false) return ignored;
  const { name } = table;
  const { effects } = decideDeleteTable(state, { operation: "DeleteTable", name }, context);
  const meta = state.meta!;
  const failedRestores = [...(meta.failedRestores ?? []), { name, reason }].slice(-failedRestoresMax);
  return { effects: [putMeta({ ...meta, failedRestores }), ...effects], outcome: {} };
}

function nameTaken(table: TableDefinition, context: DecisionContext): ControlDecision {
  if (!isBeingRestored(table)) return refused("TableAlreadyExistsException", `Table already exists: ${table.name}`);
  const { sourceName, backup } = table.restored!;
  const from = backup === undefined ? "" : ` from backup: ${backupArnOf(sourceName, backup, context)}`;
  return refused("TableInUseException", `Table: ${table.name} is already being restored${from}`);
}

function backupSource(
  state: ControlState,
  { backup: id, of }: { readonly backup: string; readonly of?: string | undefined },
): RestoreSource | ControlDecision {
  const backup = findBackup(state, { id, of });
  if (backup === undefined) return backupNotFound;
  const { table, partitions, time } = backup;
  if (backup.status === "CREATING" || time === undefined) {
    return refused("BackupInUseException", `Backup is being created: ${backup.name}`);
  }
  const restored = {
    source: table.uuid,
    sourceName: table.name,
    time,
    shownTime: backup.createdAt,
    backup: id,
    isReady: true,
    isDone: false,
  };
  return { table, partitions, restored };
}

function pointInTimeSource(
  state: ControlState,
  { table: name, time, timestampMin: marked }: Extract<RestoreTableCommand["source"], { readonly table: string }>,
  context: DecisionContext,
): RestoreSource | ControlDecision {
  const { now } = context;
  const table = state.tableByName(name);
  if (table === undefined || table.status === "CREATING" || table.status === "DELETING") {
    return recoveredSource(state, name, time) ?? refused("TableNotFoundException", `Table not found: ${name}`);
  }
  const predecessor = time !== undefined && time < table.createdAt ? recoveredSource(state, name, time) : undefined;
  if (predecessor !== undefined) return predecessor;
  const { recovery } = table;
  if (recovery === undefined) {
    return recoveryDisabled(name);
  }
  const { latest, timestampMin } = latestTimeOf(table, marked, context);
  const moment = time ?? latest;
  const earliest = earliestOf(recovery, now);
  if (earliest === undefined || moment < earliest || moment > latest) {
    return invalidTime(moment, { earliest: earliest ?? now, latest });
  }
  const dispute = disputeAt(recovery, time);
  if (dispute !== undefined) return refused("InvalidRestoreTimeException", dispute);
  const restored = {
    source: table.uuid,
    sourceName: name,
    ...pointFrom(recovery, moment, timestampMin),
    ...(timestampMin === undefined ? {} : { timestampMin }),
    shownTime: moment,
    isReady: false,
    isDone: false,
  };
  return { table, partitions: state.partitionsOf(table.tableId).length, restored };
}

/** Finds a time in the history of a lost cluster's table. Returns undefined if none with that name was recovered. */
function recoveredSource(
  state: ControlState,
  name: string,
  time: number | undefined,
): RestoreSource | ControlDecision | undefined {
  const histories = [...state.backups.values()]
    .filter(
      ({ table, status, recovered }) => table.name === name && status === "AVAILABLE" && recovered?.from !== undefined,
    )
    .map((backup) => ({
      backup,
      earliest: timeOfDayAt(backup.table.recovery, backup.recovered!.from!),
      latest: backup.createdAt,
    }))
    .sort((left, right) => right.latest - left.latest);
  const [newest] = histories;
  if (newest === undefined) return undefined;
  const moment = time ?? newest.latest;
  const found = histories.find(({ earliest, latest }) => earliest <= moment && moment <= latest);
  if (found === undefined) return invalidTime(moment, newest);
  const { table, partitions } = found.backup;
  const dispute = disputeAt(table.recovery, time);
  if (dispute !== undefined) return refused("InvalidRestoreTimeException", dispute);
  const point = pointAt(table.recovery, moment);
  const restored = {
    source: table.uuid,
    sourceName: name,
    ...point,
    time: Math.min(point.time, found.backup.time!),
    shownTime: moment,
    isReady: true,
    isDone: false,
  };
  return { table, partitions, restored };
}

function invalidTime(moment: number, { earliest, latest }: Record<"earliest" | "latest", number>): ControlDecision {
  // The bounds are the whole seconds that DescribeContinuousBackups shows.
  const first = Math.ceil(earliest / 1000) * 1000;
  return refused(
    "InvalidRestoreTimeException",
    `RestoreDateTime '${timeText(moment)}' must be within ` +
      `EarliestRestorableDateTime '${timeText(first)}' and LatestRestorableDateTime ` +
      `'${timeText(Math.max(first, latest))}'`,
  );
}

/** Checks that each overridden global index has capacity units if the new table has them. */
function indexCapacityProblem({ billingMode }: NewTable, { globalIndexes = [] }: RestoreOverrides): string | undefined {
  if (billingMode !== "PROVISIONED") return undefined;
  const wrong = globalIndexes.find(({ throughput }) => throughput === undefined);
  return wrong && `Invalid Request: Must specify provisioned throughput for index ${wrong.name}`;
}

/** Returns the new table's definition, or an error message. */
function definitionOf(
  { table, restored }: RestoreSource,
  name: string,
  overrides: RestoreOverrides,
): NewTable | string {
  const { billingMode = table.billingMode, encryption } = overrides;
  const indexes = indexesOf(table, overrides);
  if (typeof indexes === "string") return indexes;
  const isProvisioned = billingMode === "PROVISIONED";
  const throughput = isProvisioned ? (overrides.throughput ?? table.throughput) : { readUnits: 0, writeUnits: 0 };
  if (isProvisioned && throughput.readUnits === 0) {
    return "Must override ProvisionedThroughput if BillingMode is overridden to PROVISIONED";
  }
  if (!isProvisioned && overrides.throughput !== undefined) {
    return "Cannot override ProvisionedThroughput unless BillingMode is PROVISIONED";
  }
  if (isProvisioned && overrides.onDemandMaximum !== undefined) {
    return "Cannot override OnDemandThroughput unless BillingModeOverride is PAY_PER_REQUEST";
  }
  const onDemandMaximum = isProvisioned ? undefined : (overrides.onDemandMaximum ?? table.onDemandMaximum);
  const encryptionKey = encryption === undefined ? table.encryptionKey : encryption.key;
  const used = new Set(
    [
      table.key.partition,
      table.key.sort,
      ...indexes.flatMap(({ key, vector }) => [...key.partition, ...key.sort, ...(vector?.schema ?? [])]),
    ].map((attribute) => attribute?.name),
  );
  return {
    name,
    key: table.key,
    billingMode,
    throughput,
    deletionProtection: false,
    tags: {},
    restored,
    attributes: table.attributes.filter((attribute) => used.has(attribute.name)),
    tableClass: "STANDARD",
    ...(onDemandMaximum === undefined ? {} : { onDemandMaximum }),
    ...(encryptionKey === undefined ? {} : { encryptionKey }),
    ...(indexes.length === 0 ? {} : { newIndexes: indexes }),
  };
}

function indexesOf(table: TableDefinition, overrides: RestoreOverrides): readonly NewIndex[] | string {
  const { billingMode = table.billingMode } = overrides;
  const { globalIndexes } = overrides;
  const kept = keptIndexes(table, overrides);
  if (typeof kept === "string") return kept;
  if (billingMode === "PROVISIONED" && kept.some(({ vector }) => vector !== undefined)) {
    return onDemandOnly;
  }
  return kept.map((index): NewIndex => {
    const { name, kind, key, projection, vector, tiesHashed } = index;
    const given = globalIndexes?.find((each) => each.name === name);
    const isProvisioned = billingMode === "PROVISIONED";
    const before = index.throughput.readUnits > 0 ? index.throughput : (overrides.throughput ?? index.throughput);
    const throughput =
      isProvisioned && kind === "global" ? (given?.throughput ?? before) : { readUnits: 0, writeUnits: 0 };
    const onDemandMaximum = isProvisioned ? undefined : (given?.onDemandMaximum ?? index.onDemandMaximum);
    return {
      name,
      kind,
      key,
      projection,
      throughput,
      ...(vector === undefined ? {} : { vector }),
      ...(tiesHashed === undefined ? {} : { tiesHashed }),
      ...(onDemandMaximum === undefined ? {} : { onDemandMaximum }),
    };
  });
}

/** An override selects an index of the source by its keys and its projection, and may give it another name. */
function keptIndexes(table: TableDefinition, overrides: RestoreOverrides): readonly IndexDefinition[] | string {
  const { globalIndexes, localIndexes, vectorIndexes } = overrides;
  const indexes = (table.indexes ?? []).filter(({ status }) => status !== "DELETING");
  const kindOf = ({ kind, vector }: IndexDefinition): "global" | "local" | "vector" =>
    vector === undefined ? kind : "vector";
  const wanted = { global: globalIndexes?.map(({ name }) => name), local: localIndexes, vector: vectorIndexes };
  const shapeByName = new Map(overrides.shapes);
  const nameByIndex = new Map(
    indexes.flatMap((index) => (wanted[kindOf(index)] ? [] : [[index, index.name] as const])),
  );
  for (const [kind, names = []] of Object.entries(wanted)) {
    for (const name of names) {
      if ([...nameByIndex.values()].includes(name)) return `Duplicate index name: ${name}`;
      const shape = kind === "vector" ? undefined : shapeByName.get(name);
      const fitting = indexes.filter(
        (index) =>
          kindOf(index) === kind &&
          !nameByIndex.has(index) &&
          (shape === undefined ? index.name === name : shapeOf(index) === shape),
      );
      const found = fitting.find((index) => index.name === name) ?? fitting[0];
      if (found === undefined) {
        return (
          `Index ${name} does not match a secondary index that existed in the source table and cannot be created ` +
          "during the restore operation"
        );
      }
      nameByIndex.set(found, name);
    }
  }
  return indexes.flatMap((index) => (nameByIndex.has(index) ? [{ ...index, name: nameByIndex.get(index)! }] : []));
}

function shapeOf({ key, projection }: IndexDefinition): string {
  const [partition, sort] = [key.partition.map(({ name }) => name), key.sort.map(({ name }) => name)];
  return indexShape([partition, sort], projection.kind, projection.kind === "INCLUDE" ? projection.attributes : []);
}
