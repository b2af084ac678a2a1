// Orders a node's campaigns and limits those in flight. The loss of a node or a restart leaves thousands of groups
// without a leader, and their elections would delay each other beyond the election timeout if all began at once.
//
// The control plane never waits. Every other group takes a slot of one of three queues, which do not wait for each
// other: one for groups that cannot reach a quorum, one for those with a request, and one for the rest. A campaign
// holds its slot until it ends or a voter rejects it, and at most for an election timeout, so every group that waits
// has its turn. Transfers of leadership and the first campaigns of a new group take no slot.
//
// Safety does not depend on this file: to Raft, a postponed campaign is a late timer. A waiting replica still votes,
// and asks again at each of its timeouts.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import { quorumReached } from "@azimuth/raft/quorum.ts";
import { noReplica } from "@azimuth/raft/types.ts";
import type { Group } from "../group.ts";
import { controlPlaneGroup, nodeOfReplica } from "../host-api.ts";
import { electionTimeoutMsOf, type ReplicationLimits } from "../limits.ts";

export interface CampaignQueueDeps {
  readonly node: number;
  readonly clock: Pick<Clock, "now">;
  readonly limits: ReplicationLimits;
  /** Queues the group for the next turn. */
  touch(group: Group): void;
  /** Returns the other nodes that could respond to a request for a vote now. */
  responsiveNodes(): readonly number[];
}

interface Waiter {
  /** The group's term when it last asked to campaign. */
  readonly term: number;
  readonly hasRequest: boolean;
}

class Queue {
  /** The groups that hold a slot, and the time at which each loses it. */
  readonly deadlineByGroup = new Map<Group, number>();
  /** The groups that wait for a slot, oldest first. */
  readonly waiterByGroup = new Map<Group, Waiter>();
}

export class CampaignQueue {
  readonly #deps: CampaignQueueDeps;
  readonly #requested = new Queue();
  readonly #idle = new Queue();
  readonly #withoutQuorum = new Queue();
  readonly #queues = [this.#requested, this.#idle, this.#withoutQuorum];
  /** The responsive nodes by which the waiting groups were assigned to their queues. */
  #responsive: readonly number[] = [];

  constructor(deps: CampaignQueueDeps) {
    this.#deps = deps;
  }

  /** Returns whether the group may campaign now. Otherwise `advance` begins its campaign later. */
  admits(group: Group): boolean {
    if (group.id === controlPlaneGroup || this.#queues.some((queue) => queue.deadlineByGroup.has(group))) return true;
    this.#refreshResponsive();
    const waiter = { term: group.raft.term, hasRequest: this.#requested.waiterByGroup.has(group) };
    const queue = this.#queueFor(group, waiter);
    if (queue.waiterByGroup.size === 0 && this.#hasSlot(queue)) {
      this.#takeSlot(queue, group);
      return true;
    }
    probe("a campaign waited for a slot");
    this.#enqueue(group, waiter);
    return false;
  }

  /** Moves a waiting group ahead of those without a request. */
  noteRequest(group: Group): void {
    const waiter = this.#idle.waiterByGroup.get(group);
    if (waiter === undefined) return;
    this.#enqueue(group, { ...waiter, hasRequest: true });
    this.#deps.touch(group);
  }

  /** Frees the slots of the campaigns that have ended, and gives them to waiting groups. It runs in every turn. */
  advance(): void {
    for (const queue of this.#queues) if (queue.deadlineByGroup.size > 0) this.#freeSlots(queue);
    if (this.#queues.every((queue) => queue.waiterByGroup.size === 0)) return;
    this.#refreshResponsive();
    for (const queue of this.#queues) {
      for (const [group, { term }] of queue.waiterByGroup) {
        if (!this.#hasSlot(queue)) break;
        queue.waiterByGroup.delete(group);
        // In a later term, another election has begun.
        if (!isOpen(group) || group.raft.leader !== noReplica || group.raft.term !== term) continue;
        this.#takeSlot(queue, group);
        group.raft.campaign();
        this.#deps.touch(group);
      }
    }
  }

  /** Reassigns the waiting groups if a node has fallen silent or has returned. */
  #refreshResponsive(): void {
    const responsive = this.#deps.responsiveNodes();
    if (responsive.join() === this.#responsive.join()) return;
    this.#responsive = responsive;
    const waiting = this.#queues.flatMap((queue) => [...queue.waiterByGroup]);
    for (const [group, waiter] of waiting) this.#enqueue(group, waiter);
  }

  #queueFor(group: Group, { hasRequest }: Waiter): Queue {
    const isResponsive = (node: number): boolean => node === this.#deps.node || this.#responsive.includes(node);
    const hasQuorum = quorumReached(group.raft.config, (voter) => Number(isResponsive(nodeOfReplica(voter)))) > 0;
    if (!hasQuorum) return this.#withoutQuorum;
    return hasRequest ? this.#requested : this.#idle;
  }

  /** A group that already waits in the right queue keeps its place. */
  #enqueue(group: Group, waiter: Waiter): void {
    const target = this.#queueFor(group, waiter);
    for (const queue of this.#queues) if (queue !== target) queue.waiterByGroup.delete(group);
    target.waiterByGroup.set(group, waiter);
  }

  #hasSlot(queue: Queue): boolean {
    return queue.deadlineByGroup.size < this.#deps.limits.campaignsPerQueueMax;
  }

  #takeSlot(queue: Queue, group: Group): void {
    for (const { waiterByGroup } of this.#queues) waiterByGroup.delete(group);
    queue.deadlineByGroup.set(group, this.#deps.clock.now() + electionTimeoutMsOf(this.#deps.limits));
  }

  #freeSlots({ deadlineByGroup }: Queue): void {
    const now = this.#deps.clock.now();
    for (const [group, deadline] of deadlineByGroup) {
      const { role } = group.raft;
      const isCampaigning = isOpen(group) && (role === "pre-candidate" || role === "candidate");
      if (!isCampaigning || group.raft.wasRejected || now >= deadline) deadlineByGroup.delete(group);
    }
  }
}

function isOpen({ closed, resetting }: Group): boolean {
  return !closed && !resetting;
}
