// Checks the assertions of a drill file: limits on errors, latency and outages, and conditions on the final data. An
// assertion without evidence is untested, never passed.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { countText } from "@azimuth/foundation/text/words.ts";
import { exitText } from "@azimuth/harness/programs/program.ts";
import type { Bound } from "@azimuth/runs/measures/bounds.ts";
import { failed, oneRun, resultOf, untested } from "@azimuth/runs/measures/checked-assertion.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { DrillTimes } from "../evidence/drill-times.ts";
import type { ApplicationResult } from "../evidence/history.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import type { Call } from "../evidence/traffic/calls.ts";
import { endsWithWrongChecksum, wrongChecksumText } from "../evidence/traffic/wrong-checksums.ts";
import { computeCallStats, type CallStats } from "../measure/calls/call-stats.ts";
import { outageText } from "../measure/calls/outages.ts";
import type { TrafficLoss } from "../measure/calls/traffic-loss.ts";
import type { UnseenFailures } from "../measure/calls/unseen-failures.ts";
import type { Finding } from "../measure/findings/finding.ts";
import type { RegionsSummary } from "../measure/regions/regions-summary.ts";
import { backlogFix, checkResilience } from "../measure/resilience/check-resilience.ts";
import { backlogText, type Resilience } from "../measure/resilience/resilience.ts";
import type { Tolerate } from "../measure/tolerances.ts";
import type { AlarmAssertion, Assertion, UserAssertion } from "../spec/drill.ts";
import { findingTypes, singleRegionTypes } from "../spec/ignore-rules.ts";
import { quietMs } from "../spec/thresholds.ts";
import { checkFailedShare, checkLatency, measuredCalls } from "./call-limits.ts";
import { confirmShareLimit, countExposed } from "./exposure.ts";
import { checkRegionAssertion } from "./regions/region-assertions.ts";

export interface Evidence {
  readonly stats: CallStats;
  readonly resilience: Resilience;
  readonly times: DrillTimes;
  readonly calls: readonly Call[];
  readonly hasFaults: boolean;
  /** Whether a fault may have made keys unavailable, so that their failures need not be random errors. */
  readonly faultsSelectKeys?: boolean | undefined;
  /** The fault that ended last, or has not ended, if Azimuth did not inject it. */
  readonly lastOutsideFault?: LoggedFault | undefined;
  readonly unrecorded?: Unrecorded;
  readonly findings: readonly Finding[];
  readonly warnings: readonly Finding[];
  /** The number of requests whose items the detectors could identify. */
  readonly analysed: number;
  /** The tables with successful writes that the detectors could not analyse. */
  readonly unanalysedTables: readonly string[];
  /** Another reason why the detectors may have missed a finding. */
  readonly missingAnalysis?: string | undefined;
  /** The results of the queries and commands, by the assertion as JSON. */
  readonly results?: Readonly<Record<string, AssertionResult>>;
  /** The number of a service's requests with a finding, and with a warning. */
  readonly ofRoutes?: Readonly<Record<"findings" | "warnings", number>>;
  /** The number of compared responses of programs that call each other, which are evidence also without DynamoDB. */
  readonly comparedResponses?: number;
  readonly hasBuiltInLoad?: boolean;
  /** Whether an assertion limits the share of failed calls. */
  readonly limitsFailures?: boolean;
  readonly tolerate?: Tolerate;
  readonly regions?: RegionsSummary | undefined;
}

/** What the request log lacks because routers vanished or were paused. */
export interface Unrecorded {
  readonly routers: readonly string[];
  /** The calls whose last recorded attempt failed, and whose next attempt one of these routers may have served. */
  readonly undecided: number;
  readonly unseen?: UnseenFailures;
  /** Whether all routers were gone at some time. */
  readonly isTotal: boolean;
  /** Whether calls may have failed unseen, because the endpoint did not respond. */
  readonly wasEndpointDown?: boolean;
  /** The faults that paused a router of the application. */
  readonly pauses?: readonly LoggedFault[];
  /** The longest time without a recorded success while a router was gone or paused. */
  readonly silenceMs: number;
  /** Whether traffic seems to have stopped, but may be going to a router that does not respond at the end. */
  readonly hasHiddenLoss: boolean;
}

