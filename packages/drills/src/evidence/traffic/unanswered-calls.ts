// The calls of a built-in load that got no response. Routers cannot record a request that never reaches them, as while
// the endpoint is down, so without the load's own account such a period would have no failures.
import { connectionErrors, type RequestRecord } from "@azimuth/operator/request-record.ts";
import type { Call } from "./calls.ts";

export interface UnansweredCall
  extends Pick<RequestRecord, "invocation" | "client" | "operation" | "tables" | "began" | "ended"> {
  readonly attempts: number;
}

const idPrefix = "unanswered-";

/** Returns a record of the last attempt of each call that no router has recorded at all. */
export function recordsOfUnanswered(
  calls: readonly UnansweredCall[], recorded: readonly RequestRecord[],
): readonly RequestRecord[] {
  if (calls.length === 0) return [];
  const known = new Set(recorded.map(({ invocation }) => invocation));
  return calls.filter(({ invocation }) => !known.has(invocation)).map(({ attempts, ...call }) => ({
    ...call, number: 0, requestId: idPrefix + call.invocation, attempt: attempts, keys: [], status: 0,
    error: connectionErrors.refused, replicas: "", hindrances: 0, disturbance: null,
  }));
}

export function reachedRouter({ attempts }: Call): boolean {
  return attempts.some(({ requestId }) => !requestId.startsWith(idPrefix));
}
