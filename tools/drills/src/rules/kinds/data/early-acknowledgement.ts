// A route responds with success, and only then writes. If the write fails or the instance ends, the request is lost.
import type { LateWriteTrial } from "../../../evidence/samples/calls-history.ts";
import { answerText, callText, lastOf, type Sample, type SeenCall } from "../../../evidence/samples/sample.ts";
import { isMost } from "../../../measure/failures/problem-evidence.ts";
import type { WrongRequest } from "../../../measure/failures/wrong-request.ts";
import { defineRule, type Advice, type Diagnosis } from "../../rule.ts";

defineRule({
  kind: "early-acknowledgement",
  title: "A request is acknowledged before it is stored",
  severity: "wrong data",
  effect: "Lost",
  evidence: "data is missing, and the route responds before its first write has ended",
  identity: "route",
  needsRecurrence: false,
  countsUnderOverload: true,
  recheckNeeds: [],
  ignoreTypes: ["lost", "stale", "never completed"],
  checkLateWrites,
  fromSymptom: { lost: respondsFirst, stale: respondsFirst, "never completed": respondsFirst },
});

const normalsMax = 9;

function advise(route: string, operation: string): Advice {
  return {
    subject: [route],
    detail: `The route responds before its ${operation} has ended.`,
    fix: `Respond only after DynamoDB has acknowledged the ${operation}, and with 503 if it fails.`,
  };
}

/**
 * The write must come from the instance that served the request, in each of several requests: work that any instance
 * may take has passed through a queue outside the process. If each request has already waited for a write of its
 * values, the late one may be deliberate, as an audit record is.
 */
function checkLateWrites({ step, requests, ofEarlierSteps, unawaited }: LateWriteTrial) {
  const [first, second] = requests;
  if (first === undefined || second === undefined) return undefined;
  const isLate = (write: SeenCall, sample: Sample): boolean =>
    write.instance === lastOf(sample).instance &&
    (write.call.ended >= sample.responded || unawaited.includes(write.signature));
  const isAlwaysLate = ({ signature }: SeenCall): boolean =>
    requests.every(({ sample, writes }) =>
      writes.some((write) => write.signature === signature && isLate(write, sample)),
    );
  const culprit = first.writes.find((write) => !ofEarlierSteps.includes(write.signature) && isAlwaysLate(write));
  if (culprit === undefined) return undefined;
  const isWarning = requests.every(({ sample, writes }) =>
    writes.some(
      (write) =>
        write.instance === lastOf(sample).instance &&
        !isLate(write, sample) &&
        write.changes.some(({ after }) => after !== undefined),
    ),
  );
  const when = isWarning
    ? `after one write of its values, but before its ${callText(culprit)}, which a failure would lose`
    : "while only its instance had the data";
  return {
    ...advise(step.route, culprit.call.operation),
    culprit,
    isWarning,
    text: `got ${answerText(lastOf(first.sample))} ${when}`,
  };
}

/** Applies if the route's normal requests, too, had their first write only after their response. */
function respondsFirst({ context: { calls, requests }, last }: WrongRequest): Diagnosis | undefined {
  const normals = requests.filter(({ name, result }) => name === last.name && result === "ok").slice(0, normalsMax);
  const [normal = last] = normals;
  const hasWaited = isMost([normal, ...normals.slice(1)], (each) =>
    calls.callsOf(each).some(({ isWrite, ended }) => isWrite && ended <= each.ended),
  );
  const [write] = calls.laterWritesOf(normal);
  if (hasWaited || write === undefined || write.instance !== normal.instance) return undefined;
  return { ...advise(last.name, write.operation), places: [calls.placeOf(write)] };
}
