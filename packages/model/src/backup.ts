// Backups, and the backup commands that routers send to the control plane. A backup is a retained point in time of a
// table's archive (its snapshots and changes in an object store, packages/archive), with the table's definition at that
// time. All types are plain data. Times are milliseconds since 1970.
import { pointAt, timeOfDayAt } from "./archives/archive-time.ts";
import type { OnDemandMaximum, TableDefinition, TableRecovery, TableRestore, Throughput } from "./table.ts";

/** The longest point-in-time recovery period, which is also the retention of deleted tables' backups. */
export const recoveryDaysMax = 35;
export const dayMs = 24 * 60 * 60 * 1000;

/** The time of a deleted table's backup, which contains everything because no write can follow. */
export const endOfTime = Number.MAX_SAFE_INTEGER;

/** A `SYSTEM` backup is made when a table is deleted while point-in-time recovery is enabled. */
export type BackupKind = "USER" | "SYSTEM";

export interface BackupRecord {
  /** The last part of the backup's ARN: its creation time and some random digits. */
  readonly id: string;
  readonly name: string;
  readonly kind: BackupKind;
  readonly status: "CREATING" | "AVAILABLE";
  readonly createdAt: number;
  /** If absent, the backup is kept until it is deleted. */
  readonly expiresAt?: number;
  /** The backup's point in time in the archive. Absent until all partitions have reported their clocks. */
  readonly time?: number;
  /** The TableArchiving.mark that the backup waits for. Present until no new write can be at or before `time`. */
  readonly awaitedMark?: number;
  readonly table: TableDefinition;
  /** The table's number of partitions at backup time. */
  readonly partitions: number;
  readonly itemCount: number;
  readonly bytes: number;
  /** Present if the backup came from another cluster. `table.uuid` then names this cluster's copy of its objects. */
  readonly recovered?: {
    /** The UUID of the original table. */
    readonly tableUuid: string;
    /** Present for a table's point-in-time history: every time from this one to `time` can be restored. */
    readonly from?: number;
  };
}

/** What another cluster must know to restore from a table's archive. It is stored in that archive. */
export interface ArchiveDescription {
  readonly clusterId: string;
  /** True if every object of the archive is encrypted, so that an unencrypted one must be rejected. */
  readonly isEncrypted: boolean;
  /** The backups whose time is known. One that is CREATING may lack objects. */
  readonly backups: readonly BackupRecord[];
  /** Present if the table has point-in-time recovery. */
  readonly history?: TableHistory | undefined;
}

export interface TableHistory extends Pick<BackupRecord, "table" | "partitions" | "itemCount" | "bytes"> {
  /** The archive was complete at least up to this time; 0 if that was not known. */
  readonly through: number;
}

/** Adds the backups of one table of another cluster, as CREATING. Those that exist already are left as they are. */
export interface RecoverBackupsCommand {
  readonly operation: "RecoverBackups";
  readonly backups: readonly BackupRecord[];
}

/** A restore fails when it has been unable to proceed for this long. */
export const restoreStalledMsMax = 5 * 60_000;

/** Enables point-in-time recovery or changes its period. `days` defaults to the current period, or the maximum. */
export interface SetRecoveryCommand {
  readonly operation: "SetRecovery";
  readonly name: string;
  readonly isEnabled: boolean;
  readonly days?: number | undefined;
}

export interface DescribeRecoveryCommand {
  readonly operation: "DescribeRecovery";
  readonly name: string;
}

export interface CreateBackupCommand {
  readonly operation: "CreateBackup";
  readonly name: string;
  readonly backupName: string;
}

export interface OneBackupCommand {
  readonly operation: "DescribeBackup" | "DeleteBackup";
  readonly id: string;
  /** The table in the backup's ARN. Authorization uses the ARN, so a backup of another table is not found. */
  readonly of?: string | undefined;
  /** For DescribeBackup: waits only while the backup has an `awaitedMark`, instead of while it is CREATING. */
  readonly untilFixed?: boolean;
}

export interface ListBackupsCommand {
  readonly operation: "ListBackups";
  readonly table?: string | undefined;
  /** If absent, backups of all kinds are listed. */
  readonly kind?: BackupKind | undefined;
  /** With `before`, the range of creation times to list. */
  readonly from?: number | undefined;
  readonly before?: number | undefined;
  /** Lists only backups whose ids follow this one. */
  readonly after?: string | undefined;
  readonly limit: number;
}

