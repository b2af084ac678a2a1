// Lists the problems of all scenarios, each once.
import { lineText } from "@azimuth/problems/problem.ts";
import { idOf, type DrillProblem, type ListedProblem } from "../../rules/drill-problem.ts";
import { scopeOf } from "../problems/accepted-scope.ts";
import { byClarity, bySeverity, mergeByKey, mergeProblems } from "../problems/merge-problems.ts";
import { rateOf } from "./rates.ts";
import type { ScenarioResult } from "./scenario-result.ts";

/**
 * The accepted problems come last. `checkOf` returns the command that rechecks the problem with a key, because its
 * number may be another problem's after the next run.
 */
export function listProblems(
  results: readonly ScenarioResult[],
  checkOf: (key: string) => string,
): readonly ListedProblem[] {
  const parts = results.flatMap(({ calls }) => calls?.problems.filter(({ part }) => part !== undefined) ?? []);
  const routes = results
    .flatMap(({ calls, verdict }) => [...(calls?.routes ?? []), ...(verdict?.users?.routes ?? [])])
    .map(({ route }) => route);
  const seen = results
    .flatMap(({ only, title, verdict, calls, accepted = [] }) => {
      const { problems = [], seed = 0 } = verdict ?? calls ?? {};
      const scenario = { only, title, seed };
      return problems.map((problem) => ({
        problem: withPart(problem, parts),
        scenario,
        isAccepted: accepted.includes(idOf(problem)),
      }));
    })
    .sort((one, other) => byClarity(one.problem, other.problem));
  const isAccepted = (problem: DrillProblem): boolean =>
    seen.every((each) => idOf(each.problem) !== idOf(problem) || each.isAccepted);
  const merged = mergeByKey(seen.map(({ problem }) => problem));
  return [...Map.groupBy(merged, (problem) => `${isAccepted(problem)} ${causeOf(problem)}`).values()]
    .map((same) => {
      const [ids, keys] = [same.map(idOf), [...new Set(same.map(({ key }) => key))]];
      const own = seen.filter(({ problem }) => ids.includes(idOf(problem)));
      const scenarios = [...new Map(own.map(({ scenario }) => [scenario.title, scenario])).values()];
      const [rate] = results
        .filter(({ title }) => scenarios.some((each) => each.title === title))
        .flatMap(({ verdict }) => rateOf(verdict?.drill) ?? [])
        .sort((one, other) => one - other);
      return {
        ...mergeProblems(same),
        key: ids[0] as string,
        part: undefined,
        keys,
        scopes: same.map((problem) => scopeOf(problem, routes)),
        scenarios,
        rate,
        isAccepted: same.every(isAccepted),
      };
    })
    .sort((one, other) => Number(one.isAccepted) - Number(other.isAccepted) || bySeverity(one, other))
    .map((problem, position) => ({ ...problem, number: position + 1, check: checkOf(problem.key) }));
}

/** Joins the problem of a timed scenario to one that `calls` has found with its key: by a line, or else by a route. */
function withPart(problem: DrillProblem, parts: readonly DrillProblem[]): DrillProblem {
  if (problem.calls !== undefined) return problem;
  const own = parts.filter(({ key }) => key === problem.key);
  const lines = problem.places[0]?.stack?.map(lineText) ?? [];
  const same =
    own.find(({ places }) => places.some(({ site }) => site && lines.includes(lineText(site)))) ??
    own.find(({ routes }) => routes.some((route) => problem.routes.includes(route)));
  if (same === undefined) return problem;
  // The routes of the other lines stay with their own problems.
  const isOwn = (route: string) => same.routes.includes(route) || own.every(({ routes }) => !routes.includes(route));
  return { ...problem, part: same.part, places: same.places, routes: problem.routes.filter(isOwn) };
}

/** The problems of several routes have one cause if they are of the same kind and at the same line. */
export function causeOf({ key, kind, places: [place] }: DrillProblem): string {
  return place?.site === undefined ? key : `${kind} ${lineText(place.site)} ${place.table}`;
}
