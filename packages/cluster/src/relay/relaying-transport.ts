// Masks a broken, slow or lossy link between two processes by sending their messages through a storage node that
// reaches both. It wraps the transport, so requests, Raft messages, status reports and index changes all benefit.
//
// It sends nothing of its own until a link is suspected; link-prober.ts then chooses the path. The other end follows
// that choice. A relay forwards only over direct links, so no message can loop. A change of path may lose or reorder
// messages, as a broken connection does, and never duplicates one.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import { MalformedBody } from "@azimuth/rpc/body-codec.ts";
import { encodeFrame } from "@azimuth/rpc/encode-frame.ts";
import type { NoticeMessage, WireMessage } from "@azimuth/rpc/messages.ts";
import type { Transport, TransportHandlers } from "@azimuth/rpc/transport.ts";
import { LinkProber } from "./link-prober.ts";
import { PathReports } from "./path-reports.ts";
import { messagesIn, relayMessageIn, relayNotice, relayTopic, type RelayContent } from "./relay-messages.ts";

export interface RelayDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /** Returns the storage nodes of the cluster. */
  nodes(): Iterable<{ readonly name: string; readonly zone: string }>;
  /** Reports a peer's new path (path-reports.ts), whichever end chose it. `via` is undefined for the direct link. */
  pathChanged?(peer: string, via: string | undefined): void;
  /** Returns whether this process must use only its direct links for now. */
  isPaused?(): boolean;
}

/** A peer that is reached through another node. */
export interface RelayedLink {
  readonly peer: string;
  readonly via: string;
}

/** A relay that the other end has chosen. */
interface FollowedRelay {
  relay: string;
  /** When the last message arrived through it. */
  usedAt: number;
  expiry?: Timer;
}

/** How long the other end's choice of a relay is followed after its last message. Routers ping twice a second. */
const followMs = 1500;

export class RelayingTransport implements Transport {
  readonly self: string;
  readonly #direct: Transport;
  readonly #deps: RelayDeps;
  readonly #proberByPeer = new Map<string, LinkProber>();
  readonly #followedByPeer = new Map<string, FollowedRelay>();
  /** The processes for which this one has forwarded messages. */
  readonly #sendersByReceiver = new Map<string, Set<string>>();
  /** The relays in use, whichever end chose them. */
  readonly #relayByPeer = new Map<string, string>();
  readonly #reports: PathReports;
  #handlers: TransportHandlers | undefined;
  #isClosed = false;

