// Compares a run in which the command reported success with the reference runs (those without faults), and describes
// the result of decide-success.ts.
import { isItemCall, type Call } from "../calls/call.ts";
import type { DataModel } from "../compare/data-model.ts";
import type { OutputComparison } from "../compare/output-model.ts";
import type { Change } from "../data/change-tracker.ts";
import { timestampsIn } from "../data/timestamps.ts";
import type { Baseline } from "./baseline.ts";
import { decideSuccess } from "./decide-success.ts";
import { leaseWaitMs } from "./evaluate-failure.ts";
import { setAside, type Evaluation, type Problem } from "./evaluation.ts";
import type { Injection } from "./inject.ts";

export function evaluateSuccess(
  baseline: Baseline, injection: Injection, changes: readonly Change[], now: number,
): Evaluation {
  const { execution, faults } = injection;
  const { data } = baseline.modelsFor(execution.calls);
  const { anomalies, higherCounters } = data.compare(changes);
  const printed = baseline.compareOutput(execution.stdout);
  const added = (counts: (call: Call) => boolean): number =>
    execution.calls.filter(counts).length - baseline.reference.execution.calls.filter(counts).length;
  const decision = decideSuccess({
    faults: faults.map(({ kind, call: { operation, access } }) => ({ kind, operation, access })),
    data: anomalies.length === 0 ? "equal"
      : differsOnlyInLeases(data, changes, now - execution.durationMs, now) ? "leases" : "different",
    higherVersions: higherCounters, printed, addedCalls: added(isItemCall),
    addedWrites: added(({ access, response }) => access === "write" && response !== undefined),
    hasRejectedCopy: execution.copies.failed > baseline.reference.execution.copies.failed &&
      added(({ access, response }) => access === "write" && response === undefined) > 0,
  });
  if (decision.symptom === undefined) return setAside([...decision.tolerances, ...injection.tolerances]);
  const isData = decision.symptom === "data-differs";
  return {
    result: "difference", symptom: decision.symptom, lines: linesOf(printed),
    summary: `The command reported success, but its ${isData ? "data" : "output"} differs from the clean runs.`,
    items: isData ? data.differences(changes) : [],
  };
}

function differsOnlyInLeases(data: DataModel, changes: readonly Change[], began: number, now: number): boolean {
  const leases = new Set(data.unexpected(changes).filter(({ after }) =>
    timestampsIn(after, now).some((time) => time > began && time < now + leaseWaitMs)));
  return data.compare(changes.filter((change) => !leases.has(change))).anomalies.length === 0;
}

export function linesOf({ missing, additional, repeated }: OutputComparison): NonNullable<Problem["lines"]> {
  return { expected: missing, found: [...additional, ...repeated] };
}
