// Bounds the calls that may have failed without any record, because a fault took their router away. Such a call is
// recorded only if its SDK retries it through another router, so the evidence is the attempts that it has left. A
// router that is killed also leaves calls unanswered, which a client may abandon. Only a relay sees those, so any other
// client must have been seen to retry such a call, and to abandon nothing.
import { terminatesProcess } from "@azimuth/faults/fault-properties.ts";
import { connectionErrors } from "@azimuth/operator/request-record.ts";
import type { RelayedCall } from "@azimuth/zonal-service/evidence.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import type { Call } from "../../evidence/traffic/calls.ts";
import type { Silence } from "../../evidence/traffic/segments.ts";
import { instanceOf, overlaps } from "../routes/impairments.ts";
import { isFailedCall } from "../users/instance-activity.ts";

export interface UnseenFailures {
  /** The routers that calls could not reach, or that lost their records. */
  readonly routers: readonly string[];
  /** The largest number of calls that may have failed unseen, and a clause that says why. */
  readonly countMax: number;
  readonly reason?: string;
}

interface RouterEvidence {
  readonly routers: readonly string[];
  /** Those of them that the application has used; absent if that is unknown. */
  readonly usedRouters?: readonly string[] | undefined;
  /** The periods that their logs lack. */
  readonly gaps?: readonly Silence[];
  readonly relayed?: readonly RelayedCall[] | undefined;
  /** Whether a client has reported its own calls without a response. */
  countsItself(client: string): boolean;
}

interface Doubt {
  readonly count: number;
  readonly reason: string;
}

/** The time around the start of a fault in which a load balancer may still send calls to its router. */
const beforeMs = 1_000;
export const removalMs = 5_000;
/** The time before a fault in which a client must have sent a call to count as active. */
const activeMs = 10_000;
/** The SDKs stop retrying when their retry quota is used up, which this many retries at once can do. */
const retriesAtOnceMax = 50;

export function findUnseenFailures(
  calls: readonly Call[],
  faults: readonly LoggedFault[],
  { routers, usedRouters = routers, gaps = [], relayed = [], countsItself }: RouterEvidence,
): UnseenFailures {
  const uncounted = calls.filter(
    ({ client, attempts: [first] }) => !countsItself(client) && !(relayed.length > 0 && first && instanceOf(first)),
  );
  const taking = faults.filter(({ outside, spec, processes }) =>
    outside === undefined
      ? terminatesProcess(spec) && processes.some((name) => usedRouters.includes(name))
      : outside.cause !== "starved" && processes.some((name) => routers.includes(name)),
  );
  const callsByClient = Map.groupBy(taking.length === 0 ? [] : uncounted, ({ client }) => client);
  const doubts = taking.flatMap((fault) => {
    const { began, until, outside, spec, processes } = fault;
    const period = { began: began - beforeMs, ended: began + removalMs };
    const isOrderly = outside ? outside.cause === "shutdown" : spec.kind === "stop" || spec.kind === "restart";
    const isKill =
      !isOrderly &&
      gaps.some(
        ({ router = "", ...gap }) =>
          processes.includes(router) && usedRouters.includes(router) && overlaps(gap, period),
      );
    return [
      ...[...callsByClient.values()].flatMap((own) => doubtOf(own, period, isKill) ?? []),
      ...findRelayedFailures(relayed, calls, { ...period, ended: Math.max(period.ended, until) }),
    ];
  });
  const named = taking.filter(({ outside }) => outside !== undefined || doubts.length > 0);
  return {
    routers: [...new Set(routers)].filter((name) => named.some(({ processes }) => processes.includes(name))),
    countMax: doubts.reduce((sum, { count }) => sum + count, 0),
    ...(doubts[0] && { reason: doubts[0].reason }),
  };
}

/** Counts the calls of the period whose attempts all failed at a relay, and that no router has recorded as failed. */
function findRelayedFailures(relayed: readonly RelayedCall[], calls: readonly Call[], period: Timed): readonly Doubt[] {
  const known = new Set(
    calls.flatMap(({ outcome, attempts: [first] }) => (outcome === "failed" ? (first?.invocation ?? []) : [])),
  );
  const { length } = [...Map.groupBy(relayed, (each) => each.invocation ?? each).values()].filter(
    (own) => own.every(isFailedCall) && own.some((each) => overlaps(each, period) && !known.has(each.invocation ?? "")),
  );
  return length === 0 ? [] : [{ count: length, reason: `${length} of the service's calls had no successful attempt` }];
}

/** Returns undefined if one client's calls of the period had attempts to spare, and outlasted a kill. */
function doubtOf(calls: readonly Call[], period: Timed, isKill: boolean): Doubt | undefined {
  const earlier = calls.filter(({ began }) => began < period.ended && began >= period.began - activeMs);
  if (earlier.length === 0) return undefined;
  const limits = calls.flatMap(({ attempts }) => attempts.flatMap(({ attemptsMax }) => attemptsMax ?? []));
  const limit = limits.reduce((least, each) => Math.min(least, each), Infinity);
  const affected = calls.filter(({ began, ended }) => ended >= period.began && began <= period.ended + removalMs);
  const retried = affected.map(({ attempts }) => attempts.at(-1)?.attempt ?? 1).filter((attempt) => attempt > 1);
  const mayAbandon =
    !affected.some(hasUnrecordedAttempt) ||
    calls.some(({ attempts }) => attempts.at(-1)?.error === connectionErrors.gaveUp);
  const reason =
    limit === Infinity
      ? "the client's requests do not show that it retries"
      : limit === 1
        ? "the client does not retry"
        : retried.includes(limit)
          ? "another call needed its last attempt"
          : retried.length >= retriesAtOnceMax
            ? "so many calls were retried that the SDK may have stopped retrying"
            : isKill && mayAbandon
              ? "a call that the client abandons leaves no record"
              : undefined;
  // At worst, the router got all that the client sends in such a period.
  const rate = earlier.length / Math.max(beforeMs, period.ended - (earlier[0] as Call).began);
  return reason === undefined ? undefined : { count: Math.ceil(rate * (period.ended - period.began)), reason };
}

/** A retry after a recorded error, such as throttling, does not show what the client does if its router vanishes. */
export function hasUnrecordedAttempt({ attempts }: Call): boolean {
  return attempts.length < (attempts.at(-1)?.attempt ?? 1);
}
