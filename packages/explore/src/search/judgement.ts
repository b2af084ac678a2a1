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

export type Judgement =
  | Problem
  | { readonly result: "passed" | "clean-failure" }
  /** "set-aside": the outcome differs in a way that correct programs also show. */
  | { readonly result: "set-aside" | "untested"; readonly reason: string };

export interface Trial {
  readonly injection: Injection;
  readonly judgement: Judgement;
}

export function isProblem(judgement: Judgement): judgement is Problem {
  return judgement.result === "violation" || judgement.result === "difference";
}
