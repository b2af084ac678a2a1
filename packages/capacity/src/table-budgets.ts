// A router's share of the capacity of each table and global index: what it may still admit before its next lease from
// the control plane (token-buckets.ts). Each lease returns the unused units and takes a new share. Requests continue
// while it is in flight. While the control plane does not respond, the router keeps using its last grant per period,
// but never above the table's own rate: a table's burst capacity is spent only once.
import { leasePeriodMs, type LeaseRequest, type Grants } from "./lease.ts";
import type { Direction } from "./partition-meter.ts";

/** Identifies the read or write capacity of a table, or of one of its global indexes. */
export interface BucketKey {
  readonly tableId: number;
  /** The id of the table or global index. */
  readonly owner: number;
  readonly direction: Direction;
}

interface Budget extends BucketKey {
  /** The units that accrue for all routers together in one lease period. */
  income: number;
  left: number;
  /** The units taken without a grant: before the first lease, and while the control plane did not respond. */
  borrowed: number;
  granted: number;
  /** The units that requests used since the last lease. */
  used: number;
  /** The units requested since the last lease, throttled requests included. */
  wanted: number;
  /** The units of the last request, as an estimate for throttled requests, whose cost is unknown. */
  lastUnits: number;
  idlePeriods: number;
}

/** A budget that is unused for this many lease periods is dropped, with its remaining units. */
const idlePeriodsMax = 20;

export class TableBudgets {
  readonly #budgets = new Map<number, Budget>();

  /** Returns whether the budget is used up. `unitsPerSecond` is the limit of all routers together. */
  isSpent(bucketKey: BucketKey, unitsPerSecond: number): boolean {
    const budget = this.#budgetOf(bucketKey, unitsPerSecond);
    budget.income = (unitsPerSecond * leasePeriodMs) / 1000;
    return budget.left <= 0;
  }

  /** Records consumption. `isOver` marks a request admitted over capacity, which is not charged to the budget. */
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

  /** Returns the lease requests to send. Call `applyGrants` with the same requests before calling this again. */
  leaseRequests(): readonly LeaseRequest[] {
    const leaseRequests: LeaseRequest[] = [];
    for (const [name, budget] of this.#budgets) {
      const { tableId, owner, direction, left, borrowed, used, wanted } = budget;
      budget.idlePeriods = wanted > 0 ? 0 : budget.idlePeriods + 1;
      budget.used = 0;
      budget.wanted = 0;
      if (budget.idlePeriods > idlePeriodsMax) this.#budgets.delete(name);
      leaseRequests.push({ tableId, owner, direction, left: left - borrowed, used, wanted });
    }
    return leaseRequests;
  }

  /** Applies the response to the lease requests; `grants` is undefined if there was none. */
  applyGrants(leaseRequests: readonly LeaseRequest[], grants: Grants | undefined): void {
    leaseRequests.forEach((lease, position) => {
      const budget = this.#budgets.get(budgetIdOf(lease));
      if (budget === undefined) return;
      if (grants === undefined) {
        const part = Math.min(budget.granted, budget.income);
        const more = Math.max(0, Math.min(part, part - budget.left));
        budget.left += more;
        budget.borrowed += more;
        return;
      }
      budget.granted = grants[position] ?? 0;
      budget.left += budget.granted - lease.left - budget.borrowed;
      budget.borrowed = 0;
    });
  }

  #budgetOf(bucketKey: BucketKey, unitsPerSecond: number): Budget {
    const name = budgetIdOf(bucketKey);
    let budget = this.#budgets.get(name);
    if (budget === undefined) {
      const income = (unitsPerSecond * leasePeriodMs) / 1000;
      const first = { income, left: income, borrowed: income, granted: income };
      budget = { ...bucketKey, ...first, used: 0, wanted: 0, lastUnits: 1, idlePeriods: 0 };
      this.#budgets.set(name, budget);
    }
    return budget;
  }
}

function budgetIdOf({ owner, direction }: BucketKey): number {
  return 2 * owner + (direction === "read" ? 0 : 1);
}
