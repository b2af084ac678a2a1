// Runs drills one after another, each on a temporary cluster with the same data, for comparisons and for the search of
// a limit. The runs of --repeat share the running cluster and its data, and so do those of a Compose service, whose
// containers know no other. Each of those starts the instances anew, and has a seed of its own, so that it cannot
// verify the writes of another. Ctrl-C ends the current run, and with it the series.
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { startOptionsOf } from "@azimuth/experiments/plan/real-cluster.ts";
import { seedMax } from "@azimuth/faults/catalog.ts";
import { commandText } from "@azimuth/harness/programs/program.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { maskOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { checkProgram } from "../launcher/guarded-program.ts";
import { projectSecrets } from "../project-secrets.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import type { AwaitRecovery } from "./jobs/cluster-recovery.ts";
import { PreparedClusters } from "./prepared-clusters.ts";
import { programsOf, runOnce, type RunDrill } from "./run-drill.ts";

export interface Series {
  /** The drills that will be run, or one of each kind. The setup of the first is that of all. */
  readonly drills: readonly Drill[];
  readonly options: ClusterOptions;
  /** Present if the runs share the running cluster. */
  readonly shared?: SharedCluster | undefined;
}

export interface SharedCluster {
  readonly awaitRecovery: AwaitRecovery;
  /** Whether an earlier drill has run the same setup on it. */
  readonly isSetUp: boolean;
}

/** Prints one line of progress, which begins with `label`. Returns undefined if the series was interrupted. */
export type RunNext = (
  label: string,
  drill: Drill,
  describe: (verdict: DrillVerdict) => string,
  onHistory?: (lines: Iterable<string>) => void,
) => Promise<DrillVerdict | undefined>;

/** The seeds of a comparison's repeats are consecutive, and there are fewer than this. */
const seedStep = 1_000;

/** Runs the setup once, and then `work`. */
export async function runSeries<Result>(
  given: CommandContext,
  command: RunDrill,
  { drills, options, shared }: Series,
  work: (run: RunNext) => Promise<Result>,
): Promise<Result> {
  const context = withoutRepeatedWarnings(given);
  const { print } = context;
  const setup = drills[0]?.setup;
  const secrets = projectSecrets(context, { variables: command.env, commands: [setup] });
  for (const drill of drills) projectSecrets(context, { drill });
  for (const program of drills.flatMap(programsOf)) checkProgram(context, program, command.allowAws);
  const isShared = shared !== undefined || drills.some(({ service }) => service?.compose !== undefined);
  if (setup !== undefined && drills.some(({ cluster }) => cluster !== undefined)) {
    throw new CommandError('A drill with "cluster" cannot have "setup", whose data all runs share; use --tables.');
  }
  const remote = context.environment["AZIMUTH_CONSOLE"];
  if (remote && !isShared) context.warn(`These runs have temporary clusters, and do not use the one at ${remote}.`);
  let count = 0;
  const clusters = new PreparedClusters(context, options);
  let isInterrupted = false;
  const removeHandlers = onInterrupt(() => (isInterrupted = true));
  const run: RunNext = async (label, drill, describe, onHistory) => {
    print(`${label}: `);
    let verdict: DrillVerdict | undefined;
    // Warnings wait for the end of the line of progress.
    const warnings: string[] = [];
    const quiet = { ...context, print: () => {}, warn: (message: string) => void warnings.push(message) };
    const runWith = async (changed: Partial<Drill>, place: Partial<RunDrill>): Promise<void> => {
      const own = { ...command, ...place, env: [...(command.env ?? []), ...(drill.env ?? [])] };
      if (isInterrupted) return;
      await runOnce(quiet, { ...drill, ...changed }, own, {
        isInterrupted: () => isInterrupted,
        report(each, historyLines) {
          verdict = each;
          if (!isInterrupted) onHistory?.(historyLines());
        },
      });
    };
    if (isShared) {
      await shared?.awaitRecovery(() => isInterrupted);
      const seed = ((drill.seed ?? 0) + count * seedStep) % (seedMax + 1);
      await runWith(
        { seed, setup: count++ === 0 && !shared?.isSetUp ? setup : undefined },
        { restartsInstances: true },
      );
    } else if (!isInterrupted) {
      await clusters.use(startOptionsOf(drill), (temporary) =>
        runWith({ setup: undefined }, { temporary, where: { console: undefined, data: temporary.directory } }),
      );
    }
    if (verdict === undefined || isInterrupted) return void print("stopped\n");
    print(`${describe(verdict)}\n`);
    for (const warning of warnings) context.warn(warning);
    return { ...verdict, drill: { ...verdict.drill, setup: setup && secrets.removeFrom(setup) } };
  };
  try {
    if (setup !== undefined && !isShared) {
      print(`Running the setup ${secrets.removeFrom(commandText(setup))}.\n`);
      const { allowAws, env, port, redirect } = command;
      await clusters
        .prepare(setup, { allowAws, env, port, redirect }, () => isInterrupted)
        .catch((error: unknown) => {
          throw error instanceof CommandError ? new CommandError(maskOutput(error.message, secrets)) : error;
        });
    }
    return await work(run);
  } finally {
    clusters.close();
    removeHandlers();
  }
}

function withoutRepeatedWarnings(context: CommandContext): CommandContext {
  const seen = new Set<string>();
  const warn = (message: string): void => {
    if (!seen.has(message)) context.warn(message);
    seen.add(message);
  };
  return { ...context, warn };
}
