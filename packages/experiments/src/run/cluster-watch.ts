// Records what happens to the table's partitions in a run. Elections and moves come from the nodes' events, at their
// exact times. Quorums and missing replicas are sampled periodically, and whenever a step begins or ends.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import { inspectGroups, type GroupState } from "./inspect-groups.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

/** The numbers of partitions in each state, from a virtual time until the next sample. */
export interface Sample {
  readonly at: number;
  readonly partitions: number;
  readonly leaderless: number;
  readonly withoutQuorum: number;
  readonly underReplicated: number;
  /** The bytes of all snapshots so far. */
  readonly movedBytes: number;
}

const samplePeriodMsMin = 100;
/** A sample of a large table is expensive, so each partition adds this much to the period. */
const samplePeriodMsPerPartition = 0.5;

export class ClusterWatch {
  readonly samples: Sample[] = [];
  /** The events, with virtual times. */
  readonly events: ClusterEvent[] = [];
  /** The time to a new leader of each partition whose leader a step affected. */
  readonly failoversMs: number[] = [];
  /** The state of the partitions at the last sample. */
  groups: readonly GroupState[] = [];
  readonly #cluster: SimulatedCluster;
  /** The time of the latest step that affected the leader of each partition. */
  readonly #affectedByPartition = new Map<number, number>();
  /** For each under-replicated partition, the index that all replicas must apply; Infinity while one is missing. */
  readonly #catchUpIndexByPartition = new Map<number, number>();
  #isStopped = false;

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    cluster.onEvent = (event) => this.#noteEvent({ ...event, at: cluster.world.now() });
    this.#samplePeriodically();
  }

  stop(): void {
    this.sample();
    this.#isStopped = true;
  }

  /**
   * Starts the time to a new leader for the partitions that these nodes led at the last sample. It starts again for a
   * leader that an earlier step has not removed.
   */
  noteAffected(nodes: readonly string[]): void {
    const since = this.#cluster.world.now();
    for (const { record: { partition }, leader } of this.groups) {
      if (leader !== undefined && nodes.includes(leader.node)) this.#affectedByPartition.set(partition, since);
    }
  }

  /** Forgets the partitions whose leader has outlasted its fault. */
  noteHealed(nodes: readonly string[]): void {
    this.sample();
    for (const { record: { partition }, leader } of this.groups) {
      if (leader !== undefined && nodes.includes(leader.node)) this.#affectedByPartition.delete(partition);
    }
  }

  /** Whether a partition that lost its leader to a step still has none. */
  get awaitsLeader(): boolean {
    return this.groups.some(({ record, leader }) => !leader && this.#affectedByPartition.has(record.partition));
  }

  sample(): void {
    const { world, machines } = this.#cluster;
    const groups = this.groups = inspectGroups(this.#cluster, this.#cluster.partitions());
    for (const group of groups) this.#followReplication(group);
    this.samples.push({
      at: world.now(),
      partitions: groups.length,
      leaderless: groups.filter(({ leader }) => leader === undefined).length,
      withoutQuorum: groups.filter(({ hasQuorum }) => !hasQuorum).length,
      underReplicated: this.#catchUpIndexByPartition.size,
      movedBytes: machines.snapshotBytes,
    });
  }

  #samplePeriodically(): void {
    if (this.#isStopped) return;
    this.sample();
    const periodMs = Math.max(samplePeriodMsMin, samplePeriodMsPerPartition * this.groups.length);
    this.#cluster.world.wake(periodMs, () => this.#samplePeriodically());
  }

  #followReplication({ record: { partition }, connected }: GroupState): void {
    const indexes = this.#catchUpIndexByPartition;
    if (connected.length < this.#cluster.settings.replicas) return void indexes.set(partition, Infinity);
    const earlier = indexes.get(partition);
    if (earlier === undefined) return;
    const index = Math.min(earlier, Math.max(...connected.map(({ status }) => status.commit)));
    if (connected.every(({ status }) => status.applied >= index)) indexes.delete(partition);
    else indexes.set(partition, index);
  }

  #noteEvent(event: ClusterEvent): void {
    if (this.#isStopped) return;
    this.events.push(event);
    if (event.kind !== "election") return;
    const since = this.#affectedByPartition.get(event.partition);
    if (since !== undefined) this.failoversMs.push(event.at - since);
    this.#affectedByPartition.delete(event.partition);
  }
}
