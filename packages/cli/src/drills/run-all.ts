// Runs `azimuth drill all`: prints a row of the table as each scenario ends, then what failed and what was not tested,
// and writes one report for all scenarios beside those of each. Ctrl-C ends the run with a report.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { allHtml } from "@azimuth/drills/all/all-html.ts";
import { allJson, allJunit } from "@azimuth/drills/all/all-reports.ts";
import {
  cellsOf, columns, detailsOf, limitsOf, needsOf, needText, stateOf, tallyOf, warningsOfAll, type AllResult,
} from "@azimuth/drills/all/all-wording.ts";
import { outcomeOfAll, runScenarios, type ScenarioResult } from "@azimuth/drills/all/run-scenarios.ts";
import { findScenario, scenariosOf, type Scenario } from "@azimuth/drills/all/scenarios.ts";
import type { Drill } from "@azimuth/drills/drill.ts";
import { visibleLines } from "@azimuth/drills/report/report-text.ts";
import { startDrill, type RunningDrill } from "@azimuth/drills/run-drill.ts";
import { randomSeeds } from "@azimuth/drills/run-steps.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import { painter } from "@azimuth/harness/report/terminal-colours.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { quoteWord } from "../shell.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { onSomeCluster } from "./choose-cluster.ts";
import { findServiceDrill, readScenario } from "./drill-files.ts";
import { ScenarioPublisher } from "./publish-scenarios.ts";
import { exitCodes, reportsFolder, writeFiles, writeHistory, writeReports } from "./report-files.ts";
import { inComposeProject, runOnce, withCommandLine, type OpenedCluster, type RunDrill } from "./run-drill.ts";

export interface RunAll extends RunDrill {
  /** The names of the scenarios to run; all if there is none. */
  readonly only: readonly string[];
  /** The options of the command line, except --only and --seed. */
  readonly words: readonly string[];
}

const widths = [43, 12, 10, 16] as const;
const tones = { passed: "green", failed: "red", none: "yellow", untested: "yellow" } as const;

/** Returns the drill with the service, and the scenarios. Throws a CommandError. */
function planAll({ invocation }: CommandContext, command: RunAll): readonly [Drill, readonly Scenario[]] {
  const drill = withCommandLine(findServiceDrill(invocation.folder, command), command);
  if (drill.service === undefined) {
    throw new CommandError("`drill all` needs a service: give --service and --request, or --service-from FILE.");
  }
  const all = scenariosOf(drill.service);
  const chosen = command.only.map((name) => findScenario(name, drill.service) ?? unknownScenario(name, all));
  return [drill, chosen.length === 0 ? all : chosen];
}

/** Returns the exit code. */
export async function runAll(context: CommandContext, given: RunAll): Promise<number> {
  const command = await inComposeProject(context, given);
  const [drill, chosen] = planAll(context, command);
  const replacement = (cluster: OpenedCluster) => runAndReport(context, cluster, { command, drill, chosen });
  return onSomeCluster(context, drill, command, (own) => runOnce(context, drill, own, { replacement }));
}

