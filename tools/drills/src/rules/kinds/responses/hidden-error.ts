// A call fails, and the code goes on as if it had succeeded or had found nothing. The user gets a success with missing
// content, or for data that was not stored.
import { findAddedContent } from "../../../measure/samples/added-content.ts";
import { hasFailedCall, type ComparedSample } from "../../../measure/samples/compared-sample.ts";
import { defineRule, type Advice, type SampleDiagnosis } from "../../rule.ts";
import { afterFailedCall, failedCallText, withCancellationFix, type UnreportedError } from "../../unreported-error.ts";

const containsAdvice = "give the request `contains` with content that only a success has";

defineRule({
  kind: "hidden-error",
  title: "A failure of DEPENDENCY is reported as a success",
  severity: "wrong data",
  effect: "Wrong",
  evidence: "a call failed, and the response reported success",
  identity: "route and dependency",
  needsRecurrence: false,
  countsUnderOverload: true,
  recheckNeeds: [],
  ignoreTypes: ["wrong", "lost", "changed"],
  line: "handler",
  fromSample: {
    "misleading response": respondsAfterFailure,
    "wrong response": respondsAfterFailure,
    "wrong data": (compared) => ofFirstAttempt(compared, true),
    "wrong response after repetition": ofCachedFailure,
    "wrong data after repetition": storesCachedFailure,
    "skipped check": passesFailedCheck,
  },
  fromSymptom: afterFailedCall(adviseUnderLoad),
});

function advise(error: UnreportedError): Advice | undefined {
  const { route, status, dependency, isOwnCall, hasWrongData = false } = error;
  if (status >= 400) return undefined;
  const caching = isOwnCall ? "" : ", and cache no result of a failed call";
  const effect = hasWrongData
    ? "The hidden error leaves stored data wrong or missing."
    : "If the fallback is intended, accept it.";
  return {
    subject: [route, dependency],
    dependency,
    hasWrongData,
    fix:
      `The code goes on after an error of ${failedCallText(error)}, and responds with ${status}. Let that error ` +
      `end the request with 503${caching}. ${effect}`,
  };
}

/** A timed scenario does not keep whole responses, so it cannot rule out that they report the error. */
function adviseUnderLoad(error: UnreportedError): Advice | undefined {
  const advice = advise(error);
  return (
    advice && {
      ...advice,
      isProbable: true,
      fix: `${advice.fix} If the response's body reports the error, ${containsAdvice}.`,
    }
  );
}

function respondsAfterFailure(compared: ComparedSample): SampleDiagnosis | undefined {
  return hasFailedCall(compared) ? ofFirstAttempt(compared, false) : undefined;
}

function ofFirstAttempt(compared: ComparedSample, hasWrongData: boolean): SampleDiagnosis | undefined {
  const { route, service, first, faulty } = compared;
  const advice = withCancellationFix(
    advise({ route, service, status: first.status, isOwnCall: true, hasWrongData }),
    faulty,
  );
  const added = findAddedContent(compared);
  if (advice === undefined || added === undefined) return advice;
  if (!added.isLikelyReport) {
    return { ...advice, fix: `${advice.fix} If ${added.text} in the response reports the error, ${containsAdvice}.` };
  }
  const text =
    `got HTTP ${first.status} with ${added.text}, which may report the error. To check that, ` + containsAdvice;
  return { ...advice, text, isWarning: true, isUndecided: true };
}

function passesFailedCheck({ route }: ComparedSample): SampleDiagnosis {
  return {
    subject: [route, undefined],
    hasWrongData: true,
    fix: "The code takes an error of this read for a passed check, and writes. Let the error end the request with 503.",
  };
}

/** The repetition had no fault, so the instance has kept something from the failed attempt. */
function ofCachedFailure({ route, service, last, items }: ComparedSample): SampleDiagnosis | undefined {
  return advise({ route, service, status: last.status, isOwnCall: false, hasWrongData: items !== undefined });
}

function storesCachedFailure(compared: ComparedSample): SampleDiagnosis | undefined {
  if (compared.items === undefined) return undefined;
  // A repetition that finds its own first write may rightly store something else.
  const hadWritten = compared.sample.awaited.some(({ changes }) => changes.length > 0);
  const diagnosis = ofCachedFailure(compared);
  return diagnosis && { ...diagnosis, isWarning: hadWritten };
}
