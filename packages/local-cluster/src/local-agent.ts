// Controls the host agent of a local cluster from outside: starts it, asks it what runs, and passes it
// commands. The agent goes on running after the command that started it.
import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { join, parse } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import type { ProcessAction, ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { compileCache, programArguments } from "./installation.ts";
import { agentName, readLocalCluster, tlsFolder, writePid } from "./local-files.ts";
import { tlsFlag, type LocalCluster } from "./local-plan.ts";

const askMs = 1_000;
const actMs = 30_000;
const pollMs = 100;
/**
 * An agent that does not answer for this long counts as dead. Less would be wrong on a busy machine, where a second
 * cluster would then be started beside the first.
 */
const silenceMs = 10_000;

/** Calls the cluster that was last started in a directory, with its certificate. The directory may have been moved. */
export function fetchJsonOf(directory: string): FetchJson {
  const tls = readLocalCluster(directory)?.tls;
  return createFetchJson(tls && { ...tls, folder: tlsFolder(directory) });
}

/** The processes as the cluster's own agent reports them; undefined when it does not run. */
export async function agentReport(fetchJson: FetchJson, cluster: LocalCluster): Promise<ProcessesReply | undefined> {
  const deadline = performance.now() + silenceMs;
  for (;;) {
    const result = await fetchJson(`http://${cluster.agents[0]}/processes`, { timeoutMs: askMs });
    if (result.kind === "reply") {
      const reply = result.body as ProcessesReply | undefined;
      return result.status === 200 && reply?.run === cluster.run ? reply : undefined;
    }
    if (result.reason === "ECONNREFUSED" || performance.now() > deadline) return undefined;
    await wait(pollMs);
  }
}

/** Undefined when it was done, otherwise why not. */
export async function askAgent(
  fetchJson: FetchJson, cluster: LocalCluster, action: ProcessAction | "heal", target: string,
): Promise<string | undefined> {
  const url = `http://${cluster.agents[0]}/${action}`;
  const result = await fetchJson(url, { method: "POST", body: { target }, timeoutMs: actMs });
  if (result.kind === "unreachable") return `The cluster's agent does not answer: ${result.reason}.`;
  return result.status === 200 ? undefined : (result.body as { readonly error: string }).error;
}

export interface AgentProcess {
  readonly ended: boolean;
}

/** In its own session and without a terminal: neither Ctrl-C nor closing the terminal reaches it. */
export function spawnAgent(directory: string, cluster: LocalCluster): AgentProcess {
  const output = openSync(join(directory, "logs", `${agentName}.log`), "a");
  const child = spawn(process.execPath, [
    ...programArguments("host-agent"), "--name", cluster.cluster, "--listen", cluster.agents[0] ?? "",
    "--manifest", join(directory, "cluster.json"), ...tlsFlag(cluster.tls),
  ], {
    cwd: parse(directory).root, detached: true, windowsHide: true, stdio: ["ignore", output, output],
    env: { ...process.env, ...compileCache },
  });
  closeSync(output);
  const agent = { ended: false };
  child.once("exit", () => (agent.ended = true));
  child.once("error", () => (agent.ended = true));
  child.unref();
  if (child.pid !== undefined) writePid(directory, agentName, child.pid);
  return agent;
}
