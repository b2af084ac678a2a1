// Decides the commands on a whole table: create, delete, describe, list, update and time to live. It also decides the
// events by which the autoadmin (the control plane's background planner) takes a table to its next state.
//
// CreateTable assigns ids, divides the tokens (partition key hashes) into equal ranges and places each range's replicas
// by consistent hashing. DeleteTable takes the partitions out of the cluster map immediately, so that nodes destroy
// their replicas; the table itself stays in DELETING until they have (docs/internals/decisions/0011).
import { assert } from "@azimuth/foundation/assert.ts";
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { invalidParameterText } from "@azimuth/model/exceptions.ts";
import { endOfTime, type BackupRecord } from "@azimuth/model/backup.ts";
import { isBeingRestored, type TableDefinition } from "@azimuth/model/table.ts";
import {
  onDemandOnly,
  type CreateTableCommand,
  type DeleteTableCommand,
  type DescribeTableCommand,
  type ListTablesCommand,
  type UpdateTableCommand,
  type UpdateTimeToLiveCommand,
} from "@azimuth/model/table-commands.ts";
import type { TableEventCommand } from "@azimuth/cluster/control/commands.ts";
import { changingStream } from "@azimuth/streams/table-streams.ts";
import { busyProblem, stillInUse } from "./busy-table.ts";
import { putBackup, putMeta, putTable, type ControlEffect } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { capacityInResponse, capacityProblem, describedAt, withCapacity } from "./capacity.ts";
import { decideIndexUpdate, dropPartitions, newPartitions, withIds } from "./index.ts";
import { encryptionProblem, tableClassProblem, withSettings } from "./settings.ts";
import { ignored, refused, tableNotFound, type ControlDecision, type DecisionContext } from "./decision.ts";
import { isBackedUp, newBackup } from "./recovery.ts";
import { createPlacer } from "./placer.ts";
import {
  keptAfterDeletion,
  newStream,
  streamProblem,
  withSettledStream,
  withStream,
} from "./streams/change-streams.ts";
import { tableTransition } from "./table-life-cycle.ts";

export function decideCreateTable(
  state: ControlState,
  command: CreateTableCommand,
  context: DecisionContext,
): ControlDecision {
  const { definition } = command;
  const meta = state.meta;
  assert(meta !== undefined, "tables are created in a control plane that has been set up");
  const existing = state.tableByName(definition.name);
  if (existing !== undefined) {
    const isSecondImport = existing.filling !== undefined && definition.filling !== undefined;
    return existing.status === "CREATING" && !isSecondImport
      ? inUse(`Table is being ${isBeingRestored(existing) ? "used" : "created"}: ${definition.name}`)
      : refused("ResourceInUseException", `Table already exists: ${definition.name}`);
  }
  const placer = createPlacer(state, context.options, context.spaceOf);
  if (placer.nodeCount === 0) {
    return refused("LimitExceededException", "There is no storage node that could hold the table");
  }
  const { partitionsPerTable } = context.options;
  const { billingMode } = definition;
  const { newIndexes = [], streamView, ...definedTable } = definition;
  const indexes = withIds(newIndexes, meta.nextTable + 1);
  const table: TableDefinition = {
    ...definedTable,
    ...(indexes.length === 0 ? {} : { indexes }),
    ...(streamView === undefined ? {} : { streams: [newStream(streamView, context.now)] }),
    tableId: meta.nextTable,
    uuid: newUuid(context.random),
    status: "CREATING",
    createdAt: context.now,
    ...(showsStates(command) && { updatingSince: context.now }),
  };
  const specs = [
    { ...table, id: table.tableId, count: command.partitions ?? partitionsPerTable },
    ...indexes
      .filter((index) => index.kind === "global")
      .map((index) => ({ ...index, id: index.indexId, billingMode, count: partitionsPerTable })),
  ];
  const partitions: ControlEffect[] = [];
  for (const spec of specs) partitions.push(...newPartitions(placer, spec, meta.nextPartition + partitions.length));
  const counters = {
    ...meta,
    nextTable: meta.nextTable + 1 + indexes.length,
    nextPartition: meta.nextPartition + partitions.length,
    ...(meta.failedRestores && { failedRestores: meta.failedRestores.filter(({ name }) => name !== table.name) }),
  };
  return { effects: [putMeta(counters), putTable(table), ...partitions], outcome: { table } };
}

