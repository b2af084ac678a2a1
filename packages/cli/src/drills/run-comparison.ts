// Runs a drill with `variants` or `repeat`: each run on a temporary cluster of its own, one at a time, and then one
// report that compares them. Ctrl-C ends the current run, and reports the finished ones without a winner.
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { compareVariants } from "@azimuth/drills/compare/comparison.ts";
import { comparisonJunit } from "@azimuth/drills/compare/comparison-junit.ts";
import { drillOfVariant, planRuns, variantsOf, type PlannedRun } from "@azimuth/drills/compare/plan-runs.ts";
import { summarizeRun, type RunSummary } from "@azimuth/drills/compare/run-summary.ts";
import { isComparison, lastEndMs, type Drill, type Variant } from "@azimuth/drills/drill.ts";
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import { randomSeeds } from "@azimuth/drills/run-steps.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { visible } from "@azimuth/harness/data/item.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import { commandText } from "@azimuth/harness/programs/program.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { withRegionsFor } from "../launcher/drill-regions.ts";
import { checkProgram } from "../launcher/guarded-program.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { comparisonText } from "./comparison-text.ts";
import { findDrill } from "./drill-files.ts";
import { PreparedClusters } from "./prepared-clusters.ts";
import { exitCodes, fileNameOf, reportsFolder, writeComparison, writeFiles, writeReports } from "./report-files.ts";
import { runOnce, withCommandLine, type RunDrill } from "./run-drill.ts";

interface VariantPlan {
  readonly name: string;
  readonly drill: Drill;
  /** The folder for the reports of its runs, from the folder of the comparison's. */
  readonly folder: string;
  readonly runs: RunSummary[];
}

/** A variant's folder has at most this many characters of its name. */
const folderNameLengthMax = 40;

/** Runs `azimuth drill run`, for a drill with or without variants. Returns the exit code. */
export function runDrillFile(context: CommandContext, command: RunDrill): Promise<number> {
  const drill = findDrill(context.invocation.folder, command.file, command);
  return isComparison(drill) ? runComparison(context, drill, command, { singleProcess: true })
    : runOnce(context, withCommandLine(drill, command), command);
}

/** Returns the exit code. `options` are those of the temporary clusters. */
export async function runComparison(
  given: CommandContext, drill: Drill, command: RunDrill, options: ClusterOptions,
): Promise<number> {
  const context = withoutRepeatedWarnings(given);
  if ((command.where.data ?? command.where.console) !== undefined) {
    throw new CommandError("A drill with variants or repeats runs on temporary clusters; omit --data and --console.");
  }
  const variants = variantsOf(drill).map((variant, position) => planVariant(drill, variant, position, command));
  const { setup } = (variants[0] as VariantPlan).drill;
  for (const program of [setup, ...variants.map((variant) => variant.drill.run)]) {
    if (program !== undefined) checkProgram(context, program, command.allowAws);
  }
  const seed = command.seed ?? drill.seed ?? createRealRandom().integer(randomSeeds);
  const planned = planRuns(drill, seed);
  const path = join(reportsFolder(context, command.reports), fileNameOf(drill.name));
  // A folder that cannot be created is reported before the runs.
  writeFiles(path, {});
  context.print(`${planText(planned, variants)} Seed: ${seed}\n`);
  const launches = variants.map((variant) => withRegionsFor(variant.drill, { data: undefined, options }).options);
  const mostRegions = launches.toSorted((one, other) => (other.regions?.length ?? 0) - (one.regions?.length ?? 0));
  const why = await runAll(context, command, { planned, variants, setup, options: mostRegions[0] ?? options });
  const comparison = compareVariants({
    name: drill.name, description: drill.description, why, variants: variants.map(({ name, runs }) => ({ name, runs })),
  });
  context.print(comparisonText(comparison, context));
  writeFiles(path, { xml: comparisonJunit(comparison) });
  context.print(`Report: ${context.invocation.shown(writeComparison(path, comparison))}\n`);
  const outcomes = variants.flatMap(({ runs }) => runs.map(({ outcome }) => outcome));
  if (why === undefined && outcomes.includes("failed")) return exitCodes.failed;
  return why !== undefined || outcomes.includes("none") ? exitCodes.none : exitCodes.passed;
}

