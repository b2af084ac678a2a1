// All commands that the control plane takes: table operations from routers (model/src/table-commands.ts),
// registration from nodes, and the changes that the autoadmin decides on. Plain data for MessagePack.
//
// A control request (method "control") carries a ControlRequest in its body; the answer is a ControlOutcome.
import type { Draw, Grants } from "@azimuth/capacity/draw.ts";
import type { TableCommand, TableCommandOutcome } from "@azimuth/model/table-commands.ts";
import type { SplitDone } from "../map/halves.ts";
import type { AccountEntry, CredentialRecord, NodeRecord, NodeState } from "../map/cluster-map.ts";

export interface RegisterNodeCommand {
  readonly operation: "RegisterNode";
  readonly name: string;
  readonly zone: string;
  readonly endpoint: string;
  /** Random identity of the data directory: another one means that the disk was lost. */
  readonly incarnation: string;
  /** The number a founding member already goes by. Taken if it is free and reserved for founders. */
  readonly founder?: number | undefined;
}

export interface SetNodeStateCommand {
  readonly operation: "SetNodeState";
  readonly node: number;
  readonly state: NodeState;
  /** Only from this state. Absent: whatever it is. */
  readonly from?: NodeState;
}

/** What an operator wishes for a node. "use" ends a drain; "remove" is for a node that holds nothing. */
export const nodeActions = ["drain", "use", "remove"] as const;
export type NodeAction = (typeof nodeActions)[number];

export interface NodeActionCommand {
  readonly operation: "NodeWish";
  readonly name: string;
  readonly wish: NodeAction;
}

export interface CreateCredentialCommand {
  readonly operation: "CreateCredential";
  readonly userName: string;
  /** The access key that ends in the same step. Nothing is created if it is gone already. */
  readonly replaces?: string;
}

export interface DeleteCredentialCommand {
  readonly operation: "DeleteCredential";
  readonly accessKeyId: string;
}

/** Is ignored unless the account is at this version. Without changes it only asks whether that is so. */
export interface ChangeAccountCommand {
  readonly operation: "ChangeAccount";
  readonly version: number;
  /** An empty text deletes its entry. */
  readonly changes: readonly AccountEntry[];
}

/** Sets up an empty control plane: cluster id, the record of group 0, the first credential. */
export interface BootstrapCommand {
  readonly operation: "Bootstrap";
  readonly voters: readonly number[];
  /** Numbers that the founding members took by their position, whether or not they hold group 0. */
  readonly foundingNodes?: readonly number[];
  /** The cluster has a key from its first start. */
  readonly isEncrypted?: boolean;
}

/** Records that the conversion of the archive is complete. It cannot be undone. */
export interface ArchiveEncryptedCommand {
  readonly operation: "ArchiveEncrypted";
}

/** The autoadmin's own. Each is decided again against the state, so that a repeated or late one does nothing. */
export interface TableEventCommand {
  readonly operation: "TableEvent";
  readonly tableId: number;
  /** "filled" comes from the process that put items from elsewhere into a new table. */
  readonly event: "partitions-ready" | "replicas-gone" | "filled";
  /** With "partitions-ready": the stream that all of them have opened or closed, if it was changed. */
  readonly stream?: number | undefined;
}

/** What the partitions of a table have reported of its archive. */
export type ArchiveEventCommand = { readonly operation: "ArchiveEvent" } & (
  /** All items are archived: every moment from `from` on can be had. */
  | { readonly event: "based"; readonly tableId: number; readonly number: number; readonly from: number }
  /** Nothing needs what changes from now on. */
  | { readonly event: "unneeded"; readonly tableId: number }
  /** As "based", for a backup: it will be of this moment. */
  | { readonly event: "backup-dated"; readonly backup: string; readonly time: number }
  | { readonly event: "backup-made"; readonly backup: string; readonly itemCount: number; readonly bytes: number }
  | { readonly event: "backup-expired"; readonly backup: string }
  /** The archive is complete up to the moment that is to be restored; the restored table has all items. */
  | { readonly event: "restore-ready" | "restore-done"; readonly tableId: number }
);

