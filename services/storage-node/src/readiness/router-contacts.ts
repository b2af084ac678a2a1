// Remembers which routers have pinged this node recently. Only routers dial, so after a node has restarted at a new
// address, a router reaches it only once its DNS server knows that address, which can take half a minute.
import type { Clock } from "@azimuth/foundation/clock.ts";

/** A router pings twice a second. */
const recentMs = 2500;
/** How long after its start a node is expected to be found by every router. */
const discoveryMsMax = 60_000;

export class RouterContacts {
  readonly #clock: Clock;
  readonly #startedAt: number;
  readonly #pingedAtByRouter = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedAt = clock.now();
  }

  notePing(router: string): void {
    if (!this.#pingedAtByRouter.has(router)) this.#forgetOld();
    this.#pingedAtByRouter.set(router, this.#clock.now());
  }

  /** Forgets a process whose connection has ended. */
  noteGone(name: string): void {
    this.#pingedAtByRouter.delete(name);
  }

  recent(): readonly string[] {
    this.#forgetOld();
    return [...this.#pingedAtByRouter.keys()];
  }

  /** Whether the node has started so recently that some routers may still be looking for it. */
  get isNew(): boolean {
    return this.#clock.now() - this.#startedAt < discoveryMsMax;
  }

  #forgetOld(): void {
    const since = this.#clock.now() - recentMs;
    for (const [router, pingedAt] of this.#pingedAtByRouter) {
      if (pingedAt < since) this.#pingedAtByRouter.delete(router);
    }
  }
}
