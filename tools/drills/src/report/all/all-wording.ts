// The table and the sentences of `azimuth drill all`, which its text, HTML and JUnit reports and the console share.
import { isResponseFault } from "@azimuth/faults/fault-names.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { backendNamesOf } from "@azimuth/zonal-service/programs.ts";
import { sumExcess } from "../../evidence/over-capacity.ts";
import type { AllResult } from "../../judge/all/all-result.ts";
import { checkedByCalls, coverageOf, findCoverageGap } from "../../judge/all/coverage.ts";
import { causeOf } from "../../judge/all/list-problems.ts";
import {
  gapOf,
  hasFailed,
  hasFailedByFault,
  judgedOf,
  openProblemsOf,
  type ScenarioResult,
} from "../../judge/all/scenario-result.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";
import { about } from "../../judge/open-checks.ts";
import { groupFindings } from "../../measure/findings/group-findings.ts";
import { unusedText } from "../../measure/users/reached-programs.ts";
import type { ListedProblem } from "../../rules/drill-problem.ts";
import { scenarioOf } from "../../spec/scenarios.ts";
import { capacityLines } from "../report-wording.ts";
import { assumptionText, failoverText, sharedCpuText, sparedProgramsText } from "../users/assumptions.ts";
import { warningTexts } from "../users/users-wording.ts";
import { countFlaky, overloadAdvice } from "./attempts-wording.ts";

export interface Need {
  readonly service: string;
  readonly neededBy: readonly string[];
  readonly notNeededBy: readonly string[];
}

const warningsShown = 20;
/** A route needs a service if this share of its requests failed in the scenario that silenced the service. */
const neededShareMin = 0.05;

export const columns = ["scenario", "users failed", "outage", "data", "result"] as const;

/** "accepted" has only accepted problems, and "known" only such as occur without a fault. */
export function stateOf(result: ScenarioResult): DrillVerdict["outcome"] | "untested" | "accepted" | "known" {
  const { verdict, untested } = result;
  if (gapOf(result) !== undefined) return "none";
  if (judgedOf(result) === undefined || untested !== undefined) return "untested";
  if (!hasFailed(result)) return verdict?.outcome === "failed" || result.calls?.problems.length ? "accepted" : "passed";
  return hasFailedByFault(result) ? "failed" : "known";
}

export function cellsOf(result: ScenarioResult): readonly string[] {
  const { title, verdict, calls, untested } = result;
  if (calls !== undefined && untested === undefined) {
    return [title, "-", "-", `${calls.runs} ${calls.runs === 1 ? "fault" : "faults"} tried`, resultText(result)];
  }
  const users = verdict?.faults.length === 0 ? undefined : verdict?.users;
  if (verdict === undefined || users === undefined || untested !== undefined) {
    return [title, "-", "-", "-", untested === undefined ? "no verdict" : `not tested: ${untested}`];
  }
  const percent = (100 * users.failed) / Math.max(1, users.requests);
  const { outage } = users;
  return [
    title,
    `${percent > 0 && percent < 1 ? "<1" : Math.round(percent)}%`,
    outage === null ? "-" : `${outage.isOngoing ? "over " : ""}${durationText(outage.ms)}`,
    dataText(verdict),
    resultText(result),
  ];
}

function dataText({ users, findings, warnings, problems = [], tolerances = [] }: DrillVerdict): string {
  const errors = users?.findings.filter(({ level }) => level === "error") ?? [];
  const lost = users?.verification?.lost ?? 0;
  const counts = [
    ...(lost > 0 ? [`${lost} ${problems.some(({ effect }) => effect === "Lost") ? "lost" : "missing"}`] : []),
    ...[
      ...Map.groupBy(
        errors.filter(({ type }) => type !== "lost" || lost === 0),
        ({ type }) => type,
      ),
    ].map(([type, own]) => `${own.reduce((sum, { count }) => sum + count, 0)} ${type}`),
    ...(errors.length > 0
      ? []
      : [...Map.groupBy(findings, ({ type }) => type)].map(([type, own]) => `${own.length} ${type}`)),
  ];
  if (counts.length > 0) return counts.join(", ");
  const isChecked =
    (users?.verification?.acknowledged ?? 0) > (users?.verification?.unverified ?? 0) ||
    users?.checks.some(({ subject, checked }) => subject !== "responses" && checked > 0) === true;
  if (warnings.length > 0 || users?.findings.length) return "has warnings";
  const isPartial =
    users?.checks.some(({ subject, unchecked }) => subject !== "responses" && unchecked.length > 0) ||
    users?.routes?.some(({ state }) => state !== "checked" && state !== "ignored") ||
    tolerances.some(({ name }) => name === "lasting-change");
  return !isChecked ? "not checked" : isPartial ? "partly checked" : "correct";
}

