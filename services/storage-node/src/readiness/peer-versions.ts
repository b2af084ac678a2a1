// Tracks whether any process runs a version that routes by the token alone, so that splits within a partition key wait
// for the end of a rolling upgrade. The cluster map has the versions of the nodes. Routers are not registered, but each
// pings every node twice a second.
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { hasOutdatedNode, keySplitsVersion } from "@azimuth/cluster/map/key-splits.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";

/** How long no outdated process must have been seen. It gives routers time to find a node that has just restarted. */
export const upgradeSettlesMs = 10_000;

export class PeerVersions {
  readonly #clock: Pick<Clock, "now">;
  readonly #outdatedRouters = new Set<string>();
  #hasOutdatedNode = false;
  #hasHeardRouter = false;
  #outdatedAt = -Infinity;

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  noteNodes(nodes: Iterable<NodeRecord>): void {
    if (this.#hasOutdatedNode) this.#outdatedAt = this.#clock.now();
    this.#hasOutdatedNode = hasOutdatedNode(nodes);
  }

  notePing(router: string, version: number): void {
    this.#hasHeardRouter = true;
    if (version >= keySplitsVersion) return void this.#outdatedRouters.delete(router);
    this.#outdatedRouters.add(router);
    this.#outdatedAt = this.#clock.now();
  }

  isOutdated(router: string): boolean {
    return this.#outdatedRouters.size > 0 && this.#outdatedRouters.has(router);
  }

  get isUpgraded(): boolean {
    return this.#hasHeardRouter && !this.#hasOutdatedNode && this.#clock.now() - this.#outdatedAt >= upgradeSettlesMs;
  }
}