const hiddenLoss = "the recorded traffic stopped or collapsed, but a router that does not respond may have served it";

export function checkAssertion(
  assertion: Exclude<Assertion, AlarmAssertion | UserAssertion | Bound>,
  evidence: Evidence,
): AssertionResult {
  switch (assertion.kind) {
    case "errors":
      return confirmShareLimit(checkErrors(assertion.percentMax, evidence), assertion.percentMax);
    case "latency":
      return checkLatency(assertion, evidence);
    case "outage":
      return checkOutage(assertion.msMax, evidence);
    case "recovery":
      return withBacklog(checkRecovery(assertion.msMax, evidence), evidence.resilience);
    case "amplification":
    case "timeout":
    case "backlog":
      return checkResilience(assertion, evidence.resilience, evidence.tolerate);
    case "findings":
    case "warnings":
      return checkFindings(assertion.kind, assertion.max, evidence);
    case "discarded":
    case "replicationLag":
      return checkRegionAssertion(assertion, evidence.regions);
    case "query":
    case "command":
      return (
        evidence.results?.[JSON.stringify(assertion)] ??
        untested(assertion.kind === "query" ? assertion.statement : assertion.command, "the drill did not run it")
      );
  }
}

function checkErrors(percentMax: number, evidence: Evidence): AssertionResult {
  const { stats, calls } = evidence;
  const share = checkFailedShare(percentMax, evidence);
  const { name, result, actual } = share;
  if (result === "untested") return share;
  const down = evidence.regions?.traffic.find(({ calls: count, downMs }) => count > 0 && downMs > 0);
  if (down !== undefined && result === "passed") {
    return untested(name, `the calls to ${down.region} were not recorded while it was down; assert "outage"`);
  }
  const { routers = [], undecided = 0, isTotal = false, unseen } = evidence.unrecorded ?? {};
  if (result === "passed") {
    const failedMax = stats.failed + (stats.awaitingRetry ?? 0);
    if (evidence.unrecorded?.wasEndpointDown) {
      return untested(name, 'no call was recorded while the endpoint was down; assert "outage"');
    }
    if (isTotal) return untested(name, 'no call was recorded while all routers were down; assert "outage"');
    if (100 * (failedMax + undecided) > percentMax * (stats.calls + undecided)) {
      return untested(name, `${undecided} calls failed, unless ${routers.join(" or ")} served their retries`);
    }
    const open = undecided + (unseen?.countMax ?? 0);
    if (unseen !== undefined && 100 * (failedMax + open) > percentMax * (stats.calls + open)) {
      return untested(name, `calls to ${unseen.routers.join(" or ")} may have failed unseen, as ${unseen.reason}`);
    }
    const unconfirmed = calls.filter(endsWithWrongChecksum).length;
    if (100 * (failedMax + unconfirmed) > percentMax * stats.calls) {
      return untested(name, wrongChecksumText(unconfirmed));
    }
    const doubtful = calls
      .flatMap(({ attempts }) => attempts.slice(1))
      .filter(({ inferred }) => inferred === "ambiguous").length;
    if (100 * (failedMax + doubtful) > percentMax * (stats.calls + doubtful)) {
      return untested(name, `${doubtful} calls without an invocation id failed, unless the next ones were retries`);
    }
  }
  const gone = [...new Set([...routers, ...(unseen?.routers ?? [])])];
  const basis = gone.length === 0 ? "" : ` of the recorded calls; some to ${gone.join(" and ")} are unknown`;
  return { ...share, actual: `${actual}${basis}` };
}

