// The table commands that routers send to the control plane, and its answers. They are the contract between
// packages/operations, which reads the requests, and packages/control-plane, which decides. Plain data for
// MessagePack.
import type { BackupCommand, BackupOutcome } from "./backup.ts";
import type { ScalableTarget } from "./scaling.ts";
import type {
  KeyAttribute, KeyInsights, KinesisDestination, NewIndex, OnDemandMaximum, StreamView, TableDefinition, Throughput,
} from "./table.ts";

/** Global secondary indexes of a table: asked of a request by the router, and of a live table by the control plane. */
export const globalIndexesMax = 20;
/** Vector indexes of a table, counted apart from the other global ones. */
export const vectorIndexesMax = 5;
export const dimensionsMax = 4096;
/** Said of a new index and of a new billing mode. */
export const onDemandOnly = "Vector indexes are only supported for PAY_PER_REQUEST tables";
/** Attributes that the indexes of a table which project by INCLUDE name, all together. */
export const projectedAttributesMax = 100;

/** What CreateTable's request says of a table; the control plane adds the rest. */
export type NewTable =
  & Omit<TableDefinition, "tableId" | "uuid" | "status" | "createdAt" | "indexes" | "streams">
  & { readonly newIndexes?: readonly NewIndex[]; readonly streamView?: StreamView };

/** How long a command may wait for a table on its way to another state (control-plane/src/wait-queue.ts). */
export interface MayWait {
  /** Absent: it is decided as things are. */
  readonly patienceMs?: number | undefined;
}

export interface CreateTableCommand {
  readonly operation: "CreateTable";
  readonly definition: NewTable;
  /** Number of partitions to start with; the rule in partition-count.ts when absent. */
  readonly partitions?: number;
}

export interface DeleteTableCommand {
  readonly operation: "DeleteTable";
  readonly name: string;
  /** What was to fill this new table gives it up; clients cannot delete it. Another table of the name stays. */
  readonly filling?: string;
}

export interface DescribeTableCommand {
  readonly operation: "DescribeTable";
  readonly name: string;
}

export interface ListTablesCommand {
  readonly operation: "ListTables";
  /** Names after this one, in byte order. */
  readonly exclusiveStart?: string | undefined;
  readonly limit: number;
  /** Asks for the revision of the cluster map too. */
  readonly withRevision?: true;
}

/** Members that are absent stay as they are, here and within each member. */
export interface CapacityChange {
  readonly throughput?: Throughput;
  readonly onDemandMaximum?: OnDemandMaximum | undefined;
  readonly warmThroughput?: Partial<Throughput> | undefined;
}

export interface IndexCapacityChange extends CapacityChange {
  readonly name: string;
}

/** `key`: ARN of a KMS key; absent: DynamoDB's own. `isExact`: the request named the key by this very ARN. */
export interface EncryptionChange {
  readonly key?: string;
  readonly isExact?: boolean;
}

/** Enables a stream with this view; without one, disables it. */
export interface StreamChange {
  readonly view?: StreamView;
}

/** Members that are absent stay as they are. */
export interface UpdateTableCommand {
  readonly operation: "UpdateTable";
  readonly name: string;
  readonly change: CapacityChange & Partial<Pick<TableDefinition,
    "billingMode" | "deletionProtection" | "tableClass" | "settingsReplication" | "tags">>
    & { readonly encryption?: EncryptionChange; readonly stream?: StreamChange };
  /** One global secondary index made, deleted or given other capacity. */
  readonly indexUpdate?: IndexUpdate | undefined;
}

export type IndexUpdate =
  /** `attributes`: definitions of the index's key attributes, which the table may have already. */
  | { readonly kind: "create"; readonly index: NewIndex; readonly attributes: readonly KeyAttribute[] }
  /** `isVector`: it was named among the vector indexes. */
  | { readonly kind: "delete"; readonly name: string; readonly isVector?: boolean }
  | { readonly kind: "change"; readonly changes: readonly IndexCapacityChange[] };

