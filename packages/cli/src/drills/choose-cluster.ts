// Chooses the cluster of a drill: the one that is named or running, or else a temporary one. The user's own code may
// write to any table, so it gets the running cluster only if that is named.
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { isAgentRunning } from "../cluster/local-agent-state.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { withRegionsFor } from "../launcher/drill-regions.ts";
import { launchCluster, type LaunchedCluster } from "../launcher/launch-cluster.ts";
import type { ClusterFacts } from "../library/keeper.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { consoleOf, type Where } from "../where.ts";
import { exitCodes } from "./report-files.ts";

export interface ClusterChoice {
  readonly where: Where;
  /** The cluster that was started for this drill. */
  readonly temporary?: ClusterFacts & Pick<LaunchedCluster, "fetchJson">;
  /** True if that cluster has the user's data directory, which remains. */
  readonly keepsData?: boolean;
  /** The start options for a temporary cluster. If they were typed, they ask for one although another is running. */
  readonly start?: { readonly options: ClusterOptions; readonly isTyped: boolean };
}

const agentTimeoutMs = 6_000;

/** Whether the local cluster of this data directory responds. */
export async function isRunning(directory: string): Promise<boolean> {
  const cluster = readLocalCluster(directory);
  return cluster !== undefined && isAgentRunning(fetchJsonOf(directory), cluster, agentTimeoutMs);
}

/** Keeps the data of a temporary cluster in memory, which saves CPU time and waits for disks. */
export function inMemory<Command extends ClusterChoice>(command: Command): Command {
  const { options = {}, isTyped = false } = command.start ?? {};
  return { ...command, start: { options: { inMemory: true, ...options }, isTyped } };
}

/** Returns false if the drill gets a temporary cluster. Throws a CommandError. */
export async function usesRunningCluster(
  context: CommandContext,
  drill: Drill,
  command: ClusterChoice,
): Promise<boolean> {
  const { where, start: { isTyped = false } = {} } = command;
  const isNamed = (where.data ?? consoleOf(where, context.environment)) !== undefined;
  if (isNamed && isTyped) {
    throw new CommandError("A start option such as --tables needs a temporary cluster, but another one is named.");
  }
  // Without traffic of its own, a drill watches an application that already has a cluster.
  const hasTraffic = (drill.load ?? drill.run ?? drill.service?.run) !== undefined;
  if (isNamed || !hasTraffic) return true;
  return !isTyped && !runsUsersCode(drill) && isRunning(context.invocation.defaultData);
}

function runsUsersCode({ setup, run, service, load }: Drill): boolean {
  return (setup ?? run ?? service?.run ?? load?.script) !== undefined;
}

/** Calls `work` with the command for the chosen cluster, and returns its exit code. */
export async function onSomeCluster<Command extends ClusterChoice>(
  context: CommandContext,
  drill: Drill,
  command: Command,
  work: (command: Command) => Promise<number>,
): Promise<number> {
  if (await usesRunningCluster(context, drill, command)) return work(command);
  const { options = {}, isTyped = false } = command.start ?? {};
  const { defaultData, shown } = context.invocation;
  const hint =
    !isTyped && (await isRunning(defaultData))
      ? ` \`--data ${shown(defaultData)}\` uses the running one, whose tables then keep the drill's writes.`
      : "";
  let isInterrupted = false;
  // This handler stays until the cluster has stopped, so that a signal never prevents the clean-up.
  const removeHandlers = onInterrupt(() => (isInterrupted = true));
  try {
    const launch = withRegionsFor(drill, { data: undefined, options: { ...options, singleProcess: true } });
    const temporary = await launchCluster(context, launch);
    try {
      context.print(`The drill has a temporary cluster.${hint}\n`);
      return isInterrupted
        ? exitCodes.none
        : await work({ ...command, temporary, where: { console: undefined, data: temporary.directory } });
    } finally {
      await temporary.stop();
    }
  } finally {
    removeHandlers();
  }
}
