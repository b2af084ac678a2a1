// Turns the control plane's state into the cluster map that other processes follow: the whole map, or the
// changes above a revision (the index of a log entry that changed the map).
//
// Changes are remembered by revision for a while, in memory only. A process whose revision is older than that
// (after a restart of this replica, or after a long absence) gets the whole map.
import { buggify } from "@azimuth/foundation/buggify.ts";
import { controlGroup, type ClusterMap } from "@azimuth/cluster/map/cluster-map.ts";
import type { ControlEffect, RecordKind } from "./control-records.ts";
import type { ControlState } from "./control-state.ts";
import type { MapDelta } from "@azimuth/cluster/map/watch.ts";

/** The limit on remembered changes; above it, the older half is dropped. */
const changesMax = 20_000;

interface Change {
  readonly revision: number;
  readonly record: RecordKind;
  readonly id: string;
}

export class ChangeHistory {
  #changes: Change[] = [];
  /** Changes at or below this revision are not remembered. */
  #compactedThrough = 0;
  #revision = 0;

  get revision(): number {
    return this.#revision;
  }

  /** Starts again from a state whose changes are not known one by one. */
  reset(revision: number): void {
    this.#changes = [];
    this.#compactedThrough = revision;
    this.#revision = revision;
  }

  add(revision: number, effects: readonly ControlEffect[]): void {
    this.#revision = revision;
    for (const effect of effects) this.#changes.push({ revision, record: effect.record, id: effect.id });
    if (this.#changes.length <= changesMax) return;
    const forgotten = this.#changes.splice(0, this.#changes.length - changesMax / 2);
    this.#compactedThrough = (forgotten.at(-1) as Change).revision;
  }

  /** Returns the changes above a revision; undefined if `since` is too old. */
  since(since: number): readonly Change[] | undefined {
    if (since < this.#compactedThrough) return undefined;
    let first = this.#changes.length;
    while (first > 0 && (this.#changes[first - 1] as Change).revision > since) first--;
    return this.#changes.slice(first);
  }
}

export function clusterMapOf(state: ControlState, revision: number): ClusterMap {
  return {
    clusterId: state.meta?.clusterId ?? "",
    revision,
    nextTable: state.meta?.nextTable ?? 0,
    nextPartition: state.meta?.nextPartition ?? 0,
    ...(state.meta?.isArchiveEncrypted === true ? { isArchiveEncrypted: true } : {}),
    control: state.control,
    nodes: [...state.nodes.values()],
    tables: [...state.tables.values()],
    partitions: [...state.partitions.values()],
    credentials: [...state.credentials.values()],
    account: [...state.account.values()],
  };
}

/** Returns the changes that a follower at `since` lacks; undefined if it lacks none, or is ahead of this replica. */
export function deltaSince(state: ControlState, history: ChangeHistory, since: number): MapDelta | undefined {
  if (since >= history.revision || state.meta === undefined) return undefined;
  const changes = buggify("a watcher is sent the whole map") ? undefined : history.since(since);
  const map = clusterMapOf(state, history.revision);
  const nothing = { nodes: [], tables: [], partitions: [], credentials: [] };
  if (changes === undefined) return { ...map, since: 0, full: true, deleted: nothing };
  const changed = new Set(changes.map((change) => `${change.record}/${change.id}`));
  const deletedIds = (record: RecordKind, exists: (id: string) => boolean): string[] =>
    [...changed].filter((key) => key.startsWith(`${record}/`)).map((key) => key.slice(record.length + 1))
      .filter((id) => !exists(id));
  const isTablePartition = (id: number): boolean => id !== controlGroup;
  return {
    clusterId: map.clusterId,
    revision: map.revision,
    since,
    full: false,
    nextTable: map.nextTable,
    nextPartition: map.nextPartition,
    ...(map.isArchiveEncrypted === true ? { isArchiveEncrypted: true } : {}),
    control: map.control,
    nodes: map.nodes.filter((node) => changed.has(`node/${node.number}`)),
    tables: map.tables.filter((table) => changed.has(`table/${table.tableId}`)),
    partitions: map.partitions.filter((partition) => changed.has(`partition/${partition.partition}`)),
    credentials: map.credentials.filter((credential) => changed.has(`credential/${credential.accessKeyId}`)),
    account: map.account?.filter(({ id }) => changed.has(`account/${id}`)),
    deleted: {
      nodes: deletedIds("node", (id) => state.nodes.has(Number(id))).map(Number),
      tables: deletedIds("table", (id) => state.tables.has(Number(id))).map(Number),
      partitions: deletedIds("partition", (id) => state.group(Number(id)) !== undefined).map(Number)
        .filter(isTablePartition),
      credentials: deletedIds("credential", (id) => state.credentials.has(id)),
      account: deletedIds("account", (id) => state.account.has(id)),
    },
  };
}
