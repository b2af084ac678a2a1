// Reduces everything for which a service has failed a drill to one list of problems: wrong responses and items, the
// findings in its DynamoDB calls, and the assertions about its users.
//
// Each of those leads to some problem, so that accepting all problems never hides a failure that was not listed.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { digest } from "@azimuth/harness/data/item.ts";
import { failed } from "@azimuth/runs/measures/checked-assertion.ts";
import type { AssertionResult } from "../../evidence/assertion-result.ts";
import { measureFailure, type Failure } from "../../measure/failures/failure.ts";
import { placeFindings } from "../../measure/failures/placed-finding.ts";
import type { ProblemEvidence } from "../../measure/failures/problem-evidence.ts";
import type { Finding } from "../../measure/findings/finding.ts";
import { groupFindings } from "../../measure/findings/group-findings.ts";
import { showOperation } from "../../measure/routes/show-operation.ts";
import { askAll, askInOrder, explain } from "../../rules/apply-rules.ts";
import type { DrillProblem } from "../../rules/drill-problem.ts";
import type { CheckResults, DiagnosedSymptom, Diagnosis, Occurrence, Ruled } from "../../rules/rule.ts";
import type { UsersJudgment } from "../judge-users.ts";
import { mergeByKey } from "./merge-problems.ts";
import { outputExcerpt } from "./output-excerpt.ts";

const keyLength = 10;
const doubtText = "This cause is only probable, because it was inferred from calls under load.";

/** Returns what the rules find by themselves in a drill that has run to its end. */
export function checkRules(evidence: ProblemEvidence, results: CheckResults): readonly Ruled<Occurrence>[] {
  return askAll((rule) => rule.checkDrill?.(evidence, results));
}

/** Returns a failed assertion for each occurrence, unless the drill has already failed. */
export function failuresFor(found: readonly Ruled<Occurrence>[], results: CheckResults): readonly AssertionResult[] {
  const hasFailed =
    results.assertions.some(({ result }) => result === "failed") ||
    results.guarantees.some(({ result }) => result === "violated");
  return hasFailed ? [] : found.map(({ rule, message }) => failed(`no problem "${rule.kind}"`, message));
}

/** Returns the problems of a drill that has failed, the gravest first. `found` is the result of `checkRules`. */
export function findProblems(
  { evidence, symptoms }: Pick<UsersJudgment, "evidence" | "symptoms">,
  results: CheckResults,
  found: readonly Ruled<Occurrence>[],
): readonly DrillProblem[] {
  const failed = results.assertions.filter(({ kind, result }) => result === "failed" && kind && kind !== "lost");
  // A service that has not recovered leaves its work undone too.
  const isDown = failed.some(({ kind }) => kind === "userRecovery");
  const isConsequence = ({ symptom, diagnosis }: DiagnosedSymptom): boolean =>
    (isDown && symptom.type === "never completed") || diagnosis.rule.isConsequence?.(diagnosis, results) === true;
  const errors = symptoms.filter((each) => each.symptom.level === "error" && !isConsequence(each));
  return mergeByKey(
    [
      ...errors.map((each) => ofSymptom(evidence, each)),
      ...groupFindings(results.findings).map(({ members }) => ofFindings(evidence, members)),
      ...failed.map((assertion) => ofAssertion(evidence, assertion)),
      ...found,
    ].map((occurrence) => problemOf(evidence, occurrence)),
  );
}

function ofSymptom(evidence: ProblemEvidence, diagnosed: DiagnosedSymptom): Ruled<Occurrence> {
  const {
    symptom: { message, count, route, normal, type, examples },
    diagnosis,
    example,
  } = diagnosed;
  const revised = askInOrder((rule) => rule.revises?.[diagnosis.rule.kind]?.(diagnosed, evidence));
  // A later fault can take a request's items, but cannot change what a read has already returned.
  const needsNoFault =
    type === "stale" &&
    examples.some(({ reads = [] }) =>
      reads.some(
        (read) =>
          read.purpose === "immediate" && read.answer !== "kept" && read.ended < evidence.context.times.faultsBegan,
      ),
    );
  const cause = revised ?? diagnosis;
  const doubt = cause.isFallback && !cause.isProbable ? undefined : doubtText;
  return { ...cause, message, count, routes: [route], faulty: example, normal, needsNoFault, doubt };
}

