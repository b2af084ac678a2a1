// The measures that come from the checks of a drill. A comparison ranks its variants by these.
import type { PhaseLatency, Phases } from "../record/verdict-evidence.ts";
import { ratioOf } from "./arithmetic.ts";
import { defineMeasure } from "./measure.ts";

export const verdictMeasures = {
  completedCalls: defineMeasure({
    label: "completed calls",
    unit: "number",
    period: "run",
    needs: ["calls"],
    isHigherBetter: true,
    meaning: "the number of calls that got a response which an SDK does not retry",
    of: ({ calls }) => calls.calls - calls.failed - (calls.awaitingRetry ?? 0),
  }),
  failedPercent: defineMeasure({
    label: "failed calls",
    unit: "percent",
    period: "run",
    needs: ["calls"],
    meaning: "the share of calls that failed after their retries",
    of: ({ calls }) => ratioOf(100 * calls.failed, calls.calls),
  }),
  callP50Ms: defineMeasure({
    label: "calls' p50 latency",
    unit: "ms",
    period: "faults",
    needs: ["calls"],
    meaning: "the median latency from the first fault to the end of the last, or else in the steady state",
    of: ({ calls }) => phaseOf(calls).medianMs,
    percentile: 50,
    samplesOf: ({ calls }) => phaseOf(calls).calls,
  }),
  callP99Ms: defineMeasure({
    label: "calls' p99 latency",
    unit: "ms",
    period: "faults",
    needs: ["calls"],
    meaning: "the p99 latency from the first fault to the end of the last, or else in the steady state",
    of: ({ calls }) => phaseOf(calls).p99Ms,
    percentile: 99,
    samplesOf: ({ calls }) => phaseOf(calls).calls,
  }),
  outageMs: defineMeasure({
    label: "longest outage",
    unit: "ms",
    period: "run",
    needs: ["calls"],
    meaning: "the longest time for which the reads or the writes of a partition all failed or waited",
    of: ({ calls }) => (calls.calls === 0 ? null : Math.max(calls.outages[0]?.ms ?? 0, calls.silentMs)),
    isLowerBound: ({ calls }) => calls.silentMs > 0,
  }),
  callRecoveryMs: defineMeasure({
    label: "recovery time",
    unit: "ms",
    period: "run",
    needs: ["calls"],
    meaning: "the time from the end of the last fault until calls were as reliable and as fast as before",
    of: ({ calls }) => recoveryOf(calls),
    isLowerBound: ({ calls }) => isUnrecovered(calls),
  }),
  amplification: defineMeasure({
    label: "retry amplification",
    unit: "number",
    period: "faults",
    needs: ["calls"],
    meaning: "the factor by which retries multiplied the requests; 1 if none failed",
    of: ({ calls }) => (calls.hasFaults ? (calls.retryFactor ?? 1) : null),
  }),
  userFailedPercent: defineMeasure({
    label: "users' failed requests",
    unit: "percent",
    period: "run",
    needs: ["users"],
    meaning: "the share of users' requests that failed",
    of: ({ users }) => ratioOf(100 * users.failed, users.requests),
  }),
  lostRequests: defineMeasure({
    label: "lost requests",
    unit: "number",
    period: "run",
    needs: ["users"],
    meaning: "the number of acknowledged requests whose effect is missing",
    of: ({ users }) => (users.losses?.acknowledged ? users.losses.lost : (users.verification?.lost ?? null)),
    isLowerBound: ({ users }) => (users.verification?.unverified ?? 0) + (users.losses?.undecided ?? 0) > 0,
  }),
  userP50Ms: defineMeasure({
    label: "users' p50 latency",
    unit: "ms",
    period: "faults",
    needs: ["users"],
    meaning: "users' median latency from the first fault to the end of the last, or else in the steady state",
    of: ({ users }) => phaseOf(users).medianMs,
    percentile: 50,
    samplesOf: ({ users }) => successesOf(phaseOf(users)),
  }),
  userP99Ms: defineMeasure({
    label: "users' p99 latency",
    unit: "ms",
    period: "faults",
    needs: ["users"],
    meaning: "users' p99 latency from the first fault to the end of the last, or else in the steady state",
    of: ({ users }) => phaseOf(users).p99Ms,
    percentile: 99,
    samplesOf: ({ users }) => successesOf(phaseOf(users)),
  }),
  userOutageMs: defineMeasure({
    label: "users' longest outage",
    unit: "ms",
    period: "run",
    needs: ["users"],
    meaning: "the longest outage that users saw",
    of: ({ users }) => users.outage?.ms ?? 0,
    isLowerBound: ({ users }) => users.outage?.isOngoing === true,
  }),
  userRecoveryMs: defineMeasure({
    label: "users' recovery time",
    unit: "ms",
    period: "run",
    needs: ["users"],
    meaning: "the time from the end of the last fault until users were served as before",
    of: ({ users }) => recoveryOf(users),
    isLowerBound: ({ users }) => isUnrecovered(users),
  }),
  findings: defineMeasure({
    label: "findings",
    unit: "number",
    period: "run",
    needs: ["findings"],
    meaning: "the number of findings in the DynamoDB calls",
    of: ({ findings }) => findings,
  }),
  failedChecks: defineMeasure({
    label: "failed assertions",
    unit: "number",
    period: "run",
    needs: ["checks"],
    meaning: "the number of violated guarantees and failed assertions, apart from those on measures",
    of: ({ checks }) => checks.failed,
  }),
  readUnits: defineMeasure({
    label: "read capacity units",
    unit: "number",
    period: "run",
    needs: ["capacity"],
    meaning: "the consumed read capacity",
    of: ({ capacity }) => capacity.readUnits,
  }),
  writeUnits: defineMeasure({
    label: "write capacity units",
    unit: "number",
    period: "run",
    needs: ["capacity"],
    meaning: "the consumed write capacity",
    of: ({ capacity }) => capacity.writeUnits,
  }),
};

function phaseOf({ hasFaults, before, during }: Phases): PhaseLatency {
  return hasFaults ? during : before;
}

function successesOf({ requests = 0, failed = 0 }: PhaseLatency): number {
  return requests - failed;
}

function recoveryOf({ hasFaults, recoveryMs, watchedMs }: Phases): number | null {
  return hasFaults ? (recoveryMs ?? watchedMs) : null;
}

function isUnrecovered({ hasFaults, recoveryMs }: Phases): boolean {
  return hasFaults && recoveryMs === null;
}
