// Learns the nodes' ranks (replication's health-rank.ts) from the router's pings. A node that responds too late to
// give its rank is very slow. This file also reports slow pings, for which a relay may be faster.
//
// A router may share the slow network of a degraded node, as when their whole zone is affected. All other nodes are
// then slow from here. They get its rank too, so that the nearest replica is chosen after all.
import { slowLinkMarginMs } from "@azimuth/cluster/relay/link-prober.ts";
import { healthRanks } from "@azimuth/replication/health/health-rank.ts";
import type { PingedNode } from "./slow-zone.ts";

interface Pings {
  fastestMs: number;
  /** The number of pings since the last slow one. */
  sinceSlow: number;
  hasTimedOut: boolean;
  /** The latest round trips; Infinity for a ping without a response. */
  readonly roundTripsMs: number[];
}

/** The number of pings for which a slow one is remembered. Packet loss delays only some. */
const slowForPings = 20;

export class NodeRanks {
  readonly #suspectLink: (name: string) => void;
  readonly #pingsByNode = new Map<string, Pings>();
  /** The ranks of the nodes that are not healthy. */
  readonly #rankByNode = new Map<string, number>();
  readonly #shifted = new Set<string>();

  constructor(suspectLink: (name: string) => void) {
    this.#suspectLink = suspectLink;
  }

  get hasShiftedNode(): boolean {
    return this.#shifted.size > 0;
  }

  /** Returns whether the node said in its last response that an operator has shifted reads away from it. */
  isShifted(name: string): boolean {
    return this.#shifted.has(name);
  }

  noteShift(name: string, isShifted: boolean): void {
    if (isShifted) this.#shifted.add(name);
    else this.#shifted.delete(name);
  }

  responded(name: string, ping: { readonly rank: number; readonly roundTripMs: number }): void {
    if (ping.rank === healthRanks.healthy) this.#rankByNode.delete(name);
    else this.#rankByNode.set(name, ping.rank);
    const pings = this.#pingsOf(name);
    this.#noteRoundTrip(name, ping.roundTripMs);
    pings.hasTimedOut = false;
    pings.fastestMs = Math.min(pings.fastestMs, ping.roundTripMs);
    const isSlow = ping.roundTripMs > 2 * pings.fastestMs + slowLinkMarginMs;
    pings.sinceSlow = isSlow ? 0 : pings.sinceSlow + 1;
    if (isSlow) this.#suspectLink(name);
  }

  timedOut(name: string): void {
    this.#pingsOf(name).hasTimedOut = true;
    this.#noteRoundTrip(name, Infinity);
    this.#suspectLink(name);
  }

  disconnected(name: string): void {
    this.#shifted.delete(name);
    this.#noteRoundTrip(name, Infinity);
  }

  pingedNode({ name, zone }: { readonly name: string; readonly zone: string }): PingedNode {
    const { roundTripsMs } = this.#pingsOf(name);
    return { zone, rank: this.#rankByNode.get(name) ?? healthRanks.healthy, roundTripsMs };
  }

  rankOf(name: string): number {
    const pings = this.#pingsByNode.get(name);
    const announced = this.#rankByNode.get(name) ?? healthRanks.healthy;
    if (pings?.hasTimedOut === true) return Math.max(announced, healthRanks.verySlow);
    if (pings === undefined || pings.sinceSlow >= slowForPings) return announced;
    return Math.max(announced, ...[...this.#rankByNode.values()].filter((rank) => rank < healthRanks.stalled));
  }

  /** Forgets all nodes but these. */
  retain(names: ReadonlySet<string>): void {
    for (const name of this.#pingsByNode.keys()) {
      if (names.has(name)) continue;
      this.#pingsByNode.delete(name);
      this.#rankByNode.delete(name);
      this.#shifted.delete(name);
    }
  }

  #noteRoundTrip(name: string, ms: number): void {
    const { roundTripsMs } = this.#pingsOf(name);
    roundTripsMs.push(ms);
    if (roundTripsMs.length > slowForPings) roundTripsMs.shift();
  }

  #pingsOf(name: string): Pings {
    const pings = this.#pingsByNode.get(name) ?? {
      fastestMs: Infinity,
      sinceSlow: Infinity,
      hasTimedOut: false,
      roundTripsMs: [],
    };
    this.#pingsByNode.set(name, pings);
    return pings;
  }
}
