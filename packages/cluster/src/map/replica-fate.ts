// Decides from the cluster map which replicas a node should create or destroy, and assigns the ids of new ones.
// Creating a replica is harmless. Destroying one is not, and the node's map may be stale (after a restart it may have
// read from a lagging replica of the control plane). So a replica is destroyed only on proof that also holds in every
// later map:
//
//   - its partition is not listed although the map's counter has passed it, and no split is creating it: it was
//     deleted;
//   - the record is at least as new as the replica (a replica's generation is the configEpoch, the membership version,
//     at which it was added) and does not list it: it was removed, and ids are never reused.
import { nodeOfReplica, replicaIdOf, replicaIdsPerGeneration } from "@azimuth/replication/host-api.ts";
import type { ReplicaId } from "@azimuth/raft/types.ts";
import type { PartitionRecord } from "./cluster-map.ts";

/** The part of MapFollower that these decisions need. */
export interface GroupLookup {
  readonly nextPartition: number;
  group(id: number): PartitionRecord | undefined;
  groups(): Iterable<PartitionRecord>;
}

export interface WantedReplica {
  readonly group: number;
  readonly replica: ReplicaId;
  readonly partition: PartitionRecord;
  /**
   * True if the replica is in `partition.bootstrap` and starts with the partition. Otherwise it waits for a snapshot.
   */
  readonly bootstraps: boolean;
}

export interface HeldReplica {
  readonly group: number;
  readonly replica: ReplicaId;
}

export interface Reconciliation {
  readonly create: readonly WantedReplica[];
  readonly destroy: readonly HeldReplica[];
}

export function generationOf(replica: ReplicaId): number {
  return Math.floor(replica / replicaIdsPerGeneration);
}

/** Returns the id of the replica that a partition gets on a node at this version of its membership. */
export function newReplicaId(configEpoch: number, node: number): ReplicaId {
  return replicaIdOf(configEpoch, node);
}

/** Returns whether the map proves that this replica was removed or its partition deleted. */
export function mustDestroy(map: GroupLookup, held: HeldReplica): boolean {
  const record = map.group(held.group);
  if (record === undefined) return held.group < map.nextPartition && !isBeingMade(map, held.group);
  if (record.voters.includes(held.replica) || record.learners.includes(held.replica)) return false;
  return record.configEpoch >= generationOf(held.replica);
}

function isBeingMade(map: GroupLookup, group: number): boolean {
  for (const { splitting } of map.groups()) if (splitting?.child === group) return true;
  return false;
}

/** Returns the groups that exist or that a split is creating. All others below the map's counter were deleted. */
export function existingGroups(map: GroupLookup): readonly number[] {
  return [...map.groups()].flatMap(({ partition, splitting }) =>
    splitting ? [partition, splitting.child] : partition,
  );
}

/**
 * Returns the replicas that a node must create and destroy, given those that it holds. A replica is not created until
 * the node's old replica of that group is destroyed. A stale map may still list replicas that were removed from this
 * node; the log store's `wasRemoved` identifies them.
 */
export function reconcile(
  map: GroupLookup,
  node: number,
  held: readonly HeldReplica[],
  wasRemoved: (group: number, replica: ReplicaId) => boolean = () => false,
): Reconciliation {
  const heldGroups = new Set(held.map((replica) => replica.group));
  const create: WantedReplica[] = [];
  for (const partition of map.groups()) {
    if (heldGroups.has(partition.partition)) continue;
    const replica = replicaOn(partition, node);
    if (replica === undefined || wasRemoved(partition.partition, replica)) continue;
    const bootstraps = partition.bootstrap.includes(replica);
    create.push({ group: partition.partition, replica, partition, bootstraps });
  }
  return { create, destroy: held.filter((replica) => mustDestroy(map, replica)) };
}

export function replicaOn(partition: PartitionRecord, node: number): ReplicaId | undefined {
  return [...partition.voters, ...partition.learners].find((replica) => nodeOfReplica(replica) === node);
}