export interface UpdateTimeToLiveCommand {
  readonly operation: "UpdateTimeToLive";
  readonly name: string;
  readonly attribute: string;
  readonly enabled: boolean;
}

/** Sets these tags and replaces their earlier values. */
export interface TagResourceCommand {
  readonly operation: "TagResource";
  readonly name: string;
  readonly tags: Readonly<Record<string, string>>;
}

export interface UntagResourceCommand {
  readonly operation: "UntagResource";
  readonly name: string;
  /** Keys that the table does not have are ignored. */
  readonly keys: readonly string[];
}

export interface SetResourcePolicyCommand {
  readonly operation: "SetResourcePolicy";
  readonly name: string;
  /** The label of a stream; absent: the policy is the table's. */
  readonly stream?: string | undefined;
  /** Absent: the policy is deleted. */
  readonly document?: string | undefined;
  /** The revision that has to be there, or NO_POLICY. */
  readonly expected?: string | undefined;
}

/** Has auto scaling follow the traffic of a table or index, or no longer. */
export interface SetScalingCommand {
  readonly operation: "SetScaling";
  readonly name: string;
  readonly whose: Pick<ScalableTarget, "index" | "direction">;
  /** Absent: no longer. */
  readonly target?: ScalableTarget | undefined;
  /** The command is ignored unless the stored target has this `versionOfTarget`. Absent: it is unconditional. */
  readonly expected?: string;
}

export interface SetInsightsCommand {
  readonly operation: "SetInsights";
  readonly name: string;
  readonly index?: string | undefined;
  /** Absent: they are disabled. */
  readonly mode?: KeyInsights["mode"] | undefined;
}

/** Has a table send its changes to a stream of Kinesis, or changes how or whether it does. */
export interface SetKinesisDestinationCommand {
  readonly operation: "SetKinesisDestination";
  readonly name: string;
  readonly change:
    | { readonly kind: "enable"; readonly streamArn: string; readonly precision?: KinesisDestination["precision"] }
    | { readonly kind: "update"; readonly streamArn: string; readonly precision: "MILLISECOND" | "MICROSECOND" }
    | { readonly kind: "disable"; readonly streamArn: string }
    /** By the routers: what was asked for at `changedAt` is done, or has failed. */
    | {
        readonly kind: "settle"; readonly number: number; readonly changedAt: number;
        readonly status: "ACTIVE" | "DISABLED" | "ENABLE_FAILED"; readonly problem?: string;
      };
}

/** The control plane does not know the region, but some of its messages name it. */
export interface InRegion {
  readonly region?: string | undefined;
}

export type TableCommand = MayWait & InRegion & (
  | CreateTableCommand | DeleteTableCommand | DescribeTableCommand | ListTablesCommand | UpdateTableCommand
  | TagResourceCommand | UntagResourceCommand | UpdateTimeToLiveCommand | SetResourcePolicyCommand
  | SetScalingCommand | SetInsightsCommand | SetKinesisDestinationCommand | BackupCommand
);

/** The sum over a table's partitions (one replica of each), as last reported. */
export interface TableSizes {
  readonly itemCount: number;
  readonly bytes: number;
  /** The sizes of the indexes, by their names. */
  readonly indexes?: Readonly<Record<string, { readonly itemCount: number; readonly bytes: number }>>;
}

/** The outcome of a command on one table. */
export interface TableOutcome {
  readonly table: TableDefinition;
  /** DescribeTable only. */
  readonly sizes?: TableSizes;
}

/** The outcome of ListTables. */
export interface TableListOutcome {
  readonly names: readonly string[];
  /** There are more after this name. */
  readonly last?: string;
}

/** What the control plane answers; `refused` becomes an exception at the router. */
export interface TableCommandOutcome extends Partial<TableOutcome>, Partial<TableListOutcome>, BackupOutcome {
  /** Of the resource policy that was put or deleted. */
  readonly policyRevision?: string | undefined;
  readonly refused?: { readonly type: string; readonly message: string };
}
