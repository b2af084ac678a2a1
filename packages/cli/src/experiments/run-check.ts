// Performs the real runs of `azimuth simulate --check`, as `drill run` performs those of a comparison.
import { basename, dirname } from "node:path";
import type { AnyPoint, Experiment } from "@azimuth/experiments/plan/experiment.ts";
import type { CheckPlan } from "@azimuth/experiments/plan/plan-check.ts";
import type { RealRuns } from "@azimuth/experiments/report/real-results.ts";
import type { AnyRun } from "@azimuth/experiments/report/results.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { runSweep } from "../drills/run-sweep.ts";

interface CheckedExperiment extends Experiment<AnyPoint> {
  readonly file: string;
  /** The path of its reports, without an extension. */
  readonly path: string;
  readonly requests: boolean | undefined;
}

/** A cluster that does not start ends only the real runs, so that the simulated ones are still reported. */
export async function runCheck(
  context: CommandContext,
  plan: CheckPlan,
  { name, points, repeat, seed, file, path, requests }: CheckedExperiment,
): Promise<RealRuns> {
  const chosen = plan.points.map(({ point, drill }) => ({
    drill: { ...drill, isMeasurement: true as const },
    name: points[point]?.values.join(", ") || name,
    folder: `${basename(path)}/check-${point + 1}`,
  }));
  const command = {
    file,
    writesRequests: requests,
    where: { console: undefined, data: undefined },
    reports: undefined,
    run: undefined,
    setup: undefined,
    seed: undefined,
    mayExit: undefined,
  };
  const runs: AnyRun[] = [];
  const why = await runSweep(context, command, {
    points: chosen,
    repeat,
    seed,
    reports: dirname(path),
    options: {},
    onRun: (run) => void runs.push({ ...run, point: plan.points[run.point]?.point as number }),
  }).catch((error: unknown) => {
    if (error instanceof CommandError) return error.message;
    throw error;
  });
  return { limitations: plan.limitations, runs, why };
}
