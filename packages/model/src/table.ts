// The description of a table that every process has: the definition that CreateTable made, with the ids and ranges that
// the control plane assigned. It is plain JSON-able data and part of the cluster map, the control plane's record of
// tables, partitions and nodes.
import type { ArchiveClock } from "./archives/archive-time.ts";
import type { KeyType } from "./attribute-value.ts";
import type { GlobalTable } from "./global-table.ts";
import type { ScalableTarget } from "./scaling.ts";

export interface KeyAttribute {
  readonly name: string;
  readonly type: KeyType;
}

export interface KeySchema {
  readonly partition: KeyAttribute;
  readonly sort: KeyAttribute | undefined;
}

export type Projection =
  | { readonly kind: "ALL" }
  | { readonly kind: "KEYS_ONLY" }
  | { readonly kind: "INCLUDE"; readonly attributes: readonly string[] };

export interface Throughput {
  readonly readUnits: number;
  readonly writeUnits: number;
}

/** The default quota of read units, and likewise of write units, for one table or global index. */
export const tableUnitsMax = 40_000;
/** The read units, and likewise the write units, that all tables and indexes of the account may have together. */
export const accountUnitsMax = 80_000;

/** When UpdateTable last changed provisioned units (control-plane/src/unit-changes.ts); milliseconds since 1970. */
export interface UnitChanges {
  readonly raisedAt?: number;
  readonly loweredAt?: number;
  /** How often they were lowered in the UTC day of `loweredAt`. */
  readonly timesLowered?: number;
}

/** The maximum throughput of an on-demand table or index. In a request, -1 removes it (capacity/src/table-limit.ts). */
export type OnDemandMaximum = Partial<Throughput>;

/** A global secondary index may have up to four attributes in each list; a local one has one of each. */
export interface IndexKeySchema {
  readonly partition: readonly KeyAttribute[];
  readonly sort: readonly KeyAttribute[];
}

export type DistanceFunction = "COSINE" | "EUCLIDEAN" | "DOT_PRODUCT";

/** An attribute that a vector search can use: the index's partition key, or a filter attribute. */
export interface SearchAttribute extends KeyAttribute {
  readonly role: "HASH" | "INLINE_FILTER";
}

/**
 * The settings of a vector index, a kind of global index. Without a HASH attribute it is partitioned like its table.
 */
export interface VectorDefinition {
  /** The attribute that holds the vector, a list of numbers. */
  readonly attribute: string;
  readonly dimensions: number;
  readonly distance: DistanceFunction;
  /** The SearchSchema in the order given, if there was one. */
  readonly schema?: readonly SearchAttribute[];
}

export type IndexStatus = "CREATING" | "UPDATING" | "DELETING" | "ACTIVE";

export interface IndexDefinition {
  /** A number from the same counter as table ids, because on disk an index is a separate table. */
  readonly indexId: number;
  readonly name: string;
  /** A local index is stored in the partitions of its table, a global one in its own partitions. */
  readonly kind: "local" | "global";
  readonly key: IndexKeySchema;
  readonly projection: Projection;
  /** Present only for a vector index. */
  readonly vector?: VectorDefinition;
  /**
   * Set if entries with the same index key are ordered as in DynamoDB (operations/src/tie-order.ts). Older indexes lack
   * it, and order such entries by the table's key.
   */
  readonly tiesHashed?: true;
  readonly status: IndexStatus;
  /** While CREATING: whether the partitions exist and are being filled from the table's items. */
  readonly backfilling: boolean;
  /** When a vector index was added to an existing table, in milliseconds since 1970. */
  readonly addedAt?: number;
  readonly throughput: Throughput;
  readonly unitChanges?: UnitChanges;
  readonly onDemandMaximum?: OnDemandMaximum | undefined;
  /** The highest warm throughput that was ever provisioned or requested (warm-throughput.ts). */
  readonly warmThroughput?: Throughput;
}

/** The part of an index definition that a request specifies; the control plane adds the rest. */
export type NewIndex = Omit<IndexDefinition, "indexId" | "status" | "backfilling">;

/** Contributor Insights for a table or index, which reports its most accessed keys through CloudWatch rules. */
export interface KeyInsights {
  /** The index name; absent for the table itself. */
  readonly index?: string;
  readonly mode: "ACCESSED_AND_THROTTLED_KEYS" | "THROTTLED_KEYS";
  /** Milliseconds since 1970. */
  readonly since: number;
}

