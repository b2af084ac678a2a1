// A call, with its retries, may take longer than users wait. While DynamoDB or a dependency is silent, users get no
// response instead of an error, and requests pile up.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { clientDeadlineFix } from "@azimuth/problems/advice/client-settings.ts";
import { sdkDeadlineFix, transactionTimeoutNote } from "@azimuth/problems/advice/sdk-settings.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import type { Failure } from "../../../measure/failures/failure.ts";
import { callerOf, limitMsOf, timeoutMsOf, type ProblemEvidence } from "../../../measure/failures/problem-evidence.ts";
import type { RequestWaits } from "../../../measure/failures/waits.ts";
import { durationOf } from "../../../measure/raised-latency.ts";
import { hasRepeatedCall, isUnanswered, type ComparedSample } from "../../../measure/samples/compared-sample.ts";
import { deadlineShare } from "../../../spec/thresholds.ts";
import { ofDependency } from "../../common.ts";
import { defineRule, type Diagnosis, type SampleOccurrence } from "../../rule.ts";

defineRule({
  kind: "hang",
  title: "Requests wait too long for DEPENDENCY",
  severity: "waiting",
  effect: "Hung",
  evidence: "requests outlasted their users while DynamoDB or a dependency was impaired",
  identity: "service and dependency",
  needsRecurrence: true,
  countsUnderOverload: false,
  recheckNeeds: [],
  ignoreTypes: [],
  isSlowToShow: true,
  isOfClient: true,
  checkSample,
  fromFailure: (failure) => waitsForDependency(failure) ?? waitsForDatabase(failure),
});

const placesMax = 60;
const heldLinkText = "Links to DynamoDB drop no packets here, so TCP keepalive and connect timeouts were not tested.";

function checkSample(compared: ComparedSample): SampleOccurrence | undefined {
  const { fault, faulty, timeoutMs } = compared;
  if (fault !== "silence" || !isUnanswered(compared)) return undefined;
  const repetition = " The SDK or the service repeated this call, and all repetitions must end within that time.";
  return {
    subject: [serviceNameOf(faulty.instance)],
    text: `got no response within the ${durationText(timeoutMs)} that its user waits`,
    fix:
      sdkDeadlineFix(faulty.client, deadlineShare * timeoutMs) +
      (hasRepeatedCall(compared) ? repetition : "") +
      ` ${transactionTimeoutNote}`,
  };
}

function waitsForDependency({ evidence, awaitedDependency: dependency }: Failure): Diagnosis | undefined {
  if (dependency === undefined) return undefined;
  const { client } = callerOf(evidence, dependency);
  return { ...ofDependency(evidence, dependency), fix: clientDeadlineFix({ dependency, client }, limitMsOf(evidence)) };
}

function waitsForDatabase({ evidence, requests, waits }: Failure): Diagnosis | undefined {
  if (waits === undefined) return undefined;
  const fixes = fixesFor(evidence, waits);
  if (fixes.length === 0) return undefined;
  const waited = waits.long.length > 0 ? waits.long : waits.made;
  const longest = durationText(percentileOf(waited.map(durationOf), 100) ?? 0);
  return {
    subject: [serviceNameOf(waited[0]?.instance ?? requests[0]?.instance ?? "")],
    fix: fixes.join(" "),
    places: waited.slice(0, placesMax).map((call) => evidence.context.calls.placeOf(call)),
    detail:
      `Calls took up to ${longest} with retries, and users wait ${durationText(timeoutMsOf(evidence))}.` +
      (waits.long.length > 0 ? ` ${heldLinkText}` : ""),
  };
}

/** Returns a fix for each way in which the requests waited for their calls. */
function fixesFor(evidence: ProblemEvidence, waits: RequestWaits): readonly string[] {
  const {
    long: [longCall],
    isRepeating,
    isQueued,
    isBlocked,
    addsUp,
  } = waits;
  const limit = durationText(limitMsOf(evidence));
  const fixes: string[] = [];
  if (longCall !== undefined) fixes.push(sdkDeadlineFix(longCall.client, limitMsOf(evidence)), transactionTimeoutNote);
  if (isRepeating) {
    fixes.push(`The service repeats failed calls itself: stop after ${limit} in all, and respond with 503.`);
  }
  if (isQueued && isBlocked) fixes.push(concurrencyFix(evidence, waits));
  if (addsUp && !isRepeating && longCall === undefined) {
    fixes.push(
      "No single call was too long, but those of a request add up. End the request with 503 at its first " +
        `failed call, and give all its calls one timeout of ${limit}.`,
    );
  }
  return fixes;
}

/** By Little's law, an instance has as many open requests as arrive in the time for which each one waits. */
function concurrencyFix(evidence: ProblemEvidence, { openMax, ratePerInstance }: RequestWaits): string {
  const needed = 2 * Math.max(openMax, ratePerInstance * timeoutMsOf(evidence));
  return (
    `Requests queue, because an instance made only ${openMax === 1 ? "one call" : `${openMax} calls`} at a ` +
    `time. Allow ${10 * Math.ceil(needed / 10)} at once, with more threads or connections` +
    `${openMax === 1 ? ", and make no blocking call on an event loop" : ""}.`
  );
}