function resultText(result: ScenarioResult): string {
  const open = openProblemsOf(result).filter(({ key }) => !result.faultless?.includes(key));
  const [first, ...others] = new Map(open.map((problem) => [causeOf(problem), problem])).values();
  const reason = first?.title ?? result.verdict?.assertions.find((each) => each.result === "failed")?.actual;
  return {
    passed: "passed",
    accepted: "passed, with accepted problems",
    known: "only problems that need no fault",
    none: "no verdict",
    untested: "not tested",
    failed: `FAILED: ${reason}${others.length === 0 ? "" : `, and ${others.length} more`}`,
  }[stateOf(result)];
}

function affectsOnlyCalls({ steps }: DrillVerdict["drill"]): boolean {
  return steps.every(({ fault }) => isResponseFault(fault));
}

/** Returns what a reader needs to know about a scenario without a verdict, each line with its label. */
export function detailsOf({ command }: AllResult, result: ScenarioResult): readonly (readonly [string, string])[] {
  const gap = gapOf(result);
  return gap === undefined
    ? []
    : [
        ["Reason", gap.message],
        ...(gap.limitedBy === "machine" ? [["Fix", overloadAdvice(result.verdict?.drill)] as const] : []),
        ["Repeat", `${command} --seed ${judgedOf(result)?.seed} --only ${result.only}`],
      ];
}

/** Returns a sentence for each thing that the run has not tested, and for what it has assumed. */
export function limitsOf(all: AllResult): readonly string[] {
  const { scenarios } = all;
  const verdicts = scenarios.flatMap(({ verdict }) => (verdict?.faults.length ? verdict : []));
  const checks = verdicts.flatMap(({ users }) => users?.checks ?? []);
  const covered = checkedByCalls(scenarios);
  const omitted = verdicts[0]?.drill.omittedAssertions?.map((name) => `\`${name}\``) ?? [];
  const withoutCalls =
    verdicts.length > 0
      ? []
      : scenarios
          .flatMap(({ calls, untested }) => (untested ? [] : (calls?.routes ?? [])))
          .flatMap(({ route, exception }) => (exception === "no calls" ? route : []));
  const inAll = (list: "spared" | "unused"): readonly string[] =>
    verdicts[0]?.users?.[list]?.filter((name) => verdicts.every(({ users }) => users?.[list]?.includes(name))) ?? [];
  return [
    ...capacityLinesOfAll(all),
    ...coverageOf(scenarios).gaps,
    ...describeLowCoverage(all),
    ...[...Map.groupBy(scenarios, ({ untested }) => untested)].flatMap(([reason, own]) =>
      reason === undefined
        ? []
        : `${own.length > 1 ? `${own.length} scenarios were` : `"${own[0]?.title}" was`} not tested: ${reason}.`,
    ),
    ...(verdicts.length > 0 && covered.length === 0 && checks.every(({ subject }) => subject !== "items")
      ? ["No stored item was traced to its request, so a request that is applied twice may go unnoticed."]
      : []),
    ...about(withoutCalls, (names) => `No request to ${names} waits for a DynamoDB call.`),
    ...scenarios.flatMap(({ calls }) => calls?.untried ?? []),
    ...scenarios.flatMap(describeOmissions),
    ...scenarios.filter(hasFailedByFault).flatMap(describeGap),
    ...describeMissedRoutes(scenarios),
    ...describeUncompared(verdicts, covered),
    ...scenarios.flatMap((result) => describeUnrepeated(result, covered)),
    ...about(omitted, (names) => `The scenarios have their own limits, and did not apply the file's ${names}.`),
    ...verdicts.flatMap((verdict) => assumptionText(verdict) ?? []).slice(0, 1),
    ...[sharedCpuText(verdicts) ?? []].flat(),
    ...[failoverText(verdicts) ?? []].flat(),
    ...new Set(verdicts.flatMap(({ users }) => users?.deploymentNotes ?? [])),
    ...about(
      backendNamesOf(verdicts[0]?.drill.service, "none"),
      (names) => `The drill did not check work of ${names} that writes nothing to DynamoDB, such as sending mail.`,
    ),
    ...inAll("unused").map(unusedText),
    ...(inAll("spared").length > 0 ? [sparedProgramsText(inAll("spared"))] : []),
    "No fault reached a route that the traffic does not request, or a program that the drill does not list in " +
      "`services`, such as a cache or another database.",
  ];
}

