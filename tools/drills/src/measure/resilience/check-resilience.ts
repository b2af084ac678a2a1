// Checks the assertions `amplification`, `timeout` and `backlog` of a drill. A failure says what was measured and what
// helps. Without evidence either way, an assertion is untested.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { deadlineFixOf } from "@azimuth/problems/advice/sdk-settings.ts";
import { failed, resultOf, untested, type CheckedAssertion } from "@azimuth/runs/measures/checked-assertion.ts";
import type { ResilienceAssertion } from "../../spec/drill.ts";
import type { Tolerate } from "../tolerances.ts";
import { amplificationText, backlogText, stillWaitingText, timedOutText, type Resilience } from "./resilience.ts";
import { timeoutSlackMs, unexplainedWaits } from "./unanswered-requests.ts";

const retryFix = "Limit the attempts of each call, and stop retrying while most calls fail (a retry budget)";
export const backlogFix = "Bound the application's queues, and work them off at a limited rate";

export function checkResilience(
  assertion: ResilienceAssertion,
  resilience: Resilience,
  tolerate?: Tolerate,
): CheckedAssertion {
  if (assertion.kind === "amplification") {
    const { factorMax } = assertion;
    return checkRetries(`retries multiply the requests by at most ${factorMax}`, factorMax, resilience);
  }
  const limit = durationText(assertion.msMax);
  return assertion.kind === "timeout"
    ? checkTimeout(`unanswered requests time out within ${limit}`, assertion.msMax, resilience, tolerate)
    : checkBacklog(`the backlog is gone within ${limit} of the last fault`, assertion.msMax, resilience);
}

function checkRetries(name: string, factorMax: number, { retries }: Resilience): CheckedAssertion {
  if (retries === null) return untested(name, "no request failed during the faults");
  const actual = `${Number(retries.factor.toFixed(1))}; a retry under a new key is not counted`;
  return retries.factor <= factorMax
    ? resultOf(name, true, actual, { count: retries.failed, unit: "failed request" })
    : failed(name, `${amplificationText(retries)}. ${retryFix}`);
}

function checkTimeout(name: string, msMax: number, resilience: Resilience, tolerate?: Tolerate): CheckedAssertion {
  const [{ timedOut }, stillWaiting] = [resilience, unexplainedWaits(resilience)];
  if (stillWaiting !== null && stillWaiting.longestMs > msMax + timeoutSlackMs) {
    const cause = "its timeout is longer than that, is missing, or does not cancel the request";
    const actual = `${stillWaitingText(stillWaiting)}, so ${cause}`;
    return failed(name, `${actual}. ${deadlineFixOf(stillWaiting.sdk, msMax).replace(/\.$/, "")}`);
  }
  if (timedOut !== null && timedOut.longestMs > msMax + timeoutSlackMs) {
    return failed(name, `${timedOutText(timedOut)}. Shorten the SDK's request timeout`);
  }
  if (stillWaiting !== null) {
    const actual = `the silence ended after ${durationText(stillWaiting.longestMs)}, too early to tell`;
    return untested(name, actual);
  }
  if (timedOut !== null && timedOut.longestMs > msMax) tolerate?.("timeout-margin", durationText(timedOut.longestMs));
  return timedOut === null
    ? untested(name, "no request met a silent endpoint")
    : resultOf(name, true, `after at most ${durationText(timedOut.longestMs)}`, {
        count: timedOut.requests,
        unit: "unanswered request",
      });
}

function checkBacklog(name: string, msMax: number, { backlog }: Resilience): CheckedAssertion {
  if (backlog === null) return untested(name, "too few calls came before or after the faults");
  if (backlog.ms > msMax) return failed(name, `${backlogText(backlog)}. ${backlogFix}`);
  if (backlog.isUnfinished) {
    return untested(name, `the drill ended after ${durationText(backlog.ms)}, before the backlog`);
  }
  const raised = backlog.ms === 0 ? "the call rate did not rise" : durationText(backlog.ms);
  const actual = `${raised}; a queue that is worked off at the usual rate is not seen`;
  return resultOf(name, true, actual, { count: backlog.calls, unit: "call", scope: "after the last fault" });
}
