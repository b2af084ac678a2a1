// Keeps the replicas on this node as the cluster map says: creates missing ones and destroys those that the map no
// longer has. A child (the new half of a split) that the map gives this node waits until no replica here holds its
// range any more: until the replica of its parent has been split, replaced by a snapshot, or destroyed.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { controlGroup, type PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import {
  existingGroups,
  reconcile as compare,
  type GroupLookup,
  type WantedReplica,
} from "@azimuth/cluster/map/replica-fate.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { localIndexesOf } from "@azimuth/operations/index-entries.ts";
import type { PartitionDescriptor } from "@azimuth/partition/descriptor.ts";
import type { Partition } from "@azimuth/partition/partition.ts";
import { emptyConfig } from "@azimuth/raft/membership/configuration.ts";
import type { CreateGroupOptions, ReplicationHost } from "@azimuth/replication/host-api.ts";
import type { Engine } from "@azimuth/storage/engine.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import type { HeldReplicas } from "./held-replicas.ts";
import type { LostReplicas } from "./lost-replicas.ts";
import type { ReplicaList } from "./replica-list.ts";

/** The number of groups with new tombstones at which those of deleted groups are compacted. */
export const newTombstonesMax = 64;

/** Creates a replica here; `started` runs once it is durable. */
export type StartReplica = (
  options: Omit<CreateGroupOptions, "machine">,
  descriptor: PartitionDescriptor,
  started: () => void,
) => void;

export interface ReconcilerParts {
  readonly host: ReplicationHost;
  readonly engine: Engine;
  readonly log: Logger;
  readonly logStore: LogStore;
  readonly held: HeldReplicas;
  readonly list: ReplicaList;
  readonly lost: LostReplicas;
  /** This node's number. */
  node(): number;
  /** Makes the cluster map durable, before a replica is created or destroyed because of it. */
  flushMap(): void;
  findTable(tableOrIndexId: number): TableDefinition | undefined;
  open(descriptor: PartitionDescriptor): Partition;
  /** Deletes the pending children of a destroyed replica. */
  abandonChildren(parent: Partition, done: () => void): void;
  /** Called when a replica was created or destroyed. */
  changed(): void;
}

export class Reconciler {
  readonly #parts: ReconcilerParts;
  /**
   * Whether the children of splits that a crash interrupted are known (pending-children.ts). Before that, one could be
   * mistaken for a replica that needs a snapshot.
   */
  #isReady = false;
  #map: GroupLookup | undefined;
  /** The number of groups with tombstones that calls for the next compaction; infinite during one. */
  #compactionThreshold = newTombstonesMax;

  constructor(parts: ReconcilerParts) {
    this.#parts = parts;
  }

  follow(map: GroupLookup): void {
    this.#map = map;
    if (!this.#isReady) return;
    const { held, list, lost, logStore, node, findTable } = this.#parts;
    const here = logStore.groups().map(({ group, replica }) => ({ group, replica }));
    const changes = compare(map, node(), here, (group, replica) => logStore.wasRemoved(group, replica));
    // The control plane's replica is managed separately (control-membership.ts).
    for (const { group } of changes.destroy) {
      if (group !== controlGroup && !held.busy.has(group)) this.#destroy(group);
    }
    lost.follow(map);
    if (changes.destroy.length === 0 && held.busy.size === 0) this.#maybeCompactTombstones(map);
    const missing = changes.create.filter(
      ({ group, partition }) =>
        group !== controlGroup && !held.busy.has(group) && !lost.has(group) && !held.isHeldByAnother(partition),
    );
    if (missing.length === 0) return;
    this.#parts.flushMap();
    for (const { partition } of missing) list.put(descriptorOf(partition, findTable));
    list.save();
    for (const wanted of missing) this.#create(wanted);
  }

  ready(): void {
    this.#isReady = true;
    this.again();
  }

  /** Reconciles again after a local change, which may unblock postponed work. */
  again(): void {
    if (this.#map !== undefined) this.follow(this.#map);
  }

  /**
   * A child that counts as removed is not created, and nothing would delete its data. So no replica of a deleted table
   * may be left here that could still split, and the deletion of its pending children must be durable.
   */
  #maybeCompactTombstones(map: GroupLookup): void {
    const { engine, logStore, lost } = this.#parts;
    if (logStore.tombstoneCount < this.#compactionThreshold) return;
    this.#compactionThreshold = Infinity;
    const deleted = {
      below: map.nextPartition,
      except: new Set([controlGroup, ...existingGroups(map), ...lost.groups()]),
    };
    engine.flush(() => {
      logStore.compactTombstones(deleted);
      this.#compactionThreshold = logStore.tombstoneCount + newTombstonesMax;
    });
  }

  #create({ group, replica, partition, bootstraps }: WantedReplica): void {
    const { log, findTable } = this.#parts;
    const bootstrap = bootstraps ? { ...emptyConfig, voters: partition.bootstrap } : undefined;
    log.info("creating a replica", { partition: group, replica, founding: bootstraps });
    this.start({ group, replica, bootstrap }, descriptorOf(partition, findTable), () => {});
  }

  start: StartReplica = (options, descriptor, started) => {
    const { host, held, list, open } = this.#parts;
    const { group, replica } = options;
    const machine = open(descriptor);
    held.partitions.set(group, machine);
    held.busy.add(group);
    host.createGroup({ ...options, machine }, () => {
      const listed = list.get(group);
      if (listed !== undefined) list.put({ ...listed, replica });
      list.saveSoon();
      started();
      this.settled(group);
    });
  };

  #destroy(group: number): void {
    const { host, log, held, list, abandonChildren } = this.#parts;
    this.#parts.flushMap();
    const replica = held.partitions.get(group);
    held.busy.add(group);
    log.info("destroying a replica", { partition: group });
    // The replica was destroyed and dropped from the list before, but log damage erased the record of its removal.
    if (replica === undefined) return host.destroyGroup(group, () => this.settled(group));
    replica.close();
    held.partitions.delete(group);
    held.leaving.set(group, replica);
    host.destroyGroup(group, () =>
      abandonChildren(replica, () => {
        held.leaving.delete(group);
        list.remove(group);
        this.settled(group);
      }),
    );
  }

  /** Called when a replica has been created or destroyed. */
  settled(group: number): void {
    this.#parts.held.busy.delete(group);
    this.#parts.changed();
    this.again();
  }
}

/** Local indexes are made with the table, so the map that has the partition has them, too. */
function descriptorOf(record: PartitionRecord, findTable: ReconcilerParts["findTable"]): PartitionDescriptor {
  const { partition, tableId, firstToken, lastToken, epoch } = record;
  const table = findTable(tableId);
  const local = table?.tableId === tableId ? localIndexesOf(table).map((index) => index.indexId) : [];
  return {
    partition,
    tableId,
    firstToken,
    lastToken,
    epoch,
    ...(local.length > 0 ? { localIndexes: local } : {}),
  };
}
