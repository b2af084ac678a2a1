// Runs a drill with variants or repeats, one run at a time, and then writes one report that compares the runs with each
// other and with a baseline. Ctrl-C ends the current run, and reports the finished ones without a winner.
import { basename, dirname } from "node:path";
import { checkBaseline } from "@azimuth/drills/judge/compare/baseline.ts";
import type { VariantRuns } from "@azimuth/drills/judge/compare/variant-runs.ts";
import { checkCases } from "@azimuth/drills/report/report-junit.ts";
import type { JunitCase } from "@azimuth/problems/junit-xml.ts";
import { compareVariants, type Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import { comparisonJunit } from "@azimuth/drills/report/compare/comparison-junit.ts";
import { summarizeRun, type RunSummary } from "@azimuth/drills/judge/compare/run-summary.ts";
import {
  drillOfVariant,
  hasOwnCluster,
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
import { CommandError } from "../../command-error.ts";
import type { CommandContext } from "../../context.ts";
import { checking } from "../../experiments/experiment-files.ts";
import { answerLines, measuresTable } from "../../experiments/results-text.ts";
import { projectSecrets } from "../../project-secrets.ts";
import { comparedResults, comparisonHtml } from "./comparison-report.ts";
import { comparisonText } from "./comparison-text.ts";
import type { MoveEarlier } from "../earlier-reports.ts";
import { earlierReportsAt, exitCodes, fileNameOf, withReports, writeComparison, writeFiles } from "../report-files.ts";
import { reportPathOf, withCommandLine, type RunDrill } from "../run-drill.ts";
import { runSweep, type RealSweep, type SweepPoint } from "../run-sweep.ts";
import { seriesName } from "./saved-runs.ts";

export interface ComparisonPlan extends Pick<RealSweep, "options" | "shared"> {
  /** The path of the reports without an extension, whose name the caller has taken. */
  readonly path: string;
  /** The runs of all drills in the baseline. */
  readonly baseline?: readonly VariantRuns[] | undefined;
}

interface VariantPlan extends SweepPoint {
  readonly runs: RunSummary[];
  readonly checks: (readonly JunitCase[])[];
}

/** A variant's folder has at most this many characters of its name. */
const folderNameLengthMax = 40;

/** Returns the exit code. `options` are those of the temporary clusters. */
export async function runComparison(
  context: CommandContext,
  drill: Drill,
  command: RunDrill,
  options: ClusterOptions,
): Promise<number> {
  checkComparison(drill, command, { isShared: false });
  const { outcome } = await withReports(reportPathOf(context, drill, command), { hasRuns: true }, (path) =>
    runAndCompare(context, drill, command, { path, options }),
  );
  return exitCodes[outcome];
}

/** Returns the drill of each variant. Throws a CommandError if one cannot run. */
export function checkComparison(
  drill: Drill,
  command: RunDrill,
  { isShared }: { isShared: boolean },
): readonly Drill[] {
  checking(command.file, () => checkForRealCluster(variantsOf(drill).map((each) => drillOfVariant(drill, each))));
  if (!isShared && (command.where.data ?? command.where.console) !== undefined) {
    const feature = hasOwnCluster(drill) ? '"node: lose"' : "variants or repeats";
    const subject = `A drill with ${drill.cluster === undefined ? feature : '"cluster"'}`;
    const remedy = drill.variants === undefined && !hasOwnCluster(drill) ? ", or give --repeat" : "";
    throw new CommandError(`${subject} runs on temporary clusters; omit --data and --console${remedy}.`);
  }
  return variantsOf(drill).map((variant) => drillToRun(drill, variant, command, isShared));
}

/** Runs a drill that `checkComparison` has accepted, and prints and writes its report. */
export async function runAndCompare(
  outer: CommandContext,
  drill: Drill,
  command: RunDrill,
  { path, baseline, ...place }: ComparisonPlan,
): Promise<Comparison> {
  const drills = variantsOf(drill).map((variant) => drillOfVariant(drill, variant));
  const ignored = checkForRealCluster(drills);
  const secrets = projectSecrets(outer, { drill });
  // The name of a variant may have the value of a variable.
  const context = { ...outer, print: (text: string) => outer.print(secrets.removeFrom(text)) };
  if (ignored !== undefined) context.warn(ignored);
  const folderNameOf = (name: string): string => fileNameOf(secrets.removeFrom(name)).slice(0, folderNameLengthMax);
  const variants = variantsOf(drill).map((variant, position): VariantPlan => ({
    name: variant.name,
    drill: drillToRun(drill, variant, command, place.shared !== undefined),
    folder: `${basename(path)}/${position + 1}-${folderNameOf(variant.name)}`,
    runs: [],
    checks: [],
  }));
  const seed = command.seed ?? drill.seed ?? createRealRandom().integer(randomSeeds);
  const repeat = repeatOf(drill);
  const finished: AnyRun[] = [];
  const onRun = (run: AnyRun, verdict: DrillVerdict): void => {
    // The comparison lists the notes.
    finished.push({ ...run, notes: [] });
    variants[run.point]?.runs.push({ ...summarizeRun(verdict), report: run.report });
    variants[run.point]?.checks.push(checkCases(verdict));
  };
  let moveEarlier: MoveEarlier | undefined;
  const onFirstReport = (): void => (moveEarlier ??= earlierReportsAt(context, path))();
  const sweep = { ...place, points: variants, repeat, seed, reports: dirname(path), onRun, onFirstReport };
  const why = await runSweep(context, command, { ...sweep, writesHistories: variants.length === 1 });
  const seriesOf = (variant: string) => {
    const name = projectSecrets(context).removeFrom(seriesName(drill.name, variant, variants.length));
    return (baseline ?? []).filter((series) => series.name === name);
  };
  const comparison = compareVariants({
    name: drill.name,
    description: [drill.description, ignored].filter(Boolean).join(" "),
    why,
    variants: variants.map(({ name, runs }) => ({ name, runs })),
    baseline: baseline && variants.map((variant) => checkBaseline(variant, seriesOf(variant.name))),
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
  onFirstReport();
  const checks = variants.map((variant) => variant.checks);
  writeFiles(context, path, { csv: runsCsv(measured), xml: comparisonJunit(comparison, checks, why) });
  const isListed = drill.measures !== undefined;
  const results = isListed ? measured : comparedResults(comparison, experiment);
  report(context, path, { comparison, results, isListed });
  return comparison;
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
  const { answer, answerNote, variables, points } = results;
  const document = { ...comparison, ...(results.runs.length > 0 && { answer, answerNote, variables, points }) };
  const page = writeComparison(context, path, document, comparisonHtml(comparison, results));
  context.print(`Report: ${context.invocation.shown(page)}\n`);
}

/** The command line's application replaces that of the drill, but not that of a variant. */
function drillToRun(drill: Drill, variant: Variant, command: RunDrill, isShared: boolean): Drill {
  const { name, env } = variant;
  const run = (variant.load ?? variant.run) === undefined ? command.run : undefined;
  const own = withCommandLine(drillOfVariant(drill, variant), { ...command, run });
  const subject = drill.variants === undefined ? `The drill ${name}` : `The variant ${name}`;
  if (own.service !== undefined && (variant.load ?? variant.run) !== undefined) {
    throw new CommandError(`${subject} has a service, so its command belongs in "service: { run: ... }".`);
  }
  if (!isShared && (own.load ?? own.run ?? own.service) === undefined) {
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
  return own;
}
