// Controls the host agent of a local cluster, which supervises all its other processes: starts it, queries its
// processes and sends it commands. The agent keeps running after the command that started it has exited.
import { spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { join, parse } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import { openPrivateLog } from "@azimuth/foundation/logging/real-log-output.ts";
import { markerVariable } from "@azimuth/harness/programs/descendants.ts";
import type { AgentReport, ProcessAction, ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { compileCache, processEnvironment, programArguments } from "./installation.ts";
import { readLastPlan, tlsFolder, writePid } from "./local-files.ts";
import { agentName, tlsFlag, type LocalCluster } from "./local-plan.ts";
import { regionAgentName } from "./region-plan.ts";

const queryTimeoutMs = 1_000;
const actionTimeoutMs = 30_000;
const pollMs = 100;
/**
 * The time after which an unresponsive agent counts as dead. A shorter one would misjudge a busy machine, and a second
 * cluster would then be started beside the first.
 */
const agentTimeoutMs = 10_000;

/** Returns a client with the certificate of the cluster in a directory, which may have been moved since its start. */
export function fetchJsonOf(directory: string): FetchJson {
  const tls = readLastPlan(directory)?.tls;
  return createFetchJson(tls && { ...tls, folder: tlsFolder(directory) });
}

/** Returns the processes as the cluster's own agent reports them, or undefined if that agent is not running. */
export async function agentReport(fetchJson: FetchJson, cluster: LocalCluster): Promise<ProcessesReply | undefined> {
  const awake = new AwakeTime(performance, 2 * queryTimeoutMs);
  for (const deadline = awake.now() + agentTimeoutMs; ; awake.tick()) {
    const result = await fetchJson(`http://${cluster.agents[0]}/processes`, { timeoutMs: queryTimeoutMs });
    if (result.kind === "reply") {
      const reply = result.body as ProcessesReply | undefined;
      return result.status === 200 && reply?.run === cluster.run ? reply : undefined;
    }
    if (result.reason === "ECONNREFUSED" || awake.now() > deadline) return undefined;
    await wait(pollMs);
  }
}

/** Returns the processes of all agents that respond, each with the cluster as seen from its agent, for `askAgent`. */
export async function allProcesses(
  fetchJson: FetchJson,
  cluster: LocalCluster,
): Promise<readonly (AgentReport & { readonly owner: LocalCluster })[]> {
  const main = (await agentReport(fetchJson, cluster))?.processes ?? [];
  const further = await Promise.all(
    (cluster.regionAgents ?? []).map(async ({ region, listen }) => {
      const owner = { ...cluster, agents: [listen] };
      const isRunning = main.some(({ name, state }) => name === regionAgentName(region) && state === "running");
      const report = isRunning ? await agentReport(fetchJson, owner) : undefined;
      return (report?.processes ?? []).map((process) => ({ ...process, owner }));
    }),
  );
  return [...main.map((process) => ({ ...process, owner: cluster })), ...further.flat()];
}

/** Sends a command to the agent. Returns an error message, or undefined on success. */
export async function askAgent(
  fetchJson: FetchJson,
  cluster: LocalCluster,
  action: ProcessAction | "heal",
  target: string,
): Promise<string | undefined> {
  const url = `http://${cluster.agents[0]}/${action}`;
  const result = await fetchJson(url, { method: "POST", body: { target }, timeoutMs: actionTimeoutMs });
  if (result.kind === "unreachable") return `The cluster's agent does not respond: ${result.reason}.`;
  return result.status === 200 ? undefined : (result.body as { readonly error: string }).error;
}

export interface AgentProcess {
  readonly ended: boolean;
  /** Whether it ended because somebody asked for that. */
  readonly wasStopped: boolean;
}

/** Starts the agent in its own session, so that neither Ctrl-C nor closing the terminal stops it. */
export function spawnAgent(directory: string, cluster: LocalCluster): AgentProcess {
  const output = openPrivateLog(join(directory, "logs", `${agentName}.log`));
  const manifest = ["--manifest", join(directory, "cluster.json")];
  const words =
    cluster.singleProcess === true
      ? [...programArguments("single-process"), ...manifest]
      : [
          ...programArguments("host-agent"),
          "--name",
          cluster.cluster,
          "--listen",
          cluster.agents[0] ?? "",
          ...manifest,
          ...tlsFlag(cluster.tls),
        ];
  const child = spawn(process.execPath, words, {
    cwd: parse(directory).root,
    detached: true,
    windowsHide: true,
    stdio: ["ignore", output, output],
    // With an empty marker, the cluster does not end with a drill's command that has started it.
    env: {
      ...process.env,
      ...(cluster.singleProcess === true ? processEnvironment : compileCache),
      [markerVariable]: "",
      AZIMUTH_PROJECT_FOLDER: process.env["INIT_CWD"] ?? process.cwd(),
    },
  });
  closeSync(output);
  const agent = { ended: false, wasStopped: false };
  child.once("exit", (code, signal) =>
    Object.assign(agent, { ended: true, wasStopped: code === 0 || signal === "SIGTERM" }),
  );
  child.once("error", () => (agent.ended = true));
  child.unref();
  if (child.pid !== undefined) writePid(directory, agentName, child.pid);
  return agent;
}
