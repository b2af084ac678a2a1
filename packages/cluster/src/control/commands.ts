// All commands that the control plane accepts: table operations from routers (model/src/table-commands.ts),
// registration from nodes, and the changes that the autoadmin (the control plane's background planner) decides on. They
// are plain data for MessagePack.
//
// The body of a request with the method "control" is a ControlRequest, and that of its response a ControlOutcome.
import type { Blocker } from "./blockers.ts";
import type { AskToStopCommand, ReleaseStopCommand } from "@azimuth/model/maintenance/stop-commands.ts";
import type { LeaseRequest, Grants } from "@azimuth/capacity/lease.ts";
import type { FastClock } from "@azimuth/model/archives/archive-time.ts";
import type { GlobalTableEventCommand, JoinGlobalTableCommand } from "@azimuth/model/replicas/replica-commands.ts";
import type { TableCommand, TableCommandOutcome } from "@azimuth/model/table-commands.ts";
import type { SplitDone } from "../map/halves.ts";
import type { AccountEntry, CredentialRecord, NodeRecord, NodeState } from "../map/cluster-map.ts";
import type { MoveCause, SplitCause } from "../events/cluster-event.ts";

export interface RegisterNodeCommand {
  readonly operation: "RegisterNode";
  /** NodeRecord.protocol. */
  readonly protocol?: number;
  readonly name: string;
  readonly zone: string;
  readonly endpoint: string;
  /** The random identity of the data directory. A different one means that the disk was lost. */
  readonly incarnation: string;
  /**
   * The node number that a founder (one of the cluster's initial nodes) already uses. It is granted if it is free and
   * reserved for founders.
   */
  readonly founder?: number | undefined;
  readonly rootKey?: RootKey | undefined;
}

/** The root access key that a node was started with. */
export type RootKey = Pick<CredentialRecord, "accessKeyId" | "secretAccessKey">;

export interface SetNodeStateCommand {
  readonly operation: "SetNodeState";
  readonly node: number;
  readonly state: NodeState;
  /** The state that the node must be in. If absent, any state matches. */
  readonly from?: NodeState;
}

/** The actions that an operator can request for a node. "use" ends a drain; "remove" is for a node without replicas. */
export const nodeActions = ["drain", "use", "remove"] as const;
export type NodeAction = (typeof nodeActions)[number];

/**
 * An operator's action on a node. Its tag and member names are stored in the log of the control plane (Raft group 0),
 * so they cannot change.
 */
export interface NodeActionCommand {
  readonly operation: "NodeWish";
  readonly name: string;
  readonly wish: NodeAction;
  /** Whether a drain or a removal takes unsafe steps. It also applies to a drain in progress. */
  readonly force?: boolean;
}

/**
 * Asks what a drain would wait for, and changes nothing. It is rejected if the drain would be. It is no member of
 * NodeActionCommand, because version 0.8 would ignore that member and drain the node.
 */
export interface CheckDrainCommand {
  readonly operation: "CheckDrain";
  readonly name: string;
}

/** Is rejected if the removal of a node would be, and changes nothing. */
export interface CheckRemovalCommand {
  readonly operation: "CheckRemoval";
  readonly name: string;
}

export interface CreateCredentialCommand {
  readonly operation: "CreateCredential";
  readonly userName: string;
  /** The access key that is deleted in the same step. If it is already deleted, nothing is created. */
  readonly replaces?: string;
}

export interface DeleteCredentialCommand {
  readonly operation: "DeleteCredential";
  readonly accessKeyId: string;
}

/**
 * Changes the account (the IAM records) if it is at the given version, and is ignored otherwise. Without changes it
 * only checks the version.
 */
export interface ChangeAccountCommand {
  readonly operation: "ChangeAccount";
  readonly version: number;
  /** The entries to write. An empty text deletes its entry. */
  readonly changes: readonly AccountEntry[];
  /** The root access keys that replace all others. Only a further region sends them, as a copy of the first's. */
  readonly credentials?: readonly CredentialRecord[];
}

/** Initializes an empty control plane: the cluster id, the record of group 0 and the first credential. */
export interface BootstrapCommand {
  readonly operation: "Bootstrap";
  readonly voters: readonly number[];
  /** The node numbers of the founding members, by their position in the list, whether or not they hold group 0. */
  readonly foundingNodes?: readonly number[];
  /** True if the cluster has had an encryption key since its first start. */
  readonly isEncrypted?: boolean;
  /** The first credential. If absent, one is generated. */
  readonly rootKey?: RootKey | undefined;
}

