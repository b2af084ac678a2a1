// Runs a drill with `variants` or `repeat`: each run on a temporary cluster of its own, one at a time, and then one
// report that compares them. Ctrl-C ends the current run, and reports the finished ones without a winner.
import { join } from "node:path";
import { compareVariants, type Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import { comparisonJunit } from "@azimuth/drills/report/compare/comparison-junit.ts";
import { summarizeRun, type RunSummary } from "@azimuth/drills/judge/compare/run-summary.ts";
import {
  drillOfVariant,
  hasOwnCluster,
  isComparison,
  repeatOf,
  sweepOf,
  variantsOf,
  type Drill,
  type Variant,
} from "@azimuth/drills/spec/drill.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { randomSeeds } from "@azimuth/drills/run/timed/run-steps.ts";
import { checkForRealCluster } from "@azimuth/experiments/plan/real-cluster.ts";
import { realResults } from "@azimuth/experiments/report/real-results.ts";
import { runsCsv } from "@azimuth/experiments/report/results-csv.ts";
import { spreadLegend, type AnyResults, type AnyRun } from "@azimuth/experiments/report/results.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { checking } from "../experiments/experiment-files.ts";
import { answerLines, measuresTable } from "../experiments/results-text.ts";
import { onSomeCluster } from "./choose-cluster.ts";
import { comparedResults, comparisonHtml } from "./comparison-report.ts";
import { comparisonText } from "./comparison-text.ts";
import { findDrill } from "./drill-files.ts";
import {
  exitCodes,
  fileNameOf,
  keepOtherReports,
  reportsFolder,
  reserveReports,
  writeComparison,
  writeFiles,
} from "./report-files.ts";
import { inComposeProject, runOnce, withCommandLine, type RunDrill } from "./run-drill.ts";
import { runSweep, type SweepPoint } from "./run-sweep.ts";

interface VariantPlan extends SweepPoint {
  readonly runs: RunSummary[];
}

/** A variant's folder has at most this many characters of its name. */
const folderNameLengthMax = 40;

/** Runs `azimuth drill run`, for a drill with or without variants. Returns the exit code. */
export async function runDrillFile(context: CommandContext, given: RunDrill): Promise<number> {
  const command = await inComposeProject(context, given);
  const drill = findDrill(context.invocation.folder, command.file, command);
  const options = { ...command.start?.options, singleProcess: true };
  if (isComparison(drill)) return runComparison(context, drill, command, options);
  checking(command.file, () => checkForRealCluster([drill]));
  const chosen = withCommandLine(drill, command);
  return onSomeCluster(context, chosen, command, (own) => runOnce(context, chosen, own));
}

/** Returns the exit code. `options` are those of the temporary clusters. */
export async function runComparison(
  context: CommandContext,
  drill: Drill,
  command: RunDrill,
  options: ClusterOptions,
): Promise<number> {
  const drills = variantsOf(drill).map((variant) => drillOfVariant(drill, variant));
  const ignored = checking(command.file, () => checkForRealCluster(drills));
  if ((command.where.data ?? command.where.console) !== undefined) {
    const feature = hasOwnCluster(drill) ? '"node: lose"' : "variants or repeats";
    const subject = `A drill with ${drill.cluster === undefined ? feature : '"cluster"'}`;
    throw new CommandError(`${subject} runs on temporary clusters; omit --data and --console.`);
  }
  if (ignored !== undefined) context.warn(ignored);
  const variants = variantsOf(drill).map((variant, position) => planVariant(drill, variant, position, command));
  const seed = command.seed ?? drill.seed ?? createRealRandom().integer(randomSeeds);
  const repeat = repeatOf(drill);
  const reports = reportsFolder(context, command.reports);
  const path = join(reports, fileNameOf(drill.name));
  reserveReports(path, { hasRuns: true });
  const finished: AnyRun[] = [];
  const onRun = (run: AnyRun, verdict: DrillVerdict): void => {
    // The comparison lists the notes.
    finished.push({ ...run, notes: [] });
    variants[run.point]?.runs.push({ ...summarizeRun(verdict), report: run.report });
  };
  const why = await runSweep(context, command, { points: variants, repeat, seed, reports, options, onRun });
  const comparison = compareVariants({
    name: drill.name,
    description: [drill.description, ignored].filter(Boolean).join(" "),
    why,
    variants: variants.map(({ name, runs }) => ({ name, runs })),
  });
  const { points, ...varied } = sweepOf(drill);
  const experiment = {
    name: drill.name,
    description: drill.description,
    measures: drill.measures,
    xAxis: drill.xAxis,
    repeat,
    seed,
    ...varied,
    points: points.map((point, position) => ({ ...point, cluster: drills[position]?.cluster })),
  };
  const measured = realResults(experiment, finished);
  keepOtherReports(context, path, "real");
  writeFiles(context, path, { csv: runsCsv(measured) });
  const isListed = drill.measures !== undefined;
  const results = isListed ? measured : comparedResults(comparison, experiment);
  report(context, path, { comparison, results, isListed });
  const outcomes = variants.flatMap(({ runs }) => runs.map(({ outcome }) => outcome));
  if (why === undefined && outcomes.includes("failed")) return exitCodes.failed;
  return why !== undefined || outcomes.includes("none") ? exitCodes.none : exitCodes.passed;
}

/** Prints and writes the answer as a simulation does, and then the ranking. `isListed` measures come from the file. */
function report(
  context: CommandContext,
  path: string,
  { comparison, results, isListed }: { comparison: Comparison; results: AnyResults; isListed: boolean },
): void {
  // The ranking already has a table of the measures that no file lists.
  const table = isListed ? ["", measuresTable(results, context), "", spreadLegend(results), ...results.notes] : [];
  if (results.runs.length > 0) context.print([...answerLines(results, context), ...table, ""].join("\n"));
  context.print(comparisonText(comparison, context));
  writeFiles(context, path, { xml: comparisonJunit(comparison) });
  const { answer, answerNote, variables, points } = results;
  const document = { ...comparison, ...(results.runs.length > 0 && { answer, answerNote, variables, points }) };
  const page = writeComparison(context, path, document, comparisonHtml(comparison, results));
  context.print(`Report: ${context.invocation.shown(page)}\n`);
}

/** The command line's application replaces that of the drill, but not that of a variant. */
function planVariant(drill: Drill, variant: Variant, position: number, command: RunDrill): VariantPlan {
  const { name, env } = variant;
  const run = (variant.load ?? variant.run) === undefined ? command.run : undefined;
  const own = withCommandLine(drillOfVariant(drill, variant), { ...command, run });
  const subject = drill.variants === undefined ? `The drill ${name}` : `The variant ${name}`;
  if (own.service !== undefined && (variant.load ?? variant.run) !== undefined) {
    throw new CommandError(`${subject} has a service, so its command belongs in "service: { run: ... }".`);
  }
  if ((own.load ?? own.run ?? own.service) === undefined) {
    throw new CommandError(`${subject} has no traffic for its temporary cluster: give "load", "run" or -- PROGRAM.`);
  }
  if (own.service?.compose !== undefined && own.cluster !== undefined) {
    throw new CommandError(`${subject} has "cluster", but the containers of a Compose service keep their own.`);
  }
  if (own.service?.compose !== undefined && hasOwnCluster(own)) {
    throw new CommandError(`${subject} has "node: lose", but a Compose service has no temporary cluster.`);
  }
  if (own.service?.compose !== undefined && env?.length) {
    throw new CommandError(
      `${subject} has "env", but a drill cannot change the variables of containers. Run the ` +
        "drill once for each setting of the compose file, and use `drill compare` on the reports.",
    );
  }
  if (own.load !== undefined && env?.length && own.assertions.every(({ kind }) => kind !== "command")) {
    throw new CommandError(`${subject} has "env", which a built-in load ignores: give "run" or -- PROGRAM.`);
  }
  const folder = `${position + 1}-${fileNameOf(name).slice(0, folderNameLengthMax)}`;
  return { name, drill: own, folder: `${fileNameOf(drill.name)}/${folder}`, runs: [] };
}