/** Returns a sentence for each thing that no fault of the scenario `calls` tries, or that it assumes. */
function describeOmissions({ calls }: ScenarioResult): readonly string[] {
  const { routes = [], higherVersions = [] } = calls ?? {};
  const versions =
    `The scenario \`calls\` accepted a higher value than usual in ${higherVersions.join(", ")}, as in a version or a ` +
    "sequence number. If such an attribute is a count or an amount, a request was counted twice.";
  const assumption =
    "The scenario `calls` assumes that a user repeats a failed request. It did not check what a request " +
    "leaves otherwise, or the body of the response to a repeated write.";
  const bounds =
    "The scenario `calls` never tries two faults in one request, three concurrent requests, write skew, races " +
    "between journeys, failures of DescribeTable or other AWS services, TransactionInProgressException, or stale " +
    "counts and deletions in a Query or a Scan. It misses an ignored cursor if the needed item comes first, and a " +
    "confusion of accounts if the users share a login.";
  return [
    ...about(
      routes.flatMap(({ route, omitted = [] }) => omitted.map((call) => `${call} of ${route}`)),
      (names) =>
        `The scenario \`calls\` did not check each ${names}: a call gets no fault if it is late in a loop, ` +
        "or if only some requests make it.",
    ),
    ...about(
      routes.flatMap(({ route, lacksRetry }) => (lacksRetry ? route : [])),
      (names) => `The scenario \`calls\` did not check a retry in ${names}: the SDK sent none after a lost response.`,
    ),
    ...(higherVersions.length > 0 ? [versions] : []),
    ...(routes.some(({ writes }) => writes) ? [assumption] : []),
    ...(routes.length > 0 ? [bounds] : []),
  ];
}

/** Returns a sentence for each limit of capacity that was exceeded, with the sum of all scenarios. */
export function capacityLinesOfAll({ scenarios }: Pick<AllResult, "scenarios">): readonly string[] {
  return capacityLines({ overCapacity: sumExcess(scenarios.flatMap(({ verdict }) => verdict?.overCapacity ?? [])) });
}

/** Returns a sentence if the coverage is the only reason for no verdict. A recheck has its own reasons. */
export function describeLowCoverage(all: AllResult): readonly string[] {
  const { scenarios, outcome } = all;
  const hasOtherReason = "conclusion" in all || scenarios.some(gapOf) || scenarios.every(({ untested }) => untested);
  return outcome !== "none" || hasOtherReason ? [] : [findCoverageGap(coverageOf(scenarios)) ?? []].flat();
}

/** At a low rate, a fault of a few seconds may meet no request to a route that other faults have met. */
function describeMissedRoutes(scenarios: readonly ScenarioResult[]): readonly string[] {
  const all = scenarios.flatMap(({ only, verdict, untested }) =>
    (untested || !verdict?.faults.length ? [] : (verdict.users?.routes ?? [])).map((each) => ({ ...each, only })),
  );
  const met = new Set(all.filter(({ state }) => state !== "missed").map(({ route }) => route));
  const missed = all.filter(({ route, state }) => state === "missed" && met.has(route));
  return about(
    missed.map(({ route, only }) => `${route} in \`${only}\``),
    (names) => `The fault met no request to ${names}.`,
  );
}

