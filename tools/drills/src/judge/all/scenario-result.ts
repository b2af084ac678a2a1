// The result of one scenario of `azimuth drill all`, and what it means once the accepted problems are set aside.
import { listText } from "@azimuth/foundation/text/words.ts";
import type { NoVerdict } from "../../evidence/no-verdict.ts";
import type { CallsHistory } from "../../evidence/samples/calls-history.ts";
import { idOf, type DrillProblem } from "../../rules/drill-problem.ts";
import type { Drill } from "../../spec/drill.ts";
import { ignoresRoute } from "../../spec/ignore-rules.ts";
import { callsScenario, callsTitle } from "../../spec/scenarios.ts";
import type { CallsResult } from "../calls/calls-result.ts";
import type { DrillVerdict, Judged } from "../drill-verdict.ts";
import { fixedEndpointText } from "../fixed-endpoint.ts";
import type { Attempt } from "./attempts.ts";
import { coverageOf, findCoverageGap } from "./coverage.ts";

export interface ScenarioResult {
  /** The name for --only that repeats it. */
  readonly only: string;
  readonly title: string;
  /** The service that it has silenced, if it shows which routes need that. */
  readonly silenced?: string | undefined;
  /** Absent if it did not run. */
  readonly verdict?: DrillVerdict | undefined;
  /** The scenario `calls` has this instead of a verdict. */
  readonly calls?: CallsResult | undefined;
  /** Each time that it ran. `verdict` is their conclusion. */
  readonly attempts?: readonly Attempt[];
  /** A clause if it did not run, or if its fault reached nothing. */
  readonly untested?: string | undefined;
  /** The keys of its problems that are accepted, and of those that occur without a fault. */
  readonly accepted?: readonly string[];
  readonly faultless?: readonly string[];
}

export interface ResultContext {
  readonly earlier: readonly ScenarioResult[];
  readonly isAccepted?: ((problem: DrillProblem) => boolean) | undefined;
}

export function resultOf(
  named: Pick<ScenarioResult, "only" | "title" | "silenced" | "attempts">,
  verdict: DrillVerdict,
  { earlier, isAccepted }: ResultContext,
): ScenarioResult {
  const { outcome, faults, problems = [] } = verdict;
  const isUntouched =
    (outcome !== "none" || verdict.lacksOnlyFault === true) && faults.every(({ touched }) => touched === 0);
  const hasFailedEarlier =
    outcome === "failed" && named.attempts?.slice(0, -1).some((each) => each.verdict.problems?.[0]);
  const keysOf = (select: (problem: DrillProblem) => boolean) => problems.filter(select).map(({ key }) => key);
  const faultless = keysOf(
    ({ key, needsNoFault }) => needsNoFault || earlier.some((each) => each.faultless?.includes(key)),
  );
  // A problem that the fault has caused is evidence enough.
  const missing = isUntouched
    ? "the fault affected no request"
    : problems.length > faultless.length
      ? undefined
      : verdict.missingEvidence;
  return {
    ...named,
    verdict,
    faultless,
    untested: hasFailedEarlier ? undefined : missing,
    accepted: keysOf((problem) => isAccepted?.(problem) === true || isIgnored(problem, verdict.drill)),
  };
}

export function resultOfCalls(
  judged: CallsResult,
  context: Pick<ResultContext, "isAccepted"> & Pick<Drill, "ignore"> & Pick<CallsHistory, "isInCompose">,
): ScenarioResult {
  const calls = withUndecidedGap(judged, context);
  const accepted = calls.problems.filter((problem) => context.isAccepted?.(problem) || isIgnored(problem, context));
  return {
    only: callsScenario.name,
    title: callsTitle,
    calls,
    accepted: accepted.map(idOf),
    untested: findUntestedCalls(calls, context),
  };
}

/** A response that may hide an error allows no pass, unless the user has accepted that it does. */
function withUndecidedGap(calls: CallsResult, { isAccepted }: Pick<ResultContext, "isAccepted">): CallsResult {
  const [first, ...others] = calls.undecided?.filter((problem) => !isAccepted?.(problem)) ?? [];
  if (first === undefined || calls.gap !== undefined) return calls;
  const routes = new Set([first, ...others].flatMap((problem) => problem.routes));
  const extent = routes.size > 1 ? ` This concerns ${listText([...routes])}.` : "";
  return { ...calls, gap: { message: first.summary + extent } };
}

function findUntestedCalls(calls: CallsResult, service: Pick<CallsHistory, "isInCompose">): string | undefined {
  const { runs, problems, gap, untried, operations } = calls;
  if (runs > 0 || problems.length > 0 || gap !== undefined) return undefined;
  if (operations?.length === 0) return fixedEndpointText(service);
  return untried.length > 0 ? "no fault had a clear result" : "no request waits for a DynamoDB call";
}

/** A rule of `ignore` that has only a route also accepts that this route waits. */
export function isIgnored({ severity, routes }: DrillProblem, { ignore = [] }: Pick<Drill, "ignore">): boolean {
  return severity === "waiting" && routes.length > 0 && routes.every((route) => ignoresRoute(ignore, route));
}

/** Returns undefined if the scenario did not run. */
export function judgedOf({ verdict, calls }: ScenarioResult): Judged | undefined {
  return verdict ?? calls;
}

export function problemsOf(result: ScenarioResult): readonly DrillProblem[] {
  return judgedOf(result)?.problems ?? [];
}

export function openProblemsOf(result: ScenarioResult): readonly DrillProblem[] {
  return problemsOf(result).filter((problem) => !result.accepted?.includes(idOf(problem)));
}

/** Whether it has failed for anything that is not accepted. */
export function hasFailed(result: ScenarioResult): boolean {
  if (result.calls !== undefined) return openProblemsOf(result).length > 0;
  return result.verdict?.outcome === "failed" && (!result.accepted?.length || openProblemsOf(result).length > 0);
}

/** Whether it has failed for more than the problems that occur anyway. */
export function hasFailedByFault(result: ScenarioResult): boolean {
  const open = openProblemsOf(result);
  return hasFailed(result) && (open.length === 0 || open.some(({ key }) => !result.faultless?.includes(key)));
}

/** Returns the reason if it ran, but does not show whether the service withstands its fault. */
export function gapOf(result: ScenarioResult): NoVerdict | undefined {
  const { why, limitedBy, lacksOnlyFault } = result.verdict ?? {};
  // A scenario whose fault affected no request counts as not tested.
  if (typeof why === "string" && !lacksOnlyFault) return { message: why, ...(limitedBy && { limitedBy }) };
  return hasFailedByFault(result) ? undefined : judgedOf(result)?.gap;
}

/** A scenario whose fault concerns nothing that the service does leaves the others' verdict standing. */
export function outcomeOfAll(results: readonly ScenarioResult[], isComplete: boolean): DrillVerdict["outcome"] {
  if (results.some(hasFailed)) return "failed";
  if (findCoverageGap(coverageOf(results)) !== undefined) return "none";
  return !isComplete || results.some(gapOf) || results.every(({ untested }) => untested) ? "none" : "passed";
}
