// The callers that wait for a proposed entry of one group to be applied. An entry is identified by index and term. When
// the entry applied at an index has another term than the waiter's, the waiter's entry was overwritten and can never be
// applied (Raft's log matching: one committed entry per index). That is the only certain "no" after a proposal was
// accepted.
//
// Invariant: at most one waiter per index. A second proposal at an index means that this replica led, lost leadership
// together with the tail of its log, and leads again. The first entry may survive on another replica, so its waiter
// gets `unknown`.
import { BusyMap } from "@azimuth/foundation/busy-map.ts";
import type { ProposalResult } from "./host-api.ts";

export type ProposalDone = (result: ProposalResult) => void;

interface Waiting {
  readonly term: number;
  readonly done: ProposalDone;
  /** Ticks left once leadership is lost. */
  ticksLeft: number;
}

export class ProposalWaiters {
  readonly #byIndex = new BusyMap<number, Waiting>();
  /** Whether any waiter has a time limit. */
  #anyOrphans = false;

  get size(): number {
    return this.#byIndex.size;
  }

  add(index: number, term: number, done: ProposalDone): void {
    const earlier = this.#byIndex.get(index);
    this.#byIndex.set(index, { term, done, ticksLeft: Infinity });
    earlier?.done({ kind: "unknown" });
  }

  /** The entry applied at `index` had `term`. */
  applied(index: number, term: number, value: unknown): void {
    const waiting = this.#byIndex.get(index);
    if (waiting === undefined) return;
    this.#byIndex.delete(index);
    const { done } = waiting;
    if (waiting.term === term) done({ kind: "applied", index, value });
    else done({ kind: "dropped", reason: "superseded" });
  }

  /**
   * Called when leadership is lost: waiters may still learn from the next leader whether their entry survived, but
   * now have a time limit.
   */
  orphan(ticks: number): void {
    this.#anyOrphans = this.#byIndex.size > 0;
    for (const [, waiting] of this.#byIndex) waiting.ticksLeft = Math.min(waiting.ticksLeft, ticks);
  }

  tick(): void {
    if (!this.#anyOrphans) return;
    this.#anyOrphans = false;
    for (const [index, waiting] of this.#byIndex) {
      if (--waiting.ticksLeft > 0) {
        if (waiting.ticksLeft < Infinity) this.#anyOrphans = true;
        continue;
      }
      this.#byIndex.delete(index);
      waiting.done({ kind: "unknown" });
    }
  }

  /** Gives `unknown` to the waiters up to `through`, whose outcomes will never be learned here. */
  abandon(through = Infinity): void {
    for (const [index, waiting] of this.#byIndex) {
      if (index > through) continue;
      this.#byIndex.delete(index);
      waiting.done({ kind: "unknown" });
    }
  }
}