/** The command line's application replaces that of the drill, but not that of a variant. */
function planVariant(drill: Drill, variant: Variant, position: number, command: RunDrill): VariantPlan {
  const { name, env } = variant;
  const run = (variant.load ?? variant.run) === undefined ? command.run : undefined;
  const own = withCommandLine(drillOfVariant(drill, variant), { ...command, run });
  const subject = drill.variants === undefined ? `The drill ${name}` : `The variant ${name}`;
  if ((own.load ?? own.run) === undefined) {
    throw new CommandError(`${subject} has no traffic for its temporary cluster: give "load", "run" or -- PROGRAM.`);
  }
  if (own.run === undefined && env?.length && own.assertions.every(({ kind }) => kind !== "command")) {
    throw new CommandError(`${subject} has "env", which a built-in load ignores: give "run" or -- PROGRAM.`);
  }
  const folder = `${position + 1}-${fileNameOf(name).slice(0, folderNameLengthMax)}`;
  return { name, drill: own, folder: `${fileNameOf(drill.name)}/${folder}`, runs: [] };
}

function planText(planned: readonly PlannedRun[], variants: readonly VariantPlan[]): string {
  const totalMs = planned.map(({ variant }) => (variants[variant] as VariantPlan).drill)
    .reduce((sum, { steadyMs, steps, recoveryMs }) => sum + steadyMs + lastEndMs(steps) + recoveryMs, 0);
  const runs = planned.length === 1 ? "1 run on a temporary cluster" : `${planned.length} runs on temporary clusters`;
  return `${runs}, for at least ${durationText(totalMs)}.`;
}

interface Series {
  readonly planned: readonly PlannedRun[];
  readonly variants: readonly VariantPlan[];
  readonly setup: string | undefined;
  readonly options: ClusterOptions;
}

/** Adds the runs to their variants. Returns the reason if the series has ended early. */
async function runAll(context: CommandContext, command: RunDrill, series: Series): Promise<string | undefined> {
  const { planned, variants, setup } = series;
  const { print } = context;
  const clusters = new PreparedClusters(context, series.options);
  const reports = reportsFolder(context, command.reports);
  let isInterrupted = false;
  const removeHandlers = onInterrupt(() => (isInterrupted = true));
  try {
    if (setup !== undefined) {
      print(`Running the setup ${commandText(setup)}.\n`);
      const { allowAws, env, port } = command;
      await clusters.prepare(setup, { allowAws, env, port }, () => isInterrupted);
    }
    for (const { folder } of isInterrupted ? [] : variants) removeEarlierRuns(join(reports, folder));
    for (const [position, { variant, repeat, seed }] of planned.entries()) {
      const { name, drill, folder, runs } = variants[variant] as VariantPlan;
      print(`${position + 1}/${planned.length}  ${visible(name)}, run ${repeat}: `);
      let verdict: DrillVerdict | undefined;
      // Warnings wait for the end of the line of progress.
      const warnings: string[] = [];
      if (!isInterrupted) await clusters.use(async (temporary) => {
        if (isInterrupted) return;
        const where = { console: undefined, data: temporary.directory };
        const own = { ...command, where, temporary, env: [...command.env ?? [], ...drill.env ?? []] };
        const quiet = { ...context, print: () => {}, warn: (message: string) => void warnings.push(message) };
        await runOnce(quiet, { ...drill, seed, setup: undefined }, own, (result) => (verdict = result));
      });
      if (verdict === undefined || isInterrupted) {
        print("stopped\n");
        return "The comparison was stopped early.";
      }
      const result = { ...verdict, drill: { ...verdict.drill, setup } };
      writeReports(join(reports, folder, `run-${repeat}`), result);
      runs.push({ ...summarizeRun(result), report: `${folder}/run-${repeat}.html` });
      print(`${resultText(result)}\n`);
      for (const warning of warnings) context.warn(warning);
      // An application that cannot start, or a target that does not exist, would fail in the same way again.
      const wasChecked = result.assertions.length > 0;
      if (repeat === 1 && !wasChecked) return `The comparison ended, because the first run of ${name} has no verdict.`;
    }
    return undefined;
  } finally {
    clusters.close();
    removeHandlers();
  }
}

/** Deletes the reports of an earlier series, which `drill compare` would take for further runs. */
function removeEarlierRuns(folder: string): void {
  for (const file of existsSync(folder) ? readdirSync(folder) : []) {
    if (/^run-\d+\.(html|json|xml)$/.test(file)) rmSync(join(folder, file));
  }
}

function resultText({ outcome, stats: { calls, failed } }: DrillVerdict): string {
  return `${outcome === "none" ? "no verdict" : outcome}; ${calls} calls, ${failed} failed after retries`;
}

function withoutRepeatedWarnings(context: CommandContext): CommandContext {
  const seen = new Set<string>();
  const warn = (message: string): void => {
    if (!seen.has(message)) context.warn(message);
    seen.add(message);
  };
  return { ...context, warn };
}
