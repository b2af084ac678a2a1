// Computes the verdict of a drill from its history: call statistics, findings (detected application bugs), database
// guarantees (such as linearizability) and the drill's assertions. It is a pure function.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { History } from "../evidence/history.ts";
import { isOfApplication, type Call } from "../evidence/traffic/calls.ts";
import type { Silence } from "../evidence/traffic/segments.ts";
import { describeWrongChecksums } from "../evidence/traffic/wrong-checksums.ts";
import { describeInvalidCalls } from "../measure/calls/invalid-calls.ts";
import { describeGaps, narrowOutsideGaps } from "../measure/calls/unchecked-calls.ts";
import { countUnanswered } from "../measure/fault-effects.ts";
import { describeOutsideLimits, effectsOf, endpointDownNote, placeFaults } from "../measure/outside-faults.ts";
import { describeOverload, measureMachine } from "../measure/overload.ts";
import { computeTimeline } from "../measure/time-buckets.ts";
import { describeTolerance, Tolerances, type Tolerate } from "../measure/tolerances.ts";
import { hasBuiltInLoad } from "../spec/drill.ts";
import { findMissingEvidence } from "./all/situations.ts";
import type { DrillVerdict, InjectedFault } from "./drill-verdict.ts";
import { blameMachine } from "./excuse-overload.ts";
import { excuseRefusal } from "./excuse-refusal.ts";
import { examineTraffic, isNodeName, unexamined, type Examination } from "./examine-traffic.ts";
import { judgeWithInterference } from "./interference.ts";
import { checkOperations, operationBehind } from "./judge-operations.ts";
import { judgePhases } from "./judge-phases.ts";
import { judgeUsers, type UsersJudgment } from "./judge-users.ts";
import { measureCalls, type MeasuredCalls } from "./measure-calls.ts";
import { describeSteadyValues, withMeasures } from "./measure-history.ts";
import { checkOf, noVerdict, outcomeOf, untestedChecks, type Check } from "./outcome.ts";
import { checkRules, failuresFor, findProblems } from "./problems/find-problems.ts";
import { findUntestedFaults } from "./untested.ts";

const noFaultText = "No fault occurred while requests arrived.";

export function buildVerdict(history: History): DrillVerdict {
  return judgeWithInterference(history, judgeHistory);
}

function judgeHistory(history: History): DrillVerdict {
  const run = { ...history, ...placeFaults(history.faults, history.times) };
  const { drill, events, application, seed, times, readBack, overCapacity = [] } = run;
  const tolerances = new Tolerances();
  const { tolerate } = tolerances;
  const measured = measureCalls(run, tolerate);
  const { calls, stats, resilience } = measured;
  const users = judgeService(run, stats.calls, tolerate);
  const skipReason = run.why ?? missingTrafficReason(run, stats.calls, users);
  const examination =
    skipReason !== undefined || readBack === undefined
      ? unexamined
      : examineTraffic(run, measured, { readBack, users, tolerate });
  const { findings, warnings, guarantees, regions } = examination;
  const { results, found, assertions, measures, capacity } = joinResults(run, measured, { users, examination });
  const touched =
    examination === unexamined && assertions.length === 0 ? [] : countAffected(run, measured, { users, examination });
  const faults = describeFaults(run, measured, { users, examination, touched });
  const decided = decideOutcome(run, { users, examination, touched, assertions, skipReason }, tolerate);
  const { problems, ...decision } =
    users === undefined || decided.outcome !== "failed"
      ? { ...decided, problems: [] }
      : run.service?.hasSuspectRefusal
        ? excuseRefusal(drill, users, results)
        : { ...decided, problems: findProblems(users, results, found) };
  const overload = describeMachine(run, calls, assertions);
  const missingEvidence = decision.outcome === "none" ? undefined : findMissingEvidence(run, calls);
  // A built-in load has no bug that this tolerance could hide.
  const applied = tolerances.applied.filter(({ name }) => name !== "timestamp" || !hasBuiltInLoad(drill));
  return {
    version: 1,
    drill,
    seed,
    ...(run.scope && { scope: run.scope }),
    ...(users && { users: users.summary, problems }),
    ...(users && !run.isStopped
      ? blameMachine(decision, users.overload, { requests: users.requests, problems })
      : decision),
    ...(missingEvidence && { missingEvidence }),
    times,
    faults,
    stats,
    phases: judgePhases(run, measured, users?.requests),
    resilience,
    findings,
    warnings,
    guarantees,
    assertions,
    application,
    events,
    ...measures,
    ...(capacity && { capacity }),
    ...(overCapacity.length > 0 && { overCapacity }),
    ...(regions && { regions }),
    timeline: computeTimeline(calls, times),
    tolerances: applied,
    notes: [
      ...describeRecording(run, measured),
      ...(users?.notes ?? []),
      ...examination.notes,
      ...describeSteadyValues(run),
      ...applied.map(describeTolerance),
      ...overload,
    ],
  };
}

