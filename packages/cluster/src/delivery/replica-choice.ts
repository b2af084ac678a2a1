// Chooses the node for an attempt of a command (dispatch.ts), from the known leaders and the health of the nodes.
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { PartitionRecord } from "../map/cluster-map.ts";
import type { MapFollower } from "../map/map-follower.ts";

export interface ReplicaChoiceDeps {
  /**
   * The copy of the map. It learns of splits from the replicas' responses, before the control plane has recorded them.
   */
  readonly follower: MapFollower;
  readonly zone: string;
  /** Returns whether a node was unreachable just now, in which case others are tried first. */
  isSilent?(name: string): boolean;
  /** Returns whether a node is degraded, in which case it is tried after the healthy ones. */
  isDegraded?(name: string): boolean;
}

/** How far a command's search for the leader has come. */
export interface LeaderSearch {
  /** The round-robin position among the partition's replicas. */
  readonly turn: number;
  readonly wasRedirected: boolean;
  readonly isBatch: boolean;
}

const newSearch: LeaderSearch = { turn: 0, wasRedirected: false, isBatch: false };

export class ReplicaChoice {
  readonly leaderByPartition = new Map<number, number>();
  readonly #deps: ReplicaChoiceDeps;

  constructor(deps: ReplicaChoiceDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the node to try as the leader. One attempt at a degraded node can use up the deadline. While the healthy
   * replicas are a majority, one of them knows any leader, so a degraded node is tried only if a response names it.
   */
  leader(partition: PartitionRecord, { turn, wasRedirected, isBatch } = newSearch): number {
    const known = this.leaderByPartition.get(partition.partition);
    const isReachable = known !== undefined && !this.isSilent(known);
    if (isReachable && (wasRedirected || !this.#isDegraded(known))) return known;
    const nodes = partition.voters.map(nodeOfReplica);
    const reachable = nodes.filter((node) => !this.isSilent(node));
    const healthy = reachable.filter((node) => !this.#isDegraded(node));
    const hasHealthyMajority = healthy.length * 2 > nodes.length;
    if (isReachable && !hasHealthyMajority) return known;
    const likely = turn === 0 || hasHealthyMajority ? healthy : reachable;
    const pool = [likely, reachable].find(({ length }) => length > 0) ?? nodes;
    // Commands for partitions without a known leader start at different nodes, so that they do not all go to one.
    const first = isBatch ? 0 : partition.partition;
    return pool[(turn + first) % pool.length] as number;
  }

  /** Returns the nearest replica's node, or in later turns the next ones. */
  nearest({ voters }: PartitionRecord, turn = 0): number {
    const nodes = voters.map(nodeOfReplica);
    const local = turn === 0 ? nodes.find((node) => this.#distance(node) === 0) : undefined;
    if (local !== undefined) return local;
    return nodes.sort((left, right) => this.#distance(left) - this.#distance(right))[turn % nodes.length] as number;
  }

  isSilent(node: number): boolean {
    const name = this.#deps.follower.node(node)?.name;
    return name !== undefined && this.#deps.isSilent?.(name) === true;
  }

  #distance(node: number): number {
    const { follower, zone } = this.#deps;
    const isLocal = follower.node(node)?.zone === zone;
    return (isLocal ? 0 : 1) + (this.#isDegraded(node) ? 2 : 0) + (this.isSilent(node) ? 4 : 0);
  }

  #isDegraded(node: number): boolean {
    const name = this.#deps.follower.node(node)?.name;
    return name !== undefined && this.#deps.isDegraded?.(name) === true;
  }
}
