// Reduces everything for which a service has failed a drill to one list of problems: wrong responses and items, the
// findings in its DynamoDB calls, and the assertions about its users.
//
// Each of those leads to some problem, so that accepting all problems never hides a failure that was not listed.
import { digest } from "@azimuth/harness/data/item.ts";
import { retriedUpdateFix } from "@azimuth/problems/advice/fixes.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { listText } from "../compare/comparison.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import type { Finding, FindingType } from "../findings/finding.ts";
import { groupFindings } from "../findings/group-findings.ts";
import { describeBlockedStart, findBlockedStarts } from "../starts/judge-starts.ts";
import type { OperationParts } from "../users/checks/check-context.ts";
import { overlaps } from "../users/checks/impairments.ts";
import { showOperation } from "../users/checks/show-operation.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import type { AssertionResult } from "../verdict/assertion-result.ts";
import { diagnoseUnprocessed, type DiagnosedSymptom } from "./diagnose-data.ts";
import { diagnoseFailure } from "./diagnose-failure.ts";
import { diagnoseCrash } from "./diagnose-instances.ts";
import { diagnoseBlockedStart, refineSymptom } from "./diagnose-starts.ts";
import { requestIdText } from "./diagnoses.ts";
import type { DrillProblem } from "./drill-problem.ts";
import { mergeByKey } from "./merge-problems.ts";
import { outputExcerpt } from "./output-excerpt.ts";
import type { ProblemEvidence } from "./problem-evidence.ts";
import { problemKinds, type Diagnosis } from "./problem-kinds.ts";

interface Occurrence extends Partial<Pick<DrillProblem, "count" | "routes" | "needsNoFault">> {
  readonly diagnosis: Diagnosis;
  readonly message: string;
  readonly faulty?: OperationParts | undefined;
  readonly normal?: OperationParts | undefined;
}

const keyLength = 10;
const findingsMax = 20;
const kindByType: Readonly<Record<FindingType, Diagnosis["kind"]>> = {
  "applied twice": "applied-twice", "retry failed its own condition": "own-condition", "stale read": "stale-check",
  "lost update": "lost-update", "left unprocessed": "unprocessed-items", "no back-off": "no-back-off",
  "ignored page": "ignored-page", "succeeded in two regions": "regional-conflict",
  "lost increment": "regional-conflict", "early failover": "regional-conflict",
  "partial transaction": "regional-conflict",
};

/** Returns the problems of a drill that has failed, the gravest first. */
export function findProblems(
  evidence: ProblemEvidence, verdict: Pick<DrillVerdict, "assertions" | "findings" | "guarantees">,
): readonly DrillProblem[] {
  const failed = verdict.assertions.filter(({ kind, result }) => result === "failed" && kind && kind !== "lost");
  // A service that has not recovered leaves its work undone too, which is then only a consequence.
  const isDown = failed.some(({ kind }) => kind === "userRecovery");
  // A write that is applied again also replaces what was written in between.
  const isReplaced = ({ kind, subject }: Diagnosis): boolean => kind === "lost-update" &&
    verdict.findings.some(({ type, table }) => type === "applied twice" && subject.includes(table));
  return mergeByKey([
    ...evidence.symptoms.filter(({ symptom: { level, type }, diagnosis }) => level === "error" &&
      !(isDown && type === "never completed") && !isReplaced(diagnosis))
      .map((each) => ofSymptom(evidence, { ...each, diagnosis: refineSymptom(evidence, each) })),
    ...findBlockedStarts(evidence).map((each) =>
      ({ diagnosis: diagnoseBlockedStart(evidence, each), message: `${describeBlockedStart(each)}.` })),
    ...groupFindings(verdict.findings).map(({ members }) => ofFindings(evidence, members)),
    ...failed.map((assertion) => ofAssertion(evidence, assertion)),
    ...(failed.some(({ kind }) => kind === "crashes") ? ofFurtherCrashes(evidence) : []),
    ...verdict.assertions.filter(({ isCustom, result }) => isCustom && result === "failed").map(ofCustomAssertion),
    ...verdict.guarantees.filter(({ result }) => result === "violated").map(({ name, message }): Occurrence => ({
      message, diagnosis: {
        kind: "database", subject: [name], places: [],
        fix: "The service cannot cause this. Report it to Azimuth's developers with the scenario's history.",
      },
    })),
  ].map((occurrence) => problemOf(evidence, occurrence)));
}

