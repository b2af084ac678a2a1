// Runs `azimuth simulate`: plans the experiment, shows the progress of its runs, prints the table of results and writes
// the reports. After Ctrl-C it reports the finished runs.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { planCheck } from "@azimuth/experiments/plan/plan-check.ts";
import { runsCsv } from "@azimuth/experiments/report/results-csv.ts";
import { runsText, type AnyRun } from "@azimuth/experiments/report/results.ts";
import { planSimulation, type Simulation } from "@azimuth/experiments/simulation.ts";
import { visible } from "@azimuth/harness/data/item.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { valueText } from "@azimuth/runs/measures/units.ts";
import { CommandError } from "../command-error.ts";
import { jsonText, type CommandContext } from "../context.ts";
import { exitCodes, fileNameOf, keepOtherReports, reportsFolder, writeFiles } from "../drills/report-files.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { textTable } from "../text-table.ts";
import { connectToConsole, type ConsoleParent } from "./console-parent.ts";
import { builtInExperiments, checking, copyExperiment, readExperiment, refuse } from "./experiment-files.ts";
import { inputFilesIn } from "./input-files.ts";
import { resultsText } from "./results-text.ts";
import { defaultJobs, performRuns, type PoolOptions } from "./worker-pool.ts";

export interface RunExperiment {
  /** A path, or the name of a built-in experiment. Without it, those are listed. */
  readonly file: string | undefined;
  readonly copies: boolean;
  /** Whether some points also run on real processes. */
  readonly checks: boolean;
  readonly json: boolean;
  readonly seed: number | undefined;
  readonly repeat: number | undefined;
  readonly jobs: number | undefined;
  readonly reports: string | undefined;
}

/** The least time between two lines of progress outside a terminal. */
const progressLinePeriodMs = 3_000;
const fileNameLengthMax = 100;

/** Returns the exit code. */
export async function runExperiment(context: CommandContext, command: RunExperiment): Promise<number> {
  const { invocation, print } = context;
  const { file, json } = command;
  if (command.copies) {
    const copy = copyExperiment(invocation.folder, file);
    print(`Wrote ${copy}. Run it with \`${invocation.line(`simulate ${copy}`, invocation.defaultData)}\`.\n`);
    return 0;
  }
  if (file === undefined) {
    const all = builtInExperiments();
    const rows = all.map(({ name, description }) => [name, description]);
    print(json ? jsonText(all) : `${textTable(["experiment", "question"], rows)}\n`);
    return 0;
  }
  const parent = connectToConsole();
  const { text, folder, spec } = readExperiment(invocation.folder, file);
  // A visitor of the console must not read the files of its machine, or run a table script there.
  const inputs = parent === undefined ? inputFilesIn(folder) : undefined;
  const simulation = await planSimulation(spec, command, inputs).catch((error: unknown) => refuse(file, error));
  const { experiment } = simulation;
  const check = command.checks ? checking(file, () => planCheck(spec)) : undefined;
  const path = join(reportsFolder(context, command.reports), fileNameOf(experiment.name).slice(0, fileNameLengthMax));
  // A folder that cannot be created is reported before the runs.
  writeFiles(path, {});
  const progress = json ? { ...context, print: () => {} } : context;
  const runs = await measure(progress, simulation, command.jobs, parent);
  const isComplete = runs.length === experiment.points.length * experiment.repeat;
  const sweep = { ...experiment, repeat: command.repeat ?? 1, file, path };
  const real =
    check && isComplete ? await (await import("./run-check.ts")).runCheck(progress, check, sweep) : undefined;
  const { results, lead, textByExtension } = simulation.report(runs, text, real);
  const document = `${JSON.stringify(results)}\n`;
  keepOtherReports(context, path, "simulated");
  writeFiles(path, { ...textByExtension, json: document });
  if (real === undefined) rmSync(`${path}.check.csv`, { force: true });
  else writeFiles(path, { "check.csv": runsCsv({ ...results, runs: real.runs }) });
  const files = `Report: ${invocation.shown(`${path}.html`)}, with .csv, .series.csv and .json beside it\n`;
  print(json ? document : `${resultsText(results, lead, context)}${files}`);
  return exitCodes[results.outcome];
}

async function measure(
  context: CommandContext, simulation: Simulation, wantedJobs?: number, parent?: ConsoleParent,
): Promise<readonly AnyRun[]> {
  const { experiment, cpuSeconds, memoryBytes } = simulation;
  const planned = experiment.points.length * experiment.repeat;
  const jobsMax = parent?.jobsMax(memoryBytes) ?? Infinity;
  const jobs = Math.min(planned, jobsMax, wantedJobs ?? defaultJobs(memoryBytes));
  const estimateMs = (1_000 * cpuSeconds) / jobs;
  context.print(`${visible(experiment.description || experiment.name)}\nSimulating ${runsText(planned)}, ` +
    `${jobs} at a time${estimateMs > 60_000 ? `, which takes roughly ${durationText(estimateMs)}` : ""}.\n`);
  const ending = new Ending();
  const removeHandlers = onInterrupt(() => ending.end());
  parent?.onStop(() => ending.end());
  const onProgress = parent === undefined ? progressPrinter(context, planned)
    : (finished: number) => parent.report({ finished, planned });
  parent?.report({ finished: 0, planned });
  const isBackground = parent !== undefined;
  const runs = await performRuns(experiment, { jobs, isBackground, ending, onProgress }).finally(removeHandlers);
  if (context.columns !== undefined) context.print("\r\u001b[K");
  if (runs.length === 0) throw new CommandError("The experiment was stopped before a run had finished.");
  return runs;
}

function progressPrinter({ print, columns, now }: CommandContext, planned: number): PoolOptions["onProgress"] {
  let printedAt = now();
  return (finished, virtualMs) => {
    const next = virtualMs === undefined ? "" : `; the current one has simulated ${valueText("ms", virtualMs)}`;
    const line = `${finished}/${planned} runs have finished${next}`;
    if (columns !== undefined) return print(`\r\u001b[K${line}`);
    if (now() - printedAt < progressLinePeriodMs) return;
    printedAt = now();
    print(`${line}\n`);
  };
}
