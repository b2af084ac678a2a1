// The responses of GET /readiness, on nodes and routers, and of POST /prepare-stop, on nodes. An orchestrator uses them
// to decide which processes get traffic and when the next one may restart. Each reason is a sentence for an operator.
import type { AdminResponse } from "@azimuth/foundation/admin-server.ts";

export type Readiness = { readonly ready: true } | { readonly ready: false; readonly reason: string };

export type StopPermission =
  | { readonly mayStop: true }
  /** `isUndecided` means that the node could not reach the control plane. */
  | { readonly mayStop: false; readonly reason: string; readonly isUndecided?: true };

export function readinessResponse(readiness: Readiness): AdminResponse {
  return { status: readiness.ready ? 200 : 503, json: readiness };
}
