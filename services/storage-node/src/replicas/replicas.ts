// Manages the replicas of partitions on this node. The cluster map decides which exist (reconciler.ts), splits create
// new ones before the map knows them (pending-children.ts), and their group's log decides what is in them. This file
// opens them after a restart, by the node's own list (replica-list.ts), and connects the parts.
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { GroupLookup } from "@azimuth/cluster/map/replica-fate.ts";
import type { PartitionDescriptor, RangeVersion } from "@azimuth/partition/descriptor.ts";
import type { PartitionDeps } from "@azimuth/partition/deps.ts";
import { Partition } from "@azimuth/partition/partition.ts";
import type { Files } from "@azimuth/storage/files.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import { PendingChildren } from "./pending-children.ts";
import { HeldReplicas } from "./held-replicas.ts";
import { LostReplicas } from "./lost-replicas.ts";
import { Reconciler } from "./reconciler.ts";
import { ReplicaList } from "./replica-list.ts";

export interface Replicas {
  get(partition: number): Partition | undefined;
  /** Id of the replica of this partition; 0 while it is not durably there. */
  replicaOf(partition: number): number;
  all(): Iterable<Partition>;
  /** Returns the replicas whose partition's id passes the test. */
  filter(test: (partition: number) => boolean): readonly Partition[];
  /** Called when a request finds no leader here, so that the partition's election comes early. */
  noteRequest(partition: number): void;
  /** Opens what the log store recovered. */
  openRecovered(): void;
  /** Call whenever the map changed. */
  reconcile(map: GroupLookup): void;
  /** Throws when two replicas here hold the same range. */
  checkInvariants(): void;
}

export interface ReplicasDeps extends Omit<PartitionDeps, "childCreated" | "rangeReplaced"> {
  readonly log: Logger;
  readonly files: Files;
  readonly logStore: LogStore;
  readonly node: () => number;
  /** Makes the cluster map durable, before a replica is created or destroyed because of it. */
  flushMap(): void;
  /** Called before a split creates the replica of its new partition. */
  readonly noteSplit?: (split: { readonly parent: number; readonly child: number }) => void;
}

export function createReplicas(deps: ReplicasDeps): Replicas {
  return new NodeReplicas(deps);
}

class NodeReplicas implements Replicas {
  readonly #deps: ReplicasDeps;
  readonly #held = new HeldReplicas();
  readonly #list: ReplicaList;
  readonly #lost: LostReplicas;
  readonly #reconciler: Reconciler;
  readonly #pendingChildren: PendingChildren;

  constructor(deps: ReplicasDeps) {
    const held = this.#held;
    const list = new ReplicaList(deps.files, deps.clock, held);
    const shared = { ...deps, held, list };
    const open = (descriptor: PartitionDescriptor, range?: RangeVersion): Partition => this.#open(descriptor, range);
    const lost = new LostReplicas({ ...shared, open, settled: (group) => this.#reconciler.settled(group) });
    this.#deps = deps;
    this.#list = list;
    this.#lost = lost;
    this.#reconciler = new Reconciler({
      ...shared,
      lost,
      open,
      abandonChildren: (parent, done) => this.#pendingChildren.abandon(parent, done),
    });
    this.#pendingChildren = new PendingChildren({ ...shared, lost, start: this.#reconciler.start });
  }

  #open(descriptor: PartitionDescriptor, range: RangeVersion | undefined): Partition {
    return new Partition(
      {
        ...this.#deps,
        childCreated: (pendingChild, leads) => {
          this.#deps.noteSplit?.({ parent: descriptor.partition, child: pendingChild.descriptor.partition });
          this.#pendingChildren.begin(pendingChild, leads);
        },
        rangeReplaced: () => this.#reconciler.again(),
      },
      descriptor,
      range,
    );
  }

  openRecovered(): void {
    const { host, logStore } = this.#deps;
    for (const { replica, range, ...descriptor } of this.#list.readFile()) {
      const { partition } = descriptor;
      const recovered = logStore.group(partition);
      if (recovered === undefined) {
        const wasThere = replica !== undefined && !logStore.wasRemoved(partition, replica);
        if (wasThere) this.#lost.quarantine({ ...descriptor, range }, replica);
        continue;
      }
      this.#list.put({ ...descriptor, replica: recovered.replica, range });
      // The process ended before recording the replica. Record it now, so that a later loss from the log is noticed.
      if (replica === undefined) this.#list.saveSoon();
      const machine = this.#open(descriptor, range);
      this.#held.partitions.set(partition, machine);
      host.openGroup({ group: partition, machine });
    }
    this.#pendingChildren.resume(() => this.#reconciler.ready());
  }

  get(partition: number): Partition | undefined {
    return this.#held.partitions.get(partition);
  }

  replicaOf(partition: number): number {
    return this.#deps.logStore.group(partition)?.replica ?? 0;
  }

  all(): Iterable<Partition> {
    return this.#held.partitions.values();
  }

  filter(test: (partition: number) => boolean): readonly Partition[] {
    const found: Partition[] = [];
    this.#held.partitions.forEach((partition, id) => test(id) && found.push(partition));
    return found;
  }

  noteRequest(partition: number): void {
    this.#deps.host.noteRequest(partition);
  }

  reconcile(map: GroupLookup): void {
    this.#reconciler.follow(map);
  }

  checkInvariants(): void {
    this.#held.checkInvariants();
  }
}
