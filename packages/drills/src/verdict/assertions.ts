// Judges the assertions ("claims") of a drill file: limits on errors, latency and outages of the application's calls,
// and what must be true of the data at the end. An assertion with nothing to judge is untested, never passed.
import { exitText } from "@azimuth/operator/programs/program.ts";
import type { ApplicationResult } from "../application.ts";
import type { Assertion } from "../drill.ts";
import type { DrillDeps } from "../drill-deps.ts";
import { durationText } from "../file/duration.ts";
import type { ServiceClient } from "../load/service-client.ts";
import { kindTitles, findingKinds, type Finding } from "../findings/finding.ts";
import type { Call } from "./calls.ts";
import { percentileOf } from "./percentile.ts";
import { plainRow, sameRows } from "./plain-rows.ts";
import type { TrafficLoss } from "./silence.ts";
import type { DrillTimes } from "./drill-times.ts";
import type { Sight } from "./what-it-saw.ts";

export interface JudgedAssertion {
  /** "at most 1% of calls fail" */
  readonly claim: string;
  readonly result: "passed" | "failed" | "untested";
  /** Whether the result is "passed". */
  readonly holds: boolean;
  /** What was measured, or why nothing was: a few words. */
  readonly found: string;
}

export interface Evidence {
  readonly sight: Sight;
  readonly times: DrillTimes;
  readonly calls: readonly Call[];
  readonly hasFaults: boolean;
  readonly mistakes: readonly Finding[];
  readonly warnings: readonly Finding[];
  /** The requests whose items the detectors could read. */
  readonly analysed: number;
}

export function judged(claim: string, holds: boolean, found: string): JudgedAssertion {
  return { claim, result: holds ? "passed" : "failed", holds, found };
}

function untested(claim: string, found: string): JudgedAssertion {
  return { claim, result: "untested", holds: false, found };
}

export async function judgeAssertion(
  claim: Assertion, evidence: Evidence, client: ServiceClient, runCommand: DrillDeps["runCommand"],
): Promise<JudgedAssertion> {
  const { sight, calls, times } = evidence;
  const [loss] = sight.trafficLosses;
  switch (claim.kind) {
    case "errors": {
      const percent = sight.calls === 0 ? 0 : (100 * sight.failed) / sight.calls;
      const words = `at most ${claim.percentMax}% of calls fail for good`;
      return judged(words, percent <= claim.percentMax, `${Number(percent.toFixed(2))}%`);
    }
    case "latency": {
      const ms = percentileOf(calls.map(({ began, ended }) => ended - began), claim.percentile) ?? 0;
      return judged(`${claim.percentile}% of calls end within ${durationText(claim.msMax)}`, ms <= claim.msMax,
        durationText(ms));
    }
    case "outage": {
      const words = `no table is out for more than ${durationText(claim.msMax)}`;
      if (loss !== undefined) return judged(words, false, lossText(loss, times));
      if (calls.every(({ tables }) => tables.length === 0)) return untested(words, "no call named a table");
      const ms = sight.outages[0]?.ms ?? 0;
      return judged(words, ms <= claim.msMax, durationText(ms));
    }
    case "recovery":
      return judgeRecovery(claim.msMax, evidence);
    case "mistakes":
    case "warnings":
      return judgeFindings(claim.kind, claim.most, evidence);
    case "query":
      return judgeQuery(claim, client);
    case "command": {
      const words = `\`${claim.command}\` succeeds`;
      if (runCommand === undefined) return judged(words, false, "no commands are run here");
      const { exitCode, output } = await runCommand(claim.command);
      const found = exitCode === 0 ? "it does" : `it ended with ${exitCode}${output === "" ? "" : `: ${output}`}`;
      return judged(words, exitCode === 0, found);
    }
  }
}

/** `mayExit`: the application is a job that may finish during the drill. */
export function judgeExit(application: ApplicationResult, mayExit: boolean, times: DrillTimes): JudgedAssertion {
  const { exitedAt, code } = application;
  const words = mayExit ? "the application does not fail" : "the application runs until the drill ends";
  if (exitedAt === null) return judged(words, true, "it does");
  const found = `it ${exitText(application)}, ${momentText(exitedAt, times)}`;
  if (code !== 0 || mayExit) return judged(words, code === 0, found);
  const hint = "; if it is a job that finishes, add --may-exit";
  return exitedAt < times.faultsBegan ? untested(words, found) : judged(words, false, `${found}${hint}`);
}

/** For example "the application went silent; it was last heard from at 12:00:05 UTC, 0.3 s after the first fault". */
export function lossText(
  { kind, table, since, lastHeard, rateBefore, rateAfter }: TrafficLoss, times: DrillTimes,
): string {
  const subject = table === null ? "the application's traffic" : `the traffic to ${table}`;
  const clockTime = `${new Date(lastHeard).toISOString().slice(11, 19)} UTC`;
  if (kind === "stopped") {
    return `${subject} stopped; it was last heard from at ${clockTime}, ${momentText(since, times)}`;
  }
  const [from, to] = [rateBefore, rateAfter].map((rate) => Number(rate.toPrecision(2)));
  return `${subject} collapsed from ${from} to ${to} requests/s, ${momentText(since, times)}, and did not return; ` +
    `it was last heard from at ${clockTime}`;
}

function momentText(at: number, { faultsBegan }: DrillTimes): string {
  return `${durationText(Math.abs(at - faultsBegan))} ${at < faultsBegan ? "before" : "after"} the first fault began`;
}

function judgeRecovery(msMax: number, { sight, times, hasFaults }: Evidence): JudgedAssertion {
  const words = `after the last fault all is as before within ${durationText(msMax)}`;
  const { trafficLosses: [loss], recoveryMs, after } = sight;
  if (!hasFaults) return untested(words, "there was no fault to recover from");
  if (loss !== undefined) return judged(words, false, lossText(loss, times));
  if (recoveryMs !== null) return judged(words, recoveryMs <= msMax, durationText(recoveryMs));
  return after.calls === 0 ? untested(words, "no call came after the last fault")
    : judged(words, false, "not until the drill ended");
}

function judgeFindings(kind: "mistakes" | "warnings", most: number, evidence: Evidence): JudgedAssertion {
  const noun = kind === "mistakes" ? "findings" : "warnings";
  const words = most === 0 ? `the detectors report no ${noun}` : `the detectors report at most ${most} ${noun}`;
  const { [kind]: { length }, analysed } = evidence;
  if (analysed === 0) return untested(words, "no request could be analysed");
  const checked = `none in ${analysed} requests; checked: ${findingKinds.map((each) => kindTitles[each]).join(", ")}`;
  return judged(words, length <= most, length === 0 ? checked : String(length));
}

async function judgeQuery(
  { statement, rows }: Extract<Assertion, { readonly kind: "query" }>, client: ServiceClient,
): Promise<JudgedAssertion> {
  const claim = `${statement} gives ${JSON.stringify(rows)}`;
  const found: unknown[] = [];
  let NextToken: unknown;
  do {
    const input = { Statement: statement, ConsistentRead: true, ...(NextToken === undefined ? {} : { NextToken }) };
    const answer = await client.call("ExecuteStatement", input);
    if (answer.kind !== "ok") return judged(claim, false, answer.kind === "refused" ? answer.message : answer.reason);
    found.push(...((answer.body["Items"] ?? []) as readonly object[]).map(plainRow));
    NextToken = answer.body["NextToken"];
  } while (NextToken !== undefined);
  return judged(claim, sameRows(rows, found), JSON.stringify(found).slice(0, 500));
}
