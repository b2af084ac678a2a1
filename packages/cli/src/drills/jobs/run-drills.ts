// Runs `azimuth drill run`: one drill or several, each once or repeatedly, and with a baseline as the gate of a nightly
// job. All input is checked, and the baseline is read, before the first run. A drill that fails, or cannot be run, does
// not stop the others. Ctrl-C ends the current drill, and the finished ones keep their reports.
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import type { Comparison } from "@azimuth/drills/judge/compare/comparison.ts";
import { outcomesText, type VariantRuns } from "@azimuth/drills/judge/compare/variant-runs.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { baselineWordOf, baselineWords, outcomeWords } from "@azimuth/drills/report/compare/comparison-wording.ts";
import { hasOwnCluster, isComparison, type Drill } from "@azimuth/drills/spec/drill.ts";
import { checkForRealCluster } from "@azimuth/experiments/plan/real-cluster.ts";
import { OutputError } from "@azimuth/foundation/disk/real-own-files.ts";
import { isFolder } from "@azimuth/foundation/disk/real-own-folders.ts";
import { countText, visible } from "@azimuth/foundation/text/words.ts";
import { textTable } from "@azimuth/harness/report/columns.ts";
import { painter } from "@azimuth/harness/report/terminal-colours.ts";
import { junitXml } from "@azimuth/problems/junit-xml.ts";
import { connect } from "../../cluster/cluster-client.ts";
import { CommandError } from "../../command-error.ts";
import type { CommandContext } from "../../context.ts";
import { describeError } from "../../describe-error.ts";
import { checking } from "../../experiments/experiment-files.ts";
import { projectSecrets } from "../../project-secrets.ts";
import { onInterrupt } from "../../terminal/on-interrupt.ts";
import { onSomeCluster, usesRunningCluster } from "../choose-cluster.ts";
import { recoveryWatch, type AwaitRecovery } from "./cluster-recovery.ts";
import { outcomeColours } from "../compare/comparison-text.ts";
import { findDrill, findServiceDrill } from "../drill-files.ts";
import { drillsNamed } from "./drill-folders.ts";
import { exitCodes, keepEarlierReports, reportsFolder, takeReports, writeFiles } from "../report-files.ts";
import type { ReportName } from "../report-names.ts";
import { checkComparison, runAndCompare } from "../compare/run-comparison.ts";
import { checkDrill, inComposeProject, reportPathOf, runOnce, withCommandLine, type RunDrill } from "../run-drill.ts";
import { seriesIn } from "../compare/saved-runs.ts";

export interface RunDrills extends RunDrill {
  /** The drills and folders after the first, which is `file`. */
  readonly moreFiles?: readonly string[] | undefined;
  /** The number of runs of each drill, instead of that in its file. */
  readonly repeat?: number | undefined;
  /** The folder with the reports of an earlier job. */
  readonly baseline?: string | undefined;
}

interface Planned {
  readonly command: RunDrills;
  /** It has the flags of the command line only if it is run once. */
  readonly drill: Drill;
  /** Whether its report is that of a comparison. */
  readonly hasRuns: boolean;
  /** Whether it runs on the running cluster, and not on temporary ones. */
  readonly isShared: boolean;
  /** Whether its setup is that of --setup or --service-from, which all drills then have. */
  readonly hasCommonSetup: boolean;
}

/** What the drills of one command share. */
interface Job {
  readonly baseline: readonly VariantRuns[] | undefined;
  readonly awaitRecovery: AwaitRecovery;
  readonly hasOneRun: boolean;
  isInterrupted: boolean;
  /** Whether the setup of the command line has run on the running cluster. */
  isSetUp: boolean;
}

interface Result {
  readonly outcome: DrillVerdict["outcome"];
  /** The runs, or the reason why there are none. */
  readonly remark: string;
  readonly baseline?: Comparison["baseline"];
  readonly report?: string;
}

const worstFirst = ["failed", "none", "passed"] as const;

/** Returns the exit code. */
export async function runDrills(context: CommandContext, given: RunDrills): Promise<number> {
  const command = await inComposeProject(context, given);
  const files = drillsNamed(context, [command.file, ...(command.moreFiles ?? [])]);
  const plans: Planned[] = [];
  for (const file of files) plans.push(await planDrill(context, { ...command, file }, files.length > 1));
  const job: Job = {
    baseline: readBaseline(context, command),
    awaitRecovery: recoveryWatch({
      readStatus: () => connect(context, command.where).status(),
      now: context.now,
      wait,
    }),
    hasOneRun: plans.length === 1 && plans[0]?.hasRuns === false,
    isInterrupted: false,
    isSetUp: false,
  };
  const names: ReportName[] = [];
  const removeHandlers = onInterrupt(() => (job.isInterrupted = true));
  try {
    for (const plan of plans) names.push(takeReports(reportPathOf(context, plan.drill, command), plan));
    const results: Result[] = [];
    for (const [position, plan] of plans.entries()) {
      const { path } = names[position] as ReportName;
      if (plans.length === 1) return exitCodes[(await runPlanned(context, plan, path, job)).outcome];
      if (!job.isInterrupted) context.print(`== ${position + 1}/${plans.length}  ${visible(plan.command.file)}\n`);
      results.push(job.isInterrupted ? notRun : await runAmongOthers(context, plan, path, job));
    }
    const outcome = worstFirst.find((worst) => results.some((result) => result.outcome === worst)) ?? "none";
    context.print(summaryText(context, files, results, outcome));
    return exitCodes[outcome];
  } finally {
    removeHandlers();
    for (const name of names) name.release();
  }
}

const notRun: Result = { outcome: "none", remark: "not run" };

