// The description of a table that every process has: the definition that CreateTable made, with the ids and
// ranges that the control plane assigned. It is plain JSON-able data and part of the cluster map.
import type { KeyType } from "./attribute-value.ts";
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

/** Provisioned units of one direction that all tables and indexes of the account may have together. */
export const accountUnitsMax = 80_000;

/** When UpdateTable last changed provisioned units (control-plane/src/unit-changes.ts); milliseconds since 1970. */
export interface UnitChanges {
  readonly raisedAt?: number;
  readonly loweredAt?: number;
  /** How often they were lowered in the UTC day of `loweredAt`. */
  readonly timesLowered?: number;
}

/** The most an on-demand table or index may use; in a request, -1 takes it away (packages/capacity, table-limit.ts). */
export type OnDemandMaximum = Partial<Throughput>;

/** A global secondary index may have up to four attributes in each list; a local one has one of each. */
export interface IndexKeySchema {
  readonly partition: readonly KeyAttribute[];
  readonly sort: readonly KeyAttribute[];
}

export type DistanceFunction = "COSINE" | "EUCLIDEAN" | "DOT_PRODUCT";

/** An attribute that a search of vectors can ask for: the index's partition key, or one to filter by. */
export interface SearchAttribute extends KeyAttribute {
  readonly role: "HASH" | "INLINE_FILTER";
}

/** What makes a global index one of vectors. Without a HASH attribute it is partitioned like its table. */
export interface VectorDefinition {
  /** Holds the vector: a list of numbers. */
  readonly attribute: string;
  readonly dimensions: number;
  readonly distance: DistanceFunction;
  /** In the order in which the SearchSchema was given; absent: none was. */
  readonly schema?: readonly SearchAttribute[];
}

export type IndexStatus = "CREATING" | "UPDATING" | "DELETING" | "ACTIVE";

export interface IndexDefinition {
  /** A number from the same counter as table ids, because on disk an index is a separate table. */
  readonly indexId: number;
  readonly name: string;
  /** A local index lies in the partitions of its table, a global one in its own partitions. */
  readonly kind: "local" | "global";
  readonly key: IndexKeySchema;
  readonly projection: Projection;
  /** Absent: it is an index of keys. */
  readonly vector?: VectorDefinition;
  /**
   * Entries with the same key of the index are ordered as the service orders them (operations/src/tie-order.ts). Absent
   * from indexes that were made before: theirs lie in the order of the table's key.
   */
  readonly tiesHashed?: true;
  readonly status: IndexStatus;
  /** While CREATING: its partitions are there and it is being filled with the items that the table has. */
  readonly backfilling: boolean;
  /** Only of a vector index that was added to a live table: when, in milliseconds since 1970. */
  readonly addedAt?: number;
  readonly throughput: Throughput;
  readonly unitChanges?: UnitChanges;
  readonly onDemandMaximum?: OnDemandMaximum | undefined;
  /** The most it was ever to take at once (warm-throughput.ts). */
  readonly warmThroughput?: Throughput;
}

/** What a request says of a new index; the control plane adds the rest. */
export type NewIndex = Omit<IndexDefinition, "indexId" | "status" | "backfilling">;

/** Contributor insights: the keys of a table or index that are asked for most are told of (CloudWatch's rules). */
export interface KeyInsights {
  /** Absent: of the table. */
  readonly index?: string;
  readonly mode: "ACCESSED_AND_THROTTLED_KEYS" | "THROTTLED_KEYS";
  /** Milliseconds since 1970. */
  readonly since: number;
}

export const streamViews = ["KEYS_ONLY", "NEW_IMAGE", "OLD_IMAGE", "NEW_AND_OLD_IMAGES"] as const;
/** How much of a change its record shows. */
export type StreamView = (typeof streamViews)[number];

/** The resource-based policy of a table, which covers its indexes, or of a stream. */
export interface ResourcePolicy {
  readonly document: string;
  readonly revision: string;
}

/** A change stream of a table; each time one is enabled it is another one. */
export interface StreamDefinition {
  /** From 1 on, in the order of the table's streams. */
  readonly number: number;
  /** When it was enabled, as the service writes it: `2015-05-11T21:21:33.291`. */
  readonly label: string;
  readonly view: StreamView;
  readonly status: "ENABLING" | "ENABLED" | "DISABLING" | "DISABLED";
  /** Milliseconds since 1970: since then nothing is written to it, and a day later it is gone. */
  readonly disabledAt?: number;
  /** The cluster's own, for a table that sends its changes on and has no stream: clients see nothing of it. */
  readonly isHidden?: true;
  readonly policy?: ResourcePolicy | undefined;
}

/** A stream of Kinesis to which all changes of a table are sent. */
export interface KinesisDestination {
  /** From 1 on, in the order in which the table's were enabled. */
  readonly number: number;
  readonly streamArn: string;
  readonly status: "ENABLING" | "ACTIVE" | "UPDATING" | "DISABLING" | "DISABLED" | "ENABLE_FAILED";
  /** Milliseconds since 1970: when somebody last asked for a change. */
  readonly changedAt: number;
  /** Of the times in its records; absent: nothing was asked for. */
  readonly precision?: "MILLISECOND" | "MICROSECOND";
  /** Why it could not be enabled. */
  readonly problem?: string;
}