function checkOutage(msMax: number, evidence: Evidence): AssertionResult {
  const { stats, calls, times, unrecorded } = evidence;
  const name = `no table is unavailable for more than ${durationText(msMax)}`;
  const {
    outages: [longest],
    doubtfulOutage,
  } = stats;
  const loss = gravestLossOf(stats);
  if (loss !== undefined && !loss.isUnexplained) return failed(name, lossText(loss, times));
  if (calls.every(({ tables }) => tables.length === 0)) return untested(name, "no call named a table");
  const ms = longest?.ms ?? 0;
  if (ms > msMax) return failed(name, longest?.operations ? outageText(longest) : durationText(ms));
  if (loss !== undefined) return untested(name, unexplainedLossText(loss, times));
  const { hasHiddenLoss = false, silenceMs = 0 } = unrecorded ?? {};
  if (hasHiddenLoss) return untested(name, hiddenLoss);
  if (silenceMs > msMax) {
    const silence = durationText(silenceMs);
    return untested(name, `no successful call was recorded for ${silence} while a router was gone or paused`);
  }
  const { unretriedFailures: open } = stats;
  if (evidence.faultsSelectKeys && open !== undefined && open.ms > msMax) {
    const result = open.hasOnlyWaited ? "waited" : "failed";
    const clause = `calls to the table ${open.table} ${result} for ${durationText(open.ms)}`;
    return untested(name, `${clause}, and their keys got too few calls to show an outage; use each key repeatedly`);
  }
  const ofTables = measuredCalls(evidence).filter(({ tables }) => tables.length > 0);
  const failures = ms === 0 && stats.failed > 0 ? `, although ${countText(stats.failed, "call")} failed` : "";
  return doubtfulOutage !== undefined && doubtfulOutage.ms > msMax
    ? untested(name, `the calls were too few to tell whether ${outageText(doubtfulOutage)}`)
    : resultOf(name, true, `${durationText(ms)}${failures}`, countExposed(ofTables, "call", evidence));
}

function gravestLossOf({ trafficLosses }: CallStats): TrafficLoss | undefined {
  return trafficLosses.find(({ isUnexplained }) => !isUnexplained) ?? trafficLosses[0];
}

/** Describes a loss of traffic that no fault explains, with the remedy. */
export function unexplainedLossText(loss: TrafficLoss, times: DrillTimes): string {
  const remedy = "give the program enough work for the whole drill, or let it exit with 0 and add --may-exit";
  return `${lossText(loss, times)}, which no fault explains; ${remedy}`;
}

/** Checks how the application exited. With `mayExit` it is a job that may finish during the drill. */
export function checkExit(application: ApplicationResult, mayExit: boolean, times: DrillTimes): AssertionResult {
  const { exitedAt, code } = application;
  const name = mayExit ? "the application does not fail" : "the application runs until the drill ends";
  if (exitedAt === null || exitedAt > times.ended) return resultOf(name, true, "it was still running", oneRun);
  const found = `it ${exitText(application)}, ${relativeTimeText(exitedAt, times)}`;
  if (code !== 0 || mayExit) return resultOf(name, code === 0, found, oneRun);
  const hint = "; if it is a job that finishes, add --may-exit";
  return exitedAt < times.faultsBegan ? untested(name, found) : failed(name, `${found}${hint}`);
}

/** Describes a loss of traffic, with the time of the last call. */
export function lossText(
  { kind, table, since, lastHeard, rateBefore, rateAfter }: TrafficLoss,
  times: DrillTimes,
): string {
  const subject = table === null ? "the application's traffic" : `the traffic to ${table}`;
  const clockTime = `${new Date(lastHeard).toISOString().slice(11, 19)} UTC`;
  if (kind === "stopped") {
    return `${subject} stopped; the last call ended at ${clockTime}, ${relativeTimeText(since, times)}`;
  }
  const [from, to] = [rateBefore, rateAfter].map((rate) => Number(rate.toPrecision(2)));
  return (
    `${subject} collapsed from ${from} to ${to} requests/s, ${relativeTimeText(since, times)}, ` +
    `and did not recover; the last call ended at ${clockTime}`
  );
}

