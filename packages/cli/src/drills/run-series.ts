// Runs drills one after another, each on a temporary cluster with the same data, for comparisons and for the search of
// a limit. Ctrl-C ends the current run, and with it the series.
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Drill } from "@azimuth/drills/drill.ts";
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import { commandText } from "@azimuth/harness/programs/program.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import type { CommandContext } from "../context.ts";
import { checkProgram } from "../launcher/guarded-program.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { PreparedClusters } from "./prepared-clusters.ts";
import { programsOf, runOnce, type RunDrill } from "./run-drill.ts";

export interface Series {
  /** The drills that will be run, or one of each kind. The setup of the first is that of all. */
  readonly drills: readonly Drill[];
  readonly options: ClusterOptions;
}

/** Prints one line of progress, which begins with `label`. Returns undefined if the series was interrupted. */
export type RunNext =
  (label: string, drill: Drill, describe: (verdict: DrillVerdict) => string) => Promise<DrillVerdict | undefined>;

/** Runs the setup once, and then `work`. */
export async function runSeries<Result>(
  given: CommandContext, command: RunDrill, { drills, options }: Series, work: (run: RunNext) => Promise<Result>,
): Promise<Result> {
  const context = withoutRepeatedWarnings(given);
  const { print } = context;
  const setup = drills[0]?.setup;
  for (const program of drills.flatMap(programsOf)) checkProgram(context, program, command.allowAws);
  const clusters = new PreparedClusters(context, options);
  let isInterrupted = false;
  const removeHandlers = onInterrupt(() => (isInterrupted = true));
  const run: RunNext = async (label, drill, describe) => {
    print(`${label}: `);
    let verdict: DrillVerdict | undefined;
    // Warnings wait for the end of the line of progress.
    const warnings: string[] = [];
    if (!isInterrupted) await clusters.use(async (temporary) => {
      if (isInterrupted) return;
      const where = { console: undefined, data: temporary.directory };
      const own = { ...command, where, temporary, env: [...command.env ?? [], ...drill.env ?? []] };
      const quiet = { ...context, print: () => {}, warn: (message: string) => void warnings.push(message) };
      await runOnce(quiet, { ...drill, setup: undefined }, own, (result) => (verdict = result));
    });
    if (verdict === undefined || isInterrupted) return void print("stopped\n");
    print(`${describe(verdict)}\n`);
    for (const warning of warnings) context.warn(warning);
    return { ...verdict, drill: { ...verdict.drill, setup } };
  };
  try {
    if (setup !== undefined) {
      print(`Running the setup ${commandText(setup)}.\n`);
      const { allowAws, env, port, redirect } = command;
      await clusters.prepare(setup, { allowAws, env, port, redirect }, () => isInterrupted);
    }
    return await work(run);
  } finally {
    clusters.close();
    removeHandlers();
  }
}

/** Deletes the reports of an earlier series, which `drill compare` would take for further runs. */
export function removeEarlierRuns(folder: string): void {
  for (const file of existsSync(folder) ? readdirSync(folder) : []) {
    if (/^run-\d+\.(html|json|xml)$/.test(file)) rmSync(join(folder, file));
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
