// Decides whether a problem of an earlier run is fixed, from a repetition of the scenarios that showed it. Its absence
// counts only if those scenarios could have shown it again, and have run often enough for a problem that is so rare.
import { countText, listText } from "@azimuth/foundation/text/words.ts";
import { placeText } from "@azimuth/problems/problem.ts";
import { ruleOf } from "../../rules/apply-rules.ts";
import { routeCallText, type DrillProblem, type ListedProblem } from "../../rules/drill-problem.ts";
import { callsScenario } from "../../spec/scenarios.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import type { AllResult } from "./all-result.ts";
import { wasOverloaded } from "./attempts.ts";
import { hasChosenRate, rateOf } from "./rates.ts";
import { problemsOf, type ScenarioResult } from "./scenario-result.ts";

export interface Recheck {
  readonly problem: ListedProblem;
  /** All problems of the earlier run. */
  readonly earlier: readonly ListedProblem[];
}

export interface RecheckResult extends AllResult {
  /** A sentence such as "Problem 1 is fixed." */
  readonly conclusion: string;
}

const scenariosMax = 2;
const missChanceMax = 0.05;

/**
 * Returns the scenarios that showed the problem most often. `calls` is quick and comes first. It suffices for wrong
 * data, but only a timed scenario shows whether requests under load end in time.
 */
export function scenariosToRecheck({ scenarios, severity }: ListedProblem): ListedProblem["scenarios"] {
  const quick = scenarios.filter(({ only }) => only === callsScenario.name);
  return quick.length > 0 && severity === "wrong data"
    ? quick
    : [...new Set([...quick, ...scenarios])].slice(0, scenariosMax);
}

export function routesToRecheck({ routes, setupRoutes = [] }: DrillProblem): readonly string[] {
  return [...routes, ...setupRoutes];
}

export function hasRecurred(problem: ListedProblem, result: ScenarioResult): boolean {
  return problemsOf(result).some((each) => isSame({ ...each, keys: [each.key] }, problem));
}

/**
 * Whether the attempts of the timed scenario that showed the problem best may lack it by chance. After n occurrences in
 * one run, k times as many requests have none with a chance of about (1 + k)^-n. The scenario `calls` misses nothing.
 */
export function mayHaveMissed(problem: ListedProblem, verdicts: readonly DrillVerdict[]): boolean {
  const { count, rate, scenarios } = problem;
  if (scenarios.some(({ only }) => only === callsScenario.name)) return false;
  if (verdicts.some(({ problems }) => problems?.some((each) => isSame({ ...each, keys: [each.key] }, problem)))) {
    return false;
  }
  const runs = verdicts
    .filter((each) => each.faults.length > 0 && (problem.severity === "wrong data" || !wasOverloaded(each)))
    .reduce((sum, { drill }) => sum + (rate === undefined ? 1 : (rateOf(drill) ?? rate) / rate), 0);
  return (1 + runs) ** -Math.max(1, count) > missChanceMax;
}

/** A problem that has shared its key with those at other lines recurs only at one of its own calls. */
function isSame(found: DrillProblem & Pick<ListedProblem, "keys">, { key, keys, calls = [] }: ListedProblem): boolean {
  const hasOwnCall = found.calls?.some((call) => calls.map(routeCallText).includes(routeCallText(call))) ?? true;
  return found.keys.some((each) => keys.includes(each)) && (keys.includes(key) || hasOwnCall);
}

