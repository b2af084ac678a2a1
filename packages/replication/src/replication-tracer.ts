// Records how a traced proposal was replicated: the leader's log write, each follower's acknowledgement, the commit and
// the apply. It also reports the events that untraced requests wait for as well: elections and slow log writes. It only
// observes; nothing here changes what Raft or the host does.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Span, Tracer } from "@azimuth/foundation/tracing/tracer.ts";
import type { Message, Ready, ReplicaId } from "@azimuth/raft/types.ts";
import { membersOf, type Group } from "./group.ts";
import { nodeOfReplica, type ReadResult } from "./host-api.ts";
import type { ProposalDone } from "./proposal-waiters.ts";

export interface ReplicationTracing {
  readonly tracer: Tracer;
  nameOf(node: number): string | undefined;
}

/** A span that ends when a replica has stored, or the group has committed, a log entry. */
interface PendingSpan {
  readonly index: number;
  readonly since: number;
  readonly span: Span;
  readonly reached?: () => void;
}

/** The waits of one group in the order of its log: for each replica's disk, and for the commit. */
type Queues = Map<ReplicaId | "commit", PendingSpan[]>;

/** A faster log write is not reported as an event. */
const slowLogWriteMs = 5;
/** The time after which a follower's acknowledgement is no longer awaited. */
const acknowledgementMsMax = 10_000;

export class ReplicationTracer {
  readonly #clock: Clock;
  readonly #tracing: ReplicationTracing;
  readonly #queuesByGroup = new Map<Group, Queues>();
  /** The last leader that each group knew, and the time since which it has known none. */
  readonly #leaderByGroup = new WeakMap<Group, { readonly leader: ReplicaId; readonly lostAt?: number }>();

  constructor(clock: Clock, tracing: ReplicationTracing) {
    this.#clock = clock;
    this.#tracing = tracing;
  }

  /** Starts the spans of an accepted proposal. Returns the waiter to use instead of `done`. */
  proposed(group: Group, index: number, parent: Span, done: ProposalDone): ProposalDone {
    const queues: Queues = this.#queuesByGroup.get(group) ?? new Map();
    this.#queuesByGroup.set(group, queues);
    const since = this.#clock.now();
    const enqueue = (key: ReplicaId | "commit", awaited: PendingSpan): void => {
      if (queues.get(key)?.push(awaited) === undefined) queues.set(key, [awaited]);
    };
    const partition = group.id;
    parent.set({ index });
    const commit = parent.child("commit", { partition, index, replicas: this.#replicasOf(group) });
    let apply: Span | undefined;
    enqueue("commit", { index, since, span: commit, reached: () => void (apply = parent.child("apply")) });
    enqueue(group.replica, { index, since, span: commit.child("log write") });
    for (const replica of membersOf(group.raft.config)) {
      if (replica === group.replica) continue;
      const span = commit.child("follower ack", { partition, index, follower: this.#nameOf(replica) });
      enqueue(replica, { index, since, span });
    }
    return (result) => {
      apply?.end();
      done(result);
    };
  }

  /** Starts the span of a ReadIndex. Returns the callback to use instead of `done`. */
  confirming(group: Group, parent: Span, done: (result: ReadResult) => void): (result: ReadResult) => void {
    const span = parent.child("read index", { partition: group.id, replicas: this.#replicasOf(group) });
    return (result) => {
      span.end(result.kind === "confirmed" ? { index: result.index } : { result: result.kind });
      done(result);
    };
  }

  received(group: Group, { type, reject, term, from, index }: Message): void {
    if (type === "append-response" && !reject && term === group.term) this.#reach(group, from, index);
  }

  /**
   * Notes the change of leader and the committed entries in a Ready (Raft's batch of output). Call it before the group
   * takes on the new role.
   */
  ready(group: Group, { roleChange, committed }: Ready): void {
    if (roleChange !== undefined) this.#leaderChanged(group, roleChange);
    const last = committed.at(-1);
    if (last !== undefined) this.#reach(group, "commit", last.index);
  }

  /** Notes that the entries of a Ready, which were queued for the disk at `since`, are durable. */
  stored(group: Group, { entries }: Ready, since: number): void {
    const lastIndex = entries.at(-1)?.index;
    if (lastIndex === undefined) return;
    this.#reach(group, group.replica, lastIndex);
    const durationMs = this.#clock.now() - since;
    if (durationMs < slowLogWriteMs || group.leads) return;
    const firstIndex = entries[0]?.index;
    this.#tracing.tracer.event("log write", durationMs, { partition: group.id, firstIndex, lastIndex });
  }

  /** Stops waiting for followers that are down and for groups that are gone. Call it periodically. */
  sweep(): void {
    const oldest = this.#clock.now() - acknowledgementMsMax;
    for (const [group, queues] of this.#queuesByGroup) {
      for (const [key, queue] of queues) {
        if (key !== "commit" && key !== group.replica) abandon(takeWhile(queue, ({ since }) => since < oldest));
        if (queue.length === 0) queues.delete(key);
      }
      if (group.closed || queues.size === 0) this.#forget(group);
    }
  }

  #reach(group: Group, key: ReplicaId | "commit", index: number): void {
    const queue = this.#queuesByGroup.get(group)?.get(key);
    if (queue === undefined || queue.length === 0) return;
    for (const { span, reached } of takeWhile(queue, (awaited) => awaited.index <= index)) {
      span.end();
      reached?.();
    }
  }

  #leaderChanged(group: Group, { role, leader, term }: NonNullable<Ready["roleChange"]>): void {
    const now = this.#clock.now();
    const { leader: previous = 0, lostAt = now } = this.#leaderByGroup.get(group) ?? {};
    this.#leaderByGroup.set(group, leader === 0 ? { leader: previous, lostAt } : { leader });
    // A later leader may put other entries at the same indexes.
    if (role !== "leader") return this.#forget(group);
    const previousLeader = this.#nameOf(previous);
    this.#tracing.tracer.event("election", now - lostAt, { partition: group.id, term, previousLeader });
  }

  #forget(group: Group): void {
    for (const queue of this.#queuesByGroup.get(group)?.values() ?? []) abandon(queue);
    this.#queuesByGroup.delete(group);
  }

  /** Returns the names of the nodes that hold the group's voters, separated by commas. */
  #replicasOf(group: Group): string {
    return group.raft.config.voters.map((replica) => this.#nameOf(replica)).join();
  }

  #nameOf(replica: ReplicaId): string | undefined {
    return replica === 0 ? undefined : this.#tracing.nameOf(nodeOfReplica(replica));
  }
}

function takeWhile(queue: PendingSpan[], isTaken: (awaited: PendingSpan) => boolean): readonly PendingSpan[] {
  const count = queue.findIndex((awaited) => !isTaken(awaited));
  return queue.splice(0, count < 0 ? queue.length : count);
}

function abandon(queue: readonly PendingSpan[]): void {
  for (const { span } of queue) span.end({ unfinished: true });
}
