// The record of an instance that was replaced during an outage, and the rule that tells whether its program can run
// without what was down. replace-instances.ts makes the records, and judge-starts.ts reads them.
import type { ServiceEvidence, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { withRoutes } from "../service/program-routes.ts";
import { independentRequestsMin, neededFailuresMin } from "../thresholds.ts";
import { isFailedCall, Times } from "../users/instance-activity.ts";

export interface Replacement {
  readonly instance: string;
  /** The backend that was down; absent for DynamoDB. */
  readonly dependency?: string | undefined;
  /** When the old process had exited, and when the outage ended. */
  readonly began: number;
  readonly ended: number;
  /** What the new process did in that time. "tried" made a call that failed, and "waited" showed nothing. */
  readonly outcome: "ready" | "exited" | "tried" | "waited";
  readonly need: Need;
}

export type Need =
  | { readonly kind: "needed" | "unknown" }
  /** The running instances served this many requests, of all routes. */
  | { readonly kind: "optional"; readonly served: number };

export interface Outage extends Pick<Replacement, "instance" | "dependency"> {
  readonly since: number;
  /** When the instance was told to exit. */
  readonly stoppedAt: number;
}

/** Judges an HTTP service by the requests that its old processes have got since the outage began. */
export function findNeed(
  { requests, serviceCalls, calls }: Pick<ServiceEvidence, "requests" | "serviceCalls" | "calls">,
  { instance, dependency, since, stoppedAt }: Outage,
): Need {
  const routed = requests.some(({ user }) => user !== undefined) ? requests : withRoutes(requests);
  const own = [...routed, ...serviceCalls].filter((each) =>
    each.instance !== null && serviceNameOf(each.instance) === serviceNameOf(instance));
  const during = own.filter((each) => each.began >= since && (each.instance !== instance || each.ended < stoppedAt));
  const served = during.filter(({ failure }) => failure === null);
  if (during.length - served.length >= neededFailuresMin) return { kind: "needed" };
  const routes = new Set(served.map(({ name }) => name));
  if (served.length < independentRequestsMin || !own.every(({ name }) => routes.has(name))) return { kind: "unknown" };
  // A service that responds from memory may have loaded that data from DynamoDB.
  return dependency !== undefined || 2 * withFailedCall(served, calls).length > served.length
    ? { kind: "optional", served: served.length } : { kind: "needed" };
}

function withFailedCall(requests: readonly UserRequest[], calls: ServiceEvidence["calls"]): readonly UserRequest[] {
  return [...Map.groupBy(calls.filter(isFailedCall), ({ instance }) => instance)].flatMap(([instance, failed]) => {
    const ends = new Times(failed.map(({ ended }) => ended));
    return requests.filter((request) => request.instance === instance && ends.countIn(request) > 0);
  });
}
