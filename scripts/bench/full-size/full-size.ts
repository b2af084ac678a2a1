// npm run bench -- --full-size: loads one partition past the split size, and then runs every operation whose work grows
// with the data. docs/internals/benchmarks.md describes the method. The cluster is stopped at the end, also after
// Ctrl-C, and its data is deleted unless --data names the folder.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { backup, exportTable, restore } from "./archive-steps.ts";
import { Cluster } from "./cluster.ts";
import { importRows } from "./import-step.ts";
import { measure, type Result } from "./measure.ts";
import { addNode, drain } from "./node-steps.ts";
import { fullMegabytes, parseOptions, stepNames, usage, type Options, type StepName } from "./options.ts";
import { Probe } from "./probe.ts";
import { rebuild } from "./rebuild-steps.ts";
import { hasFailed, heading, linesOf } from "./report.ts";
import type { Run, State, Step } from "./step.ts";
import { index, load, scan, split } from "./table-steps.ts";

const stepByName: Readonly<Record<StepName, Step>> = {
  load,
  split,
  "rebuild-idle": rebuild("idle"),
  rebuild: rebuild("writes"),
  "rebuild-busy": rebuild("busy"),
  "rebuild-slow": rebuild("slow"),
  "add-node": addNode,
  drain,
  index,
  scan,
  backup,
  export: exportTable,
  restore,
  import: importRows,
};
const stateFile = "state.json";
/** The value for --heat-seconds, so that no partition is split for being hot. */
const secondsOfDay = 86_400;

/** Returns the exit code. */
export async function benchFullSize(args: readonly string[]): Promise<number> {
  let options: Options;
  let state: State;
  try {
    options = parseOptions(args);
    state = readState(options);
  } catch (error) {
    process.stderr.write(`bench: ${(error as Error).message}; --full-size --help lists the options.\n`);
    return 2;
  }
  if (options.isHelp) {
    say(usage);
    return 0;
  }
  const folder = resolve(options.data ?? mkdtempSync(join(tmpdir(), "azimuth-full-size-")));
  mkdirSync(folder, { recursive: true });
  const cluster = new Cluster(folder);
  const signal = cluster.abortOnInterrupt();
  const probe = new Probe(cluster);
  try {
    await cluster.start(`--partition-mb=${state.megabytes}`, `--heat-seconds=${secondsOfDay}`);
    say(`A partition of ${state.megabytes} MB, in ${cluster.dataFolder}\n${heading}`);
    const results = await runSteps({ options, folder, cluster, probe, state, signal });
    const failed = results.filter(hasFailed).map(({ name }) => name);
    say(failed.length === 0 ? `${results.length} of ${results.length} steps passed.` : `Failed: ${failed.join(",")}`);
    return failed.length === 0 && !signal.aborted ? 0 : 1;
  } finally {
    await probe.stop();
    await cluster.stop();
    if (options.data === undefined) rmSync(folder, { recursive: true });
  }
}

function readState({ data, megabytes }: Options): State {
  if (data === undefined || !existsSync(join(data, stateFile))) {
    return { megabytes: megabytes ?? fullMegabytes, table: "Large", versions: [], isSplit: false };
  }
  const state = JSON.parse(readFileSync(join(data, stateFile), "utf8")) as State;
  if ((megabytes ?? state.megabytes) !== state.megabytes) throw new Error(`${data} has --mb ${state.megabytes}`);
  return state;
}

async function runSteps(shared: Omit<Run, "failures" | "notes">): Promise<readonly Result[]> {
  const { options, state } = shared;
  const report = { megabytes: state.megabytes, steps: [] as Result[] };
  if (isLoaded(state) && state.table !== undefined) await shared.probe.moveTo(state.table);
  for (const name of stepNames) {
    if (shared.signal.aborted || !isDue(name, options.steps, state)) continue;
    const result = await measure(name, stepByName[name], shared, say);
    report.steps.push(result);
    say(linesOf(result, report, options.earlier).join("\n"));
    writeFileSync(join(shared.folder, stateFile), JSON.stringify(state));
    if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(report, undefined, 2)}\n`);
  }
  return report.steps;
}

function isDue(name: StepName, chosen: readonly StepName[], state: State): boolean {
  if (name === "import") return chosen.includes(name);
  if (name === "load") return !isLoaded(state) && chosen.some((each) => each !== "import");
  if (!isLoaded(state)) return false;
  if (name === "split") return !state.isSplit && chosen.some((each) => each !== "import" && each !== "load");
  return chosen.includes(name);
}

function isLoaded({ versions }: State): boolean {
  return versions.length > 0 && !versions.includes(0);
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
