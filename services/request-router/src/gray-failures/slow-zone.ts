// Decides whether this router is in a zone with slow links, so that load balancers should prefer other routers.
//
// Two observations must agree. A node of the zone has a worse rank than healthy, which a busy machine does not cause,
// and which lasts through the node's probation. And this router reaches a majority of zones only much more slowly than
// its own, which neither a slow disk nor one slow node causes.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { healthRanks } from "@azimuth/replication/health/health-rank.ts";
import { isMuchLonger } from "@azimuth/replication/health/recent-delays.ts";

export interface PingedNode {
  readonly zone: string;
  /** The rank that the node itself has announced. */
  readonly rank: number;
  /** The round trips of its latest pings; Infinity for one without a response. */
  readonly roundTripsMs: readonly number[];
}

/** How long slow pings count as evidence. Packet loss delays only some pings. */
const evidenceMs = 30_000;

export class SlowZone {
  readonly #clock: Pick<Clock, "now">;
  readonly #zone: string;
  #slowAt = -Infinity;
  #isSlow = false;

  constructor(clock: Pick<Clock, "now">, zone: string) {
    this.#clock = clock;
    this.#zone = zone;
  }

  get isSlow(): boolean {
    return this.#isSlow;
  }

  /** Must be called after each round of pings. */
  observe(nodes: readonly PingedNode[]): void {
    const nodesByZone = Map.groupBy(nodes, ({ zone }) => zone);
    const local = nodesByZone.get(this.#zone) ?? [];
    const localMs = roundTripMsOf(local);
    const nearZones = [...nodesByZone.values()].filter((inZone) => !isMuchLonger(roundTripMsOf(inZone), localMs));
    const now = this.#clock.now();
    if (local.every(({ rank }) => rank === healthRanks.healthy)) this.#slowAt = -Infinity;
    else if (2 * nearZones.length <= nodesByZone.size) this.#slowAt = now;
    this.#isSlow = now - this.#slowAt < evidenceMs;
  }
}

/** Returns the second-longest round trip to the zone's nearest node, so that one late ping does not count. */
function roundTripMsOf(nodes: readonly PingedNode[]): number {
  return Math.min(...nodes.map(({ roundTripsMs }) => roundTripsMs.toSorted((left, right) => right - left)[1] ?? 0));
}
