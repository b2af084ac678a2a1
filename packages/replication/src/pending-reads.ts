// The strongly consistent reads of one group on their way through ReadIndex: requested → in flight in Raft → confirmed
// at an index → applied here. One round of heartbeats is in flight at a time. Reads that arrive meanwhile share the
// next one, so the more reads there are, the more a round carries.
import { assert } from "@azimuth/foundation/assert.ts";
import type { ConfirmedRead } from "@azimuth/raft/types.ts";
import type { ReadResult } from "./host-api.ts";

export type ReadDone = (result: ReadResult) => void;

interface ConfirmedReads {
  readonly index: number;
  readonly waiting: readonly ReadDone[];
}

export class PendingReads {
  #requested: ReadDone[] = [];
  #inFlight: { readonly id: number; readonly waiting: readonly ReadDone[] } | undefined;
  /** Ordered by index: confirmed indexes never decrease within a term, and sorting covers the rest. */
  #confirmed: ConfirmedReads[] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Whether reads wait for a round and none is in flight. */
  get mayBegin(): boolean {
    return this.#requested.length > 0 && this.#inFlight === undefined;
  }

  /** Queues a read for the next round. */
  ask(done: ReadDone): void {
    this.#requested.push(done);
    this.#size++;
  }

  /** Starts a round, identified by `id`, for the reads requested since the last call. */
  begin(id: number): void {
    assert(this.#inFlight === undefined, "a round of reads is in flight");
    this.#inFlight = { id, waiting: this.#requested };
    this.#requested = [];
  }

  confirm(read: ConfirmedRead, applied: number): void {
    const waiting = this.#endRound(read.id);
    if (waiting === undefined) return;
    if (read.index <= applied) this.#finish(waiting, { kind: "confirmed", index: read.index });
    else {
      this.#confirmed.push({ index: read.index, waiting });
      this.#confirmed.sort((left, right) => left.index - right.index);
    }
  }

  /** Leadership was lost before the read was confirmed, or Raft did not take it. */
  drop(id: number, leader: number): void {
    const waiting = this.#endRound(id);
    if (waiting !== undefined) this.#finish(waiting, { kind: "not-leader", leader });
  }

  appliedThrough(applied: number): void {
    while (this.#confirmed.length > 0 && (this.#confirmed[0] as { index: number }).index <= applied) {
      const { index, waiting } = this.#confirmed.shift() as { index: number; waiting: readonly ReadDone[] };
      this.#finish(waiting, { kind: "confirmed", index });
    }
  }

  dropAll(leader: number): void {
    const all = [this.#inFlight?.waiting ?? [], ...this.#confirmed.map((read) => read.waiting), this.#requested];
    this.#inFlight = undefined;
    this.#confirmed = [];
    this.#requested = [];
    for (const waiting of all) this.#finish(waiting, { kind: "not-leader", leader });
  }

  #endRound(id: number): readonly ReadDone[] | undefined {
    const round = this.#inFlight;
    if (round?.id !== id) return undefined;
    this.#inFlight = undefined;
    return round.waiting;
  }

  #finish(waiting: readonly ReadDone[], result: ReadResult): void {
    this.#size -= waiting.length;
    for (const done of waiting) done(result);
  }
}
