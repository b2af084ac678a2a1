// Backups, and the commands on them that routers send to the control plane. A backup is a moment of a table's
// archive that is kept (packages/archive), with the table's definition as it was. Plain data. Times are milliseconds
// since 1970.
import type { OnDemandMaximum, TableDefinition, TableRecovery, Throughput } from "./table.ts";

/** Point-in-time recovery reaches back so far at most, and backups of deleted tables are kept so long. */
export const recoveryDaysMax = 35;
export const dayMs = 24 * 60 * 60 * 1000;

/** The moment of a backup that has everything: nothing can come after it, since the table is deleted. */
export const endOfTime = Number.MAX_SAFE_INTEGER;

/** `SYSTEM`: of a table that was deleted while point-in-time recovery was enabled. */
export type BackupKind = "USER" | "SYSTEM";

export interface BackupRecord {
  /** The last part of its ARN: the time of its creation and some random digits. */
  readonly id: string;
  readonly name: string;
  readonly kind: BackupKind;
  readonly status: "CREATING" | "AVAILABLE";
  readonly createdAt: number;
  /** Absent: it is kept until it is deleted. */
  readonly expiresAt?: number;
  /** The table as it is in the archive at this moment. Absent while the table is being archived for the first time. */
  readonly time?: number;
  readonly table: TableDefinition;
  /** Of the table then. */
  readonly partitions: number;
  readonly itemCount: number;
  readonly bytes: number;
}

/** Enables point-in-time recovery, or changes how many days it reaches back; without `days` as it is, or the most. */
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
  /** The table in the backup's ARN. Permissions go by the ARN, so the backup of another table is not found. */
  readonly of?: string | undefined;
}

export interface ListBackupsCommand {
  readonly operation: "ListBackups";
  readonly table?: string | undefined;
  /** Absent: all. */
  readonly kind?: BackupKind | undefined;
  readonly from?: number | undefined;
  readonly before?: number | undefined;
  /** Those after this one, by their ids. */
  readonly after?: string | undefined;
  readonly limit: number;
}

/** What a restored table has instead of what its source had. Lists name the indexes that it keeps. */
export interface RestoreOverrides {
  readonly billingMode?: TableDefinition["billingMode"];
  readonly throughput?: Throughput;
  readonly onDemandMaximum?: OnDemandMaximum;
  /** `key`: as in TableDefinition.encryptionKey. */
  readonly encryption?: { readonly key?: string };
  readonly globalIndexes?: readonly {
    readonly name: string; readonly throughput?: Throughput; readonly onDemandMaximum?: OnDemandMaximum;
  }[];
  readonly localIndexes?: readonly string[];
  readonly vectorIndexes?: readonly string[];
  /** The `indexShape` of each global and local index above. Absent: they are matched with the source's by name. */
  readonly shapes?: readonly (readonly [name: string, shape: string])[];
}

/** Returns the same text for indexes with the same key attributes and the same projection, whatever their names. */
export function indexShape(
  key: readonly [partition: readonly string[], sort: readonly string[]], projection: string | undefined,
  projected: readonly string[] = [],
): string {
  return JSON.stringify([key, projection, projected.toSorted()]);
}

export interface RestoreTableCommand {
  readonly operation: "RestoreTable";
  /** `time` absent: the latest there is. */
  readonly source:
    | { readonly table: string; readonly time?: number | undefined }
    | ({ readonly backup: string } & Pick<OneBackupCommand, "of">);
  readonly target: string;
  readonly overrides: RestoreOverrides;
  /** The answer if the source has one of these keys of KMS: only the control plane knows the key of a backup. */
  readonly refusalByKey?: Readonly<Record<string, { readonly type: string; readonly message: string }>>;
}

/** Has a table's archive complete up to a moment, for an export. Sent again until the outcome says that it is. */
export interface ArchiveMomentCommand {
  readonly operation: "ArchiveMoment";
  readonly name: string;
  /** Absent: now. */
  readonly time?: number | undefined;
}

export type BackupCommand =
  | SetRecoveryCommand | DescribeRecoveryCommand | CreateBackupCommand | OneBackupCommand | ListBackupsCommand
  | RestoreTableCommand | ArchiveMomentCommand;

/** Of the commands on backups. */
export interface BackupOutcome {
  readonly backup?: BackupRecord;
  readonly backups?: readonly BackupRecord[];
  /** ListBackups: there are more after this one. */
  readonly lastBackup?: string;
  /** DescribeRecovery: the last moment that can be restored now. */
  readonly restorableTo?: number;
  /** ArchiveMoment: which moment it is, and whether the archive is complete up to there. */
  readonly moment?: { readonly time: number; readonly isArchived: boolean };
}

/** The first moment that can be restored; undefined: none yet. */
export function earliestOf({ from, days }: TableRecovery, now: number): number | undefined {
  return from === undefined ? undefined : Math.max(from, now - days * dayMs);
}
