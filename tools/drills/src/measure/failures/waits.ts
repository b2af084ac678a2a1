// Measures what requests were waiting for when their users gave up.
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import { deadlineShare, longShareMin, repeatFactor } from "../../spec/thresholds.ts";
import { durationOf } from "../raised-latency.ts";
import { Spans } from "../users/instance-activity.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import { isRepeatedWrite } from "../users/request-calls.ts";
import { isMost, timeoutMsOf, type ProblemEvidence } from "./problem-evidence.ts";

/** How requests spent their time during the faults. */
export interface RequestWaits {
  /** The calls for requests, and those among them that outlasted a user. */
  readonly made: readonly ProgramCall[];
  readonly long: readonly ProgramCall[];
  /** The failed calls after which nothing more happened, if most requests had one. */
  readonly unanswered: readonly ProgramCall[];
  /** The most calls that one instance had open, and the requests that it got in a millisecond. */
  readonly openMax: number;
  readonly ratePerInstance: number;
  /** Whether requests made more calls than usual, apart from the writes that users repeated. */
  readonly isRepeating: boolean;
  /** Whether requests waited before their first call, and whether the calls of others were the reason. */
  readonly isQueued: boolean;
  readonly isBlocked: boolean;
  /** Whether several calls of a request together took most of its time. */
  readonly addsUp: boolean;
}

const samplesMax = 60;

export function measureWaits(evidence: ProblemEvidence, hung: readonly UserRequest[]): RequestWaits {
  const { calls, times, requests } = evidence.context;
  const timeoutMs = timeoutMsOf(evidence);
  const isInFaults = ({ began }: Timed): boolean => began >= times.faultsBegan && began < times.faultsEnded;
  const needsCall = (request: UserRequest): boolean => calls.usualCallsOf(request).length > 0;
  const arrivals = requests.filter(isInFaults).filter(needsCall);
  const origins = new Set(hung.flatMap((each) => calls.usualCallsOf(each)).map(({ origin }) => origin));
  const made = calls.all.filter((call) => isInFaults(call) && (origins.has(call.origin) || !calls.isBackground(call)));
  const samples = hung
    .filter(needsCall)
    .slice(0, samplesMax)
    .map((each) => ({ ...each, own: calls.callsOf(each) }));
  const long = made.filter((call) => durationOf(call) >= longShareMin * timeoutMs);
  // An SDK whose retries take that long was still waiting to retry a call with fewer attempts.
  const attemptsMax =
    percentileOf(
      long.map(({ attempts }) => attempts.length),
      100,
    ) ?? 0;
  const unanswered = samples.flatMap(({ failure, ended, own }) =>
    own
      .slice(-1)
      .filter(
        (call) =>
          call.hasFailed &&
          call.attempts.length >= attemptsMax &&
          failure !== null &&
          call.ended < ended - (1 - longShareMin) * timeoutMs,
      ),
  );
  const spansByInstance = new Map(
    [...Map.groupBy(made, ({ instance }) => instance)].map(([name, own]) => [name, new Spans(own)]),
  );
  const openAt = ({ instance, began }: Pick<UserRequest, "instance" | "began">): number =>
    spansByInstance.get(instance)?.countOverlapping({ began, ended: began }) ?? 0;
  const openMax = percentileOf(made.map(openAt), 100) ?? 0;
  const isBehind = (some: readonly UserRequest[]): boolean => repeatFactor * made.length < some.length;
  const [unrepeated, repeated] = [arrivals.filter((each) => !isRepeatedWrite(each)), calls.callsOfRepetitions()];
  const usualCount = unrepeated.flatMap((each) => calls.usualCallsOf(each)).length;
  return {
    made,
    openMax,
    long,
    unanswered: 2 * unanswered.length > samples.length ? unanswered : [],
    ratePerInstance: arrivals.length / spansByInstance.size / (times.faultsEnded - times.faultsBegan),
    isRepeating: usualCount > 0 && made.filter((call) => !repeated.has(call)).length > repeatFactor * usualCount,
    isQueued:
      isBehind(arrivals) ||
      isMost(samples, ({ began, own }) => (own[0]?.began ?? Infinity) - began > (1 - deadlineShare) * timeoutMs),
    isBlocked:
      openMax > 0 &&
      (isBehind(arrivals.filter(({ attempt }) => attempt === 1)) ||
        isMost(arrivals, (each) => openAt(each) >= openMax)),
    addsUp: isMost(
      samples,
      ({ own }) => own.length > 1 && own.reduce((sum, call) => sum + durationOf(call), 0) >= deadlineShare * timeoutMs,
    ),
  };
}
