// Records what happens to the partitions of a run's tables, in both engines. Elections and moves come from the nodes'
// events, at their exact times. An engine samples quorums and missing replicas periodically, and at each step.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import { isAbruptOutage, stopsProcess } from "@azimuth/faults/fault-properties.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { parseTarget } from "@azimuth/faults/targets.ts";
import type { PartitionEvents, PartitionHistory, RandomFailure, Sample } from "../record/run-record.ts";
import type { ClusterSettings } from "./cluster-settings.ts";
import type { ClusterView, GroupView } from "./cluster-view.ts";
import { LeaderlessPeriods } from "./leaderless-periods.ts";
import type { NodeChange } from "./node-steps.ts";

/** A step has affected a partition's leader, that leader has outlasted its fault, or the partition has a new one. */
interface LeaderChange {
  readonly kind: "affected" | "survived" | "election";
  readonly at: number;
  readonly partition: number;
}

/** The control plane begins the next move within this time. */
const movePauseMs = 5_000;

export class ClusterWatch {
  readonly samples: Sample[] = [];
  /** The state of the partitions at the last sample. */
  groups: readonly GroupView[] = [];
  #nodes: ClusterView["nodes"] = [];
  readonly #settings: ClusterSettings;
  readonly #tables: readonly string[] | undefined;
  readonly #changes: LeaderChange[] = [];
  readonly #leaderless = new LeaderlessPeriods();
  readonly #randomFailures: RandomFailure[] = [];
  /** For each under-replicated partition, the index that all replicas must apply; Infinity while one is missing. */
  readonly #catchUpIndexByPartition = new Map<number, number>();

  /** Without `tables`, it watches all. */
  constructor(settings: ClusterSettings, tables: readonly string[] | undefined) {
    this.#settings = settings;
    this.#tables = tables;
  }

  sample(at: number, view: ClusterView, movedBytes = 0): void {
    const seen = view.groups.filter(({ table }) => this.#isWatched(table));
    const known = new Set(seen.map(({ partition }) => partition));
    // The status of a real cluster omits a partition while all its nodes are silent.
    const silent = this.groups
      .filter(({ partition }) => !known.has(partition))
      .map((group) => ({ ...group, leader: null, connected: [], hasQuorum: false }));
    const groups = (this.groups = [...seen, ...silent]);
    this.#nodes = view.nodes;
    if (groups.length === 0) return;
    for (const group of groups) this.#followReplication(group);
    this.#leaderless.sample(at, groups);
    this.samples.push({
      at,
      movedBytes,
      partitions: groups.length,
      leaderless: groups.filter(({ leader }) => leader === null).length,
      withoutQuorum: groups.filter(({ hasQuorum }) => !hasQuorum).length,
      underReplicated: this.#catchUpIndexByPartition.size,
    });
  }

  /**
   * Starts the time to a new leader for the partitions that these nodes led at the last sample. It starts again for a
   * leader that an earlier step has not removed.
   */
  noteAffected(at: number, nodes: readonly string[], step: FaultSpec | NodeChange): void {
    for (const partition of this.#ledBy(nodes)) this.#changes.push({ kind: "affected", at, partition });
    const change = "change" in step ? step.change : undefined;
    const isAbrupt = change === "lose" || (stopsProcess(step) && isAbruptOutage(step));
    const isStop = isAbrupt || change === "stop" || change === "restart" || stopsProcess(step);
    if (isAbrupt) this.#leaderless.noteStopped(at, nodes, this.groups);
    if (parseTarget(step.target).kind !== "random" || !isStop) return;
    this.#randomFailures.push({
      nodes: this.#nodes.filter(({ isUp }) => isUp).map(({ name }) => name),
      count: nodes.length,
      placement: this.groups.map(({ connected }) => connected.map(({ node }) => node)),
    });
  }