function ofFindings({ context }: ProblemEvidence, members: readonly [Finding, ...Finding[]]): Ruled<Occurrence> {
  const placed = placeFindings(context, members);
  const {
    finding: { type, message },
    needsNoFault,
    routes,
    faulty,
  } = placed;
  const diagnosis = explain(type, (rule) => rule.fromTraffic?.[type]?.(placed));
  return { ...diagnosis, message, count: members.length, needsNoFault, routes, faulty };
}

function ofAssertion(evidence: ProblemEvidence, assertion: AssertionResult): Ruled<Occurrence> {
  const failure = measureFailure(evidence, assertion);
  const diagnosis = explain(assertion.name, (rule) => rule.fromFailure?.(failure));
  const { message = failureText(failure), requests = failure.requests } = diagnosis;
  const example = requests.find((request) => request.failure !== null) ?? requests[0];
  return {
    ...diagnosis,
    message,
    count: requests.length,
    routes: requests.map(({ name }) => name),
    faulty: example && { attempts: [example] },
    doubt: diagnosis.isProbable && doubtText,
  };
}

/** Returns what users saw, as a sentence. */
function failureText({
  evidence: {
    users,
    context: { times },
  },
  assertion,
  requests,
  isFailingOpen,
}: Failure): string {
  const recoveryMs = users.recoveryMs ?? times.ended - times.faultsEnded;
  switch (assertion.kind) {
    case "crashes":
      return `${assertion.actual}.`;
    case "userTimeouts":
      return `${requests.length} requests got no response in time.`;
    case "noHealthyInstance":
      return (
        `${requests.length} requests found no healthy instance.` +
        (isFailingOpen ? " This load balancer then uses all instances, but Kubernetes would use none." : "")
      );
    case "userRecovery":
      return `Users had not recovered ${durationText(recoveryMs)} after the fault.`;
    default:
      return `The service missed the limit "${assertion.name}": ${assertion.actual}.`;
  }
}

function problemOf({ context }: ProblemEvidence, occurrence: Ruled<Occurrence>): DrillProblem {
  const { message, count = 1, routes = [], needsNoFault = false, faulty, doubt } = occurrence;
  const steady = context.requests.findLast(
    (each) =>
      each.name === faulty?.attempts[0]?.name &&
      each !== faulty.attempts[0] &&
      each.failure === null &&
      each.ended < context.times.faultsBegan,
  );
  const { normal = steady && { attempts: [steady] } } = occurrence;
  return {
    ...describeDiagnosis(occurrence, message),
    count,
    routes,
    needsNoFault,
    ...(doubt && { doubt }),
    faulty: faulty === undefined ? null : showOperation(context, faulty),
    normal: normal === undefined ? null : showOperation(context, normal),
  };
}

/** Returns the members of a problem that follow from its diagnosis and from the sentences on its symptom. */
export function describeDiagnosis(
  diagnosis: Ruled<Diagnosis>,
  message: string,
): Omit<DrillProblem, "count" | "routes" | "needsNoFault" | "faulty" | "normal"> {
  const { rule, subject, dependency = "DynamoDB", detail, fix, places, output, isLag, hasWrongData } = diagnosis;
  const { kind, severity, effect, title } = rule;
  return {
    key: digest(JSON.stringify([kind, ...subject]), keyLength),
    kind,
    severity,
    effect,
    fix,
    places,
    title: title.replace("DEPENDENCY", () => dependency),
    summary: [message, detail].filter(Boolean).join(" "),
    ...(output && { output: outputExcerpt(output) }),
    ...(hasWrongData && { hasWrongData }),
    ...(isLag && { isLag, title: "A response shows the lag of a global index", effect: "Late" }),
  };
}