function ofSymptom({ context }: ProblemEvidence, { symptom, diagnosis, example }: DiagnosedSymptom): Occurrence {
  const { message, count, route, normal, type, examples } = symptom;
  // A later fault can take a request's items, but cannot change what a read has already returned.
  const needsNoFault = type === "stale" && examples.some(({ reads = [] }) => reads.some((read) =>
    read.purpose === "immediate" && read.answer !== "kept" && read.ended < context.times.faultsBegan));
  return { diagnosis, message, count, routes: [route], faulty: example, normal, needsNoFault };
}

function ofFindings({ context }: ProblemEvidence, members: readonly [Finding, ...Finding[]]): Occurrence {
  const { calls, requests, impairments } = context;
  const callsOf = (some: Finding["requests"]): readonly ProgramCall[] =>
    [...new Set(some.flatMap(({ requestId }) => calls.callWith(requestId) ?? []))];
  const culpritOf = (finding: Finding) => callsOf(finding.requests.filter(({ isOtherCall }) => !isOtherCall)).at(-1);
  const requestOf = (call: ProgramCall): UserRequest | undefined =>
    requests.find((each) => overlaps(each, call) && calls.callsOf(each).includes(call));
  const calm = members.find((finding) => finding.requests.every((each) => impairments.isCalm(each)));
  const example = calm ?? members[0];
  const { type, table, fix, message } = example;
  const culprit = culpritOf(example);
  const culprits = members.slice(0, findingsMax).flatMap((finding) => culpritOf(finding) ?? []);
  const request = culprit && requestOf(culprit);
  return {
    message, count: members.length, needsNoFault: calm !== undefined,
    routes: culprits.flatMap((call) => requestOf(call)?.name ?? []),
    faulty: { attempts: request === undefined ? [] : [request], calls: callsOf(example.requests) },
    diagnosis: type === "left unprocessed" && culprit !== undefined ? diagnoseUnprocessed(context, culprit) : {
      kind: kindByType[type], subject: culprit?.tables.toSorted() ?? [table],
      fix: fix === retriedUpdateFix ? `${fix} ${requestIdText}` : fix,
      places: culprits.map((call) => calls.placeOf(call)),
    },
  };
}

function ofAssertion(evidence: ProblemEvidence, assertion: AssertionResult): Occurrence {
  const { diagnosis, message, requests } = diagnoseFailure(evidence, assertion);
  const example = requests.find(({ failure }) => failure !== null) ?? requests[0];
  return {
    diagnosis, message, count: requests.length, routes: requests.map(({ name }) => name),
    faulty: example && { attempts: [example] },
  };
}

/** The assertion about crashes leads only to the problem of the first service that has crashed. */
function ofFurtherCrashes(evidence: ProblemEvidence): readonly Occurrence[] {
  const crashed = evidence.record.instances.filter(({ crashes }) => crashes > 0);
  return [...Map.groupBy(crashed, ({ name }) => serviceNameOf(name)).values()].slice(1).map((own) => ({
    diagnosis: diagnoseCrash(evidence, own) as Diagnosis,
    message: `${listText(own.map(({ name }) => name))} exited unexpectedly.`,
  }));
}

function ofCustomAssertion({ name, actual }: AssertionResult): Occurrence {
  return {
    message: `The assertion "${name}" failed: ${actual}`,
    diagnosis: {
      kind: "assertion", subject: [name], places: [],
      fix: "Find the requests that left this state. If the assertion also fails without a fault, correct it.",
    },
  };
}

function problemOf({ context }: ProblemEvidence, occurrence: Occurrence): DrillProblem {
  const { diagnosis, message, count = 1, routes = [], needsNoFault = false, faulty } = occurrence;
  const steady = context.requests.findLast((each) => each.name === faulty?.attempts[0]?.name &&
    each !== faulty.attempts[0] && each.failure === null && each.ended < context.times.faultsBegan);
  const { normal = steady && { attempts: [steady] } } = occurrence;
  return {
    ...describeDiagnosis(diagnosis, message), count, routes,
    needsNoFault, faulty: faulty === undefined ? null : showOperation(context, faulty),
    normal: normal === undefined ? null : showOperation(context, normal),
  };
}

/** Returns the members of a problem that follow from its diagnosis and from the sentences on its symptom. */
export function describeDiagnosis(
  diagnosis: Diagnosis, message: string,
): Omit<DrillProblem, "count" | "routes" | "needsNoFault" | "faulty" | "normal"> {
  const { kind, subject, dependency = "DynamoDB", detail, fix, places, output } = diagnosis;
  const [severity, effect, title] = problemKinds[kind];
  return {
    key: digest(JSON.stringify([kind, ...subject]), keyLength), kind, severity, effect, fix, places,
    title: title.replace("DEPENDENCY", () => dependency), summary: [message, detail].filter(Boolean).join(" "),
    ...(output && { output: outputExcerpt(output) }),
  };
}