export function decideDeleteTable(
  state: ControlState,
  command: DeleteTableCommand,
  context: DecisionContext,
): ControlDecision {
  const { now } = context;
  const table = state.tableByName(command.name);
  if (table === undefined) return tableNotFound(command.name);
  if (isBackedUp(state, table) && table.formerName === undefined) {
    return inUse(`A backup of the table is being created: ${command.name}`);
  }
  if (table.deletionProtection && table.status === "ACTIVE") {
    return refused(
      "ValidationException",
      "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.",
    );
  }
  // `filling` identifies the import or restore that loads a new table. That job may delete it while it is CREATING.
  const isAbandoned = command.filling !== undefined;
  if (isAbandoned && table.filling !== command.filling) return tableNotFound(command.name);
  const isServing = table.status === "ACTIVE" || table.status === "UPDATING";
  if (isServing && isIndexChanging(table)) {
    return inUse("Cannot delete table while indexes are being created, updated, or deleted.");
  }
  // A restore that is stuck on a failing archive must not hold the name forever.
  const isRestoring = table.status === "CREATING" && table.restored?.isDone === false;
  const transition = tableTransition(isAbandoned || isRestoring ? "ACTIVE" : table.status, "delete");
  if (transition.kind === "reject") return inUse(transition.because(command.name));
  assert(transition.kind === "become", "deleting a table changes its status or is rejected");
  const deleted = { ...table, status: transition.status };
  const indexIds = (table.indexes ?? []).map((index) => index.indexId);
  const backup = systemBackup(state, table, context);
  const archived = backup && table.archiving && { ...table.archiving, through: backup.time };
  const kept = keptAfterDeletion(table, now, archived);
  if (kept !== undefined) {
    const decision = deleteKeepingPartitions(state, deleted, kept, indexIds, now);
    return backup === undefined ? decision : { ...decision, effects: [...decision.effects, putBackup(backup)] };
  }
  const effects = [putTable(deleted), ...dropPartitions(state, table.tableId, indexIds)];
  return { effects, outcome: { table: describedAt(deleted, now) } };
}

/** With point-in-time recovery, the last state of a table is kept as a backup. */
function systemBackup(
  state: ControlState,
  table: TableDefinition,
  context: DecisionContext,
): (BackupRecord & { readonly time: number }) | undefined {
  if (table.recovery === undefined) return undefined;
  const name = `${table.name}$DeletedTableBackup`;
  return { ...newBackup(state, table, { kind: "SYSTEM", name }, context), time: endOfTime };
}

/** Moves the partitions to the record that is kept; the visible table gets another id until it is gone. */
function deleteKeepingPartitions(
  state: ControlState,
  deleted: TableDefinition,
  kept: TableDefinition,
  indexIds: readonly number[],
  now: number,
): ControlDecision {
  const { meta } = state;
  assert(meta !== undefined, "tables are deleted in a control plane that has been set up");
  const { streams: _streams, archiving: _archiving, ...rest } = deleted;
  const visible = { ...rest, tableId: meta.nextTable };
  const effects = [
    putMeta({ ...meta, nextTable: meta.nextTable + 1 }),
    putTable(kept),
    putTable(visible),
    ...dropPartitions(state, visible.tableId, indexIds),
  ];
  return { effects, outcome: { table: describedAt(visible, now) } };
}

export function decideDescribeTable(
  state: ControlState,
  command: DescribeTableCommand,
  { now }: DecisionContext,
): ControlDecision {
  const table = state.tableByName(command.name);
  if (table !== undefined) return { effects: [], outcome: { table: describedAt(table, now) } };
  const failure = state.meta?.failedRestores?.find(({ name }) => name === command.name);
  return tableNotFound(command.name, failure && `. Its restore failed: ${failure.reason}`);
}

export function decideListTables(state: ControlState, command: ListTablesCommand): ControlDecision {
  const { exclusiveStart, limit } = command;
  assert(limit >= 1, "a page of tables has at least one name");
  const after = [...state.tables.values()]
    .map((table) => table.name)
    // System tables have names that no client's table can have.
    .filter((name) => !name.startsWith("$"))
    .filter((name) => exclusiveStart === undefined || name > exclusiveStart)
    // Table names are ASCII, so code-unit order is byte order.
    .sort();
  const names = after.slice(0, limit);
  const last = after.length > limit ? names.at(-1) : undefined;
  return { effects: [], outcome: last === undefined ? { names } : { names, last } };
}

export function decideUpdateTable(
  state: ControlState,
  command: UpdateTableCommand,
  context: DecisionContext,
): ControlDecision {
  const table = state.tableByName(command.name);
  if (table === undefined || isBeingRestored(table)) return tableNotFound(command.name);
  const transition = tableTransition(table.status, "update");
  if (transition.kind === "reject") return inUse(transition.because(command.name));
  assert(transition.kind === "become", "updating a table changes its status or is rejected");
  const busy = busyProblem(table, command);
  if (busy !== undefined) return inUse(busy);
  const { change } = command;
  const indexUpdate = command.indexUpdate ?? undefined;
  const indexChanges = indexUpdate?.kind === "change" ? indexUpdate.changes : [];
  const encrypted = encryptionProblem(table, change.encryption);
  if (encrypted !== undefined) return refused("ValidationException", `${invalidParameterText}${encrypted}`);
  if (change.billingMode === "PROVISIONED" && table.indexes?.some(({ vector }) => vector !== undefined) === true) {
    return refused("ValidationException", `${invalidParameterText}${onDemandOnly}`);
  }
  const problem = capacityProblem(table, change, indexChanges, context.now);
  if (problem !== undefined) return { effects: [], outcome: { refused: problem } };
  const classProblem = tableClassProblem(table, change, context.now);
  if (classProblem !== undefined) return refused("LimitExceededException", classProblem);
  const streamError = change.stream && streamProblem(table, change.stream);
  if (streamError !== undefined) return refused("ValidationException", streamError);
  const shown = withShownUnits(table, change);
  const sized = withSettings(withCapacity(shown, change, indexChanges, context.now), change, context.now);
  const changed = change.stream === undefined ? sized : withStream(sized, change.stream, context.now);
  if (indexUpdate !== undefined && indexUpdate.kind !== "change") {
    return decideIndexUpdate(state, changed, indexUpdate, context);
  }
  // Only the table's own units, the billing mode and the stream take time to change; the rest applies immediately.
  const changesCapacity = changed.billingMode !== table.billingMode || change.throughput !== undefined;
  const takesTime = changesCapacity || change.stream !== undefined;
  const prolonged = changesCapacity && showsStates(command) ? { updatingSince: context.now } : {};
  const updated = { ...changed, ...prolonged, status: takesTime ? transition.status : table.status };
  const described = capacityInResponse(table, describedAt(updated, context.now), change, indexChanges);
  // The response to a billing mode or a table class says UPDATING, even if the value is what it was.
  const status = (change.billingMode ?? change.tableClass) === undefined ? updated.status : transition.status;
  return { effects: [putTable(updated)], outcome: { table: { ...described, status } } };
}

