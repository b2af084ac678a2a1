// A write that is not idempotent, such as an ADD, is applied, but its response is lost. The SDK, the program or the
// user sends it again, and it changes the same item a second time.
import { repeatedRequestFix, requestIdText, retriedUpdateFix } from "@azimuth/problems/advice/fixes.ts";
import { wasApplied } from "../../../evidence/traffic/calls.ts";
import type { PlacedFinding } from "../../../measure/failures/placed-finding.ts";
import { placesOf, type WrongRequest } from "../../../measure/failures/wrong-request.ts";
import type { ComparedSample } from "../../../measure/samples/compared-sample.ts";
import { named, repeatedWriteOf, type NamedCall } from "../../../measure/samples/find-write.ts";
import { isAddition } from "../../../measure/users/program-calls.ts";
import { asDetected, mayRepeatEffect } from "../../common.ts";
import { defineRule, type Advice, type Diagnosis, type SampleDiagnosis } from "../../rule.ts";

defineRule({
  kind: "applied-twice",
  title: "A repeated write is applied twice",
  severity: "wrong data",
  effect: "Twice",
  evidence: "a repeated write changed one item again",
  identity: "table",
  needsRecurrence: false,
  countsUnderOverload: true,
  recheckNeeds: [],
  ignoreTypes: ["applied twice", "duplicated", "changed"],
  fromSample: { "wrong data": changesItemAgain, "wrong data after repetition": changesItemAgain },
  fromSymptom: { duplicated: hasTwoAppliedAttempts, changed: hasTwoAppliedAttempts, wrong: returnsTwoAdditions },
  fromTraffic: { "applied twice": asDetectedInService },
});

/** `header` has the request's idempotency key. */
function advise(write: NamedCall, header: string | undefined): Advice {
  const rewriteFix =
    `Each attempt of the request changes the item again. Store ${requestIdText(header)} in the item ` +
    "with the change, and respond with success without a write if the item already has that id.";
  return { subject: write.tables.toSorted(), fix: isAddition(write) ? additionFix(write, header) : rewriteFix };
}

/** The SDK's own token covers only its own retries. */
function additionFix(write: NamedCall | undefined, header: string | undefined): string {
  const isTransaction = write?.operation === "TransactWriteItems";
  return isTransaction
    ? `${repeatedRequestFix(header)} That item also protects a retry of your own.`
    : `${retriedUpdateFix} ${repeatedRequestFix(header)}`;
}

function changesItemAgain(compared: ComparedSample): SampleDiagnosis | undefined {
  const culprit = repeatedWriteOf(compared);
  return (
    culprit && {
      ...advise(named(culprit), compared.last.idempotencyHeader),
      culprit,
      isWarning: mayRepeatEffect(compared),
    }
  );
}

function hasTwoAppliedAttempts(request: WrongRequest): Diagnosis | undefined {
  const {
    symptom: { table },
    writes,
  } = request;
  const repeated = [...Map.groupBy(writes, ({ shape, keys }) => `${shape} ${keys.join()}`).values()]
    .filter((same) => same.flatMap(({ attempts }) => attempts).filter(wasApplied).length > 1)
    .flat()
    .filter(({ tables }) => table === null || tables.includes(table));
  // The SDK's retry of a plain write stores the same values, but a new call may have computed others.
  const recomputed = repeated.length > 1 ? repeated[0] : undefined;
  const write = repeated.find(isAddition) ?? recomputed;
  return write && { ...advise(write, request.last.idempotencyHeader), places: placesOf(request, [write]) };
}

/** The SDK's retry of an addition has succeeded, so the call returns the item with both additions. */
function returnsTwoAdditions(request: WrongRequest): Diagnosis | undefined {
  if (request.own.some(({ hasFailed }) => hasFailed)) return undefined;
  const returnsValues = ({ parts }: NamedCall): boolean =>
    parts.some(({ members }) => (members["ReturnValues"] ?? "NONE") !== "NONE");
  const write = request.own.find(
    (call) => isAddition(call) && returnsValues(call) && call.attempts.filter(wasApplied).length > 1,
  );
  return write && { ...advise(write, request.last.idempotencyHeader), places: placesOf(request, [write]) };
}

function asDetectedInService(found: PlacedFinding): Diagnosis {
  const fix = additionFix(found.culprit, found.faulty.attempts[0]?.idempotencyHeader);
  return { ...asDetected(found), ...(found.finding.isRetriedAddition && { fix }) };
}
