// Schedules the range reads of all partitions of a node, so that they leave time for Raft and small requests, and use
// bounded memory (decision 37). A read needs a slot of `open` before it touches the engine. Its cost is unknown at
// first, so it needs one of the few slots of `heavy` only once it has proved long. Partitions take turns at both.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { FairQueue } from "@azimuth/foundation/fair-queue.ts";
import { heavyReadsMax, openReadsMax, openReadsPerPartitionMax, searchesMax, waitingReadsMax } from "./limits.ts";

export interface ReadScheduler {
  readonly open: ReadSlots;
  readonly heavy: ReadSlots;
  /** A vector search takes one of these instead, because it is always heavy. */
  readonly search: ReadSlots;
}

export function createReadScheduler(clock: Clock): ReadScheduler {
  return {
    open: new ReadSlots(clock, { total: openReadsMax, perPartition: openReadsPerPartitionMax }),
    heavy: new ReadSlots(clock, { total: heavyReadsMax, perPartition: heavyReadsMax }),
    search: new ReadSlots(clock, { total: searchesMax, perPartition: 1 }),
  };
}

interface SlotLimits {
  readonly total: number;
  readonly perPartition: number;
}

export interface SlotRequest {
  readonly partition: number;
  /** The time (Clock.now) after which the read no longer waits. */
  readonly until: number;
  /** Is called once, perhaps synchronously. A read that has got its slot must release it. */
  done(hasSlot: boolean, waitedMs: number): void;
}

const expiryPeriodMs = 100;
/** The share of the slots that is kept for partitions without one. */
const reservedShare = 0.25;

export class ReadSlots {
  readonly #clock: Clock;
  readonly #limits: SlotLimits;
  readonly #waiting = new FairQueue<number, SlotRequest & { readonly since: number }>();
  /** The partition of each slot that is in use. */
  readonly #holders: number[] = [];
  #isGrantScheduled = false;
  #expiry: Timer | undefined;

  constructor(clock: Clock, limits: SlotLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  acquire(request: SlotRequest): void {
    if (!this.#isGrantScheduled && this.#hasRoom(request.partition)) return this.#grant(request, 0);
    if (this.#waiting.length >= waitingReadsMax) return request.done(false, 0);
    this.#waiting.add(request.partition, { ...request, since: this.#clock.now() });
    if (this.#expiry === undefined) this.#expiry = this.#clock.after(expiryPeriodMs, () => this.#expire());
  }

  /** Frees a slot. The next read begins after pending I/O, so a series of cached reads cannot occupy the thread. */
  release(partition: number): void {
    const slot = this.#holders.indexOf(partition);
    assert(slot >= 0, "a read releases only a slot that it holds");
    this.#holders.splice(slot, 1);
    if (this.#waiting.length === 0 || this.#isGrantScheduled) return;
    this.#isGrantScheduled = true;
    this.#clock.defer(() => this.#grantFreeSlots());
  }

  #grantFreeSlots(): void {
    this.#isGrantScheduled = false;
    let free = this.#limits.total - this.#holders.length;
    // A partition that has more reads waiting moves to the end, where the loop reaches it again.
    for (const partition of this.#waiting.flows()) {
      if (free === 0) return;
      if (!this.#hasRoom(partition)) continue;
      const next = this.#waiting.take(partition)!;
      free--;
      this.#grant(next, this.#clock.now() - next.since);
    }
  }

  #hasRoom(partition: number): boolean {
    const { total, perPartition } = this.#limits;
    if (this.#holders.length < perPartition) return true;
    const held = this.#holders.filter((each) => each === partition).length;
    return held < perPartition && this.#holders.length < (held === 0 ? total : (1 - reservedShare) * total);
  }

  #grant(request: SlotRequest, waitedMs: number): void {
    this.#holders.push(request.partition);
    request.done(true, waitedMs);
  }

  #expire(): void {
    const now = this.#clock.now();
    const expired = this.#waiting.remove(({ until }) => until <= now);
    this.#expiry = this.#waiting.length === 0 ? undefined : this.#clock.after(expiryPeriodMs, () => this.#expire());
    for (const request of expired) request.done(false, now - request.since);
  }
}