interface Judgments {
  readonly users: UsersJudgment | undefined;
  readonly examination: Examination;
  /** For each fault, how many requests or calls it affected. */
  readonly touched: readonly number[];
  readonly assertions: readonly AssertionResult[];
  /** The reason why the traffic was not examined. */
  readonly skipReason: string | undefined;
}

function judgeService(run: History, routedCalls: number, tolerate: Tolerate): UsersJudgment | undefined {
  return (
    run.service &&
    judgeUsers({
      drill: run.drill,
      record: run.service,
      faults: run.faults,
      times: run.times,
      routedCalls,
      isComplete: run.why === undefined,
      records: run.log.requests.filter(isOfApplication),
      tolerate,
    })
  );
}

function missingTrafficReason(
  { log: traffic, service, readBack }: History,
  calls: number,
  users: UsersJudgment | undefined,
): string | undefined {
  const { hasResponded, requests } = traffic;
  if (!hasResponded) return "No router returned its request log.";
  if (calls > 0) {
    return requests.some(({ input }) => input !== undefined) ? undefined : "The routers recorded no request bodies.";
  }
  if (users?.hasCallsBetweenPrograms && readBack !== undefined) return undefined;
  if (service !== undefined) return "The service made no DynamoDB call during the drill: send requests that need one.";
  return "No request arrived during the drill: run your application, or give the drill a load.";
}

/** Joins the results about users and about calls, and adds the failures from the rules, and the drill's measures. */
function joinResults(
  run: History,
  { stats, resilience }: MeasuredCalls,
  { users, examination }: Pick<Judgments, "users" | "examination">,
) {
  const { times } = run;
  const { findings, guarantees } = examination;
  const results = { assertions: [...(users?.assertions ?? []), ...examination.assertions], findings, guarantees };
  const found = users && run.why === undefined ? checkRules(users.evidence, results) : [];
  const capacity = knownCapacity(run);
  const { assertions, ...measures } = withMeasures(run, examination.boundEvidence, {
    ...results,
    stats,
    resilience,
    times,
    capacity,
    faults: run.faults,
    users: users?.summary,
    assertions: [...results.assertions, ...failuresFor(found, results)],
  });
  return { results, found, assertions, measures, capacity };
}

/** A router that restarts counts from zero again. */
function knownCapacity({ log, capacity }: History): History["capacity"] {
  return log.gaps.length === 0 ? capacity : undefined;
}

/** Counts what each fault has affected, which is users' requests, or calls, or both. */
function countAffected(
  { faults }: History,
  { unanswered }: MeasuredCalls,
  { users, examination }: Pick<Judgments, "users" | "examination">,
): readonly number[] {
  return faults.map((fault, at) =>
    Math.max(users?.touched[at] ?? 0, (examination.touched[at] ?? 0) + countUnanswered(fault, unanswered)),
  );
}

function describeFaults(
  run: History,
  { calls, unserved }: MeasuredCalls,
  { users, examination, touched }: Pick<Judgments, "users" | "examination" | "touched">,
): readonly InjectedFault[] {
  const { times } = run;
  return run.faults.map((each, at): InjectedFault => {
    const { fault, processes, began, ended } = each;
    const outside = effectsOf(each, { faults: run.faults, calls, times, unserved });
    const command = each.spec.kind === "command" && { isCommand: true as const };
    const attempts = examination.touched[at];
    const exposed = users && attempts !== undefined && { userRequests: users.touched[at] ?? 0, attempts };
    return {
      fault,
      processes,
      began,
      ended,
      touched: touched[at] ?? null,
      ...(exposed && { exposed }),
      ...command,
      ...(each.spec.kind === "shift" && { isMitigation: true as const }),
      ...(each.operation && { operation: each.operation }),
      ...(operationBehind(each, run.faults) && { isOfOperation: true as const }),
      ...(outside && { outside }),
    };
  });
}

