// Sends the heartbeats of all Raft groups shared with another node as one message per turn of the event loop, so their
// cost is per pair of nodes and not per group. The same message, empty if need be, shows that this node is alive.
// Idle groups that went quiet (quiescence.ts) rely on it: they send no messages, and their followers wake when the
// leader's node falls silent. This file also detects silent nodes.
import { assert } from "@azimuth/foundation/assert.ts";
import { blankMessage } from "@azimuth/raft/core.ts";
import type { Message, ReplicaId } from "@azimuth/raft/types.ts";
import type { Heartbeat } from "@azimuth/rpc/messages.ts";
import { AgreedClock } from "./agreed-clock.ts";
import { type Group, membersOf } from "./group.ts";
import { nodeOfReplica } from "./host-api.ts";
import type { HostContext } from "./host-context.ts";

/** The fewest beats between two recomputations of the peers. By default, that is half a silence timeout. */
const beatsPerRefresh = 3;

export class Heartbeats {
  readonly agreedClock: AgreedClock;
  readonly #context: HostContext;
  #outgoing = new Map<number, Heartbeat[]>();
  /** Nodes that got a heartbeats message since the last beat of this node. */
  readonly #served = new Set<number>();
  readonly #lastHeard = new Map<number, number>();
  readonly #silent = new Set<number>();
  /** Nodes that have sent nothing since their connection broke. */
  readonly #disconnected = new Set<number>();
  /** The peers as of a recent beat, cached because computing them is slow with thousands of groups. */
  #peers: ReadonlySet<number> = new Set();
  #arePeersStale = false;
  #beatsUntilRefresh = 0;

  constructor(context: HostContext) {
    this.#context = context;
    this.agreedClock = new AgreedClock(context.clock, () => this.#peers);
  }

  add(beat: Heartbeat): void {
    const node = nodeOfReplica(beat.to);
    const beats = this.#outgoing.get(node);
    if (beats === undefined) this.#outgoing.set(node, [beat]);
    else beats.push(beat);
  }

  /** Sends the heartbeats collected in this turn. */
  flush(): void {
    if (this.#outgoing.size === 0) return;
    for (const [node, beats] of this.#outgoing) {
      if (this.#served.has(node)) this.#context.send(node, { kind: "heartbeats", beats });
      else this.#sendWithHealth(node, beats);
      this.#served.add(node);
    }
    // Not `clear`: see busy-map.ts.
    this.#outgoing = new Map();
  }

  /** Once per heartbeat period, sends a keepalive to every node that shares a group and got no heartbeat since. */
  beat(): void {
    // A new group sends its own heartbeats at first: only quiet ones rely on this.
    if (this.#beatsUntilRefresh-- === 0) {
      if (this.#arePeersStale) this.#peers = this.peers();
      this.#arePeersStale = false;
      this.#beatsUntilRefresh = beatsPerRefresh - 1;
    }
    for (const node of this.#peers) {
      if (this.#served.has(node) || this.#outgoing.has(node)) continue;
      this.#sendWithHealth(node, []);
    }
    for (const node of new Set(this.#context.health?.correspondents())) {
      if (!this.#peers.has(node)) this.#sendWithHealth(node, []);
    }
    this.#served.clear();
  }

  #sendWithHealth(node: number, beats: readonly Heartbeat[]): void {
    const health = this.#context.health?.sampleFor(node);
    const clock = this.agreedClock.sampleFor(node);
    this.#context.send(node, { kind: "heartbeats", beats, clock, ...(health && { health }) });
  }

  membersChanged(): void {
    this.#arePeersStale = true;
  }

  checkInvariants(): void {
    if (this.#arePeersStale) return;
    assert([...this.peers()].join() === [...this.#peers].join(), "a change of the peers was missed");
  }

  /** The peers as of a recent beat. */
  get recentPeers(): ReadonlySet<number> {
    return this.#peers;
  }

  /** Records that a message from the node arrived. */
  heard(node: number): void {
    this.#lastHeard.set(node, this.#context.clock.now());
    this.#silent.delete(node);
    this.#disconnected.delete(node);
  }

  disconnected(node: number): void {
    this.#disconnected.add(node);
  }

  /** Returns whether the node has sent a message since `time`, and since its connection last broke. */
  hasRespondedSince(node: number, time: number): boolean {
    return !this.#disconnected.has(node) && (this.#lastHeard.get(node) ?? -Infinity) >= time;
  }

  /** Returns the nodes that have sent a message within an election timeout. */
  recentlyHeard(): readonly number[] {
    const { clock, limits } = this.#context;
    const since = clock.now() - limits.electionTimeoutTicks * limits.tickMs;
    return [...this.#lastHeard.keys()].filter((node) => this.hasRespondedSince(node, since));
  }

  /** Discounts a stall of this process, during which receiving nothing says nothing about other nodes. */
  discountStall(durationMs: number): void {
    const now = this.#context.clock.now();
    // A node may have been heard between the stall and this call.
    for (const [node, heard] of this.#lastHeard) this.#lastHeard.set(node, Math.min(now, heard + durationMs));
  }

  /** Returns the nodes that sent nothing for an election timeout; each is returned once per silence. */
  newlySilent(): number[] {
    const { electionTimeoutTicks, tickMs } = this.#context.limits;
    const now = this.#context.clock.now();
    const found: number[] = [];
    for (const [node, heard] of this.#lastHeard) {
      if (now - heard < electionTimeoutTicks * tickMs || this.#silent.has(node)) continue;
      this.#silent.add(node);
      found.push(node);
    }
    return found;
  }

  /** Nodes that hold another replica of one of our groups. */
  peers(): Set<number> {
    const nodes = new Set<number>();
    for (const group of this.#context.groups.values()) {
      for (const replica of membersOf(group.applied.config)) nodes.add(nodeOfReplica(replica));
    }
    nodes.delete(this.#context.node);
    return nodes;
  }
}

/** Converts a Raft heartbeat or its response to the compact form that is batched; `messageOf` is the inverse. */
export function beatOf(group: Group, message: Message): Heartbeat {
  const response = message.type === "heartbeat-response";
  return {
    group: group.id,
    from: message.from,
    to: message.to,
    term: message.term,
    commit: message.commit,
    readPosition: message.readPosition,
    response,
    quiesce: false,
    neededIndex: response ? group.indexAfterCopy : group.neededIndex,
  };
}

export function messageOf(beat: Heartbeat): Message {
  const { from, to, term, commit, readPosition, response } = beat;
  return { ...blankMessage, type: response ? "heartbeat-response" : "heartbeat", from, to, term, commit, readPosition };
}

export function quiesceBeat(group: Group, to: ReplicaId): Heartbeat {
  const { id: from, term, committed: commit } = group.raft;
  const { neededIndex } = group;
  return { group: group.id, from, to, term, commit, readPosition: 0, response: false, quiesce: true, neededIndex };
}
