// The process that performs runs for `azimuth simulate`, one at a time. It exits when its parent does.
import { AssertionError } from "@azimuth/foundation/assert.ts";
import type { CapacityPoint } from "./capacity-plan/plan-capacity.ts";
import { measureModel } from "./capacity-report/measure-model.ts";
import type { Point } from "./plan/experiment.ts";
import { abortedRun, judgeRun } from "./run/judge-run.ts";
import { performRun } from "./run/perform-run.ts";
import type { AnyResult } from "./run/run-result.ts";

export interface WorkerTask {
  readonly point: Point | CapacityPoint;
  readonly seed: number;
}

export type WorkerMessage =
  /** The virtual time since the start of the run's load. */
  | { readonly kind: "progress"; readonly virtualMs: number }
  | { readonly kind: "result"; readonly result: AnyResult };

const progressPeriodMs = 250;
let reportedAt = 0;

function send(message: WorkerMessage): void {
  // The callback takes the error of a closed channel, after which this process exits anyway.
  process.send?.(message, () => {});
}

function reportProgress(virtualMs: number): void {
  if (performance.now() - reportedAt < progressPeriodMs) return;
  reportedAt = performance.now();
  send({ kind: "progress", virtualMs });
}

async function perform({ point, seed }: WorkerTask): Promise<AnyResult> {
  return "input" in point ? measureModel(point, seed) : judgeRun(point, await performRun(point, seed, reportProgress));
}

process.on("message", (task: WorkerTask) => {
  void perform(task)
    .catch((error: Error) => abortedRun(error.message, error instanceof AssertionError ? "failed" : "none"))
    .then((result) => send({ kind: "result", result }));
});
// A terminal sends Ctrl-C to this process too, but the parent decides what becomes of the run.
process.on("SIGINT", () => {});
process.on("disconnect", () => process.exit());