/** The settings in which a restored table differs from its source. The index lists name the indexes to keep. */
export interface RestoreOverrides {
  readonly billingMode?: TableDefinition["billingMode"];
  readonly throughput?: Throughput;
  readonly onDemandMaximum?: OnDemandMaximum;
  /** `key` is a KMS key's ARN, as in TableDefinition.encryptionKey. */
  readonly encryption?: { readonly key?: string };
  readonly globalIndexes?: readonly {
    readonly name: string;
    readonly throughput?: Throughput;
    readonly onDemandMaximum?: OnDemandMaximum;
  }[];
  readonly localIndexes?: readonly string[];
  readonly vectorIndexes?: readonly string[];
  /** The `indexShape` of each global and local index above. If absent, they are matched with the source's by name. */
  readonly shapes?: readonly (readonly [name: string, shape: string])[];
}

/** Returns the same text for indexes with the same key attributes and the same projection, whatever their names. */
export function indexShape(
  key: readonly [partition: readonly string[], sort: readonly string[]],
  projection: string | undefined,
  projected: readonly string[] = [],
): string {
  return JSON.stringify([key, projection, projected.toSorted()]);
}

export interface RestoreTableCommand {
  readonly operation: "RestoreTable";
  /** The backup or table to restore. Without `time`, the latest restorable time is used. */
  readonly source:
    | ({ readonly table: string; readonly time?: number | undefined } & Pick<ArchiveMomentCommand, "timestampMin">)
    | ({ readonly backup: string } & Pick<OneBackupCommand, "of">);
  /** The region of the source, if it is another one. */
  readonly sourceRegion?: string | undefined;
  /** The source as that region has found it. The router adds it. */
  readonly found?: RestoreSource;
  readonly target: string;
  readonly overrides: RestoreOverrides;
  /** The error to return if the source uses one of these KMS keys. Only the control plane knows a backup's key. */
  readonly refusalByKey?: Readonly<Record<string, { readonly type: string; readonly message: string }>>;
}

/** Where the items of a restored table come from. */
export interface RestoreSource {
  /** The source's definition, which the new table copies. */
  readonly table: TableDefinition;
  readonly partitions: number;
  readonly restored: TableRestore;
}

/** Finds the source of a restore in another region, and completes its archive up to the restore time. */
export interface FindRestoreSourceCommand extends Pick<RestoreTableCommand, "source"> {
  readonly operation: "FindRestoreSource";
}

/** Completes a table's archive up to a point in time, for an export. It is resent until the outcome confirms it. */
export interface ArchiveMomentCommand {
  readonly operation: "ArchiveMoment";
  readonly name: string;
  /** The current time if absent. */
  readonly time?: number | undefined;
  /** For the latest time: the timestamp that the partitions have reported for a mark. */
  readonly timestampMin?: number | undefined;
  /** If present, the command only reports on this TableArchiving.mark, or begins one for 0. Version 0.8 ignores it. */
  readonly mark?: number;
}

export type BackupCommand =
  | SetRecoveryCommand
  | DescribeRecoveryCommand
  | CreateBackupCommand
  | OneBackupCommand
  | ListBackupsCommand
  | RestoreTableCommand
  | ArchiveMomentCommand
  | RecoverBackupsCommand
  | FindRestoreSourceCommand;

/** The outcome of a backup command. */
export interface BackupOutcome {
  readonly backup?: BackupRecord;
  readonly backups?: readonly BackupRecord[];
  /** For ListBackups: the last backup of the page, if more follow. */
  readonly lastBackup?: string;
  /** For FindRestoreSource. */
  readonly restoreSource?: RestoreSource;
  /** For DescribeRecovery: the latest restorable time. */
  readonly restorableTo?: number;
  /** For ArchiveMoment: the chosen time, and whether the archive is complete up to it. */
  readonly moment?: { readonly time: number; readonly isArchived: boolean } & Pick<TableRestore, "timestampMin">;
  /** For ArchiveMoment with `mark`: the mark, and the partitions' latest timestamp once all have logged it. */
  readonly marked?: { readonly mark: number; readonly time?: number | undefined };
}

/** Returns the earliest restorable time, or undefined if there is none yet. */
export function earliestOf(recovery: TableRecovery, now: number): number | undefined {
  const { from, days } = recovery;
  return from === undefined ? undefined : Math.max(timeOfDayAt(recovery, from), now - days * dayMs);
}

/** Returns the timestamp in the archive of the earliest restorable time. */
export function earliestTimestampOf(recovery: TableRecovery, now: number): number | undefined {
  const { from, days } = recovery;
  return from === undefined ? undefined : Math.max(from, pointAt(recovery, now - days * dayMs).time);
}

/** The time in which a small table is restored. */
const shortRestoreMs = 10_000;

/** Returns whether a restore has lasted so long that requests should not wait for its end. `now` is the time of day. */
export function isLongRestore({ status, restored, createdAt }: TableDefinition, now: number): boolean {
  return status === "CREATING" && restored !== undefined && now - createdAt > shortRestoreMs;
}