  constructor(direct: Transport, deps: RelayDeps) {
    this.self = direct.self;
    this.#direct = direct;
    this.#deps = deps;
    this.#reports = new PathReports(deps.clock, (peer, via) => {
      if (via === undefined) deps.log.info("messages to a peer are no longer relayed", { peer });
      else deps.log.info("the link to a peer is broken or slow, so messages are relayed", { peer, via });
      deps.pathChanged?.(peer, via);
    });
  }

  start(handlers: TransportHandlers): void {
    this.#handlers = handlers;
    this.#direct.start({
      message: (from, message) => {
        if (message.kind === "notice" && message.topic === relayTopic) return this.#receive(from, message);
        this.#noteTraffic(from, message);
        handlers.message(from, message);
      },
      peerUp: (peer) => {
        this.#reports.connected(peer);
        this.#useDirectLink(peer);
        handlers.peerUp(peer);
      },
      peerDown: (peer) => this.#directLinkDown(peer),
    });
  }

  setRoute(peer: string, endpoint: string): void {
    this.#direct.setRoute(peer, endpoint);
  }

  send(to: string, message: WireMessage): void {
    const relay = this.#relayTo(to);
    if (relay === undefined) {
      this.#noteTraffic(to, message);
      return this.#direct.send(to, message);
    }
    const isChosen = this.#proberByPeer.get(to)?.relay !== undefined;
    this.#sendThrough(relay, to, { kind: "message", frame: encodeFrame([message]), isChosen });
  }

  isConnected(peer: string): boolean {
    return this.#direct.isConnected(this.#relayTo(peer) ?? peer);
  }

  close(done: () => void): void {
    this.#isClosed = true;
    this.#reports.stop();
    for (const prober of this.#proberByPeer.values()) prober.stop();
    for (const { expiry } of this.#followedByPeer.values()) expiry?.cancel();
    this.#direct.close(done);
  }

  /** Begins to look for a better path to a node that responds late or not at all. */
  suspect(peer: string): void {
    if (this.#isClosed || peer === this.self || this.#proberByPeer.has(peer) || this.#isPaused()) return;
    this.#proberByPeer.set(
      peer,
      new LinkProber({
        clock: this.#deps.clock,
        candidates: (round) => this.#candidates(peer, round),
        send: (round, relay) => this.#sendThrough(relay ?? peer, peer, { kind: "probe", round }),
        relayChanged: () => this.#relayChanged(peer),
        ended: () => this.#proberByPeer.delete(peer),
      }),
    );
  }

  relayedLinks(): readonly RelayedLink[] {
    return this.#isPaused() ? [] : Array.from(this.#relayByPeer, ([peer, via]) => ({ peer, via }));
  }

  /**
   * Returns the peers whose relay was given up before their direct link had responded. A new connection causes that,
   * and one can open although the link is cut in one direction.
   */
  unprovenLinks(): readonly string[] {
    return [...this.#proberByPeer]
      .filter(([peer, { isUnproven }]) => isUnproven && this.#relayTo(peer) === undefined)
      .map(([peer]) => peer);
  }

  #relayTo(peer: string): string | undefined {
    return this.#relayByPeer.size === 0 || this.#isPaused() ? undefined : this.#relayByPeer.get(peer);
  }

  #isPaused(): boolean {
    return this.#deps.isPaused?.() === true;
  }

  /** Applies a change of either end's choice. This end's own has priority. */
  #updatePath(peer: string): void {
    const via = this.#proberByPeer.get(peer)?.relay ?? this.#followedByPeer.get(peer)?.relay;
    if (via === this.#relayByPeer.get(peer)) return;
    if (via === undefined) this.#relayByPeer.delete(peer);
    else this.#relayByPeer.set(peer, via);
    this.#reports.changed(peer, via);
  }

  #noteTraffic(peer: string, message: WireMessage): void {
    if (this.#proberByPeer.size > 0) this.#proberByPeer.get(peer)?.noteTraffic(payloadBytesOf(message));
  }

  #sendThrough(next: string, to: string, content: RelayContent): void {
    this.#direct.send(next, relayNotice({ ...content, from: this.self, to }));
  }

  /** Returns one node of each zone, and others in the next round, because links tend to fail by zone. */
  #candidates(peer: string, round: number): readonly string[] | undefined {
    const nodes = [...this.#deps.nodes()];
    const position = nodes.findIndex(({ name }) => name === peer);
    if (position < 0) return undefined;
    const namesByZone = new Map<string, string[]>();
    for (const { name, zone } of nodes) {
      if (name === peer || name === this.self || this.#proberByPeer.get(name)?.respondsDirectly === false) continue;
      const names = namesByZone.get(zone) ?? [];
      namesByZone.set(zone, names);
      names.push(name);
    }
    return [...namesByZone.values()].map((names) => names[(position + round) % names.length] as string);
  }

  #relayChanged(peer: string): void {
    this.#updatePath(peer);
    if (this.#proberByPeer.get(peer)?.relay === undefined) return;
    probe("messages were relayed around a link");
    this.#handlers?.rerouted?.(peer);
    this.#handlers?.peerUp(peer);
  }

  #useDirectLink(peer: string): void {
    this.#unfollow(peer);
    this.#proberByPeer.get(peer)?.reset();
  }

  #follow(peer: string, relay: string): void {
    if (this.#isClosed) return;
    const followed: FollowedRelay = this.#followedByPeer.get(peer) ?? { relay, usedAt: 0 };
    followed.relay = relay;
    followed.usedAt = this.#deps.clock.now();
    this.#followedByPeer.set(peer, followed);
    if (followed.expiry === undefined) this.#unfollowWhenUnused(peer, followed);
    this.#updatePath(peer);
  }

  /** Renews its timer only when that fires, because a new timer for each message would be costly. */
  #unfollowWhenUnused(peer: string, followed: FollowedRelay): void {
    const { clock } = this.#deps;
    const { usedAt } = followed;
    followed.expiry = clock.after(Math.max(0, usedAt + followMs - clock.now()), () => {
      if (followed.usedAt === usedAt) this.#unfollow(peer);
      else this.#unfollowWhenUnused(peer, followed);
    });
  }

  #unfollow(peer: string): void {
    this.#followedByPeer.get(peer)?.expiry?.cancel();
    this.#followedByPeer.delete(peer);
    this.#updatePath(peer);
  }

  #directLinkDown(peer: string): void {
    for (const to of this.#sendersByReceiver.get(peer) ?? []) {
      this.#direct.send(to, relayNotice({ kind: "disconnected", from: peer, to }));
    }
    this.#sendersByReceiver.delete(peer);
    for (const link of this.relayedLinks()) if (link.via === peer) this.#relayedPathDown(link.peer);
    this.suspect(peer);
    if (this.#relayTo(peer) === undefined) this.#handlers?.peerDown(peer);
    else this.#handlers?.directLinkDown?.(peer);
  }

  #relayedPathDown(peer: string): void {
    this.#useDirectLink(peer);
    this.#handlers?.peerDown(peer);
  }

  #receive(sender: string, notice: NoticeMessage): void {
    try {
      this.#handle(sender, notice);
    } catch (error) {
      if (!(error instanceof MalformedBody)) throw error;
      this.#deps.log.warn("a notice cannot be read", { topic: relayTopic, reason: error.message });
    }
  }

  #handle(sender: string, notice: NoticeMessage): void {
    const message = relayMessageIn(notice.body);
    const { from, to } = message;
    const relay = sender === from ? undefined : sender;
    if (to !== this.self) {
      if (relay !== undefined) return;
      if (message.kind === "message" && this.#direct.isConnected(to)) {
        this.#sendersByReceiver.set(to, (this.#sendersByReceiver.get(to) ?? new Set<string>()).add(from));
      }
      return this.#direct.send(to, notice);
    }
    switch (message.kind) {
      case "probe":
        return this.#sendThrough(sender, from, { kind: "acknowledgement", round: message.round });
      case "acknowledgement":
        return this.#proberByPeer.get(from)?.acknowledged(message.round, relay);
      case "disconnected":
        if (this.#relayTo(from) === sender) this.#relayedPathDown(from);
        return;
      case "message":
        if (message.isChosen && relay !== undefined) this.#follow(from, relay);
        for (const relayed of messagesIn(message.frame)) {
          const { queuedMs } = notice;
          this.#handlers?.message(from, queuedMs && relayed.kind === "request" ? { ...relayed, queuedMs } : relayed);
        }
    }
  }
}

function payloadBytesOf(message: WireMessage): number {
  if (message.kind === "raft") return message.message.entries.reduce((sum, { data }) => sum + data.length, 0);
  if (message.kind === "snapshot-chunk") return message.pairs.reduce((sum, { value }) => sum + value.length, 0);
  return "body" in message ? message.body.length : 0;
}
