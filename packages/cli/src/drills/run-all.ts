// Runs `azimuth drill all`: prints a row of the table as each scenario ends, then what was not tested and the problems,
// and writes one report for all scenarios beside those of each. Ctrl-C ends the run with a report.
import { basename, join, relative, resolve, sep } from "node:path";
import { allHtml } from "@azimuth/drills/report/all/all-html.ts";
import { allJson, allJunit, allSarif } from "@azimuth/drills/report/all/all-reports.ts";
import type { AllResult } from "@azimuth/drills/judge/all/all-result.ts";
import { headingText, recheckText, rowText, summaryText } from "@azimuth/drills/report/all/all-text.ts";
import { attemptFileOf } from "@azimuth/drills/report/all/attempts-wording.ts";
import { listProblems } from "@azimuth/drills/judge/all/list-problems.ts";
import {
  hasRecurred,
  judgeRecheck,
  mayHaveMissed,
  routesToRecheck,
  scenariosToRecheck,
  type Recheck,
} from "@azimuth/drills/judge/all/recheck.ts";
import { runScenarios } from "@azimuth/drills/run/all/run-scenarios.ts";
import { outcomeOfAll, type ScenarioResult } from "@azimuth/drills/judge/all/scenario-result.ts";
import { callsTitle, findScenario, scenariosOf, type Scenario } from "@azimuth/drills/spec/scenarios.ts";
import { CallsRun } from "@azimuth/drills/run/calls/run-calls.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { serviceTitleOf } from "@azimuth/drills/report/problems/shown-problem.ts";
import { concealedOptions } from "@azimuth/drills/evidence/conceal.ts";
import { visibleLines } from "@azimuth/drills/report/report-text.ts";
import { startDrill, type RunningDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import { randomSeeds } from "@azimuth/drills/run/timed/run-steps.ts";
import { placeText } from "@azimuth/problems/problem.ts";
import { secretsInOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { projectSecrets } from "../project-secrets.ts";
import { pathInRepository } from "../real-repository.ts";
import { quoteWord } from "../shell.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { onSomeCluster, inMemory } from "./choose-cluster.ts";
import { findServiceDrill, readScenario } from "./drill-files.ts";
import { accept, findEarlier, problemFilterOf, readAccepted, type ProblemFilter } from "./earlier-problems.ts";
import { ScenarioPublisher } from "./publish-scenarios.ts";
import {
  earlierReportsAt,
  exitCodes,
  reportsFolder,
  withReports,
  writeFiles,
  writeHistory,
  writeReports,
} from "./report-files.ts";
import { inComposeProject, runOnce, withCommandLine, type OpenedCluster, type RunDrill } from "./run-drill.ts";

export interface RunAll extends RunDrill {
  /** The names of the scenarios to run; all if there is none. */
  readonly only: readonly string[];
  /** The problem of the last run to check again. */
  readonly recheck: string | undefined;
  /** The problems of the last run to accept. An empty list accepts all that this run finds. */
  readonly accept: readonly string[] | undefined;
  readonly callsLimitMs?: number | undefined;
  readonly acceptedFile: string | undefined;
  /** The typed options that a later command repeats. */
  readonly options: NonNullable<AllResult["options"]>;
}

interface Plan extends ProblemFilter {
  readonly command: RunAll;
  readonly drill: Drill;
  readonly chosen: readonly Scenario[];
  readonly recheck: Recheck | undefined;
  /** The path of the combined reports without an extension, and of the folder with those of the scenarios. */
  readonly path: string;
}

/** Without a terminal, the scenario `calls` prints its progress this often. */
const logEveryMs = 30_000;

/** Returns the exit code. */
export async function runAll(context: CommandContext, given: RunAll): Promise<number> {
  if (given.accept?.length) {
    accept(
      context,
      given.accept.map((name) => findEarlier(context, name, given.reports).problem),
      given.acceptedFile,
    );
    return 0;
  }
  const plan = planAll(context, inMemory(await inComposeProject(context, given)));
  return withReports(plan.path, { hasRuns: true }, (path) => {
    const replacement = (cluster: OpenedCluster) => runAndReport(context, cluster, { ...plan, path });
    return onSomeCluster(context, plan.drill, plan.command, (own) =>
      runOnce(context, plan.drill, own, { replacement }),
    );
  });
}

/** Throws a CommandError. */
function planAll(context: CommandContext, command: RunAll): Plan {
  const recheck = command.recheck === undefined ? undefined : findEarlier(context, command.recheck, command.reports);
  const drill = withCommandLine(findServiceDrill(context.invocation.folder, command), command);
  if (drill.service === undefined) {
    throw new CommandError("`drill all` needs a service: give --service and --request, or --service-from FILE.");
  }
  const all = scenariosOf(drill.service);
  const names = recheck === undefined ? command.only : scenariosToRecheck(recheck.problem).map(({ only }) => only);
  const chosen = names.map((name) => findScenario(name, drill.service) ?? unknownScenario(name, all));
  const accepted = readAccepted(context, command.acceptedFile);
  return {
    command,
    drill,
    recheck,
    chosen: chosen.length === 0 ? all : chosen,
    // A recheck keeps the report to which the numbers of the other problems refer.
    path: join(reportsFolder(context, command.reports), recheck === undefined ? "all" : "recheck"),
    ...problemFilterOf(accepted, { acceptsAll: command.accept !== undefined, earlier: recheck?.earlier }),
  };
}

async function runAndReport(context: CommandContext, { deps, console }: OpenedCluster, plan: Plan): Promise<number> {
  const { command, drill, chosen, recheck, path, isAccepted, isKnown } = plan;
  const { print } = context;
  const moveEarlier = earlierReportsAt(context, path);
  // The reports of the other scenarios stay, and the list of problems does until there is a new one.
  if (command.only.length === 0) moveEarlier(`${path}${sep}`);
  const [seed, began] = [command.seed ?? deps.random.integer(randomSeeds), deps.clock.wallNow()];
  const done: ScenarioResult[] = [];
  let [current, isInterrupted] = [undefined as RunningDrill | CallsRun | undefined, false];
  const resultOf = (isComplete: boolean): AllResult => ({
    version: 1,
    outcome: outcomeOfAll(done, isComplete),
    seed,
    began,
    ended: deps.clock.wallNow(),
    ...describeRun(context, plan, done),
    scenarios: [...done],
  });
  const saveHistory = (name: string, running: typeof current): void => {
    moveEarlier(join(path, `${name}.`));
    // A large history takes long to write, and no signal is handled meanwhile.
    if (!isInterrupted) writeHistory(join(path, name), running?.historyLines?.() ?? []);
  };
  const save = (name: string, verdict: DrillVerdict, running: RunningDrill | undefined): void => {
    moveEarlier(join(path, `${name}.`));
    writeReports(context, join(path, name), verdict);
    saveHistory(name, running);
  };
  const publisher = new ScenarioPublisher(deps, console, chosen, drill);
  const erase = context.columns === undefined ? "" : "\r\u001b[K";
  const showProgress = (position: number, title: string, message: string): void => {
    const text = visibleLines(`${position + 1}/${chosen.length} ${title}: ${message.split("\n")[0]}`);
    if (context.columns !== undefined) print(`${erase}${text.slice(0, context.columns - 1)}`);
  };
  const removeHandlers = onInterrupt(() => {
    print("\nEnding the scenario and healing its faults.\n");
    isInterrupted = true;
    void current?.stop();
  });
  const noun = chosen.length === 1 ? "scenario" : "scenarios";
  if (recheck) print(`Checking problem ${recheck.problem.number}: ${visibleLines(recheck.problem.title)}.\n`);
  const ofCalls = chosen.some(({ name }) => name === "calls") ? " `calls` may take that long for each route." : "";
  print(
    chosen.length === 1 && ofCalls
      ? "Running the scenario `calls`, which may take a minute for each route.\n"
      : `Running ${chosen.length} ${noun} of about 20 s each, or a minute with many routes, slow workers or a low ` +
          `rate.${ofCalls}\n`,
  );
  print(`Ctrl-C ends the run early, and lists the problems so far.\n\n${headingText}\n`);
  try {
    await runScenarios(
      {
        drillDeps: deps,
        readFile: readScenario,
        isAccepted,
        report: (message) => print(`${erase}  ${message}\n`),
        isInterrupted: () => isInterrupted || done.some((result) => recheck && hasRecurred(recheck.problem, result)),
        isKnown,
        mayHaveMissed: (verdicts) =>
          recheck !== undefined && done.length === 0 && mayHaveMissed(recheck.problem, verdicts),
        start(own, each, position) {
          current = startDrill(own, each, {
            watch: ({ event }) => event.kind !== "second" && showProgress(position, each.description, event.message),
          });
          publisher.begin(position, each, current);
          return current;
        },
        runCalls(kept, each, position) {
          // The scenario runs at most twice.
          if (current instanceof CallsRun) saveHistory("calls.attempt-1", current);
          let loggedAt = deps.clock.now();
          current = new CallsRun(deps, kept, each, {
            limitMs: command.callsLimitMs,
            routes: recheck && routesToRecheck(recheck.problem),
            onProblem({ key, title, places: [place = {}] }) {
              if (!isKnown(key)) print(`${erase}  Found: ${visibleLines(`${title}   ${placeText(place)}`)}\n`);
            },
            watch(message) {
              showProgress(position, "calls", message);
              if (context.columns !== undefined || deps.clock.now() - loggedAt < logEveryMs) return;
              loggedAt = deps.clock.now();
              print(`  ${visibleLines(message)}\n`);
            },
          });
          publisher.begin(position, { description: callsTitle }, current);
          return current.result;
        },
        onRepeat: (attempt, position, running) => save(attemptFileOf(attempt, position), attempt.verdict, running),
        onResult(result, running) {
          done.push(result);
          print(`${erase}${rowText(result, context)}\n`);
          publisher.update(resultOf(false));
          if (result.verdict !== undefined) save(result.verdict.drill.name, result.verdict, running);
          if (result.calls !== undefined) saveHistory(result.only, current);
        },
      },
      { ...drill, seed },
      chosen,
    );
    moveEarlier(`${path}.`);
    const all = report(context, plan, resultOf(!isInterrupted));
    await publisher.finish(all);
    return exitCodes[all.outcome];
  } finally {
    publisher.close();
    removeHandlers();
  }
}

/** Returns the parts of the result that come from the command line, without credentials, and the problems. */
function describeRun(
  context: CommandContext,
  { command: { options }, drill }: Plan,
  done: readonly ScenarioResult[],
): Pick<AllResult, "command" | "options" | "service" | "problems"> {
  const [line, secrets] = [lineOf(context, options), projectSecrets(context)];
  // A header is otherwise known only once it has been sent.
  secrets.addSeen(secretsInOutput(line));
  const command = lineOf(context, concealedOptions(options, secrets));
  const isStored = command === line;
  const start = isStored ? shortLineOf(context, options) : command;
  return {
    command,
    options: isStored ? options : undefined,
    service: secrets.removeFrom(serviceTitleOf(drill)),
    problems: listProblems(done, (key) => `${start} --recheck ${key}`),
  };
}

/** Prints and writes the reports, and returns the final result. */
function report(context: CommandContext, plan: Plan, result: AllResult): AllResult {
  const {
    print,
    invocation: { folder, shown },
  } = context;
  const { command, recheck, path } = plan;
  const rechecked = recheck && judgeRecheck(recheck, result);
  const all = rechecked ?? result;
  const html = allHtml(all);
  const file = command.serviceFrom && relative(folder, resolve(folder, command.serviceFrom)).replaceAll("\\", "/");
  print(rechecked === undefined ? summaryText(all, context, { hasReport: true }) : recheckText(rechecked, context));
  writeFiles(context, path, {
    html,
    xml: allJunit(all),
    json: `${JSON.stringify(allJson(all, basename(path)), undefined, 2)}\n`,
    sarif: allSarif(all, { folder: pathInRepository(folder), file }),
  });
  if (command.accept !== undefined) accept(context, all.problems, command.acceptedFile);
  if (recheck === undefined && all.problems.some(({ isAccepted }) => !isAccepted)) {
    print(`To accept a problem: ${shortLineOf(context, command.options)} --accept NUMBER\n`);
  }
  print(`Report: ${shown(`${path}.html`)}\n`);
  return all;
}

export function lineOf({ invocation }: CommandContext, options: RunAll["options"]): string {
  const words = Object.entries(options).flatMap(([name, value]) =>
    [value].flat().flatMap((each) => (each === true ? `--${name}` : [`--${name}`, each])),
  );
  return invocation.line(
    ["drill all", ...words.map((word) => quoteWord(invocation.shell, word))].join(" "),
    invocation.defaultData,
  );
}

/** Returns the command with only the options that lead to its report, which has the others. */
function shortLineOf(context: CommandContext, options: RunAll["options"]): string {
  const kept = Object.entries(options).filter(([name]) => /^(reports|accepted|(no-)?config)$/.test(name));
  return lineOf(context, Object.fromEntries(kept));
}

function unknownScenario(name: string, scenarios: readonly Scenario[]): never {
  throw new CommandError(`There is no scenario ${name}; there are ${scenarios.map((each) => each.name).join(", ")}.`);
}
