// The result of one run with faults.
import type { ItemDifference } from "../compare/data-model.ts";
import type { ExploreFinding, ExploreSymptom } from "../explore-types.ts";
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
}

export type Evaluation =
  | Problem
  /** "clean-failure": the command failed, but did no harm. */
  | { readonly result: "passed" | "clean-failure" }
  /** "set-aside": the outcome differs in a way that correct programs also show. */
  | { readonly result: "set-aside" | "untested"; readonly reason: string };

/** The reason given for a replay under a debugger, which has no runs without faults to compare with. */
export const notCompared = "the command ran only once, so its outcome was not compared with clean runs";

export interface Trial {
  readonly injection: Injection;
  readonly evaluation: Evaluation;
}

export function isProblem(evaluation: Evaluation): evaluation is Problem {
  return evaluation.result === "violation" || evaluation.result === "difference";
}
