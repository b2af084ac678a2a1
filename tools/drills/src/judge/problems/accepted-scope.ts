// Decides what an entry of the accepted file covers. A new entry names the routes and the calls at which its problem
// has shown, so that it hides no later bug with the same key. An entry without them covers everything with its key.
import { escapePattern } from "@azimuth/zonal-service/traffic/rows.ts";
import { mask } from "@azimuth/zonal-service/traffic/secrets.ts";
import { ruleOf } from "../../rules/apply-rules.ts";
import { idOf, routeCallText, type DrillProblem, type Scope } from "../../rules/drill-problem.ts";

export type ScopedProblem = Pick<DrillProblem, "key" | "part" | "kind" | "severity" | "routes" | "calls">;

/**
 * An outage or a missing timeout belongs to the whole service, and meets other routes in each run. Its entry therefore
 * has all `routesOfRun`, which still excludes a route that is added later.
 */
export function scopeOf({ key, kind, severity, routes, calls }: ScopedProblem, routesOfRun: readonly string[]): Scope {
  const isOfRoutes = severity === "wrong data" && routes.length > 0;
  return {
    key,
    routes: isOfRoutes ? routes : [...new Set([...routes, ...routesOfRun])].sort(),
    ...(calls && !ruleOf({ kind })?.isOfClient && { calls: calls.map(routeCallText).sort() }),
  };
}

/** A timed scenario does not know the calls, so its problems and its entries are compared by their routes. */
export function isCovered(problem: ScopedProblem, entries: readonly Scope[]): boolean {
  const own = entries.filter(({ key }) => key === problem.key || key === idOf(problem));
  const hasRoute = ({ routes }: Scope, route: string): boolean => has(routes, route) ?? true;
  if (own.length === 0) return false;
  return (
    problem.calls?.every((call) =>
      own.some((entry) => has(entry.calls, routeCallText(call)) ?? hasRoute(entry, call.route)),
    ) ?? problem.routes.every((route) => own.some((entry) => hasRoute(entry, route)))
  );
}

/** The entry and the problem may come from machines that know different secrets. */
function has(texts: readonly string[] | undefined, text: string): boolean | undefined {
  return texts?.some((each) => mayBeSame(each, text));
}

/** Whether two texts are equal, apart from segments of a path or words that are masked in one of them. */
function mayBeSame(one: string, other: string): boolean {
  const matches = (masked: string, text: string): boolean =>
    masked.includes(mask) &&
    new RegExp(
      `^${masked
        .split(mask)
        .map(escapePattern)
        .join(String.raw`[^\s/]+`)}$`,
    ).test(text);
  return one === other || matches(one, other) || matches(other, one);
}
