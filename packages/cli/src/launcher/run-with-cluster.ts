// Runs `azimuth run`: starts a cluster, runs the user's program or a drill (a chaos experiment) with it, and stops the
// cluster. Without a drill the program has this process's terminal, and its signals and exit code are passed on as a
// shell would.
import { spawn } from "node:child_process";
import { constants } from "node:os";
import { isatty } from "node:tty";
import type { CommandLine } from "@azimuth/harness/programs/program.ts";
import type { CommandContext } from "../context.ts";
import type { RunDrill } from "../drills/run-drill.ts";
import { clusterEnvironment } from "./cluster-environment.ts";
import { launchCluster, type LaunchedCluster, type LaunchRequest } from "./launch-cluster.ts";

export interface RunCommand {
  readonly launch: LaunchRequest;
  readonly command: CommandLine;
  readonly drill: Omit<RunDrill, "run" | "where"> | undefined;
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/** Returns the exit code. */
export async function runWithCluster(context: CommandContext, { launch, command, drill }: RunCommand): Promise<number> {
  // An invalid drill is reported before a cluster is started for it.
  const request = drill === undefined ? launch : await withRegionsFor(context, drill, launch);
  let interruptedBy: NodeJS.Signals | undefined;
  // This handler stays until the cluster has stopped, so that a signal never prevents the clean-up.
  const removeHandlers = onSignals((signal) => (interruptedBy ??= signal));
  let cluster: LaunchedCluster | undefined;
  try {
    cluster = await launchCluster(context, request);
    if (interruptedBy !== undefined) return exitCodeOf(interruptedBy);
    const inner = { ...context, environment: clusterEnvironment(context.environment, cluster) };
    if (drill === undefined) return await runProgram(inner, command);
    const { runDrill } = await import("../drills/run-drill.ts");
    return await runDrill(inner, { ...drill, run: command, where: { console: undefined, data: cluster.directory } });
  } finally {
    await cluster?.stop();
    removeHandlers();
  }
}

/** A temporary cluster gets the regions that its drill needs, unless --regions names others. */
async function withRegionsFor(
  { invocation }: CommandContext, { file, consistency, globalTables }: NonNullable<RunCommand["drill"]>,
  launch: LaunchRequest,
): Promise<LaunchRequest> {
  const drill = (await import("../drills/drill-files.ts")).findDrill(invocation.folder, file);
  const { suggestRegions } = await import("@azimuth/drills/regions/region-plan.ts");
  const { data, options } = launch;
  const flags = { ...(consistency && { consistency }), ...(globalTables && { globalTables }) };
  const regions = suggestRegions({ ...drill, ...flags }, options.region);
  const isChosen = regions.length === 1 || data !== undefined || options.regions !== undefined;
  return isChosen ? launch : { data, options: { ...options, regions: regions.join(",") } };
}

function runProgram({ invocation, environment, warn }: CommandContext, command: CommandLine): Promise<number> {
  const [file = "", ...words] = typeof command === "string" ? [command] : command;
  const child = spawn(file, words, {
    shell: typeof command === "string", cwd: invocation.folder, env: { ...environment }, stdio: "inherit",
  });
  const removeHandlers = onSignals((signal) => {
    // A terminal sends these to the program too, and many programs treat a second Ctrl-C as an order to abort.
    const isFromTerminal = (signal === "SIGINT" || signal === "SIGQUIT") && isatty(0);
    if (!isFromTerminal) child.kill(signal);
  });
  return new Promise<number>((resolve) => {
    child.once("exit", (code, signal) => resolve(signal === null ? code ?? 1 : exitCodeOf(signal)));
    child.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      warn(`${file}: ${code === "ENOENT" ? "command not found" : code === "EACCES" ? "permission denied" : message}`);
      resolve(code === "ENOENT" ? 127 : 126);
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
