// Moves the leaderships of a degraded node to healthier ones. The node does this itself, because the control plane's
// leader may be the degraded node. A group stays if its healthier voters are no quorum: any leader would then wait
// for such a node, and a transfer would only add an interruption.
//
// Without masking, the node hands over only the groups for which the control plane has asked it to.
import { probe } from "@azimuth/foundation/probe.ts";
import type { ReplicaId } from "@azimuth/raft/types.ts";
import type { Group } from "../group.ts";
import type { HostContext } from "../host-context.ts";
import type { HealthMonitor } from "./health-monitor.ts";
import { healthRanks, quorumRank } from "./health-rank.ts";
import { bestOf, successorsOf } from "./successors.ts";

/** The election timeouts after which a leader gives up on a regular transfer, and resigns. */
const timeoutsUntilResignation = 2;

type Transfer = (group: Group, to: ReplicaId) => void;

export class LeaderEviction {
  readonly #context: HostContext;
  readonly #health: HealthMonitor;
  readonly #transfer: Transfer;
  /** The ticks for which each group has been trying to hand over. */
  #ticksByGroup = new Map<Group, number>();
  /** The successors that the control plane has chosen, until the attempt ends. */
  readonly #requestedByGroup = new Map<Group, ReplicaId>();

  constructor(context: HostContext, health: HealthMonitor, transfer: Transfer) {
    this.#context = context;
    this.#health = health;
    this.#transfer = transfer;
  }

  /** Completes a transfer that the control plane has asked for, if the network is too slow for a regular one. */
  noteRequest(group: Group, to: ReplicaId): void {
    if (this.#health.degradation?.cause === "slow-network") this.#requestedByGroup.set(group, to);
  }

  tick(): void {
    const before = this.#ticksByGroup;
    if (before.size > 0) this.#ticksByGroup = new Map();
    if (this.#health.degradation === undefined) return this.#requestedByGroup.clear();
    const isMasking = this.#context.isMasking?.() === true;
    for (const group of this.#context.groups.values()) {
      if (group.resetting || !(isMasking || this.#requestedByGroup.has(group))) continue;
      if (group.leads) this.#handOver(group, before.get(group) ?? 0);
      else if (this.#health.syncs.isStalled) releaseWaiters(group);
    }
    for (const group of this.#requestedByGroup.keys()) {
      if (!this.#ticksByGroup.has(group)) this.#requestedByGroup.delete(group);
    }
  }

  #handOver(group: Group, ticks: number): void {
    const successor = this.#successorOf(group);
    if (successor === undefined) return;
    this.#ticksByGroup.set(group, ticks + 1);
    if (ticks >= timeoutsUntilResignation * this.#context.limits.electionTimeoutTicks) {
      // A regular transfer needs a round trip within an election timeout, which a very slow network does not allow.
      group.raft.resign(successor);
      this.#context.wake(group);
    } else if (!group.raft.hasTransfer) {
      probe("a degraded node handed over a leadership");
      this.#transfer(group, successor);
    }
  }

  /** Returns one of the best successors. The choice varies by group, which spreads the load. */
  #successorOf(group: Group): ReplicaId | undefined {
    const successors = successorsOf(group, this.#health);
    const { voters, votersOutgoing } = group.raft.config;
    const rankAmong = (members: readonly ReplicaId[]): number => {
      const ranks = successorsOf(group, this.#health, members).map(({ rank }) => rank);
      return members.length === 0 ? healthRanks.healthy : quorumRank(ranks, members.length);
    };
    // During a change of members, a successor also needs the votes of the old ones.
    const othersRank = Math.max(rankAmong(voters), rankAmong(votersOutgoing));
    if (othersRank >= this.#health.rank) return undefined;
    const requested = successors.find(({ replica }) => replica === this.#requestedByGroup.get(group));
    if (requested !== undefined && requested.rank <= othersRank) return requested.replica;
    const best = bestOf(successors);
    return best[group.id % best.length]?.replica;
  }
}

/** Ends the requests that wait at a former leader which can apply nothing, so that routers retry them now. */
function releaseWaiters(group: Group): void {
  if (group.waiters.size > 0) group.waiters.abandon();
  if (group.reads.size > 0) group.reads.dropAll(group.raft.leader);
}
