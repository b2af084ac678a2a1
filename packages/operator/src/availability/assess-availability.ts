// Answers "do requests succeed?" for the console's header and for `azimuth status`. It follows a request's path: the
// endpoint, the routers, the injected faults of requests, and the partitions. The worst impairment gives the answer,
// and among equal ones the first. Failures of real requests count even if nothing explains them.
//
// No evidence comes from a request of its own to a table, so the answer changes no data, metric, cost or verdict.
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import type { Availability, ClusterStatus, RegionDetails, RouterView } from "../cluster-status.ts";
import { slowRequestMs } from "./slow-requests.ts";
import { faultImpairments } from "./fault-impairments.ts";
import { failing, unknown, type Impairment } from "./impairment.ts";
import { partitionImpairments } from "./partition-impairments.ts";
import { strongTableImpairments } from "./strong-table-impairments.ts";

export interface AvailabilityEvidence {
  readonly status: ClusterStatus;
  readonly faults: readonly CurrentFault[];
  /** Present if a load balancer is in front of the routers. Otherwise each router is an endpoint. */
  readonly endpoint?: EndpointHealth | undefined;
  readonly traffic?: RecentTraffic | undefined;
  /** The first region's groups that have had no reachable leader for longer than a request waits. */
  readonly stalled?: ReadonlySet<number> | undefined;
}

/** The results of the last seconds' health checks through the load balancer. */
export interface EndpointHealth {
  /** Why the checks get no response; undefined if they do. */
  readonly silence: string | undefined;
  readonly checks: number;
  readonly failed: number;
}

/**
 * The number of seconds, with the current one, in which requests count. Clients that back off fail in bursts, so with a
 * shorter window the answer would change between the bursts.
 */
export const recentSeconds = 10;

/** The applications' requests of the last `recentSeconds`. Each attempt counts. */
export interface RecentTraffic {
  readonly succeeded: number;
  readonly failed: number;
  /** The names of their errors, joined with "or". */
  readonly error: string;
  /** Whether one has succeeded at the end of the window. Earlier successes must not hide a new outage. */
  readonly hasJustSucceeded: boolean;
  /** The counts of the successful requests for a single item; present only while too many of them are slow. */
  readonly slowItems?: { readonly all: number; readonly slow: number };
}

const worstFirst = ["unavailable", "partial", "delayed", "unknown"] as const;
/** Fewer failures do not show that all requests fail. */
const totalFailuresMin = 5;

export function assessAvailability(evidence: AvailabilityEvidence): Availability {
  const { status, endpoint, traffic } = evidence;
  const worst = worstOf([
    ...(status.regions === undefined ? regionImpairments(status, evidence) : impairmentsOfRegions(evidence)),
    ...(endpoint === undefined ? [] : endpointImpairments(endpoint, traffic)),
  ]);
  const isExplained = worst?.state === "unavailable" || worst?.state === "partial";
  const impairment = isExplained ? worst : (trafficImpairment(traffic) ?? worst);
  // The routers have no record of a request that failed at the endpoint.
  const isShownByTraffic = traffic?.hasJustSucceeded === true && (endpoint?.failed ?? 0) === 0;
  if (impairment === undefined || (impairment.state === "unknown" && isShownByTraffic)) {
    return availableWith(traffic?.slowItems);
  }
  const { state, effect, cause } = impairment;
  return { state, sentence: `${effect.charAt(0).toUpperCase()}${effect.slice(1)}: ${cause}.` };
}

function availableWith(items: RecentTraffic["slowItems"]): Availability {
  if (items === undefined) return { state: "available", sentence: "Requests succeed." };
  const share = `${items.slow} of ${items.all} for a single item in the last ${recentSeconds} s`;
  return {
    state: "available",
    isSlow: true,
    sentence: `Requests succeed, but ${share} took over ${slowRequestMs} ms.`,
  };
}

function worstOf(impairments: readonly Impairment[]): Impairment | undefined {
  return impairments.toSorted((one, other) => worstFirst.indexOf(one.state) - worstFirst.indexOf(other.state))[0];
}

