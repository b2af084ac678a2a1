// Tells from a recorded request whether an injected fault let it be executed. `disturbance` is the name under which the
// request log has the fault's effect.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";

/** Whether a fault broke the connection after the request had been executed. */
export function wasResponseLost({ disturbance }: RequestRecord): boolean {
  return disturbance === "lost" || disturbance === "reset";
}

/** Whether an endpoint fault kept the request from being executed. */
export function wasStoppedAtEndpoint({ disturbance }: RequestRecord): boolean {
  return disturbance === "silent" || disturbance === "no-new-connections" || disturbance === "unavailable";
}
