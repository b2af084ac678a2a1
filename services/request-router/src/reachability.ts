// Tracks which storage nodes this router can reach. A network partition gives no signal: connections stay open and
// requests wait. So the router pings every node continuously, and counts a response to any request as a sign of life.
//
// A node is "silent" from when its connection breaks, or a request times out with no other response from it, until it
// responds again. Silent nodes are tried last but not excluded, so if all are silent, all are tried. The router is
// healthy while it reaches nodes in a majority of zones, because no leader can exist without them.
import { rankOf, type AnnouncedHealth } from "@azimuth/replication/health/health-rank.ts";
import { takeExpiredBody, unansweredBody, type ExpiredReport } from "@azimuth/cluster/expired-counts.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { decodeBody } from "@azimuth/rpc/body-codec.ts";
import type { ResponseMessage } from "@azimuth/rpc/messages.ts";
import type { Requester } from "@azimuth/rpc/requests.ts";
import { pingPeriodMs } from "@azimuth/rpc/request-timeouts.ts";
import type { NodeRanks } from "./gray-failures/node-ranks.ts";

export interface KnownNode {
  readonly name: string;
  readonly zone: string;
}

export interface Reachability {
  start(): void;
  stop(): void;
  /** The requester to use for all requests, so that their results are tracked. */
  readonly requester: Requester;
  isSilent(name: string): boolean;
  /** Returns whether nodes in a majority of zones have responded recently. */
  reachesMajority(): boolean;
  /** Returns the names of the nodes that have responded recently. */
  responding(): readonly string[];
  /** Pings a newly connected node without waiting for the next round. */
  peerUp(name: string): void;
}

export interface ReachabilityDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly requester: Requester;
  nodes(): Iterable<KnownNode>;
  /** Receives the counts of items deleted by TTL, which nodes attach to their ping responses. */
  expired?(tableName: string, items: number): void;
  /** Is called after each round of pings has been sent. */
  pinged?(): void;
  /** Receives the result of each ping. */
  readonly ranks?: NodeRanks | undefined;
}

const pingTimeoutMs = 500;
const latePingMsMax = 10_000;
/** How long a response counts as recent. It spans several rounds, so that a one-second stall is tolerated. */
const recentMs = 2500;
const pingRequest = { method: "identify", group: 0, epoch: 0, trace: "", attempt: 0 } as const;
const empty = new Uint8Array(0);

type PingResponse = ExpiredReport & AnnouncedHealth & { readonly isShifted?: boolean };

interface Contact {
  /** When the node last responded to any request. */
  heardAt: number;
  silent: boolean;
  /** Whether the last ping has timed out. */
  isUnanswered?: boolean;
  /** Its zone, once it has been pinged in a round. */
  zone?: string;
}

export function createReachability(deps: ReachabilityDeps): Reachability {
  const { clock, random, requester } = deps;
  const contacts = new Map<string, Contact>();
  let timer: Timer | undefined;
  let running = false;

  const contactOf = (name: string): Contact => {
    let contact = contacts.get(name);
    if (contact === undefined) contacts.set(name, (contact = { heardAt: -Infinity, silent: false }));
    return contact;
  };

  const isRecent = ({ heardAt }: Contact): boolean => heardAt >= clock.now() - recentMs;

  const ping = (name: string): void => {
    const sentAt = clock.now();
    // A node whose zone is shifted for its slow network may never respond in time.
    const accept = (response: ResponseMessage): void => {
      if (hasBody(response)) deps.ranks?.noteShift(name, decodeBody<PingResponse>(response.body).isShifted === true);
    };
    const timeouts = { silenceMs: pingTimeoutMs, mostMs: pingTimeoutMs, late: { withinMs: latePingMsMax, accept } };
    const contact = contactOf(name);
    const body = contact.isUnanswered === true && !isRecent(contact) ? unansweredBody : takeExpiredBody;
    observed.request(name, { ...pingRequest, requestToken: empty, body }, timeouts, (result) => {
      contact.isUnanswered = result.kind === "timeout";
      if (result.kind === "timeout") deps.ranks?.timedOut(name);
      if (result.kind === "disconnected") deps.ranks?.disconnected(name);
      if (result.kind !== "response" || !hasBody(result)) return;
      const { expired = [], isShifted, ...health } = decodeBody<PingResponse>(result.body);
      for (const [table, items] of expired) deps.expired?.(table, items);
      deps.ranks?.noteShift(name, isShifted === true);
      deps.ranks?.responded(name, { rank: rankOf(health), roundTripMs: clock.now() - sentAt });
    });
  };

  const round = (): void => {
    const names = new Set<string>();
    for (const { name, zone } of deps.nodes()) {
      names.add(name);
      contactOf(name).zone = zone;
    }
    for (const [name, contact] of contacts) {
      if (names.has(name)) continue;
      contact.silent = false;
      if (contact.heardAt < clock.now() - recentMs) contacts.delete(name);
    }
    deps.ranks?.retain(names);
    for (const name of names) ping(name);
    timer = clock.after(pingPeriodMs * (0.8 + 0.4 * random.next()), round);
    deps.pinged?.();
  };

  const observed: Requester = {
    request(to, fields, timeout, done) {
      const sentAt = clock.now();
      requester.request(to, fields, timeout, (result) => {
        if (result.kind !== "response") {
          const contact = contactOf(to);
          if (result.kind === "disconnected" || contact.heardAt < sentAt) contact.silent = true;
        }
        done(result);
      });
    },
    handleResponse(from, message) {
      const contact = contactOf(from);
      contact.heardAt = clock.now();
      contact.silent = false;
      requester.handleResponse(from, message);
    },
    handlePeerDown(peer) {
      contactOf(peer).silent = true;
      requester.handlePeerDown(peer);
    },
    get outstanding() {
      return requester.outstanding;
    },
    close: () => requester.close(),
  };

  return {
    requester: observed,
    start() {
      running = true;
      round();
    },
    stop() {
      running = false;
      timer?.cancel();
    },
    isSilent: (name) => contacts.get(name)?.silent ?? false,
    reachesMajority() {
      const since = clock.now() - recentMs;
      const zones = new Set<string>();
      const reached = new Set<string>();
      for (const { name, zone } of deps.nodes()) {
        zones.add(zone);
        if ((contacts.get(name)?.heardAt ?? -Infinity) >= since) reached.add(zone);
      }
      // A founding node that the map does not list yet may be the only one of its zone that has responded so far.
      for (const { zone = "", heardAt } of contacts.values()) {
        if (heardAt >= since && zones.has(zone)) reached.add(zone);
      }
      return reached.size * 2 > zones.size;
    },
    responding: () => [...contacts].filter(([, contact]) => isRecent(contact)).map(([name]) => name),
    peerUp(name) {
      if (running) ping(name);
    },
  };
}

function hasBody({ status, body }: Pick<ResponseMessage, "status" | "body">): boolean {
  return status === "ok" && body.length > 0;
}
