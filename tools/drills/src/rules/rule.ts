// What the file of one kind of problem declares. docs/internals/extending.md has the steps for a new one, and order.ts
// lists all. Every function of a rule is pure, and decides nothing from the sentences of a report.
import type { Place } from "@azimuth/problems/problem.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { Guarantee } from "../evidence/guarantee.ts";
import type { LateWriteTrial } from "../evidence/samples/calls-history.ts";
import type { SeenCall } from "../evidence/samples/sample.ts";
import type { Failure } from "../measure/failures/failure.ts";
import type { PlacedFinding } from "../measure/failures/placed-finding.ts";
import type { ProblemEvidence } from "../measure/failures/problem-evidence.ts";
import type { WrongRequest } from "../measure/failures/wrong-request.ts";
import type { Finding } from "../measure/findings/finding.ts";
import type { OperationParts, Symptom } from "../measure/routes/check-context.ts";
import type { ComparedSample } from "../measure/samples/compared-sample.ts";
import type { LineToChange } from "../measure/samples/line-to-change.ts";
import type { SampleSymptom } from "../measure/samples/sample-symptoms.ts";
import type { FindingType, IgnoreRule } from "../spec/ignore-rules.ts";
import type { DrillProblem } from "./drill-problem.ts";

export interface Rule extends Checks, Explanations {
  /** The name of its file. It is part of the keys in users' accepted files, so it must never change. */
  readonly kind: string;
  /** A diagnosis's `dependency` replaces the word DEPENDENCY. */
  readonly title: string;
  readonly severity: DrillProblem["severity"];
  /** One word of at most six letters that labels the summary, such as "Lost". */
  readonly effect: string;
  /** The manual's words for what shows it, and for the members of a diagnosis's `subject`. */
  readonly evidence: string;
  readonly identity: string;
  /** Whether a service shows it only by being late, so that two attempts of a timed scenario must show it. */
  readonly needsRecurrence: boolean;
  /** Whether it also counts on an overloaded machine, because no delay can cause it. */
  readonly countsUnderOverload: boolean;
  /** What a timed scenario must have had, besides its fault, before --recheck calls the problem fixed. */
  readonly recheckNeeds: readonly ("the same rate" | "a repeated request" | "overwritten values")[];
  /** The types of a drill's `ignore` rule that hide it in the scenario `calls`. */
  readonly ignoreTypes: readonly NonNullable<IgnoreRule["type"]>[];
  /** Where in the call's stack the fix belongs; at the call itself by default. */
  readonly line?: LineToChange;
  /** Set if it takes seconds to show, so that `calls` confirms it once for all calls. */
  readonly isSlowToShow?: true;
  /** Set if its cause is a setting of a client that all routes use, so that accepting it covers all their calls. */
  readonly isOfClient?: true;
  /** Set if it shows only after the traffic, when the machine's delay is no longer measured. */
  readonly showsAfterTraffic?: true;
}

/** These look for a problem themselves. Those of all rules run, and whatever one returns fails the drill. */
interface Checks {
  /** Gets each request of the scenario `calls` that had a fault. A second run confirms the result. */
  checkSample?(sample: ComparedSample): SampleOccurrence | undefined;
  /** Gets each step of the scenario `calls` that writes nothing before its response. */
  checkLateWrites?(trial: LateWriteTrial): (SampleOccurrence & { readonly culprit: SeenCall }) | undefined;
  /** Gets each timed drill with a service that has run to its end. */
  checkDrill?(evidence: ProblemEvidence, results: CheckResults): readonly Occurrence[];
}

