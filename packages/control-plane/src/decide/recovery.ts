// Decides on point-in-time recovery and backups. Both read a table's archive (its snapshots and changes in an object
// store), which its partitions keep while the definition says so (TableDefinition.archiving): a backup is a retained
// point in time of that archive.
//
//   enable recovery or create a backup → the table is archived → "based": every partition has all its items archived
//   backup → "backup-dated": its time is after all changes so far → "backup-fixed": all later writes are after it, and
//    the router responds → "backup-made": the archive is complete up to there
//   nothing needs later changes any more → "unneeded": the table is not archived from now on
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { pointFrom } from "@azimuth/model/archives/archive-time.ts";
import {
  dayMs,
  earliestOf,
  earliestTimestampOf,
  recoveryDaysMax,
  type ArchiveMomentCommand,
  type BackupKind,
  type BackupRecord,
  type CreateBackupCommand,
  type DescribeRecoveryCommand,
  type ListBackupsCommand,
  type OneBackupCommand,
  type SetRecoveryCommand,
} from "@azimuth/model/backup.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ArchiveEventCommand } from "@azimuth/cluster/control/commands.ts";
import { putBackup, putTable, type ControlEffect } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";
import { decideClocksAgreed, decideClocksDisputed } from "./archives/clock-disputes.ts";
import { decideClocksChecked } from "./archives/clock-shifts.ts";
import { decideMark, latestTimeOf } from "./archives/latest-time.ts";
import {
  backupArnOf,
  ignored,
  refused,
  tableNotFound,
  type ControlDecision,
  type DecisionContext,
} from "./decision.ts";

const timeDigits = 14;

export const noArchive = refused(
  "ContinuousBackupsUnavailableException",
  "Backups are not available: this cluster's nodes were started without a place for archives (--archive)",
);

/** Returns the table if it can be archived, or else the error. */
function archivableTable(state: ControlState, name: string): TableDefinition | ControlDecision {
  const table = state.tableByName(name);
  const isServing = table?.status === "ACTIVE" || table?.status === "UPDATING";
  return isServing ? table : tableNotFound(name);
}

export function decideSetRecovery(
  state: ControlState,
  { name, isEnabled, days }: SetRecoveryCommand,
  { now, options }: DecisionContext,
): ControlDecision {
  const table = archivableTable(state, name);
  if ("effects" in table) return table;
  if (!isEnabled) {
    const { recovery: _recovery, ...rest } = table;
    return { effects: table.recovery === undefined ? [] : [putTable(rest)], outcome: { table: rest } };
  }
  if (!options.hasArchive) return noArchive;
  const { recovery = { days: recoveryDaysMax, enabledAt: now } } = table;
  // A longer period does not bring back what the shorter one has expired.
  const from = earliestTimestampOf(recovery, now);
  const updated = withArchiving({
    ...table,
    recovery: { ...recovery, days: days ?? recovery.days, ...(from === undefined ? {} : { from }) },
  });
  return { effects: [putTable(updated)], outcome: { table: updated } };
}

export function decideDescribeRecovery(state: ControlState, { name }: DescribeRecoveryCommand): ControlDecision {
  const table = archivableTable(state, name);
  return "effects" in table ? table : { effects: [], outcome: { table } };
}

/** Decides the point in time of an export, with the errors that an export returns. */
export function decideArchiveMoment(
  state: ControlState,
  { name, time, mark, timestampMin: marked }: ArchiveMomentCommand,
  context: DecisionContext,
): ControlDecision {
  const { now, options, archivedThrough } = context;
  const table = archivableTable(state, name);
  if ("effects" in table) return table;
  if (!options.hasArchive) return noArchive;
  const { recovery } = table;
  if (recovery === undefined) return recoveryDisabled(name);
  if (mark !== undefined) return decideMark(table, mark, context);
  const { latest, timestampMin } = latestTimeOf(table, marked, context);
  const moment = time ?? latest;
  if (moment < (earliestOf(recovery, now) ?? Infinity) || moment > latest) {
    return refused("InvalidExportTimeException", "Export Time is invalid");
  }
  const point = pointFrom(recovery, moment, timestampMin);
  const requested = withArchivedThrough(table, point.time);
  const isArchived = (archivedThrough?.(table) ?? 0) >= point.time;
  const effects = requested === table ? [] : [putTable(requested)];
  return {
    effects,
    outcome: { table, moment: { time: moment, isArchived, ...(timestampMin === undefined ? {} : { timestampMin }) } },
  };
}

