// Keeps a bound on a measure from passing on incomplete evidence. A measure counts only what was recorded, whereas the
// drill's assertion on the same quantity also knows what is missing, such as the calls while no router ran.
import { measureOf } from "@azimuth/runs/measures/all-measures.ts";
import type { Bound } from "@azimuth/runs/measures/bounds.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import { durationMsMaxOf } from "../measure/calls/paused-routers.ts";
import { durationOf } from "../measure/raised-latency.ts";
import { isUserAssertion, type UserAssertion } from "../spec/drill.ts";
import { checkAssertion, type Evidence } from "./assertions.ts";
import { confirmLatency, confirmWaits, measuredCalls } from "./call-limits.ts";
import { checkUserAssertion, type UserEvidence } from "./user-assertions.ts";

export interface BoundEvidence {
  readonly ofCalls: Evidence;
  readonly ofUsers: UserEvidence | undefined;
  /** Whether a built-in load has recorded its requests, so that their measures do not depend on the routers' logs. */
  readonly hasOwnRequests: boolean;
}

type Counterpart = Parameters<typeof checkAssertion>[0] | UserAssertion;

/** Returns the result of the corresponding assertion, if only the bound has passed. */
export function confirmBound(bound: Bound, checked: AssertionResult, evidence: BoundEvidence): AssertionResult {
  const counterpart = counterpartOfMax(bound) ?? (evidence.hasOwnRequests ? undefined : counterpartOfMin(bound));
  if (checked.result !== "passed") return checked;
  if (counterpart === undefined) {
    return confirmCallLatency(bound, confirmRecordedLatency(bound, checked, evidence), evidence.ofCalls);
  }
  const other = isUserAssertion(counterpart)
    ? evidence.ofUsers && checkUserAssertion(counterpart, evidence.ofUsers)
    : checkAssertion(counterpart, evidence.ofCalls);
  return other === undefined || other.result === "passed" ? checked : { ...other, name: checked.name };
}

/** The measures cover different calls, so a latency from the routers' logs must allow for each that may have waited. */
function confirmRecordedLatency(
  { measure, max }: Bound,
  checked: AssertionResult,
  { ofCalls, hasOwnRequests }: BoundEvidence,
): AssertionResult {
  const { needs, percentile, isLatency } = measureOf(measure);
  const isRecorded = needs.includes("calls") ? percentile !== undefined : isLatency === true && !hasOwnRequests;
  if (max === undefined || !isRecorded) return checked;
  const { pauses = [] } = ofCalls.unrecorded ?? {};
  const calls = ofCalls.calls.filter((call) => durationMsMaxOf(call, pauses) > durationOf(call));
  return confirmWaits(checked, { percentile: 100, msMax: max }, { ...ofCalls, calls });
}

function confirmCallLatency({ measure, max }: Bound, checked: AssertionResult, evidence: Evidence): AssertionResult {
  const { needs, percentile } = measureOf(measure);
  if (max === undefined || percentile === undefined || !needs.includes("calls")) return checked;
  const { faultsBegan, faultsEnded } = evidence.times;
  const calls = measuredCalls(evidence).filter(({ began, ended }) =>
    evidence.hasFaults ? ended >= faultsBegan && began < faultsEnded : began < faultsBegan,
  );
  return confirmLatency(checked, { percentile, msMax: max }, { ...evidence, calls });
}

function counterpartOfMax({ measure, max }: Bound): Counterpart | undefined {
  // Without a failure, nothing shows how a client retries, whichever limit the bound has.
  if (measure === "amplification") return { kind: "amplification", factorMax: Infinity };
  if (max === undefined) return undefined;
  const counterparts: Partial<Record<Bound["measure"], Counterpart>> = {
    failedPercent: { kind: "errors", percentMax: max },
    outageMs: { kind: "outage", msMax: max },
    callRecoveryMs: { kind: "recovery", msMax: max },
    findings: { kind: "findings", max },
    lostRequests: { kind: "lost", requestsMax: max },
    userOutageMs: { kind: "userOutage", msMax: max },
    userRecoveryMs: { kind: "userRecovery", msMax: max },
  };
  return counterparts[measure];
}

const availabilities: readonly Bound["measure"][] = [
  "availabilityPercent",
  "readAvailabilityPercent",
  "writeAvailabilityPercent",
  "faultAvailabilityPercent",
];

/** An availability covers other calls than `errors` does, so this checks only that calls were recorded throughout. */
function counterpartOfMin({ measure, min = 0 }: Bound): Counterpart | undefined {
  return min > 0 && availabilities.includes(measure) ? { kind: "errors", percentMax: Infinity } : undefined;
}