/** Records that every object of the archive (the backup store) is now encrypted. It cannot be undone. */
export interface ArchiveEncryptedCommand {
  readonly operation: "ArchiveEncrypted";
}

/** Raises NodeRecord.protocolMin, before a format is first written. It is ignored unless all nodes run and read it. */
export interface RequireProtocolCommand {
  readonly operation: "RequireProtocol";
  readonly protocol: number;
}

/** Removes some of the deleted tables that are kept for their streams. Repeat it until no table is left. */
export interface DropDeletedTablesCommand {
  readonly operation: "DropDeletedTables";
}

/**
 * An event that the autoadmin reports. Each is checked against the current state, so a repeated or late one has no
 * effect.
 */
export interface TableEventCommand {
  readonly operation: "TableEvent";
  readonly tableId: number;
  /** The event. "filled" comes from the process that loaded items from another source into a new table. */
  readonly event: "partitions-ready" | "replicas-gone" | "filled";
  /** With "partitions-ready": the stream that all partitions have opened or closed, if it was changed. */
  readonly stream?: number | undefined;
}

/** An event that the partitions of a table have reported about its archive. */
export type ArchiveEventCommand = { readonly operation: "ArchiveEvent" } &
  /** All items are archived, so every point in time from `from` on can be restored. */
  (
    | { readonly event: "based"; readonly tableId: number; readonly number: number; readonly from: number }
    /** The archives of all tables with point-in-time recovery are to be completed up to this time. */
    | { readonly event: "checkpoint"; readonly time: number }
    | ClocksCheckedEvent
    /** Two clocks showed these times, and no third one decided between them until "clocks-agreed". */
    | { readonly event: "clocks-disputed"; readonly earliest: number; readonly latest: number }
    | { readonly event: "clocks-agreed"; readonly at: number }
    /** The restore cannot proceed, so its table is deleted. */
    | { readonly event: "restore-failed"; readonly tableId: number; readonly reason: string }
    /** Further changes need not be archived. */
    | { readonly event: "unneeded"; readonly tableId: number }
    /** `time` is the point in time that the backup captures. */
    | { readonly event: "backup-dated"; readonly backup: string; readonly time: number }
    /** No write that begins from now on is in the backup. */
    | { readonly event: "backup-fixed"; readonly backup: string; readonly itemCount: number; readonly bytes: number }
    | { readonly event: "backup-made"; readonly backup: string; readonly itemCount: number; readonly bytes: number }
    /** With `unlessFixed`, a router withdraws a backup, unless another attempt may have acknowledged it. */
    | { readonly event: "backup-expired"; readonly backup: string; readonly unlessFixed?: boolean }
    /**
     * "restore-ready": the archive is complete up to the restore point.
     * "restore-done": the restored table has all items.
     */
    | { readonly event: "restore-ready" | "restore-done"; readonly tableId: number }
  );

/** From the time `at` on, all tables with point-in-time recovery have this offset and these fast clocks. */
export interface ClocksCheckedEvent {
  readonly event: "clocks-checked";
  readonly at: number;
  readonly offsetMs: number;
  readonly fastClocks: readonly FastClock[];
  /** The tables that have timestamps in the future, each with its ClockShift.since. */
  readonly ahead: readonly { readonly tableId: number; readonly since?: number }[];
  /** If present, the new shift replaces those with a larger offset than this. */
  readonly replacesAbove?: number | undefined;
}

export interface IndexEventCommand {
  readonly operation: "IndexEvent";
  readonly tableId: number;
  readonly indexId: number;
  /**
   * "allocated": the index's partitions have leaders. "built": every base partition has backfilled it. "gone": no node
   * holds a replica of it any more.
   */
  readonly event: "allocated" | "built" | "gone";
}

export interface ForgetNodeCommand {
  readonly operation: "ForgetNode";
  readonly node: number;
}

/** Starts a membership change: a new replica on node `node` (0: none) replaces the replica `remove` (0: none). */
export interface StartReplacementCommand {
  readonly operation: "StartReplacement";
  readonly partition: number;
  readonly configEpoch: number;
  readonly remove: number;
  readonly node: number;
  readonly why?: MoveCause;
}