/** These name the cause of something that has already failed. The first rule in order.ts that returns one decides. */
interface Explanations {
  /** Explains a request of the scenario `calls` that differs from those without a fault. */
  readonly fromSample?: ByType<SampleSymptom["type"], (sample: ComparedSample) => SampleDiagnosis | undefined>;
  /** Explains a request of a timed drill whose response or items differ from the steady state. */
  readonly fromSymptom?: ByType<WrongRequest["type"], (request: WrongRequest) => Diagnosis | undefined>;
  /** Explains what a detector has found in the DynamoDB calls of a timed drill. */
  readonly fromTraffic?: ByType<FindingType, (found: PlacedFinding) => Diagnosis | undefined>;
  /** Explains a failed assertion about users. */
  fromFailure?(failure: Failure): FailureDiagnosis | undefined;
  /** Replaces the diagnosis that the rule of some kind has given a symptom, once the whole drill is measured. */
  readonly revises?: ByType<string, (diagnosed: DiagnosedSymptom, evidence: ProblemEvidence) => Diagnosis | undefined>;
  /** Returns true if its diagnosis of a symptom only follows from another problem, and is not listed. */
  isConsequence?(diagnosis: Diagnosis, results: CheckResults): boolean;
}

type ByType<Type extends string, Value> = Readonly<Partial<Record<Type, Value>>>;

export interface CheckResults {
  readonly assertions: readonly AssertionResult[];
  readonly findings: readonly Finding[];
  readonly guarantees: readonly Guarantee[];
}

/** The part of a diagnosis that all scenarios share, so that one bug has one key whichever of them finds it. */
export interface Advice {
  /** The routes, tables or services that distinguish it from other problems of its kind. They form its key. */
  readonly subject: readonly (string | number | undefined)[];
  /** The name that replaces DEPENDENCY in the title; DynamoDB by default. */
  readonly dependency?: string | undefined;
  /** What the rule has seen besides the symptom, as sentences. */
  readonly detail?: string | undefined;
  /** Set if the cause is only inferred, although it is a fallback or explains an assertion. */
  readonly isProbable?: true;
  readonly fix: string;
  /** Set if a response has only shown the lag of a global index. */
  readonly isLag?: boolean;
  /** Set if stored data is wrong, in a kind that may also affect only a response. */
  readonly hasWrongData?: boolean;
  /** The output of the instance concerned. */
  readonly output?: string | undefined;
}

export interface Diagnosis extends Advice {
  readonly places: readonly Place[];
  /** Set if the calls do not show the cause of a symptom. Any rule that has seen the cause then takes precedence. */
  readonly isFallback?: true;
}

export interface FailureDiagnosis extends Diagnosis {
  /** They replace the usual sentence on what users saw, and the requests that count. */
  readonly message?: string | undefined;
  readonly requests?: readonly UserRequest[];
}

export interface Occurrence
  extends Diagnosis, Partial<Pick<DrillProblem, "count" | "routes" | "needsNoFault" | "doubt">> {
  /** What happened, as a sentence. */
  readonly message: string;
  /** A request that shows it, and one that does not. */
  readonly faulty?: OperationParts | undefined;
  readonly normal?: OperationParts | undefined;
}

export interface SampleDiagnosis extends Advice, Pick<Rule, "line"> {
  /** The call to change; by default the one that had the fault. */
  readonly culprit?: SeenCall | undefined;
  /** Corrects the place of that call. */
  readonly relocate?: (place: Place) => Place;
  /** A warning fails nothing. */
  readonly isWarning?: boolean;
  /** Whether the warning leaves open if the request has succeeded, so that the scenario has no verdict. */
  readonly isUndecided?: boolean;
  /** Replaces the description of the symptom. */
  readonly text?: string;
}

export interface SampleOccurrence extends SampleDiagnosis {
  /** Completes "When its PutItem on Orders failed, POST /orders …", without a full stop. */
  readonly text: string;
}

/** A result with the rule that has returned it. */
export type Ruled<Result> = Result & { readonly rule: Rule };

export interface DiagnosedSymptom {
  readonly symptom: Symptom;
  readonly diagnosis: Ruled<Diagnosis>;
  /** A request that has this cause. */
  readonly example: OperationParts;
}

/** The rules in the order in which order.ts has loaded their files. Other files get them from there. */
export const definedRules: Rule[] = [];

export function defineRule(rule: Rule): void {
  if (definedRules.some(({ kind }) => kind === rule.kind)) throw new RangeError(`two rules have the kind ${rule.kind}`);
  definedRules.push(rule);
}
