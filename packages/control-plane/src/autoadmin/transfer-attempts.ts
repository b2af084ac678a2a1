// Remembers the transfers of leadership that were requested and have not succeeded, so that the pause before the next
// attempt grows. Each attempt can interrupt its group's writes for an election timeout or more.
import type { GroupView } from "./group-views.ts";

const pauseMsMin = 1000;
const pauseFactor = 4;
const pauseMsMax = 120_000;
/** The time after which a failure is forgotten. */
const rememberedMs = 2 * pauseMsMax;

interface Attempts {
  readonly count: number;
  readonly lastAt: number;
  readonly to: number;
}

export class TransferAttempts {
  readonly #attemptsByGroup = new Map<number, Attempts>();

  note(group: number, to: number, now: number): void {
    this.#attemptsByGroup.set(group, { count: (this.#attemptsByGroup.get(group)?.count ?? 0) + 1, lastAt: now, to });
  }

  /** Forgets the attempts that have succeeded, and old ones. */
  review(groupOf: (group: number) => GroupView, now: number): void {
    for (const [group, { lastAt, to }] of this.#attemptsByGroup) {
      if (groupOf(group).leader?.replica === to || now - lastAt >= rememberedMs) this.#attemptsByGroup.delete(group);
    }
  }

  /** Returns whether the last attempt may still succeed. */
  isInProgress(group: number, now: number): boolean {
    return now - (this.#attemptsByGroup.get(group)?.lastAt ?? -Infinity) < pauseMsMin;
  }

  isBackingOff(group: number, now: number): boolean {
    const attempts = this.#attemptsByGroup.get(group);
    if (attempts === undefined) return false;
    return now - attempts.lastAt < Math.min(pauseMsMax, pauseMsMin * pauseFactor ** (attempts.count - 1));
  }
}
