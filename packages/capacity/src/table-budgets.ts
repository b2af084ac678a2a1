// A router's part of the capacity of each table and global index: what it may still let through before it draws again
// (token-buckets.ts). Each draw gives back what is left and takes a new part. Requests go on while it is under way, and
// while the keeper does not answer the router goes on with as much as it was granted last, but never above the table's
// own rate: what a table had saved up is spent only once.
import { drawPeriodMs, type Draw, type Grants } from "./draw.ts";
import type { Direction } from "./partition-meter.ts";

/** Whose capacity: a table's, or that of one of its global indexes. */
export interface BucketKey {
  readonly tableId: number;
  readonly owner: number;
  readonly direction: Direction;
}

interface Budget extends BucketKey {
  /** What comes in for all routers together from one draw to the next. */
  income: number;
  left: number;
  /** What it took without the keeper: before its first draw, and while there was no answer. */
  borrowed: number;
  granted: number;
  /** By requests since the last draw. */
  used: number;
  /** The same with those that were refused. */
  wanted: number;
  /** Units of the last request, for those whose cost is not known because they were refused. */
  lastUnits: number;
  idleDraws: number;
}

/** A budget that nobody has used for so many draws is given up, with what is left of it. */
const idleDrawsMax = 20;

export class TableBudgets {
  readonly #budgets = new Map<number, Budget>();

  /** `unitsPerSecond`: the limit of all routers together. */
  isSpent(bucketKey: BucketKey, unitsPerSecond: number): boolean {
    const budget = this.#budgetOf(bucketKey, unitsPerSecond);
    budget.income = (unitsPerSecond * drawPeriodMs) / 1000;
    return budget.left <= 0;
  }

  /** `isOver`: the request was let through though nothing was left, so it costs the next ones nothing. */
  used(bucketKey: BucketKey, units: number, isOver: boolean): void {
    const budget = this.#budgetOf(bucketKey, 0);
    budget.used += units;
    budget.wanted += units;
    budget.lastUnits = units;
    if (!isOver) budget.left -= units;
  }

  refused(bucketKey: BucketKey): void {
    const budget = this.#budgetOf(bucketKey, 0);
    budget.wanted += budget.lastUnits;
  }

  /** What to ask the keeper for. Call `answered` with the same draws before the next time. */
  draws(): readonly Draw[] {
    const draws: Draw[] = [];
    for (const [name, budget] of this.#budgets) {
      const { tableId, owner, direction, left, borrowed, used, wanted } = budget;
      budget.idleDraws = wanted > 0 ? 0 : budget.idleDraws + 1;
      budget.used = 0;
      budget.wanted = 0;
      if (budget.idleDraws > idleDrawsMax) this.#budgets.delete(name);
      draws.push({ tableId, owner, direction, left: left - borrowed, used, wanted });
    }
    return draws;
  }

  /** `grants`: undefined when the keeper did not answer. */
  answered(draws: readonly Draw[], grants: Grants | undefined): void {
    draws.forEach((draw, position) => {
      const budget = this.#budgets.get(nameOf(draw));
      if (budget === undefined) return;
      if (grants === undefined) {
        const part = Math.min(budget.granted, budget.income);
        const more = Math.max(0, Math.min(part, part - budget.left));
        budget.left += more;
        budget.borrowed += more;
        return;
      }
      budget.granted = grants[position] ?? 0;
      budget.left += budget.granted - draw.left - budget.borrowed;
      budget.borrowed = 0;
    });
  }

  #budgetOf(bucketKey: BucketKey, unitsPerSecond: number): Budget {
    const name = nameOf(bucketKey);
    let budget = this.#budgets.get(name);
    if (budget === undefined) {
      const income = (unitsPerSecond * drawPeriodMs) / 1000;
      const first = { income, left: income, borrowed: income, granted: income };
      budget = { ...bucketKey, ...first, used: 0, wanted: 0, lastUnits: 1, idleDraws: 0 };
      this.#budgets.set(name, budget);
    }
    return budget;
  }
}

function nameOf({ owner, direction }: BucketKey): number {
  return 2 * owner + (direction === "read" ? 0 : 1);
}