export const streamViews = ["KEYS_ONLY", "NEW_IMAGE", "OLD_IMAGE", "NEW_AND_OLD_IMAGES"] as const;
/** The view type of a stream: which item images its records contain. */
export type StreamView = (typeof streamViews)[number];

/** The resource-based policy of a table, which covers its indexes, or of a stream. */
export interface ResourcePolicy {
  readonly document: string;
  readonly revision: string;
}

/** A change stream of a table. Each enabling creates a new stream. */
export interface StreamDefinition {
  /** The stream's number within its table, starting at 1. */
  readonly number: number;
  /** When it was enabled, in DynamoDB's format: `2015-05-11T21:21:33.291`. */
  readonly label: string;
  readonly view: StreamView;
  readonly status: "ENABLING" | "ENABLED" | "DISABLING" | "DISABLED";
  /** When it was disabled, in milliseconds since 1970. It gets no records afterwards, and is deleted a day later. */
  readonly disabledAt?: number;
  /**
   * Marks an internal stream, invisible to clients, for a table that forwards its changes to Kinesis but has no stream.
   */
  readonly isHidden?: true;
  readonly tags?: Readonly<Record<string, string>>;
  readonly policy?: ResourcePolicy | undefined;
}

/** A Kinesis stream that receives all changes of a table. */
export interface KinesisDestination {
  /** The destination's number within its table, starting at 1, in the order of enabling. */
  readonly number: number;
  readonly streamArn: string;
  readonly status: "ENABLING" | "ACTIVE" | "UPDATING" | "DISABLING" | "DISABLED" | "ENABLE_FAILED";
  /** When a change was last requested, in milliseconds since 1970. */
  readonly changedAt: number;
  /** The precision of the timestamps in its records; absent if none was requested. */
  readonly precision?: "MILLISECOND" | "MICROSECOND";
  /** Why it could not be enabled. */
  readonly problem?: string;
}

/**
 * Whether the changes of a table are archived (copied to an object store): for point-in-time recovery, or while a
 * backup is made.
 */
export interface TableArchiving {
  /** The number of the archiving period, starting at 1. It increases each time archiving begins. */
  readonly number: number;
  readonly isOn: boolean;
  /** The time up to which the archive must be completed as soon as possible, in milliseconds since 1970. */
  readonly through?: number;
  /** The number of backups and uses of the latest time in this period. At each, the partitions report their clocks. */
  readonly mark?: number;
}

/** Point-in-time recovery. Times are milliseconds since 1970. */
export interface TableRecovery extends ArchiveClock {
  readonly days: number;
  readonly enabledAt: number;
  /** The earliest restorable timestamp. Absent while the table is being archived for the first time. */
  readonly from?: number;
}

/** The source of a restored table. */
export interface TableRestore {
  /** The source's TableDefinition.uuid, which identifies its archive. */
  readonly source: string;
  readonly sourceName: string;
  /** The archive in another region, of which the routers make a copy under `source`. */
  readonly remote?: { readonly region: string; readonly uuid: string };
  /** The timestamp in the archive to which the source is restored, in milliseconds since 1970. */
  readonly time: number;
  /** As in ArchivePoint. */
  readonly undatedAfter?: number;
  /** For the latest restorable time: the timestamp of the last write before the request. `time` is never less. */
  readonly timestampMin?: number | undefined;
  /** The restore time that clients see. For a backup, it is the backup's creation time. */
  readonly shownTime: number;
  /** The BackupRecord.id; absent for a point-in-time restore. */
  readonly backup?: string;
  /** Whether the archive is complete up to `time`, so that partitions can load their items. */
  readonly isReady: boolean;
  /** Whether the partitions have loaded their items. */
  readonly isDone: boolean;
}

export type TableStatus = "CREATING" | "UPDATING" | "DELETING" | "ACTIVE";

