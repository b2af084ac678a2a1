// A request has got another response than its route does in the steady state, and no other rule has seen why.
import { startsAtCursor } from "@azimuth/problems/faults/pages.ts";
import { placesOf, type WrongRequest } from "../../../measure/failures/wrong-request.ts";
import { hasSurplusRows, type ComparedSample } from "../../../measure/samples/compared-sample.ts";
import { defineRule, type Diagnosis, type SampleDiagnosis } from "../../rule.ts";

defineRule({
  kind: "changed-response",
  title: "A request gets another response than usual",
  severity: "wrong data",
  effect: "Wrong",
  evidence: "a response is wrong, although no call failed",
  identity: "route",
  needsRecurrence: false,
  countsUnderOverload: true,
  recheckNeeds: [],
  ignoreTypes: [],
  fromSymptom: { wrong: (request) => ofRepeatedWrite(request) ?? describe(request) },
  fromSample: { "wrong after short page": repeatsRows },
});

function repeatsRows(compared: ComparedSample): SampleDiagnosis | undefined {
  const { sample, route } = compared;
  if (!hasSurplusRows(compared) || !sample.calls.some(({ call }) => startsAtCursor(call))) return undefined;
  return {
    subject: [route],
    fix: "The result has more rows if it is read in several pages. Add the items of each page to it exactly once.",
  };
}

/** A repeated write may rightly be told that it has been seen before, so this is only ever the advice of a warning. */
function ofRepeatedWrite(request: WrongRequest): Diagnosis | undefined {
  const { last, wrong, writes } = request;
  const isRepetition = wrong === last && last.attempt > 1;
  if (!isRepetition || last.isRead === true) return undefined;
  return {
    subject: [last.name],
    places: placesOf(request, writes.slice(0, 1)),
    fix: "Store an id of the request in the item. If the item exists and has that id, respond as the first time.",
  };
}

function describe(request: WrongRequest): Diagnosis {
  return {
    subject: [request.wrong.name],
    isFallback: true,
    places: placesOf(request, request.own),
    fix:
      "The calls do not show the cause, because none had failed after its retries. Compare them with those of " +
      "the normal request, and look for a fallback that a slow or repeated call starts.",
  };
}
