// Finds what a drill has not tested. Any of it prevents the verdict "passed".
import { doesNothing } from "@azimuth/faults/fault-properties.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { RequestLog } from "../evidence/history.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import { isOfApplication, wasApplied } from "../evidence/traffic/calls.ts";
import type { Finding } from "../measure/findings/finding.ts";
import type { Tolerate } from "../measure/tolerances.ts";

/** Returns a clause for each required fault that affected no request. `touched` has the count of each fault. */
export function findUntestedFaults(
  faults: readonly LoggedFault[],
  touched: readonly number[],
  tolerate: Tolerate,
  isMeasurement = false,
): readonly string[] {
  // An action of a template gives one fault for each of its tables or operations, and an application may use only some.
  const testedActions = new Set(faults.flatMap(({ action }, at) => (touched[at] === 0 ? [] : (action ?? []))));
  return faults.flatMap(({ fault, spec, action, isOptional, outside, operation }, at) => {
    if (touched[at] !== 0 || outside !== undefined) return [];
    // A sweep or a limit may begin at a strength of zero.
    if (isMeasurement && doesNothing(spec)) return [];
    if (isOptional === true || (action !== undefined && testedActions.has(action))) {
      tolerate("optional-fault", fault);
      return [];
    }
    if (operation !== undefined) return [`no request arrived during the operation "${fault}"`];
    return [`the fault "${fault}"${action === undefined ? "" : ` of the action ${action}`} affected no request`];
  });
}

/** Returns the reason why the detectors may have missed a finding, if there is one. */
export function findMissingAnalysis(
  traffic: Pick<RequestLog, "requests" | "hasDroppedBodies">,
  findings: readonly Finding[],
): string | undefined {
  const oversized = traffic.requests.filter((request) => isOfApplication(request) && isTooLarge(request));
  if (oversized.length > 0) {
    const names = new Set(oversized.map(({ operation, tables }) => `${operation} on ${tables.join(", ")}`));
    return `a request or its response was too large to be recorded: ${[...names].join("; ")}`;
  }
  if (traffic.hasDroppedBodies) return "the traffic exceeded the memory limit; lower the rate or shorten the drill";
  const doubtful = findings.find(({ isUndecided }) => isUndecided);
  return (
    doubtful &&
    `the warning "${doubtful.type}" on ${doubtful.table} is a bug if the client retried, but it ` +
      "sends no invocation id, and also repeats that request without a failure"
  );
}

/** A compressed body that exceeds the limit is recorded as empty. */
function isTooLarge(request: RequestRecord): boolean {
  return wasApplied(request) && request.tables.length > 0 && (request.isOversized === true || request.input === "");
}