export interface TableDefinition {
  /** An id that is never reused. It is stored on disk as part of keys. */
  readonly tableId: number;
  /** The TableId of DescribeTable, a UUID. */
  readonly uuid: string;
  readonly name: string;
  readonly status: TableStatus;
  /** Every attribute definition of CreateTable, in its order: key attributes of the table and its indexes. */
  readonly attributes: readonly KeyAttribute[];
  readonly key: KeySchema;
  readonly billingMode: "PROVISIONED" | "PAY_PER_REQUEST";
  /** When it last became PAY_PER_REQUEST, in milliseconds since 1970. Absent if never, or only at creation. */
  readonly payPerRequestAt?: number;
  readonly throughput: Throughput;
  /** The units that clients see while the table is UPDATING to `throughput`. */
  readonly throughputBefore?: Throughput | undefined;
  /** The start of a creation or a change of capacity that must last some seconds, in milliseconds since 1970. */
  readonly updatingSince?: number;
  /** Set only in the response to UpdateTable, which shows the warm throughput from before an increase. */
  readonly isWarming?: true;
  readonly unitChanges?: UnitChanges;
  readonly onDemandMaximum?: OnDemandMaximum | undefined;
  /** The highest warm throughput that was ever provisioned or requested (warm-throughput.ts). */
  readonly warmThroughput?: Throughput;
  /** Milliseconds since 1970. */
  readonly createdAt: number;
  readonly deletionProtection: boolean;
  readonly tableClass: "STANDARD" | "STANDARD_INFREQUENT_ACCESS";
  /** CreateTable named the class, so that it is described even if it is STANDARD. */
  readonly tableClassGiven?: boolean;
  /** When the table class last changed, in milliseconds since 1970. Absent if it never has. */
  readonly tableClassChangedAt?: number;
  /** The time of the change before that one. */
  readonly tableClassChangedBeforeAt?: number | undefined;
  /** GlobalTableSettingsReplicationMode, as it was given. */
  readonly settingsReplication?: "ENABLED" | "DISABLED";
  /** The ARN of the KMS key reported to clients; absent for the AWS owned key. It does not encrypt the stored data. */
  readonly encryptionKey?: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly policy?: ResourcePolicy | undefined;
  /** The auto scaling settings of the table and its global indexes, if any. */
  readonly scaling?: readonly ScalableTarget[];
  /** The enabled Contributor Insights, if any. */
  readonly insights?: readonly KeyInsights[];
  /** Local and global secondary indexes in the order of their creation; absent if there are none. */
  readonly indexes?: readonly IndexDefinition[];
  /**
   * Increases whenever an index is added or removed. A partition remembers the highest version under which it was
   * written. A leader with an older cluster map accepts no writes, because it would miss an index.
   */
  readonly indexVersion?: number;
  /** The attribute that holds an item's expiry time in seconds; absent if time to live is disabled. */
  readonly timeToLive?: string | undefined;
  /** Milliseconds since 1970. */
  readonly timeToLiveChangedAt?: number;
  /** The readable streams, if any, oldest first. Only the last can be enabled. */
  readonly streams?: readonly StreamDefinition[];
  /** The import, restore or replication that is filling the table, which stays CREATING until it ends. */
  readonly filling?: string;
  /** The run of `azimuth import` that has created the table. Only its batches are exempt from capacity limits. */
  readonly importId?: string;
  /** Absent if the table was never archived. */
  readonly archiving?: TableArchiving;
  /** Absent if point-in-time recovery is disabled. */
  readonly recovery?: TableRecovery;
  /** Present for a table that was restored from an archive. */
  readonly restored?: TableRestore;
  /**
   * The Kinesis destinations that were ever enabled, one per stream. At most one is in use; the others are disabled.
   */
  readonly kinesis?: readonly KinesisDestination[];
  /** The former name of a deleted table whose partitions are kept for its streams. */
  readonly formerName?: string;
  /** Present while the table is a replica or a witness of a global table. */
  readonly global?: GlobalTable;
  /** The id of the strongly consistent global table of which only this table remains. Its other members ask for it. */
  readonly dissolved?: string;
}

/** While a table is being restored, most operations other than DescribeTable do not find it. */
export function isBeingRestored({ status, restored }: TableDefinition): boolean {
  return status === "CREATING" && restored !== undefined;
}

/** Like a table that is being restored, a replica that is being added is found only by DescribeTable. */
export function isNewReplica({ status, global }: TableDefinition): boolean {
  return status === "CREATING" && global !== undefined;
}

const deletedTablePrefix = "$deleted-";

/** Names the record that a deleted table keeps for its streams. Statuses, events and metrics omit its partitions. */
export function deletedTableName(tableId: number): string {
  return `${deletedTablePrefix}${tableId}`;
}

/** Recognizes that record in a status or an event, which has only its name. A definition has `formerName`. */
export function isDeletedTableName(name: string | null | undefined): boolean {
  return name?.startsWith(deletedTablePrefix) === true;
}
