// Decides whether a run in which the command reported success is a finding. The decision is a pure function of how the
// run differs from the reference runs (those without faults) and of the faults that it received.
import { differOnlyInNumbers, type OutputComparison } from "../compare/output-model.ts";
import type { AppliedTolerance, ToleranceName } from "../compare/tolerances.ts";
import type { ExploreFaultKind } from "../explore-types.ts";
import { faultCatalog } from "../faults/fault-catalog.ts";

export interface SuccessFacts {
  readonly faults: readonly { readonly kind: ExploreFaultKind; readonly operation: string; readonly access: string }[];
  /** "leases": only items differ that a conditional write gave a timestamp in the next minutes. */
  readonly data: "equal" | "leases" | "different";
  readonly leaseTable?: string | undefined;
  readonly higherVersions: readonly string[];
  readonly printed: OutputComparison;
  /** How many more calls the run made than a clean run. */
  readonly addedCalls: number;
  /** How many more writes were applied than in a clean run. */
  readonly addedWrites: number;
  /** Whether one more copy of the command failed than in a clean run, after a write was rejected. */
  readonly hasRejectedCopy?: boolean;
}

export type SuccessDecision =
  | { readonly symptom: "data-differs" | "output-differs" }
  | { readonly symptom?: undefined; readonly tolerances: readonly AppliedTolerance[] };

export function decideSuccess(facts: SuccessFacts): SuccessDecision {
  const { faults, data, higherVersions, printed } = facts;
  if (facts.hasRejectedCopy === true) return { tolerances: [{ name: "rejected-copy" }] };
  const isLeaseLeft = data === "leases" && hasFailedCall(facts) &&
    faults.every(({ operation }) => operation === "DeleteItem");
  if (data !== "equal" && !isLeaseLeft) return { symptom: "data-differs" };
  const tolerances: AppliedTolerance[] = higherVersions.map((subject) => ({ name: "higher-version", subject }));
  if (isLeaseLeft) tolerances.push({ name: "expiring-lease", subject: facts.leaseTable });
  if (printed.isReordered) tolerances.push({ name: "line-order" });
  const [subject] = [...printed.additional, ...printed.repeated, ...printed.missing];
  if (subject === undefined) return { tolerances };
  const name = outputTolerance(facts);
  return name === undefined ? { symptom: "output-differs" } : { tolerances: [...tolerances, { name, subject }] };
}

function outputTolerance(facts: SuccessFacts): ToleranceName | undefined {
  const { faults, printed: { missing, additional, repeated }, addedCalls, addedWrites } = facts;
  if (missing.length > 0) {
    // A correct program may say that a write failed or was already done. Another number is another result.
    const hasFailedWrite = hasFailedCall(facts) && faults.every(({ access }) => access === "write");
    return hasFailedWrite && !differOnlyInNumbers(missing, additional) ? "failed-write-output" : undefined;
  }
  const hasOnlyRetried = addedCalls > 0 && addedWrites <= 0;
  const isRace = faults.length === 0 || faults.some(({ kind }) => kind === "hold" || kind === "interleave");
  if (isRace) return repeated.length === 0 || hasOnlyRetried ? "added-lines" : undefined;
  const changesOnlyReads = faults.every(({ kind, access }) => access === "read" && kind !== "duplicate-records");
  if (!changesOnlyReads) return "added-lines";
  // After a faulty read, only a program that reads again has a reason to say more.
  if (!hasOnlyRetried) return undefined;
  if (hasFailedCall(facts)) return "added-lines";
  // Each further read explains one line. After a page, a repeated line may be an item that was processed twice.
  const mayRepeat = repeated.length === 0 || faults.every(({ kind }) => kind === "stale-read");
  return mayRepeat && additional.length + repeated.length <= addedCalls ? "added-lines" : undefined;
}

function hasFailedCall({ faults }: SuccessFacts): boolean {
  return faults.some(({ kind }) => faultCatalog[kind].visibility === "error");
}
