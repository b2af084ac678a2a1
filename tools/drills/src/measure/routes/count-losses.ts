// Counts a service's acknowledged requests and those that are lost. The assertion `lost`, the measure `lostRequests`
// and all reports take their numbers from here, so they cannot contradict each other.
import type { RouteCheck, RouteFinding } from "./route-finding.ts";
import type { Verified } from "./verification.ts";

export interface Losses {
  /** The acknowledged requests that have a verification, or whose items were traced. */
  readonly acknowledged: number;
  readonly lost: number;
  /** The requests that lack an item, but which the service may have declined on purpose. */
  readonly undecided: number;
}

/** A route's loss is the larger of what its verification and its items show. */
export function countLosses(
  verified: readonly Verified[],
  { findings, checks }: { readonly findings: readonly RouteFinding[]; readonly checks: readonly RouteCheck[] },
): Losses {
  const byRoute = Map.groupBy(verified, ({ request }) => request.name);
  const traced = checks.filter(({ subject }) => subject === "items");
  const losses = findings.filter(({ type, level }) => type === "lost" && level === "error");
  const total = { acknowledged: 0, lost: 0, undecided: 0 };
  for (const route of new Set([...byRoute.keys(), ...[...traced, ...losses].map((each) => each.route)])) {
    const [own, found] = [byRoute.get(route) ?? [], losses.filter((each) => each.route === route)];
    const { checked = 0, undecided = [] } = traced.find((each) => each.route === route) ?? {};
    const ofItems = found.reduce((sum, { count }) => sum + count, 0);
    total.acknowledged += Math.max(own.length, checked || (found[0]?.of ?? 0));
    total.lost += Math.max(own.filter(({ fate }) => fate === "lost").length, ofItems);
    total.undecided += Math.max(0, ...undecided.map(({ missing }) => missing));
  }
  return total;
}