/** Throws a CommandError, which names the file if it is one of several. */
async function planDrill(context: CommandContext, command: RunDrills, isOneOfSeveral: boolean): Promise<Planned> {
  const { file, repeat, baseline } = command;
  const read = findDrill(context.invocation.folder, file, command);
  const { setup } = command.serviceFrom === undefined ? command : findServiceDrill(context.invocation.folder, command);
  const common = { command, hasCommonSetup: (command.setup ?? setup) !== undefined };
  try {
    if (!isComparison(read) && (repeat ?? baseline) === undefined) {
      checking(file, () => checkForRealCluster([read]));
      const drill = withCommandLine(read, command);
      checkDrill(context, drill, command);
      return { ...common, drill, hasRuns: false, isShared: await usesRunningCluster(context, drill, command) };
    }
    const drill = { ...read, repeat: repeat ?? read.repeat };
    const mayShare = repeat === undefined ? !isComparison(read) : read.variants === undefined && !hasOwnCluster(read);
    const isShared = mayShare && (await usesRunningCluster(context, withCommandLine(read, command), command));
    const drills = checkComparison(drill, command, { isShared });
    for (const each of drills) checkDrill(context, each, command);
    const isComposed = drills.some(({ service }) => service?.compose !== undefined);
    return { ...common, drill, hasRuns: true, isShared: isShared || isComposed };
  } catch (error) {
    if (!isOneOfSeveral || !(error instanceof CommandError) || error.message.startsWith(file)) throw error;
    throw new CommandError(`${file}: ${error.message}`);
  }
}

/** A folder that does not exist is an error, because a mistyped name would otherwise never fail a job. */
function readBaseline(context: CommandContext, { baseline, reports }: RunDrills): Job["baseline"] {
  if (baseline === undefined) return undefined;
  const path = resolve(context.invocation.folder, baseline);
  if (isFolder(path)) return seriesIn(context.invocation.folder, baseline);
  if (existsSync(path)) throw new CommandError(`--baseline takes a folder of reports, and ${baseline} is a file.`);
  if (path === reportsFolder(context, reports)) return [];
  throw new CommandError(`--baseline: there is no folder ${baseline}; for the first job, create an empty one.`);
}

/** A drill that cannot be run gets a JUnit file with the reason, in place of an earlier one that may have passed. */
async function runAmongOthers(context: CommandContext, plan: Planned, path: string, job: Job): Promise<Result> {
  try {
    return await runPlanned(context, plan, path, job);
  } catch (error) {
    const failure = projectSecrets(context).removeFrom((await describeError(error)).message);
    context.warn(failure);
    if (!(error instanceof OutputError)) {
      keepEarlierReports(context, path);
      const suite = { title: "azimuth drills", name: plan.drill.name, durationMs: 0 };
      writeFiles(context, path, { xml: junitXml({ ...suite, cases: [{ name: "verdict", failure }] }) });
    }
    return { outcome: "none", remark: "could not be run" };
  } finally {
    context.print("\n");
  }
}

async function runPlanned(context: CommandContext, plan: Planned, path: string, job: Job): Promise<Result> {
  const { command, drill, isShared } = plan;
  const { baseline, awaitRecovery } = job;
  const hasCommonSetup = isShared && plan.hasCommonSetup;
  const isSetUp = hasCommonSetup && job.isSetUp;
  job.isSetUp ||= hasCommonSetup;
  const report = context.invocation.shown(`${path}.html`);
  if (plan.hasRuns) {
    const options = { ...command.start?.options, singleProcess: true };
    const shared = isShared ? { awaitRecovery, isSetUp } : undefined;
    const comparison = await runAndCompare(context, drill, command, { path, options, shared, baseline });
    const remark = outcomesText({ runs: comparison.variants.flatMap(({ runs }) => runs) });
    return { outcome: comparison.outcome, remark, baseline: comparison.baseline, report };
  }
  if (isShared && !job.hasOneRun) await awaitRecovery(() => job.isInterrupted);
  const own = isSetUp ? { ...drill, setup: undefined } : drill;
  let result = notRun;
  const onVerdict = (verdict: DrillVerdict): void => {
    result = { outcome: verdict.outcome, remark: outcomesText({ runs: [verdict] }), report };
  };
  if (job.isInterrupted) return result;
  const given = { path, report: onVerdict, isInterrupted: () => job.isInterrupted };
  await onSomeCluster(context, own, command, (placed) => runOnce(context, own, placed, given));
  return result;
}

function summaryText(
  { colour }: CommandContext,
  files: readonly string[],
  results: readonly Result[],
  outcome: Result["outcome"],
): string {
  const paint = painter(colour);
  const word = (each: Result["outcome"]): string => paint(outcomeWords[each], outcomeColours[each]);
  const baselines = results.map(
    ({ baseline = [] }) =>
      Object.values(baselineWords).find((each) => baseline.map(baselineWordOf).includes(each)) ?? "",
  );
  const hasBaseline = baselines.some(Boolean);
  const rows = results.map((result, position) => [
    visible(files[position] ?? ""),
    word(result.outcome),
    result.remark,
    ...(hasBaseline ? [baselines[position] ?? ""] : []),
    result.report ?? "",
  ]);
  const table = textTable(["drill", "verdict", "runs", ...(hasBaseline ? ["baseline"] : []), "report"], rows);
  const open = baselines.filter((text) => text === baselineWords.untested).length;
  const gap = open === 0 ? "" : `; the baseline cannot tell for ${open}`;
  const counts = outcomesText({ runs: results });
  return `${table}\n\n${countText(results.length, "drill")}: ${word(outcome)} (${counts})${gap}.\n`;
}