/** Returns a sentence if a scenario that has failed was also incomplete. */
function describeGap({ title, verdict, calls }: ScenarioResult): readonly string[] {
  const message = (verdict ?? calls)?.gap?.message;
  return message === undefined || calls?.untried.includes(message)
    ? []
    : [`"${title}" may hide further problems. ${message}`];
}

/** Routes whose reasons differ only in their numbers share a sentence. `covered` are those that `calls` has checked. */
function describeUncompared(verdicts: readonly DrillVerdict[], covered: readonly string[]): readonly string[] {
  const working = new Set(
    verdicts
      .flatMap(({ users }) => users?.routes ?? [])
      .filter(({ state }) => state === "checked" || state === "exposed")
      .map(({ route }) => route),
  );
  const checks = verdicts
    .flatMap(({ users }) => users?.checks ?? [])
    .filter(({ route }) => working.has(route) && !covered.includes(route));
  const all = [...Map.groupBy(checks, ({ subject, route }) => `${subject} ${route}`).values()].flatMap((own) =>
    own
      .filter(({ unchecked }) => unchecked.length > 0)
      .slice(0, 1)
      .map(({ route, subject, unchecked: [reason] }) => ({
        route,
        subject,
        reason,
        extent: own.some(({ checked }) => checked > 0) ? "only partly" : "not",
      })),
  );
  const groups = Map.groupBy(all, ({ subject, extent, reason }) =>
    [subject, extent, reason?.replaceAll(/\d+/g, "")].join(),
  );
  return [...groups.values()].flatMap((own) => {
    const { subject, extent, reason } = own[0] ?? {};
    const example = own.every((each) => each.reason === reason) ? "" : "for the first, ";
    return about(
      own.map(({ route }) => route),
      (names) => `The ${subject} of ${names} were ${extent} checked: ${example}${reason}.`,
    );
  });
}

/** A user repeats a write that was applied only if the service's own retries have not hidden its lost responses. */
function describeUnrepeated({ title, verdict }: ScenarioResult, covered: readonly string[]): readonly string[] {
  const users = verdict?.outcome === "passed" && scenarioOf(verdict.drill)?.repeatsWrites ? verdict.users : undefined;
  const routes =
    users?.byRequest.filter(
      ({ name, failed }) =>
        failed === 0 &&
        !covered.includes(name) &&
        users.checks.some(({ route, subject }) => route === name && subject === "items"),
    ) ?? [];
  return routes.length === 0
    ? []
    : [`In "${title}" no ${listText(routes.map(({ name }) => name))} failed, so no user repeated one.`];
}

/** Returns, for each service that was silenced, the routes that then failed and those that did not. */
export function needsOf({ scenarios }: AllResult): readonly Need[] {
  return scenarios.flatMap((result) => {
    const { silenced, verdict } = result;
    if (silenced === undefined || /^(none|untested)$/.test(stateOf(result))) return [];
    const { failing = [], other = [] } = Object.groupBy(verdict?.users?.byRequest ?? [], ({ requests, failed }) =>
      failed >= Math.max(2, neededShareMin * requests) ? "failing" : "other",
    );
    const namesOf = (routes: typeof other): readonly string[] => routes.map(({ name }) => name).sort();
    return [{ service: silenced, neededBy: namesOf(failing), notNeededBy: namesOf(other) }];
  });
}

export function needText({ service, neededBy, notNeededBy }: Need): string {
  if (neededBy.length === 0) return `No route failed without ${service}.`;
  return (
    `Without ${service}, ${listText(neededBy)} failed` +
    `${notNeededBy.length === 0 ? "" : `, and ${listText(notNeededBy)} did not`}.`
  );
}

