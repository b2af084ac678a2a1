// Decides which replica of a global table deletes an expired item. On DynamoDB one region does, and the others receive
// an ordinary deletion: it consumes write capacity, and its stream record has no `userIdentity`.
//
// The region that last wrote the item has the first turn. The others follow one by one, so that items also expire while
// that region is unreachable. Waiting is measured on the monotonic clock from this replica's sweeps, and not from the
// item's time, which may be long past when time to live is enabled, a cluster starts or a clock jumps.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { GlobalTable } from "@azimuth/model/global-table.ts";
import { microsecondsPerMs, type ItemVersion } from "@azimuth/model/item-version.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";

/** A turn lasts long enough for another region to sweep and for its deletions to arrive. */
const turnSweepsMin = 2;
const turnMsMin = 30_000;

export class ExpiryTurns {
  readonly #clock: Clock;
  /** When the latest turns began, in milliseconds since 1970, with the current one first. */
  #starts: readonly number[] = [];
  #current: { readonly attribute: string; readonly since: number; sweeps: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Counts a sweep. Followers count too, so that a failover does not restart the wait. */
  advance({ global, timeToLive: attribute }: TableDefinition): void {
    if (global === undefined || attribute !== this.#current?.attribute) {
      this.#starts = [];
      this.#current = undefined;
    }
    if (global === undefined || typeof attribute !== "string") return;
    const now = this.#clock.now();
    if (this.#current !== undefined) {
      this.#current.sweeps++;
      if (this.#current.sweeps < turnSweepsMin || now - this.#current.since < turnMsMin) return;
    }
    this.#current = { attribute, since: now, sweeps: 0 };
    this.#starts = [this.#clock.wallNow(), ...this.#starts].slice(0, global.replicas.length);
  }

  /** Returns whether this region may delete an item that has expired by now. */
  isDue(global: GlobalTable, version: ItemVersion, wasExpiredAt: (timeMs: number) => boolean): boolean {
    const active = global.replicas.filter(({ status }) => status === "ACTIVE").map(({ region }) => region);
    const order = active.includes(version.region) ? [...new Set([version.region, ...active])] : active;
    const turnsBefore = order.indexOf(global.region);
    if (turnsBefore === 0) return true;
    // A replica that is being added or deleted has no turn.
    const start = this.#starts[turnsBefore];
    return start !== undefined && version.time <= start * microsecondsPerMs && wasExpiredAt(start);
  }
}
