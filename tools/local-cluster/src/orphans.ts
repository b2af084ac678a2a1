// Finds and kills the processes of a local cluster that outlived their supervisor, the host agent. They hold the
// cluster's ports and data directories, so `azimuth start` and `azimuth stop` kill them first when no agent responds
// (local-cluster.ts). The system may have reused a recorded process ID, so a process is killed only if it has the
// command line with which it was started.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { commandLineOf } from "./command-lines.ts";
import { agentName, type LocalCluster } from "./local-plan.ts";
import { forgetPids } from "./directory-layout.ts";
import { recordedPids } from "./local-files.ts";

const pollMs = 10;

/** Kills the orphans, waits until they have exited, and returns their names. */
export async function killOrphans(directory: string, cluster: LocalCluster): Promise<readonly string[]> {
  const ended: string[] = [];
  for (const { name, pid } of recordedPids(directory)) {
    // A hung agent holds its port too. The path of its cluster.json identifies it as this cluster's.
    const words =
      name === agentName
        ? ["--manifest", join(directory, "cluster.json")]
        : cluster.processes.find((process) => process.name === name)?.arguments;
    const isOurs = (): boolean => words !== undefined && commandLineOf(pid).includes(words.join(" "));
    if (!isOurs()) continue;
    process.kill(pid, "SIGKILL");
    while (holdsPorts(pid)) await wait(pollMs);
    ended.push(name);
  }
  forgetPids(directory);
  return ended;
}

/** Returns whether a copy of a directory names an agent that still runs, and so was made while its cluster ran. */
export function namesRunningAgent(copy: string): boolean {
  return recordedPids(copy).some(({ name, pid }) => name === agentName && commandLineOf(pid).includes("--manifest"));
}

/** Returns whether a process may still hold its ports. One that is exiting loses its command line first. */
function holdsPorts(pid: number): boolean {
  if (!existsSync("/proc/self/stat")) return commandLineOf(pid) !== "";
  try {
    const state = /^\d+ \(.*\) (\w)/s.exec(readFileSync(`/proc/${pid}/stat`, "utf8"))?.[1];
    return state !== "Z" && state !== "X";
  } catch {
    return false;
  }
}
