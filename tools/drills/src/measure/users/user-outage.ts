// Measures the longest outage that a service's users saw. One route or one key can be down while so many other requests
// succeed that its failures look like separate ones, so each route and each key of a route is also measured by itself.
import { findUnavailableKeys, type KeyOutage } from "@azimuth/runs/measures/unavailable-keys.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { DrillTimes } from "../../evidence/drill-times.ts";
import { measureRecovery } from "./user-recovery.ts";
import type { UserOutage } from "./users-summary.ts";

export interface UserOutages {
  readonly outage: UserOutage | null;
  /** The longest time for which a route or a key may have been down, if its requests were too few to tell. */
  readonly doubtful: UserOutage | undefined;
}

/** `requests` are in the order in which they began. */
export function measureUserOutages(requests: readonly UserRequest[], times: DrillTimes): UserOutages {
  const { outage } = measureRecovery(requests, times);
  const routes = new Map([...new Set(requests.map(({ name }) => name))].map((name, at) => [name, at]));
  const names = [...routes.keys()];
  const findAmong = (keysOf: (request: UserRequest) => readonly string[], isOfKey: boolean) =>
    findDown(requests, times, (request) => keysOf(request).map((key) => `${routes.get(request.name)} ${key}`)).map(
      ({ key, began, ended, bounds, isDoubtful }) => ({
        isDoubtful,
        outage: {
          began,
          ms: ended - began,
          isOngoing: bounds.ended === Infinity && ended > times.faultsEnded,
          route: names[Number.parseInt(key)] as string,
          ...(isOfKey && { isOfKey }),
        },
      }),
    );
  const found = [...findAmong(() => [""], false), ...findAmong(({ sent = [] }) => sent, true)];
  const longestOf = (isDoubtful: boolean): UserOutage | undefined =>
    found.filter((each) => each.isDoubtful === isDoubtful).sort((one, other) => other.outage.ms - one.outage.ms)[0]
      ?.outage;
  const longest = longestOf(false);
  return { outage: longest && longest.ms > (outage?.ms ?? 0) ? longest : outage, doubtful: longestOf(true) };
}

function findDown(
  requests: readonly UserRequest[],
  { faultsBegan }: DrillTimes,
  keysOf: (request: UserRequest) => readonly string[],
): readonly KeyOutage[] {
  // A request that is refused with a 4xx from the start is an error in the traffic, which the verdict names as such.
  const refused = new Set(
    requests
      .filter(({ failure, status, ended }) => failure !== null && status >= 400 && status < 500 && ended < faultsBegan)
      .flatMap(keysOf),
  );
  for (const key of requests.filter(({ failure }) => failure === null).flatMap(keysOf)) refused.delete(key);
  // A request counts at its arrival, as in the outage of all users.
  const attempts = requests.map((request) => ({
    began: request.began,
    ended: request.began,
    operation: request.name,
    hasSucceeded: request.failure === null,
    keys: keysOf(request).flatMap((key) => (refused.has(key) ? [] : [{ key, partition: "" }])),
  }));
  return findUnavailableKeys(attempts).outages.filter(({ ended }) => ended >= faultsBegan);
}
