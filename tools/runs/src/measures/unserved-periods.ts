// Finds the periods in which requests waited or failed, and none succeeded. All outages of DynamoDB calls, real or
// simulated, are measured from these.
import type { Period } from "../record/run-record.ts";
import { outageIdleMsMax, outageIdleShareMax } from "./outage-thresholds.ts";

export interface UnservedPeriod<Request> extends Period {
  /** The requests that began in it, in that order. */
  readonly requests: readonly Request[];
}

/** The idle time before a request counts only if that request `isAffected` too. */
export function findUnservedPeriods<Request extends Period & { readonly hasSucceeded: boolean }>(
  requests: readonly Request[],
  isAffected = (request: Request): boolean => !request.hasSucceeded,
): readonly UnservedPeriod<Request>[] {
  const successes = Float64Array.from(
    requests.filter(({ hasSucceeded }) => hasSucceeded),
    ({ ended }) => ended,
  ).sort();
  const periods: { began: number; ended: number; requests: Request[] }[] = [];
  let open: (typeof periods)[number] | undefined;
  let next = 0;
  for (const request of requests.toSorted((one, other) => one.began - other.began)) {
    const { began } = request;
    for (; (successes[next] ?? Infinity) < began; next++) open = undefined;
    if (open === undefined || (began > open.ended && !isAffected(request))) {
      periods.push((open = { began, ended: began, requests: [] }));
    }
    open.ended = Math.max(open.ended, Math.min(request.ended, successes[next] ?? Infinity));
    open.requests.push(request);
  }
  return periods;
}

/** Returns the parts before and after a time without calls that is most of the period, if there is one. */
export function splitAtIdleTime<Request extends Period>(
  period: UnservedPeriod<Request>,
): readonly UnservedPeriod<Request>[] | undefined {
  const { began, ended, requests } = period;
  const idleMsMax = Math.max(outageIdleMsMax, outageIdleShareMax * (ended - began));
  let busyUntil = began;
  for (const [at, access] of requests.entries()) {
    if (access.began - busyUntil > idleMsMax) {
      const before = { began, ended: busyUntil, requests: requests.slice(0, at) };
      return [before, { began: access.began, ended, requests: requests.slice(at) }];
    }
    busyUntil = Math.max(busyUntil, access.ended);
  }
  return undefined;
}
