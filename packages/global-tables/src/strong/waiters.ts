// The requests that wait at a voter: for the result of a proposal, or for the region's table to reach an index.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { JournalEntry, Proposal } from "./journal-entry.ts";

export interface Committed {
  readonly kind: "committed";
  readonly index: number;
  readonly entry: JournalEntry;
}

export type ProposalResult =
  | Committed
  /** The journal ended at `index` without the proposal. */
  | { readonly kind: "closed"; readonly index: number; readonly survivor: string }
  /** The result is unknown. If the proposal was sent, it may still be committed. */
  | { readonly kind: "failed"; readonly reason: string; readonly wasSent: boolean };

export interface PendingProposal {
  readonly proposal: Proposal;
  /** The ticks since it was last sent; undefined if it never was. */
  ticksSinceSent: number | undefined;
}

interface ProposalWaiter extends PendingProposal {
  readonly deadline: number;
  resolve(result: ProposalResult): void;
}

interface IndexWaiter {
  readonly index: number;
  readonly deadline: number;
  resolve(isReached: boolean): void;
}

export class Waiters {
  readonly #clock: Clock;
  readonly #proposalById = new Map<string, ProposalWaiter>();
  readonly #forIndex = new Set<IndexWaiter>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#proposalById.size === 0 && this.#forIndex.size === 0;
  }

  proposals(): Iterable<PendingProposal> {
    return this.#proposalById.values();
  }

  addProposal(proposal: Proposal, deadline: number, resolve: ProposalWaiter["resolve"]): PendingProposal {
    const waiter = { proposal, ticksSinceSent: undefined, deadline, resolve };
    this.#proposalById.set(proposal.entry.id, waiter);
    return waiter;
  }

  addIndex(waiter: IndexWaiter): void {
    this.#forIndex.add(waiter);
  }

  resolve(id: string, result: ProposalResult): void {
    this.#proposalById.get(id)?.resolve(result);
    this.#proposalById.delete(id);
  }

  reached(index: number): void {
    for (const waiter of this.#forIndex) {
      if (waiter.index <= index && this.#forIndex.delete(waiter)) waiter.resolve(true);
    }
  }

  /** Fails the waiters whose deadline is not after `time`, by default all. */
  fail(reason: string, time = Infinity): void {
    for (const [id, { deadline, ticksSinceSent }] of this.#proposalById) {
      if (deadline <= time) this.resolve(id, { kind: "failed", reason, wasSent: ticksSinceSent !== undefined });
    }
    for (const waiter of this.#forIndex) {
      if (waiter.deadline <= time && this.#forIndex.delete(waiter)) waiter.resolve(false);
    }
  }

  expire(reason: string): void {
    this.fail(reason, this.#clock.now());
  }
}