/** A router with --no-table-wait sends a wait timeout of 0, and its clients expect to see intermediate states. */
function showsStates(command: object): boolean {
  return "patienceMs" in command && command.patienceMs === 0;
}

/** Records the units that clients keep seeing until the table is ACTIVE again. */
function withShownUnits(table: TableDefinition, change: UpdateTableCommand["change"]): TableDefinition {
  if (table.status !== "ACTIVE") return table;
  const { throughputBefore: _earlier, ...rest } = table;
  const hasNewUnits = table.billingMode === "PROVISIONED" && change.throughput !== undefined;
  return hasNewUnits ? { ...rest, throughputBefore: table.throughput } : rest;
}

function isIndexChanging(table: TableDefinition): boolean {
  return table.indexes?.some((index) => index.kind === "global" && index.status !== "ACTIVE") === true;
}

export function decideUpdateTimeToLive(
  state: ControlState,
  { name, attribute, enabled }: UpdateTimeToLiveCommand,
  { now, options }: DecisionContext,
): ControlDecision {
  const table = state.tableByName(name);
  if (table === undefined || isBeingRestored(table)) return tableNotFound(name);
  if (table.status === "CREATING" || table.status === "DELETING") {
    return inUse(`Table ${name} is being ${table.status === "CREATING" ? "created" : "deleted"}`);
  }
  const current = table.timeToLive;
  if (enabled && current === attribute) return refused("ValidationException", "TimeToLive is already enabled");
  if (!enabled && current === undefined) return refused("ValidationException", "TimeToLive is already disabled");
  if (current !== undefined && current !== attribute) {
    return refused(
      "ValidationException",
      `TimeToLive is active on a different AttributeName: current AttributeName is ${current}`,
    );
  }
  const { timeToLiveIntervalMs = 0 } = options;
  if (now - (table.timeToLiveChangedAt ?? -Infinity) < timeToLiveIntervalMs) {
    return refused("ValidationException", "Time to live has been modified multiple times within a fixed interval");
  }
  const { timeToLive: _current, ...rest } = table;
  const dated = { ...rest, timeToLiveChangedAt: now };
  const updated: TableDefinition = enabled ? { ...dated, timeToLive: attribute } : dated;
  return { effects: [putTable(updated)], outcome: { table: updated } };
}

export function decideTableEvent(state: ControlState, command: TableEventCommand): ControlDecision {
  const table = state.tables.get(command.tableId);
  if (table === undefined) return ignored;
  if (command.event === "filled") {
    const { filling, ...filled } = table;
    return filling === undefined ? ignored : { effects: [putTable(filled)], outcome: { table: filled } };
  }
  const stream = changingStream(table);
  // The event may be older than the change of the stream.
  if (stream !== undefined && command.event === "partitions-ready" && command.stream !== stream.number) return ignored;
  const transition = tableTransition(table.status, command.event);
  switch (transition.kind) {
    case "become": {
      // Indexes created with the table become active with it; an index added later has its own events.
      const indexes =
        table.status === "CREATING"
          ? table.indexes?.map((index) => ({ ...index, status: "ACTIVE" as const }))
          : table.indexes;
      const { updatingSince: _since, ...settled } = withSettledStream(table);
      const changed = { ...settled, ...(indexes === undefined ? {} : { indexes }), status: transition.status };
      return { effects: [putTable(changed)], outcome: { table: changed } };
    }
    case "vanish": {
      const id = String(table.tableId);
      const effects = [
        { kind: "delete" as const, record: "table" as const, id },
        { kind: "delete" as const, record: "dropping" as const, id },
      ];
      return { effects, outcome: { table } };
    }
    default:
      return ignored;
  }
}

function inUse(because: string): ControlDecision {
  return refused("ResourceInUseException", `${stillInUse}${because}`);
}

/** A random (version 4) UUID, RFC 9562. */
export function newUuid(random: Random): string {
  const bytes = random.bytes(16);
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
  const hex = toHex(bytes);
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}
