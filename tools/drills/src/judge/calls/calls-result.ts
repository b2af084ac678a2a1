// The result of the scenario `calls`, which sends one request at a time and gives one of its calls one fault.
import type { CallsProgress } from "../../evidence/samples/calls-history.ts";
import type { DrillProblem } from "../../rules/drill-problem.ts";
import type { Judged } from "../drill-verdict.ts";

export interface CallsResult extends Judged, CallsProgress {
  readonly durationMs: number;
  readonly problems: readonly DrillProblem[];
  /** The problems that exist unless a response with a status of success has reported its error. */
  readonly undecided?: readonly DrillProblem[];
  /** The attributes, as "Table.attribute", whose higher value was accepted as that of a version or a sequence. */
  readonly higherVersions?: readonly string[];
  /** A sentence for each suspicion that fails nothing. */
  readonly warnings: readonly string[];
}