  /** Forgets the partitions whose leader has outlasted its fault, according to the last sample. */
  noteHealed(at: number, nodes: readonly string[]): void {
    for (const partition of this.#ledBy(nodes)) this.#changes.push({ kind: "survived", at, partition });
    this.#leaderless.noteHealed(at, nodes);
  }

  /** Returns a function that tells whether the cluster may still elect leaders, or restore or move replicas. */
  followHealing(now: () => number, { hasNodeSteps }: { readonly hasNodeSteps: boolean }): () => boolean {
    // A new leader of the control plane waits for the whole failure timeout again.
    const repairMs = this.#settings.failureTimeout + 4 * this.#settings.electionTimeout + 2 * movePauseMs;
    const affected = new Set(this.#changes.map(({ partition }) => partition));
    let progressAt = now();
    let lastProgress = "";
    return () => {
      const { underReplicated = 0, movedBytes = 0 } = this.samples.at(-1) ?? {};
      const moving = this.groups.filter(({ isMoving }) => isMoving).length;
      const progress = `${underReplicated} ${movedBytes} ${moving} ${this.#replicaCounts().join()}`;
      if (progress !== lastProgress) [progressAt, lastProgress] = [now(), progress];
      const idleMs = now() - progressAt;
      const lacksLeader = this.groups.some(({ partition, leader }) => leader === null && affected.has(partition));
      if (underReplicated + moving > 0 || lacksLeader) return idleMs < repairMs;
      return (hasNodeSteps || movedBytes > 0) && idleMs < movePauseMs;
    };
  }

  history(): PartitionHistory {
    return {
      samples: this.samples,
      replicas: this.#settings.replicas,
      replicaCounts: this.#replicaCounts(),
      randomFailures: this.#randomFailures,
    };
  }

  /** Relates the cluster's events to the steps. */
  relate(events: readonly ClusterEvent[]): PartitionEvents {
    const list = events.filter((event) => "table" in event && this.#isWatched(event.table));
    const elections = list.filter((event) => event.kind === "election");
    const changes = [...this.#changes, ...elections];
    const affectedAtByPartition = new Map<number, number>();
    const failoversMs: number[] = [];
    let outlastedMs = 0;
    for (const { kind, at, partition } of changes.toSorted((one, other) => one.at - other.at)) {
      const since = affectedAtByPartition.get(partition);
      if (kind === "election" && since !== undefined) failoversMs.push(at - since);
      if (kind === "survived" && since !== undefined) outlastedMs = Math.max(outlastedMs, at - since);
      if (kind === "affected") affectedAtByPartition.set(partition, at);
      else affectedAtByPartition.delete(partition);
    }
    const awaitsLeader = this.groups.some(({ partition, leader }) => !leader && affectedAtByPartition.has(partition));
    const hasKeptLeaders = failoversMs.length === 0 && this.#changes.some(({ kind }) => kind === "affected");
    const kept = hasKeptLeaders && { keptLeadersMs: affectedAtByPartition.size > 0 ? Infinity : outlastedMs };
    return { list, failoversMs, awaitsLeader, ...kept, leaderless: this.#leaderless.list(elections) };
  }

  #isWatched(table: string | null): boolean {
    return table !== null && (this.#tables?.includes(table) ?? true);
  }

  #ledBy(nodes: readonly string[]): readonly number[] {
    return this.groups.filter(({ leader }) => leader && nodes.includes(leader)).map(({ partition }) => partition);
  }

  #replicaCounts(): readonly number[] {
    const replicasByNode = Map.groupBy(
      this.groups.flatMap(({ connected }) => connected),
      ({ node }) => node,
    );
    return this.#nodes
      .filter(({ isUp, isDraining }) => isUp && !isDraining)
      .map(({ name }) => replicasByNode.get(name)?.length ?? 0);
  }

  #followReplication({ partition, connected }: GroupView): void {
    const indexes = this.#catchUpIndexByPartition;
    if (connected.length < this.#settings.replicas) return void indexes.set(partition, Infinity);
    const earlier = indexes.get(partition);
    if (earlier === undefined) return;
    const index = Math.min(earlier, Math.max(...connected.map(({ commit }) => commit)));
    if (connected.every(({ applied }) => applied >= index)) indexes.delete(partition);
    else indexes.set(partition, index);
  }
}
