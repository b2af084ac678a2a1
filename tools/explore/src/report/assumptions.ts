// Words what a difference assumes about the application. The calls do not show what its authors intend, or what
// happens outside DynamoDB, so a correct application can have a difference.
import type { ExploreFaultKind, ExploreFinding } from "../explore-types.ts";
import { causeOf } from "../faults/fault-catalog.ts";

const failedCallCauses: readonly ExploreFaultKind[] = ["errors", "conflict", "partial-batch"];

/** Returns "" for a violation, which cannot be accepted, and for a difference that has been. */
export function assumptionText(finding: ExploreFinding): string {
  if (finding.level === "violation" || finding.isAccepted) return "";
  const [assumption, exception] = assumptionOf(finding);
  return `${assumption} If ${exception}, record the difference with --accept.`;
}

function assumptionOf({ race, faults, symptom }: ExploreFinding): readonly [assumption: string, exception: string] {
  const kind = faults.at(-1)?.kind;
  if (race !== undefined || kind === "interleave") {
    return [
      "The two can overlap, and that must not change the outcome.",
      "a lock or a queue outside DynamoDB keeps them apart, or either outcome will do, as in a cache",
    ];
  }
  if (symptom === "not-recoverable") {
    return ["Nothing else completes or undoes the work.", "a later job does, or the rest is optional"];
  }
  if (kind !== undefined && failedCallCauses.includes(causeOf(kind)) && symptom !== "command-failed") {
    return ["The work of this call is required.", "it is best-effort, such as an audit entry or a cache fill"];
  }
  return ["The outcome must be that of the clean runs.", "this one is intended too"];
}