/** Whether the changes of a table are archived: for point-in-time recovery, or while a backup is made. */
export interface TableArchiving {
  /** From 1 on: each time it begins it is another one. */
  readonly number: number;
  readonly isOn: boolean;
  /** The archive is to be complete up to this moment as soon as it can be; milliseconds since 1970. */
  readonly through?: number;
}

/** Point-in-time recovery. Times are milliseconds since 1970. */
export interface TableRecovery {
  readonly days: number;
  readonly enabledAt: number;
  /** The first moment that can be restored. Absent: the table is being archived for the first time. */
  readonly from?: number;
}

/** What a table was restored from. */
export interface TableRestore {
  /** TableDefinition.uuid of the source, by which its archive goes. */
  readonly source: string;
  readonly sourceName: string;
  /** Milliseconds since 1970: as the source was then. */
  readonly time: number;
  /** What is said of that to clients: of a backup the time when it was made. */
  readonly shownTime: number;
  /** BackupRecord.id; absent: it was restored to a point in time. */
  readonly backup?: string;
  /** The archive is complete up to that moment, so partitions load their items. */
  readonly isReady: boolean;
  /** They have. */
  readonly isDone: boolean;
}

export type TableStatus = "CREATING" | "UPDATING" | "DELETING" | "ACTIVE";

export interface TableDefinition {
  /** Unique for ever; on disk and in keys. */
  readonly tableId: number;
  /** The TableId of DescribeTable, a UUID. */
  readonly uuid: string;
  readonly name: string;
  readonly status: TableStatus;
  /** Every attribute definition of CreateTable, in its order: key attributes of the table and its indexes. */
  readonly attributes: readonly KeyAttribute[];
  readonly key: KeySchema;
  readonly billingMode: "PROVISIONED" | "PAY_PER_REQUEST";
  /** When it was last made PAY_PER_REQUEST; milliseconds since 1970. Absent: never, or when it was created. */
  readonly payPerRequestAt?: number;
  readonly throughput: Throughput;
  /** The units that clients see while the table is UPDATING to `throughput`. */
  readonly throughputBefore?: Throughput | undefined;
  /** Set only in the response to UpdateTable, which shows the warm throughput from before a raise. */
  readonly isWarming?: true;
  readonly unitChanges?: UnitChanges;
  readonly onDemandMaximum?: OnDemandMaximum | undefined;
  /** The most it was ever to take at once (warm-throughput.ts). */
  readonly warmThroughput?: Throughput;
  /** Milliseconds since 1970. */
  readonly createdAt: number;
  readonly deletionProtection: boolean;
  readonly tableClass: "STANDARD" | "STANDARD_INFREQUENT_ACCESS";
  /** CreateTable named the class, so that it is described even if it is STANDARD. */
  readonly tableClassGiven?: boolean;
  /** Milliseconds since 1970; absent: it is as it was created. */
  readonly tableClassChangedAt?: number;
  /** The change before that one. */
  readonly tableClassChangedBeforeAt?: number | undefined;
  /** GlobalTableSettingsReplicationMode, as it was given. */
  readonly settingsReplication?: "ENABLED" | "DISABLED";
  /** ARN of the KMS key that the table is said to be encrypted with; absent: DynamoDB's own. Nothing is encrypted. */
  readonly encryptionKey?: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly policy?: ResourcePolicy | undefined;
  /** What auto scaling was told about its capacity and that of its global indexes; absent: nothing. */
  readonly scaling?: readonly ScalableTarget[];
  /** Absent: none are enabled. */
  readonly insights?: readonly KeyInsights[];
  /** Local and global secondary indexes in the order of their creation; absent: none. */
  readonly indexes?: readonly IndexDefinition[];
  /**
   * Raised whenever an index is added or given up. A partition remembers the highest one it was written under, and a
   * leader whose copy of the map is older decides nothing: it would leave an index out.
   */
  readonly indexVersion?: number;
  /** The attribute that holds the second after which an item may be deleted; absent: none. */
  readonly timeToLive?: string | undefined;
  /** Milliseconds since 1970. */
  readonly timeToLiveChangedAt?: number;
  /** Those that can be read, the oldest first; the last may be enabled. Absent: none. */
  readonly streams?: readonly StreamDefinition[];
  /** Names the import or restore that fills it. Until that is over it stays CREATING. */
  readonly filling?: string;
  /** Absent: it was never archived. */
  readonly archiving?: TableArchiving;
  /** Absent: point-in-time recovery is disabled. */
  readonly recovery?: TableRecovery;
  /** Of a table that was made from an archive. */
  readonly restored?: TableRestore;
  /** One may be in use, the others were disabled; each stream of Kinesis once. Absent: none was ever enabled. */
  readonly kinesis?: readonly KinesisDestination[];
  /** Of a table that was deleted and whose partitions are kept for its streams: the name it had. */
  readonly formerName?: string;
}

/** While a table is being restored, most operations other than DescribeTable do not find it. */
export function isBeingRestored({ status, restored }: TableDefinition): boolean {
  return status === "CREATING" && restored !== undefined;
}
