// The record of an instance that was replaced during an outage, and the rule that tells whether its program can run
// without what was down. replace-instances.ts makes the records, and judge-starts.ts reads them.
import type { ServiceEvidence, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { withRoutes } from "../service/program-routes.ts";
import { independentRequestsMin, lastUseMsMax, neededFailuresMin } from "../thresholds.ts";
import { overlaps } from "../users/checks/impairments.ts";
import { wasIdle } from "../users/idle-links.ts";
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
  { requests, serviceCalls, calls, periods }: ServiceEvidence,
  { instance, dependency, since, stoppedAt }: Outage,
): Need {
  const isOwn = (name: string | null): boolean => name !== null && serviceNameOf(name) === serviceNameOf(instance);
  const routed = requests.some(({ user }) => user !== undefined) ? requests : withRoutes(requests);
  const own = [...routed, ...serviceCalls].filter((each) => isOwn(each.instance));
  const during = own.filter((each) => each.began >= since && (each.instance !== instance || each.ended < stoppedAt));
  const served = during.filter(({ failure }) => failure === null);
  if (during.length - served.length >= neededFailuresMin) return { kind: "needed" };
  const routes = new Set(served.map(({ name }) => name));
  if (served.length < independentRequestsMin || !own.every(({ name }) => routes.has(name))) return { kind: "unknown" };
  const optional = { kind: "optional", served: served.length } as const;
  if (dependency === undefined) {
    // A service that responds from memory may have loaded that data from DynamoDB.
    return 2 * withFailedCall(served, calls).length > served.length ? optional : { kind: "needed" };
  }
  // Traffic that never uses a dependency does not show that the service can run without it.
  const lately = { began: since - lastUseMsMax, ended: since };
  const isUsed =
    serviceCalls.some((call) => call.name === dependency && isOwn(call.caller) && overlaps(call, lately)) ||
    periods.some((link) => link.state === "connected" && serviceNameOf(link.peer ?? "") === dependency &&
      isOwn(link.instance) && !wasIdle(periods, link, lately));
  return isUsed ? optional : { kind: "unknown" };
}

function withFailedCall(requests: readonly UserRequest[], calls: ServiceEvidence["calls"]): readonly UserRequest[] {
  return [...Map.groupBy(calls.filter(isFailedCall), ({ instance }) => instance)].flatMap(([instance, failed]) => {
    const ends = new Times(failed.map(({ ended }) => ended));
    return requests.filter((request) => request.instance === instance && ends.countIn(request) > 0);
  });
}