/** Requests a split, for an operator or the autoadmin. It is rejected during a membership change of the partition. */
export interface StartSplitCommand {
  readonly operation: "StartSplit";
  readonly partition: number;
  /** The first token (key hash) of the second half. The default is the middle of the range. */
  readonly at?: string | undefined;
  /** The epoch (version) of the range on which the request is based. If absent, any epoch matches. */
  readonly epoch?: number | undefined;
  /** The autoadmin's reason. An operator's request has none. */
  readonly why?: SplitCause;
}

/** Records a split that is in the partition's log, with both halves as its leader reported them. */
export interface RecordSplitCommand extends SplitDone {
  readonly operation: "RecordSplit";
  readonly partition: number;
}

/** Cancels a replacement whose new replica cannot be set up and is not, or no longer, a member of the group. */
export interface CancelReplacementCommand {
  readonly operation: "CancelReplacement";
  readonly partition: number;
  readonly configEpoch: number;
}

/** Records the group's membership as of `configIndex` in its log, as one of its replicas reported it. */
export interface RecordMembershipCommand {
  readonly operation: "RecordMembership";
  readonly partition: number;
  readonly configEpoch: number;
  readonly configIndex: number;
  readonly voters: readonly number[];
}

/** A change of provisioned capacity by auto scaling. */
export interface ScaleCommand {
  readonly operation: "Scale";
  readonly tableId: number;
  /** The global index to scale. If absent, the table itself is scaled. */
  readonly index?: string | undefined;
  readonly direction: "read" | "write";
  readonly from: number;
  readonly units: number;
}

/** Leases a router its share of the tables' capacity. The lease is not stored. */
export interface DrawCapacityCommand {
  readonly operation: "DrawCapacity";
  readonly router: string;
  readonly draws: readonly LeaseRequest[];
}

export type ControlCommand =
  | TableCommand
  | RegisterNodeCommand
  | SetNodeStateCommand
  | NodeActionCommand
  | CheckDrainCommand
  | CheckRemovalCommand
  | AskToStopCommand
  | ReleaseStopCommand
  | ForgetNodeCommand
  | ArchiveEncryptedCommand
  | RequireProtocolCommand
  | CreateCredentialCommand
  | DeleteCredentialCommand
  | ChangeAccountCommand
  | BootstrapCommand
  | TableEventCommand
  | ArchiveEventCommand
  | IndexEventCommand
  | StartReplacementCommand
  | CancelReplacementCommand
  | RecordMembershipCommand
  | StartSplitCommand
  | RecordSplitCommand
  | ScaleCommand
  | JoinGlobalTableCommand
  | GlobalTableEventCommand
  | DropDeletedTablesCommand;

/** Any request to the control plane's leader. */
export type ControlRequest = ControlCommand | DrawCapacityCommand;

/** The outcome of a control request. Which members are present depends on the operation. */
export interface ControlOutcome extends TableCommandOutcome {
  readonly node?: NodeRecord;
  /** For a check: why the step is not safe now. It is empty if the step is safe. */
  readonly blockers?: readonly Blocker[];
  /** For StartSplit: the number of the new partition, and its first token. */
  readonly child?: number;
  readonly at?: string;
  readonly credential?: CredentialRecord;
  /** For ChangeAccount: the account's version after the change. */
  readonly accountVersion?: number;
  /** For ListTables: a map revision that includes every change acknowledged before the command. */
  readonly mapRevision?: number;
  /** For DropDeletedTables: the number of tables that a later command can remove. */
  readonly tablesLeft?: number;
  /** For DrawCapacity: the leased capacity. */
  readonly grants?: Grants;
  /** True if the command came too late and changed nothing. */
  readonly ignored?: boolean;
}

export type ControlResponse =
  | { readonly status: "ok"; readonly outcome: ControlOutcome }
  /** `leader` is a node number, 0 when unknown. */
  | { readonly status: "not-leader"; readonly leader: number }
  /** The command may or may not have been executed. */
  | { readonly status: "unavailable"; readonly reason: string };

/** Returns the command for an operator's action on a node. Its names are part of the wire format. */
export function nodeActionCommand(name: string, action: NodeAction, { force = false } = {}): NodeActionCommand {
  return { operation: "NodeWish", name, wish: action, ...(force && { force }) };
}
