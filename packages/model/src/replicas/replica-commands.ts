// The control plane's commands on global tables: clients' changes of replicas, and the steps by which the routers
// execute them (packages/global-tables, membership). All are plain data for MessagePack.
import type { Consistency, GlobalState } from "../global-table.ts";
import type { ScalableTarget } from "../scaling.ts";
import type { TableDefinition } from "../table.ts";

/** An UpdateTable or UpdateTableReplicaAutoScaling that concerns replicas. */
export interface UpdateReplicasCommand {
  readonly operation: "UpdateReplicas";
  readonly name: string;
  readonly change: ReplicaChange;
  /** What the router found out before it sent the command. */
  readonly findings?: ReplicaFindings;
}

export type ReplicaChange =
  | CreateReplicas
  | { readonly kind: "update"; readonly replicas: readonly ReplicaSettings[] }
  | { readonly kind: "delete"; readonly regions: readonly string[]; readonly witness?: string | undefined }
  | { readonly kind: "disassociate" }
  | { readonly kind: "protect"; readonly isProtected: boolean }
  | { readonly kind: "scale"; readonly changes: readonly ScalingChange[] };

export interface CreateReplicas {
  readonly kind: "create";
  readonly consistency?: Consistency | undefined;
  readonly replicas: readonly ReplicaSettings[];
  readonly witness?: string | undefined;
}

export interface ReplicaSettings {
  readonly region: string;
  /** The KMS key as the request named it, and its ARN if the region has no keys of its own. */
  readonly key?: { readonly named: string; readonly arn: string } | undefined;
  readonly tableClass?: TableDefinition["tableClass"] | undefined;
  readonly reads: readonly ReadOverride[];
}

/** The read capacity of a replica's table or of one of its global indexes. A maximum of -1 removes it. */
export interface ReadOverride {
  readonly index?: string | undefined;
  readonly units?: number | undefined;
  readonly maximum?: number | undefined;
}

/** Sets the auto scaling of writes in all replicas, or of reads in one. */
export interface ScalingChange extends Pick<ScalableTarget, "direction"> {
  readonly index?: string | undefined;
  /** The region whose reads are scaled. */
  readonly region?: string | undefined;
  /** If absent, auto scaling is disabled. */
  readonly tracking?: TargetTracking | undefined;
}

export interface TargetTracking {
  readonly minUnits: number;
  readonly maxUnits: number;
  readonly policyName?: string | undefined;
  readonly percent: number;
  readonly outCooldownSeconds?: number | undefined;
  readonly inCooldownSeconds?: number | undefined;
  readonly isInDisabled?: boolean | undefined;
}

export interface ReplicaFindings {
  /** Whether the table has items. It is determined only for a new strongly consistent table. */
  readonly hasItems: boolean;
  /** The regions that responded. */
  readonly regions: readonly RegionFinding[];
  /** The regions that were asked and did not respond. */
  readonly unreachable?: readonly string[];
}

export interface RegionFinding {
  readonly region: string;
  /** Whether the region has a table of this name. */
  readonly hasTable: boolean;
  readonly isProtected: boolean;
  /** The ARN of the requested KMS key, or why it cannot be used. Both are absent if the region has no keys. */
  readonly keyArn?: string | undefined;
  readonly keyProblem?: string | undefined;
}

/** Creates this region's replica or witness. It is idempotent. */
export interface JoinGlobalTableCommand {
  readonly operation: "JoinGlobalTable";
  readonly region: string;
  /** The table of the region that adds the member. */
  readonly source: TableDefinition;
}

/** A step of a membership change. It is ignored unless it is still due, and its outcome has the current table. */
export interface GlobalTableEventCommand {
  readonly operation: "GlobalTableEvent";
  readonly name: string;
  readonly globalId: string;
  /** The id of this region's member. If absent, any matches. */
  readonly memberId?: string;
  readonly event: GlobalTableEvent;
}

export type GlobalTableEvent =
  /** Another region has sent its copy. */
  | { readonly kind: "received"; readonly state: GlobalState }
  /** The requested members may be created, or may not because the table has items. */
  | { readonly kind: "request-accepted" | "request-failed" }
  /** The member's region has created its table, has refused to, or no longer has it. */
  | { readonly kind: "created" | "creation-failed" | "departed"; readonly member: string }
  /** This region's new member has all items. Then its table has become ACTIVE. */
  | { readonly kind: "filled" | "activated" }
  /** The writes of these members are safe, or are no longer waited for. */
  | { readonly kind: "drained"; readonly members: readonly string[] }
  /** This region's table is deleted, or remains as a regional table. */
  | { readonly kind: "discard" | "detach" }
  /** The outstanding writes of the disassociation that began at `since` have been delivered, or were not in time. */
  | { readonly kind: "disassociated" | "disassociation-failed"; readonly since: number }
  /** The table lacks an index that the settings have, or has one that they lack. */
  | { readonly kind: "index-due" };