async function runAndReport(
  context: CommandContext, { deps, console }: OpenedCluster,
  { command, drill, chosen }: { command: RunAll; drill: Drill; chosen: readonly Scenario[] },
): Promise<number> {
  const { print, invocation } = context;
  const path = join(reportsFolder(context, command.reports), "all");
  // The reports of an earlier run would be taken for this one's.
  if (command.only.length === 0) rmSync(path, { recursive: true, force: true });
  writeFiles(join(path, "all"), {});
  const [seed, began] = [command.seed ?? deps.random.integer(randomSeeds), deps.clock.wallNow()];
  const words = command.words.map((word) => quoteWord(invocation.shell, word));
  let line = invocation.line(["drill all", ...words].join(" "), invocation.defaultData);
  const resultOf = (own: readonly ScenarioResult[], isComplete: boolean): AllResult => ({
    version: 1, outcome: outcomeOfAll(own, isComplete), seed, began, ended: deps.clock.wallNow(), command: line,
    scenarios: own,
  });
  const publisher = new ScenarioPublisher(deps, console, chosen, drill);
  const erase = context.columns === undefined ? "" : "\r\u001b[K";
  let [current, isInterrupted] = [undefined as RunningDrill | undefined, false];
  const removeHandlers = onInterrupt(() => {
    print("\nEnding the scenario and healing its faults.\n");
    isInterrupted = true;
    void current?.stop();
  });
  const done: ScenarioResult[] = [];
  const noun = chosen.length === 1 ? "scenario" : "scenarios";
  print(`Running ${chosen.length} ${noun} of about 20 s each, or longer if a route gets few requests.\n\n`);
  print(`${rowText(columns)}\n`);
  try {
    await runScenarios({
      drillDeps: deps, readFile: readScenario, isInterrupted: () => isInterrupted,
      report: (message) => print(`${erase}  ${message}\n`),
      start(own, each, position) {
        current = startDrill(own, each, {
          watch({ event }) {
            if (event.kind === "second" || context.columns === undefined) return;
            const text = `${position + 1}/${chosen.length} ${each.description}: ${event.message.split("\n")[0]}`;
            print(`${erase}${visibleLines(text).slice(0, context.columns - 1)}`);
          },
        });
        publisher.begin(position, each, current);
        return current;
      },
      onResult(result, running, { secrets }) {
        line = secrets.removeFrom(line);
        done.push(result);
        const cells = cellsOf(result).map(visibleLines);
        const last = painter(context.colour)(cells.at(-1) ?? "", tones[stateOf(result)]);
        print(`${erase}${rowText(cells.with(-1, last))}\n`);
        publisher.update(resultOf([...done], false));
        if (result.verdict === undefined) return;
        writeReports(join(path, result.verdict.drill.name), result.verdict);
        // A large history takes long to write, and no signal is handled meanwhile.
        if (!isInterrupted) writeHistory(join(path, result.verdict.drill.name), running?.historyLines?.() ?? []);
      },
    }, { ...drill, seed }, chosen);
    const all = resultOf(done, !isInterrupted);
    const html = allHtml(all);
    print(summaryText(context, all));
    writeFiles(path, { html, xml: allJunit(all), json: `${JSON.stringify(allJson(all), undefined, 2)}\n` });
    print(`Report: ${invocation.shown(`${path}.html`)}\n`);
    await publisher.finish(all, html);
    return exitCodes[all.outcome];
  } finally {
    publisher.close();
    removeHandlers();
  }
}

function rowText(cells: readonly string[]): string {
  return cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ").trimEnd();
}

function summaryText({ colour }: CommandContext, all: AllResult): string {
  const paint = painter(colour);
  const open = all.scenarios.filter((result) => stateOf(result) === "failed" || stateOf(result) === "none");
  const section = (title: string, texts: readonly string[]): readonly string[] =>
    (texts.length === 0 ? [] : ["", paint(title, "bold"), ...texts.map((text) => `  ${visibleLines(text)}`)]);
  const ends = { passed: "passed", failed: "FAILED", none: "no verdict" } as const;
  return `${[
    ...open.flatMap((result) => ["", paint(result.title, "bold"),
      ...detailsOf(all, result).map(([label, text]) => `  ${label.padEnd(12)}${visibleLines(text)}`)]),
    ...section("Which routes need which service", needsOf(all).map(needText)),
    ...section("Warnings", warningsOfAll(all)), ...section("Not tested, and assumed", limitsOf(all)), "",
    `all: ${paint(ends[all.outcome], tones[all.outcome])}. ${tallyOf(all)}, in ${durationText(all.ended - all.began)}.`,
  ].join("\n")}\n`;
}

function unknownScenario(name: string, scenarios: readonly Scenario[]): never {
  throw new CommandError(`There is no scenario ${name}; there are ${scenarios.map((each) => each.name).join(", ")}.`);
}