export function recoveryDisabled(name: string): ControlDecision {
  return refused(
    "PointInTimeRecoveryUnavailableException",
    `Point in time recovery is not enabled for table '${name}'`,
  );
}

export function decideCreateBackup(
  state: ControlState,
  { name, backupName }: CreateBackupCommand,
  context: DecisionContext,
): ControlDecision {
  const table = archivableTable(state, name);
  if ("effects" in table) return table;
  if (!context.options.hasArchive) return noArchive;
  const archiving = withArchiving(table).archiving!;
  const mark = (archiving.mark ?? 0) + 1;
  const backup = { ...newBackup(state, table, { kind: "USER", name: backupName }, context), awaitedMark: mark };
  const marked = { ...table, archiving: { ...archiving, mark } };
  return { effects: [putBackup(backup), putTable(marked)], outcome: { backup } };
}

export function newBackup(
  state: ControlState,
  table: TableDefinition,
  { kind, name }: { readonly kind: BackupKind; readonly name: string },
  { now, random, sizesOf }: DecisionContext,
): BackupRecord {
  const { itemCount = 0, bytes = 0 } = sizesOf?.(table) ?? {};
  return {
    id: newId(state, now, random),
    name,
    kind,
    status: "CREATING",
    createdAt: now,
    table,
    partitions: state.partitionsOf(table.tableId).length,
    itemCount,
    bytes,
    ...(kind === "SYSTEM" ? { expiresAt: now + recoveryDaysMax * dayMs } : {}),
  };
}

/** Returns an id above all earlier ones, so that lists are in time order. */
function newId({ backups }: ControlState, now: number, random: Random): string {
  const latest = Math.max(now, ...Array.from(backups.keys(), (id) => Number(id.slice(0, timeDigits)) + 1));
  return `${String(latest).padStart(timeDigits, "0")}-${toHex(random.bytes(4))}`;
}

export function decideDescribeBackup(state: ControlState, { id }: OneBackupCommand): ControlDecision {
  const backup = state.backups.get(id);
  return backup === undefined ? backupNotFound : { effects: [], outcome: { backup } };
}

/** Finds a backup by its id. If `of` is given, it must be the name of the backup's table. */
export function findBackup(state: ControlState, { id, of }: Pick<OneBackupCommand, "id" | "of">) {
  const backup = state.backups.get(id);
  return of === undefined || backup?.table.name === of ? backup : undefined;
}

/** The router adds the backup's identity to the message. */
export const backupNotFound = refused("BackupNotFoundException", "Backup not found");

export function decideDeleteBackup(
  state: ControlState,
  { id, of }: OneBackupCommand,
  context: DecisionContext,
): ControlDecision {
  const backup = findBackup(state, { id, of });
  if (backup === undefined) return backupNotFound;
  if (backup.expiresAt !== undefined) {
    return refused(
      "ValidationException",
      "Invalid Request: User is not allowed to delete the system backup with arn " +
        `${backupArnOf(backup.table.name, id, context)}. ` +
        `It will automatically expire on ${new Date(backup.expiresAt).toISOString()}`,
    );
  }
  const isRead = [...state.tables.values()].some(({ restored }) => restored?.backup === id && !restored.isDone);
  // A recovery that was interrupted may never be resumed.
  if ((backup.status === "CREATING" && backup.recovered === undefined) || isRead) {
    const doing = isRead ? "restored" : "created";
    return refused("BackupInUseException", `Backup is being ${doing}: ${backup.name}`);
  }
  return { effects: [{ kind: "delete", record: "backup", id }], outcome: { backup } };
}

export function decideListBackups(state: ControlState, command: ListBackupsCommand): ControlDecision {
  const { table, kind, from = -Infinity, before = Infinity, after = "", limit } = command;
  const found = [...state.backups.values()]
    .filter((backup) => backup.id > after && (table === undefined || backup.table.name === table))
    .filter(
      (backup) => (kind === undefined || backup.kind === kind) && backup.createdAt >= from && backup.createdAt < before,
    )
    .sort((left, right) => (left.id < right.id ? -1 : 1));
  const backups = found.slice(0, limit);
  const last = found.length > limit ? backups.at(-1)?.id : undefined;
  return { effects: [], outcome: last === undefined ? { backups } : { backups, lastBackup: last } };
}

export function withArchiving(table: TableDefinition): TableDefinition {
  const { archiving } = table;
  if (archiving?.isOn === true) return table;
  return { ...table, archiving: { number: (archiving?.number ?? 0) + 1, isOn: true } };
}