function relativeTimeText(at: number, { faultsBegan }: DrillTimes): string {
  return `${durationText(Math.abs(at - faultsBegan))} ${at < faultsBegan ? "before" : "after"} the first fault began`;
}

function checkRecovery(msMax: number, evidence: Evidence): AssertionResult {
  const { stats, times, hasFaults, lastOutsideFault: last, unrecorded } = evidence;
  const name = `calls recover within ${durationText(msMax)} of the last fault`;
  const { recoveryMs, after } = stats;
  const loss = gravestLossOf(stats);
  if (!hasFaults) return untested(name, "there was no fault to recover from");
  if (loss?.isUnexplained) {
    // The calls that did come may have recovered too late.
    const otherwise = checkRecovery(msMax, { ...evidence, stats: computeCallStats(evidence.calls, times, [], false) });
    return otherwise.result === "failed" ? otherwise : untested(name, unexplainedLossText(loss, times));
  }
  if (loss !== undefined) return failed(name, lossText(loss, times));
  if (unrecorded?.hasHiddenLoss === true) return untested(name, hiddenLoss);
  if (recoveryMs !== null && recoveryMs <= msMax && stats.doubtfulLoss !== undefined) {
    return untested(name, `${lossText(stats.doubtfulLoss, times)}, which may be chance; raise "steady" and "recovery"`);
  }
  const examined = { count: after.calls, unit: "call", scope: "after the last fault" };
  if (recoveryMs !== null) return resultOf(name, recoveryMs <= msMax, durationText(recoveryMs), examined);
  if (last !== undefined && times.ended - last.ended < msMax + quietMs) {
    return untested(name, `"${last.fault}" ${last.outside?.hasEnded ? "ended too late to tell" : "has not ended"}`);
  }
  return after.calls === 0
    ? untested(name, "no call came after the last fault")
    : failed(name, "not recovered when the drill ended");
}

/** Adds the cause to a failed recovery, if that is the application's backlog. */
function withBacklog(recovery: AssertionResult, { backlog }: Resilience): AssertionResult {
  if (recovery.result !== "failed" || backlog?.hasDelayedRecovery !== true) return recovery;
  return { ...recovery, actual: `${recovery.actual}; ${backlogText(backlog)}. ${backlogFix}` };
}

function checkFindings(kind: "findings" | "warnings", max: number, evidence: Evidence): AssertionResult {
  const name = max === 0 ? `no ${kind}` : `at most ${max} ${kind}`;
  const { analysed, unanalysedTables, regions } = evidence;
  const length = evidence[kind].length + (evidence.ofRoutes?.[kind] ?? 0);
  if (length <= max && unanalysedTables.length > 0) {
    return untested(
      name,
      `the writes to ${unanalysedTables.join(" and ")} could not be analysed; ` +
        "a table must not be deleted or redefined before the verdict",
    );
  }
  if (length <= max && evidence.missingAnalysis !== undefined) return untested(name, evidence.missingAnalysis);
  if (analysed === 0 && length <= max) {
    const { comparedResponses: count = 0 } = evidence;
    return count > 0
      ? resultOf(name, true, `${length || "none"} in the responses; no item was used`, { count, unit: "response" })
      : untested(name, "no request could be analysed");
  }
  if (length <= max && regions?.missingEvidence) return untested(name, regions.missingEvidence);
  const types = regions?.tables.length ? findingTypes : singleRegionTypes;
  const gone = evidence.unrecorded?.routers.length ? ", which exclude the time of a router's lost log" : "";
  const kinds = evidence.hasBuiltInLoad ? "" : `; checked: ${types.join(", ")}`;
  const checked = `none in ${analysed} requests${gone}${kinds}`;
  return resultOf(name, length <= max, length === 0 ? checked : `${length} found`, {
    count: analysed,
    unit: "request",
  });
}
