// The part of an experiment that is modelled and not run: the latency and bandwidth of the network, and the time that a
// storage node needs for its work. Each process has one link, with a queue for each direction.
//
// A node works on requests and snapshots in the order of their arrival. All other messages have priority, and their
// work delays the requests that follow. On a real node the routers' load shedding keeps that queue far shorter than an
// election timeout, so without the priority a long service time would cause elections that no real overload does.
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import { messagesIn, relayMessageIn, relayTopic } from "@azimuth/cluster/relay/relay-messages.ts";
import type { ClusterSettings } from "@azimuth/runs/cluster/cluster-settings.ts";
import { exponentialMs } from "@azimuth/runs/loads/kv-distributions.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { defaultReplicationLimits } from "@azimuth/replication/limits.ts";
import type { WireMessage } from "@azimuth/rpc/messages.ts";
import type { NetworkCosts } from "@azimuth/simulation/world/simulated-network.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import { machineDefaults } from "../plan/cluster-settings.ts";

interface Machine {
  readonly zone: string | undefined;
  /** The times at which its queues are empty. */
  sentAt: number;
  receivedAt: number;
  idleAt: number;
  priorityIdleAt: number;
  /** The requests that were queued with the service time, and then only redirected. Later ones get that time back. */
  redirected: number;
}

/** The totals of a period. */
export interface Usage {
  readonly workMsByNode: Map<string, number>;
  crossZoneBytes: number;
}

/** A follower's work for a log entry, as a share of the service time. */
const followerShare = 0.5;
const headerBytes = 40;
const heartbeatBytes = 16;

export class MachineModel implements NetworkCosts {
  readonly #world: World;
  readonly #random: Random;
  readonly #machineByName = new Map<string, Machine>();
  #usage: Usage = { workMsByNode: new Map(), crossZoneBytes: 0 };
  /** The settings in effect. A run has the defaults while it starts the cluster, and again for its final check. */
  settings: ClusterSettings = machineDefaults;
  /** The bytes of all partitions' snapshots that have arrived. */
  snapshotBytes = 0;

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** Returns the usage since the last call. */
  takeUsage(): Usage {
    const usage = this.#usage;
    this.#usage = { workMsByNode: new Map(), crossZoneBytes: 0 };
    return usage;
  }

  /** The time at which all queues are empty. */
  get idleAt(): number {
    return Math.max(...[...this.#machineByName.values()].flatMap(({ sentAt, idleAt }) => [sentAt, idleAt]));
  }

  latencyMs(from: string, to: string): number {
    const { zoneLatency, localLatency, jitter } = this.settings;
    const isRemote = areInDifferentZones(this.#machine(from), this.#machine(to));
    return (isRemote ? zoneLatency : localLatency) + exponentialMs(this.#random, jitter);
  }

  send(from: string, to: string, message: WireMessage): number {
    const now = this.#world.now();
    const sender = this.#machine(from);
    const bytes = bytesOf(relayedIn(message)?.content ?? message);
    if (areInDifferentZones(sender, this.#machine(to))) this.#usage.crossZoneBytes += bytes;
    if (message.kind === "response" && message.status === "not-leader") sender.redirected++;
    sender.sentAt = Math.max(now, sender.sentAt) + (1_000 * bytes) / this.settings.bandwidth;
    return sender.sentAt - now;
  }

  receive(at: string, message: WireMessage): number | undefined {
    const now = this.#world.now();
    const receiver = this.#machine(at);
    const relayed = relayedIn(message);
    const bytes = bytesOf(relayed?.content ?? message);
    const handled = relayed?.to === at ? relayed.content : message;
    // An idle link receives a message while it is being sent, so only contention adds to its time.
    receiver.receivedAt = Math.max(now, receiver.receivedAt + (1_000 * bytes) / this.settings.bandwidth);
    if (handled.kind === "snapshot-chunk" && handled.group !== controlGroup) this.snapshotBytes += bytes;
    const isExpired = message.kind === "request" && this.queuedMs(at) >= (message.timeoutMs ?? Infinity);
    const workMs = isExpired ? 0 : this.#workMs(receiver, handled, bytes);
    if (workMs > 0) this.#usage.workMsByNode.set(at, (this.#usage.workMsByNode.get(at) ?? 0) + workMs);
    receiver.idleAt = Math.max(receiver.receivedAt, receiver.idleAt) + workMs;
    if (isDataRequest(handled) || handled.kind === "snapshot-chunk") return receiver.idleAt;
    const wasIdle = receiver.priorityIdleAt < now;
    receiver.priorityIdleAt = Math.max(receiver.receivedAt, receiver.priorityIdleAt) + workMs;
    return wasIdle && receiver.priorityIdleAt === now ? undefined : receiver.priorityIdleAt;
  }

  queuedMs(at: string): number {
    return Math.max(0, this.#machine(at).idleAt - this.#world.now());
  }

  reset(name: string): void {
    this.#machineByName.delete(name);
  }

  #workMs(node: Machine, message: WireMessage, bytes: number): number {
    const { serviceTime, restoreRate } = this.settings;
    if (message.kind === "raft") return message.message.entries.length * followerShare * serviceTime;
    if (message.kind === "snapshot-chunk") return (1_000 * bytes) / restoreRate;
    if (!isDataRequest(message)) return 0;
    // Time is given back only within one busy period, because an idle node has lost none.
    if (node.idleAt < this.#world.now()) node.redirected = 0;
    if (node.redirected === 0) return serviceTime;
    node.redirected--;
    return 0;
  }

  #machine(name: string): Machine {
    let machine = this.#machineByName.get(name);
    if (machine === undefined) {
      const { nodes, routers } = this.#world;
      const zone = (nodes.get(name)?.member ?? routers.get(name))?.zone;
      machine = { zone, sentAt: 0, receivedAt: 0, idleAt: 0, priorityIdleAt: 0, redirected: 0 };
      this.#machineByName.set(name, machine);
    }
    return machine;
  }
}

function isDataRequest(message: WireMessage): boolean {
  return message.kind === "request" && message.group !== controlGroup;
}

/** The operator has no zone. */
function areInDifferentZones({ zone: one }: Machine, { zone: other }: Machine): boolean {
  return one !== other && one !== undefined && other !== undefined;
}

/** Returns the message that a notice carries around a broken link, and its final receiver. */
function relayedIn(message: WireMessage): { readonly content: WireMessage; readonly to: string } | undefined {
  if (message.kind !== "notice" || message.topic !== relayTopic) return undefined;
  const relayed = relayMessageIn(message.body);
  const [content] = relayed.kind === "message" ? messagesIn(relayed.frame) : [];
  return content && { content, to: relayed.to };
}

function bytesOf(message: WireMessage): number {
  switch (message.kind) {
    case "heartbeats":
      return headerBytes + heartbeatBytes * message.beats.length;
    case "raft":
      return message.message.entries.reduce((sum, { data }) => sum + data.length, headerBytes);
    case "snapshot-chunk": {
      const isDeclaredData = message.pairs.length === 0 && message.sequence > 0 && !message.last;
      if (isDeclaredData) return defaultReplicationLimits.snapshotChunkBytes;
      return message.pairs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    }
    case "snapshot-reply":
      return headerBytes;
    case "request": case "response": case "notice":
      return headerBytes + message.body.length;
  }
}
