// A service starts work again while earlier attempts still wait. That load keeps it slow after the fault has ended.
import { usualPlacesOf, type Failure } from "../../../measure/failures/failure.ts";
import { ofService } from "../../common.ts";
import { defineRule, type Diagnosis } from "../../rule.ts";

defineRule({
  kind: "retry-storm",
  title: "The service's own retries overload it",
  severity: "lasting failure",
  effect: "Failed",
  evidence: "requests made several times their usual calls, although those succeeded",
  identity: "service",
  needsRecurrence: true,
  countsUnderOverload: false,
  recheckNeeds: ["the same rate"],
  ignoreTypes: [],
  fromFailure: (failure) => (failure.cause === "retry storm" ? advise(failure) : hasBacklogOfRetries(failure)),
});

function advise(failure: Failure): Diagnosis {
  return {
    ...ofService(failure),
    places: usualPlacesOf(failure),
    isProbable: true,
    fix:
      "The service starts work again while earlier attempts still wait. Leave retries to the SDK, or cancel an " +
      "attempt before the next begins.",
  };
}

function hasBacklogOfRetries(failure: Failure): Diagnosis | undefined {
  const {
    evidence: { users, drill },
    hasOnlyCallFaults,
    waits,
  } = failure;
  const hasRecovered = users.recoveryMs !== null;
  if (!hasOnlyCallFaults || hasRecovered || !waits?.isRepeating) return undefined;
  return {
    ...advise(failure),
    subject: [drill.service?.name],
    detail: "The service repeated its calls during the fault, and requests still waited when it was over.",
  };
}
