// Mutations of capacity: metering, limits, the routers' shares, and auto scaling. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const capacity = "packages/capacity/src";
const partition = "packages/partition/src/capacity";
const control = "packages/control-plane/src";

export const mutationsOfCapacity: readonly Mutation[] = [
  {
    name: "throttle a retry",
    file: `${partition}/admission.ts`,
    from: "    if (isOver && mayThrottle) {",
    to: "    if (isOver) {",
  },
  {
    name: "charge later requests for excess that was only metered",
    file: `${capacity}/partition-meter.ts`,
    from: "    if (!isOver) this.#allowanceOf(",
    to: "    this.#allowanceOf(",
  },
  {
    name: "accumulate a partition's burst capacity without a limit",
    file: `${capacity}/partition-meter.ts`,
    from: "    this.#left.write = Math.min(burstMax, this.#left.write + seconds);",
    to: "    this.#left.write += seconds;",
  },
  {
    name: "split a partition for a tiny share of its traffic",
    file: `${capacity}/heat-split.ts`,
    from: "const shareMin = 0.1;",
    to: "const shareMin = 0.001;",
  },
  {
    name: "split a partition key whose sort key rises",
    file: `${capacity}/heat-split.ts`,
    from: "const periodsPerWindow = 3;",
    to: "const periodsPerWindow = 1;",
  },
  {
    name: "split a busy partition outside its range",
    file: `${partition}/admission.ts`,
    from: "    if (range.epoch !== this.#epoch) this.#meter?.restartWindow();",
    to: "",
  },
  {
    name: "lease capacity without deducting it from the table",
    file: `${capacity}/token-buckets.ts`,
    from: "    bucket.level -= granted;",
    to: "",
  },
  {
    name: "give a table five minutes' capacity with each new leader",
    file: `${capacity}/token-buckets.ts`,
    from: "      level: isFirst === true ? savedUnits : 0,",
    to: "      level: savedUnits,",
  },
  {
    name: "keep unused capacity in addition to a new lease",
    file: `${capacity}/table-budgets.ts`,
    from: "      budget.left += budget.granted - lease.left - budget.borrowed;",
    to: "      budget.left += budget.granted;",
  },
  {
    name: "reuse burst capacity while the control plane is unreachable",
    file: `${capacity}/table-budgets.ts`,
    from: "        const part = Math.min(budget.granted, budget.income);",
    to: "        const part = budget.granted;",
  },
  {
    name: "forget the write capacity of global indexes",
    file: `${capacity}/table-budgets.ts`,
    from: "      if (this.isSpent(ofIndex, tableLimit(table, indexId, direction, rules))) return ofIndex;",
    to: "",
  },
  {
    name: "charge a transaction like single writes",
    file: `${partition}/consumption.ts`,
    from: "(transactionFactor - 1) * answer.units",
    to: "0",
  },
  {
    name: "scale down a table whose traffic is unknown",
    file: `${control}/scaling/target-tracking.ts`,
    from: "last.every((used) => used !== undefined && holds(used))",
    to: "last.every((used) => holds(used ?? 0))",
  },
  {
    name: "scale from a capacity value that has since changed",
    file: `${control}/decide/scaling.ts`,
    from: "  const isOvertaken = owner.throughput[member] !== from || units === from;",
    to: "  const isOvertaken = units === from;",
  },
];