function impairmentsOfRegions(evidence: AvailabilityEvidence): readonly Impairment[] {
  const { regions = [], links = [], others } = evidence.status;
  const found = regions.flatMap((region, position) => {
    const stalled = position === 0 ? evidence.stalled : undefined;
    const impairment = worstOf([
      ...regionImpairments(region, { ...evidence, stalled }),
      ...strongTableImpairments(region, links, evidence.faults),
    ]);
    return impairment === undefined ? [] : [{ ...impairment, region: region.name }];
  });
  const isTotal = found.filter(({ state }) => state === "unavailable").length === regions.length;
  const gateways = others
    .filter(({ kind, state }) => kind === "gateway" && state !== "running")
    .map(({ state }) =>
      failing({ isTotal: true, requests: "requests to the common endpoint" }, `the gateway is ${state}`),
    );
  const worst = worstOf(found);
  if (worst === undefined) return gateways;
  const state = worst.state === "unavailable" && !isTotal ? "partial" : worst.state;
  const effectIn = (one: Impairment): string =>
    `${one.effect} in ${found
      .filter((other) => isAlike(one, other))
      .map(({ region }) => region)
      .join(" and ")}`;
  // A region that the sentence left out would seem to serve requests.
  const further = found.filter((one) => !isAlike(one, worst)).map((one) => `${effectIn(one)}: ${one.cause}`);
  return [...gateways, { state, effect: effectIn(worst), cause: [worst.cause, ...new Set(further)].join("; ") }];
}

function isAlike(one: Impairment, other: Impairment): boolean {
  return one.effect === other.effect && one.cause === other.cause;
}

function regionImpairments(region: RegionDetails, evidence: AvailabilityEvidence): readonly Impairment[] {
  const {
    status: { at },
    faults,
    endpoint,
    stalled = new Set<number>(),
  } = evidence;
  const { routers, partitions } = region;
  const running = routers.filter(({ state }) => state === "running");
  const ready = running.filter(({ isReady }) => isReady !== false);
  const isEndpointHealthy = endpoint !== undefined && endpoint.checks > 0 && endpoint.failed === 0;
  if (running.length === 0 && !isEndpointHealthy) return [failing({ isTotal: true }, "no router responds")];
  const skewed = ready.filter(({ rejectsSignatures }) => rejectsSignatures);
  const impairments = [
    ...faultImpairments(
      faults,
      ready.map(({ name }) => name),
      at,
    ),
    ...skewed.map(({ name }) =>
      failing({ isTotal: skewed.length === ready.length }, `${name} rejects signatures, because its clock is wrong`),
    ),
    ...partitionImpairments({ ...region, at, faults, stalled }),
  ];
  if (ready.length === 0 && !isEndpointHealthy) {
    impairments.push(unreadyRouters(running, partitions));
  } else if (endpoint === undefined && ready.length < routers.length) {
    const names = routers
      .filter((router) => !ready.includes(router))
      .map(({ name }) => name)
      .join(" and ");
    const cause = `only ${ready.length} of ${routers.length} routers can serve, and each has its own endpoint`;
    impairments.push({ state: "partial", effect: `requests to ${names} fail`, cause });
  }
  return partitions.length === 0 ? [...impairments, unknown("no node has reported a partition")] : impairments;
}

/** A router without a majority of the zones still serves the partitions whose leaders it reaches. */
function unreadyRouters(running: readonly RouterView[], partitions: RegionDetails["partitions"]): Impairment {
  const nodes = running.flatMap(({ reached = [] }) => reached);
  if (nodes.length === 0) return failing({ isTotal: true }, "no router reaches a storage node");
  const isTotal = !partitions.some(({ leader }) => leader !== null && nodes.includes(leader));
  return failing({ isTotal, requests: "writes and consistent reads" }, "no router reaches a majority of the zones");
}

function endpointImpairments(health: EndpointHealth, traffic: RecentTraffic | undefined): readonly Impairment[] {
  const { silence, checks, failed } = health;
  if (silence !== undefined) {
    // Other clients may have another route to the endpoint than the console.
    return [failing({ isTotal: traffic?.hasJustSucceeded !== true }, `the endpoint does not respond (${silence})`)];
  }
  if (checks === 0) return [unknown("the endpoint has not been checked yet")];
  const cause = `${failed} of the last ${checks} health checks of the endpoint failed`;
  // On a busy machine checks time out while all requests succeed.
  return failed === 0 ? [] : [{ state: "unknown", effect: "some requests may fail", cause }];
}

function trafficImpairment(traffic: RecentTraffic | undefined): Impairment | undefined {
  if (traffic === undefined || traffic.failed === 0) return undefined;
  const { succeeded, failed, error } = traffic;
  const isTotal = succeeded === 0 && failed >= totalFailuresMin;
  return failing({ isTotal }, `${failed} of ${failed + succeeded} in the last ${recentSeconds} s got ${error}`);
}