export interface IndexEventCommand {
  readonly operation: "IndexEvent";
  readonly tableId: number;
  readonly indexId: number;
  /** Its partitions have leaders; every base partition has filled it; no node holds a replica of it any more. */
  readonly event: "allocated" | "built" | "gone";
}

export interface ForgetNodeCommand {
  readonly operation: "ForgetNode";
  readonly node: number;
}

/** Opens a change of membership: `remove` (0: none) gives way to a new replica on node `node` (0: none). */
export interface StartReplacementCommand {
  readonly operation: "StartReplacement";
  readonly partition: number;
  readonly configEpoch: number;
  readonly remove: number;
  readonly node: number;
}

/** Asks for a split; an operator's or the autoadmin's. Refused while the partition's membership changes. */
export interface StartSplitCommand {
  readonly operation: "StartSplit";
  readonly partition: number;
  /** First token of the second half; the middle of the range when absent. */
  readonly at?: string | undefined;
  /** The range that was looked at; absent: whichever it is. */
  readonly epoch?: number | undefined;
}

/** The partition's log has the split: both halves as its leader reported them. */
export interface RecordSplitCommand extends SplitDone {
  readonly operation: "RecordSplit";
  readonly partition: number;
}

/** Gives up a replacement whose new replica cannot come: the group does not have it (any more). */
export interface CancelReplacementCommand {
  readonly operation: "CancelReplacement";
  readonly partition: number;
  readonly configEpoch: number;
}

/** The group's own membership as of `configIndex` of its log, as one of its replicas reported it. */
export interface RecordMembershipCommand {
  readonly operation: "RecordMembership";
  readonly partition: number;
  readonly configEpoch: number;
  readonly configIndex: number;
  readonly voters: readonly number[];
}

/** A change of provisioned units that auto scaling makes. */
export interface ScaleCommand {
  readonly operation: "Scale";
  readonly tableId: number;
  /** Absent: the table's own capacity. */
  readonly index?: string | undefined;
  readonly direction: "read" | "write";
  readonly from: number;
  readonly units: number;
}

/** A router draws its part of what tables may use; nothing of it is stored. */
export interface DrawCapacityCommand {
  readonly operation: "DrawCapacity";
  readonly router: string;
  readonly draws: readonly Draw[];
}

export type ControlCommand =
  | TableCommand
  | RegisterNodeCommand | SetNodeStateCommand | NodeActionCommand | ForgetNodeCommand | ArchiveEncryptedCommand
  | CreateCredentialCommand | DeleteCredentialCommand | ChangeAccountCommand
  | BootstrapCommand | TableEventCommand | ArchiveEventCommand | IndexEventCommand | StartReplacementCommand
  | CancelReplacementCommand | RecordMembershipCommand | StartSplitCommand | RecordSplitCommand
  | ScaleCommand;

/** Everything that the control plane's leader is asked for. */
export type ControlRequest = ControlCommand | DrawCapacityCommand;

/** Members depend on the operation. */
export interface ControlOutcome extends TableCommandOutcome {
  readonly node?: NodeRecord;
  /** StartSplit: number of the partition that will begin, and its first token. */
  readonly child?: number;
  readonly at?: string;
  readonly credential?: CredentialRecord;
  /** ChangeAccount: the version after it. */
  readonly accountVersion?: number;
  /** ListTables: a revision of the map that has every change acknowledged before the command. */
  readonly mapRevision?: number;
  /** DrawCapacity. */
  readonly grants?: Grants;
  /** A command that came too late and changed nothing. */
  readonly ignored?: boolean;
}

export type ControlAnswer =
  | { readonly status: "ok"; readonly outcome: ControlOutcome }
  /** `leader` is a node number, 0 when unknown. */
  | { readonly status: "not-leader"; readonly leader: number }
  /** The command may or may not have been carried out. */
  | { readonly status: "unavailable"; readonly reason: string };