/** Requests that the archive be complete up to `time`. */
export function withArchivedThrough(table: TableDefinition, time: number): TableDefinition {
  const { archiving } = table;
  if (archiving === undefined || (archiving.through ?? 0) >= time) return table;
  return { ...table, archiving: { ...archiving, through: time } };
}

/** Returns whether a backup of the table is being created. */
export function isBackedUp({ backups }: ControlState, { uuid }: TableDefinition): boolean {
  return [...backups.values()].some(({ status, table }) => status === "CREATING" && table.uuid === uuid);
}

/** Returns whether point-in-time recovery, a backup in progress or a waiting restore needs future changes. */
export function isArchiveNeeded(state: ControlState, table: TableDefinition): boolean {
  return (
    table.recovery !== undefined ||
    isBackedUp(state, table) ||
    [...state.tables.values()].some(({ restored }) => restored?.source === table.uuid && !restored.isReady)
  );
}

/** Returns the tables that can be restored to a point in time. */
export function recoverableTables({ tables }: ControlState): readonly TableDefinition[] {
  return [...tables.values()].filter(({ recovery, status }) => recovery?.from !== undefined && status !== "DELETING");
}

/** Returns the record that owns a table's partitions; after DeleteTable, that is not the record with its name. */
export function archivedTable(state: ControlState, uuid: string): TableDefinition | undefined {
  return [...state.tables.values()].find((table) => table.uuid === uuid && table.status !== "DELETING");
}

export function decideArchiveEvent(
  state: ControlState,
  command: Exclude<ArchiveEventCommand, { readonly event: "restore-failed" }>,
): ControlDecision {
  switch (command.event) {
    case "checkpoint":
      return changed(...recoverableTables(state).map((table) => putTable(withArchivedThrough(table, command.time))));
    case "clocks-checked":
      return decideClocksChecked(state, command);
    case "clocks-disputed":
      return decideClocksDisputed(state, command);
    case "clocks-agreed":
      return decideClocksAgreed(state, command.at);
    case "based": {
      const table = state.tables.get(command.tableId);
      const { recovery, archiving } = table ?? {};
      if (table === undefined || recovery === undefined) return ignored;
      if (archiving?.number !== command.number || recovery.from !== undefined) return ignored;
      const from = Math.max(command.from, recovery.enabledAt);
      return changed(putTable({ ...table, recovery: { ...recovery, from } }));
    }
    case "unneeded": {
      const table = state.tables.get(command.tableId);
      if (table?.archiving?.isOn !== true || isArchiveNeeded(state, table)) return ignored;
      return changed(putTable({ ...table, archiving: { number: table.archiving.number, isOn: false } }));
    }
    case "backup-dated": {
      const backup = state.backups.get(command.backup);
      const table = backup && archivedTable(state, backup.table.uuid);
      if (backup === undefined || backup.time !== undefined || table === undefined) return ignored;
      const { time } = command;
      return changed(putBackup({ ...backup, time }), putTable(withArchivedThrough(table, time)));
    }
    case "backup-fixed": {
      const backup = state.backups.get(command.backup);
      if (backup?.awaitedMark === undefined) return ignored;
      const { awaitedMark: _mark, ...rest } = backup;
      return changed(putBackup({ ...rest, itemCount: command.itemCount, bytes: command.bytes }));
    }
    case "backup-made": {
      const backup = state.backups.get(command.backup);
      if (backup?.status !== "CREATING") return ignored;
      const { itemCount, bytes } = command;
      const sizes = backup.kind === "SYSTEM" ? {} : { itemCount, bytes };
      return changed(putBackup({ ...backup, ...sizes, status: "AVAILABLE" }));
    }
    case "backup-expired":
      if (command.unlessFixed === true && state.backups.get(command.backup)?.awaitedMark === undefined) return ignored;
      return state.backups.has(command.backup)
        ? changed({ kind: "delete", record: "backup", id: command.backup })
        : ignored;
    case "restore-ready":
    case "restore-done": {
      const table = state.tables.get(command.tableId);
      if (table?.restored === undefined) return ignored;
      const done = command.event === "restore-done" ? { isDone: true } : {};
      return changed(putTable({ ...table, restored: { ...table.restored, isReady: true, ...done } }));
    }
  }
}

function changed(...effects: readonly ControlEffect[]): ControlDecision {
  return { effects, outcome: {} };
}
