// The result of the scenario `calls`, which sends one request at a time and gives one of its calls one fault.
import type { NoVerdict } from "../drill-verdict.ts";
import type { DrillProblem } from "../problems/drill-problem.ts";

export interface CallsResult {
  readonly seed: number;
  readonly durationMs: number;
  /** The number of faults that were injected and judged, without the confirming runs. */
  readonly runs: number;
  readonly routes: readonly CheckedRoute[];
  readonly problems: readonly DrillProblem[];
  /** A sentence for each suspicion that fails nothing, and for each thing that was not tried. */
  readonly warnings: readonly string[];
  readonly untried: readonly string[];
  /** The operations that any program has called. Absent unless every route has worked. */
  readonly operations?: readonly string[] | undefined;
  /** Whether any of those calls was an eventually consistent read. */
  readonly hasEventualReads?: boolean | undefined;
  /** The reason if the absence of problems proves nothing. */
  readonly gap?: NoVerdict | undefined;
}

export interface CheckedRoute {
  readonly route: string;
  /** The number of its calls that got a fault, with those of its `verify`. */
  readonly calls: number;
  /** Present if it is ignored, only ever got a redirect that it does not expect, or reads without a call. */
  readonly exception?: "ignored" | "redirected" | "no calls";
  /** Whether it writes, before or after its response. */
  readonly writes: boolean;
  readonly hasComparedResponses: boolean;
  readonly hasComparedItems: boolean;
  /** Whether each of its faults was tried and had a clear result. */
  readonly isComplete: boolean;
}
