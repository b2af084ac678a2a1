// Merges the occurrences of one problem, within a drill or over all scenarios, and puts problems in their order.
import { lineText, placeText, type Place } from "@azimuth/problems/problem.ts";
import { idOf, routeCallText, type DrillProblem } from "../../rules/drill-problem.ts";
import { rulesBySeverity } from "../../rules/order.ts";

const placesMax = 20;
const kinds = rulesBySeverity.map(({ kind }) => kind);

export function mergeByKey(all: readonly DrillProblem[]): readonly DrillProblem[] {
  return [...Map.groupBy(all, idOf).values()].map(mergeProblems).sort(bySeverity);
}

/** The result has the words and the requests of the worst occurrence, and among equals of the most frequent. */
export function mergeProblems(same: readonly DrillProblem[]): DrillProblem {
  const sorted = same.toSorted(byClarity);
  // The scenario `calls` knows best which line of a stack to change.
  const chosen = new Map(same.flatMap(({ calls, places }) => (calls ? places : [])).map((own) => [pathOf(own), own]));
  const all = sorted
    .flatMap(({ places }) => places)
    .filter((place) => placeText(place) !== "")
    .map((place) => chosen.get(pathOf(place)) ?? place);
  const precise = all.some(({ table }) => table !== undefined) ? all.filter(({ table }) => table !== undefined) : all;
  const calls = distinct(
    same.flatMap((each) => each.calls ?? []),
    routeCallText,
  );
  const callers = distinct(
    same.flatMap((each) => each.callers ?? []),
    lineText,
  );
  const setupRoutes = [...new Set(same.flatMap((each) => each.setupRoutes ?? []))];
  const { doubt, ...worst } = sorted[0] as DrillProblem;
  // Two scenarios may choose different lines of one stack.
  const places = distinct(distinct(precise, placeText), pathOf);
  const isOfDamage = (place: Place): number => Number(worst.hasWrongData === true && place === all[0]);
  return {
    ...worst,
    ...(same.every((each) => each.doubt !== undefined) && { doubt }),
    needsNoFault: same.some(({ needsNoFault }) => needsNoFault),
    routes: [...new Set(same.flatMap(({ routes }) => routes))].sort(),
    ...(calls.length > 0 && { calls }),
    ...(callers.length > 0 && { callers }),
    ...(setupRoutes.length > 0 && { setupRoutes }),
    places: places.toSorted((one, other) => isOfDamage(other) - isOfDamage(one)).slice(0, placesMax),
  };
}

function pathOf(place: Place): string {
  return JSON.stringify({ ...place, site: undefined });
}

/** The most frequent comes first. */
function distinct<Entry>(all: readonly Entry[], keyOf: (entry: Entry) => string): readonly Entry[] {
  return [...Map.groupBy(all, keyOf).values()]
    .sort((one, other) => other.length - one.length)
    .flatMap((own) => own.slice(0, 1));
}

export function byClarity(one: DrillProblem, other: DrillProblem): number {
  return (
    byLag(one, other) ||
    Number(other.hasWrongData === true) - Number(one.hasWrongData === true) ||
    other.count - one.count
  );
}

/** The order does not depend on counts, so the same problems get the same numbers under any seed. */
export function bySeverity(one: DrillProblem, other: DrillProblem): number {
  return (
    byLag(one, other) ||
    kinds.indexOf(one.kind) - kinds.indexOf(other.kind) ||
    idOf(one).localeCompare(idOf(other), "en")
  );
}

function byLag(one: DrillProblem, other: DrillProblem): number {
  return Number(one.isLag === true) - Number(other.isLag === true);
}