function decideOutcome(
  run: History,
  { users, examination, touched, assertions, skipReason }: Judgments,
  tolerate: Tolerate,
): ReturnType<typeof outcomeOf> & Pick<DrillVerdict, "lacksOnlyFault"> {
  const { drill, log: traffic } = run;
  const ofFaults = checkFaults(run, touched, tolerate);
  const checks = [
    ...ofFaults,
    ...(users?.checks ?? []),
    ...noVerdict(skipReason, run.limitedBy),
    ...checkOperations(run.faults),
    ...untestedChecks(examination.untested),
    ...untestedChecks(traffic.missed > 0 ? [`${traffic.missed} requests exceeded the recording limit`] : []),
    ...assertions.map(checkOf),
    ...noVerdict(examination.overload, "machine"),
    ...examination.guarantees.map(({ result }): Check => ({ result: result === "violated" ? "failed" : "passed" })),
  ];
  const decision = outcomeOf(
    checks,
    drill.template === undefined ? "" : " --skip NAME leaves out an action or an alarm.",
  );
  // Optional faults, and those from outside, may have met no request.
  const lacksFault = drill.isMeasurement !== true && touched.every((count) => count === 0);
  // A failure needs no fault, and the clauses on single faults or a whole reason say more.
  const isExplained = ofFaults.length > 0 || checks.some((check) => check.result === "untested" && check.reason);
  if (!lacksFault || decision.outcome === "failed" || isExplained) return decision;
  return { outcome: "none", why: noFaultText, ...(decision.outcome === "passed" && { lacksOnlyFault: true }) };
}

function checkFaults({ drill, faults }: History, touched: readonly number[], tolerate: Tolerate): readonly Check[] {
  const isEmpty = drill.template !== undefined && faults.length === 0;
  return untestedChecks(
    isEmpty
      ? ["no action of the template found a target"]
      : findUntestedFaults(faults, touched, tolerate, drill.isMeasurement),
  );
}

/** Returns the note on an overloaded or stalled machine, if there is one. */
function describeMachine(
  run: History,
  calls: readonly Call[],
  assertions: readonly AssertionResult[],
): readonly string[] {
  const hasFailedAssertion = assertions.some(({ result }) => result === "failed");
  const note = (hasFailedAssertion && describeOverload(calls, run.times.faultsBegan)) || measureMachine(run).note;
  return note === undefined ? [] : [note];
}

/** Returns the run's own notes, and those on what the records lack and on invalid calls and wrong checksums. */
function describeRecording(run: History, { calls, lost, unrecorded, witnesses }: MeasuredCalls): readonly string[] {
  const narrowed = lost.map((gap) => narrowOutsideGaps([gap], run.faults, witnesses));
  return [
    ...run.notes,
    ...describeOutsideLimits(run.faults, narrowed, run.times, unrecorded.silenceMs),
    ...limitsOf(run, lost),
    ...(unrecorded.pauses.length > 0
      ? ["The calls' latency lacks the time that they waited for a paused router."]
      : []),
    ...(unrecorded.wasEndpointDown ? [endpointDownNote] : []),
    ...describeInvalidCalls(calls),
    ...describeWrongChecksums(calls),
  ];
}

/** `lost` are the gaps that have a note of their own. */
function limitsOf(history: History, lost: readonly Silence[]): readonly string[] {
  const { log: traffic, faults, hasLostConsole, unanswered } = history;
  const counted = unanswered?.length ? "only the load's calls in that time are" : "requests sent in that time are not";
  const { missed, hasDroppedBodies, silent, unserved } = traffic;
  const gaps = traffic.gaps.filter((gap) => !lost.includes(gap));
  const unservedMs = unserved.reduce((sum, { began, ended }) => sum + ended - began, 0);
  const hasKilledSilently = faults.some(
    ({ spec, outside, processes }) =>
      spec.kind === "kill" && spec.silent === true && !outside && processes.some(isNodeName),
  );
  const limits: readonly (readonly [applies: boolean, note: string])[] = [
    [unserved.length > 0, `No router ran for ${durationText(unservedMs)}: ${counted} counted.`],
    [hasLostConsole, "The console did not respond for a time, so faults from outside may be missing."],
    [missed > 0, `${missed} requests exceeded the recording limit, and were not checked.`],
    [hasDroppedBodies, "The traffic exceeded the memory limit, so some requests were checked without their bodies."],
    [silent.length > 0, `${silent.join(" and ")} did not respond at the end, so the last requests there are missing.`],
    [hasKilledSilently, "A silent kill keeps the writes that were not synced, so a node's syncing was not tested."],
  ];
  return [...limits.flatMap(([applies, note]) => (applies ? [note] : [])), ...describeGaps(gaps, faults)];
}