/** Returns a sentence for each suspicion that fails no scenario. One that recurs is shown for its first scenario. */
export function warningsOfAll({ scenarios, problems }: AllResult): readonly string[] {
  const all = scenarios.flatMap(({ title, verdict, calls }) =>
    verdict === undefined
      ? (calls?.warnings.map((text) => ({ kind: text, title, text })) ?? [])
      : warningsOf(verdict, problems).map(([kind, text]) => ({ kind, title, text })),
  );
  const texts = [...Map.groupBy(all, ({ kind }) => kind).values()].map(([first, ...others]) => {
    const { size } = new Set(others.map(({ title }) => title).filter((title) => title !== first?.title));
    const recurrence = size === 0 ? "" : `, and ${size} more ${size === 1 ? "scenario" : "scenarios"}`;
    return `${first?.title}${recurrence}: ${first?.text}`;
  });
  return texts.length <= warningsShown
    ? texts
    : [...texts.slice(0, warningsShown), `The scenarios' own reports have ${texts.length - warningsShown} more.`];
}

/** Leaves out the warnings that are only weaker evidence of a listed problem. */
function warningsOf(
  verdict: DrillVerdict,
  problems: readonly ListedProblem[],
): readonly (readonly [kind: string, text: string])[] {
  const { users } = verdict;
  const warnings = verdict.warnings.filter(
    ({ type, table, fix }) =>
      !problems.some(
        (problem) =>
          (problem.fix === fix || problem.kind === type.replaceAll(" ", "-")) &&
          problem.places.some((place) => place.table === table),
      ),
  );
  const ofRoutes = users?.findings.filter(
    ({ level, route, fix }) =>
      level === "warning" && !problems.some((problem) => problem.fix === fix && problem.routes.includes(route)),
  );
  const health = problems.some(({ kind }) => kind === "health-check") ? [] : describeHealthCheck(verdict);
  const stale = users?.causes
    .filter(({ cause }) => cause === "stale reads")
    .map(({ failed, example }) => `${failed} requests failed on stale reads; for example, ${example}.`);
  return [
    ...(ofRoutes?.map(({ route, type, table, fix, message }) => [[route, type, table, fix].join(), message] as const) ??
      []),
    ...[...(stale ?? []), ...health, ...warningTexts(users)].map(
      (text) => [text.replaceAll(/\d+/g, ""), text] as const,
    ),
    ...groupFindings(warnings).map(({ title, members }) => [title, `${title}: ${members[0].message}`] as const),
  ];
}

/** A health check that fails with DynamoDB fails no scenario if some instance stays healthy, or without `ready`. */
function describeHealthCheck({ users, drill, times }: DrillVerdict): readonly string[] {
  const states = users?.states.filter(({ began }) => began >= times.faultsBegan) ?? [];
  const own = users?.zones.filter(({ name }) => serviceNameOf(name) === drill.service?.name) ?? [];
  const failed = own.filter(
    ({ name }) =>
      states
        .filter(({ instance }) => instance === name)
        .map(({ state }) => state)
        .join() === "unhealthy",
  );
  if (failed.length === 0 || !affectsOnlyCalls(drill) || drill.service?.balancer.failOpen !== true) return [];
  const reason = states.some((each) => each.state === "unhealthy" && each.reason !== "timeout")
    ? "seems to depend on DynamoDB"
    : "timed out: it calls DynamoDB, or waits behind other requests";
  return [
    `${failed.length} of ${own.length} instances failed the health check, which ${reason}. ` +
      "If all fail, this load balancer uses them all, but Kubernetes would use none.",
  ];
}

/** For example "11 passed, 2 failed, 1 not tested". */
export function tallyOf({ scenarios, problems }: AllResult): string {
  const flaky = countFlaky({ scenarios, problems });
  const names = {
    passed: "passed",
    accepted: "with accepted problems",
    failed: "failed",
    known: "with problems that need no fault",
    none: "without a verdict",
    untested: "not tested",
  } as const;
  return (
    Object.entries(names)
      .map(([state, name]) => [scenarios.filter((each) => stateOf(each) === state).length, name])
      .filter(([count]) => count !== 0)
      .map((pair) => pair.join(" "))
      .join(", ") + (flaky === 0 ? "" : ` (${flaky} flaky)`)
  );
}
