// Measures how long an application waited for the requests that a silent endpoint held or whose response stalled, and
// counts the connections that it could not open.
//
// A router sees a timeout only as a closed connection. A client that was still waiting when the fault ended has a
// timeout longer than its wait, or none; the traffic cannot tell which.
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import { connectionErrors, type RequestRecord } from "@azimuth/operator/request-record.ts";
import { sdkOf, type SdkName } from "@azimuth/problems/advice/sdk-settings.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import type { Call } from "../../evidence/traffic/calls.ts";

export interface Waits {
  readonly requests: number;
  readonly longestMs: number;
  /** The operation, tables and ID of the request that waited longest. */
  readonly operation: string;
  readonly tables: readonly string[];
  readonly requestId: string;
  /** The SDK that sent it, if it is known. */
  readonly sdk?: SdkName;
}

export interface UnansweredRequests {
  /** The requests whose client closed the connection; null if there were none. */
  readonly timedOut: Waits | null;
  /** The requests whose client was still waiting when the router closed it; null if there were none. */
  readonly stillWaiting: Waits | null;
  /** The number of requests that failed because they needed a new connection. */
  readonly refusedConnections: number;
}

/** A client's timer fires late on a busy machine, and the router sees the closed connection later still. */
export const timeoutSlackMs = 500;

/** `routerFaults` are the periods in which a load balancer may have closed the connections to a router. */
export function measureUnanswered(calls: readonly Call[], routerFaults: readonly Timed[] = []): UnansweredRequests {
  // A router cannot tell who has closed a connection. A built-in load's own records have the number 0.
  const mayBeOfBalancer = (request: RequestRecord): boolean =>
    request.error === connectionErrors.gaveUp &&
    request.number > 0 &&
    injectedEffect(request) === null &&
    routerFaults.some(({ began, ended }) => request.began <= ended && request.ended >= began);
  const byError = Map.groupBy(
    calls.flatMap(({ attempts }) => attempts).filter((request) => !mayBeOfBalancer(request)),
    ({ error, bodyError }) => bodyError ?? error,
  );
  return {
    timedOut: waitsOf(byError.get(connectionErrors.gaveUp) ?? []),
    stillWaiting: waitsOf(byError.get(connectionErrors.stillWaiting) ?? []),
    refusedConnections: byError.get(connectionErrors.refused)?.length ?? 0,
  };
}

/** Returns the requests that were still waiting, unless the timeouts of the others would have ended them later. */
export function unexplainedWaits({ timedOut, stillWaiting }: UnansweredRequests): Waits | null {
  const explainedMs = timedOut === null ? -Infinity : timedOut.longestMs + timeoutSlackMs;
  return stillWaiting !== null && stillWaiting.longestMs > explainedMs ? stillWaiting : null;
}

function waitsOf(requests: readonly RequestRecord[]): Waits | null {
  const waitMs = ({ began, ended }: RequestRecord): number => ended - began;
  const [longest] = requests.toSorted((one, other) => waitMs(other) - waitMs(one));
  if (longest === undefined) return null;
  const { operation, tables, requestId } = longest;
  const sdk = sdkOf(longest.client);
  return { requests: requests.length, longestMs: waitMs(longest), operation, tables, requestId, ...(sdk && { sdk }) };
}