/** The result lists the problem if it has recurred, and any new one. The other known problems do not count. */
export function judgeRecheck({ problem, earlier }: Recheck, all: AllResult): RecheckResult {
  const { number, check } = problem;
  const again = all.problems
    .filter((each) => isSame(each, problem))
    .map((each) => ({ ...each, number, check, isAccepted: false }));
  const added = all.problems
    .filter((each) => !each.isAccepted && !earlier.some((known) => isSame(each, known)))
    .map((each, position) => ({
      ...each,
      number: earlier.length + position + 1,
      check: `${all.command} --only ${each.scenarios[0]?.only}`,
    }));
  // These explain why a scenario of this run has failed.
  const others = earlier.filter(
    (known) => known.number !== number && all.problems.some((each) => !each.isAccepted && isSame(each, known)),
  );
  const remark =
    others.length === 0
      ? ""
      : ` The run also met the known problem${others.length > 1 ? "s" : ""} ` +
        `${listText(others.map((known) => String(known.number)))}.`;
  const conclude = (outcome: AllResult["outcome"], clause: string): RecheckResult => ({
    ...all,
    outcome,
    problems: [...again, ...added],
    conclusion: `Problem ${number} ${clause}.${outcome === "none" ? "" : remark}`,
  });
  if (again.length > 0) {
    // The fix of one call may reveal the next.
    const known = problem.places.flatMap((each) => [each, ...(each.stack?.map((site) => ({ ...each, site })) ?? [])]);
    const place = again
      .flatMap(({ places }) => places.map(placeText))
      .find((text) => !known.map(placeText).includes(text));
    return conclude("failed", `is still there${place === undefined ? "" : `, now at ${place}`}`);
  }
  if (added.length > 0) return conclude("failed", "did not recur, but this run found another");
  const lack = findLackOfEvidence(problem, all.scenarios);
  if (lack !== undefined) return conclude("none", `could not be checked: ${lack}`);
  const verdicts =
    all.scenarios[0]?.attempts?.map(({ verdict }) => verdict) ?? all.scenarios.flatMap(({ verdict }) => verdict ?? []);
  if (!mayHaveMissed(problem, verdicts)) return conclude("passed", "is fixed");
  const attempts = countText(verdicts.length, "attempt");
  // The count of another problem, such as a stopped worker, says little about how rare it is.
  return problem.severity === "wrong data" && problem.routes.length > 0
    ? conclude(
        "none",
        `could not be checked: only ${countText(problem.count, "request")} showed it, ` +
          `so its absence in ${attempts} may be chance`,
      )
    : conclude("passed", `did not recur in ${attempts}`);
}

function findLackOfEvidence(problem: ListedProblem, all: readonly ScenarioResult[]): string | undefined {
  const { severity, routes, normal, faulty, needsNoFault } = problem;
  const needs = ruleOf(problem)?.recheckNeeds ?? [];
  const single = all.find(({ calls }) => calls)?.calls;
  const untried =
    single &&
    routesToRecheck(problem).find(
      (name) => !single.routes.some((own) => own.route === name && own.isComplete && own.exception !== "redirected"),
    );
  if (single?.operations?.length === 0) return all.find(({ calls }) => calls)?.untested ?? "it saw no DynamoDB call";
  if (untried !== undefined || single?.gap !== undefined) return `not every fault was tried on ${untried ?? routes[0]}`;
  const results = all.filter(({ calls }) => calls === undefined);
  if (single !== undefined && results.length === 0) return undefined;
  const isOfData = severity === "wrong data";
  // A slow machine leaves the checks of data valid.
  const isSound = ({ why, gap }: DrillVerdict): boolean =>
    why === null && (gap === undefined || (isOfData && gap.limitedBy === "machine"));
  const open = results.find(({ verdict }) => verdict === undefined || !isSound(verdict));
  if (open !== undefined) return `"${open.title}" has no verdict on it`;
  const untested = results.flatMap((result) => result.untested ?? result.verdict?.missingEvidence ?? []);
  if (untested.length === results.length && !needsNoFault) return untested[0];
  const rate = Math.max(
    ...results.map(({ verdict }) => (hasChosenRate(verdict?.drill) ? (rateOf(verdict?.drill) as number) : Infinity)),
  );
  if (needs.includes("the same rate") && rate < (problem.rate ?? 0)) {
    return `it showed at ${problem.rate} requests/s, and the machine now had room for only ${rate}`;
  }
  const users = results.flatMap(({ verdict }) => verdict?.users ?? []);
  const checks = users.flatMap((each) => each.checks);
  const usualSubject = normal?.items.length ? "items" : "responses";
  const subject = needs.includes("overwritten values") ? "overwritten values" : usualSubject;
  const unchecked = routes.find(
    (route) =>
      !checks.some((each) => each.route === route && each.subject === subject && (each.checked > 0 || !isOfData)),
  );
  if (unchecked !== undefined) return `the ${subject} of ${unchecked} were not compared`;
  const failing = users
    .flatMap((each) => each.routes ?? [])
    .find((each) => each.isFailing && routes.includes(each.route));
  if (failing !== undefined && severity === "lasting failure") return `${failing.route} did not succeed again`;
  const hasRepetition = users
    .flatMap(({ byRequest }) => byRequest)
    .some(({ name, failed }) => routes.includes(name) && failed > 0);
  const needsRepetition = needs.includes("a repeated request") && (faulty?.attempts.length ?? 0) > 1;
  return needsRepetition && !hasRepetition ? "no user had to repeat the request" : undefined;
}
