// The result of one run with faults.
import type { ItemDifference } from "@azimuth/problems/compare/data-model.ts";
import { reviewed, toleranceText, type AppliedTolerance } from "../compare/tolerances.ts";
import type { ExploreAttempt, ExploreFinding, ExploreReport, ExploreSymptom } from "../explore-types.ts";
import { planId, type RunPlan } from "../faults/fault-catalog.ts";
import type { Execution } from "../sandbox/sandbox.ts";
import type { Injection } from "./inject.ts";

export interface Problem {
  readonly result: "violation" | "difference";
  readonly symptom: ExploreSymptom;
  readonly summary: string;
  readonly items: readonly ItemDifference[];
  readonly lines?: ExploreFinding["lines"];
  /** The check, if it failed. */
  readonly check?: Execution;
  /** The second run of the command, if the problem showed there. */
  readonly rerun?: Execution;
  /** A further problem of the same run. Accepting it accepts this one too. */
  readonly also?: Problem;
}

export type Evaluation =
  | Problem
  /** The run could not have shown a difference, so its call site has not survived the fault. */
  | { readonly result: "passed"; readonly reason: string }
  /** "clean-failure": the command failed, but did no harm. */
  | { readonly result: "passed" | "clean-failure"; readonly tolerances?: readonly AppliedTolerance[] }
  /** "set-aside": the outcome differs in a way that correct programs also show. */
  | { readonly result: "set-aside"; readonly reason: string; readonly tolerances?: readonly AppliedTolerance[] }
  /** A fault is needless if it cannot affect its call, or if its result is already known. */
  | { readonly result: "untested"; readonly reason: string; readonly isNeedless?: boolean };

/** Returns the result of a run that is no finding: "passed" if it needed no tolerance. */
export function setAside(tolerances: readonly AppliedTolerance[]): Evaluation {
  if (tolerances.length === 0) return { result: "passed" };
  return { result: "set-aside", reason: tolerances.map(toleranceText).join(", "), tolerances };
}

/** The reason given for a replay under a debugger, which has no runs without faults to compare with. */
export const notCompared = "the command ran only once, so its outcome was not compared with clean runs";

export interface Trial {
  readonly injection: Injection;
  readonly evaluation: Evaluation;
}

export function isProblem(evaluation: Evaluation): evaluation is Problem {
  return evaluation.result === "violation" || evaluation.result === "difference";
}

export function attemptOf(plan: RunPlan, evaluation: Evaluation): ExploreAttempt {
  const needsReview =
    evaluation.result === "set-aside" && evaluation.tolerances?.some(({ name }) => reviewed.includes(name));
  return {
    id: planId(plan),
    faults: plan.faults.map(({ kind }) => kind),
    result: evaluation.result,
    reason: "reason" in evaluation ? evaluation.reason : null,
    ...(evaluation.result === "untested" && evaluation.isNeedless === true && { isNeedless: true }),
    ...(needsReview === true && { needsReview }),
  };
}

export function countFaults(attempts: readonly ExploreAttempt[]): ExploreReport["faultCounts"] {
  return {
    planned: attempts.filter(({ isNeedless }) => isNeedless !== true).length,
    tried: attempts.filter(({ result }) => result !== "untested").length,
  };
}
