// The records that make up the control plane's state, and the effects that change them. An entry of its Raft log (group
// 0) is a list of effects, each the put or delete of a record; a record on disk is the JSON of its value under
// storage's control key space.
//
// The records are JSON and not binary, because they are few and small, people read them, and they change rarely.
import { assert } from "@azimuth/foundation/assert.ts";
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import type { BackupRecord } from "@azimuth/model/backup.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { AccountEntry, CredentialRecord, NodeRecord, PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { ControlOutcome } from "@azimuth/cluster/control/commands.ts";
import type { NumberedEvent } from "@azimuth/cluster/events/cluster-event.ts";

/** The cluster's identity and counters. Numbers are never reused. */
export interface ClusterMeta {
  readonly clusterId: string;
  readonly createdAt: number;
  readonly nextNode: number;
  readonly nextTable: number;
  readonly nextPartition: number;
  /** The number of the last event (decide/events.ts). Absent before the first. */
  readonly eventCount?: number;
  /** Numbers that the founding members of group 0 use and have not registered yet. */
  readonly founders: readonly number[];
  /** Every object of the archive (the object store of backups) is encrypted with the cluster key. */
  readonly isArchiveEncrypted?: boolean;
  /** The SHA-256 of the root key that each node was last started with, by its name. Absent if none ever had one. */
  readonly rootKeys?: readonly { readonly node: string; readonly digest: string }[];
  /** The latest restores that failed, by the name of their table, until that name is used again. */
  readonly failedRestores?: readonly { readonly name: string; readonly reason: string }[];
  /** The permissions to stop that have not been released (stops/). Absent if there are none. */
  readonly stops?: readonly StopGrant[];
}

export interface StopGrant {
  /** The name of a node or a router. */
  readonly name: string;
  /** The operation that has the permission. */
  readonly holder: string;
  /** The NodeReport.session of the node's process at the time, if it had reported. */
  readonly session?: string | undefined;
}

/** The partitions that a deleted table had, until no node holds a replica of them any more. */
export interface DroppingRecord {
  readonly tableId: number;
  readonly partitions: readonly number[];
  /** The voter sets that the partitions may have had, each of which could keep serving one. Absent in old records. */
  readonly voters?: readonly (readonly number[])[];
}

/** The recorded response to a table command, for later retries. */
export interface ResponseRecord {
  /** Identity of the command over all its attempts, in hex. */
  readonly token: string;
  /** Records are numbered in log order; the oldest are deleted. */
  readonly number: number;
  /** Whether a retry left the record, rather than the command's first attempt. */
  readonly fromRetry: boolean;
  readonly outcome: ControlOutcome;
}

export interface RecordByKind {
  readonly meta: ClusterMeta;
  readonly node: NodeRecord;
  readonly table: TableDefinition;
  readonly dropping: DroppingRecord;
  readonly partition: PartitionRecord;
  readonly credential: CredentialRecord;
  readonly account: AccountEntry;
  readonly answer: ResponseRecord;
  readonly backup: BackupRecord;
}

export type RecordKind = keyof RecordByKind;

export type PutEffect = {
  readonly [Kind in RecordKind]: {
    readonly kind: "put";
    readonly record: Kind;
    readonly id: string;
    readonly value: RecordByKind[Kind];
  };
}[RecordKind];

export type ControlEffect = (PutEffect | DeleteEffect) & {
  /** The events of the decision that this effect ends. They are in the log only, and older versions ignore them. */
  readonly events?: readonly NumberedEvent[];
};

interface DeleteEffect {
  readonly kind: "delete";
  readonly record: RecordKind;
  readonly id: string;
}

export function eventsIn(effects: readonly ControlEffect[]): readonly NumberedEvent[] {
  return effects.flatMap(({ events = [] }) => events);
}

export const metaId = "cluster";

export function putMeta(value: ClusterMeta): ControlEffect {
  return { kind: "put", record: "meta", id: metaId, value };
}

export function putNode(value: NodeRecord): ControlEffect {
  return { kind: "put", record: "node", id: String(value.number), value };
}

export function putTable(value: TableDefinition): ControlEffect {
  return { kind: "put", record: "table", id: String(value.tableId), value };
}

export function putBackup(value: BackupRecord): ControlEffect {
  return { kind: "put", record: "backup", id: value.id, value };
}

export function putPartition(value: PartitionRecord): ControlEffect {
  return { kind: "put", record: "partition", id: String(value.partition), value };
}

export function encodeEffects(effects: readonly ControlEffect[]): Uint8Array {
  assert(effects.length > 0, "an entry without effects has no reason to be in the log");
  return utf8(JSON.stringify(effects));
}

export function decodeEffects(data: Uint8Array): readonly ControlEffect[] {
  return JSON.parse(fromUtf8(data)) as readonly ControlEffect[];
}

export function encodeValue(value: unknown): Uint8Array {
  return utf8(JSON.stringify(value));
}

export function decodeValue(bytes: Uint8Array): unknown {
  return JSON.parse(fromUtf8(bytes));
}
