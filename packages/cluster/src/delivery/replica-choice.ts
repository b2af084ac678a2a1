// Chooses the node for an attempt of a command (dispatch.ts), from the known leaders and the health of the nodes.
import { healthiest, healthRanks, quorumRank } from "@azimuth/replication/health/health-rank.ts";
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
  /** Returns a node's rank, if it is known. Healthier nodes are tried first. */
  rankOf?(name: string): number | undefined;
  /** Returns whether reads are shifted away from a node. It is then the last choice among those of its rank. */
  isShifted?(name: string): boolean;
}

/** How far a command's search for the leader has come. */
export interface LeaderSearch {
  /** The round-robin position among the partition's replicas. */
  readonly turn: number;
  readonly wasRedirected: boolean;
  readonly isBatch: boolean;
}

/** The distances of a node, by what is wrong with it. Each exceeds the sum of those before it. */
const remoteDistance = 1;
const shiftedDistance = 2;
const rankDistance = 4;
const silentDistance = rankDistance * (healthRanks.stalled + 1);
const leadersMax = 100_000;
const newSearch: LeaderSearch = { turn: 0, wasRedirected: false, isBatch: false };

export class ReplicaChoice {
  readonly leaderByPartition = new Map<number, number>();
  readonly #deps: ReplicaChoiceDeps;

  constructor(deps: ReplicaChoiceDeps) {
    this.#deps = deps;
  }

  noteLeader(partition: number, node: number): void {
    // Deleted partitions leave their entries behind, and a leader is soon found again.
    if (this.leaderByPartition.size > leadersMax) this.leaderByPartition.clear();
    this.leaderByPartition.set(partition, node);
  }

  /**
   * Returns the node to try as the leader. One attempt at a degraded node can use up the deadline. One replica of
   * the healthiest quorum knows any leader, so a worse node is tried only if a response names it.
   */
  leader(partition: PartitionRecord, { turn, wasRedirected, isBatch } = newSearch): number {
    const known = this.leaderByPartition.get(partition.partition);
    const isReachable = known !== undefined && !this.isSilent(known);
    if (isReachable && (wasRedirected || this.#rankOf(known) <= healthRanks.unstable)) return known;
    const nodes = partition.voters.map(nodeOfReplica);
    const reachable = nodes.filter((node) => !this.isSilent(node));
    const rankMax = quorumRank(
      reachable.map((node) => this.#rankOf(node)),
      nodes.length,
    );
    if (isReachable && this.#rankOf(known) <= rankMax) return known;
    const likely = reachable.filter((node) => this.#rankOf(node) <= rankMax);
    const preferred = turn === 0 ? healthiest(likely, (node) => this.#rankOf(node)) : likely;
    const pool = preferred.length > 0 ? preferred : nodes;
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
    const record = follower.node(node);
    const isShifted = record !== undefined && this.#deps.isShifted?.(record.name) === true;
    const place = (record?.zone === zone ? 0 : remoteDistance) + (isShifted ? shiftedDistance : 0);
    return place + rankDistance * this.#rankOf(node) + (this.isSilent(node) ? silentDistance : 0);
  }

  #rankOf(node: number): number {
    const name = this.#deps.follower.node(node)?.name;
    return (name === undefined ? undefined : this.#deps.rankOf?.(name)) ?? healthRanks.healthy;
  }
}
