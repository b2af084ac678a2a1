// Counts the routes and calls that a run of `azimuth drill all` has checked, and names what a pass leaves open.
import { checkedShareMin } from "../../spec/thresholds.ts";
import type { CallsResult } from "../calls/calls-result.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import { about, describeOpenChecks, describeRefusedRoutes, refusedText } from "../open-checks.ts";
import { describeLowRate } from "./rates.ts";

/** What the count needs of a scenario's result. */
interface Counted {
  readonly title: string;
  readonly verdict?: DrillVerdict | undefined;
  readonly untested?: string | undefined;
  readonly calls?: Pick<CallsResult, "routes" | "runs" | "planned"> | undefined;
}

export interface Coverage {
  /** The number of routes without the ignored ones, and that of those which worked and met a fault. */
  readonly routes: number;
  readonly exposed: number;
  /** The routes whose responses or stored data were compared. */
  readonly checked: readonly string[];
  /** The number of routes that the scenario `calls` gave only some of their faults. */
  readonly incomplete: number;
  /** The number of DynamoDB calls that the scenario `calls` gave a fault; null if it did not run. */
  readonly calls: number | null;
  /** The numbers of its faults; null if it has planned none. */
  readonly faults: { readonly judged: number; readonly planned: number } | null;
  /** A sentence for each thing that qualifies a pass. */
  readonly gaps: readonly string[];
}

/** A route is checked if `calls` has compared its results, or at least half of the timed scenarios have. */
export function coverageOf(results: readonly Counted[]): Coverage {
  const verdicts = results.flatMap(({ verdict }) => (verdict?.faults.length ? verdict : []));
  const all = verdicts.flatMap(({ users }) => users?.routes ?? []);
  const timed = results.flatMap(({ verdict, untested }) => (untested ? [] : (verdict?.users?.routes ?? [])));
  const single = results.find(({ calls }) => calls !== undefined)?.calls;
  const having = (state: string) => new Set(all.flatMap((each) => (each.state === state ? each.route : [])));
  const [ignored, refused] = [having("ignored"), having("refused")];
  const counted = single?.routes.filter(({ exception }) => exception === undefined || exception === "redirected") ?? [];
  const redirected = verdicts.length > 0 ? [] : counted.flatMap(({ route, exception }) => (exception ? route : []));
  const routes = [...new Set([...all, ...counted].map(({ route }) => route))].filter((route) => !ignored.has(route));
  const compared = new Set([
    ...checkedByCalls(results),
    ...[...Map.groupBy(timed, ({ route }) => route)].flatMap(([route, own]) =>
      2 * own.filter(({ state }) => state === "checked").length >= own.length ? route : [],
    ),
  ]);
  const exposed = new Set([
    ...compared,
    ...having("checked"),
    ...having("exposed"),
    ...counted.flatMap(({ route, calls, exception }) => (calls > 0 && !exception ? route : [])),
  ]);
  const missed = routes.filter((route) => !exposed.has(route) && !refused.has(route) && !redirected.includes(route));
  const hasNoCalls = verdicts.length > 0 && verdicts.every(({ stats }) => stats.calls === 0);
  return {
    routes: routes.length,
    exposed: routes.filter((route) => exposed.has(route)).length,
    checked: routes.filter((route) => compared.has(route)),
    incomplete: single?.routes.filter(({ calls, isComplete }) => calls > 0 && !isComplete).length ?? 0,
    calls: single?.routes.reduce((sum, { calls }) => sum + calls, 0) ?? null,
    faults: single?.planned ? { judged: single.runs, planned: single.planned } : null,
    gaps: [
      ...(hasNoCalls
        ? ["No DynamoDB call reached the cluster. If a program uses DynamoDB, it has another endpoint."]
        : []),
      ...describeRefusedRoutes(verdicts),
      ...about(missed, (names) => `No fault met a request to ${names}.`),
      ...about(redirected, refusedText),
      ...about(
        counted.flatMap(({ route, mayBeRejected }) => (mayBeRejected ? route : [])),
        (names) =>
          `The form of ${names} got status 200 and wrote nothing, so the service may have rejected it. ` +
          "Give the request `redirect` or `contains`.",
      ),
      ...about(
        counted.flatMap(({ route, isPartial }) => (isPartial ? route : [])),
        (names) =>
          `The scenario \`calls\` compared only a part of the responses of ${names}: they are too deep or too long.`,
      ),
      ...describeOpenChecks(verdicts),
      ...describeLowRate({ scenarios: results }),
    ],
  };
}

export function checkedByCalls(results: readonly Counted[]): readonly string[] {
  return results
    .flatMap(({ calls }) => calls?.routes ?? [])
    .filter(({ exception }) => exception === undefined)
    .filter((each) => (each.writes ? each.hasComparedItems : each.hasComparedResponses))
    .map(({ route }) => route);
}

/** Returns the reason if the run says too little about the service. */
export function findCoverageGap({ exposed, routes, checked }: Coverage): string | undefined {
  if (exposed < checkedShareMin * routes) return `Only ${exposed} of ${routes} routes worked and met a fault.`;
  if (checked.length >= checkedShareMin * routes) return undefined;
  const subject = checked.length === 0 ? "no route" : `only ${checked.length} of ${routes} routes`;
  return `The results of ${subject} were compared. Include the scenario \`calls\`, or raise --rate.`;
}

/** Returns the words for a run in which nothing has failed. */
export function passText(results: readonly Counted[]): string {
  const {
    routes,
    checked: { length },
    gaps,
  } = coverageOf(results);
  const isPartial =
    length === 0 ||
    length < routes ||
    gaps.length > 0 ||
    results.some(({ calls }) => calls?.routes.some((each) => !each.isComplete));
  return isPartial ? "passed, with gaps" : "passed";
}

/** For example "Checked 18 of 20 routes and 41 calls. Judged 90 of 415 faults." */
export function coverageText({ routes, checked, calls, faults, incomplete }: Coverage): string {
  const fraction = faults === null ? "" : ` Judged ${faults.judged} of ${faults.planned} faults.`;
  const rest = incomplete === 0 ? "" : ` ${incomplete} ${incomplete === 1 ? "route" : "routes"} got only some faults.`;
  const ofCalls = calls === null ? "" : ` and ${calls} ${calls === 1 ? "call" : "calls"}`;
  return routes === 0
    ? "Checked no route."
    : `Checked ${checked.length} of ${routes} ${routes === 1 ? "route" : "routes"}${ofCalls}.${fraction}${rest}`;
}
