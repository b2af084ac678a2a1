// Runs `azimuth run`: starts a cluster, runs the user's program or a drill (a chaos experiment) with it, and stops the
// cluster. Without a drill the program has this process's terminal, and its signals and exit code are passed on as a
// shell would.
import { constants } from "node:os";
import { isatty } from "node:tty";
import { isComparison, type Drill } from "@azimuth/drills/spec/drill.ts";
import type { ProgramOptions } from "@azimuth/harness/guard/guard.ts";
import type { CommandLine } from "@azimuth/harness/programs/program.ts";
import { spawnProgram, startErrorText } from "@azimuth/harness/programs/real-program.ts";
import type { CommandContext } from "../context.ts";
import type { RunDrill } from "../drills/run-drill.ts";
import { checkPort, checkProgram, explainOutcome, withGuard } from "./guarded-program.ts";
import { launchCluster, type LaunchedCluster, type LaunchRequest } from "./launch-cluster.ts";

export interface RunCommand extends Omit<ProgramOptions, "port"> {
  readonly launch: LaunchRequest;
  readonly command: CommandLine;
  readonly drill: Omit<RunDrill, "run" | "where"> | undefined;
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/** Returns the exit code. */
export async function runWithCluster(context: CommandContext, run: RunCommand): Promise<number> {
  const { launch, command, drill, allowAws, env, redirect } = run;
  if (drill === undefined) checkProgram(context, command, allowAws);
  await checkPort(launch.options.port);
  // An invalid drill is reported before a cluster is started for it.
  const read = drill && (await readDrill(context, drill, launch));
  const program = command.length === 0 ? undefined : command;
  if (drill !== undefined && read !== undefined && isComparison(read)) {
    const { runComparison } = await import("../drills/compare/run-comparison.ts");
    const where = { console: undefined, data: launch.data };
    return runComparison(context, read, { ...drill, run: program, where, allowAws, env, redirect }, launch.options);
  }
  const request = read === undefined ? launch : (await import("./drill-regions.ts")).withRegionsFor(read, launch);
  let interruptedBy: NodeJS.Signals | undefined;
  // This handler stays until the cluster has stopped, so that a signal never prevents the clean-up.
  const removeHandlers = onSignals((signal) => (interruptedBy ??= signal));
  let cluster: LaunchedCluster | undefined;
  try {
    cluster = await launchCluster(context, request);
    if (interruptedBy !== undefined) return exitCodeOf(interruptedBy);
    if (drill === undefined) return await runGuarded(context, run, cluster, () => interruptedBy);
    const { runDrill } = await import("../drills/run-drill.ts");
    const where = { console: undefined, data: cluster.directory };
    const { parameters } = request.options;
    const options = { allowAws, env, redirect, keepsData: launch.data !== undefined };
    return await runDrill(context, { ...drill, ...options, parameters, run: program, where, temporary: cluster });
  } finally {
    await cluster?.stop();
    removeHandlers();
  }
}

async function readDrill(
  { invocation }: CommandContext,
  command: NonNullable<RunCommand["drill"]>,
  launch: LaunchRequest,
): Promise<Drill> {
  const { file, consistency, globalTables } = command;
  const { findDrill } = await import("../drills/drill-files.ts");
  const drill = findDrill(invocation.folder, file, { ...command, parameters: launch.options.parameters });
  const { checking } = await import("../experiments/experiment-files.ts");
  const { checkForRealCluster } = await import("@azimuth/experiments/plan/real-cluster.ts");
  if (!isComparison(drill)) checking(file, () => checkForRealCluster([drill]));
  return { ...drill, ...(consistency && { consistency }), ...(globalTables && { globalTables }) };
}

function runGuarded(
  context: CommandContext,
  { command, allowAws, env, redirect, launch }: RunCommand,
  cluster: LaunchedCluster,
  interruptedBy: () => NodeJS.Signals | undefined,
): Promise<number> {
  const programs = { commands: [command], folder: context.invocation.folder };
  const spec = { target: cluster, allowAws, env, redirect, programs };
  return withGuard(context, spec, async ({ environment, takeEvents }) => {
    const signal = interruptedBy();
    if (signal !== undefined) return exitCodeOf(signal);
    const since = Date.now();
    const code = await runProgram({ ...context, environment }, command);
    const events = takeEvents();
    const wasNotStarted = (code === 126 || code === 127) && events.refusedHosts.length === 0;
    const hasFailed = code !== 0 && interruptedBy() === undefined;
    const isLenient = launch.options.lenientTables;
    const outcome = { control: cluster, events, hasFailed, since, isLenient, redirect };
    if (!wasNotStarted) await explainOutcome(context, outcome);
    return code;
  });
}

function runProgram({ invocation, environment, warn }: CommandContext, command: CommandLine): Promise<number> {
  const child = spawnProgram({ command, folder: invocation.folder, environment }, { stdio: "inherit" });
  const removeHandlers = onSignals((signal) => {
    // A terminal sends these to the program too, and many programs treat a second Ctrl-C as an order to abort.
    const isFromTerminal = (signal === "SIGINT" || signal === "SIGQUIT") && isatty(0);
    if (!isFromTerminal) child.kill(signal);
  });
  return new Promise<number>((resolve) => {
    child.once("exit", (code, signal) => resolve(signal === null ? (code ?? 1) : exitCodeOf(signal)));
    child.on("error", (error: NodeJS.ErrnoException) => {
      warn(startErrorText(child, error));
      resolve(error.code === "ENOENT" ? 127 : 126);
    });
  }).finally(removeHandlers);
}

/** Returns a function that removes the handlers. */
function onSignals(handle: (signal: NodeJS.Signals) => void): () => void {
  for (const signal of signals) process.on(signal, handle);
  return () => signals.forEach((signal) => process.off(signal, handle));
}

function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}
