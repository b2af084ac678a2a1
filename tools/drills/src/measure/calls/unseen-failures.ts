// Bounds the calls that may have failed without any record, because an outside fault took their router away. Such a
// call is recorded only if its SDK retries it through another router, so the evidence is the attempts that it has left.
import type { Timed } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import type { Call } from "../../evidence/traffic/calls.ts";

export interface UnseenFailures {
  /** The routers that calls could not reach, or that lost their records. */
  readonly routers: readonly string[];
  /** The largest number of calls that may have failed unseen, and a clause that says why. */
  readonly countMax: number;
  readonly reason?: string;
}

/** The time around the start of a fault in which a load balancer may still send calls to its router. */
const beforeMs = 1_000;
const removalMs = 5_000;
/** The time before a fault in which a client must have sent a call to count as active. */
const activeMs = 10_000;
/** The SDKs stop retrying when their retry quota is used up, which this many retries at once can do. */
const retriesAtOnceMax = 50;

/** `countsItself` says whether a client has reported its own calls without a response. */
export function findUnseenFailures(
  calls: readonly Call[],
  faults: readonly LoggedFault[],
  { routers, countsItself }: { readonly routers: readonly string[]; countsItself(client: string): boolean },
): UnseenFailures {
  const taking = faults.filter(
    ({ outside, processes }) =>
      outside !== undefined && outside.cause !== "starved" && processes.some((name) => routers.includes(name)),
  );
  const callsByClient = Map.groupBy(taking.length === 0 ? [] : calls, ({ client }) => client);
  const doubts = taking.flatMap(({ began }) =>
    [...callsByClient].flatMap(([client, own]) =>
      countsItself(client) ? [] : (doubtOf(own, { began: began - beforeMs, ended: began + removalMs }) ?? []),
    ),
  );
  return {
    routers: [...new Set(routers)].filter((name) => taking.some(({ processes }) => processes.includes(name))),
    countMax: doubts.reduce((sum, { count }) => sum + count, 0),
    ...(doubts[0] && { reason: doubts[0].reason }),
  };
}

/** Returns undefined if one client's calls of the period had attempts to spare. */
function doubtOf(calls: readonly Call[], period: Timed): { count: number; reason: string } | undefined {
  const earlier = calls.filter(({ began }) => began < period.ended && began >= period.began - activeMs);
  if (earlier.length === 0) return undefined;
  const limits = calls.flatMap(({ attempts }) => attempts.flatMap(({ attemptsMax }) => attemptsMax ?? []));
  const limit = limits.reduce((least, each) => Math.min(least, each), Infinity);
  const retried = calls
    .filter(({ began, ended }) => ended >= period.began && began <= period.ended + removalMs)
    .map(({ attempts }) => attempts.at(-1)?.attempt ?? 1)
    .filter((attempt) => attempt > 1);
  const reason =
    limit === Infinity
      ? "the client's requests do not show that it retries"
      : limit === 1
        ? "the client does not retry"
        : retried.includes(limit)
          ? "another call needed its last attempt"
          : retried.length >= retriesAtOnceMax
            ? "so many calls were retried that the SDK may have stopped retrying"
            : undefined;
  // At worst, the router got all that the client sends in such a period.
  const rate = earlier.length / Math.max(beforeMs, period.ended - (earlier[0] as Call).began);
  return reason === undefined ? undefined : { count: Math.ceil(rate * (period.ended - period.began)), reason };
}
