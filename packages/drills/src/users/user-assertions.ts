// Checks the assertions about the users of a service. An assertion without evidence is untested, never passed.
import { durationText } from "@azimuth/harness/duration.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { Assertion, UserAssertion } from "../drill.ts";
import { resultOf, untested, type AssertionResult } from "../verdict/assertion-result.ts";
import { quietMs } from "../verdict/call-stats.ts";
import type { DrillTimes } from "../verdict/drill-times.ts";
import { percentileOf } from "../verdict/percentile.ts";
import { durationOf } from "../verdict/raised-latency.ts";
import type { UsersSummary } from "./users-summary.ts";

export interface UserEvidence {
  readonly users: UsersSummary;
  /** The requests that count. */
  readonly requests: readonly UserRequest[];
  readonly times: DrillTimes;
  readonly hasFaults: boolean;
}

const userKinds: readonly string[] = ["userErrors", "userLatency", "userOutage", "userRecovery", "lost"];

export function isUserAssertion(assertion: Assertion): assertion is UserAssertion {
  return userKinds.includes(assertion.kind);
}

export function checkUserAssertion(assertion: UserAssertion, evidence: UserEvidence): AssertionResult {
  const { users, requests } = evidence;
  switch (assertion.kind) {
    case "userErrors": {
      const name = `at most ${assertion.percentMax}% of users' requests fail`;
      if (users.requests === 0) return untested(name, "no request arrived");
      const percent = (100 * users.failed) / users.requests;
      return resultOf(name, percent <= assertion.percentMax,
        `${Number(percent.toFixed(2))}% (${users.failed} of ${users.requests})`);
    }
    case "userLatency": {
      const name = `users' p${assertion.percentile} latency is at most ${durationText(assertion.msMax)}`;
      const ms = percentileOf(requests.filter(({ failure }) => failure === null).map(durationOf), assertion.percentile);
      return ms === undefined ? untested(name, "no request succeeded")
        : resultOf(name, ms <= assertion.msMax, durationText(ms));
    }
    case "userOutage":
      return checkOutage(assertion.msMax, evidence);
    case "userRecovery":
      return checkRecovery(assertion.msMax, evidence);
    case "lost":
      return checkLost(assertion.requestsMax, users);
  }
}

function checkOutage(msMax: number, { users: { outage, during }, times, hasFaults }: UserEvidence): AssertionResult {
  const name = `users fail for at most ${durationText(msMax)}`;
  if (hasFaults && during.requests === 0) return untested(name, "no request arrived during the faults");
  if (outage === null) return resultOf(name, true, "they failed no more often than in the steady state");
  const afterMs = outage.began + outage.ms - times.faultsEnded;
  const end = outage.isOngoing ? ", and still did at the end"
    : afterMs >= quietMs ? `, until ${durationText(afterMs)} after the last fault`
    : afterMs > -2 * quietMs && outage.ms > msMax ? ", until the last fault ended" : "";
  return resultOf(name, outage.ms <= msMax, `they failed for ${durationText(outage.ms)}${end}`);
}

function checkRecovery(msMax: number, { users, times, hasFaults }: UserEvidence): AssertionResult {
  const name = `users recover within ${durationText(msMax)} of the last fault`;
  const { recoveryMs, before, after } = users;
  if (!hasFaults) return untested(name, "there was no fault to recover from");
  if (recoveryMs !== null) return resultOf(name, recoveryMs <= msMax, durationText(recoveryMs));
  if (after.requests === 0) return untested(name, "no request arrived after the last fault");
  const watchedMs = times.ended - times.faultsEnded;
  const state = after.failed > 0 ? `${after.failed} of ${after.requests} requests failed after the last fault`
    : `the p99 latency was ${durationText(after.p99Ms ?? 0)}, against ${durationText(before.p99Ms ?? 0)} before`;
  // The drill must have watched for at least the time that the assertion allows.
  return watchedMs < msMax ? untested(name, `they had not recovered after ${durationText(watchedMs)}; raise "recovery"`)
    : resultOf(name, false, `not recovered when the drill ended; ${state}`);
}

function checkLost(requestsMax: number, { verification }: UsersSummary): AssertionResult {
  const name = requestsMax === 0 ? "no acknowledged request is lost"
    : `at most ${requestsMax} acknowledged requests are lost`;
  if (verification === null || verification.acknowledged === 0) {
    return untested(name, "no request with `verify` was acknowledged");
  }
  const { acknowledged, lost, unverified, problem } = verification;
  if (lost <= requestsMax && lost + unverified > requestsMax) {
    return untested(name, `${unverified} of ${acknowledged} could not be verified: ${problem}`);
  }
  return resultOf(name, lost <= requestsMax, `${lost} of ${acknowledged} ${lost === 1 ? "was" : "were"} lost`);
}
