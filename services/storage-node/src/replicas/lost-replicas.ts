// Handles replicas that the node's Raft log has lost: they are in the node's list, but the log neither knows them nor
// has removed them. Such a replica has forgotten its votes and acknowledgements, so it is not created again. The
// control plane notices its absence from the node's status reports and replaces it by one with another id. Only then is
// its data in the engine (the key-value store) deleted.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { mustDestroy, type GroupLookup } from "@azimuth/cluster/map/replica-fate.ts";
import type { PartitionDescriptor, RangeVersion } from "@azimuth/partition/descriptor.ts";
import type { Partition } from "@azimuth/partition/partition.ts";
import type { Engine, WriteOperation } from "@azimuth/storage/engine.ts";
import { appliedKey } from "@azimuth/storage/keys/applied-key.ts";
import type { HeldReplicas } from "./held-replicas.ts";
import type { Listed, ReplicaList } from "./replica-list.ts";

export interface LostReplicasParts {
  readonly engine: Engine;
  readonly log: Logger;
  readonly held: HeldReplicas;
  readonly list: ReplicaList;
  open(descriptor: PartitionDescriptor, range: RangeVersion | undefined): Partition;
  /** Makes the cluster map durable. */
  flushMap(): void;
  /** Called when nothing of a lost replica is left, so that its successor may be created. */
  settled(group: number): void;
}

export class LostReplicas {
  readonly #parts: LostReplicasParts;
  readonly #replicaByGroup = new Map<number, number>();

  constructor(parts: LostReplicasParts) {
    this.#parts = parts;
  }

  has(group: number): boolean {
    return this.#replicaByGroup.has(group);
  }

  groups(): Iterable<number> {
    return this.#replicaByGroup.keys();
  }

  quarantine(descriptor: Listed, replica: number): void {
    const { partition } = descriptor;
    this.#parts.log.error("the log has lost a replica: it stays closed until it is replaced", { partition, replica });
    this.#parts.list.put({ ...descriptor, replica });
    this.#replicaByGroup.set(partition, replica);
  }

  /** Deletes the data of the lost replicas that the cluster map has replaced. */
  follow(map: GroupLookup): void {
    for (const [group, replica] of this.#replicaByGroup) {
      if (mustDestroy(map, { group, replica })) this.#deleteRemains(group);
    }
  }

  /**
   * Deletes a lost replica's data from the engine, except that of partitions on this node that were split from it. It
   * waits while some of the range may belong to another replica, such as one whose state is not loaded yet. The
   * deletion is durable before the list forgets the replica: a crash must not bring back data that is in no list.
   */
  #deleteRemains(group: number): void {
    const { engine, held, list, open, settled } = this.#parts;
    const listed = list.get(group);
    const isAlone = listed !== undefined && !held.partitions.has(group);
    assert(isAlone, "a lost replica is listed, and its successor waits for it");
    const { replica: _lost, range, ...descriptor } = listed;
    const remains = open(descriptor, range);
    for (const other of held.partitions.values()) remains.noteChild(other.descriptor);
    if (held.isHeldByAnother(remains.descriptor)) return;
    this.#parts.flushMap();
    this.#replicaByGroup.delete(group);
    held.busy.add(group);
    held.leaving.set(group, remains);
    remains.remainsIn(engine, (ranges) => {
      const deletions = ranges.map((each): WriteOperation => ({ kind: "delete-range", ...each }));
      engine.write([{ kind: "delete", key: appliedKey(group) }, ...deletions], () =>
        engine.flush(() => {
          held.leaving.delete(group);
          list.remove(group);
          settled(group);
        }),
      );
    });
  }
}
